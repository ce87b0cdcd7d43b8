#include <cstdio>
#include <span>
#include <string>
#include <utility>

#include "apiserver/defaulting/rules.h"
#include "apiserver/defaulting/steps.h"
#include "apiserver/shared_parts.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/time.h"
#include "schema/cluster_schemas.h"
#include "schema/quantity.h"
#include "schema/version_table.h"

namespace portcullis::apiserver {

namespace {

// JSONSchemaProps is the only recursive type; deeper documents pass through below this depth.
constexpr std::size_t kNormaliseMaxDepth = 400;

bool NormaliseSameHandle(const doc::Value& a, const doc::Value& b) {
  return std::memcmp(&a, &b, sizeof a) == 0;
}

// Would Go's omitempty leave it out of a field that is no pointer?
bool IsEmpty(const doc::Value& value, schema::NodeKind kind) {
  switch (value.tag()) {
    case doc::Tag::kNull:
      return true;
    case doc::Tag::kBool:
      return !value.as_bool();
    case doc::Tag::kInt:
      return value.as_int() == 0 && kind != schema::NodeKind::kIntOrString;
    case doc::Tag::kDouble:
      return value.as_double() == 0;
    case doc::Tag::kString:
      return value.size() == 0 && kind != schema::NodeKind::kIntOrString;
    case doc::Tag::kList:
      return value.size() == 0 && kind != schema::NodeKind::kMap;
    case doc::Tag::kMap:
      return value.size() == 0 && kind == schema::NodeKind::kMap;
    default:
      return false;
  }
}

bool IsDropped(const Workspace& workspace, const doc::Value& value, const schema::Field& field) {
  if (value.is_null()) return true;
  if (field.pointer()) return false;
  if (field.always() && field.schema->kind == schema::NodeKind::kBytes) return false;
  // Go cannot tell a written zero scalar from none, but it can tell an empty list from none.
  if (field.always() && !workspace.stored && (value.is_list() || value.is_map())) return false;
  return IsEmpty(value, field.schema->kind);
}

class PathScope {
 public:
  PathScope(Workspace& workspace, std::string_view name, std::size_t index = 0)
      : workspace_(workspace) {
    workspace_.path.push_back({name, index});
  }
  ~PathScope() { workspace_.path.pop_back(); }
  PathScope(const PathScope&) = delete;
  PathScope& operator=(const PathScope&) = delete;

