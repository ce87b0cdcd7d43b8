#include "migrate/installation.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <limits>
#include <set>
#include <system_error>
#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "go/text.h"

namespace portcullis::migrate {
namespace {

constexpr std::string_view kReleaseAnnotation = "meta.helm.sh/release-name";
constexpr std::string_view kVersionLabel = "app.kubernetes.io/version";
constexpr std::string_view kComponentLabel = "app.kubernetes.io/component";

// Returns the Deployments that match `selector` and that `wanted` accepts. Returns an error if they
// are in several namespaces.
base::Result<std::vector<Deployment>> FindDeployments(background::ClusterClient& client,
                                                      const std::string& ns,
                                                      std::string_view selector,
                                                      bool (*wanted)(const Deployment&),
                                                      const std::string& engine,
                                                      const std::string& flag, base::Arena& arena) {
  std::vector<Deployment> out;
  std::set<std::string> namespaces;
  PC_TRY(ListAll(client, "apps", "deployments", {.ns = ns, .label_selector = selector},
                 [&](const Value& object) {
                   if (!wanted({object})) return;
                   out.push_back({doc::DeepCopy(arena, object)});
                   namespaces.emplace(MetadataField(object, "namespace"));
                 }));
  if (namespaces.size() <= 1) return out;
  return base::Error(base::ErrorCode::kTooMany, engine + " is installed in several namespaces (" +
                                                    base::Join(namespaces) + "); choose one with " +
                                                    flag);
}

base::Result<Kyverno> ReadKyverno(background::ClusterClient& client, const std::string& ns,
                                  base::Arena& arena) {
  // Kyverno before 1.10 has a single Deployment, whose component label is `kyverno`.
  std::string selector(kKyvernoPods);
  selector.insert(selector.size() - 1, ",kyverno");
  PC_ASSIGN(
      const std::vector<Deployment> found,
      FindDeployments(
          client, ns, selector, [](const Deployment& one) { return one.program().is_kyverno(); },
          "Kyverno", "--kyverno-namespace", arena));
  const bool was_stopped_by_hand = std::ranges::all_of(found, [](const Deployment& one) {
    return one.replicas() == 0 && AnnotationOf(one.object, kReplicasAnnotation).empty();
  });
  Kyverno out;
  for (Deployment deployment : found) {
    const std::string_view label = LabelsOf(deployment.object).StringAt(kComponentLabel);
    const auto* component = std::ranges::find(kComponents, label, ComponentName);
    if (component == kComponents.end())
      return base::Error(base::ErrorCode::kUnsupported,
                         Describe(deployment.object) +
                             " is a Kyverno older than 1.10; upgrade it before you migrate");
    std::optional<Deployment>& place = out.deployments[static_cast<std::size_t>(*component)];
    if (place)
      return base::Error(base::ErrorCode::kTooMany,
                         Describe(place->object) + " and " + Describe(deployment.object) +
                             " are both Kyverno's " + std::string(label));
    deployment.is_used = was_stopped_by_hand || deployment.replicas() != 0 ||
                         *component == Component::kAdmission ||
                         !AnnotationOf(deployment.object, kReplicasAnnotation).empty();
    out.ns = MetadataField(deployment.object, "namespace");
    place = deployment;
  }
  if (ns.empty()) return out;
  // A forbidden list is no error, because a user who may read only this namespace cannot see the
  // objects of another Kyverno either.
  const base::Result<void> listed =
      ListAll(client, "apps", "deployments", {.label_selector = selector}, [&](const Value& one) {
        if (MetadataField(one, "namespace") != ns && Deployment{one}.program().is_kyverno())
          out.other_namespaces.emplace(MetadataField(one, "namespace"));
      });
  if (!listed.ok() && listed.error().code != base::ErrorCode::kForbidden) return listed.error();
  return out;
}

// Parses a version such as "v1.19.2-rc.1", for which `major` is "1.". A tag such as "v1.19" follows
// the newest patch, so it gets the highest patch number.
std::optional<MinorAndPatch> ParseMinorAndPatch(std::string_view text, std::string_view major) {
  if (text.starts_with('v')) text.remove_prefix(1);
  if (!text.starts_with(major)) return std::nullopt;
  MinorAndPatch out(0, std::numeric_limits<int>::max());
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + major.size(), end, out.first);
  if (error != std::errc()) return std::nullopt;
  if (rest != end && *rest == '.') std::from_chars(rest + 1, end, out.second);
  return out;
}

// Portcullis also accepts Kyverno's spelling of a flag, such as --exceptionNamespace.
std::string PlainFlagName(std::string_view flag) {
  std::string out = go::ToLower(flag);
  std::erase(out, '-');
  return out;
}

}  // namespace

