// The libraries of Kyverno that only hand their arguments on: to src/functions, which CEL and
// JMESPath share, and to the readers of JSON and YAML (docs/spec/kyverno-cel-policies.md 10.6
// to 10.14, 13).

#include <string>

#include "base/hash.h"
#include "cel/eval/program.h"
#include "cel/kyverno/authz.h"
#include "cel/kyverno/libraries.h"
#include "cel/kyverno/values.h"
#include "cel/lib/call_support.h"
#include "cel/lib/format.h"
#include "doc/containers.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "functions/crypto.h"
#include "functions/jwt.h"
#include "functions/random_text.h"
#include "functions/time.h"
#include "functions/x509.h"
#include "go/encoding.h"
#include "go/time.h"
#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::cel {
namespace {

using doc::Value;

// The variables are values without anything inside.
constexpr Type kJsonType{TypeKind::kOpaque, "json.Json", {}};
constexpr Type kYamlType{TypeKind::kOpaque, "yaml.Yaml", {}};

Value SameKind(CallContext&, const Value& a, const Value& b) {
  return Value::Bool(b.tag() == doc::Tag::kHost && b.host()->type == a.host()->type);
}

constexpr CelHostType DataMakeHost(const Type& type) {
  CelHostType host;
  host.name = type.name;
  host.equal = SameKind;
  host.type_value = &type;
  return host;
}

constexpr CelHostType kJsonHost = DataMakeHost(kJsonType);
constexpr CelHostType kYamlHost = DataMakeHost(kYamlType);
constexpr doc::HostRep kJsonValue{&kJsonHost};
constexpr doc::HostRep kYamlValue{&kYamlHost};

Value Unmarshal(CallContext& context, Args args) noexcept {
  std::string_view text;
  std::string error;
  if (!kyverno::NativeString(context.arena, args[1], text, error)) return context.Error(error);
  if (!doc::MayParse(text, context.arena)) return context.Error(doc::kTooLargeToExpand);
  const auto value = json::Parse(text, context.arena);
  if (!value.ok()) return context.Error(value.error().message);
  return doc::WithDoubles(context.arena, *value);
}

Value Marshal(CallContext& context, Args args) noexcept {
  Value document;
  std::string error;
  if (!kyverno::JsonDocument(context.arena, args[1], document, error)) return context.Error(error);
  json::WriteOptions options;
  options.escape_html = true;
  options.sort_keys = true;
  const std::size_t size = json::WrittenSize(document, base::Arena::kLargestExpansion, options);
  if (!context.arena.MayExpand(size)) return context.Error(doc::kTooLargeToExpand);
  return Value::String(json::WriteWithin(document, size, context.arena, options).value());
}

Value ParseYaml(CallContext& context, Args args) noexcept {
  if (!doc::MayParse(args[1].as_string(), context.arena))
    return context.Error(doc::kTooLargeToExpand);
  const auto value = yaml::Parse(args[1].as_string(), context.arena);
  if (!value.ok()) {
    return context.Error("error converting YAML to JSON: " + value.error().message);
  }
  return doc::WithDoubles(context.arena, *value);
}

constexpr Overload kJsonOverloads[] = {
    {"unmarshal_string_dyn", "unmarshal", "(json.Json, dyn) -> dyn", Unmarshal, kMember},
    {"marshal_dyn_string", "marshal", "(json.Json, dyn) -> string", Marshal, kMember},
};
constexpr Overload kYamlOverloads[] = {
    {"parse_string_dyn", "parse", "(yaml.Yaml, string) -> dyn", ParseYaml, kMember},
};

constexpr Library kJsonLibrary{"kyverno.json", kJsonOverloads};
constexpr Library kYamlLibrary{"kyverno.yaml", kYamlOverloads};

}  // namespace

const Library& KyvernoJsonLibrary() { return kJsonLibrary; }
const Library& KyvernoYamlLibrary() { return kYamlLibrary; }

bool KyvernoLibraryValue(std::string_view name, Value& out) {
  if (name == "json") {
    out = Value::Host(&kJsonValue);
  } else if (name == "yaml") {
    out = Value::Host(&kYamlValue);
  } else if (name == "mylib_version") {
    out = Value::String("", Value::kAscii);
  } else {
    return false;
  }
  return true;
}

namespace {

Value Compress(CallContext& context, Args args) noexcept {
  std::string_view text;
  std::string error;
  if (!kyverno::NativeString(context.arena, args[0], text, error)) return context.Error(error);
  return Value::Bytes(context.arena.CopyString(go::GzipCompress(text)));
}

Value Decompress(CallContext& context, Args args) noexcept {
  const auto text = go::GzipDecompress(args[0].as_string(), context.arena.Room(kMaxResultBytes));
  if (!text.ok() && text.error().code == base::ErrorCode::kResourceLimit) {
    context.arena.Outgrow(kMaxResultBytes);
  }
  return text.ok() ? context.String(*text) : context.Error(text.error().message);
}

constexpr Overload kGzipOverloads[] = {
    {"decompress_bytes_string", "gzip.decompress", "(bytes) -> string", Decompress},
    {"compress_any_bytes", "gzip.compress", "(dyn) -> bytes", Compress},
};

constexpr Library kGzipLibrary{"kyverno.gzip", kGzipOverloads};

}  // namespace

