// Functions on documents (docs/spec/jmespath.md 7, Data).

#include <cmath>
#include <string>

#include "doc/containers.h"
#include "doc/expansion.h"
#include "functions/x509.h"
#include "go/semver.h"
#include "go/text.h"
#include "jmespath/evaluator.h"
#include "jmespath/functions.h"
#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::jmespath {
namespace {

using doc::Value;

// What a reader made, or its error.
bool Read(Call& call, const base::Result<Value>& read, Value& out) {
  if (!read.ok()) return call.Fail(read.error().message);
  out = *read;
  return true;
}

bool ReserveForParsing(Call& call) {
  return call.Reserve(call.Text(0).size()) &&
         (doc::MayParse(call.Text(0), call.arena) || call.Refuse(doc::kTooLargeToExpand));
}

bool ParseJson(Call& call, Value& out) {
  return ReserveForParsing(call) && Read(call, json::Parse(call.Text(0), call.arena), out);
}

bool ParseYaml(Call& call, Value& out) {
  return ReserveForParsing(call) && Read(call, yaml::Parse(call.Text(0), call.arena), out);
}

bool DecodeX509(Call& call, Value& out) {
  return call.Reserve(call.Text(0).size()) &&
         Read(call, functions::DecodeX509(call.Text(0), functions::X509Members::kAll, call.arena),
              out);
}

bool Lookup(Call& call, Value& out) {
  const Value& from = call.args[0];
  const Value& key = call.args[1];
  if (from.is_map()) {
    if (!key.is_string()) return call.Refuse("argument #2 is not of type String");
    const Value* member = from.Find(key.as_string());
    if (member != nullptr) out = *member;
    return true;
  }
  if (!key.is_number()) return call.Refuse("argument #2 is not of type Number");
  const double index = AsDouble(key);
  if (index != std::trunc(index)) {
    return call.Refuse("argument #2: expected an integer number but got: " + go::GoFloat(index));
  }
  if (index >= 0 && index < from.size()) out = from.as_list()[static_cast<std::size_t>(index)];
  return true;
}

bool Items(Call& call, Value& out) {
  const Value& from = call.args[0];
  constexpr std::size_t kItemBytes = 128;
  if (!call.Reserve(from.size() * kItemBytes)) return false;
  auto* items = call.arena.AllocateArray<Value>(from.size());
  const auto members =
      from.is_map() ? SortedMembers(from, call.arena) : std::span<const doc::MapEntry>();
  for (std::size_t i = 0; i < from.size(); ++i) {
    if (!call.Scan(call.Text(1).size() + call.Text(2).size())) return false;  // to hash the keys
    doc::MapEntry entries[] = {
        {call.args[1], from.is_map() ? members[i].key : Value::Int(static_cast<std::int64_t>(i))},
        {call.args[2], from.is_map() ? members[i].value : from.as_list()[i]}};
    items[i] = doc::MakeMapOfLast(call.arena, entries);
  }
  out = Value::List({items, from.size()});
  return true;
}

// The text of a key; false for what cannot be one.
bool KeyText(Call& call, const Value& key, Value& out) {
  if (key.is_string()) {
    out = key;
  } else if (key.is_bool()) {
    out = Value::String(key.as_bool() ? "true" : "false");
  } else if (key.is_int()) {
    out = doc::MakeString(call.arena, std::to_string(key.as_int()));
  } else if (key.is_number()) {
    out = doc::MakeString(call.arena, go::GoFloatPlain(key.as_double()));
  } else {
    return false;
  }
  return true;
}

bool ObjectFromLists(Call& call, Value& out) {
  const std::span<const Value> keys = call.args[0].as_list();
  const std::span<const Value> values = call.args[1].as_list();
  if (!call.Reserve(keys.size() * sizeof(doc::MapEntry))) return false;
  auto* entries = call.arena.AllocateArray<doc::MapEntry>(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!KeyText(call, keys[i], entries[i].key)) {
      return call.Refuse("argument #1 is not of type StringArray");
    }
    entries[i].value = i < values.size() ? values[i] : Value::Null();
  }
  out = doc::MakeMapOfLast(call.arena, {entries, keys.size()});
  return true;
}

bool LabelMatch(Call& call, Value& out) {
  const Value& labels = call.args[1];
  bool matches = true;
  for (const doc::MapEntry& wanted : call.args[0].as_map()) {
    const Value* label = labels.Find(wanted.key.as_string());
    matches = matches && label != nullptr && doc::DataEqual(wanted.value, *label);
  }
  out = Value::Bool(matches);
  return true;
}

// Kyverno takes a version that cannot be read for 0.0.0, which blocks and admits by accident.
bool CompareSemver(Call& call, Value& out) {
  const auto version = go::ParseSemver(call.Text(0));
  const auto inside = go::SemverInRange(version.ok() ? *version : go::Semver(), call.Text(1));
  if (!inside.ok()) return call.Fail(inside.error().message);
  if (!version.ok()) {
    return call.Fail("\"" + std::string(call.Text(0)) +
                     "\" is not a semantic version: " + version.error().message);
  }
  out = Value::Bool(*inside);
  return true;
}

constexpr FunctionRow kDataRows[] = {
    {"items", "object|array, string, string", "array", Items,
     "converts entries to a list of objects, with the given key and value field names"},
    {"label_match", "object, object", "bool", LabelMatch,
     "whether the second object has all entries of the first"},
    {"lookup", "object|array, string|number", "any", Lookup,
     "the value at a computed key or index, or null"},
    {"object_from_lists", "array, array", "object", ObjectFromLists,
     "the object with these keys and these values"},
    {"parse_json", "string", "any", ParseJson, "reads JSON"},
    {"parse_yaml", "string", "any", ParseYaml, "reads the first YAML document"},
    {"semver_compare", "string, string", "bool", CompareSemver,
     "whether a version lies in a range such as >=1.2.0 <2.0.0"},
    {"x509_decode", "string", "object", DecodeX509,
     "decodes a PEM certificate or certificate request"},
};

}  // namespace

std::span<const FunctionRow> DataFunctions() { return kDataRows; }

}  // namespace portcullis::jmespath
