#include <algorithm>
#include <array>
#include <vector>

#include "base/strings.h"
#include "base/work_meter.h"
#include "go/text.h"
#include "go/time.h"
#include "patch/merge_parts.h"

namespace portcullis::patch {
namespace {

class Checker {
 public:
  Checker(base::Arena& arena, const TypedCheckOptions& options)
      : arena_(arena), options_(options) {}

  void Check(const TypeRef& type, const doc::Value& value, int depth) {
    constexpr std::uint64_t kWorkOfValue = 16;
    if (!base::CountWork(kWorkOfValue)) {
      if (errors_.empty()) Add("operation interrupted");
      return;
    }
    if (depth > kMaxTypedDepth) return Add("exceeded max depth");
    const Atom atom = Deduce(Resolve(type), value);
    if (value.is_null() && options_.null_is_absent) return;
    if (atom.is_map) return CheckMap(atom, value, depth);
    if (atom.scalar != ScalarKind::kNone) return CheckScalar(atom.scalar, value);
    CheckList(atom, value, depth);
  }

  std::string Text() const {
    if (errors_.empty()) return {};
    if (errors_.size() == 1) return errors_.front();
    std::string out = "errors:";
    for (const std::string& error : errors_) out += "\n  " + error;
    return out;
  }

 private:
  void Add(std::string_view reason) {
    errors_.push_back(path_.empty() ? std::string(reason) : path_ + ": " + std::string(reason));
  }
  void Mismatch(std::string_view expected, const std::string& got) {
    Add("expected " + std::string(expected) + ", got " + got);
  }
  // Go's %v of the value's wrapper.
  static std::string Wrapped(const doc::Value& value) { return "&{" + GoPlainText(value) + "}"; }

  void CheckScalar(ScalarKind kind, const doc::Value& value) {
    const doc::Tag tag = value.tag();
    const bool number = tag == doc::Tag::kInt || tag == doc::Tag::kDouble;
    switch (kind) {
      case ScalarKind::kNumeric:
        if (!number) Mismatch("numeric (int or float)", GoTypeName(value));
        break;
      case ScalarKind::kString:
        if (tag != doc::Tag::kString) {
          Mismatch("string", "&value.valueUnstructured{Value:" + GoSyntaxText(value) + "}");
        }
        break;
      case ScalarKind::kBoolean:
        if (tag != doc::Tag::kBool) Mismatch("boolean", Wrapped(value));
        break;
      default:
        if (!number && tag != doc::Tag::kString && tag != doc::Tag::kBool) {
          Mismatch("any scalar", Wrapped(value));
        }
        break;
    }
  }

  void CheckMap(const Atom& atom, const doc::Value& value, int depth) {
    if (!value.is_map()) return Mismatch("map", Wrapped(value));
    // An undeclared field ends the check of its object. The server meets keys in no fixed order;
    // here what stands before the field in alphabetical order is still looked at.
    const doc::MapEntry* undeclared = nullptr;
    for (const doc::MapEntry& entry : value.as_map()) {
      if (TypeOf(atom, entry).kind == TypeRef::Kind::kNothing &&
          (undeclared == nullptr || entry.key.as_string() < undeclared->key.as_string())) {
        undeclared = &entry;
      }
    }
    for (const doc::MapEntry& entry : value.as_map()) {
      const std::string_view name = entry.key.as_string();
      if (undeclared != nullptr && name >= undeclared->key.as_string()) continue;
      const TypeRef type = TypeOf(atom, entry);
      if (type.kind == TypeRef::Kind::kNothing) continue;
      const std::size_t mark = path_.size();
      path_ += '.';
      path_ += name;
      Check(type, entry.value, depth + 1);
      path_.resize(mark);
    }
    if (undeclared == nullptr) return;
    const std::size_t mark = path_.size();
    path_ += '.';
    path_ += undeclared->key.as_string();
    Add("field not declared in schema");
    path_.resize(mark);
  }

  static TypeRef TypeOf(const Atom& atom, const doc::MapEntry& entry) {
    const schema::Field* field = atom.FindField(entry.key.as_string());
    return field != nullptr ? TypeRef::Of(field->schema) : atom.map_element;
  }

