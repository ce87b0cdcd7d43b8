#include "project/repository_reader.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <system_error>
#include <utility>

#include "base/join.h"
#include "base/output_file.h"
#include "base/strings.h"
#include "go/text.h"
#include "project/coverage/chart_coverage.h"
#include "project/coverage/flux_paths.h"
#include "project/coverage/outside_releases.h"
#include "project/discovery/repeated_objects.h"
#include "project/gitops/application_sets.h"
#include "project/gitops/release_renderer.h"
#include "project/gitops/release_revisions.h"
#include "project/gitops/release_sources.h"
#include "project/gitops/release_values.h"
#include "project/graph/build.h"

namespace portcullis::project {
namespace {

// Returns true if the patches of a Flux Kustomization may point the releases that it deploys at
// other files.
bool MayRedirectChildren(const input::Document& release, std::span<const OutsideChange> changes) {
  const auto is_nested = [](const PatchedField& field) {
    return field.pointer.starts_with("/spec/patches") ||
           field.pointer.starts_with("/spec/components");
  };
  const auto redirects = [&](const PatchedField& field) {
    return is_nested(field) || field.pointer == "/spec/path" ||
           field.pointer.starts_with("/spec/source");
  };
  base::Arena arena;
  return std::ranges::any_of(changes, is_nested, &OutsideChange::field) ||
         std::ranges::any_of(PatchFieldsOf(FieldAt(release.root, {"spec"}), {}, arena),
                             [&](const PatchFields& patch) {
                               return std::ranges::any_of(patch.fields, redirects);
                             });
}

// Returns the absolute paths of the repository's git submodules that are not checked out.
std::vector<std::string> EmptySubmodulesOf(const std::string& repository) {
  std::vector<std::string> empty;
  const std::string text = FileText(repository + "/.gitmodules");
  for (const std::string_view line : base::SplitNonEmpty(text, '\n')) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos || go::TrimSpace(line.substr(0, equals)) != "path")
      continue;
    std::string name(go::TrimSpace(line.substr(equals + 1)));
    std::erase(name, '"');
    std::string path = AbsolutePath(std::filesystem::path(repository) / name);
    // Git creates the directory even for a submodule that is not checked out, so an entry without a
    // directory is stale.
    if (std::error_code error; std::filesystem::is_empty(path, error))
      empty.push_back(std::move(path));
  }
  return empty;
}

// Maps each deployed path to the releases that deploy it. A release that patches the manifests does
// not deploy them as they are written, so it is listed in `of_source` but not in `of_form`.
std::map<std::string, Deployers> DeployersByPath(GitOpsIndex& index, FluxVariables& variables) {
  base::Arena arena;
  std::vector<input::Document> releases;
  for (const GitOpsIndex::Object& object : index.Releases()) {
    input::Document release = object.document;
    if (release.kind == "HelmRelease") continue;
    std::vector<Substituted> variants = variables.VariantsByScope(release, arena);
    if (variants.empty()) variants.emplace_back().object = release.root;
    for (const Substituted& variant : variants) {
      release.root = variant.object;
      std::ranges::copy(ExpandRelease(release, index, arena), std::back_inserter(releases));
    }
  }
  std::map<std::string, Deployers> by_path;
  for (const input::Document& release : releases) {
    const auto add_to = [deployer = DeployerOf(release)](std::vector<Deployer>& list) {
      if (std::ranges::count(list, deployer) == 0) list.push_back(deployer);
    };
    const ReleasePlan plan = PlanRelease(release, index, {&variables});
    for (const ReleasePlan::Path& path : plan.paths) {
      for (const std::string& part : path.parts) {
        Deployers& deployers = by_path[part];
        deployers.are_all = true;
        add_to(deployers.of_source);
        if (!path.changes_objects()) add_to(deployers.of_form);
      }
    }
  }
  return by_path;
}

void AddAsWarnings(base::ErrorList errors, input::Diagnostics& problems) {
  for (base::Error& error : errors)
    problems.push_back({input::Severity::kWarning, std::move(error)});
}

}  // namespace

RepositoryReader::RepositoryReader(const SearchOptions& options)
    : options_(options),
      filter_(options),
      found_(graph_, options),
      index_(graph_, options),
      variables_(index_, options.flux_variables),
      repairs_(index_, found_),
      missing_paths_(index_),
      context_(graph_, found_.origins(), options) {}

