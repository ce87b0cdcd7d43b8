#include "webhooks/hook.h"

#include <algorithm>
#include <utility>

#include "apiserver/webhook_client.h"
#include "doc/accessors.h"
#include "match/match_resources.h"
#include "policy/native/common/validate.h"
#include "policy/native/common/webhook_configuration.h"
#include "webhooks/path.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
namespace native = policy::native;

constexpr std::string_view kGroupPrefix = "admissionregistration.k8s.io/";
constexpr std::string_view kMutatingKind = "MutatingWebhookConfiguration";
constexpr std::string_view kValidatingKind = "ValidatingWebhookConfiguration";

// A path as the API server calls it: from the root, without empty segments.
std::string CleanPath(std::string_view path) {
  std::string out;
  for (std::string_view segment = TakeSegment(path); !segment.empty();
       segment = TakeSegment(path)) {
    out += '/';
    out += segment;
  }
  return out.empty() ? "/" : out;
}

// The address that the API server calls, with the server's name for a service.
void ReadClient(const Value& client, Hook& hook) {
  hook.ca_bundle = client.StringAt("caBundle");
  const std::string_view url = client.StringAt("url");
  constexpr std::string_view kScheme = "https://";
  const std::size_t path_at =
      std::min(url.find('/', std::min(url.size(), kScheme.size())), url.size());
  hook.url = std::string(url.substr(0, path_at)) + CleanPath(url.substr(path_at));
  const Value* service = doc::Member(client, "service");
  if (service == nullptr) return;
  hook.service_name = service->StringAt("name");
  hook.service_namespace = service->StringAt("namespace");
  hook.url = "https://" + hook.service_name + "." + hook.service_namespace +
             ".svc:" + std::to_string(doc::IntegerAt(*service, "port", 443)) +
             CleanPath(service->StringAt("path"));
}

std::set<std::string> KeysOfSelector(const Value& selector) {
  std::set<std::string> keys;
  const Value labels = doc::MapAt(selector, "matchLabels");
  for (const doc::MapEntry& label : labels.as_map()) keys.emplace(label.key.as_string());
  for (const Value& requirement : doc::Items(selector, "matchExpressions"))
    keys.emplace(requirement.StringAt("key"));
  return keys;
}

// `value` is valid.
void ReadHook(const Value& value, Hook& hook) {
  hook.core.info.name = value.StringAt("name");
  hook.core.constraints = match::MatchResources::FromValue(value);
  for (const Value& rule : doc::Items(value, "rules")) {
    hook.core.constraints.rules.push_back(match::Rule::FromValue(rule));
  }
  hook.core.fail = value.StringAt("failurePolicy") != "Ignore";
  hook.core.info.fails_open = !hook.core.fail;
  hook.timeout_seconds =
      static_cast<int>(doc::IntegerAt(value, "timeoutSeconds", hook.timeout_seconds));
  hook.reinvoke_if_needed = value.StringAt("reinvocationPolicy") == "IfNeeded";
  hook.selected_labels = KeysOfSelector(doc::MapAt(value, "namespaceSelector"));
  hook.selected_labels.erase("kubernetes.io/metadata.name");
  hook.selected_labels.merge(KeysOfSelector(doc::MapAt(value, "objectSelector")));
  ReadClient(*doc::Member(value, "clientConfig"), hook);
  const auto versions = doc::Items(value, "admissionReviewVersions");
  hook.review_version =
      std::ranges::find_if(versions, apiserver::IsKnownReviewVersion)->as_string();
}

}  // namespace

bool IsConfiguration(std::string_view api_version, std::string_view kind) {
  return api_version.starts_with(kGroupPrefix) &&
         (kind == kMutatingKind || kind == kValidatingKind);
}

std::vector<Hook> LoadConfiguration(const policy::SourceDocument& document, policy::LoadMode mode,
                                    base::Arena& arena, policy::LoadReport& report) {
  native::WebhookConditions conditions =
      native::ValidateWebhookConfiguration(document, mode, arena, report);
  const Value& object = report.stored;
  std::vector<Hook> hooks(conditions.size());
  for (std::size_t i = 0; i < hooks.size(); ++i) {
    Hook& hook = hooks[i];
    hook.configuration = native::NameOf(object);
    hook.position = i;
    hook.mutating = object.StringAt("kind") == kMutatingKind;
    hook.core.info.kind = object.StringAt("kind");
    hook.core.info.span = document.span;
    hook.core.match_conditions = std::move(conditions[i]);
    ReadHook(doc::Items(object, "webhooks")[i], hook);
  }
  return hooks;
}

void SortHooks(std::vector<Hook>& hooks) {
  std::stable_sort(hooks.begin(), hooks.end(),
                   [](const Hook& a, const Hook& b) { return a.configuration < b.configuration; });
}

}  // namespace portcullis::webhooks
