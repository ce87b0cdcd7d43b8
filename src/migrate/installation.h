#ifndef PORTCULLIS_MIGRATE_INSTALLATION_H_
#define PORTCULLIS_MIGRATE_INSTALLATION_H_

// The Deployments of both engines, found by the labels that their charts fix, whatever their
// namespaces and release names. Values live in the arena of the reader. Reading blocks.

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "migrate/reading.h"

namespace portcullis::migrate {

// The cut-over records here how many replicas a Deployment of Kyverno had.
inline constexpr std::string_view kReplicasAnnotation = "portcullis/replicas";
inline constexpr std::string_view kKyvernoWebhookLabel = "webhook.kyverno.io/managed-by";
inline constexpr std::string_view kKyvernoPods =
    "app.kubernetes.io/component in (admission-controller,background-controller,"
    "cleanup-controller,reports-controller)";

// The engine's container in a Pod or Pod template.
class Program {
 public:
  explicit Program(const Value& pod_spec);

  const Value& container() const { return container_; }
  bool is_kyverno() const { return HasVariable("KYVERNO_NAMESPACE"); }
  // Names and values. A flag without a value has "true".
  std::vector<std::pair<std::string, std::string>> Flags() const;
  // Every value of a flag.
  std::vector<std::string> FlagValues(std::string_view name) const;
  // The last of them.
  std::string Flag(std::string_view name, std::string_view otherwise = {}) const;
  // `variable` is the environment variable that counts if the flag is missing.
  bool Switch(std::string_view name, bool otherwise, std::string_view variable = {}) const;
  bool HasVariable(std::string_view name) const;
  std::string_view Variable(std::string_view name, std::string_view otherwise = {}) const;

 private:
  Value container_ = Value::EmptyMap();
};

struct Deployment {
  Value object;
  // Whether it belongs to the installation: it runs, or it ran until a cut-over.
  bool is_used = true;

  std::string name() const { return NameOf(object); }
  Value pod() const { return MapAt(MapAt(MapAt(object, "spec"), "template"), "spec"); }
  Program program() const { return Program(pod()); }
  std::string account() const {
    return std::string(pod().StringAt("serviceAccountName", "default"));
  }
  std::int64_t replicas() const { return doc::IntegerAt(object, {"spec", "replicas"}); }
  // The number that a rollback restores.
  std::int64_t UsualReplicas() const;
  bool IsAvailable() const;
  bool IsRolledOut() const;
  // The tool that would undo changes, such as "Argo CD"; otherwise empty.
  std::string_view Synchronizer() const;
};

enum class Component : std::uint8_t { kAdmission, kBackground, kCleanup, kReports };
inline constexpr std::array kComponents = {Component::kAdmission, Component::kBackground,
                                           Component::kCleanup, Component::kReports};
// "admission-controller".
std::string_view ComponentName(Component component);

// {19, 2} stands for Kyverno 1.19.2.
using MinorAndPatch = std::pair<int, int>;

struct Kyverno {
  std::string ns;  // empty: it is not installed
  std::array<std::optional<Deployment>, kComponents.size()> deployments;
  std::set<std::string, std::less<>> other_namespaces;  // in which another Kyverno runs

  const std::optional<Deployment>& operator[](Component component) const {
    return deployments[static_cast<std::size_t>(component)];
  }
  bool Uses(Component component) const { return (*this)[component] && (*this)[component]->is_used; }
  // The flags of a component; none if it is not used.
  Program ProgramOf(Component component) const;
  bool ProtectsManagedResources(Component component) const;

  // The rest needs the admission controller.
  const Deployment& admission() const { return *(*this)[Component::kAdmission]; }
  std::string Version() const;
  // From the image's tag, or else from the version label. Nullopt: neither tells it.
  std::optional<MinorAndPatch> KnownVersion() const;
  // An unknown version counts as the newest, which needs the most care.
  bool IsOlderThan(MinorAndPatch version) const {
    return KnownVersion().value_or(version) < version;
  }
  // Whether the user has set --protectGenerationLabels=false.
  bool HasLabelProtectionOff() const;
  // Whether its webhook lets only its own accounts set the labels of generated objects.
  bool ProtectsGenerationLabels() const {
    return !IsOlderThan({19, 2}) && !HasLabelProtectionOff();
  }
  std::string ConfigMapName() const;
  // Empty: Helm did not install it.
  std::string Release() const;
  // A label selector for at least the objects that it owns.
  std::string Selector() const;
  // Whether the object came with Kyverno's chart or manifest. Users give their own ClusterRoles
  // Kyverno's labels too, but not its version and release. Another installation has all of these.
  bool Owns(const Value& object) const;
};

struct Portcullis {
  std::string ns;  // where it is installed, or will be
  std::optional<Deployment> webhook;
  std::optional<Deployment> worker;
};

struct Installation {
  Kyverno kyverno;
  Portcullis portcullis;
};

// An empty namespace is searched for. Error: there are several candidates, or a list failed.
base::Result<Installation> ReadInstallation(background::ClusterClient& client,
                                            const std::string& kyverno_namespace,
                                            const std::string& portcullis_namespace,
                                            base::Arena& arena);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_INSTALLATION_H_