std::vector<input::InputFile> RepositoryReader::Expand(std::span<const std::string> paths,
                                                       InputUse use, input::Diagnostics& problems) {
  std::vector<input::InputFile> files = FindFiles(paths, problems);
  if (use != InputUse::kLookups && (options_.gitops || options_.render)) index_.AddArguments(paths);
  InputPaths inputs;
  if (use == InputUse::kResources && (options_.gitops || options_.render)) inputs.Add(paths);
  if (options_.gitops) {
    for (const std::string& repository : inputs.Repositories())
      index_.ReadOutsideKustomizations(repository);
  }
  const std::vector<input::InputFile> written =
      options_.render ? files : std::vector<input::InputFile>();
  const FoundFiles::Sorted sorted = found_.Sort(files, use);
  bases_.insert(sorted.bases.begin(), sorted.bases.end());
  ReportMissing(sorted, problems);
  if (options_.render) {
    const bool is_complete = Render(paths, sorted, written, use, inputs, files, problems);
    if (use != InputUse::kLookups) undeployed_.AddBuilds(paths, is_complete);
    if (use == InputUse::kPolicies)
      std::ranges::transform(written, std::back_inserter(written_policy_files_),
                             &input::InputFile::path);
  } else if (options_.gitops) {
    index_.AddInputs(files);
  }
  variables_.Invalidate();
  deployers_as_written_.reset();
  if (options_.gitops && use == InputUse::kResources) {
    RecordOutsideReleases(inputs, index_, found_);
    repairs_.Invalidate();
    RecordHidden(paths, files);
    RecordEmptySubmodules(inputs);
    RecordRemoteInstallers(inputs, filter_, found_);
    RecordChangedBases(sorted, files);
    ReportRepeats(inputs, files, problems);
    ReportObstacles(problems);
  }
  for (const input::InputFile& file : files) found_.record().Expect(use, file.path);
  for (const input::Diagnostic& problem : problems) {
    if (problem.severity == input::Severity::kError)
      found_.record().Add(use, problem.error.span.file, InputState::kError);
  }
  problems.insert(problems.end(), sorted.problems.begin(), sorted.problems.end());
  return files;
}

std::vector<input::InputFile> RepositoryReader::FindFiles(std::span<const std::string> paths,
                                                          input::Diagnostics& problems) {
  std::vector<std::string> unread(paths.begin(), paths.end());
  std::erase_if(unread, [this](const std::string& path) { return earlier_pipes_.contains(path); });
  filter_.ReadIgnoredDirectories(unread);
  std::vector<input::InputFile> files = input::ExpandPaths(unread, &problems, &filter_);
  for (const auto& [path, pipe] : earlier_pipes_) {
    if (std::ranges::contains(paths, path)) files.push_back(pipe);
  }
  for (const input::InputFile& file : files) {
    if (file.spool != nullptr) pipes_.insert_or_assign(file.path, file);
  }
  return files;
}

const Kustomization* RepositoryReader::KustomizationThatOmits(std::string_view input) {
  const Kustomization* kustomization = undeployed_.OmittedBy(input);
  // An Argo CD Application can deploy a directory's files in spite of its kustomization.
  if (kustomization == nullptr || !DeployersAsWritten(input).of_source.empty()) return nullptr;
  return kustomization;
}

// Reports the files that a kustomization lists but that do not exist. A file that git ignores is
// not reported, because it may be generated before the build.
void RepositoryReader::ReportMissing(const FoundFiles::Sorted& sorted,
                                     input::Diagnostics& problems) {
  for (const auto& [directory, file] : sorted.missing) {
    if (index_.files().IsOmitted(file)) continue;
    base::Error error(base::ErrorCode::kInvalid,
                      "the kustomization lists " + ShownPath(file) + ", which does not exist");
    error.span.file = directory;
    problems.push_back({options_.validates ? input::Severity::kError : input::Severity::kWarning,
                        std::move(error)});
  }
}

// Records as unchecked the hidden files that a release deploys. The search for manifests skips
// names that begin with a dot, but Flux and Argo CD do not.
void RepositoryReader::RecordHidden(std::span<const std::string> paths,
                                    const std::vector<input::InputFile>& files) {
  for (const std::string& path : paths) {
    for (const HiddenManifest& hidden : HiddenManifestsIn(path, filter_)) {
      if (HasKustomization(hidden.parent) || index_.DeployersOf(hidden.parent).empty()) continue;
      const std::string file = AbsolutePath(hidden.file);
      const auto is_same = [&file](const input::InputFile& one) {
        return one.path.ends_with(FileNameOf(file)) && AbsolutePath(one.path) == file;
      };
      if (found_.IsReplaced(file) || std::ranges::any_of(files, is_same)) continue;
      found_.AddUncheckedRelease(
          hidden.file, InputUse::kResources,
          {Gap::kRelease,
           "hidden",
           "a release deploys this file, but a search omits hidden names; add it to the inputs",
           {FileText(file)}});
    }
  }
}

