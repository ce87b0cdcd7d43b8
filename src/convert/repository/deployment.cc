#include "convert/repository/deployment.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>

#include "base/strings.h"
#include "convert/convert.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "project/gitops/substitution.h"
#include "project/graph/kustomization.h"

namespace portcullis::convert {
namespace {

// Returns true if a document, or the target of a patch, can only mean a kind that `convert`
// replaces.
bool NamesClassicKind(const doc::Value& selector) {
  if (const std::string_view version = selector.StringAt("apiVersion"); !version.empty())
    return version.starts_with("kyverno.io/");
  if (selector.StringAt("group") == "kyverno.io") return true;
  const std::string_view name = selector.StringAt("kind");
  if (name == "PolicyException") return selector.StringAt("version").starts_with("v2");
  const policy::PolicyKind* kind = policy::FindPolicyKind(name);
  return kind != nullptr && kind->family == policy::Family::kKyvernoClassic;
}

// Returns true if the patch appears to be written for this classic object. It is used when the
// patch's target names no classic kind.
bool FitsClassicObject(const project::PatchFields& patch, const input::Document& object) {
  const auto is_its_field = [&](const project::PatchedField& field) {
    constexpr std::string_view kOptional[] = {"validationFailureAction",
                                              "validationFailureActionOverrides",
                                              "background",
                                              "admission",
                                              "failurePolicy",
                                              "applyRules",
                                              "generateExisting",
                                              "conditions",
                                              "exclude"};
    const std::vector<std::string_view> steps = base::SplitNonEmpty(field.pointer, '/');
    return steps.size() > 1 && steps[0] == "spec" &&
           (doc::MapAt(object.root, "spec").Find(steps[1]) != nullptr ||
            std::ranges::count(kOptional, steps[1]) != 0);
  };
  return NamesClassicKind(patch.body.root) || std::ranges::any_of(patch.fields, is_its_field) ||
         (patch.body.root.Find("$patch") != nullptr &&
          patch.target.StringAt("name") == object.name());
}

// Returns true if the patched field only names the policy, or is a label or annotation that does
// not change its behaviour.
bool OnlyLabelsPolicy(const project::PatchedField& field) {
  const std::string& path = field.pointer;
  return path == "/apiVersion" || path == "/kind" || path == "/metadata/name" ||
         ((path.starts_with("/metadata/labels") || path.starts_with("/metadata/annotations/")) &&
          !path.ends_with("autogen-controllers") && !path.ends_with("substitute") &&
          path.find("/portcullis") == path.npos && path.find("/cleanup.kyverno.io") == path.npos);
}

// Returns true if the patch only sets the failure action (such as Enforce) of a policy that only
// mutates or generates, which changes nothing.
bool SetsUnusedAction(const project::PatchFields& patch, const input::Document& policy) {
  const auto is_action = [](const project::PatchedField& field) {
    return field.pointer.starts_with("/spec/validationFailureAction") || OnlyLabelsPolicy(field);
  };
  const auto has_action = [](const model::Rule& rule) {
    return rule.validate || !rule.images.empty();
  };
  return std::ranges::all_of(patch.fields, is_action) &&
         !std::ranges::all_of(patch.fields, OnlyLabelsPolicy) &&
         std::ranges::none_of(model::DecodePolicy(doc::MapAt(policy.root, "spec")).rules,
                              has_action);
}

class ClassicPatchFinder {
 public:
  ClassicPatchFinder(std::span<const input::Document> classic, base::Arena& arena)
      : classic_(classic), arena_(arena) {}

  void Add(const input::Document& document) {
    file_ = document.input;
    directory_ = std::filesystem::path(project::AbsolutePath(file_)).parent_path().string();
    if (!project::IsKustomizationName(file_)) return Walk(document.root, "", "", 0);
    const std::optional<project::Kustomization>& own = KustomizationIn(directory_);
    if (!own) return;
    resources_.insert(own->parts.begin(), own->parts.end());
    // A Kustomize component patches whatever includes it, so its directory does not limit its
    // targets.
    Walk(own->root, "", own->is_component() ? "" : directory_, 0);
  }

  ClassicPatches Take() {
    std::erase_if(out_.files, [&](const std::string& file) { return resources_.contains(file); });
    for (ClassicPatch& patch : out_.patches) {
      std::erase_if(patch.targets, [&](const input::Document& one) {
        return out_.files.contains(project::AbsolutePath(std::string(one.input)));
      });
    }
    return std::move(out_);
  }

 private:
  const std::optional<project::Kustomization>& KustomizationIn(const std::string& directory) {
    const auto [entry, is_new] = kustomizations_.try_emplace(directory);
    if (is_new) entry->second = project::ReadKustomization(directory, arena_);
    return entry->second;
  }