const Library& KyvernoGzipLibrary() { return kGzipLibrary; }

namespace {

template <auto kDigest>
Value Hash(CallContext& context, Args args) noexcept {
  return context.String(kDigest(args[0].as_string()).view()).WithFlags(Value::kAscii);
}

constexpr Overload kHashOverloads[] = {
    {"sha1_string_non_prefixed", "sha1", "(string) -> string", Hash<functions::Sha1>},
    {"sha256_string_non_prefixed", "sha256", "(string) -> string", Hash<functions::Sha256>},
    {"md5_string_non_prefixed", "md5", "(string) -> string", Hash<functions::Md5>},
    {"sha1_string_prefixed", "hash.sha1", "(string) -> string", Hash<functions::Sha1>},
    {"sha256_string_prefixed", "hash.sha256", "(string) -> string", Hash<functions::Sha256>},
    {"md5_string_prefixed", "hash.md5", "(string) -> string", Hash<functions::Md5>},
};

constexpr Library kHashLibrary{"kyverno.hash", kHashOverloads};

}  // namespace

const Library& KyvernoHashLibrary() { return kHashLibrary; }

namespace {

// What a list element that is no object gives: the library has no other answer.
Value NotAnObject(CallContext& context, const Value& element) {
  return context.InternalError("interface conversion: interface {} is " +
                               std::string(kyverno::GoNativeName(element)) +
                               ", not map[interface {}]interface {}");
}

// A key that is no string, or null.
const Value* OddKey(const Value& object) {
  for (const doc::MapEntry& entry : object.as_map()) {
    if (!entry.key.is_string()) return &entry.key;
  }
  return nullptr;
}

Value ListObjToMap(CallContext& context, Args args) noexcept {
  const std::span<const Value> keys = args[0].as_list();
  const std::span<const Value> values = args[1].as_list();
  const std::string_view key_field = args[2].as_string();
  const std::string_view value_field = args[3].as_string();
  if (keys.size() != values.size()) {
    return context.Error("listObjToMap must take lists of equal length. list1: " +
                         std::to_string(keys.size()) + ", list2: " + std::to_string(values.size()));
  }
  auto* entries = context.arena.AllocateArray<doc::MapEntry>(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!keys[i].is_map()) return NotAnObject(context, keys[i]);
    if (const Value* odd = OddKey(keys[i])) {
      return context.Error("failed to convert key to a string, " +
                           std::string(kyverno::GoNativeName(*odd)));
    }
    const Value* key = keys[i].Find(key_field);
    if (key == nullptr || !key->is_string()) {
      return context.Error(
          "the passed key name cannot be handled as a string in the key object list");
    }
    if (!values[i].is_map()) return NotAnObject(context, values[i]);
    if (OddKey(values[i]) != nullptr) {
      return context.Error(
          "object cannot be handled as a map string to any in the value object list");
    }
    const Value* value = values[i].Find(value_field);
    entries[i] = {*key, value != nullptr ? *value : Value::Null()};
  }
  return doc::MakeMapOfLast(context.arena, {entries, keys.size()});
}

constexpr Overload kTransformOverloads[] = {
    {"list_of_object_to_map_non_prefixed", "listObjToMap",
     "(list(dyn), list(dyn), string, string) -> map(dyn, dyn)", ListObjToMap},
    {"list_of_object_to_map_prefixed", "transform.listObjToMap",
     "(list(dyn), list(dyn), string, string) -> map(dyn, dyn)", ListObjToMap},
};

constexpr Library kTransformLibrary{"kyverno.transform", kTransformOverloads};

}  // namespace

const Library& KyvernoTransformLibrary() { return kTransformLibrary; }

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

Value Now(CallContext& context, Args) noexcept {
  const std::int64_t now = NowOf(context.host);
  std::int64_t seconds = now / kSecond;
  std::int64_t nanos = now % kSecond;
  if (nanos < 0) {
    nanos += kSecond;
    --seconds;
  }
  return Value::Timestamp(seconds, static_cast<std::uint32_t>(nanos));
}

Value Truncate(CallContext&, Args args) noexcept {
  return TimestampValue(functions::Truncate(InstantOf(args[0]), args[1].duration_ns()));
}

Value ToCron(CallContext& context, Args args) noexcept {
  return context.String(functions::CronText(InstantOf(args[0])));
}

