// Works out which options and files the old and the new side of `portcullis diff` use. For --since
// and for REVISION:PATH arguments, it checks out the Git revision and points the paths into it.

#include "cli/diff/diff_inputs.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>
#include <utility>

#include "base/output_file.h"
#include "cli/args/settings.h"
#include "go/time.h"
#include "input/oci_inputs.h"
#include "pipeline/inputs/valid_crds.h"
#include "project/findings/verdicts.h"
#include "project/render/build_cache.h"
#include "project/render/changed_dependencies.h"
#include "report/output.h"
#include "report/results.h"

namespace portcullis::cli {
namespace {

// Prints the error and returns false.
bool RefuseDiff(const base::Error& error) {
  report::PrintText(
      report::DiagnosticText(report::Printable({input::Severity::kError, error}), false), stderr);
  return false;
}

// Returns true for standard input or a named pipe, which only one side could read.
bool IsReadOnce(const std::string& path) {
  std::error_code error;
  return path == "-" || std::filesystem::is_fifo(path, error);
}

base::Error SharedPipeError(const std::string& path) {
  return {base::ErrorCode::kInvalid,
          "both sides read " + path + ": pass a file, not a pipe or standard input"};
}

// Returns the path of a file of the checkout or of the working tree, relative to their roots.
std::string PathInRepository(const project::Checkout& checkout, const std::string& file) {
  std::error_code ignored;
  return project::PathBelow(std::filesystem::absolute(file, ignored).native(),
                            {checkout.root(), checkout.repository()});
}

// Returns options that exclude the same paths in the checkout as `search` does in the working tree.
base::Result<project::SearchOptions> SearchInCheckout(project::SearchOptions search,
                                                      const project::Checkout& checkout) {
  const std::string folder = project::AbsolutePath(search.exclude_folder);
  for (std::string& pattern : search.excludes) {
    if (pattern.starts_with(folder + "/")) pattern.erase(0, folder.size());
  }
  PC_ASSIGN(search.exclude_folder, checkout.PathOf(folder));
  project::EnvironmentPaths& environments = search.environments;
  for (std::vector<std::string>* paths :
       {&environments.own_resources, &environments.other_resources, &environments.other_policies}) {
    for (std::string& path : *paths) {
      PC_ASSIGN(path, checkout.PathOf(path));
    }
  }
  return search;
}

// Replaces each Git URL in `paths` with the clone that this run has already made, and fails for any
// other URL. An old portcullis.yaml must not be able to choose a server to which this run sends its
// credentials. Bundles are downloaded, because a registry gets only its own login, and the parser
// has already required --registry for them.
base::Result<void> LocateUrls(std::vector<std::string>& paths, const Args& current) {
  for (std::string& path : paths) {
    if (input::IsOciUrl(path)) {
      PC_ASSIGN(path, current.bundles->Fetch(path));
    }
    if (!project::IsGitUrl(path)) continue;
    const auto clone = current.clones_by_url.find(path);
    if (clone == current.clones_by_url.end()) {
      base::Error error(base::ErrorCode::kUnsupported,
                        "the configuration at " + current.diff.since +
                            " names a git URL that this run does not download");
      error.hint = "to compare two URLs, pass both instead of --since: portcullis diff OLD NEW";
      return error;
    }
    path = clone->second;
  }
  return {};
}

}  // namespace

bool DiffInputs::Open(const Args& args) {
  if (args.diff.since.empty()) {
    if (!CheckInputs(args)) return false;
    if (args.policies.size() != 2) {
      return RefuseDiff(
          {base::ErrorCode::kInvalid,
           "diff needs two sets of policies: pass two files or directories, or --since"});
    }
    before_.emplace_back(args).policies = {args.policies.front()};
    after_.emplace_back(args).policies = {args.policies.back()};
  } else if (!ReadEnvironments(args)) {
    return false;
  }
  // The old and the new policies see the same time, unless --old-now is given.
  const std::string now =
      args.now.empty() ? go::FormatRfc3339({RunTime(args) / 1'000'000'000, 0}) : args.now;
  for (Args& side : before_) side.now = args.diff.old_now.empty() ? now : args.diff.old_now;
  for (Args& side : after_) side.now = now;
  const auto crds = std::make_shared<pipeline::ValidCrds>();
  const auto builds = std::make_shared<project::SharedBuilds>();
  for (std::vector<Args>* sides : {&before_, &after_}) {
    for (Args& side : *sides) {
      side.valid_crds = crds;
      side.search.shared_builds = builds;
      // The objects of a cluster are read once, so they are compared for only one version.
      if (!args.scan.enabled) side.search.policy_version = 0;
    }
  }
  const auto located = LocateFiles(args);
  return located.ok() || RefuseDiff(located.error());
}

bool DiffInputs::ReadEnvironments(const Args& args) {
  if (IsReadOnce(args.config_file)) return RefuseDiff(SharedPipeError(args.config_file));
  const auto checkout = CheckoutOf(args.diff.since);
  if (!checkout.ok()) return RefuseDiff(checkout.error());
  since_ = *checkout;
  auto changed = project::ChangedFiles::From(since_->commit(), since_->repository());
  if (!changed.ok()) return RefuseDiff(changed.error());
  changed_ = std::move(changed).value();
  const project::PathSet withheld = project::FilesOfChangedDependencies(*since_, *changed_);
  if (const auto added = since_->AddUnversionedFiles(withheld); !added.ok())
    return RefuseDiff(added.error());
  const std::optional<Args> old = args.diff.parse_at_revision(*since_);
  if (!old) return false;
  settings_ = CompareSettings(args, old->config_file, *since_);
  before_ = old->environments.empty() ? std::vector{*old} : old->environments;
  after_ = args.environments.empty() ? std::vector{args} : args.environments;
  for (std::vector<Args>* sides : {&before_, &after_}) {
    for (Args& side : *sides) {
      side.strict = args.diff.of_apply->strict;
      side.apply.fail_on = settings_.of_apply.fail_on;
      if (!NeedsSchemas(side)) side.apply.schemas.clear();  // avoid downloading unused schemas
    }
  }
  // A change may add the first manifests to the configuration, or remove the last.
  const auto has_manifests = [](const Args& side) { return !side.resources.empty(); };
  if (std::ranges::none_of(before_, has_manifests) && std::ranges::none_of(after_, has_manifests))
    return CheckInputs(args);
  return std::ranges::all_of(
      after_, [&](const Args& side) { return !has_manifests(side) || CheckInputs(side); });
}

base::Result<void> DiffInputs::LocateFiles(const Args& args) {
  for (Args& side : before_) {
    for (std::vector<std::string>* paths : ClonablePathsOf(side)) PC_TRY(LocateUrls(*paths, args));
    if (!args.diff.old_resources.empty()) side.resources = args.diff.old_resources;
  }
  for (std::vector<Args>* sides : {&before_, &after_}) {
    for (Args& side : *sides) {
      for (auto* paths : {&side.policies, &side.resources, &side.exceptions})
        PC_TRY(ResolveRevisionPaths(*paths));
      if (since_ != nullptr) PC_TRY(SelectFiles(side, /*is_old=*/sides == &before_));
    }
  }
  return RefuseSharedPipes();
}

base::Result<const project::Checkout*> DiffInputs::CheckoutOf(const std::string& revision) {
  const auto [known, is_new] = checkouts_.try_emplace(revision);
  if (is_new) PC_TRY(known->second.Open(revision, "."));
  return &std::as_const(known->second);
}

base::Result<void> DiffInputs::ResolveRevisionPaths(std::vector<std::string>& paths) {
  for (std::string& path : paths) {
    const std::size_t colon = path.find(':');
    if (colon == std::string::npos || project::Exists(path) ||
        (since_ != nullptr && project::Exists(since_->PathOf(path).value_or(""))))
      continue;
    PC_ASSIGN(const project::Checkout* checkout, CheckoutOf(path.substr(0, colon)));
    const std::string name = path.substr(colon + 1);
    PC_ASSIGN(path, checkout->PathOf(name));
    if (!project::IsAtOrBelow(path, checkout->root())) {
      return base::Error(base::ErrorCode::kNotFound,
                         name + " is not in the repository " + checkout->repository());
    }
  }
  return {};
}

base::Result<void> DiffInputs::SelectFiles(Args& side, bool is_old) const {
  const project::SearchOptions new_search = side.search;
  PC_ASSIGN(const project::SearchOptions old_search, SearchInCheckout(new_search, *since_));
  // Clears `path` if only the other side has files there. A path that neither side has is kept, so
  // that reading it reports an error.
  const auto select = [&](std::string& path) -> base::Result<void> {
    if (path.empty() || IsReadOnce(path) || input::IsOciUrl(path)) return {};
    PC_ASSIGN(const std::string old_path, since_->PathOf(path));
    const auto has_files = [&](bool in_revision) {
      return in_revision ? !project::NamesNoFile(old_path, old_search)
                         : !project::NamesNoFile(path, new_search);
    };
    // Git does not store an empty directory, such as one whose last exception is gone.
    if (!has_files(is_old) &&
        (has_files(!is_old) || (is_old && project::EmptyDirectoryOf(path, new_search)))) {
      path.clear();
    } else if (is_old) {
      path = old_path;
    }
    return {};
  };
  // Policies that are missing on this side are not replaced by the Pod Security Standards.
  if (!side.policies.empty()) side.evaluation.assumes_pss = false;
  if (is_old) side.search = old_search;
  for (const Settings::Input& input : side.settings->inputs()) {
    if (input.origin == Origin::kThisRun) continue;
    const pipeline::PathMember member = input.member(side);
    if (const auto* path = std::get_if<std::string*>(&member)) {
      PC_TRY(select(**path));
      continue;
    }
    std::vector<std::string>& paths = *std::get<std::vector<std::string>*>(member);
    for (std::string& path : std::exchange(paths, {})) {
      // A path that the user left empty is kept, so that reading it reports an error.
      const bool is_blank = path.empty();
      PC_TRY(select(path));
      if (is_blank || !path.empty()) paths.push_back(std::move(path));
    }
  }
  return {};
}

base::Result<void> DiffInputs::RefuseSharedPipes() const {
  const std::vector<std::string> others = pipeline::InputPathsOf(after_.front());
  for (const std::string& path : pipeline::InputPathsOf(before_.front())) {
    if (IsReadOnce(path) && path != after_.front().config_file &&
        std::ranges::count(others, path) != 0)
      return SharedPipeError(path);
  }
  return {};
}

std::string DiffInputs::Shown(std::string text) const {
  for (const auto& [revision, checkout] : checkouts_) text = checkout.Shown(std::move(text));
  return text;
}

std::string DiffInputs::CommonName(const Args& side, const std::string& file) const {
  if (since_ == nullptr || !side.diff.old_resources.empty())
    return project::PathBelow(file, side.resources);
  return PathInRepository(*since_, file);
}

std::string DiffInputs::CommonPolicyName(const Args& side, const std::string& file) const {
  return since_ == nullptr ? project::PathBelow(file, side.policies)
                           : PathInRepository(*since_, file);
}

base::ErrorList DiffInputs::MissingParts() const {
  base::ErrorList warnings;
  if (since_ == nullptr) return warnings;
  for (const std::string& submodule : since_->missing_submodules()) {
    warnings.push_back(
        base::OutputError(project::ShownPath(submodule),
                          "this submodule has changed, but its old commit is not available; unless "
                          "it was removed, check it out and run `git fetch` in it"));
  }
  return warnings;
}

}  // namespace portcullis::cli
