// Answers questions about the Kubernetes version that Portcullis targets: which APIs it serves or
// deprecates, and which feature gates are on. version_table.h declares these functions.

#include <algorithm>
#include <vector>

#include "schema/cluster_schemas.h"
#include "schema/version_table.h"

namespace portcullis::schema {
namespace {

std::string ApiVersionOf(const Kind& kind) {
  return std::string(kind.group).append(kind.group.empty() ? "" : "/").append(kind.version);
}

// Returns another apiVersion of the same kind that Kubernetes 1.`minor` serves, or an empty string
// if there is none.
std::string ServedAlternative(const ApiHistory& api, int minor) {
  for (const Kind& kind : kBuiltinKinds) {
    if (kind.kind != api.kind || kind.group != ParseApiVersion(api.api_version).group) continue;
    std::string other = ApiVersionOf(kind);
    const ApiHistory* history = HistoryOf(other, kind.kind);
    if (other != api.api_version && (history == nullptr || history->served.Contains(minor)))
      return other;
  }
  return {};
}

}  // namespace

const ApiHistory* HistoryOf(std::string_view api_version, std::string_view kind) {
  for (const ApiHistory& api : kApiHistories) {
    if (api.kind == kind && api.api_version == api_version) return &api;
  }
  return nullptr;
}

std::span<const FieldHistory> HistoryOf(const Schema& type) {
  const auto rows =
      std::ranges::equal_range(kFieldHistories, type.type_name, {}, &FieldHistory::type);
  return {rows.begin(), rows.end()};
}

bool ServedByTarget(const Kind& kind) {
  const ApiHistory* api = kind.custom ? nullptr : HistoryOf(ApiVersionOf(kind), kind.kind);
  return api == nullptr || api->served.Contains(TargetKubernetes());
}

bool TargetLacks(std::string_view gate) {
  if (TargetKubernetes() == kNewestKubernetes) return false;
  const auto row = std::ranges::find(kGateHistories, gate, &GateHistory::name);
  PC_DCHECK(row != kGateHistories.end());
  return row != kGateHistories.end() && TargetKubernetes() < row->on_since;
}

std::span<const Kind> RemovedKinds() {
  static const std::vector<Kind> removed = [] {
    std::vector<Kind> kinds;
    for (const ApiHistory& api : kApiHistories) {
      const GroupVersion old = ParseApiVersion(api.api_version);
      const auto successor = std::ranges::find_if(kBuiltinKinds, [&](const Kind& kind) {
        return kind.kind == api.kind && kind.group == old.group;
      });
      if (api.exists.Contains(kNewestKubernetes) || successor == kBuiltinKinds.end()) continue;
      kinds.push_back(*successor);
      kinds.back().version = old.version;
    }
    return kinds;
  }();
  return removed;
}

std::string DeprecationWarning(std::string_view api_version, std::string_view kind) {
  const ApiHistory* api = HistoryOf(api_version, kind);
  if (api == nullptr || !api->served.Contains(TargetKubernetes())) return {};
  std::string text;
  if (api->deprecated.Contains(TargetKubernetes())) {
    text = api->warning;
  } else if (api->exists.last < kNewestKubernetes) {
    text.append(api_version).append(" ").append(kind);
    text += " is unavailable in v" + KubernetesName(api->exists.last + 1) + "+";
  }
  if (text.empty() || text.contains("; use ")) return text;
  const std::string replacement = ServedAlternative(*api, kNewestKubernetes);
  return replacement.empty() ? text : text + "; use " + replacement + " " + std::string(kind);
}

std::string WhyNotServed(const ApiHistory& api, int minor) {
  std::string text = "no matches for kind \"" + std::string(api.kind) + "\" in version \"" +
                     std::string(api.api_version) + "\": Kubernetes " + KubernetesName(minor);
  text += api.exists.Contains(minor) ? " does not serve it by default" : " does not have it";
  if (const std::string other = ServedAlternative(api, minor); !other.empty())
    return text + "; use " + other;
  if (api.served.first > minor) text += "; " + KubernetesName(api.served.first) + " serves it";
  return text;
}

void TargetVersion(int minor, bool limits_policies) {
  SetTargetKubernetes(std::clamp(minor, kOldestKubernetes, kNewestKubernetes), limits_policies);
  SetTargetNewer(minor > kNewestKubernetes);
}

std::string UnknownVersionWarning(int minor) {
  const int nearest = std::clamp(minor, kOldestKubernetes, kNewestKubernetes);
  if (nearest == minor) return {};
  return "Kubernetes " + KubernetesName(minor) + " is not a known version; using the rules of " +
         KubernetesName(nearest);
}

std::string TargetServer(const doc::Value& version, bool limits_policies) {
  const std::string_view emulated = version.StringAt("emulationMinor");
  const auto minor =
      ParseKubernetesVersion(emulated.empty() ? std::string(version.StringAt("gitVersion"))
                                              : "1." + std::string(emulated));
  if (!minor) return "the server's version is unknown; assuming Kubernetes " + KubernetesName();
  TargetVersion(*minor, limits_policies);
  return UnknownVersionWarning(*minor);
}

}  // namespace portcullis::schema
