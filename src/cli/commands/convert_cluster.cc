// Reads the policies, exceptions and CRDs for `convert --cluster` from the API server. For `--to
// native`, it also reads which namespaces and users the installed Kyverno or Portcullis exempts,
// because the ValidatingAdmissionPolicies need those exemptions built in.

#include "cli/commands/convert_cluster.h"

#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "go/url.h"
#include "migrate/installation.h"
#include "pipeline/cluster/live_cluster.h"
#include "policy/common/kinds.h"

namespace portcullis::cli {
namespace {

base::Result<doc::Value> ConfigMapData(background::ClusterClient& client, const std::string& ns,
                                       const std::string& name, base::Arena& arena) {
  PC_ASSIGN(const doc::Value config, client.Get("/api/v1/namespaces/" + go::PathEscape(ns) +
                                                    "/configmaps/" + go::PathEscape(name),
                                                arena));
  return doc::MapAt(config, "data");
}

// Returns the exemptions in Kyverno's ConfigMap, and the namespaces from which it accepts
// exceptions.
base::Result<ConvertInstallation> InstallationOfKyverno(background::ClusterClient& client,
                                                        const migrate::Kyverno& kyverno,
                                                        base::Arena& arena) {
  ConvertInstallation out{"Kyverno", {}, {}};
  PC_ASSIGN(out.exemptions.config,
            ConfigMapData(client, kyverno.ns, kyverno.ConfigMapName(), arena));
  // Unless --exceptionNamespace is set, Kyverno applies no classic exceptions.
  const migrate::Program program = kyverno.admission().program();
  if (program.Switch("enablePolicyException", false))
    out.exception_namespaces = migrate::CommaItems(program.Flag("exceptionNamespace"));
  return out;
}

// Returns the same settings for an installed Portcullis, from its flags and, with --kyverno-compat,
// from Kyverno's ConfigMap.
base::Result<ConvertInstallation> InstallationOfPortcullis(background::ClusterClient& client,
                                                           const migrate::Portcullis& portcullis,
                                                           base::Arena& arena) {
  const migrate::Program program = portcullis.webhook->program();
  const auto joined = [&](std::string_view flag) {
    return base::Join(program.FlagValues(flag), ",");
  };
  ConvertInstallation out;
  out.engine = "Portcullis";
  out.exemptions.namespaces.push_back(portcullis.ns);
  for (std::string& ns : migrate::CommaItems(joined("exclude-namespaces")))
    out.exemptions.namespaces.push_back(std::move(ns));
  out.exception_namespaces = migrate::CommaItems(joined("exception-namespace"));
  out.exemptions.flags =
      doc::MapWithoutUnset(arena, {{"resourceFilters", joined("resource-filters")},
                                   {"excludeUsernames", joined("exclude-usernames")},
                                   {"excludeGroups", joined("exclude-groups")},
                                   {"excludeRoles", joined("exclude-roles")},
                                   {"excludeClusterRoles", joined("exclude-cluster-roles")}});
  if (!program.Switch("kyverno-compat", false)) return out;
  const std::string config = program.Flag("kyverno-config", "kyverno/kyverno");
  const std::size_t slash = config.find('/');
  PC_ASSIGN(out.exemptions.config,
            ConfigMapData(client, config.substr(0, slash), config.substr(slash + 1), arena));
  return out;
}

base::Result<ConvertInstallation> ReadConvertInstallation(background::ClusterClient& client,
                                                          base::Arena& arena) {
  PC_ASSIGN(const migrate::Installation found, migrate::ReadInstallation(client, {}, {}, arena));
  const bool has_kyverno = found.kyverno[migrate::Component::kAdmission].has_value();
  if (has_kyverno && (found.kyverno.admission().replicas() != 0 || !found.portcullis.webhook))
    return InstallationOfKyverno(client, found.kyverno, arena);
  if (found.portcullis.webhook) return InstallationOfPortcullis(client, found.portcullis, arena);
  return ConvertInstallation();
}

// Returns the apiVersion and kind of each type that a conversion reads or could replace.
std::vector<std::pair<std::string, std::string>> KindsInCluster(bool is_native) {
  std::vector<std::pair<std::string, std::string>> out = {
      {"kyverno.io/v1", "ClusterPolicy"},
      {"kyverno.io/v1", "Policy"},
      {"kyverno.io/v2", "ClusterCleanupPolicy"},
      {"kyverno.io/v2", "CleanupPolicy"},
      {"kyverno.io/v2", "PolicyException"},
      {"apiextensions.k8s.io/v1", "CustomResourceDefinition"}};
  const std::string version =
      is_native ? "admissionregistration.k8s.io/v1" : "policies.kyverno.io/v1";
  for (const policy::PolicyKind& kind : policy::PolicyKinds()) {
    if (kind.family != (is_native ? policy::Family::kNative : policy::Family::kKyvernoCel))
      continue;
    out.emplace_back(version, kind.name);
    if (is_native) out.emplace_back(version, std::string(kind.name) + "Binding");
  }
  if (!is_native) out.emplace_back(version, "PolicyException");
  return out;
}

}  // namespace

ConvertInstallation ReadClusterToConvert(const Args& args, convert::Inputs& inputs,
                                         DiagnosticSink& sink, base::Arena& arena) {
  const std::shared_ptr<pipeline::LiveCluster> cluster = pipeline::LiveCluster::Connect(args, sink);
  if (cluster == nullptr) return {};
  ConvertInstallation installation;
  if (args.convert.target == "native") {
    const auto found = ReadConvertInstallation(cluster->client(), arena);
    if (!found.ok()) {
      sink.Error(found.error());
      return {};
    }
    installation = *found;
  }
  for (const auto& [version, kind] : KindsInCluster(args.convert.target == "native")) {
    const auto resource = cluster->client().ResourceOf(version, kind);
    if (!resource.ok()) {
      if (resource.error().code != base::ErrorCode::kNotFound) sink.Error(resource.error());
      continue;
    }
    const auto add = [&](const doc::Value& object) {
      base::Arena scratch;
      const doc::Value* metadata = object.Find("metadata");
      const std::string name =
          pipeline::StoredPath(**resource, std::string(metadata->StringAt("namespace")),
                               std::string(metadata->StringAt("name")));
      inputs.AddStored(name, pipeline::StoredYaml(doc::WithoutEntry(scratch, object, "status")));
      return true;
    };
    constexpr int kPerPage = 20;  // a CRD can exceed a megabyte
    const auto listed = cluster->client().List(**resource, {.page_size = kPerPage}, add);
    if (!listed.ok()) sink.Error(listed.error());
  }
  return installation;
}

}  // namespace portcullis::cli
