// The functions of the evaluation modes HTTP and Envoy: reading the request that a proxy asks
// about, http.Allowed, http.Denied, envoy.Allowed, envoy.Denied and what refines their answer
// (docs/spec/kyverno-cel-policies.md 13).

#include "cel/kyverno/authz.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/strings.h"
#include "cel/eval/program.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "cel/lib/call_support.h"
#include "doc/edit.h"
#include "go/encoding.h"

namespace portcullis::cel {
namespace {

using doc::Value;

// The members of a request's type, with what they are when the document leaves them out.
enum class Absent : std::uint8_t { kText, kNumber, kMap, kBytes, kMembers };

struct RequestMember {
  std::string_view name;
  std::string_view json_name;  // as protobuf's JSON form writes it; empty: the same
  Absent zero = Absent::kText;
  const RequestMember* members = nullptr;
  std::size_t count = 0;
};

template <std::size_t kCount>
constexpr RequestMember Part(std::string_view name, const RequestMember (&members)[kCount],
                             std::string_view json_name = {}) {
  return {name, json_name, Absent::kMembers, members, kCount};
}

constexpr RequestMember kHttpAttributes[] = {
    {"method", {}},
    {"header", {}, Absent::kMap},
    {"host", {}},
    {"protocol", {}},
    {"contentLength", {}, Absent::kNumber},
    {"body", {}, Absent::kBytes},
    {"scheme", {}},
    {"path", {}},
    {"query", {}, Absent::kMap},
    {"fragment", {}},
};
constexpr RequestMember kHttpRequest[] = {Part("attributes", kHttpAttributes)};

constexpr RequestMember kEnvoyHttp[] = {
    {"id", {}},       {"method", {}},   {"headers", {}, Absent::kMap},
    {"path", {}},     {"host", {}},     {"scheme", {}},
    {"query", {}},    {"fragment", {}}, {"size", {}, Absent::kNumber},
    {"protocol", {}}, {"body", {}},     {"raw_body", "rawBody", Absent::kBytes},
};
constexpr RequestMember kEnvoyRequest[] = {Part("http", kEnvoyHttp)};
constexpr RequestMember kEnvoyPeer[] = {
    {"address", {}, Absent::kMap}, {"service", {}}, {"labels", {}, Absent::kMap}, {"principal", {}},
    {"certificate", {}},
};
constexpr RequestMember kEnvoyAttributes[] = {
    Part("source", kEnvoyPeer),
    Part("destination", kEnvoyPeer),
    Part("request", kEnvoyRequest),
    {"context_extensions", "contextExtensions", Absent::kMap},
    {"metadata_context", "metadataContext", Absent::kMap},
    {"tls_session", "tlsSession", Absent::kMap},
};
constexpr RequestMember kEnvoyCheck[] = {Part("attributes", kEnvoyAttributes)};

Value Complete(std::span<const RequestMember> members, const Value& given, base::Arena& arena);

Value CompleteMember(const RequestMember& member, const Value* given, base::Arena& arena) {
  switch (member.zero) {
    case Absent::kText:
      return given != nullptr ? *given : Value::String("");
    case Absent::kNumber:
      return given != nullptr ? *given : Value::Int(0);
    case Absent::kMap:
      return given != nullptr ? *given : Value::EmptyMap();
    case Absent::kBytes: {
      if (given == nullptr || !given->is_string()) return Value::Bytes("");
      const auto bytes = go::Base64Decode(given->as_string());
      return Value::Bytes(bytes.ok() ? arena.CopyString(bytes.value()) : given->as_string());
    }
    case Absent::kMembers:
      return Complete({member.members, member.count},
                      given != nullptr && given->is_map() ? *given : Value::EmptyMap(), arena);
  }
  return {};
}

Value Complete(std::span<const RequestMember> members, const Value& given, base::Arena& arena) {
  doc::MapBuilder out(given);
  for (const RequestMember& member : members) {
    const Value* value = given.Find(member.name);
    if (value == nullptr && !member.json_name.empty()) {
      value = given.Find(member.json_name);
      out.Remove(member.json_name);
    }
    out.Set(member.name, CompleteMember(member, value, arena));
  }
  return out.Build(arena);
}

void FindUnknown(std::span<const RequestMember> members, const Value& given,
                 const std::string& path, doc::FieldFindings& out) {
  for (const doc::MapEntry& entry : given.as_map()) {
    const std::string_view name = entry.key.as_string();
    const std::string at = path.empty() ? std::string(name) : path + "." + std::string(name);
    const auto known = std::ranges::find_if(members, [&](const RequestMember& member) {
      return member.name == name || (!member.json_name.empty() && member.json_name == name);
    });
    if (known == members.end()) {
      std::vector<std::string_view> names;
      for (const RequestMember& member : members) names.push_back(member.name);
      out.AddUnknown(at, name, names);
    } else if (known->zero == Absent::kMembers && entry.value.is_map()) {
      FindUnknown({known->members, known->count}, entry.value, at, out);
    }
  }
}

std::span<const RequestMember> MembersOf(AuthzMode mode) {
  return mode == AuthzMode::kHttp ? std::span<const RequestMember>(kHttpRequest) : kEnvoyCheck;
}

std::shared_ptr<const Env> MakeEnvironment(AuthzMode mode) {
  auto env = std::make_shared<Env>(KyvernoEnvironment(KyvernoPolicyKind::kValidating, false));
  env->AddLibrary(mode == AuthzMode::kHttp ? HttpAuthzLibrary() : EnvoyAuthzLibrary());
  env->AddLibrary(JwtLibrary());
  return env;
}

const Value* Inner(const Value& map, std::string_view member) {
  return map.is_map() ? map.Find(member) : nullptr;
}

}  // namespace

std::shared_ptr<const Env> KyvernoAuthzEnvironment(AuthzMode mode) {
  static const std::shared_ptr<const Env> http = MakeEnvironment(AuthzMode::kHttp);
  static const std::shared_ptr<const Env> envoy = MakeEnvironment(AuthzMode::kEnvoy);
  return mode == AuthzMode::kHttp ? http : envoy;
}

Value CompleteAuthzRequest(AuthzMode mode, const Value& payload, base::Arena& arena) {
  return payload.is_map() ? Complete(MembersOf(mode), payload, arena) : payload;
}

doc::FieldFindings CheckAuthzRequest(AuthzMode mode, const Value& payload) {
  doc::FieldFindings out;
  if (payload.is_map()) FindUnknown(MembersOf(mode), payload, "", out);
  return out;
}

bool ReadAuthzAnswer(const Value& value, AuthzAnswer& out) {
  const bool http = IsHost(value, authz::kHttpResponse);
  if (!http && !IsHost(value, authz::kEnvoyResponse)) return false;
  const Value& content = authz::ContentOf(value);
  const Value* denied = Inner(content, http ? "denied" : "deniedResponse");
  out.allowed = denied == nullptr;
  if (denied == nullptr) return true;
  if (http) {
    out.reason = denied->StringAt("reason");
    return true;
  }
  const Value* status = Inner(*denied, "status");
  const Value* code = status == nullptr ? nullptr : Inner(*status, "code");
  if (code != nullptr && code->is_int()) out.code = code->as_int();
  return true;
}

}  // namespace portcullis::cel

