// Makes up admission requests ("cases") for `diff` by changing the fields that policies read at
// random, and repairs objects that the API server would reject. A slot is one field that can be
// changed.

#include "search/generator.h"

#include <algorithm>
#include <cstdlib>

#include "doc/edit.h"
#include "match/request.h"

namespace portcullis::search {
namespace {

using doc::Value;
using schema::NodeKind;

// Returns the schema, or null if it does not fix the value's type.
const schema::Schema* Typed(const schema::Schema* schema) {
  const bool is_free = schema == nullptr || schema->kind == NodeKind::kAny ||
                       schema->kind == NodeKind::kRaw || schema->kind == NodeKind::kSchemaOr;
  return is_free ? nullptr : schema;
}

const schema::Schema* MetadataSchema() {
  return schema::FindBuiltinType("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
}

const schema::Schema* SchemaAt(const schema::Schema* schema, doc::PathView path) {
  for (const doc::PathStep& step : path) {
    if (schema != nullptr) schema = step.is_index() ? schema->element : schema->Child(step.key);
  }
  return schema;
}

bool StartsWith(doc::PathView path, doc::PathView front) {
  return path.size() >= front.size() && std::ranges::equal(path.first(front.size()), front);
}

// Returns the quoted words in an API server message such as `supported values: "A", "B"`.
std::vector<std::string_view> SupportedValues(std::string_view message) {
  std::vector<std::string_view> out;
  std::size_t at = message.find("supported values:");
  while ((at = message.find('"', at)) != std::string_view::npos) {
    const std::size_t end = message.find('"', at + 1);
    if (end == std::string_view::npos) break;
    out.push_back(message.substr(at + 1, end - at - 1));
    at = end + 1;
  }
  return out;
}

}  // namespace

Generator::Generator(const schema::Kind& kind, const Read& reads, Random& random,
                     base::Arena& arena)
    : kind_(kind), random_(random), arena_(arena) {
  for (const auto& [name, read] : reads.members) {
    std::vector<Step> steps = {{name, name == "object" ? kind.schema : nullptr, false}};
    if (name == "namespace") {
      steps[0].schema = schema::FindBuiltinType("io.k8s.api.core.v1.Namespace");
      if (kind.namespaced && !read.members.at("metadata").members.empty())
        AddMembers(read, steps[0].schema, steps);
      continue;
    }
    AddMembers(read, steps[0].schema, steps);
    if (name != "object") continue;
    // If a policy reads `metadata.generation`, vary some fields of the spec, because the generation
    // counts changes to it.
    if (const auto metadata = read.members.find("metadata");
        metadata != read.members.end() && metadata->second.members.contains("generation")) {
      steps.push_back(
          {"spec", kind.schema == nullptr ? nullptr : Typed(kind.schema->Child("spec"))});
      if (kind.schema == nullptr || kind.schema->Child("spec") != nullptr)
        AddSomeMembers(steps.back().schema, steps);
      steps.pop_back();
    }
    // Rules about Pods also apply to the templates of their controllers.
    for (const char* part : {"spec", "jobTemplate", "spec", "template"}) {
      const schema::Schema* parent = steps.back().schema;
      const schema::Field* field = parent == nullptr ? nullptr : parent->FindField(part);
      if (field != nullptr) steps.push_back({part, field->schema, false});
    }
    if (steps.back().name == "template") AddMembers(read, steps.back().schema, steps);
  }
}

void Generator::AddMembers(const Read& read, const schema::Schema* schema,
                           std::vector<Step>& steps) {
  if (schema != nullptr && schema->kind == NodeKind::kMap) {
    // A constant that a policy uses with a map may be a key or a value, so try it as both.
    std::map<std::string, Read> entries = read.members;
    for (const std::string& constant : read.constants) entries[constant];
    entries["a"];
    for (auto& [pattern, entry] : entries) {
      if (entry.constants.empty()) entry.constants = read.constants;
      const std::vector<std::string> keys = InstancesOf(pattern, random_);
      for (const std::string& key : std::set<std::string>(keys.begin(), keys.end())) {
        if (key.empty() || key == "*") continue;
        AddSlot(key, entry, schema->element, steps);
        if (!read.members.contains(pattern) && key != "a")
          AddSlot(key + "a", entry, schema->element, steps);
      }
    }
    return;
  }
  const bool is_root = steps.size() == 1;
  for (const auto& [name, member] : read.members) {
    const schema::Schema* child = schema == nullptr ? nullptr : schema->Child(name);
    if (is_root && name == "metadata") child = MetadataSchema();
    if (is_root && (name == "kind" || name == "apiVersion" || name == "status")) continue;
    if (child != nullptr || schema == nullptr || schema->has(schema::Schema::kPreserveUnknown))
      AddSlot(name, member, child, steps);
  }
  // A constant may be the name of a field, as in `'livenessProbe' in keys(container)`, so vary that
  // field too.
  for (const std::string& name : read.constants) {
    if (schema != nullptr && !is_root && !read.members.contains(name) &&
        schema->FindField(name) != nullptr)
      AddSlot(name, {}, schema->Child(name), steps);
  }
}

void Generator::AddSomeMembers(const schema::Schema* schema, std::vector<Step>& steps) {
  constexpr std::size_t kMostMembers = 4;
  if (schema == nullptr || schema->fields().empty()) return AddSlot("a", {}, nullptr, steps);
  const std::size_t end = slots_.size() + kMostMembers;
  for (const schema::Field& field : schema->fields()) {
    if (slots_.size() < end && field.schema->kind != NodeKind::kObject)
      AddSlot(std::string(field.name), {}, field.schema, steps);
  }
}

void Generator::AddSlot(const std::string& name, const Read& read, const schema::Schema* schema,
                        std::vector<Step>& steps) {
  constexpr std::size_t kMaxSlots = 2000;
  constexpr std::size_t kMaxListSize = 40;
  const bool in_metadata = steps.back().name == "metadata";
  if (slots_.size() >= kMaxSlots ||
      (in_metadata && name == "namespace" && (!kind_.namespaced || steps.size() > 2)) ||
      (steps[0].name == "namespace" && steps.size() == 2 && name != "labels" &&
       name != "annotations"))
    return;
  schema = Typed(schema);
  const bool is_list =
      schema != nullptr ? schema->kind == NodeKind::kList : read.is_list || name == "groups";
  if (is_list && schema != nullptr) schema = Typed(schema->element);
  steps.push_back({name, schema, is_list});
  const bool holds_map = schema == nullptr
                             ? !read.members.empty()
                             : schema->kind == NodeKind::kObject || schema->kind == NodeKind::kMap;
  Slot slot;
  slot.steps = steps;
  if (!holds_map) slot.values = ValuesFor(schema, name, read.constants, random_, arena_);
  if (read.is_folded) AddOtherCases(slot.values, arena_);
  if (read.is_counted && !is_list) AddSizes(schema, read.constants, slot.values, arena_);
  for (const std::string& constant : read.constants) {
    const std::size_t size = std::strtoul(constant.c_str(), nullptr, 10);
    if (size < kMaxListSize) slot.max_size = std::max(slot.max_size, size + 1);
  }
  const std::size_t weight = holds_map ? 1 : 2 + std::min<std::size_t>(slot.values.size() / 8, 6);
  draws_.insert(draws_.end(), weight * (read.fingerprints[0] != read.fingerprints[1] ? 4 : 1),
                slots_.size());
  slots_.push_back(std::move(slot));
  if (holds_map) AddMembers(read, schema, steps);
  if (read.is_counted && !is_list && schema != nullptr && schema->kind == NodeKind::kObject)
    AddSomeMembers(schema, steps);
  steps.pop_back();
}

Value Generator::Start(Value object) {
  if (object.is_null()) {
    doc::MapBuilder made;
    made.Set("apiVersion",
             doc::MakeString(arena_, match::ApiVersionString(kind_.group, kind_.version)));
    made.Set("kind", Value::String(kind_.kind));
    made.Set("metadata",
             doc::WithEntry(arena_, Value::EmptyMap(), "name", Value::String("example")));
    const Value body =
        kind_.schema == nullptr ? Value::EmptyMap() : Sample(kind_.schema, {}, arena_);
    for (const doc::MapEntry& entry : body.as_map()) {
      if (made.Find(entry.key.as_string()) == nullptr) made.Set(entry.key, entry.value);
    }
    object = made.Build(arena_);
  }
  edited_.clear();
  return doc::WithEntry(arena_, Value::EmptyMap(), "object", object);
}

Value Generator::Vary(const Value& from) {
  edited_.clear();
  if (draws_.empty()) return from;
  return Edit(from, slots_[draws_[Below(random_, draws_.size())]], 0, false);
}

Value Generator::Fill(Value from, std::size_t percent) {
  for (const Slot& slot : slots_) {
    if (Chance(percent)) from = Edit(from, slot, 0, true);
  }
  edited_.clear();
  return from;
}

Value Generator::NewItem(const Slot& slot, std::size_t depth) {
  const Step& step = slot.steps[depth];
  if (depth + 1 == slot.steps.size() && !slot.values.empty())
    return slot.values[Below(random_, slot.values.size())];
  if (step.schema == nullptr || depth == 0) return Value::EmptyMap();
  return Sample(step.schema, step.name, arena_, Chance(60) ? 0 : Below(random_, 60), 1);
}

Value Generator::Edit(const Value& parent, const Slot& slot, std::size_t depth, bool fills) {
  const Step& step = slot.steps[depth];
  const Value map = parent.is_map() ? parent : Value::EmptyMap();
  const Value* old = doc::Member(map, step.name);
  const auto with = [&](const Value& value) {
    return doc::WithEntry(arena_, map, step.name, value);
  };
  edited_.emplace_back(step.name);
  if (depth + 1 == slot.steps.size()) {
    if (fills && old != nullptr && slot.values.empty()) return map;
    std::size_t removal_percent = 10;
    if (old != nullptr) removal_percent = slot.values.empty() ? 50 : 20;
    if (!fills && Chance(removal_percent))
      return Chance(10) ? with(Value::Null()) : doc::WithoutEntry(arena_, map, step.name);
    return with(step.is_list ? EditList(old, slot, fills) : NewItem(slot, depth));
  }
  if (!step.is_list)
    return with(Edit(old != nullptr ? *old : NewItem(slot, depth), slot, depth + 1, fills));
  doc::ListBuilder items(old != nullptr && old->is_list() ? *old : Value::List({}));
  const bool appends = items.size() == 0 || (!fills && items.size() < slot.max_size && Chance(12));
  if (appends)
    items.Add(items.size() != 0 && Chance(60) ? Value(items.items()[0]) : NewItem(slot, depth));
  const std::size_t at = appends ? items.size() - 1 : Below(random_, items.size());
  edited_.emplace_back(static_cast<std::int64_t>(at));
  items.items()[at] = Edit(items.items()[at], slot, depth + 1, fills);
  return with(items.Build(arena_));
}

Value Generator::EditList(const Value* list, const Slot& slot, bool fills) {
  doc::ListBuilder items(list != nullptr && list->is_list() && Chance(50) ? *list
                                                                          : Value::List({}));
  std::size_t size = std::min(items.size() + 1, slot.max_size);
  if (!fills && Chance(25)) size = Chance(50) ? slot.max_size - Below(random_, 3) : 0;
  items.items().resize(std::min(size, items.size()));
  while (items.size() < size) items.Add(NewItem(slot, slot.steps.size() - 1));
  return items.Build(arena_);
}

Value Generator::Repair(Value from, std::span<const validation::FieldError> errors) {
  for (const validation::FieldError& error : errors) from = RepairOne(from, error);
  return from;
}

Value Generator::RepairOne(const Value& from, const validation::FieldError& error) {
  using validation::Reason;
  doc::Path path = doc::ParsePath(error.source).value_or({});
  if (path.empty()) return from;
  const schema::Schema* schema = SchemaAt(kind_.schema, path);
  path.insert(path.begin(), "object");
  const Value* value = doc::Lookup(from, path);
  const std::string name = path.back().key;
  const auto set = [&](const doc::Path& at, const Value& to) {
    return doc::SetAt(arena_, from, at, to, {.create_parents = true}).value_or(from);
  };
  // Returns the path of a field in the innermost `spec` that contains the error.
  const auto in_spec = [&](const char* field) {
    doc::Path at = path;
    while (!at.empty() && at.back().key != "spec") at.pop_back();
    at.emplace_back(field);
    return at;
  };
  if (const auto words = SupportedValues(error.message); !words.empty())
    return set(path, doc::MakeString(arena_, words[Below(random_, words.size())]));
  if (error.reason == Reason::kNotFound && name == "name" && value != nullptr) {
    const Value* old = doc::Lookup(from, in_spec("volumes"));
    doc::ListBuilder volumes(old != nullptr && old->is_list() ? *old : Value::List({}));
    volumes.Add(doc::WithEntry(arena_, Value::EmptyMap(), "name", *value));
    return set(in_spec("volumes"), volumes.Build(arena_));
  }
  if (name == "procMount") return set(in_spec("hostUsers"), Value::Bool(false));
  if (name == "nodePort" && error.reason == Reason::kForbidden)
    return set(in_spec("type"), Value::String("NodePort"));
  if (value != nullptr && value->is_string() &&
      (error.reason == Reason::kDuplicate || name == "mountPath"))
    return set(path, doc::MakeString(arena_, std::string(value->as_string()) +
                                                 std::to_string(Below(random_, 100))));
  if (value == nullptr || value->is_null())
    return error.reason == Reason::kForbidden ? from
                                              : set(path, Sample(schema, name, arena_, 0, 1));
  if (const Value choice = schema == nullptr ? Value() : ChoiceOf(*schema);
      choice.is_map() && value->is_map()) {
    const doc::MapEntry& entry = choice.as_map().front();
    if (value->size() == 0 || error.reason == Reason::kRequired)
      return set(path, doc::WithEntry(arena_, *value, entry.key.as_string(), entry.value));
  }
  if (!StartsWith(edited_, path)) return doc::RemoveAt(arena_, from, path).value_or(from);
  // The last change conflicts with a sibling field, as two sources of one volume do, so remove a
  // sibling.
  if (error.reason == Reason::kForbidden && value->is_map()) path.pop_back();
  const Value* parent = doc::Lookup(from, path);
  if (!parent->is_map() || parent->size() == 0) return from;
  path.emplace_back(std::string(parent->as_map()[Below(random_, parent->size())].key.as_string()));
  return StartsWith(edited_, path) ? from : doc::RemoveAt(arena_, from, path).value_or(from);
}

}  // namespace portcullis::search
