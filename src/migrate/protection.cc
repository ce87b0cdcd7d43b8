#include "migrate/protection.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "go/encoding.h"
#include "go/url.h"
#include "json/json.h"
#include "migrate/leftovers.h"
#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

// An annotation that uninstall.sh sets to keep one tool from deleting an object.
struct Shield {
  std::string_view tool;
  std::string_view annotation;
  std::string_view options;
  // A label or annotation that the tool puts on the objects that it may prune.
  std::string_view tracking;
};
constexpr Shield kHelmShield = {"Helm", "helm.sh/resource-policy", "keep", ""};
constexpr Shield kShields[] = {
    kHelmShield,
    {"Flux", "kustomize.toolkit.fluxcd.io/prune", "disabled", "kustomize.toolkit.fluxcd.io/name"},
    {"Argo CD", "argocd.argoproj.io/sync-options", "Prune=false,Delete=false",
     "argocd.argoproj.io/tracking-id"},
};

bool HasShield(const Value& object, const Shield& shield) {
  const std::vector<std::string> given = CommaItems(AnnotationOf(object, shield.annotation));
  return std::ranges::all_of(CommaItems(shield.options), [&given](const std::string& option) {
    return std::ranges::count(given, option) != 0;
  });
}

// Collects the ways in which objects could be deleted, and gives one sentence for each way, however
// many objects it concerns.
class Dangers {
 public:
  void Add(std::string subject, const Value& object, std::string remedy) {
    objects_[{std::move(subject), std::move(remedy)}].insert(Describe(object));
  }
  void Add(const Shield& missing, const Value& object) {
    Add(std::string(missing.tool), object,
        std::string("set the annotation ")
            .append(missing.annotation)
            .append("=")
            .append(missing.options));
  }

  std::vector<std::string> Sentences() const {
    std::vector<std::string> out;
    for (const auto& [danger, objects] : objects_) {
      std::string text = danger.first + " could delete " + *objects.begin();
      if (objects.size() > 1) text += " and " + std::to_string(objects.size() - 1) + " more";
      out.push_back(text.append("; ").append(danger.second));
    }
    return out;
  }

 private:
  std::map<std::pair<std::string, std::string>, std::set<std::string>> objects_;
};

base::Result<std::vector<Value>> ReadDefinitions(background::ClusterClient& client,
                                                 base::Arena& arena) {
  std::vector<Value> out;
  PC_TRY(ListAll(client, "apiextensions.k8s.io", "customresourcedefinitions",
                 {.metadata_only = true}, [&](const Value& definition) {
                   const std::string name = NameOf(definition);
                   if (!name.ends_with(".kyverno.io") && !name.ends_with(".wgpolicyk8s.io") &&
                       !name.ends_with(".openreports.io"))
                     return;
                   const Value metadata = doc::DeepCopy(arena, MapAt(definition, "metadata"));
                   out.push_back(MapWithoutUnset(
                       arena, {{"kind", "CustomResourceDefinition"}, {"metadata", metadata}}));
                 }));
  return out;
}

// Reads the object of an entry NAMESPACE/RESOURCE/NAME. Returns a null value if it does not exist.
base::Result<Value> ReadKept(background::ClusterClient& client, std::string_view entry,
                             base::Arena& arena) {
  const std::size_t first = entry.find('/');
  const std::size_t second = entry.find('/', first + 1);
  if (second == std::string_view::npos)
    return base::Error(base::ErrorCode::kInvalid,
                       "expected NAMESPACE/RESOURCE/NAME, not " + std::string(entry));
  for (const background::ResourcePtr& resource : client.resources()->all()) {
    if (resource->name() == entry.substr(first + 1, second - first - 1))
      return client.Get(
          resource->Path(entry.substr(0, first)) + "/" + go::PathEscape(entry.substr(second + 1)),
          arena);
  }
  return Value();
}

// Decodes a Helm release from its Secret or ConfigMap. Helm stores a release as JSON in gzip in
// base64, and a Secret adds another base64.
base::Result<Value> DecodeRelease(const Value& record, bool is_secret, base::Arena& arena) {
  constexpr std::size_t kLargestRelease = std::size_t{256} << 20;
  PC_ASSIGN(std::string text, go::Base64Decode(MapAt(record, "data").StringAt("release")));
  if (is_secret) {
    PC_ASSIGN(text, go::Base64Decode(text));
  }
  if (!text.starts_with('{')) {
    PC_ASSIGN(text, go::GzipDecompress(text, kLargestRelease));
  }
  return json::Parse(arena.CopyString(text), arena);
}