 private:
  Workspace& workspace_;
};

void RunRules(Fields& fields, std::uint16_t type_id) {
  if (!fields.workspace().rules) return;
  const RuleTable::Entry& rules = RuleTable::Get().ForType(type_id);
  for (const RuleTable::Literal& literal : rules.literals) {
    fields.Default(literal.field, literal.value);
  }
  for (const Hook hook : rules.hooks) hook(fields);
}

// Embedded objects exist before rules run, as in Go; scalars must look absent to them.
void AddAlwaysFields(Workspace& workspace, Fields& fields, const schema::Schema& schema,
                     bool objects) {
  for (const schema::Field& field : schema.fields()) {
    if (!field.always()) continue;
    const bool object = field.schema->kind == schema::NodeKind::kObject && !field.pointer();
    if (object != objects || fields.Has(field.name)) continue;
    const doc::Value zero =
        field.pointer() ? doc::Value::Null() : ZeroValue(workspace, *field.schema);
    fields.Set(field.name, zero);
  }
}

doc::Value NormaliseObject(Workspace& workspace, const doc::Value& value,
                           const schema::Schema& schema) {
  Fields fields(workspace);
  const std::string_view kept =
      workspace.rules ? RuleTable::Get().ForType(schema.type_id).kept : std::string_view();
  if (value.size() != 0) {
    const std::span<const doc::MapEntry> entries = value.as_map();
    const auto hashes = value.key_hashes();
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const std::string_view name = entries[i].key.as_string();
      const schema::Field* field = schema.FindField(name);
      if (field == nullptr) {
        if (schema.has(schema::Schema::kPreserveUnknown)) {
          fields.Append(entries[i].key, hashes[i], entries[i].value);
          continue;
        }
        if (workspace.warnings != nullptr) WarnUnknownField(workspace, name);
        // A newer Kubernetes may know the field, so a policy must be able to forbid it.
        if (schema::IsTargetNewer() && !entries[i].value.is_null()) {
          fields.Append(entries[i].key, hashes[i], entries[i].value);
        } else {
          fields.set_changed();
        }
        continue;
      }
      doc::Value child = entries[i].value;
      if (!child.is_null()) {
        const PathScope scope(workspace, name);
        child = Normalise(workspace, child, *field->schema);
      }
      const bool is_kept = !kept.empty() && name == kept && !child.is_null();
      if (!is_kept && IsDropped(workspace, child, *field)) {
        fields.set_changed();
        continue;
      }
      if (!NormaliseSameHandle(child, entries[i].value)) fields.set_changed();
      fields.Append(entries[i].key, hashes[i], child);
    }
  }
  AddAlwaysFields(workspace, fields, schema, true);
  RunRules(fields, schema.type_id);
  // An older version sets no default for a field that it lacks. What was written stays, because the
  // cluster may have the feature on.
  if (schema::TargetKubernetes() != schema::kNewestKubernetes) {
    for (const schema::FieldHistory& row : schema::HistoryOf(schema)) {
      if (schema::TargetKubernetes() < row.kept_since && value.Find(row.field) == nullptr)
        fields.Remove(row.field);
    }
  }
  AddAlwaysFields(workspace, fields, schema, false);
  return fields.changed() ? fields.Build() : value;
}

doc::Value NormaliseObjectOnce(Workspace& workspace, const doc::Value& value,
                               const schema::Schema& schema) {
  SharedParts* parts = SharedParts::Having(value);
  if (parts == nullptr) return NormaliseObject(workspace, value, schema);
  const SharedParts::Circumstances circumstances{&schema, workspace.root, workspace.rules,
                                                 workspace.stored, workspace.warnings != nullptr};
  if (const doc::Value* known = parts->Defaulted(value, circumstances)) return *known;
  const auto count_warnings = [&] {
    return workspace.warnings == nullptr ? 0 : workspace.warnings->size();
  };
  const std::size_t warnings = count_warnings();
  base::Arena* arena = std::exchange(workspace.arena, &parts->arena());
  const doc::Value result = NormaliseObject(workspace, value, schema);
  workspace.arena = arena;
  // A part with an unknown field must be warned of in each copy.
  if (count_warnings() == warnings) parts->SetDefaulted(value, circumstances, result);
  return result;
}

doc::Value NormaliseMap(Workspace& workspace, const doc::Value& value,
                        const schema::Schema& schema) {
  const schema::Schema& element = *schema.element;
  if (element.kind == schema::NodeKind::kAny || element.kind == schema::NodeKind::kRaw ||
      value.size() == 0) {
    return value;
  }
  Fields fields(workspace);
  const std::span<const doc::MapEntry> entries = value.as_map();
  const auto hashes = value.key_hashes();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    doc::Value child = entries[i].value;
    if (child.is_null()) {
      child = ZeroValue(workspace, element);
    } else if (element.kind == schema::NodeKind::kQuantity) {
      child = CanonicalQuantity(child, schema.has(schema::Schema::kWholeMilli), *workspace.arena);
    } else {
      const PathScope scope(workspace, entries[i].key.as_string());
      child = Normalise(workspace, child, element);
    }
    if (!NormaliseSameHandle(child, entries[i].value)) fields.set_changed();
    fields.Append(entries[i].key, hashes[i], child);
  }
  return fields.changed() ? fields.Build() : value;
}

doc::Value NormaliseList(Workspace& workspace, const doc::Value& value,
                         const schema::Schema& element) {
  std::vector<doc::Value>& items = workspace.items;
  const std::size_t mark = items.size();
  bool changed = false;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const doc::Value item = value.as_list()[i];
    doc::Value child;
    if (item.is_null()) {
      child = ZeroValue(workspace, element);
    } else {
      const PathScope scope(workspace, {}, i);
      child = Normalise(workspace, item, element);
    }
    changed = changed || !NormaliseSameHandle(child, item);
    items.push_back(child);
  }
  const doc::Value result =
      changed ? doc::MakeList(*workspace.arena,
                              std::span<const doc::Value>(items.data() + mark, items.size() - mark))
              : value;
  items.resize(mark);
  return result;
}

bool IsLeaf(schema::NodeKind kind) {
  return kind == schema::NodeKind::kString || kind == schema::NodeKind::kInteger ||
         kind == schema::NodeKind::kBoolean || kind == schema::NodeKind::kNumber ||
         kind == schema::NodeKind::kIntOrString || kind == schema::NodeKind::kAny ||
         kind == schema::NodeKind::kRaw;
}

// A null among scalars becomes their zero.
bool HasNull(const doc::Value& list) {
  for (const doc::Value& item : list.as_list()) {
    if (item.is_null()) return true;
  }
  return false;
}

}  // namespace