namespace portcullis::cel::authz {

constexpr CelHostType kEnvoyOk = k8s::MakeHostType(kEnvoyOkType);
constexpr CelHostType kEnvoyDenied = k8s::MakeHostType(kEnvoyDeniedType);
constexpr CelHostType kEnvoyResponse = k8s::MakeHostType(kEnvoyResponseType);
constexpr CelHostType kEnvoyHeader = k8s::MakeHostType(kEnvoyHeaderType);
constexpr CelHostType kEnvoyParameter = k8s::MakeHostType(kEnvoyParameterType);
constexpr CelHostType kHttpOk = k8s::MakeHostType(kHttpOkType);
constexpr CelHostType kHttpDenied = k8s::MakeHostType(kHttpDeniedType);
constexpr CelHostType kHttpResponse = k8s::MakeHostType(kHttpResponseType);

doc::Value Make(base::Arena& arena, const CelHostType& type, const doc::Value& content) {
  return k8s::NewHost<AnswerRep>(arena, type, content);
}

const doc::Value& ContentOf(const doc::Value& value) {
  return k8s::RepOf<AnswerRep>(value).content;
}

doc::Value With(base::Arena& arena, const doc::Value& map, std::string_view name,
                const doc::Value& value) {
  return doc::WithEntry(arena, map, name, value);
}

doc::Value WithAppended(base::Arena& arena, const doc::Value& map, std::string_view name,
                        const doc::Value& item) {
  std::vector<doc::Value> items;
  if (const doc::Value* known = map.Find(name); known != nullptr && known->is_list()) {
    items.assign(known->as_list().begin(), known->as_list().end());
  }
  items.push_back(item);
  return With(arena, map, name, doc::MakeList(arena, items));
}

}  // namespace portcullis::cel::authz

