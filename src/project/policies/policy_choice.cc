#include "project/policies/policy_choice.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <ranges>

#include "base/join.h"
#include "doc/edit.h"
#include "model/cel_spec.h"
#include "model/exception.h"
#include "project/policies/clusters.h"

namespace portcullis::project {
namespace {

std::string TitleOf(const input::Document& document) {
  return std::string(document.kind) + " " + std::string(document.name());
}

// Kustomize gives its namespace to cluster-wide policies too, and the API server drops it.
bool IsClusterWide(const input::Document& document) {
  const std::string_view kind = document.kind;
  return input::IsPolicyRole(document.role) && document.role != input::DocumentRole::kException &&
         kind != "Policy" && kind != "CleanupPolicy" && !kind.starts_with("Namespaced");
}

// Returns the kind, namespace and name that the document has in a cluster.
std::string KeyOf(const ChosenDocument& one) {
  const doc::Value metadata = FieldAt(one.object(), {"metadata"});
  const std::string ns(IsClusterWide(one.document) ? "" : metadata.StringAt("namespace"));
  return std::string(one.document.kind) + " " + ns + "/" + std::string(metadata.StringAt("name"));
}

// Returns true if two forms of the document `of` give the same verdicts. Helm and Flux add labels
// for each release, and only the label that ends a policy or exception decides anything.
bool JudgeAlike(const input::Document& of, const doc::Value& a, const doc::Value& b) {
  if (!input::IsPolicyRole(of.role)) return doc::DataEqual(a, b);
  base::Arena arena;
  const auto essence = [&](doc::Value object) {
    if (IsClusterWide(of))
      object = doc::RemoveAt(arena, object, doc::Path{"metadata", "namespace"}).value_or(object);
    return doc::RemoveAt(arena, object, doc::Path{"metadata", "labels"}).value_or(object);
  };
  const auto end_of = [](const doc::Value& object) {
    return FieldAt(object, {"metadata", "labels"}).StringAt(model::kTtlLabel);
  };
  return end_of(a) == end_of(b) && doc::DataEqual(essence(a), essence(b));
}

bool IsUnchanged(const ChosenDocument& one) {
  return one.plain != nullptr && JudgeAlike(one.document, one.plain->root, one.object());
}

bool AreSameVersion(const std::vector<ChosenDocument>& a, const std::vector<ChosenDocument>& b) {
  const auto by_key = [](const std::vector<ChosenDocument>& documents) {
    std::multimap<std::string, const ChosenDocument*> sorted;
    for (const ChosenDocument& one : documents) sorted.emplace(KeyOf(one), &one);
    return sorted;
  };
  return std::ranges::equal(by_key(a), by_key(b), [](const auto& x, const auto& y) {
    return JudgeAlike(x.second->document, x.second->object(), y.second->object());
  });
}

bool IsAnyPolicy(const ChosenDocument& one) {
  return input::IsPolicyRole(one.document.role) &&
         one.document.role != input::DocumentRole::kException;
}

std::string NameOfCluster(const PolicyInstallation& first) {
  const std::string repository = RepositoryOf(first.root);
  const std::string root =
      repository.empty()
          ? ShownPath(first.root)
          : std::filesystem::path(first.root).lexically_relative(repository).string();
  return first.name + " in " + root +
         (first.destination.empty() ? "" : " for " + first.destination);
}

}  // namespace

PolicyChoice::PolicyChoice(std::span<const std::string> paths, std::vector<input::Document> plain,
                           const SearchOptions& options, Graph& graph, Origins& origins,
                           PolicyReleases* releases)
    : options_(options),
      graph_(graph),
      origins_(origins),
      releases_(releases),
      scope_(paths, options.environments),
      plain_(std::move(plain)) {
  for (const input::Document& document : plain_) {
    if (input::IsPolicyRole(document.role)) known_.push_back(document);
    if (document.role == input::DocumentRole::kNativePolicy)
      data_kinds_.emplace(model::CelSpec::Of(document.root).param_kind().StringAt("kind"));
  }
  if (releases_ == nullptr || releases_->deployments().empty()) {
    chosen_ = DocumentsOf({});
    return;
  }
  named_ = NamedFilesIn(paths);
  for (const std::string& path : releases_->origins().targets.paths())
    graph_.CollectParts(path, built_parts_);
  for (const PolicyDeployment& deployment : releases_->deployments())
    replaced_.insert_range(effects_.emplace_back(EffectOf(deployment)).replaced);
  FindVersions();
  FindOmitted();
}

const std::string& PolicyChoice::FileOf(const input::Document& document) {
  const auto [known, is_new] = files_.try_emplace(document.written.bits());
  if (is_new) {
    known->second = IsRendered(document.input) ? AbsolutePath(origins_.PlaceOf(document).file)
                                               : SourcePath(document.input);
  }
  return known->second;
}

bool PolicyChoice::MattersToPolicies(std::string_view api_version, std::string_view kind) const {
  return input::IsPolicyRole(input::RoleOf(api_version, kind)) || data_kinds_.contains(kind);
}

bool PolicyChoice::Replaces(const PolicyDeployment& deployment, const input::Document& plain) {
  if (!MattersToPolicies(plain.api_version, plain.kind)) return false;
  const PolicyOrigins& policies = releases_->origins();
  if (const auto installers = policies.installers.find(std::string(plain.input));
      installers != policies.installers.end() && installers->second.contains(deployment.place))
    return true;
  const std::string& file = FileOf(plain);
  if (deployment.ignored.contains(file)) return false;
  const auto is_chart_of_file = [&](const std::string& chart) {
    return !chart.empty() && IsRendered(plain.input) && IsAtOrBelow(SourcePath(plain.input), chart);
  };
  if (std::ranges::any_of(policies.targets.charts(), is_chart_of_file))
    return is_chart_of_file(deployment.chart);
  return deployment.parts.contains(file) || deployment.parts.contains(SourcePath(plain.input));
}

// Returns true if the run takes a document with this source from the deployment's output. A release
// may also deploy other teams' files, and an exception among those must not exempt unnoticed.
bool PolicyChoice::IsTaken(const PolicyDeployment& deployment, const std::string& file) {
  if (deployment.ignored.contains(file)) return false;
  const PolicyOrigins& policies = releases_->origins();
  if (deployment.is_chart || policies.given.Contains(file) || built_parts_.contains(file))
    return true;
  // An overlay of the policies may list or generate more of them.
  const auto is_target = [&](const std::string& part) {
    return policies.targets.paths().contains(part);
  };
  return std::ranges::any_of(deployment.parts, [&](const std::string& part) {
    const Kustomization* overlay = graph_.KustomizationIn(part);
    return overlay != nullptr &&
           (overlay->file == file || std::ranges::contains(overlay->parts, file)) &&
           (overlay->is_component() || std::ranges::any_of(graph_.PartsOf(part), is_target));
  });
}

std::vector<input::InputFile> PolicyChoice::FilesToRead(const PolicyDeployment& deployment) {
  std::vector<input::InputFile> files = deployment.files;
  const InputPaths& given = releases_->origins().given;
  // Of the files that are deployed as they are written, only the plain documents' own are taken.
  std::set<std::string> plain_files;
  for (const input::Document& document : plain_) {
    if (MattersToPolicies(document.api_version, document.kind))
      plain_files.insert(FileOf(document));
  }
  std::erase_if(files, [&](const input::InputFile& file) {
    const std::string path = SourcePath(file.path);
    return !file.text && !plain_files.contains(path) &&
           !(given.Contains(path) && releases_->origins().targets.paths().contains(path));
  });
  return files;
}

PolicyChoice::Effect PolicyChoice::EffectOf(const PolicyDeployment& deployment) {
  Effect effect{&deployment};
  std::multimap<std::string, const input::Document*> by_title;
  for (const input::Document& plain : plain_) {
    if (!Replaces(deployment, plain)) continue;
    effect.replaced.insert(&plain);
    by_title.emplace(TitleOf(plain), &plain);
    if (!deployment.is_rendered) effect.documents.push_back({plain, &plain, {}, FileOf(plain)});
  }
  if (!deployment.is_rendered) return effect;
  input::DocumentStream& stream =
      streams_.emplace_back(FilesToRead(deployment), input::StreamOptions{input::kKeepAll});
  const auto matters = std::bind_front(&PolicyChoice::MattersToPolicies, this);
  for (input::Document document; stream.Next(&document, matters);) {
    if (input::IsPolicyRole(document.role)) known_.push_back(document);
    ChosenDocument one{.document = document, .file = FileOf(document)};
    // Kustomize does not tell where each object of a remote resource or a plugin comes from.
    const auto [first, last] = by_title.equal_range(TitleOf(document));
    if (IsDirectory(one.file) && first != last) one.file = FileOf(*first->second);
    if (!IsTaken(deployment, one.file)) continue;
    for (const auto& [title, plain] : std::ranges::subrange(first, last)) {
      const bool is_equal = JudgeAlike(document, plain->root, document.root);
      if (one.plain == nullptr || is_equal) one.plain = plain;
      if (!is_equal) continue;
      // The plain document has the better locations. But two texts of one name must not be mixed.
      if (plain->input != document.input) one.document = *plain;
      break;
    }
    one.deployed = releases_->AsDeployed(document, deployment);
    effect.documents.push_back(std::move(one));
  }
  // Any other output has been read as a plain file too, or Kustomize has parsed it.
  if (deployment.is_chart) problems_.append_range(stream.diagnostics());
  return effect;
}

void PolicyChoice::FindVersions() {
  std::vector<PolicyInstallation> installations;
  Cluster effects;  // for each installation
  for (const Effect& effect : effects_) {
    const PolicyDeployment& deployment = *effect.deployment;
    PolicyInstallation one{
        deployment.number, ReleaseTitle(deployment.expanded), deployment.destination, {}};
    for (const input::Document* plain : effect.replaced) {
      if (input::IsPolicyRole(plain->role)) one.sources.insert(FileOf(*plain));
    }
    if (!deployment.chart.empty()) one.sources.insert(deployment.chart);
    for (const ChosenDocument& document : effect.documents) {
      if (input::IsPolicyRole(document.document.role)) one.policies.insert(KeyOf(document));
    }
    for (const ReleaseLineage& lineage : deployment.lineages) {
      one.root = lineage.root;
      one.parents = lineage.parents;
      one.is_chosen = scope_.IsOwnRelease(lineage.defining);
      installations.push_back(one);
      effects.push_back(&effect);
    }
    if (std::ranges::all_of(deployment.lineages, [this](const ReleaseLineage& lineage) {
          return scope_.IsReleaseOfOthers(lineage.defining);
        }))
      foreign_.insert(&effect);
  }
  struct Version {
    std::vector<ChosenDocument> documents;
    std::vector<std::string> names;
    Cluster effects;
  };
  std::vector<Version> versions;
  for (const std::vector<std::size_t>& indexes : ClustersOf(installations)) {
    Cluster cluster;
    for (const std::size_t index : indexes) cluster.push_back(effects[index]);
    std::vector<ChosenDocument> documents = DocumentsOf(cluster);
    auto same = std::ranges::find_if(
        versions, [&](const Version& other) { return AreSameVersion(other.documents, documents); });
    if (same == versions.end()) same = versions.insert(same, {std::move(documents), {}, {}});
    same->names.push_back(NameOfCluster(installations[indexes.front()]));
    same->effects.append_range(cluster);
  }
  // A cluster without policies admits everything, so it needs no run.
  const auto has_policy = [](const Version& one) {
    return std::ranges::any_of(one.documents, IsAnyPolicy);
  };
  if (std::ranges::any_of(versions, has_policy)) std::erase_if(versions, std::not_fn(has_policy));
  names_ = versions | std::views::transform(&Version::names) | std::ranges::to<std::vector>();
  Version& own = versions[std::min(options_.policy_version.value_or(0), versions.size() - 1)];
  chosen_ = std::move(own.documents);
  for (const Effect& effect : effects_) {
    if (std::ranges::contains(own.effects, &effect)) cluster_.push_back(&effect);
  }
}

std::vector<ChosenDocument> PolicyChoice::DocumentsOf(const Cluster& cluster) {
  std::multimap<const input::Document*, const ChosenDocument*> deployed;  // by the plain document
  std::set<std::string> deployed_files;
  for (const Effect* effect : cluster) {
    for (const ChosenDocument& one : effect->documents) {
      if (one.document.role == input::DocumentRole::kException && foreign_.contains(effect))
        continue;
      deployed.emplace(one.plain, &one);
      deployed_files.insert(one.file);
    }
  }
  std::vector<ChosenDocument> documents;
  const auto add_deployed = [&](const input::Document* plain) {
    const auto [first, last] = deployed.equal_range(plain);
    for (const auto& [key, one] : std::ranges::subrange(first, last)) documents.push_back(*one);
  };
  for (const input::Document& plain : plain_) {
    if (!replaced_.contains(&plain) ||
        (named_.contains(FileOf(plain)) && !deployed_files.contains(FileOf(plain)))) {
      documents.push_back({plain, &plain, {}, scope_.has_other_policies() ? FileOf(plain) : ""});
    } else {
      add_deployed(&plain);
    }
  }
  add_deployed(nullptr);
  if (options_.environments.is_chosen) {
    std::erase_if(documents,
                  [this](const ChosenDocument& one) { return scope_.IsPolicyOfOthers(one.file); });
  }
  return documents;
}

void PolicyChoice::FindOmitted() {
  // A kustomization that no release deploys may add to a base that one does.
  std::map<std::string_view, const input::Document*> by_build;
  for (const Effect& effect : effects_) {
    for (const input::Document* plain : effect.replaced) {
      if (effect.deployment->is_rendered && graph_.IsBuildable(SourcePath(plain->input)))
        by_build.emplace(plain->input, &effect.deployment->expanded);
    }
  }
  const PathSet& charts = releases_->origins().targets.charts();
  for (const input::Document& plain : plain_) {
    if (!input::IsPolicyRole(plain.role) || replaced_.contains(&plain)) continue;
    const std::string& file = FileOf(plain);
    const auto holds_file = [&file](const std::string& directory) {
      return IsAtOrBelow(file, directory);
    };
    if (named_.contains(file) || origins_.PlaceOfRelease(plain.input)) continue;
    if (const auto build = by_build.find(plain.input); build != by_build.end())
      omitted_.emplace(file, build->second);
    for (const PolicyDeployment& deployment : releases_->deployments()) {
      if (deployment.ignored.contains(file) ||
          (std::ranges::any_of(deployment.directories, holds_file) &&
           std::ranges::none_of(charts, holds_file)))
        omitted_.emplace(file, &deployment.expanded);
    }
  }
}

const input::Document* PolicyChoice::ReleaseThatOmits(const input::Document& document) {
  if (omitted_.empty()) return nullptr;
  const auto found = omitted_.find(FileOf(document));
  return found == omitted_.end() ? nullptr : found->second;
}

bool PolicyChoice::IsOnlyForEnvironments(const input::Document& document) {
  return scope_.has_other_policies() && scope_.IsPolicyOfOthers(FileOf(document));
}

bool PolicyChoice::DeploysPolicies(const input::Document& document) const {
  return std::ranges::any_of(effects_, [&document](const Effect& effect) {
    const input::Document& release = effect.deployment->declared;
    return release.kind == document.kind && release.name() == document.name();
  });
}

std::string PolicyChoice::Describe(const Effect& effect) const {
  constexpr std::size_t kMostNames = 3;
  if (!effect.deployment->is_rendered)
    return "was not rendered, so its policies count as they are written";
  std::set<std::string> changed;
  for (const input::Document* plain : effect.replaced) changed.insert(TitleOf(*plain));
  for (const ChosenDocument& one : effect.documents) {
    if (IsUnchanged(one)) changed.erase(TitleOf(one.document));
  }
  for (const ChosenDocument& one : effect.documents) {
    if (!IsUnchanged(one)) changed.insert(TitleOf(one.document));
  }
  if (!changed.empty())
    return "changes " + base::JoinSome(changed | std::ranges::to<std::vector>(), kMostNames);
  // If the release is among the policy inputs, the plain documents have its changes already.
  const auto is_released = [this](const input::Document* plain) {
    return releases_->origins().released.contains(plain->input);
  };
  return effect.deployment->has_edits && std::ranges::any_of(effect.replaced, is_released)
             ? "deploys policies with values or patches of its own"
             : "";
}

base::ErrorList PolicyChoice::Notes() const {
  base::ErrorList notes;
  for (const Effect* effect : cluster_) {
    const PolicyDeployment& deployment = *effect->deployment;
    const std::string text = Describe(*effect);
    if (text.empty()) continue;
    base::Error& note = notes.emplace_back(base::ErrorCode::kUnsupported,
                                           TitleOf(deployment.expanded) + " " + text);
    note.span = origins_.PlaceOf(deployment.declared);
    if (!deployment.is_rendered) note.hint = deployment.failure;
  }
  return notes;
}

std::vector<ReleaseRenderer::Unchecked> PolicyChoice::Unchecked() const {
  std::vector<ReleaseRenderer::Unchecked> unchecked;
  if (releases_ != nullptr) unchecked = releases_->failures();
  for (const Effect* effect : cluster_) {
    for (const UncheckedReason& reason : effect->deployment->unchecked)
      unchecked.push_back({{}, reason, effect->deployment->declared});
  }
  return unchecked;
}

}  // namespace portcullis::project
