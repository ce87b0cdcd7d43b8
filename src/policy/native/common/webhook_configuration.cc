#include "policy/native/common/webhook_configuration.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "apiserver/webhook_client.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "policy/native/common/decode.h"
#include "policy/native/common/scope.h"
#include "policy/native/common/validate.h"
#include "schema/names.h"

namespace portcullis::policy::native {
namespace {

void ValidateHookName(std::string_view name, const std::string& path, FieldErrors& errors) {
  if (name.empty()) {
    errors.Required(path);
  } else if (const auto messages = schema::ValidateDns1123Subdomain(name); !messages.empty()) {
    errors.Invalid(path, name, base::Join(messages, ","));
  } else if (std::count(name.begin(), name.end(), '.') < 2) {
    errors.Invalid(path, name, "should be a domain with at least three segments separated by dots");
  }
}

void ValidateOneOf(const doc::Value& hook, std::string_view field, const std::string& path,
                   const std::vector<std::string_view>& values, FieldErrors& errors) {
  if (doc::Member(hook, field) == nullptr) return;
  const std::string_view value = hook.StringAt(field);
  if (!std::ranges::contains(values, value)) {
    errors.Unsupported(Child(path, field), value, values);
  }
}

void AddBelow(const std::string& path, base::ErrorList found, FieldErrors& errors) {
  for (base::Error& error : found) {
    const bool is_field = !error.path.empty() && !error.path.starts_with('[');
    error.path = is_field ? Child(path, error.path) : path + error.path;
    errors.Add(std::move(error));
  }
}

// Validates one webhook, and returns its compiled match conditions. The checks run in the order in
// which the API server reports errors.
std::vector<NamedExpression> ValidateHook(const doc::Value& hook, const std::string& path,
                                          FieldErrors& errors) {
  constexpr std::int64_t kMaxHookTimeoutSeconds = 30;
  ValidateHookName(hook.StringAt("name"), Child(path, "name"), errors);
  const auto rules = doc::Items(hook, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i) {
    ValidateRule(rules[i], Index(Child(path, "rules"), i), errors);
  }
  ValidateOneOf(hook, "failurePolicy", path, {"Fail", "Ignore"}, errors);
  ValidateOneOf(hook, "matchPolicy", path, {"Equivalent", "Exact"}, errors);
  if (doc::Member(hook, "sideEffects") == nullptr) {
    errors.Required(Child(path, "sideEffects"), "must specify one of None, NoneOnDryRun");
  }
  ValidateOneOf(hook, "sideEffects", path, {"None", "NoneOnDryRun"}, errors);
  const doc::Value* timeout = doc::Member(hook, "timeoutSeconds");
  if (timeout != nullptr && timeout->is_int() &&
      (timeout->as_int() < 1 || timeout->as_int() > kMaxHookTimeoutSeconds)) {
    errors.InvalidJson(Child(path, "timeoutSeconds"), std::to_string(timeout->as_int()),
                       "the timeout value must be between 1 and 30 seconds");
  }
  for (const std::string_view field : {"namespaceSelector", "objectSelector"}) {
    if (const doc::Value* selector = doc::Member(hook, field); selector != nullptr) {
      ValidateLabelSelector(*selector, Child(path, field), errors);
    }
  }
  ValidateOneOf(hook, "reinvocationPolicy", path, {"IfNeeded", "Never"}, errors);
  const doc::Value* client = doc::Member(hook, "clientConfig");
  AddBelow(Child(path, "clientConfig"),
           apiserver::CheckWebhookClient(client == nullptr ? doc::Value::EmptyMap() : *client),
           errors);
  std::vector<NamedExpression> compiled;
  if (const doc::Value* conditions = doc::Member(hook, "matchConditions"); conditions != nullptr) {
    PolicyScope scope(false);
    compiled = LoadMatchConditions(scope, *conditions, Child(path, "matchConditions"), errors);
  }
  constexpr std::string_view kVersions = "admissionReviewVersions";
  if (doc::Items(hook, kVersions).empty()) {
    errors.Required(Child(path, kVersions), "must specify one of v1, v1beta1");
  } else {
    AddBelow(Child(path, kVersions), apiserver::CheckReviewVersions(doc::FieldAt(hook, kVersions)),
             errors);
  }
  return compiled;
}

}  // namespace

WebhookConditions ValidateWebhookConfiguration(const SourceDocument& document, LoadMode mode,
                                               base::Arena& arena, LoadReport& report) {
  const Decoded decoded = Decode(document.value, arena);
  if (!ReportDecoded(decoded, document, mode, arena, report)) return {};
  const doc::Value& object = decoded.value;
  report.stored = object;
  FieldErrors errors;
  ValidateMetadata(object, errors);
  WebhookConditions conditions;
  std::set<std::string_view> names;
  for (const doc::Value& hook : doc::Items(object, "webhooks")) {
    const std::string path = Index("webhooks", conditions.size());
    conditions.push_back(ValidateHook(hook, path, errors));
    const std::string_view name = hook.StringAt("name");
    if (!name.empty() && !names.insert(name).second) errors.Duplicate(Child(path, "name"), name);
  }
  if (mode == LoadMode::kApiServer) ValidateReservedName(object, errors);
  if (!ReportFieldErrors(errors, document, arena, report)) conditions.clear();
  return conditions;
}

}  // namespace portcullis::policy::native