namespace portcullis::cel {
namespace {

using doc::Value;

Value HttpAllowed(CallContext& context, Args) noexcept {
  return authz::Make(context.arena, authz::kHttpOk, Value::EmptyMap());
}
Value HttpDenied(CallContext& context, Args args) noexcept {
  return authz::Make(context.arena, authz::kHttpDenied,
                     authz::With(context.arena, Value::EmptyMap(), "reason", args[0]));
}

Value HttpOkResponse(CallContext& context, Args args) noexcept {
  return authz::Make(
      context.arena, authz::kHttpResponse,
      authz::With(context.arena, Value::EmptyMap(), "ok", authz::ContentOf(args[0])));
}
Value HttpDeniedResponse(CallContext& context, Args args) noexcept {
  return authz::Make(
      context.arena, authz::kHttpResponse,
      authz::With(context.arena, Value::EmptyMap(), "denied", authz::ContentOf(args[0])));
}

// `content-type` -> `Content-Type`, as Go's net/http keeps headers.
std::string CanonicalHeader(std::string_view name) {
  std::string out(name);
  bool first = true;
  for (char& c : out) {
    c = first ? base::Upper(c) : base::Lower(c);
    first = c == '-';
  }
  return out;
}

Value ListAt(const Value& attributes, std::string_view member, std::string_view name) {
  const Value* all = attributes.is_map() ? attributes.Find(member) : nullptr;
  const Value* found = all != nullptr && all->is_map() ? all->Find(name) : nullptr;
  return found != nullptr && found->is_list() ? *found : Value::List({});
}

Value HttpHeader(CallContext&, Args args) noexcept {
  return ListAt(args[0], "header", CanonicalHeader(args[1].as_string()));
}
Value HttpQueryParam(CallContext&, Args args) noexcept {
  return ListAt(args[0], "query", args[1].as_string());
}

constexpr Overload kHttpOverloads[] = {
    {"http_allowed", "http.Allowed", "() -> http.CheckResponseOk", HttpAllowed},
    {"http_denied_string", "http.Denied", "(string) -> http.CheckResponseDenied", HttpDenied},
    {"http_get_header_string", "Header", "(map(string, dyn), string) -> list(string)", HttpHeader,
     kMember},
    {"http_get_queryparam_string", "QueryParam", "(map(string, dyn), string) -> list(string)",
     HttpQueryParam, kMember},
    {"http_response_ok", "Response", "(http.CheckResponseOk) -> http.CheckResponse", HttpOkResponse,
     kMember},
    {"http_response_denied", "Response", "(http.CheckResponseDenied) -> http.CheckResponse",
     HttpDeniedResponse, kMember},
};

constexpr Library kHttpLibrary{"kyverno.authz.http", kHttpOverloads};

}  // namespace

const Library& HttpAuthzLibrary() { return kHttpLibrary; }

namespace {

using doc::Value;

Value Pair(base::Arena& arena, const Value& key, const Value& value) {
  return authz::With(arena, authz::With(arena, Value::EmptyMap(), "key", key), "value", value);
}

Value EnvoyAllowed(CallContext& context, Args) noexcept {
  return authz::Make(context.arena, authz::kEnvoyOk, Value::EmptyMap());
}

Value EnvoyDenied(CallContext& context, Args args) noexcept {
  const Value status = authz::With(context.arena, Value::EmptyMap(), "code", args[0]);
  return authz::Make(context.arena, authz::kEnvoyDenied,
                     authz::With(context.arena, Value::EmptyMap(), "status", status));
}

Value EnvoyHeader(CallContext& context, Args args) noexcept {
  return authz::Make(context.arena, authz::kEnvoyHeader,
                     authz::With(context.arena, Value::EmptyMap(), "header",
                                 Pair(context.arena, args[0], args[1])));
}

Value KeepEmptyValue(CallContext& context, Args args) noexcept {
  const Value keep = args.size() > 1 ? args[1] : Value::Bool(true);
  return authz::Make(context.arena, authz::kEnvoyHeader,
                     authz::With(context.arena, authz::ContentOf(args[0]), "keepEmptyValue", keep));
}

Value EnvoyQueryParam(CallContext& context, Args args) noexcept {
  return authz::Make(context.arena, authz::kEnvoyParameter, Pair(context.arena, args[0], args[1]));
}

// `answer.WithX(text)`: sets or extends one member of an answer of the same type.
Value Extended(CallContext& context, const Value& answer, std::string_view member,
               const Value& item) {
  const auto& type = *static_cast<const CelHostType*>(answer.host()->type);
  return authz::Make(context.arena, type,
                     authz::WithAppended(context.arena, authz::ContentOf(answer), member, item));
}

Value HeaderArgument(CallContext& context, Args args) {
  if (args.size() == 2) return authz::ContentOf(args[1]);
  return authz::With(context.arena, Value::EmptyMap(), "header",
                     Pair(context.arena, args[1], args[2]));
}

Value WithHeader(CallContext& context, Args args) noexcept {
  return Extended(context, args[0], "headers", HeaderArgument(context, args));
}
Value WithoutHeader(CallContext& context, Args args) noexcept {
  return Extended(context, args[0], "headersToRemove", args[1]);
}
Value WithResponseHeader(CallContext& context, Args args) noexcept {
  return Extended(context, args[0], "responseHeadersToAdd", HeaderArgument(context, args));
}
Value WithQueryParam(CallContext& context, Args args) noexcept {
  return Extended(
      context, args[0], "queryParametersToSet",
      args.size() == 2 ? authz::ContentOf(args[1]) : Pair(context.arena, args[1], args[2]));
}
Value WithoutQueryParam(CallContext& context, Args args) noexcept {
  return Extended(context, args[0], "queryParametersToRemove", args[1]);
}

Value WithBody(CallContext& context, Args args) noexcept {
  return authz::Make(context.arena, authz::kEnvoyDenied,
                     authz::With(context.arena, authz::ContentOf(args[0]), "body", args[1]));
}

// The status codes of gRPC that Envoy reads.
constexpr std::int64_t kOk = 0;
constexpr std::int64_t kPermissionDenied = 7;

Value MakeResponse(CallContext& context, std::string_view member, std::int64_t code,
                   const Value& content) {
  const Value status = authz::With(context.arena, Value::EmptyMap(), "code", Value::Int(code));
  const Value answer = authz::With(context.arena, Value::EmptyMap(), "status", status);
  return authz::Make(context.arena, authz::kEnvoyResponse,
                     authz::With(context.arena, answer, member, content));
}

Value EnvoyOkResponse(CallContext& context, Args args) noexcept {
  return MakeResponse(context, "okResponse", kOk, authz::ContentOf(args[0]));
}
Value EnvoyDeniedResponse(CallContext& context, Args args) noexcept {
  return MakeResponse(context, "deniedResponse", kPermissionDenied, authz::ContentOf(args[0]));
}

Value WithMessage(CallContext& context, Args args) noexcept {
  const Value& content = authz::ContentOf(args[0]);
  const Value status = authz::With(context.arena, *content.Find("status"), "message", args[1]);
  return authz::Make(context.arena, authz::kEnvoyResponse,
                     authz::With(context.arena, content, "status", status));
}
Value WithMetadata(CallContext& context, Args args) noexcept {
  return authz::Make(
      context.arena, authz::kEnvoyResponse,
      authz::With(context.arena, authz::ContentOf(args[0]), "dynamicMetadata", args[1]));
}

#define PC_OK "envoy.service.auth.v3.OkHttpResponse"
#define PC_DENIED "envoy.service.auth.v3.DeniedHttpResponse"
#define PC_RESPONSE "envoy.service.auth.v3.CheckResponse"
#define PC_HEADER "envoy.config.core.v3.HeaderValueOption"
#define PC_PARAM "envoy.config.core.v3.QueryParameter"

constexpr Overload kEnvoyOverloads[] = {
    {"allowed", "envoy.Allowed", "() -> " PC_OK, EnvoyAllowed},
    {"denied", "envoy.Denied", "(int) -> " PC_DENIED, EnvoyDenied},
    {"header_key_value", "envoy.Header", "(string, string) -> " PC_HEADER, EnvoyHeader},
    {"queryparam_key_value", "envoy.QueryParam", "(string, string) -> " PC_PARAM, EnvoyQueryParam},
    {"denied_with_body", "WithBody", "(" PC_DENIED ", string) -> " PC_DENIED, WithBody, kMember},
    {"ok_with_header_header", "WithHeader", "(" PC_OK ", " PC_HEADER ") -> " PC_OK, WithHeader,
     kMember},
    {"ok_with_header_string_string", "WithHeader", "(" PC_OK ", string, string) -> " PC_OK,
     WithHeader, kMember},
    {"denied_with_header_header", "WithHeader", "(" PC_DENIED ", " PC_HEADER ") -> " PC_DENIED,
     WithHeader, kMember},
    {"denied_with_header_string_string", "WithHeader",
     "(" PC_DENIED ", string, string) -> " PC_DENIED, WithHeader, kMember},
    {"ok_without_header", "WithoutHeader", "(" PC_OK ", string) -> " PC_OK, WithoutHeader, kMember},
    {"ok_with_response_header_header", "WithResponseHeader", "(" PC_OK ", " PC_HEADER ") -> " PC_OK,
     WithResponseHeader, kMember},
    {"ok_with_response_header_string_string", "WithResponseHeader",
     "(" PC_OK ", string, string) -> " PC_OK, WithResponseHeader, kMember},
    {"ok_with_queryparam_param", "WithQueryParam", "(" PC_OK ", " PC_PARAM ") -> " PC_OK,
     WithQueryParam, kMember},
    {"ok_with_queryparam_string_string", "WithQueryParam", "(" PC_OK ", string, string) -> " PC_OK,
     WithQueryParam, kMember},
    {"ok_without_queryparam_string", "WithoutQueryParam", "(" PC_OK ", string) -> " PC_OK,
     WithoutQueryParam, kMember},
    {"header_keep_empty_value", "KeepEmptyValue", "(" PC_HEADER ") -> " PC_HEADER, KeepEmptyValue,
     kMember},
    {"header_keep_empty_value_bool", "KeepEmptyValue", "(" PC_HEADER ", bool) -> " PC_HEADER,
     KeepEmptyValue, kMember},
    {"ok_response", "Response", "(" PC_OK ") -> " PC_RESPONSE, EnvoyOkResponse, kMember},
    {"denied_response", "Response", "(" PC_DENIED ") -> " PC_RESPONSE, EnvoyDeniedResponse,
     kMember},
    {"response_ok_with_message", "WithMessage", "(" PC_RESPONSE ", string) -> " PC_RESPONSE,
     WithMessage, kMember},
    {"response_ok_with_metadata", "WithMetadata",
     "(" PC_RESPONSE ", map(string, dyn)) -> " PC_RESPONSE, WithMetadata, kMember},
};

#undef PC_PARAM
#undef PC_HEADER
#undef PC_RESPONSE
#undef PC_DENIED
#undef PC_OK

constexpr Library kEnvoyLibrary{"kyverno.authz.envoy", kEnvoyOverloads};

}  // namespace

const Library& EnvoyAuthzLibrary() { return kEnvoyLibrary; }

}  // namespace portcullis::cel
