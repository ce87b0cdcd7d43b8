#include "cel/kyverno/values.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <vector>

#include "base/shorten.h"
#include "cel/check/schema_types.h"
#include "cel/eval/program.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/format.h"
#include "doc/expansion.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::cel {
namespace {

using doc::Value;

struct ValuesField {
  std::string_view name;  // in expressions
  std::string_view json;  // in the JSON text
  bool is_list;           // a list of strings, else a string
  bool omit_empty;        // absent from the JSON text when empty
};

constexpr std::size_t kMaxFields = 2;

struct StructType {
  std::array<ValuesField, kMaxFields> fields;
  const CelHostType* host;
};

// A field that nobody set is null; `has` is then false, and reading it gives the empty value.
struct NativeRep : doc::HostRep {
  const StructType* type;
  std::array<Value, kMaxFields> values;
};

const NativeRep& RepOf(const Value& value) { return *static_cast<const NativeRep*>(value.host()); }

Value EqualStructs(CallContext& context, const Value& a, const Value& b) {
  if (b.tag() != doc::Tag::kHost || b.host()->type != a.host()->type) return Value::Bool(false);
  for (std::size_t i = 0; i < kMaxFields; ++i) {
    if (!IsEqual(context, RepOf(a).values[i], RepOf(b).values[i])) return Value::Bool(false);
  }
  return Value::Bool(true);
}

bool GetField(CallContext&, const Value& self, std::string_view field, Value& out) {
  const NativeRep& rep = RepOf(self);
  for (std::size_t i = 0; i < kMaxFields; ++i) {
    const ValuesField& known = rep.type->fields[i];
    if (known.name != field) continue;
    out = rep.values[i];
    if (out.is_null()) out = known.is_list ? Value::List({}) : Value::String("", Value::kAscii);
    return true;
  }
  return false;
}

bool HasField(const Value& self, std::string_view field) {
  const NativeRep& rep = RepOf(self);
  for (std::size_t i = 0; i < kMaxFields; ++i) {
    if (rep.type->fields[i].name != field) continue;
    const Value& value = rep.values[i];
    return value.is_list() || (value.is_string() && value.size() != 0);
  }
  return false;
}

bool IsZero(const Value& self) {
  const NativeRep& rep = RepOf(self);
  return std::none_of(rep.type->fields.begin(), rep.type->fields.end(),
                      [&](const ValuesField& field) { return HasField(self, field.name); });
}

std::string JsonText(const Value& self) {
  base::Arena arena;
  Value document;
  KyvernoStructDocument(arena, self, document);
  return json::Excerpt(document, base::kLongestText);
}

constexpr CelHostType ValuesMakeHost(const Type& type) {
  CelHostType host;
  host.name = type.name;
  host.equal = EqualStructs;
  host.get = GetField;
  host.has = HasField;
  host.text = JsonText;
  host.is_zero = IsZero;
  host.type_value = &type;
  return host;
}

constexpr Type kServiceAccountType{TypeKind::kStruct, "user.ServiceAccount", {}};
constexpr Type kExceptionType{TypeKind::kStruct, "libs.Exception", {}};
constexpr CelHostType kServiceAccountHost = ValuesMakeHost(kServiceAccountType);
constexpr CelHostType kExceptionHost = ValuesMakeHost(kExceptionType);

constexpr StructType kServiceAccount{
    {ValuesField{"Name", "name", false, true}, ValuesField{"Namespace", "namespace", false, true}},
    &kServiceAccountHost};
constexpr StructType kException{{ValuesField{"allowedImages", "AllowedImages", true, false},
                                 ValuesField{"allowedValues", "AllowedValues", true, false}},
                                &kExceptionHost};

constexpr FieldRow kRows[] = {
    {"user.ServiceAccount", "Name", "string"},
    {"user.ServiceAccount", "Namespace", "string"},
    {"libs.Exception", "allowedImages", "list(string)"},
    {"libs.Exception", "allowedValues", "list(string)"},
};

Value Make(base::Arena& arena, const StructType& type,
           const std::array<Value, kMaxFields>& values) {
  return Value::Host(arena.New<NativeRep>(doc::HostRep{type.host}, &type, values));
}

}  // namespace

