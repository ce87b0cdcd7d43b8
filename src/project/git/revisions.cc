#include "project/git/revisions.h"

#include <algorithm>
#include <set>
#include <vector>

#include "input/files.h"
#include "json/json.h"
#include "project/files/search.h"
#include "project/system/process.h"

namespace portcullis::project {

base::Result<std::string> RepositoryWith(const std::string& folder) {
  std::string repository = RepositoryOf(folder);
  if (!repository.empty()) return repository;
  return base::Error(base::ErrorCode::kNotFound,
                     AbsolutePath(folder) + " is not in a git repository");
}

// The commit of a name. A name that begins with a dash would be an option of git.
base::Result<std::string> CommitOf(const std::string& revision, const std::string& repository) {
  auto commit = RunGit(
      repository, {"rev-parse", "--verify", "--quiet", "--end-of-options", revision + "^{commit}"});
  if (commit.ok()) return commit->substr(0, commit->find('\n'));
  if (commit.error().code == base::ErrorCode::kNotFound) return commit.TakeError();
  // CI systems check out a commit, and have branches only as `origin/main`.
  const std::string branches =
      RunGit(repository,
             {"for-each-ref", "--format=%(objectname) %(refname:lstrip=3)", "refs/remotes"})
          .value_or("");
  std::set<std::string> commits;
  for (const std::string_view line : Split(branches, '\n')) {
    const std::size_t space = line.find(' ');
    if (line.substr(space + 1) == revision) commits.emplace(line.substr(0, space));
  }
  if (commits.size() == 1) return *commits.begin();
  base::Error error(base::ErrorCode::kNotFound, "unknown git revision \"" + revision + "\"");
  error.hint = commits.empty()
                   ? "in a shallow clone, fetch it first"
                   : "several remotes have that branch; name one, as REMOTE/" + revision;
  return error;
}

namespace {

// The target of a pull request, or else the branch that is built: CI systems detach HEAD.
constexpr const char* kBranchVariables[] = {"GITHUB_BASE_REF",
                                            "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",
                                            "CI_COMMIT_BRANCH",
                                            "CI_COMMIT_TARGET_BRANCH",
                                            "SYSTEM_PULLREQUEST_TARGETBRANCH",
                                            "BUILD_SOURCEBRANCH",
                                            "BITBUCKET_PR_DESTINATION_BRANCH",
                                            "BUILDKITE_PULL_REQUEST_BASE_BRANCH",
                                            "CHANGE_TARGET"};

std::string ShortRevision(std::string_view name) {
  for (const std::string_view prefix : {"refs/heads/", "refs/tags/"}) {
    if (name.starts_with(prefix)) return std::string(name.substr(prefix.size()));
  }
  constexpr std::string_view kRemotes = "refs/remotes/";
  if (name.starts_with(kRemotes)) name.remove_prefix(name.find('/', kRemotes.size()) + 1);
  return std::string(name);
}

// Empty if git fails, as it does before the first commit.
std::vector<std::string> RevisionsFromGit(const std::string& repository,
                                          std::vector<std::string> words) {
  if (repository.empty()) return {};
  const std::string output = RunGit(repository, std::move(words)).value_or("");
  std::vector<std::string> names;
  for (const std::string_view name : Split(output, '\n')) names.push_back(ShortRevision(name));
  return names;
}

std::vector<std::string> DefaultBranchesOf(const std::string& repository) {
  std::vector<std::string> names =
      RevisionsFromGit(repository, {"for-each-ref", "--format=%(symref)", "refs/remotes/*/HEAD"});
  names.push_back(EnvironmentValue("CI_DEFAULT_BRANCH"));
  if (const std::string file = EnvironmentValue("GITHUB_EVENT_PATH"); !file.empty()) {
    base::Arena arena;
    const std::string text = FileText(file);
    const doc::Value event = json::Parse(text, arena).value_or(doc::Value::Null());
    if (const doc::Value* about = doc::LookupKeys(event, {"repository"}))
      names.emplace_back(about->StringAt("default_branch"));
  }
  std::erase(names, "");
  if (names.empty()) return {"main", "master"};
  return names;
}

}  // namespace

base::Result<ChangedFiles> ChangedFiles::Since(const std::string& revision,
                                               const std::string& folder) {
  PC_ASSIGN(const std::string repository, RepositoryWith(folder));
  PC_ASSIGN(std::string commit, CommitOf(revision, repository));
  // Histories without a common commit are compared as they are.
  for (const std::string& base : RevisionsFromGit(repository, {"merge-base", commit, "HEAD"}))
    commit = base;
  ChangedFiles out;
  out.repository_ = repository;
  out.commit_ = commit;
  const auto diff = [&](const char* filter) {
    return PathsFromGit(
        repository, {"diff", "--name-only", "--no-renames", "--no-ext-diff", filter, "-z", commit});
  };
  PC_ASSIGN(out.old_files_, diff("--diff-filter=MD"));
  PC_ASSIGN(out.files_, diff("--diff-filter=AMDTU"));
  PC_ASSIGN(PathSet created,
            PathsFromGit(repository, {"ls-files", "--others", "--exclude-standard", "-z"}));
  out.files_.merge(created);
  return out;
}

std::vector<ChangedFiles::OldFile> ChangedFiles::Before(
    const std::vector<std::string>& paths) const {
  std::vector<OldFile> out;
  for (const std::string& old : old_files_) {
    const std::string name = old.substr(repository_.size() + 1);
    const std::string file = AbsolutePath(old);
    const auto holds = [&](const auto& path) { return HasAtOrBelow({file}, AbsolutePath(path)); };
    if (std::ranges::none_of(paths, holds) || !input::HasManifestExtension(name)) continue;
    auto text = RunGit(repository_, {"show", commit_ + ":" + name});
    if (text.ok()) out.push_back({file, std::move(text).value()});
  }
  return out;
}

bool ChangedFiles::Contains(const std::string& path) const {
  return HasAtOrBelow(files_, AbsolutePath(path));
}

WorkingTree::WorkingTree(const std::string& repository) {
  for (const std::vector<std::string>& names :
       {DefaultBranchesOf(repository), RevisionsFromGit(repository, {"symbolic-ref", "-q", "HEAD"}),
        RevisionsFromGit(repository, {"for-each-ref", "--points-at=HEAD", "--format=%(refname)"})})
    names_.insert(names.begin(), names.end());
  for (const char* variable : kBranchVariables)
    names_.insert(ShortRevision(EnvironmentValue(variable)));
  for (const std::string& commit : RevisionsFromGit(repository, {"rev-parse", "--verify", "HEAD"}))
    commit_ = commit;
}

bool WorkingTree::StandsFor(std::string_view revision) const {
  constexpr std::size_t kFewestDigits = 7;
  return revision == "HEAD" || names_.contains(ShortRevision(revision)) ||
         (revision.size() >= kFewestDigits && commit_.starts_with(revision));
}

}  // namespace portcullis::project