doc::Value Normalise(Workspace& workspace, const doc::Value& value, const schema::Schema& schema) {
  if (workspace.path.size() > kNormaliseMaxDepth) return value;
  base::Arena& arena = *workspace.arena;
  switch (schema.kind) {
    case schema::NodeKind::kObject:
      return value.is_map() ? NormaliseObjectOnce(workspace, value, schema) : value;
    case schema::NodeKind::kMap:
      return value.is_map() ? NormaliseMap(workspace, value, schema) : value;
    case schema::NodeKind::kList:
      if (!value.is_list()) return value;
      if (IsLeaf(schema.element->kind) && !HasNull(value)) return value;
      return NormaliseList(workspace, value, *schema.element);
    case schema::NodeKind::kSchemaOr:
      if (value.is_map()) return Normalise(workspace, value, *schema.element);
      return value.is_list() ? NormaliseList(workspace, value, schema) : value;
    case schema::NodeKind::kQuantity:
      return CanonicalQuantity(value, false, arena);
    case schema::NodeKind::kTime:
      return CanonicalTime(value, false, arena);
    case schema::NodeKind::kMicroTime:
      return CanonicalTime(value, true, arena);
    case schema::NodeKind::kDuration:
      return CanonicalDuration(value, arena);
    case schema::NodeKind::kBytes:
      return CanonicalBytes(value, arena);
    default:
      return value;
  }
}

doc::Value ZeroValue(Workspace& workspace, const schema::Schema& schema) {
  switch (schema.kind) {
    case schema::NodeKind::kObject:
      return NormaliseObject(workspace, doc::Value::EmptyMap(), schema);
    case schema::NodeKind::kString:
      return doc::Value::String("");
    case schema::NodeKind::kInteger:
    case schema::NodeKind::kIntOrString:
      return doc::Value::Int(0);
    case schema::NodeKind::kNumber:
      return doc::Value::Int(0);
    case schema::NodeKind::kBoolean:
      return doc::Value::Bool(false);
    case schema::NodeKind::kQuantity:
      return doc::Value::String("0");
    case schema::NodeKind::kDuration:
      return doc::Value::String("0s");
    default:
      return doc::Value::Null();
  }
}

void WarnUnknownField(Workspace& workspace, std::string_view name) {
  std::string path;
  for (const PathStep& step : workspace.path) {
    if (step.name.empty()) {
      if (!path.empty()) path.pop_back();
      path += "[" + std::to_string(step.index) + "].";
    } else {
      path.append(step.name).push_back('.');
    }
  }
  path.append(name);
  workspace.warnings->push_back({"unknown field \"" + path + "\"", path});
}

namespace {

// The old value when its text is already `text`, so that nothing is copied.
doc::Value Keep(const doc::Value& old, const std::string& text, base::Arena& arena) {
  if (old.is_string() && old.as_string() == text) return old;
  return doc::MakeString(arena, text);
}

schema::Quantity RoundedUpToMilli(const schema::Quantity& quantity) {
  if (quantity.exponent() >= -3) return quantity;
  base::Int128 mantissa = quantity.mantissa();
  bool rest = false;
  for (std::int32_t e = quantity.exponent(); e < -3 && mantissa != 0; ++e) {
    rest = rest || mantissa % 10 != 0;
    mantissa /= 10;
  }
  if (rest) mantissa += quantity.Sign();  // away from zero, as apimachinery rounds
  auto milli = schema::Quantity::Parse("1m");
  auto count = schema::Quantity::FromInt(static_cast<std::int64_t>(mantissa), quantity.format());
  return count.Multiply(*milli);
}

bool IsPlainInteger(std::string_view text) {
  if (text.empty() || text.size() > 15 || text[0] == '0') return text == "0";
  for (const char c : text) {
    if (c < '0' || c > '9') return false;
  }
  return text.size() < 3 || text.substr(text.size() - 3) != "000";
}

}  // namespace

doc::Value CanonicalQuantity(const doc::Value& value, bool whole_milli, base::Arena& arena) {
  std::string number;
  std::string_view text;
  if (value.is_string()) {
    text = value.as_string();
    if (IsPlainInteger(text)) return value;
    while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
    while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  } else if (value.is_int()) {
    number = std::to_string(value.as_int());
    text = number;
  } else if (value.tag() == doc::Tag::kDouble) {
    number = go::GoJsonFloat(value.as_double());
    text = number;
  } else {
    return value;
  }
  auto parsed = schema::Quantity::Parse(text);
  if (!parsed.ok()) return value;
  const schema::Quantity quantity = whole_milli ? RoundedUpToMilli(*parsed) : *parsed;
  return Keep(value, quantity.ToString(), arena);
}

