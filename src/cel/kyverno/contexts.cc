// globalContext.Get, image.GetMetadata, http.Get, http.Post and http.Client
// (docs/spec/kyverno-cel-policies.md 10.2 to 10.4).

#include "cel/kyverno/contexts.h"

#include <array>
#include <string>

#include "cel/check/env.h"
#include "cel/eval/program.h"
#include "cel/eval/value_json.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "functions/x509.h"
#include "schema/schema.h"

namespace portcullis::cel {
namespace kyverno {

using doc::Value;

namespace {

Value GvrEqual(CallContext&, const Value& a, const Value& b) {
  const auto& left = k8s::RepOf<GvrRep>(a).name;
  if (!IsHost(b, kGvrHost)) return Value::Bool(false);
  const auto& right = k8s::RepOf<GvrRep>(b).name;
  return Value::Bool(left.group == right.group && left.version == right.version &&
                     left.resource == right.resource);
}

std::string GvrText(const Value& value) {
  const provider::ResourceName& name = k8s::RepOf<GvrRep>(value).name;
  return std::string(name.group)
      .append("/")
      .append(name.version)
      .append(", Resource=")
      .append(name.resource);
}

}  // namespace

constexpr CelHostType kResourceHost = k8s::MakeHostType(kResourceType);
constexpr CelHostType kHttpHost = k8s::MakeHostType(kHttpType);
constexpr CelHostType kGlobalContextHost = k8s::MakeHostType(kGlobalContextType);
constexpr CelHostType kImageDataHost = k8s::MakeHostType(kImageDataType);
constexpr CelHostType kGeneratorHost = k8s::MakeHostType(kGeneratorType);
constexpr CelHostType kGvrHost = k8s::MakeHostType(kGvrType, GvrEqual, GvrText);

Value Failure(CallContext& context, std::string_view prefix, std::string_view text) {
  return context.Error(std::string(prefix).append(": ").append(text));
}

const provider::KyvernoContext* Outside(CallContext& context) {
  return context.host != nullptr ? context.host->kyverno() : nullptr;
}

bool SplitApiVersion(std::string_view api_version, std::string_view& group,
                     std::string_view& version, std::string& error) {
  const schema::GroupVersion split = schema::ParseApiVersion(api_version);
  if (split.version.find('/') != std::string_view::npos) {
    error = std::string("unexpected GroupVersion string: ").append(api_version);
    return false;
  }
  group = split.group;
  version = split.version;
  return true;
}

namespace {

struct Variable {
  std::string_view name;
  const Type* type;
  const CelHostType* host;
};

constexpr std::array kVariables = {
    Variable{"resource", &kResourceType, &kResourceHost},
    Variable{"http", &kHttpType, &kHttpHost},
    Variable{"globalContext", &kGlobalContextType, &kGlobalContextHost},
    Variable{"image", &kImageDataType, &kImageDataHost},
    Variable{"generator", &kGeneratorType, &kGeneratorHost},
};

}  // namespace
}  // namespace kyverno

void AddKyvernoContexts(Env& env, const KyvernoContextOptions& options) {
  env.AddLibrary(KyvernoResourceLibrary(options.namespaced));
  env.AddLibrary(KyvernoHttpLibrary());
  env.AddLibrary(KyvernoGlobalContextLibrary());
  env.AddLibrary(KyvernoImageDataLibrary());
  if (options.generator) env.AddLibrary(KyvernoGeneratorLibrary(options.namespaced));
  for (const kyverno::Variable& variable : kyverno::kVariables) {
    if (variable.type == &kyverno::kGeneratorType && !options.generator) continue;
    env.AddVariable(variable.name, variable.type);
  }
}

bool KyvernoContextValue(std::string_view name, std::string_view policy_namespace,
                         base::Arena& arena, doc::Value& out) {
  for (const kyverno::Variable& variable : kyverno::kVariables) {
    if (variable.name != name) continue;
    out = k8s::NewHost<kyverno::ContextRep>(arena, *variable.host, policy_namespace);
    return true;
  }
  return false;
}

namespace {

using doc::Value;

constexpr std::string_view kReferenceFailed = "failed to get global reference";
constexpr std::string_view kImageFailed = "failed to get image data";

Value GetReference(CallContext& context, Args args) noexcept {
  if (!kyverno::ContextOf(args[0]).policy_namespace.empty()) {
    return kyverno::Failure(context, kReferenceFailed,
                            "globalContext.* is not allowed in namespaced policies");
  }
  const std::string_view name = args[1].as_string();
  const std::string_view projection = args.size() > 2 ? args[2].as_string() : std::string_view();
  const provider::KyvernoContext* outside = kyverno::Outside(context);
  provider::Lookup answer = outside != nullptr
                                ? outside->GlobalReference(name, projection, context.arena)
                                : provider::Lookup::Unknown();
  switch (answer.state) {
    case provider::Lookup::State::kFound:
      return answer.object;
    case provider::Lookup::State::kNotFound:
      return {};
    case provider::Lookup::State::kUnknown:
      answer.error = std::string("global context entry \"").append(name);
      answer.error.append("\" cannot be read: no context data are given");
      break;
    case provider::Lookup::State::kError:
      break;
  }
  return kyverno::Failure(context, kReferenceFailed, answer.error);
}

Value GetImage(CallContext& context, Args args) noexcept {
  const std::string_view image = args[1].as_string();
  const provider::Lookup answer = kyverno::LookUpImage(context, image);
  if (answer.found()) return answer.object;
  if (!answer.error.empty()) return kyverno::Failure(context, kImageFailed, answer.error);
  return kyverno::Failure(
      context, kImageFailed,
      std::string("image data for ").append(image).append(" not found in the context"));
}

#define PC_GLOBAL "globalcontext.Context"
#define PC_IMAGE "imagedata.Context"

constexpr Overload kGlobalOverloads[] = {
    {"globalcontext_Get", "Get", "(" PC_GLOBAL ", string) -> dyn", GetReference, kMember},
    {"globalcontext_get", "get", "(" PC_GLOBAL ", string) -> dyn", GetReference, kMember},
    {"globalcontext_Get_projection", "Get", "(" PC_GLOBAL ", string, string) -> dyn", GetReference,
     kMember},
    {"globalcontext_get_projection", "get", "(" PC_GLOBAL ", string, string) -> dyn", GetReference,
     kMember},
};

constexpr Overload kContextImageOverloads[] = {
    {"imagedata_GetMetadata", "GetMetadata", "(" PC_IMAGE ", string) -> dyn", GetImage, kMember},
    {"imagedata_getMetadata", "getMetadata", "(" PC_IMAGE ", string) -> dyn", GetImage, kMember},
};

#undef PC_IMAGE
#undef PC_GLOBAL

constexpr Library kGlobalLibrary{"kyverno.globalcontext", kGlobalOverloads};
constexpr Library kContextImageLibrary{"kyverno.imagedata", kContextImageOverloads};

}  // namespace

const Library& KyvernoGlobalContextLibrary() { return kGlobalLibrary; }
const Library& KyvernoImageDataLibrary() { return kContextImageLibrary; }

namespace {

using doc::Value;

constexpr std::string_view kGeneratorFailed = "failed to generate resources";

// Fields of metadata that only a stored object has.
constexpr std::string_view kStoredFields[] = {
    "uid", "selfLink", "creationTimestamp", "managedFields", "resourceVersion", "generation"};

bool PrepareOne(const Value& object, const GenerateTarget& target,
                const provider::KyvernoContext* outside, base::Arena& arena,
                std::vector<Value>& out, std::string& error) {
  // The items of a List can all be one object.
  if (!arena.MayExpand(0)) {
    error = doc::kTooLargeToExpand;
    return false;
  }
  const std::string_view api_version = object.StringAt("apiVersion");
  const std::string_view kind = object.StringAt("kind");
  const Value* given = object.Find("metadata");
  const std::string_view own = given != nullptr ? given->StringAt("namespace") : std::string_view();
  std::string_view ns = target.ns.empty() ? own : target.ns;
  const bool cluster_scoped =
      outside != nullptr && outside->Namespaced(api_version, kind) == std::optional<bool>(false);
  const std::string_view policy_ns = target.policy_namespace;
  if (cluster_scoped) {
    if (!policy_ns.empty()) {
      error = std::string("cross-scope generation denied: a policy scoped to namespace \"")
                  .append(policy_ns)
                  .append("\" cannot generate cluster-scoped resource ")
                  .append(api_version)
                  .append("/")
                  .append(kind);
      return false;
    }
    ns = {};
  } else if (!policy_ns.empty()) {
    if (ns.empty()) ns = policy_ns;
    if (ns != policy_ns) {
      error = std::string("cross-namespace generation denied: a policy in namespace \"")
                  .append(policy_ns)
                  .append("\" cannot generate resources into namespace \"")
                  .append(ns)
                  .append("\"");
      return false;
    }
  }
  doc::MapBuilder metadata;
  if (given != nullptr && given->is_map()) metadata = doc::MapBuilder(*given);
  for (const std::string_view field : kStoredFields) metadata.Remove(field);
  // Owners in another namespace would have the garbage collector remove the object.
  if (!own.empty() && own != ns) metadata.Remove("ownerReferences");
  if (ns.empty()) {
    metadata.Remove("namespace");
  } else {
    metadata.Set("namespace", doc::MakeString(arena, ns));
  }
  out.push_back(doc::WithEntry(arena, object, "metadata", metadata.Build(arena)));
  return true;
}

Value Apply(CallContext& context, Args args) noexcept {
  // A policy in a namespace generates into its own.
  const std::string_view own = kyverno::ContextOf(args[0]).policy_namespace;
  const GenerateTarget target{args.size() > 2 ? args[1].as_string() : own, own};
  const provider::KyvernoContext* outside = kyverno::Outside(context);
  std::vector<Value> made;
  std::string error;
  for (const Value& item : args.back().as_list()) {
    Value object;
    if (!ToNative(context.arena, item, object, error) ||
        !PrepareGenerated(object, target, outside, context.arena, made, error)) {
      return kyverno::Failure(context, kGeneratorFailed, error);
    }
  }
  for (const Value& object : made) {
    if (context.host == nullptr || !context.host->AddGenerated(object)) {
      return kyverno::Failure(context, kGeneratorFailed, "nothing can be generated here");
    }
  }
  return Value::Bool(true);
}

constexpr Overload kGeneratorOverloads[] = {
    {"generator_Apply", "Apply", "(generator.Context, string, list(map(string, any))) -> bool",
     Apply, kMember},
    {"generator_apply", "apply", "(generator.Context, string, list(map(string, any))) -> bool",
     Apply, kMember},
};

constexpr Overload kNamespacedOverloads[] = {
    {"generator_namespaced_Apply", "Apply", "(generator.Context, list(map(string, any))) -> bool",
     Apply, kMember},
    {"generator_namespaced_apply", "apply", "(generator.Context, list(map(string, any))) -> bool",
     Apply, kMember},
};

constexpr Library kGeneratorLibrary{"kyverno.generator", kGeneratorOverloads};
constexpr Library kNamespacedContextsLibrary{"kyverno.generator.namespaced", kNamespacedOverloads};

}  // namespace

bool PrepareGenerated(const Value& object, const GenerateTarget& target,
                      const provider::KyvernoContext* outside, base::Arena& arena,
                      std::vector<Value>& out, std::string& error) {
  if (!object.is_map()) {
    error = "an object is expected";
    return false;
  }
  const Value* items = object.Find("items");
  if (items == nullptr || !items->is_list()) {
    return PrepareOne(object, target, outside, arena, out, error);
  }
  for (const Value& item : items->as_list()) {
    if (!item.is_map()) {
      error = "the items of a list must be objects";
      return false;
    }
    if (!PrepareOne(item, target, outside, arena, out, error)) return false;
  }
  return true;
}

const Library& KyvernoGeneratorLibrary(bool namespaced) {
  return namespaced ? kNamespacedContextsLibrary : kGeneratorLibrary;
}

namespace {

using doc::Value;
using kyverno::ContextOf;

constexpr std::string_view kHttpFailed = "request failed";

// Returns the response, or an error unless it has a 2xx status and a JSON body.
Value SuccessfulResponse(CallContext& context, const Value& response) {
  const std::int64_t status = doc::IntegerAt(response, "statusCode");
  const Value* body = response.Find("body");
  const bool lacks_json = response.size() == 2 && body != nullptr && body->is_null();
  if (status / 100 == 2 && !lacks_json) return response;
  return kyverno::Failure(
      context, kHttpFailed,
      "the response has the status " + std::to_string(status) + (lacks_json ? " and no JSON" : "") +
          "; repair the service, or test statusCode to handle such a response yourself");
}

Value Call(CallContext& context, const Value& self, std::string_view method, const Value& url,
           const Value& data, const Value& headers) {
  const kyverno::ContextRep& rep = ContextOf(self);
  const provider::KyvernoContext* outside = kyverno::Outside(context);
  if (!rep.policy_namespace.empty() &&
      (outside == nullptr || !outside->AllowsHttpInNamespacedPolicies())) {
    return kyverno::Failure(context, kHttpFailed,
                            "http calls are not allowed in namespaced policies: set "
                            "--allowHTTPInNamespacedPolicies to enable");
  }
  provider::HttpCall call{method, url.as_string(), {}, headers, rep.ca_bundle};
  std::string error;
  if (!ToNative(context.arena, data, call.body, error)) {
    return kyverno::Failure(context, kHttpFailed, error);
  }
  provider::Lookup answer =
      outside != nullptr ? outside->Http(call, context.arena) : provider::Lookup::Unknown();
  if (answer.found())
    return rep.requires_success ? SuccessfulResponse(context, answer.object) : answer.object;
  if (answer.error.empty()) {
    answer.error = std::string("no mock for ").append(method).append(" ").append(call.url);
    answer.error.append(" (offline)");
  }
  return kyverno::Failure(context, kHttpFailed, answer.error);
}

Value ContextsGet(CallContext& context, Args args) noexcept {
  return Call(context, args[0], "GET", args[1], {}, args.size() > 2 ? args[2] : Value());
}

Value Post(CallContext& context, Args args) noexcept {
  return Call(context, args[0], "POST", args[1], args[2], args.size() > 3 ? args[3] : Value());
}

Value Client(CallContext& context, Args args) noexcept {
  const std::string_view bundle = args[1].as_string();
  if (bundle.empty()) return args[0];
  if (!functions::HasCertificate(bundle)) {
    return kyverno::Failure(context, kHttpFailed, "failed to parse PEM CA bundle for APICall");
  }
  return k8s::NewHost<kyverno::ContextRep>(context.arena, kyverno::kHttpHost,
                                           ContextOf(args[0]).policy_namespace, bundle,
                                           ContextOf(args[0]).requires_success);
}

#define PC_CTX "http.Context"
#define PC_HEADERS "map(string, string)"

constexpr Overload kContextHttpOverloads[] = {
    {"http_Get", "Get", "(" PC_CTX ", string) -> any", ContextsGet, kMember},
    {"http_get", "get", "(" PC_CTX ", string) -> any", ContextsGet, kMember},
    {"http_Get_headers", "Get", "(" PC_CTX ", string, " PC_HEADERS ") -> any", ContextsGet,
     kMember},
    {"http_get_headers", "get", "(" PC_CTX ", string, " PC_HEADERS ") -> any", ContextsGet,
     kMember},
    {"http_Post", "Post", "(" PC_CTX ", string, any) -> any", Post, kMember},
    {"http_post", "post", "(" PC_CTX ", string, any) -> any", Post, kMember},
    {"http_Post_headers", "Post", "(" PC_CTX ", string, any, " PC_HEADERS ") -> any", Post,
     kMember},
    {"http_post_headers", "post", "(" PC_CTX ", string, any, " PC_HEADERS ") -> any", Post,
     kMember},
    {"http_Client", "Client", "(" PC_CTX ", string) -> " PC_CTX, Client, kMember},
    {"http_client", "client", "(" PC_CTX ", string) -> " PC_CTX, Client, kMember},
};

#undef PC_HEADERS
#undef PC_CTX

constexpr Library kContextHttpLibrary{"kyverno.http", kContextHttpOverloads};

}  // namespace

const Library& KyvernoHttpLibrary() { return kContextHttpLibrary; }

doc::Value MakeHttpRequiringSuccess(std::string_view policy_namespace, base::Arena& arena) {
  return k8s::NewHost<kyverno::ContextRep>(arena, kyverno::kHttpHost, policy_namespace,
                                           std::string_view(), true);
}

}  // namespace portcullis::cel