// Returns the kind and name of each object that `helm uninstall` would delete. Helm reads only the
// release's manifest, and not the annotations in the cluster.
base::Result<std::set<std::pair<std::string, std::string>>> DeletedWith(const Value& release) {
  std::set<std::pair<std::string, std::string>> out;
  yaml::Splitter splitter(release.StringAt("manifest"));
  for (yaml::Chunk chunk;;) {
    PC_ASSIGN(const bool has_chunk, splitter.Next(&chunk));
    if (!has_chunk) return out;
    base::Arena arena;
    PC_ASSIGN(const Value object, yaml::Parse(chunk.text, arena));
    if (!HasShield(object, kHelmShield)) out.emplace(object.StringAt("kind"), NameOf(object));
  }
}

// Returns the newest record of a Helm release. It searches all namespaces, because Flux may keep
// the records outside the release's namespace.
base::Result<Value> ReadRelease(background::ClusterClient& client, const std::string& ns,
                                const std::string& name, base::Arena& arena) {
  const std::string selector = "owner=helm,status!=superseded,status!=uninstalled,name=" + name;
  std::vector<base::Result<Value>> releases;
  for (const std::string_view plural : {"secrets", "configmaps"}) {
    PC_TRY(ListAll(client, "", plural, {.label_selector = selector}, [&](const Value& record) {
      releases.push_back(DecodeRelease(record, plural == "secrets", arena));
    }));
  }
  Value newest;
  for (base::Result<Value>& release : releases) {
    if (!release.ok())
      return base::Error(base::ErrorCode::kInvalid, "cannot read a record of the Helm release " +
                                                        name + ": " + release.error().message);
    if (release->StringAt("namespace") == ns &&
        (newest.is_null() ||
         doc::IntegerAt(*release, {"version"}) > doc::IntegerAt(newest, {"version"})))
      newest = *release;
  }
  return newest;
}

base::Result<void> CheckReleases(background::ClusterClient& client,
                                 const std::vector<Value>& objects, Dangers& dangers) {
  std::map<std::pair<std::string, std::string>, std::vector<Value>> by_release;
  for (const Value& object : objects) {
    if (const std::string name(AnnotationOf(object, "meta.helm.sh/release-name")); !name.empty())
      by_release[{std::string(AnnotationOf(object, "meta.helm.sh/release-namespace")), name}]
          .push_back(object);
  }
  for (const auto& [id, members] : by_release) {
    base::Arena arena;
    PC_ASSIGN(const Value release, ReadRelease(client, id.first, id.second, arena));
    PC_ASSIGN(const auto deleted, DeletedWith(release));
    for (const Value& object : members) {
      if (deleted.contains({std::string(object.StringAt("kind")), NameOf(object)}))
        dangers.Add("uninstalling the Helm release " + id.second, object,
                    "keep that release, or first upgrade it to a chart without these objects");
    }
  }
  return {};
}

constexpr std::string_view kStillInGit = " still deploys Kyverno; remove that from Git first";

bool IsPolicyGroup(std::string_view group) {
  return group == "kyverno.io" || group == "policies.kyverno.io";
}

bool IsBeingDeleted(const Value& object) {
  return !MetadataField(object, "deletionTimestamp").empty();
}

bool IsOwnedInFlux(const Value& object, const std::string& group, const Value& owner) {
  return LabelsOf(object).StringAt(group + "/name") == MetadataField(owner, "name") &&
         LabelsOf(object).StringAt(group + "/namespace") == MetadataField(owner, "namespace");
}

bool IsReadyInFlux(const Value& owner) {
  return ReadyConditionOf(owner).StringAt("status") == "True";
}