constexpr Overload kTimeOverloads[] = {
    {"time_now", "time.now", "() -> timestamp", Now, kReadsClock},
    {"time_truncate", "time.truncate", "(timestamp, duration) -> timestamp", Truncate},
    {"time_to_cron", "time.toCron", "(timestamp) -> string", ToCron},
};

constexpr Library kTimeLibrary{"kyverno.time", kTimeOverloads};

}  // namespace

const Library& KyvernoTimeLibrary() { return kTimeLibrary; }

namespace {

// system:serviceaccount:NAMESPACE:NAME; anything else names no service account.
Value ParseServiceAccount(CallContext& context, Args args) noexcept {
  constexpr std::string_view kPrefix = "system:serviceaccount:";
  std::string_view text = args[0].as_string();
  if (!text.starts_with(kPrefix)) return MakeServiceAccount(context.arena, {}, {});
  text.remove_prefix(kPrefix.size());
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) return MakeServiceAccount(context.arena, {}, {});
  return MakeServiceAccount(context.arena, text.substr(colon + 1), text.substr(0, colon));
}

constexpr std::string_view kSignature = "(string) -> struct:user.ServiceAccount";

constexpr Overload kUserOverloads[] = {
    {"parse_service_account_string_non_prefixed", "parseServiceAccount", kSignature,
     ParseServiceAccount},
    {"parse_service_account_string_prefixed", "user.parseServiceAccount", kSignature,
     ParseServiceAccount},
};

constexpr Library kUserLibrary{"kyverno.user", kUserOverloads};

}  // namespace

const Library& KyvernoUserLibrary() { return kUserLibrary; }

namespace {

Value RandomText(CallContext& context, const functions::RandomPattern& pattern) {
  std::string text;
  if (!pattern.Generate(context.arena.Room(kMaxResultBytes), text)) {
    context.arena.Outgrow(kMaxResultBytes);
    return TooLarge(context, "random");
  }
  return context.String(text);
}

Value DefaultRandom(CallContext& context, Args) noexcept {
  static const functions::RandomPattern pattern = *functions::RandomPattern::Parse("[0-9a-z]{8}");
  return RandomText(context, pattern);
}

Value FromPattern(CallContext& context, Args args) noexcept {
  const auto pattern = functions::RandomPattern::Parse(args[0].as_string());
  return pattern.ok() ? RandomText(context, *pattern) : context.Error(pattern.error().message);
}

constexpr Overload kRandomOverloads[] = {
    {"random_default_expr_non_prefixed", "random", "() -> string", DefaultRandom, kRandom},
    {"random_string_non_prefixed", "random", "(string) -> string", FromPattern, kRandom},
    {"random_default_expr_prefixed", "random.random", "() -> string", DefaultRandom, kRandom},
    {"random_string_prefixed", "random.random", "(string) -> string", FromPattern, kRandom},
};

constexpr Library kRandomLibrary{"kyverno.random", kRandomOverloads};

}  // namespace

const Library& KyvernoRandomLibrary() { return kRandomLibrary; }

namespace {

Value X509Decode(CallContext& context, Args args) noexcept {
  const auto document =
      functions::DecodeX509(args[0].as_string(), functions::X509Members::kOfCel, context.arena);
  return document.ok() ? *document : context.Error(document.error().message);
}

constexpr Overload kX509Overloads[] = {
    {"x509_decode_string", "x509.decode", "(string) -> dyn", X509Decode},
};

constexpr Library kX509Library{"kyverno.x509", kX509Overloads};

}  // namespace

const Library& KyvernoX509Library() { return kX509Library; }

namespace {

Value JwtDecode(CallContext& context, Args args) noexcept {
  const auto token = functions::ReadJwt(args[0].as_string(), args[1].as_string(),
                                        NowOf(context.host), context.arena);
  if (!token.ok()) return context.Error(token.error().message);
  // A google.protobuf.Struct, whose numbers are doubles.
  const doc::MapEntry members[] = {
      {Value::String("Claims"), doc::WithDoubles(context.arena, token->claims)},
      {Value::String("Valid"), Value::Bool(token->is_current)}};
  return doc::MakeMap(context.arena, members);
}

// Keys must be fetched, which evaluation never does.
Value FetchKeys(CallContext& context, Args args) noexcept {
  return context.Error("failed to fetch the key set " + std::string(args[0].as_string()) +
                       ": no network access in offline mode");
}

constexpr Overload kJwtOverloads[] = {
    {"decode_string_string", "jwt.Decode", "(string, string) -> dyn", JwtDecode, kReadsClock},
    {"decode_string_set", "jwt.Decode", "(string, jwk.Set) -> dyn", JwtDecode, kReadsClock},
    {"fetch_string", "jwks.Fetch", "(string) -> jwk.Set", FetchKeys},
};

constexpr Library kJwtLibrary{"kyverno.jwt", kJwtOverloads};

}  // namespace

const Library& JwtLibrary() { return kJwtLibrary; }

}  // namespace portcullis::cel