  // Adds `written` and every path that it deploys to `out`. Flux deploys everything below a
  // directory that has no kustomization.
  void AddDeployed(const std::string& written, project::PathSet& out) {
    const std::string path = project::AbsolutePath(written);
    if (!out.insert(path).second || !project::IsDirectory(path)) return;
    const std::optional<project::Kustomization>& own = KustomizationIn(path);
    for (const std::string& part : own ? own->parts : project::VisibleEntriesOf(path))
      AddDeployed(part, out);
  }

  bool Deploys(const std::string& directory, const input::Document& object) {
    if (directory.empty()) return true;
    const auto [entry, is_new] = deployed_.try_emplace(directory);
    if (is_new) AddDeployed(directory, entry->second);
    return entry->second.contains(project::AbsolutePath(std::string(object.input)));
  }

  // Returns the directory that the spec of a Flux Kustomization or an Argo CD source deploys, or ""
  // if it is unknown. The spec's path is relative to the repository's root, so it is known only if
  // exactly one directory fits.
  std::string DeployedDirectory(const doc::Value& source) const {
    if (source.Find("components") != nullptr ||
        doc::MapAt(source, "kustomize").Find("components") != nullptr)
      return "";
    const std::string repository = project::RepositoryOf(directory_);
    std::vector<std::string> found;
    for (std::filesystem::path root = directory_; root.has_relative_path();
         root = root.parent_path()) {
      const std::string path =
          project::JoinPath(root.string(), "./" + std::string(source.StringAt("path")));
      if (project::IsDirectory(path)) found.push_back(path);
      if (root == repository) break;
    }
    return found.size() == 1 ? found[0] : "";
  }

  // Searches `value` for patches. `deployed` is the directory to whose objects they apply, or "" if
  // that is unknown.
  void Walk(const doc::Value& value, const std::string& field, std::string deployed, int depth) {
    constexpr int kDeepest = 24;
    if (depth > kDeepest) return;
    const auto indexed = [](const std::string& list, std::size_t i) {
      return list + "[" + std::to_string(i) + "]";
    };
    for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
      Walk(value.as_list()[i], indexed(field, i), deployed, depth + 1);
    if (!value.is_map()) return;
    const auto has = [&](std::string_view key) { return !value.StringAt(key).empty(); };
    if (has("patch") || has("jsonOp") || value.StringAt("kind") == "PatchTransformer" ||
        (has("path") && value.Find("target") != nullptr))
      return AddEntry("patches", value, field.empty() ? "the patch" : field, deployed, depth);
    if (has("path") && (value.Find("sourceRef") != nullptr || has("repoURL")))
      deployed = DeployedDirectory(value);
    for (const doc::MapEntry& entry : value.as_map()) {
      constexpr std::string_view kLists[] = {"patches", "patchesJson6902", "patchesStrategicMerge",
                                             "replacements", "transformers"};
      std::string_view key = entry.key.as_string();
      const std::string inner = (field.empty() ? "" : field + ".").append(key);
      const doc::Value annotations =
          key == "commonMetadata" ? doc::MapAt(entry.value, "annotations") : entry.value;
      if (key.starts_with("common") &&
          annotations.Find("pod-policies.kyverno.io/autogen-controllers") != nullptr) {
        // This patch targets all classic policies, as only they read the autogen annotation.
        project::PatchFields all;
        all.target = doc::WithEntry(arena_, doc::Value::EmptyMap(), "group",
                                    doc::Value::String("kyverno.io"));
        AddPatch(all, inner, deployed);
      }
      if (key == "paths" && value.StringAt("kind") == "PatchStrategicMergeTransformer")
        key = "patches";
      if (entry.value.is_list() && std::ranges::count(kLists, key) != 0) {
        for (std::size_t i = 0; i < entry.value.size(); ++i)
          AddEntry(key, entry.value.as_list()[i], indexed(inner, i), deployed, depth);
      } else {
        Walk(entry.value, inner, deployed, depth + 1);
      }
    }
  }

  void AddEntry(std::string_view list, doc::Value entry, const std::string& field,
                const std::string& deployed, int depth) {
    // In `patchesStrategicMerge`, Flux takes an object and Kustomize takes text. Convert it to
    // text.
    if (list == "patchesStrategicMerge" && entry.is_map())
      entry = doc::MakeString(arena_, json::ToString(entry));
    const doc::Value owner =
        doc::WithEntry(arena_, doc::Value::EmptyMap(), list, doc::MakeList(arena_, {&entry, 1}));
    std::vector<project::PatchFields> patches = project::PatchFieldsOf(owner, directory_, arena_);
    if (list == "replacements") patches.push_back({doc::FieldAt(entry, "source"), {}});
    for (const project::PatchFields& patch : patches) {
      AddPatch(patch, field, deployed);
      // An inline patch may add further patches to a Flux Kustomization, so search its body. A
      // patch file is searched anyway, like any other input.
      if (patch.file.empty()) {
        Walk(patch.body.root, field + ".patch", "", depth + 1);
      } else {
        out_.files.insert(patch.file);
      }
    }
  }