// Records an empty git submodule as unchecked if it is among the inputs or a release deploys it,
// unless it is excluded. A clone leaves submodules empty, but Flux and Argo CD may fetch them.
void RepositoryReader::RecordEmptySubmodules(const InputPaths& inputs) {
  for (const std::string& repository : inputs.Repositories()) {
    for (const std::string& path : EmptySubmodulesOf(repository)) {
      if (index_.files().IsOmitted(path) ||
          !(inputs.Contains(path) || !index_.DeployersOf(path).empty()))
        continue;
      found_.AddUncheckedRelease(
          ShownPath(path), InputUse::kResources,
          {Gap::kRelease, "submodule",
           "this submodule is not checked out; use --exclude, or: git submodule update --init"});
    }
  }
}

// Reports objects that are defined twice in the kustomizations and charts that this run did not
// build or render itself.
void RepositoryReader::ReportRepeats(const InputPaths& inputs,
                                     const std::vector<input::InputFile>& files,
                                     input::Diagnostics& problems) {
  std::vector<std::string> directories = graph_.Kustomizations();
  std::erase_if(directories, [&](const std::string& directory) {
    return found_.IsReplaced(directory) ||
           !inputs.Contains(graph_.KustomizationIn(directory)->file);
  });
  for (base::Error& error : RepeatsInKustomizations(directories, graph_, index_.files()))
    problems.push_back({options_.validates ? input::Severity::kError : input::Severity::kWarning,
                        std::move(error)});
  // The templates that have no `{{ }}` action, by chart directory.
  std::map<std::string, std::vector<input::InputFile>> charts;
  for (const input::InputFile& file : files) {
    if (file.spool != nullptr) {
      AddAsWarnings(RepeatsInPipedCharts(file), problems);
    } else if (file.from_folder && file.path.contains("templates/")) {
      const std::string path = AbsolutePath(file.path);
      const std::size_t templates = path.rfind("/templates/");
      if (index_.IsInChart(path)) charts[path.substr(0, templates)].push_back(file);
    }
  }
  for (auto& [chart, templates] : charts)
    AddAsWarnings(RepeatsInChart(std::move(templates)), problems);
}

// Warns of mistakes that keep a Flux Kustomization from applying anything, if they lie among the
// inputs.
void RepositoryReader::ReportObstacles(input::Diagnostics& problems) {
  const std::vector<GitOpsIndex::Object> releases = index_.OfKind("Kustomization");
  for (const GitOpsIndex::Object& release : releases) {
    if (!IsRelease(release.document.api_version, release.document.kind)) continue;
    for (base::Error& obstacle : ObstaclesOf(release.document, index_)) {
      const auto is_same = [&obstacle](const input::Diagnostic& known) {
        return known.error.span.ToString() == obstacle.span.ToString();
      };
      if (index_.files().inputs().Contains(SourcePath(obstacle.span.file)) &&
          std::ranges::none_of(problems, is_same))
        problems.push_back({input::Severity::kWarning, std::move(obstacle)});
    }
  }
}

// Records the Kustomize bases that were checked only as changed by an overlay. Users may also apply
// a base directly, unless the repository's releases say how it is deployed.
void RepositoryReader::RecordChangedBases(const FoundFiles::Sorted& sorted,
                                          const std::vector<input::InputFile>& files) {
  if (sorted.bases.empty()) return;
  std::set<std::string> rendered;
  for (const input::InputFile& file : files) {
    if (IsRendered(file.path)) rendered.insert(SourcePath(file.path));
  }
  for (const std::string& base : sorted.bases) {
    if (!found_.IsAccountedFor(base) && !rendered.contains(base) &&
        index_.DeployersOf(base).empty())
      found_.AddChangedBase(ShownPath(base));
  }
}