Program::Program(const Value& pod_spec) {
  for (const Value& container : doc::Items(pod_spec, "containers")) {
    container_ = container;
    if (is_kyverno() || container.StringAt("name") == "portcullis") return;
  }
  container_ = Value::EmptyMap();
}

std::vector<std::pair<std::string, std::string>> Program::Flags() const {
  std::vector<std::string> words = StringsAt(container_, "command");
  for (std::string& word : StringsAt(container_, "args")) words.push_back(std::move(word));
  std::vector<std::pair<std::string, std::string>> out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (!words[i].starts_with('-')) continue;
    const std::string word = words[i].substr(words[i].starts_with("--") ? 2 : 1);
    const std::size_t equals = word.find('=');
    const bool has_next = i + 1 < words.size() && !words[i + 1].starts_with('-');
    std::string value = "true";
    if (equals != std::string::npos) {
      value = word.substr(equals + 1);
    } else if (has_next) {
      value = words[i + 1];
    }
    out.emplace_back(word.substr(0, equals), std::move(value));
  }
  return out;
}

std::vector<std::string> Program::FlagValues(std::string_view name) const {
  std::vector<std::string> out;
  for (auto& [flag, value] : Flags()) {
    if (PlainFlagName(flag) == PlainFlagName(name)) out.push_back(std::move(value));
  }
  return out;
}

std::string Program::Flag(std::string_view name, std::string_view otherwise) const {
  const std::vector<std::string> values = FlagValues(name);
  return values.empty() ? std::string(otherwise) : values.back();
}

bool Program::Switch(std::string_view name, bool otherwise, std::string_view variable) const {
  const std::string word = go::ToLower(Flag(name, Variable(variable)));
  return word.empty() ? otherwise : word == "true" || word == "t" || word == "1";
}

bool Program::HasVariable(std::string_view name) const {
  return std::ranges::any_of(doc::Items(container_, "env"),
                             [name](const Value& one) { return one.StringAt("name") == name; });
}

std::string_view Program::Variable(std::string_view name, std::string_view otherwise) const {
  for (const Value& one : doc::Items(container_, "env")) {
    if (one.StringAt("name") == name) otherwise = one.StringAt("value", otherwise);
  }
  return otherwise;
}

std::int64_t Deployment::UsualReplicas() const {
  std::int64_t count = replicas();
  const std::string_view noted = AnnotationOf(object, kReplicasAnnotation);
  if (count == 0) std::from_chars(noted.begin(), noted.end(), count);
  return std::max<std::int64_t>(count, 1);
}

bool Deployment::IsAvailable() const {
  return replicas() != 0 && doc::IntegerAt(object, {"status", "availableReplicas"}) != 0;
}

bool Deployment::IsRolledOut() const {
  const auto status = [this](std::string_view field) {
    return doc::IntegerAt(object, {"status", field});
  };
  return IsAvailable() &&
         status("observedGeneration") >= doc::IntegerAt(object, {"metadata", "generation"}) &&
         status("updatedReplicas") >= replicas() &&
         status("replicas") == status("updatedReplicas") &&
         status("availableReplicas") >= replicas();
}

std::string_view ComponentName(Component component) {
  constexpr std::string_view kNames[] = {"admission-controller", "background-controller",
                                         "cleanup-controller", "reports-controller"};
  return kNames[static_cast<std::size_t>(component)];
}

Program Kyverno::ProgramOf(Component component) const {
  return Uses(component) ? (*this)[component]->program() : Program(Value::EmptyMap());
}

std::string Kyverno::Version() const {
  std::string_view image = admission().program().container().StringAt("image");
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.find_last_of(":/");
  if (colon == std::string_view::npos || image[colon] != ':') return "unknown";
  return std::string(image.substr(colon + (image.substr(colon).starts_with(":v") ? 2 : 1)));
}

bool Kyverno::HasExactVersion() const { return ParseMinorAndPatch(Version(), "1.").has_value(); }