doc::Value CanonicalTime(const doc::Value& value, bool micro, base::Arena& arena) {
  if (!value.is_string()) return value;
  const auto instant = go::ParseRfc3339(value.as_string(), go::TimeRules::kLenient);
  if (!instant) return value;
  go::Instant utc = *instant;
  utc.offset_minutes = 0;
  utc.nanos = 0;
  std::string text = go::FormatRfc3339(utc);
  if (micro) {
    char fraction[16];
    std::snprintf(fraction, sizeof fraction, ".%06uZ", instant->nanos / 1000);
    text.pop_back();
    text += fraction;
  }
  return Keep(value, text, arena);
}

doc::Value CanonicalDuration(const doc::Value& value, base::Arena& arena) {
  std::int64_t nanoseconds = 0;
  if (!value.is_string() || !go::ParseGoDuration(value.as_string(), nanoseconds)) return value;
  return Keep(value, go::GoDuration(nanoseconds), arena);
}

doc::Value CanonicalBytes(const doc::Value& value, base::Arena& arena) {
  if (!value.is_string() || value.as_string().find_first_of("\r\n") == std::string_view::npos) {
    return value;
  }
  auto decoded = go::Base64Decode(value.as_string());
  if (!decoded.ok()) return value;
  return Keep(value, go::Base64Encode(*decoded), arena);
}

namespace {

// Classes in a form that can be joined; kNone before the first.
enum class Class { kNone, kBestEffort, kBurstable, kGuaranteed };

// Parts of different classes make the whole burstable.
Class Join(Class a, Class b) {
  if (a == Class::kNone) return b;
  return a == b ? a : Class::kBurstable;
}

schema::Quantity Read(const doc::Value* list, std::string_view name) {
  const doc::Value* value = list == nullptr ? nullptr : list->Find(name);
  if (value == nullptr || !value->is_string()) return {};
  auto parsed = schema::Quantity::Parse(value->as_string());
  return parsed.ok() ? *parsed : schema::Quantity();
}

bool IsEmptyMap(const doc::Value* value) {
  return value == nullptr || !value->is_map() || value->size() == 0;
}

Class ClassOf(const doc::Value* resources) {
  const doc::Value* requests = resources == nullptr ? nullptr : resources->Find("requests");
  const doc::Value* limits = resources == nullptr ? nullptr : resources->Find("limits");
  if (IsEmptyMap(requests) && IsEmptyMap(limits)) return Class::kBestEffort;
  Class joined = Class::kNone;
  for (const std::string_view name : {"cpu", "memory"}) {
    const schema::Quantity request = Read(requests, name);
    const schema::Quantity limit = Read(limits, name);
    Class one = Class::kBurstable;
    if (request.Sign() == 0 && limit.Sign() == 0) {
      one = Class::kBestEffort;
    } else if (request == limit) {
      one = Class::kGuaranteed;
    }
    joined = Join(joined, one);
  }
  return joined;
}

bool SetsPodLevel(const doc::Value* resources) {
  if (resources == nullptr || !resources->is_map() || schema::TargetLacks("PodLevelResources"))
    return false;
  if (schema::TargetLacks("PodLevelResourcesFixKubeletQOSClass")) return true;
  for (const std::string_view list : {"requests", "limits"}) {
    const doc::Value* entries = resources->Find(list);
    if (entries == nullptr || !entries->is_map()) continue;
    for (const doc::MapEntry& entry : entries->as_map()) {
      const std::string_view name = entry.key.as_string();
      if (name == "cpu" || name == "memory" || name.starts_with("hugepages-")) return true;
    }
  }
  return false;
}

}  // namespace

std::string_view QualityClass(const doc::Value& spec) {
  Class joined = Class::kNone;
  const doc::Value* pod_level = spec.Find("resources");
  if (SetsPodLevel(pod_level)) {
    joined = ClassOf(pod_level);
  } else {
    for (const std::string_view list : {"initContainers", "containers"}) {
      const doc::Value* containers = spec.Find(list);
      if (containers == nullptr || !containers->is_list()) continue;
      for (const doc::Value& container : containers->as_list()) {
        joined = Join(joined, ClassOf(container.Find("resources")));
      }
    }
  }
  if (joined == Class::kGuaranteed) return "Guaranteed";
  return joined == Class::kBurstable ? "Burstable" : "BestEffort";
}

}  // namespace portcullis::apiserver
