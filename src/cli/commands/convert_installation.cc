#include "cli/commands/convert_installation.h"

#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "go/url.h"
#include "migrate/installation.h"

namespace portcullis::cli {
namespace {

base::Result<doc::Value> ConfigMapData(background::ClusterClient& client, const std::string& ns,
                                       const std::string& name, base::Arena& arena) {
  PC_ASSIGN(const doc::Value config, client.Get("/api/v1/namespaces/" + go::PathEscape(ns) +
                                                    "/configmaps/" + go::PathEscape(name),
                                                arena));
  return doc::MapAt(config, "data");
}

base::Result<ConvertInstallation> InstallationOfKyverno(background::ClusterClient& client,
                                                        const migrate::Kyverno& kyverno,
                                                        base::Arena& arena) {
  ConvertInstallation out{"Kyverno", {}, {}};
  PC_ASSIGN(out.exemptions.config,
            ConfigMapData(client, kyverno.ns, kyverno.ConfigMapName(), arena));
  // Without a namespace, Kyverno applies no classic exceptions.
  const migrate::Program program = kyverno.admission().program();
  if (program.Switch("enablePolicyException", false))
    out.exception_namespaces = migrate::CommaItems(program.Flag("exceptionNamespace"));
  return out;
}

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

}  // namespace

base::Result<ConvertInstallation> ReadConvertInstallation(background::ClusterClient& client,
                                                          base::Arena& arena) {
  PC_ASSIGN(const migrate::Installation found, migrate::ReadInstallation(client, {}, {}, arena));
  const bool has_kyverno = found.kyverno[migrate::Component::kAdmission].has_value();
  if (has_kyverno && (found.kyverno.admission().replicas() != 0 || !found.portcullis.webhook))
    return InstallationOfKyverno(client, found.kyverno, arena);
  if (found.portcullis.webhook) return InstallationOfPortcullis(client, found.portcullis, arena);
  return ConvertInstallation();
}

}  // namespace portcullis::cli