  void CheckList(const Atom& atom, const doc::Value& value, int depth) {
    if (!value.is_list()) return Mismatch("list", Wrapped(value));
    KeyIndex seen;
    std::size_t index = 0;
    for (const doc::Value& item : value.as_list()) {
      std::string step = "[" + std::to_string(index) + "]";
      if (atom.list != ListRelation::kAtomic) {
        ItemKey key;
        std::string why;
        if (!KeyOfItem(atom, item, key, why, arena_)) {
          return Add("element " + std::to_string(index) + ": " + why);
        }
        step = key.ToString();
        if (!seen.Add(std::move(key))) {
          Add("duplicate entries for key " + step);
        }
      }
      const std::size_t mark = path_.size();
      path_ += step;
      Check(atom.list_element, item, depth + 1);
      path_.resize(mark);
      ++index;
    }
  }

  base::Arena& arena_;
  TypedCheckOptions options_;
  std::string path_;
  std::vector<std::string> errors_;
};

class AtomicFinder {
 public:
  void Visit(const TypeRef& type, const doc::Value& value) {
    if (type.kind == TypeRef::Kind::kNothing) return;
    const Atom atom = Resolve(type);
    if (value.is_map() && atom.is_map) {
      if (atom.atomic_map) found.push_back(path_);
      for (const doc::MapEntry& entry : value.as_map()) {
        // Keys of maps without declared fields hold no further types worth a look, as in the API
        // server.
        const schema::Field* field = atom.FindField(entry.key.as_string());
        if (field == nullptr) continue;
        Step("." + std::string(entry.key.as_string()), TypeRef::Of(field->schema), entry.value);
      }
    }
    if (value.is_list() && atom.is_list) {
      if (atom.list == ListRelation::kAtomic) found.push_back(path_);
      std::size_t index = 0;
      for (const doc::Value& item : value.as_list()) {
        Step("[" + std::to_string(index++) + "]", atom.list_element, item);
      }
    }
  }

  std::vector<std::string> found;

 private:
  void Step(const std::string& step, const TypeRef& type, const doc::Value& value) {
    const std::size_t mark = path_.size();
    path_ += step;
    Visit(type, value);
    path_.resize(mark);
  }

  std::string path_;
};

}  // namespace

std::string CheckTyped(base::Arena& arena, const TypeRef& type, const doc::Value& value,
                       const TypedCheckOptions& options) {
  Checker checker(arena, options);
  checker.Check(type, value, 0);
  return checker.Text();
}

std::vector<std::string> FindAtomics(const TypeRef& type, const doc::Value& value) {
  AtomicFinder finder;
  finder.Visit(type, value);
  return std::move(finder.found);
}

namespace {

std::string Hex(std::uint64_t number) {
  std::string out = "0x";
  base::AppendHex(out, number);
  return out;
}

// fmt prints maps in the order of their keys.
std::vector<const doc::MapEntry*> SortedEntries(const doc::Value& map) {
  std::vector<const doc::MapEntry*> entries;
  for (const doc::MapEntry& entry : map.as_map()) entries.push_back(&entry);
  std::sort(entries.begin(), entries.end(), [](const auto* a, const auto* b) {
    return a->key.is_string() && b->key.is_string() && a->key.as_string() < b->key.as_string();
  });
  return entries;
}

std::string TimeSyntax(const doc::Value& value) {
  static constexpr std::array<std::string_view, 12> kMonths = {
      "January", "February", "March",     "April",   "May",      "June",
      "July",    "August",   "September", "October", "November", "December"};
  const go::CivilTime t = go::CivilFromSeconds(value.timestamp_seconds());
  std::string out = "time.Date(" + std::to_string(t.year) + ", time.";
  out += kMonths[static_cast<std::size_t>(t.month - 1)];
  for (const std::int64_t n :
       {std::int64_t{t.day}, std::int64_t{t.hour}, std::int64_t{t.minute}, std::int64_t{t.second},
        static_cast<std::int64_t>(value.timestamp_nanos())}) {
    out += ", " + std::to_string(n);
  }
  return out + ", time.UTC)";
}

std::string TimeText(const doc::Value& value) {
  std::string out = go::FormatRfc3339({value.timestamp_seconds(), value.timestamp_nanos(), 0});
  out.replace(out.find('T'), 1, " ");
  out.pop_back();
  return out + " +0000 UTC";
}

// How CEL prints a value that stands inside of one in its own form.
std::string CelText(const doc::Value& value) {
  std::string out;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) {
      out += (out.empty() ? "" : ", ") + CelText(item);
    }
    return "[" + out + "]";
  }
  if (!value.is_map()) return GoPlainText(value);
  for (const doc::MapEntry* entry : SortedEntries(value)) {
    out += (out.empty() ? "" : ", ") + CelText(entry->key) + ": " + CelText(entry->value);
  }
  return "{" + out + "}";
}