// Adds a reason to `out` for each Flux object that still deploys Kyverno, or may be waiting to
// prune a policy. Flux retries a refused deletion, and is not ready until it has succeeded.
// `config` is Kyverno's ConfigMap, which outlives the uninstall, and may be null.
base::Result<void> CheckFlux(background::ClusterClient& client, const std::string& group,
                             std::string_view plural, const std::vector<Value>& policies,
                             const Value& config, std::vector<std::string>& out) {
  const std::string config_id =
      std::string(MetadataField(config, "namespace")) + "_" + NameOf(config) + "__ConfigMap";
  return ListAll(client, group, plural, {}, [&](const Value& owner) {
    const auto is_owned = [&](const Value& object) { return IsOwnedInFlux(object, group, owner); };
    const Value status = MapAt(owner, "status");
    const auto entries = doc::Items(MapAt(status, "inventory"), "entries");
    const auto is_config = [&](const Value& entry) { return entry.StringAt("id") == config_id; };
    if (is_owned(config) && (entries.empty() || std::ranges::any_of(entries, is_config)))
      out.push_back(Describe(owner).append(kStillInGit));
    if (std::ranges::none_of(policies, is_owned)) return;
    if (IsBeingDeleted(owner)) {
      // Helm does not upgrade a release that it has failed to uninstall.
      out.push_back(Describe(owner) + " is being deleted with its policies; suspend it, " +
                    (plural == "helmreleases" ? "delete Helm's Secrets for its release, " : "") +
                    "and restore it in Git");
    } else if (ReadyConditionOf(owner).StringAt("reason") == "DependencyNotReady") {
      out.push_back(Describe(owner) +
                    " has policies and waits for a dependency; if that is Kyverno, point its "
                    "dependsOn at Portcullis");
    } else if (!IsReadyInFlux(owner)) {
      out.push_back(
          Describe(owner) +
          " has policies and is not ready; if it fails to prune them, restore them in Git");
    }
  });
}

// Returns advice on removing an Argo CD Application that deploys Kyverno. Argo CD runs a chart's
// deletion hooks before it lets an Application go, and marks that with finalizers. Kyverno's hooks
// cannot run after uninstall.sh, which deletes their service account.
std::string RemovalAdvice(const Value& application) {
  const std::span<const Value> finalizers =
      doc::Items(MapAt(application, "metadata"), "finalizers");
  std::vector<Value> others;
  std::ranges::copy_if(finalizers, std::back_inserter(others), [](const Value& finalizer) {
    const std::string_view name = finalizer.is_string() ? finalizer.as_string() : "";
    const std::string_view domain = name.substr(0, name.find('/'));
    return domain != "pre-delete-finalizer.argocd.argoproj.io" &&
           domain != "post-delete-finalizer.argocd.argoproj.io";
  });
  if (others.size() == finalizers.size()) return Describe(application).append(kStillInGit);
  if (!IsBeingDeleted(application)) {
    return Describe(application) +
           " still deploys Kyverno, whose pre-delete hooks can no longer run; commit "
           "webhooksCleanup.enabled: false to Kyverno's values, and then remove it from Git";
  }
  base::Arena arena;
  const Value patch = MapWithoutUnset(
      arena,
      {{"metadata", MapWithoutUnset(arena, {{"finalizers", doc::MakeList(arena, others)}})}});
  return Describe(application) +
         " waits for Kyverno's deletion hooks, which can no longer run; skip them with: kubectl " +
         "--namespace " + std::string(MetadataField(application, "namespace")) +
         " patch applications.argoproj.io " + NameOf(application) + " --type merge --patch '" +
         json::ToString(patch) + "'";
}

base::Result<void> CheckArgo(background::ClusterClient& client, const Value& config,
                             std::vector<std::string>& out) {
  return ListAll(client, "argoproj.io", "applications", {}, [&](const Value& application) {
    bool prunes = false;
    bool has_policies = false;
    for (const Value& one : doc::Items(MapAt(application, "status"), "resources")) {
      const bool is_wanted = !doc::BoolAt(one, {"requiresPruning"});
      if (is_wanted && one.StringAt("kind") == "ConfigMap" &&
          one.StringAt("name") == MetadataField(config, "name") &&
          one.StringAt("namespace") == MetadataField(config, "namespace"))
        out.push_back(RemovalAdvice(application));
      has_policies = has_policies || IsPolicyGroup(one.StringAt("group"));
      prunes = prunes || (IsPolicyGroup(one.StringAt("group")) &&
                          (!is_wanted || IsBeingDeleted(application)));
    }
    if (prunes) out.push_back(Describe(application) + " would prune policies; restore them in Git");
    // Argo CD retries a refused sync with the same commit, even if a later commit restores the
    // policies.
    if (has_policies && !prunes && MapAt(application, "operation").size() != 0)
      out.push_back(Describe(application) +
                    " is still syncing, and an earlier commit may prune policies; wait for that "
                    "sync, or terminate it");
  });
}

}  // namespace

