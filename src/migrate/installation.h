#ifndef PORTCULLIS_MIGRATE_INSTALLATION_H_
#define PORTCULLIS_MIGRATE_INSTALLATION_H_

// Finds the Deployments of Kyverno and Portcullis by the labels that their charts always set,
// whatever their namespaces and release names. The values live in the caller's arena.
// ReadInstallation blocks on the API server.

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

// The cut-over, the step at which Portcullis takes over and Kyverno is stopped, records in this
// annotation how many replicas a Deployment of Kyverno had.
inline constexpr std::string_view kReplicasAnnotation = "portcullis/replicas";
inline constexpr std::string_view kKyvernoWebhookLabel = "webhook.kyverno.io/managed-by";
inline constexpr std::string_view kKyvernoPods =
    "app.kubernetes.io/component in (admission-controller,background-controller,"
    "cleanup-controller,reports-controller)";

// The container of Kyverno or Portcullis in a Pod or Pod template, with its flags and environment
// variables.
class Program {
 public:
  explicit Program(const Value& pod_spec);

  const Value& container() const { return container_; }
  bool is_kyverno() const { return HasVariable("KYVERNO_NAMESPACE"); }
  // Returns the name and value of each flag. A flag without a value has the value "true".
  std::vector<std::pair<std::string, std::string>> Flags() const;
  // Returns every value that a repeated flag is given. Case and hyphens in its name do not count.
  std::vector<std::string> FlagValues(std::string_view name) const;
  // Returns the last value of a flag, or `otherwise` if the flag is missing.
  std::string Flag(std::string_view name, std::string_view otherwise = {}) const;
  // Returns the value of a boolean flag. If the flag is missing, the environment variable
  // `variable` decides, and then `otherwise`.
  bool Switch(std::string_view name, bool otherwise, std::string_view variable = {}) const;
  bool HasVariable(std::string_view name) const;
  std::string_view Variable(std::string_view name, std::string_view otherwise = {}) const;

 private:
  Value container_ = Value::EmptyMap();
};

struct Deployment {
  Value object;
  // True if the Deployment counts as part of the installation, as when it runs, or ran until the
  // migration stopped it. False for a controller that the user has scaled to 0.
  bool is_used = true;

  std::string name() const { return NameOf(object); }
  Value pod() const { return MapAt(MapAt(MapAt(object, "spec"), "template"), "spec"); }
  Program program() const { return Program(pod()); }
  std::string account() const {
    return std::string(pod().StringAt("serviceAccountName", "default"));
  }
  std::int64_t replicas() const { return doc::IntegerAt(object, {"spec", "replicas"}); }
  // Returns the number of replicas that a rollback restores.
  std::int64_t UsualReplicas() const;
  bool IsAvailable() const;
  bool IsRolledOut() const;
  // Returns the name of the tool that would undo changes of the Deployment, such as "Argo CD", or
  // an empty string.
  std::string_view Synchronizer() const;
};

enum class Component : std::uint8_t { kAdmission, kBackground, kCleanup, kReports };
inline constexpr std::array kComponents = {Component::kAdmission, Component::kBackground,
                                           Component::kCleanup, Component::kReports};
// Returns the component's label value, such as "admission-controller".
std::string_view ComponentName(Component component);

// {19, 2} stands for Kyverno 1.19.2.
using MinorAndPatch = std::pair<int, int>;

struct Kyverno {
  std::string ns;  // It is empty if Kyverno is not installed.
  std::array<std::optional<Deployment>, kComponents.size()> deployments;
  // The namespaces in which another Kyverno runs.
  std::set<std::string, std::less<>> other_namespaces;

  const std::optional<Deployment>& operator[](Component component) const {
    return deployments[static_cast<std::size_t>(component)];
  }
  bool Uses(Component component) const { return (*this)[component] && (*this)[component]->is_used; }
  // Returns the component's container, or one without any flags if the component is not used.
  Program ProgramOf(Component component) const;
  bool ProtectsManagedResources(Component component) const;
  // Returns whether Kyverno treats the failurePolicy of every policy as Ignore.
  bool IgnoresFailures() const;

  // The remaining functions may be called only if the admission controller exists.
  const Deployment& admission() const { return *(*this)[Component::kAdmission]; }
  std::string Version() const;
  // Returns the version from the image's tag, or else from the version label. Returns nullopt if
  // neither has one.
  std::optional<MinorAndPatch> KnownVersion() const;
  // Returns whether the image's tag tells the version, and with it the patch number.
  bool HasExactVersion() const;
  // An unknown version counts as the newest, which needs the most care.
  bool IsOlderThan(MinorAndPatch version) const {
    return KnownVersion().value_or(version) < version;
  }
  // Returns whether Kyverno has the rules of 1.19.3 and 1.20.1 for CEL exceptions. Without
  // --exceptionNamespace it then applies none, and with `*` an exception reaches only the
  // namespaced policies of its own namespace.
  bool ConfinesExceptions() const {
    return !IsOlderThan({20, 1}) || (IsOlderThan({20, 0}) && !IsOlderThan({19, 3}));
  }
  // Returns whether the user has set --protectGenerationLabels=false.
  bool HasLabelProtectionOff() const;
  // Returns whether Kyverno's webhook lets only Kyverno's accounts set the labels of generated
  // objects.
  bool ProtectsGenerationLabels() const {
    return !IsOlderThan({19, 2}) && !HasLabelProtectionOff();
  }
  std::string ConfigMapName() const;
  // Returns the name of the Helm release, or an empty string if Helm did not install Kyverno.
  std::string Release() const;
  // Returns a label selector that matches the objects for which Owns is true, and possibly others.
  std::string Selector() const;
  // Returns whether the object came with Kyverno's chart or manifest. Users give their own
  // ClusterRoles Kyverno's labels too, but not its version and release. The objects of a second
  // Kyverno can have all of these, so its namespaces are left out.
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

// Reads both engines. If a namespace is empty, it searches all namespaces for that engine. Returns
// an error if it finds several installations, or if a list request fails.
base::Result<Installation> ReadInstallation(background::ClusterClient& client,
                                            const std::string& kyverno_namespace,
                                            const std::string& portcullis_namespace,
                                            base::Arena& arena);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_INSTALLATION_H_