bool RepositoryReader::Render(std::span<const std::string> paths, const FoundFiles::Sorted& sorted,
                              std::span<const input::InputFile> written, InputUse use,
                              const InputPaths& inputs, std::vector<input::InputFile>& files,
                              input::Diagnostics& problems) {
  if (use == InputUse::kPolicies) policy_releases_.emplace_back(index_, context_);
  if (files.empty() && sorted.kustomizations.empty() && sorted.charts.empty()) return true;
  ReleaseRenderer::Output output = ReleaseRenderer(options_, index_, variables_, context_, use)
                                       .Run(std::move(files), written, sorted);
  if (use == InputUse::kPolicies)
    policy_releases_.back().Render(paths, written, sorted, output, problems);
  if (use == InputUse::kResources) {
    RecordOtherValues(output, inputs, index_, found_, repairs_);
    for (std::vector<input::InputFile>& installation : output.installations)
      AddAsWarnings(RepeatsInChart(std::move(installation)), problems);
  }
  for (const std::string& file : output.unrendered_policies)
    unrendered_policies_.push_back(ShownPath(JoinPath(AbsolutePath("."), file)));
  files = std::move(output.files);
  for (const std::string& path : output.replaced)
    found_.record().Add(use, path, InputState::kSkipped,
                        "replaced by what Flux or Argo CD deploys");
  const bool is_complete =
      output.errors.empty() && std::ranges::none_of(output.unchecked, [](const auto& one) {
        return one.reason.error.has_value();
      });
  for (base::Error& error : output.errors) ReportFailedBuild(std::move(error), use, problems);
  for (const ReleaseRenderer::Unchecked& one : output.unchecked)
    RecordUnrendered(one, use, problems);
  if (use != InputUse::kPolicies) return is_complete;
  for (const std::string& chart : output.empty_charts) {
    base::Error empty(base::ErrorCode::kNotFound, "the chart renders no objects with these values");
    empty.span.file = chart;
    problems.push_back({input::Severity::kWarning, std::move(empty)});
  }
  return is_complete;
}

// Reports a failed build as an error, or only as unchecked if it is in a Rancher Fleet bundle:
// Fleet adds a chart's output and other values that the build may need. A missing tool or a failed
// download is always an error.
void RepositoryReader::ReportFailedBuild(base::Error error, InputUse use,
                                         input::Diagnostics& problems) {
  if (found_.IsInFleetBundle(error.span.file) && error.code != base::ErrorCode::kNotFound &&
      error.code != base::ErrorCode::kIo && error.code != base::ErrorCode::kInternal) {
    RecordUnrendered({error.span.file, {Gap::kRelease, "unrendered", error.message}}, use,
                     problems);
  } else {
    problems.push_back({input::Severity::kError, std::move(error)});
  }
}

void RepositoryReader::RecordUnrendered(const ReleaseRenderer::Unchecked& unchecked, InputUse use,
                                        input::Diagnostics& problems) {
  const auto& [source, reason, release] = unchecked;
  if (reason.error && (use != InputUse::kResources || found_.IsInFleetBundle(source))) {
    ReportFailedBuild(*reason.error, use, problems);
  } else if (reason.error) {
    if (found_.AddFailedRelease(release, reason)) return;
    // No baseline accepts the error code set here. A baseline entry for the source alone would not
    // cover the release's values.
    problems.push_back({input::Severity::kError, *reason.error});
    problems.back().error.code = base::ErrorCode::kUnsupported;
  } else if (use == InputUse::kPolicies &&
             (reason.gap != Gap::kRelease || reason.code.starts_with("unrendered"))) {
    // This is an error, because policies that are not loaded would let every object pass.
    problems.push_back({input::Severity::kError, base::OutputError(source, reason.text)});
  } else if (release.kind.empty()) {
    found_.AddUncheckedRelease(source, use, reason);
  } else {
    found_.AddUncheckedRelease(release, use, {reason});
  }
}

bool RepositoryReader::AcceptsUnreadableOutput(const base::Error& error) {
  const auto installers = context_.installers.find(error.span.file);
  if (installers == context_.installers.end()) return false;
  return std::ranges::all_of(installers->second, [&](const RenderContext::Installer& one) {
    UncheckedReason reason{.gap = Gap::kRelease,
                           .code = "unreadable",
                           .text = "its chart renders a document that is no Kubernetes object",
                           .unbuilt = one.local_chart,
                           .error = error};
    ValuesOf(one.expanded, index_, variables_).AddTo(reason);
    if (one.expanded.kind != one.declared.kind) NameApplication(one.expanded, reason);
    return found_.AddFailedRelease(one.declared, reason);
  });
}