std::shared_ptr<const TypeProvider> KyvernoStructTypes() {
  static const std::shared_ptr<const TypeProvider> provider = MakeTableProvider(kRows);
  return provider;
}

bool BuildKyvernoStruct(CallContext& context, std::string_view type_name, const Value& fields,
                        Value& out) {
  const StructType* type = type_name == kServiceAccountType.name ? &kServiceAccount
                           : type_name == kExceptionType.name    ? &kException
                                                                 : nullptr;
  if (type == nullptr) return false;
  std::array<Value, kMaxFields> values = {Value::Null(), Value::Null()};
  for (std::size_t i = 0; i < kMaxFields; ++i) {
    const Value* given = fields.Find(type->fields[i].name);
    if (given == nullptr) continue;
    std::string_view text;
    std::string error;
    if (type->fields[i].is_list) {
      if (!given->is_list()) {
        out = context.Error(kyverno::ConversionError(*given, "[]string"));
        return true;
      }
      for (const Value& item : given->as_list()) {
        if (kyverno::NativeString(context.arena, item, text, error)) continue;
        out = context.Error(error);
        return true;
      }
      values[i] = *given;
    } else if (kyverno::NativeString(context.arena, *given, text, error)) {
      values[i] = Value::String(text);
    } else {
      out = context.Error(error);
      return true;
    }
  }
  out = Make(context.arena, *type, values);
  return true;
}

Value MakeServiceAccount(base::Arena& arena, std::string_view name, std::string_view ns) {
  return Make(arena, kServiceAccount, {Value::String(name), Value::String(ns)});
}

Value MakeKyvernoException(base::Arena& arena, const Value& allowed_images,
                           const Value& allowed_values) {
  return Make(arena, kException, {allowed_images, allowed_values});
}

bool KyvernoStructDocument(base::Arena& arena, const Value& value, Value& out) {
  if (!IsHost(value, kServiceAccountHost) && !IsHost(value, kExceptionHost)) return false;
  const NativeRep& rep = RepOf(value);
  std::vector<doc::MapEntry> members;
  for (std::size_t i = 0; i < kMaxFields; ++i) {
    const ValuesField& field = rep.type->fields[i];
    if (field.omit_empty && !HasField(value, field.name)) continue;
    members.push_back({Value::String(field.json), rep.values[i]});
  }
  out = doc::MakeMap(arena, members);
  return true;
}

}  // namespace portcullis::cel