base::Result<std::vector<std::string>> FinishObstacles(background::ClusterClient& client,
                                                       const Value& kyverno) {
  base::Arena arena;
  std::vector<Value> policies;
  const auto resources = client.resources();
  for (const background::ResourcePtr& resource : resources->all()) {
    if (!IsPolicyGroup(resource->group) || !resource->is_preferred) continue;
    PC_TRY(ListAll(client, resource->group, resource->plural, {.metadata_only = true},
                   [&](const Value& one) { policies.push_back(doc::DeepCopy(arena, one)); }));
  }
  Value config;
  if (const std::string_view name = kyverno.StringAt("configMap"); !name.empty()) {
    PC_ASSIGN(
        config,
        ReadKept(client, LeftoverEntry(kyverno.StringAt("namespace"), "configmaps", name), arena));
  }
  std::vector<std::string> out;
  PC_TRY(CheckFlux(client, "kustomize.toolkit.fluxcd.io", "kustomizations", policies, config, out));
  PC_TRY(CheckFlux(client, "helm.toolkit.fluxcd.io", "helmreleases", policies, config, out));
  PC_TRY(CheckArgo(client, config, out));
  return out;
}

base::Result<std::vector<std::string>> UndeployedValues(background::ClusterClient& client,
                                                        const Value& deployment) {
  std::vector<std::string> out;
  const auto add = [&out](const Value& owner) {
    out.push_back(Describe(owner) +
                  " has not deployed its latest values; make sure that Git has those of "
                  "stage-4-without-kyverno.yaml");
  };
  const std::string flux = "helm.toolkit.fluxcd.io";
  PC_TRY(ListAll(client, flux, "helmreleases", {}, [&](const Value& release) {
    if (IsOwnedInFlux(deployment, flux, release) && !IsReadyInFlux(release)) add(release);
  }));
  // The ConfigMap portcullis-policies has an annotation only while the values say `observe`, so it
  // is out of sync if the mode differs.
  const auto differs = [&](const Value& one) {
    return one.StringAt("kind") == "ConfigMap" && one.StringAt("name") == "portcullis-policies" &&
           one.StringAt("namespace") == MetadataField(deployment, "namespace") &&
           one.StringAt("status") == "OutOfSync";
  };
  PC_TRY(ListAll(client, "argoproj.io", "applications", {}, [&](const Value& application) {
    if (std::ranges::any_of(doc::Items(MapAt(application, "status"), "resources"), differs))
      add(application);
  }));
  return out;
}

base::Result<std::vector<std::string>> RemovalObstacles(background::ClusterClient& client,
                                                        const std::vector<std::string>& kept) {
  base::Arena arena;
  PC_ASSIGN(std::vector<Value> objects, ReadDefinitions(client, arena));
  for (const std::string& entry : kept) {
    PC_ASSIGN(const Value object, ReadKept(client, entry, arena));
    if (!object.is_null()) objects.push_back(object);
  }
  Dangers dangers;
  for (const Value& object : objects) {
    for (const Shield& shield : kShields) {
      if (!HasShield(object, shield)) dangers.Add(shield, object);
    }
  }
  PC_TRY(CheckReleases(client, objects, dangers));
  return dangers.Sentences();
}

base::Result<std::vector<std::string>> PrunableDefinitions(background::ClusterClient& client) {
  base::Arena arena;
  PC_ASSIGN(const std::vector<Value> definitions, ReadDefinitions(client, arena));
  Dangers dangers;
  for (const Value& definition : definitions) {
    for (const Shield& shield : kShields) {
      const bool is_tracked = !AnnotationOf(definition, shield.tracking).empty() ||
                              !LabelsOf(definition).StringAt(shield.tracking).empty();
      if (is_tracked && !HasShield(definition, shield)) dangers.Add(shield, definition);
    }
  }
  return dangers.Sentences();
}

}  // namespace portcullis::migrate