base::ErrorList RepositoryReader::Notes(bool lists) const {
  constexpr std::size_t kMostNames = 3;
  base::ErrorList notes = found_.Notes(lists);
  const std::vector<std::string> forks(index_.forks().begin(), index_.forks().end());
  if (!forks.empty()) {
    notes.emplace_back(
        base::ErrorCode::kUnsupported,
        "this checkout stands in for a repository of the same name and another owner: " +
            base::JoinSome(forks, kMostNames));
  }
  return notes;
}

std::vector<Substituted> RepositoryReader::Variants(const input::Document& document,
                                                    base::Arena& arena) {
  if (!options_.gitops || !HasVariables(document, arena)) return {};
  dependent_.emplace(document.input);
  return variables_.Variants(document, arena);
}

base::ErrorList RepositoryReader::FluxRefusalsOf(const input::Document& document,
                                                 base::Arena& arena) {
  const bool has_post_build =
      document.kind == "Kustomization" && FieldAt(document.root, {"spec", "postBuild"}).is_map();
  if (!options_.gitops || document.role == input::DocumentRole::kToolConfig ||
      (!has_post_build && !HasVariables(document, arena)))
    return {};
  dependent_.emplace(document.input);
  base::ErrorList warnings = variables_.RefusedNamesOf(document);
  // An overlay that the run has not applied may replace the field, or disable the substitution.
  const auto may_change = [&](doc::Path path, bool is_missing) {
    return !repairs_.Find(document, {std::move(path), is_missing}).empty();
  };
  const std::string mark(kSubstituteMark);
  for (RefusedField& field : variables_.RefusedFieldsOf(document)) {
    if (may_change(field.path, false) || may_change({"metadata", "annotations", mark}, true) ||
        may_change({"metadata", "labels", mark}, true))
      continue;
    warnings.push_back(std::move(field.warning));
  }
  return warnings;
}

Deployers RepositoryReader::DeployersAsWritten(std::string_view input) {
  if (!deployers_as_written_) deployers_as_written_ = DeployersByPath(index_, variables_);
  if (deployers_as_written_->empty()) return {};
  const auto found = deployers_as_written_->find(SourcePath(input));
  return found == deployers_as_written_->end() ? Deployers() : found->second;
}

Deployers RepositoryReader::DeployersOf(const input::Document& document,
                                        const Substituted& variant) {
  const auto built = context_.deployers.find(document.input);
  if (built == context_.deployers.end()) {
    return variant.deployers.of_form.empty() && options_.gitops ? DeployersAsWritten(document.input)
                                                                : variant.deployers;
  }
  if (variant.deployers.of_form.empty()) return built->second;
  return {variant.deployers.of_form, built->second.of_source};
}

std::string RepositoryReader::RepairerOf(const input::Document& document,
                                         const InvalidField& field) {
  dependent_.emplace(document.input);
  // If an invalid object causes only a warning, nothing that could correct a field with a
  // `${variable}` is looked for. It is enough that the release that sets the variable is reported
  // as unchecked.
  const doc::Value* value = doc::Lookup(document.root, field.path);
  const bool fails = options_.validates || options_.fails_invalid;
  if (!fails && value != nullptr && value->is_string() && value->as_string().contains("${"))
    return {};
  return options_.gitops ? repairs_.Find(document, field) : std::string();
}

std::vector<MissingPath> RepositoryReader::MissingPathsOf(const input::Document& document) {
  const bool has_paths =
      IsRelease(document.api_version, document.kind) || document.kind == "HelmChart";
  if (!options_.gitops || !has_paths) return {};
  dependent_.emplace(document.input);
  std::vector<MissingPath> missing = missing_paths_.Of(document);
  std::erase_if(missing, [&](const MissingPath& one) {
    return !repairs_.Find(document, {one.field}).empty();
  });
  return missing;
}

bool RepositoryReader::IsAppliedServerSide(const input::Document& document) {
  dependent_.emplace(document.input);
  const auto has_option = [](const GitOpsIndex::Object* release) {
    const doc::Value policy = FieldAt(release->document.root, {"spec", "syncPolicy"});
    return std::ranges::any_of(doc::Items(policy, "syncOptions"), [](const doc::Value& option) {
      return option.is_string() && option.as_string() == "ServerSideApply=true";
    });
  };
  return IsDeployedByFlux(document.input) ||
         (options_.gitops &&
          std::ranges::any_of(index_.DeployersOf(SourcePath(document.input)), has_option));
}

bool RepositoryReader::GetsNoNamespace(const input::Document& document) {
  if (!document.namespace_name().empty()) return false;
  dependent_.emplace(document.input);
  return IsDeployedByFlux(document.input) &&
         RepairerOf(document, {doc::Path{"metadata", "namespace"}, /*is_missing=*/true}).empty();
}