  void AddPatch(const project::PatchFields& patch, const std::string& field,
                const std::string& deployed) {
    const bool names_itself = !patch.merges_by_target && patch.body.root.Find("kind") != nullptr;
    const bool is_classic = NamesClassicKind(names_itself ? patch.body.root : patch.target);
    if (names_itself && !is_classic) return;
    ClassicPatch found{file_, field};
    for (const input::Document& object : classic_) {
      if (patch.MaySelect(object) && (is_classic || FitsClassicObject(patch, object)) &&
          Deploys(deployed, object))
        found.targets.push_back(object);
    }
    // MaySelect also accepts names that could match after a namePrefix. Drop those if a policy has
    // exactly the target's name.
    const auto has_other_name = [&](const input::Document& one) {
      return one.name() != patch.target.StringAt("name");
    };
    if (!deployed.empty() && !std::ranges::all_of(found.targets, has_other_name))
      std::erase_if(found.targets, has_other_name);
    const auto is_unchanged = [&](const input::Document& one) {
      return SetsUnusedAction(patch, one);
    };
    if (is_classic && !names_itself && std::erase_if(found.targets, is_unchanged) != 0 &&
        found.targets.empty())
      return;
    found.needs_targets = names_itself || patch.fields.empty() ||
                          !std::ranges::all_of(patch.fields, OnlyLabelsPolicy);
    found.selects_new_kinds = !is_classic;
    if (is_classic || !found.targets.empty()) out_.patches.push_back(std::move(found));
  }

  std::span<const input::Document> classic_;
  base::Arena& arena_;
  std::string file_, directory_;  // the location of the document that is being searched
  std::map<std::string, std::optional<project::Kustomization>> kustomizations_;
  std::map<std::string, project::PathSet> deployed_;  // the files that each directory deploys
  project::PathSet resources_;                        // the resources of all kustomizations
  ClassicPatches out_;
};

std::map<std::string, std::vector<std::string>> ValuesOfFluxVariables(
    std::span<const input::Document> settings) {
  std::map<std::string, std::vector<std::string>> out;
  const auto add = [&](const doc::Value& map) {
    for (const auto& [name, value] : map.as_map()) {
      std::string text = value.is_string() ? std::string(value.as_string()) : json::ToString(value);
      std::vector<std::string>& known = out[std::string(name.as_string())];
      if (std::ranges::count(known, text) == 0) known.push_back(std::move(text));
    }
  };
  std::set<std::string_view> sources;
  for (const input::Document& document : settings) {
    const doc::Value post_build = doc::MapAt(document.root, {"spec", "postBuild"});
    add(doc::MapAt(post_build, "substitute"));
    for (const doc::Value& source : doc::Items(post_build, "substituteFrom"))
      sources.insert(source.StringAt("name"));
  }
  for (const input::Document& document : settings) {
    if (document.kind == "ConfigMap" && sources.contains(document.name()))
      add(doc::MapAt(document.root, "data"));
  }
  return out;
}

}  // namespace

bool ClassicPatch::Changes(const input::Document& policy) const {
  return std::ranges::any_of(targets, [&](const input::Document& one) {
    if (IsClassicException(one)) return RefersTo(one, policy);
    return one.source.text().data() == policy.source.text().data() && one.place == policy.place;
  });
}

ClassicPatches FindClassicPatches(std::span<const input::Document> settings,
                                  std::span<const input::Document> classic, base::Arena& arena) {
  ClassicPatchFinder finder(classic, arena);
  for (const input::Document& document : settings) finder.Add(document);
  return finder.Take();
}

std::vector<std::function<std::string(const std::string&)>> FluxSubstitutions(
    std::span<const input::Document> settings) {
  const auto variables = ValuesOfFluxVariables(settings);
  std::size_t most = 0;
  for (const auto& [name, values] : variables) most = std::max(most, values.size());
  std::vector<std::function<std::string(const std::string&)>> out;
  for (std::size_t i = 0; i <= most; ++i) {
    project::VariableScope scope;  // The last scope stays empty, so that the defaults are used.
    for (const auto& [name, values] : variables) {
      if (i < most) scope.values[name] = values[i % values.size()];
    }
    out.emplace_back([scope = std::move(scope)](const std::string& text) {
      base::Arena arena;
      const doc::Value holder =
          doc::WithEntry(arena, doc::Value::EmptyMap(), "text", doc::Value::String(text));
      return std::string(project::Substitute(holder, scope, arena).object.StringAt("text"));
    });
  }
  return out;
}

}  // namespace portcullis::convert
