#include <algorithm>

#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/value.h"
#include "go/text.h"
#include "json/json.h"
#include "patch/merge_parts.h"

namespace portcullis::patch {
namespace {

using schema::NodeKind;
using schema::Schema;

constexpr TypeRef kDeducedRef{TypeRef::Kind::kDeduced, nullptr};
constexpr TypeRef kUntypedRef{TypeRef::Kind::kUntyped, nullptr};

Atom Anything(bool atomic) {
  Atom atom;
  atom.scalar = ScalarKind::kUntyped;
  atom.is_list = true;
  atom.is_map = true;
  atom.atomic_map = atomic;
  atom.list_element = kUntypedRef;
  atom.map_element = atomic ? kUntypedRef : kDeducedRef;
  return atom;
}

ListRelation RelationOf(const Schema& node) {
  if (node.list_type == schema::ListType::kSet) return ListRelation::kSet;
  if (node.list_type == schema::ListType::kMap) return ListRelation::kMap;
  return ListRelation::kAtomic;
}

// Fields that are not declared: refused, unless the object keeps them or declares none at all.
TypeRef ElementOf(const Schema& node) {
  if (node.element != nullptr) return TypeRef::Of(node.element);
  if (node.kind == NodeKind::kMap || node.fields().empty() || node.has(Schema::kPreserveUnknown)) {
    return kDeducedRef;
  }
  return {};
}

Atom MapAtom(const Schema& node) {
  Atom atom;
  atom.is_map = true;
  atom.atomic_map = node.has(Schema::kAtomicMap);
  atom.map_element = ElementOf(node);
  atom.node = &node;
  return atom;
}

Atom ScalarAtom(ScalarKind kind) {
  Atom atom;
  atom.scalar = kind;
  return atom;
}

Atom NodeAtom(const Schema& node) {
  switch (node.kind) {
    case NodeKind::kObject:
    case NodeKind::kMap:
      return MapAtom(node);
    case NodeKind::kList: {
      Atom atom;
      atom.is_list = true;
      atom.list = RelationOf(node);
      atom.list_element = TypeRef::Of(node.element);
      atom.node = &node;
      return atom;
    }
    case NodeKind::kBoolean:
      return ScalarAtom(ScalarKind::kBoolean);
    case NodeKind::kInteger:
    case NodeKind::kNumber:
      return ScalarAtom(ScalarKind::kNumeric);
    case NodeKind::kString:
    case NodeKind::kDuration:
      // A string with a format other than "byte" may be any scalar.
      return ScalarAtom(node.format.empty() || node.format == "byte" ? ScalarKind::kString
                                                                     : ScalarKind::kUntyped);
    case NodeKind::kBytes:
      return ScalarAtom(ScalarKind::kString);
    case NodeKind::kTime:
    case NodeKind::kMicroTime:
      return ScalarAtom(ScalarKind::kUntyped);
    case NodeKind::kRaw:
      // RawExtension and FieldsV1 are free-form objects; apiextensions JSON is anything.
      if (node.type_name.ends_with("RawExtension") || node.type_name.ends_with("FieldsV1")) {
        Atom atom = Anything(false);
        atom.scalar = ScalarKind::kNone;
        atom.is_list = false;
        return atom;
      }
      return Anything(false);
    case NodeKind::kAny:
    case NodeKind::kIntOrString:
    case NodeKind::kQuantity:
    case NodeKind::kSchemaOr:
      break;
  }
  return node.fields().empty() ? Anything(false) : MapAtom(node);
}

}  // namespace

Atom Resolve(const TypeRef& ref) {
  if (ref.kind == TypeRef::Kind::kSchema) return NodeAtom(*ref.node);
  return Anything(ref.kind == TypeRef::Kind::kUntyped);
}

Atom Deduce(const Atom& atom, const doc::Value& value) {
  Atom out = atom;
  switch (value.tag()) {
    case doc::Tag::kInt:
    case doc::Tag::kDouble:
    case doc::Tag::kString:
    case doc::Tag::kBool:
      if (atom.scalar == ScalarKind::kNone) return atom;
      out.is_list = out.is_map = false;
      return out;
    case doc::Tag::kList:
      if (!atom.is_list) return atom;
      out.is_map = false;
      out.scalar = ScalarKind::kNone;
      return out;
    case doc::Tag::kMap:
      if (!atom.is_map) return atom;
      out.is_list = false;
      out.scalar = ScalarKind::kNone;
      return out;
    default:
      return atom;
  }
}

namespace {

// The default of a key field that an item leaves out: the declared one, or the zero value of a
// field that the server always writes.
bool KeyDefault(const Atom& list, std::string_view name, doc::Value& out, base::Arena& arena) {
  const schema::Schema* element = list.node->element;
  const schema::Field* field = element != nullptr ? element->FindField(name) : nullptr;
  if (field == nullptr) return false;
  if (field->schema->default_value != nullptr) {
    out = *field->schema->default_value;
    return true;
  }
  if (field->default_text != nullptr) {
    auto parsed = json::Parse(field->default_text, arena);
    if (!parsed.ok()) return false;
    out = *parsed;
    return true;
  }
  if (element->origin != schema::Origin::kBuiltin || !field->always()) return false;
  switch (field->schema->kind) {
    case schema::NodeKind::kString:
      out = doc::Value::String("");
      return true;
    case schema::NodeKind::kInteger:
      out = doc::Value::Int(0);
      return true;
    default:
      return false;
  }
}

}  // namespace

bool operator==(const ItemKey& a, const ItemKey& b) {
  return std::equal(a.fields.begin(), a.fields.end(), b.fields.begin(), b.fields.end(),
                    [](const auto& x, const auto& y) {
                      return x.first == y.first && doc::DataEqual(x.second, y.second);
                    });
}

std::string ItemKey::ToString() const {
  std::string out = "[";
  for (const auto& [name, value] : fields) {
    if (out.size() > 1) out += ',';
    out += name;
    out += '=';
    if (value.is_string() && value.size() <= base::kLongestText) {  // the usual case, and quicker
      go::AppendGoJsonString(out, value.as_string(), false);
    } else {
      out += json::Excerpt(value, base::kLongestText);
    }
  }
  return out + "]";
}

std::uint32_t ItemKey::Hash() const {
  std::uint32_t hash = 0;
  for (const auto& [name, value] : fields) {
    hash = hash * 31 + (value.is_list() || value.is_map() ? 1U : doc::HashKey(value));
  }
  return hash;
}

bool KeyIndex::Add(ItemKey key) {
  const std::size_t first = Find(key);
  if (first != kNone) {
    repeated_[first] = true;
  } else {
    first_.emplace(key.Hash(), keys_.size());
  }
  keys_.push_back(std::move(key));
  repeated_.push_back(false);
  return first == kNone;
}

std::size_t KeyIndex::Find(const ItemKey& key) const {
  constexpr std::uint64_t kWorkOfKey = 16;
  base::CountWork(kWorkOfKey);
  const auto [begin, end] = first_.equal_range(key.Hash());
  for (auto it = begin; it != end; ++it) {
    if (keys_[it->second] == key) return it->second;
  }
  return kNone;
}

bool KeyOfItem(const Atom& list, const doc::Value& item, ItemKey& key, std::string& why,
               base::Arena& arena) {
  key.fields.clear();
  if (list.list == ListRelation::kSet || list.keys().empty()) {
    if (item.is_map()) {
      why = "associative list without keys has an element that's a map type";
    } else if (item.is_list()) {
      why = "not supported: associative list with lists as elements";
    } else if (item.is_null()) {
      why = "associative list without keys has an element that's an explicit null";
    } else {
      key.fields.emplace_back(std::string_view(), item);
      return true;
    }
    return false;
  }
  if (item.is_null()) {
    why = "associative list with keys may not have a null element";
    return false;
  }
  if (!item.is_map()) {
    why = "associative list with keys may not have non-map elements";
    return false;
  }
  for (const std::string_view name : list.keys()) {
    doc::Value value;
    if (const doc::Value* found = item.Find(name)) {
      value = *found;
    } else if (!KeyDefault(list, name, value, arena)) {
      continue;  // the keys that are there make an item of its own
    }
    key.fields.emplace_back(name, value);
  }
  if (key.fields.empty()) {
    why = "associative list with keys has an element that omits all key fields [";
    for (const std::string_view name : list.keys()) {
      if (why.back() != '[') why += ' ';
      why += go::GoQuote(name);
    }
    why += "] (and doesn't have default values for any key fields)";
    return false;
  }
  std::sort(key.fields.begin(), key.fields.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
  return true;
}

}  // namespace portcullis::patch