std::optional<MinorAndPatch> Kyverno::KnownVersion() const {
  if (const auto tag = ParseMinorAndPatch(Version(), "1.")) return tag;
  const std::string_view label = LabelsOf(admission().object).StringAt(kVersionLabel);
  // Chart 3.9 installs Kyverno 1.19. Their patch numbers need not agree.
  if (const auto chart = ParseMinorAndPatch(label, "3."); chart && chart->first < 100)
    return MinorAndPatch(chart->first + 10, std::numeric_limits<int>::max());
  return ParseMinorAndPatch(label, "1.");
}

bool Kyverno::HasLabelProtectionOff() const {
  return !admission().program().Switch("protectGenerationLabels", true,
                                       "FLAG_PROTECT_GENERATION_LABELS");
}

std::string Kyverno::ConfigMapName() const {
  return std::string(admission().program().Variable("INIT_CONFIG", "kyverno"));
}

bool Kyverno::IgnoresFailures() const {
  return ProgramOf(Component::kAdmission)
      .Switch("forceFailurePolicyIgnore", false, "FLAG_FORCE_FAILURE_POLICY_IGNORE");
}

bool Kyverno::ProtectsManagedResources(Component component) const {
  return ProgramOf(component).Switch("protectManagedResources", false,
                                     "FLAG_PROTECT_MANAGED_RESOURCES");
}

std::string Kyverno::Release() const {
  return std::string(AnnotationOf(admission().object, kReleaseAnnotation));
}

std::string Kyverno::Selector() const {
  return std::string("app.kubernetes.io/part-of=")
      .append(LabelsOf(admission().object).StringAt("app.kubernetes.io/part-of"));
}

std::string_view Deployment::Synchronizer() const {
  // Each tool is recognised by a part of the name of a label, annotation or field manager.
  constexpr std::pair<std::string_view, std::string_view> kTools[] = {
      {"argocd", "Argo CD"},
      {".toolkit.fluxcd.io/name", "Flux"},
      {"configmanagement.gke.io/", "Config Sync"},
      {"configsync.gke.io/", "Config Sync"},
      {"objectset.rio.cattle.io/", "Fleet"},
      {"kapp.k14s.io/", "kapp"},
      {"ownerReferences", "the owner of its Deployment"}};
  std::string_view out;
  // Argo CD may track objects by a label that Helm sets too, so the names of field managers are
  // searched as well.
  ForEachMember(MapAt(object, "metadata"), [&](std::string_view key, const Value& one) {
    if (key == "manager" && one.is_string()) key = one.as_string();
    for (const auto& [mark, tool] : kTools) {
      if (key.contains(mark)) out = tool;
    }
  });
  return out;
}

bool Kyverno::Owns(const Value& object) const {
  const Value ours = LabelsOf(admission().object);
  const auto agrees = [&](std::string_view label) {
    return LabelsOf(object).StringAt(label) == ours.StringAt(label);
  };
  const std::string release = Release();
  return (!release.empty() || !ours.StringAt(kVersionLabel).empty()) &&
         !other_namespaces.contains(MetadataField(object, "namespace")) &&
         agrees("app.kubernetes.io/instance") && agrees("app.kubernetes.io/part-of") &&
         agrees(kVersionLabel) &&
         (AnnotationOf(object, kReleaseAnnotation) == release ||
          !AnnotationOf(object, "helm.sh/hook").empty());
}

base::Result<Installation> ReadInstallation(background::ClusterClient& client,
                                            const std::string& kyverno_namespace,
                                            const std::string& portcullis_namespace,
                                            base::Arena& arena) {
  Installation out;
  PC_ASSIGN(out.kyverno, ReadKyverno(client, kyverno_namespace, arena));
  PC_ASSIGN(const std::vector<Deployment> own,
            FindDeployments(
                client, portcullis_namespace, "app.kubernetes.io/part-of=portcullis",
                [](const Deployment& one) {
                  return one.name() == "portcullis" || one.name() == "portcullis-controllers";
                },
                "Portcullis", "--namespace", arena));
  out.portcullis.ns = portcullis_namespace.empty() ? "portcullis" : portcullis_namespace;
  for (const Deployment& deployment : own) {
    out.portcullis.ns = MetadataField(deployment.object, "namespace");
    (deployment.name() == "portcullis" ? out.portcullis.webhook : out.portcullis.worker) =
        deployment;
  }
  return out;
}

}  // namespace portcullis::migrate