namespace portcullis::cel::kyverno {
namespace {

using doc::Tag;
using doc::Value;

bool Convert(base::Arena& arena, const Value& value, bool outermost, Value& out,
             std::string& error);

bool ConvertMap(base::Arena& arena, const Value& map, bool outermost, Value& out,
                std::string& error) {
  auto* entries = arena.AllocateArray<doc::MapEntry>(map.size());
  for (std::size_t i = 0; i < map.size(); ++i) {
    const doc::MapEntry& entry = map.as_map()[i];
    if (!entry.key.is_string()) {
      const std::string type(GoNativeName(entry.key));
      error = outermost
                  ? "json: failed to convert CEL map to native map: " +
                        ConversionError(entry.key, "string")
                  : "json: unsupported map key type " + type + " (original key type: " + type + ")";
      return false;
    }
    entries[i].key = entry.key;
    if (!Convert(arena, entry.value, false, entries[i].value, error)) return false;
  }
  out = doc::MakeMap(arena, {entries, map.size()});
  return true;
}

bool Convert(base::Arena& arena, const Value& value, bool outermost, Value& out,
             std::string& error) {
  switch (value.tag()) {
    case Tag::kNull:
    case Tag::kBool:
    case Tag::kInt:
    case Tag::kUint:
    case Tag::kString:
      out = value;
      return true;
    case Tag::kDouble: {
      const double number = value.as_double();
      out = value;
      if (std::isfinite(number)) return true;
      error = std::string("json: unsupported value: ") + (std::isnan(number) ? "NaN"
                                                          : number > 0       ? "+Inf"
                                                                             : "-Inf");
      return false;
    }
    case Tag::kBytes:
      out = doc::MakeString(arena, go::Base64Encode(value.as_string()));
      return true;
    case Tag::kDuration:
      out = Value::Int(value.duration_ns());
      return true;
    case Tag::kTimestamp:
      out = doc::MakeString(arena, go::FormatRfc3339(InstantOf(value)));
      return true;
    case Tag::kList: {
      auto* items = arena.AllocateArray<Value>(value.size());
      for (std::size_t i = 0; i < value.size(); ++i) {
        if (!Convert(arena, value.as_list()[i], false, items[i], error)) return false;
      }
      out = Value::List({items, value.size()});
      return true;
    }
    case Tag::kMap:
      return ConvertMap(arena, value, outermost, out, error);
    case Tag::kOptional:
      if (value.has_value()) return Convert(arena, value.held(), false, out, error);
      out = Value::Null();
      return true;
    case Tag::kHost:
      if (KyvernoStructDocument(arena, value, out)) return true;
      if (HostTypeOf(value).text == nullptr) {
        out = Value::EmptyMap();  // a Go struct without exported fields
      } else {
        out = doc::MakeString(arena, HostTypeOf(value).text(value));
      }
      return true;
    case Tag::kType:
      out = doc::MakeString(arena, ValueText(value));
      return true;
    case Tag::kError:
      break;
  }
  error = "json: unsupported type: " + std::string(GoTypeName(value));
  return false;
}

}  // namespace

std::string_view GoNativeName(const Value& value) {
  if (value.is_number()) return GoNumberName(value);
  switch (value.tag()) {
    case Tag::kNull:
      return "nil";
    case Tag::kBytes:
      return "[]uint8";
    case Tag::kDuration:
      return "time.Duration";
    case Tag::kTimestamp:
      return "time.Time";
    case Tag::kList:
      return "[]interface {}";
    default:
      return RuntimeTypeName(value);
  }
}

std::string ConversionError(const Value& value, std::string_view target) {
  const std::string quoted = " to '" + std::string(target) + "'";
  switch (value.tag()) {
    case Tag::kInt:
    case Tag::kUint:
      return "unsupported type conversion from '" + std::string(RuntimeTypeName(value)) + "' to " +
             std::string(target);
    case Tag::kBool:
      return "type conversion error from bool" + quoted;
    case Tag::kDouble:
      return "type conversion error from Double" + quoted;
    case Tag::kBytes:
      return "type conversion error from Bytes" + quoted;
    case Tag::kList:
      return "type conversion error from list" + quoted;
    case Tag::kMap:
      return "type conversion error from map" + quoted;
    case Tag::kDuration:
      return "type conversion error from 'Duration'" + quoted;
    case Tag::kTimestamp:
      return "type conversion error from 'Timestamp'" + quoted;
    case Tag::kType:
      return "type conversion not supported for 'type'";
    case Tag::kOptional:
      return "optional.none() dereference";
    default:
      return "type conversion error from '" + std::string(RuntimeTypeName(value)) + "'" + quoted;
  }
}

bool NativeString(base::Arena& arena, const Value& value, std::string_view& text,
                  std::string& error) {
  if (value.is_string()) {
    text = value.as_string();
    return true;
  }
  if (value.tag() == Tag::kOptional && value.has_value()) {
    return NativeString(arena, value.held(), text, error);
  }
  Value document;
  if (value.tag() == Tag::kHost && HostTypeOf(value).text != nullptr &&
      !KyvernoStructDocument(arena, value, document)) {
    text = arena.CopyString(HostTypeOf(value).text(value));
    return true;
  }
  error = ConversionError(value, "string");
  return false;
}

bool JsonDocument(base::Arena& arena, const Value& value, Value& out, std::string& error) {
  if (IsTooLarge(value, arena) || !MayRebuild(value, doc::kBytesToCopy, arena)) {
    error = kValueTooLarge;
    return false;
  }
  return Convert(arena, value, true, out, error);
}

}  // namespace portcullis::cel::kyverno