// The outer value is Go's, what it holds CEL's.
std::string OpaqueText(const doc::Value& value) {
  std::string out;
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) out += (out.empty() ? "" : " ") + CelText(item);
    return "[" + out + "]";
  }
  for (const doc::MapEntry* entry : SortedEntries(value)) {
    out += (out.empty() ? "" : " ") + CelText(entry->key) + ":" + CelText(entry->value);
  }
  return "map[" + out + "]";
}

}  // namespace

std::string GoPlainText(const doc::Value& value, std::string_view null) {
  switch (value.tag()) {
    case doc::Tag::kNull:
      return std::string(null);
    case doc::Tag::kBool:
      return value.as_bool() ? "true" : "false";
    case doc::Tag::kInt:
      return std::to_string(value.as_int());
    case doc::Tag::kUint:
      return std::to_string(value.as_uint());
    case doc::Tag::kDouble:
      return go::GoFloat(value.as_double());
    case doc::Tag::kString:
      return std::string(value.as_string());
    case doc::Tag::kBytes: {
      std::string out = "[";
      for (const char c : value.as_string()) {
        if (out.size() > 1) out += ' ';
        out += std::to_string(static_cast<unsigned char>(c));
      }
      return out + "]";
    }
    case doc::Tag::kList: {
      std::string out = "[";
      for (const doc::Value& item : value.as_list()) {
        if (out.size() > 1) out += ' ';
        out += GoPlainText(item, null);
      }
      return out + "]";
    }
    case doc::Tag::kMap: {
      std::string out = "map[";
      for (const doc::MapEntry* entry : SortedEntries(value)) {
        if (out.size() > 4) out += ' ';
        out += GoPlainText(entry->key, null) + ":" + GoPlainText(entry->value, null);
      }
      return out + "]";
    }
    case doc::Tag::kOptional:  // a map or list in CEL's own form
      return OpaqueText(value.held());
    case doc::Tag::kDuration:
      return go::GoDuration(value.duration_ns());
    case doc::Tag::kTimestamp:
      return TimeText(value);
    default:
      return "<nil>";
  }
}

std::string GoSyntaxText(const doc::Value& value) {
  switch (value.tag()) {
    case doc::Tag::kNull:
      return "0";
    case doc::Tag::kUint:
      return Hex(value.as_uint());
    case doc::Tag::kString:
      return go::GoQuote(value.as_string());
    case doc::Tag::kBytes: {
      std::string out = "[]uint8{";
      for (const char c : value.as_string()) {
        if (out.back() != '{') out += ", ";
        out += Hex(static_cast<unsigned char>(c));
      }
      return out + "}";
    }
    case doc::Tag::kList: {
      std::string out = "[]interface {}{";
      for (const doc::Value& item : value.as_list()) {
        if (&item != value.as_list().data()) out += ", ";
        out += GoSyntaxText(item);
      }
      return out + "}";
    }
    case doc::Tag::kMap: {
      std::string out = "map[string]interface {}{";
      bool first = true;
      for (const doc::MapEntry* entry : SortedEntries(value)) {
        if (!first) out += ", ";
        first = false;
        out += GoSyntaxText(entry->key) + ":" + GoSyntaxText(entry->value);
      }
      return out + "}";
    }
    case doc::Tag::kOptional: {
      std::string out = GoSyntaxText(value.held());
      return out.replace(0, out.find('{'), "map[ref.Val]ref.Val");
    }
    case doc::Tag::kDuration:
      return std::to_string(value.duration_ns());
    case doc::Tag::kTimestamp:
      return TimeSyntax(value);
    default:
      return GoPlainText(value);
  }
}

std::string GoTypeName(const doc::Value& value) {
  switch (value.tag()) {
    case doc::Tag::kNull:
      return "structpb.NullValue";
    case doc::Tag::kBool:
      return "bool";
    case doc::Tag::kInt:
      return "int64";
    case doc::Tag::kUint:
      return "uint64";
    case doc::Tag::kDouble:
      return "float64";
    case doc::Tag::kString:
      return "string";
    case doc::Tag::kBytes:
      return "[]uint8";
    case doc::Tag::kList:
      return "[]interface {}";
    case doc::Tag::kMap:
      return "map[string]interface {}";
    case doc::Tag::kOptional:
      return "map[ref.Val]ref.Val";
    case doc::Tag::kDuration:
      return "time.Duration";
    case doc::Tag::kTimestamp:
      return "time.Time";
    case doc::Tag::kType:
      return "string";
    default:
      return "interface {}";
  }
}

}  // namespace portcullis::patch