// Returns every reason why the release is not fully checked, so that a reason that a baseline
// accepts cannot hide another.
std::vector<UncheckedReason> RepositoryReader::WhyUnchecked(const input::Document& release) {
  std::vector<UncheckedReason> reasons;
  base::Arena arena;
  // Patches by other releases are ignored here, because the patching release is itself recorded as
  // unchecked.
  const std::vector<OutsideChange> changes = index_.ChangesTo(release);
  const auto change = std::ranges::find(changes, false, &OutsideChange::is_by_release);
  const std::string patched_by = change == changes.end() ? "" : change->file;
  for (const input::Document& one : ExpandRelease(release, index_, arena)) {
    for (UncheckedReason& reason : WhyUnchecked(one, patched_by)) {
      if (one.kind != release.kind) NameApplication(one, reason);
      reasons.push_back(std::move(reason));
    }
  }
  return reasons;
}

std::vector<UncheckedReason> RepositoryReader::WhyUnchecked(const input::Document& release,
                                                            const std::string& patched_by) {
  const ReleasePlan plan = PlanRelease(release, index_, {&variables_});
  std::vector<UncheckedReason> reasons;
  const auto add = [&](const std::string& code, const std::string& text) {
    reasons.push_back({Gap::kRelease, code, text});
  };
  if (!options_.render && std::ranges::any_of(plan.paths, &ReleasePlan::Path::changes_objects))
    add("edits", "it patches its manifests or sets their namespace; use --render");
  if (!options_.render && !plan.charts.empty())
    add("local-chart", "its chart is local; use --render");
  std::ranges::copy(plan.unchecked, std::back_inserter(reasons));
  if (!patched_by.empty() &&
      (plan.remote_charts.empty() || !plan.paths.empty() || !plan.charts.empty())) {
    add("patched",
        "it is patched by " + ShownPath(patched_by) +
            ", which was not applied; add that directory to the resources and use --render");
  }
  for (const ReleasePlan::Path& path : plan.paths) {
    // A path that the release changes, or that is a Kustomize base, is built as a whole.
    if (path.changes_objects() || bases_.contains(path.source)) continue;
    const std::filesystem::path part = FirstUncheckedPart(path.source, index_, found_);
    if (part.empty()) continue;
    add("part:" + part.lexically_relative(path.source).string(),
        "it also deploys " + ShownPath(part) +
            (found_.IsReplaced(part) ? ", which was only checked as part of an overlay"
                                     : ", which is not among the inputs"));
  }
  std::ranges::move(WhyOtherRevision(release, index_), std::back_inserter(reasons));
  std::ranges::copy(plan.remote_charts, std::back_inserter(reasons));
  const bool is_rendered = options_.render && !(plan.charts.empty() && plan.paths.empty());
  // A Flux Kustomization has no values files.
  if (reasons.empty() && release.kind == "Kustomization") return reasons;
  const ReleaseValues values = ValuesOf(release, index_, variables_);
  found_.AddUsedValues(values.files);
  for (UncheckedReason& reason : reasons) {
    if (reason.gap != Gap::kRemoteChart && reason.gap != Gap::kRelease) continue;
    if (reason.gap == Gap::kRemoteChart || !is_rendered) {
      values.AddTo(reason);
    } else if (release.kind == "Application") {
      // A rendered Flux release has been checked with its values. An Application may have a plugin,
      // or another source that was not rendered.
      values.AddTo(reason);
      reason.old.unread.emplace();
    }
  }
  return reasons;
}

bool RepositoryReader::NoteUncheckedRelease(const input::Document& document, InputUse use,
                                            const ChangedFiles* changed) {
  if (!options_.gitops || !IsRelease(document.api_version, document.kind)) return false;
  dependent_.emplace(document.input);
  if (changed != nullptr && !MayRedirectChildren(document, index_.ChangesTo(document))) {
    std::set<std::string> parts = ValuesOf(document, index_, variables_).files;
    for (const ReleaseSource& source : SourcesOf(document, index_.ChangesTo(document), {}, index_))
      graph_.CollectParts(source.path, parts);
    if (std::ranges::none_of(parts,
                             [&](const std::string& part) { return changed->Contains(part); }))
      return false;
  }
  const std::vector<UncheckedReason> reasons = WhyUnchecked(document);
  if (!reasons.empty()) found_.AddUncheckedRelease(document, use, reasons);
  return !reasons.empty();
}

}  // namespace portcullis::project
