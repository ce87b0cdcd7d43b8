#include "policy/native/common/decode.h"

#include <vector>

#include "apiserver/decode.h"
#include "apiserver/defaulting/defaulting.h"
#include "doc/edit.h"
#include "go/text.h"
#include "policy/native/common/validate.h"
#include "schema/schema.h"
#include "schema/version_table.h"

namespace portcullis::policy::native {
namespace {

constexpr std::string_view kGroup = "admissionregistration.k8s.io";

// How the server begins the refusal of a document that does not decode.
std::string CannotBeHandled(const doc::Value& document) {
  const std::string kind(document.StringAt("kind"));
  std::string out = kind + " in version ";
  go::AppendGoQuote(out, schema::ParseApiVersion(document.StringAt("apiVersion")).version);
  out += " cannot be handled as a " + kind;
  return out + ": ";
}

// What the API server says of mutating policies in a version that will go; empty for others.
std::string OldVersion(const doc::Value& document) {
  const std::string_view api_version = document.StringAt("apiVersion");
  const std::string_view version = schema::ParseApiVersion(api_version).version;
  const std::string kind(document.StringAt("kind"));
  if (!kind.starts_with("Mutating") || (version != "v1beta1" && version != "v1alpha1")) return {};
  const std::string text = std::string(api_version) + " " + kind + " is deprecated in ";
  return text + (version == "v1alpha1" ? "v1.35+" : "v1.37+, unavailable in v1.40+") + "; use " +
         std::string(kGroup) + "/v1 " + kind;
}

doc::Value Fallback(base::Arena& arena, const doc::Value& map, std::string_view key,
                    const doc::Value& value) {
  return doc::Member(map, key) != nullptr ? map : doc::WithEntry(arena, map, key, value);
}

doc::Value DefaultRules(base::Arena& arena, const doc::Value& match, std::string_view field) {
  const auto rules = doc::Items(match, field);
  if (rules.empty()) return match;
  std::vector<doc::Value> out;
  for (const doc::Value& rule : rules) {
    out.push_back(rule.is_map() ? Fallback(arena, rule, "scope", doc::Value::String("*")) : rule);
  }
  return doc::WithEntry(arena, match, field, doc::MakeList(arena, out));
}

doc::Value DefaultMatch(base::Arena& arena, doc::Value match) {
  match = Fallback(arena, match, "matchPolicy", doc::Value::String("Equivalent"));
  match = Fallback(arena, match, "namespaceSelector", doc::Value::EmptyMap());
  match = Fallback(arena, match, "objectSelector", doc::Value::EmptyMap());
  match = DefaultRules(arena, match, "resourceRules");
  return DefaultRules(arena, match, "excludeResourceRules");
}

// The object without a namespace, which no kind of this group has.
doc::Value ClusterScoped(base::Arena& arena, const doc::Value& object) {
  const doc::Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr) return object;
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithoutEntry(arena, *metadata, "namespace"));
}

// The defaults of policies and bindings, as far as their fields exist. Those of webhook
// configurations are among the defaults of objects (apiserver/defaulting).
doc::Value ApplyDefaults(base::Arena& arena, doc::Value object) {
  const std::string_view kind = object.StringAt("kind");
  if (kind.ends_with("WebhookConfiguration")) return ClusterScoped(arena, object);
  const bool binding = kind.ends_with("Binding");
  const doc::Value* spec_member = doc::Member(object, "spec");
  doc::Value spec = spec_member != nullptr ? *spec_member : doc::Value::EmptyMap();
  if (!binding) spec = Fallback(arena, spec, "failurePolicy", doc::Value::String("Fail"));
  const std::string_view match_field = binding ? "matchResources" : "matchConstraints";
  if (const doc::Value* match = doc::Member(spec, match_field); match != nullptr) {
    spec = doc::WithEntry(arena, spec, match_field, DefaultMatch(arena, *match));
  }
  return ClusterScoped(arena, doc::WithEntry(arena, object, "spec", spec));
}

}  // namespace

Decoded Decode(const doc::Value& value, base::Arena& arena) {
  Decoded out;
  const schema::TypeTable& types = schema::TypeTable::Builtin();
  const schema::Kind* kind = types.FindKind(kGroup, "v1", value.StringAt("kind"));
  if (kind == nullptr || kind->schema == nullptr) {
    out.findings.errors.emplace_back(base::ErrorCode::kNotFound,
                                     "no kind \"" + std::string(value.StringAt("kind")) +
                                         "\" is registered for version \"" +
                                         std::string(value.StringAt("apiVersion")) + "\"");
    return out;
  }
  apiserver::DecodeCheck check =
      apiserver::CheckDecode(*kind->schema, value, apiserver::MemberOrder::kAsWritten);
  out.findings = std::move(check.findings);
  out.server_error = std::move(check.error);
  if (!out.findings.errors.empty()) return out;
  apiserver::DefaultOptions options;
  options.plugins = false;
  out.value = ApplyDefaults(arena, apiserver::Default(value, types, arena, options));
  return out;
}

bool ReportDecoded(const Decoded& decoded, const SourceDocument& document, LoadMode mode,
                   base::Arena& arena, LoadReport& report) {
  if (mode == LoadMode::kApiServer && decoded.findings.errors.empty()) {
    std::string text = OldVersion(document.value);
    if (!text.empty()) report.warnings.push_back(std::move(text));
  }
  const schema::ApiHistory* api =
      schema::HistoryOf(document.value.StringAt("apiVersion"), document.value.StringAt("kind"));
  if (mode == LoadMode::kStrict && api != nullptr &&
      !api->exists.Contains(schema::PolicyKubernetes())) {
    report.errors.emplace_back(base::ErrorCode::kNotFound,
                               schema::WhyNotServed(*api, schema::PolicyKubernetes()),
                               "apiVersion");
    report.errors.back().span = document.span;
  }
  std::string refusal;
  if (!decoded.server_error.empty()) {
    refusal = CannotBeHandled(document.value) + decoded.server_error;
  }
  return ReportFindings(decoded.findings, document, mode, refusal, arena, report);
}

bool ReportFieldErrors(const FieldErrors& errors, const SourceDocument& document,
                       base::Arena& arena, LoadReport& report) {
  if (errors.empty()) return true;
  const doc::Value& value = document.value;
  report.refusal = errors.ToStatus(value.StringAt("kind"), kGroup, NameOf(value), arena);
  for (base::Error error : errors.list()) {
    error.span = document.span;
    report.errors.push_back(std::move(error));
  }
  return false;
}

}  // namespace portcullis::policy::native
