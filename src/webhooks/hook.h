#ifndef PORTCULLIS_WEBHOOKS_HOOK_H_
#define PORTCULLIS_WEBHOOKS_HOOK_H_

// MutatingWebhookConfiguration and ValidatingWebhookConfiguration: reading them with the
// validation, the defaults and the error texts of the API server
// (docs/spec/kubernetes-admission.md 4.1). Hooks never change once they are loaded.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "policy/common/family.h"
#include "policy/native/common/core.h"

namespace portcullis::webhooks {

// One entry of `webhooks`.
struct Hook {
  // Name, failurePolicy, matchConditions, and the request that the hook is about: rules, selectors
  // and matchPolicy. `core.info.kind` is that of the configuration.
  policy::native::PolicyCore core;
  std::string configuration;
  std::size_t position = 0;  // in `webhooks`
  bool mutating = false;
  std::string url;  // with `https://NAME.NAMESPACE.svc:PORT` for a service
  // The service; empty names where the configuration has a url.
  std::string service_name;
  std::string service_namespace;
  std::string ca_bundle;       // base64, as written
  std::string review_version;  // the version in which it is asked: v1 or v1beta1
  int timeout_seconds = 10;
  bool reinvoke_if_needed = false;
  // The labels that its two selectors read, other than the Namespace's name.
  std::set<std::string> selected_labels;

  const std::string& name() const { return core.info.name; }
  // A list without rules means that the hook is never called.
  bool has_rules() const { return !core.constraints.rules.empty(); }
  // "webhooks[2]": in the document of the configuration.
  std::string path() const { return "webhooks[" + std::to_string(position) + "]"; }
};

bool IsConfiguration(std::string_view api_version, std::string_view kind);

// Reads one configuration. What is wrong with it, and the object as the API server stores it, goes
// to `report`; without errors the result has all its hooks. `arena` lives as long as the report.
std::vector<Hook> LoadConfiguration(const policy::SourceDocument& document, policy::LoadMode mode,
                                    base::Arena& arena, policy::LoadReport& report);

// In the order in which an API server asks them: by the name of the configuration, then as listed.
// Mutating and validating hooks are asked in phases of their own.
void SortHooks(std::vector<Hook>& hooks);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_HOOK_H_
