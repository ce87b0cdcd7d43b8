#include "project/git/revisions.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <vector>

#include "base/output_file.h"
#include "base/strings.h"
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
  // If this fails too, Git refuses the repository, as it does one of another user.
  PC_ASSIGN(const std::string branches,
            RunGit(repository,
                   {"for-each-ref", "--format=%(objectname) %(refname:lstrip=3)", "refs/remotes"}));
  std::set<std::string> commits;
  for (const std::string_view line : base::SplitNonEmpty(branches, '\n')) {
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

constexpr std::string_view kGitlinkMode = "160000";

// The absolute paths of the links through which `path` leads, also those in their targets.
std::vector<std::string> LinksOnTheWay(const std::string& path) {
  constexpr std::size_t kMostLinks = 40;  // the system gives up there too
  std::vector<std::string> links;
  std::error_code error;
  std::vector<std::string> ways = {std::filesystem::absolute(path, error)};
  if (ways.front() == AbsolutePath(path)) return links;
  for (std::size_t next = 0; next < ways.size() && links.size() < kMostLinks; ++next) {
    std::string directory = "/";
    for (const std::filesystem::path& step : std::filesystem::path(ways[next]).relative_path()) {
      const std::string entry = JoinPath(directory, step.native());
      if (IsLink(entry) && std::ranges::count(links, entry) == 0) {
        links.push_back(entry);
        ways.push_back(directory / std::filesystem::read_symlink(entry, error));
      }
      directory = AbsolutePath(entry);
    }
  }
  return links;
}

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
  for (const std::string_view name : base::SplitNonEmpty(output, '\n'))
    names.push_back(ShortRevision(name));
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
  return From(commit, repository);
}

base::Result<ChangedFiles> ChangedFiles::From(const std::string& commit,
                                              const std::string& repository) {
  ChangedFiles out;
  out.repository_ = repository;
  PC_TRY(out.AddRepository(repository, commit));
  return out;
}

base::Result<std::map<std::string, std::string>> ChangedFiles::AddTracked(
    const std::string& repository) {
  PC_ASSIGN(const std::string index, RunGit(repository, {"ls-files", "-v", "--stage", "-z"}));
  std::map<std::string, std::string> submodules;
  // An entry is `TAG MODE OBJECT STAGE`, a tab, and the path.
  for (const std::string_view entry : base::SplitNonEmpty(index, '\0')) {
    const std::size_t tab = entry.find('\t');
    const std::vector<std::string_view> words = base::SplitNonEmpty(entry.substr(0, tab), ' ');
    if (words.size() < 3) continue;
    std::string path = repository + "/" + std::string(entry.substr(tab + 1));
    if (words[1] == kGitlinkMode) {
      submodules.emplace(std::move(path), words[2]);
    } else if (words[0] == "H") {  // with another tag, Git does not look at the file
      tracked_.insert(std::move(path));
    }
  }
  return submodules;
}

base::Result<void> ChangedFiles::AddRepository(const std::string& repository,
                                               const std::string& commit) {
  PC_ASSIGN(auto submodules, AddTracked(repository));
  // `dirty` overrides a setting that hides a moved submodule. Its files are compared below.
  PC_ASSIGN(const std::string changes,
            RunGit(repository, {"diff", "--raw", "--no-abbrev", "--no-renames", "--no-ext-diff",
                                "--ignore-submodules=dirty", "-z", commit, "--"}));
  // A change is `:OLD-MODE NEW-MODE OLD-OBJECT NEW-OBJECT STATUS`, and then the path.
  const std::vector<std::string_view> parts = base::SplitNonEmpty(changes, '\0');
  for (std::size_t i = 0; i + 1 < parts.size(); i += 2) {
    const std::vector<std::string_view> words = base::SplitNonEmpty(parts[i].substr(1), ' ');
    const std::string path = repository + "/" + std::string(parts[i + 1]);
    if (words.size() < 5)
      return base::OutputError(repository, "cannot read the output of git diff");
    if (const auto submodule = submodules.find(path); submodule != submodules.end()) {
      if (words[0] == kGitlinkMode && Exists(path + "/.git")) {
        submodule->second = words[2];
        continue;
      }
      submodules.erase(submodule);
    }
    files_.insert(path);
    if (words[4] == "D") deleted_.insert(path);
    if (words[4] != "A")
      old_files_[path] = {repository, std::string(words[0].starts_with("100") ? words[2] : "")};
  }
  PC_ASSIGN(PathSet created,
            PathsFromGit(repository, {"ls-files", "--others", "--exclude-standard", "-z"}));
  files_.merge(created);
  for (const auto& [path, old_commit] : submodules) {
    if (!Exists(path + "/.git") || AddRepository(path, old_commit).ok()) continue;
    // Its Git cannot compare it, as when it lacks the old commit. So all of it has changed.
    files_.insert(path);
    old_files_[path] = {repository, {}};
  }
  return {};
}

std::vector<ChangedFiles::OldFile> ChangedFiles::Before() const {
  std::vector<OldFile> out;
  for (const auto& [path, entry] : old_files_) {
    if (!entry.blob.empty() && !input::HasManifestExtension(path)) continue;
    out.push_back({path, std::nullopt});
    if (entry.blob.empty()) continue;
    // Git LFS and git-crypt store other bytes than the working tree has.
    auto text = RunGit(entry.repository,
                       {"cat-file", "--filters",
                        "--path=" + path.substr(entry.repository.size() + 1), entry.blob});
    if (text.ok()) out.back().text = std::move(text).value();
  }
  return out;
}

bool ChangedFiles::Contains(const std::string& path) const {
  const std::string absolute = AbsolutePath(path);
  if (HasAtOrBelow(files_, absolute)) return true;
  // Git names only the link, or the root of a submodule whose files it cannot compare.
  const std::vector<std::string> links = LinksOnTheWay(path);
  if (std::ranges::any_of(links, [&](const auto& link) { return files_.contains(link); }))
    return true;
  for (std::string_view above = absolute; above.size() > repository_.size();
       above = above.substr(0, above.rfind('/'))) {
    if (files_.contains(above) && Exists(std::string(above) + "/.git")) return true;
  }
  return false;
}

bool ChangedFiles::IsTracked(const std::string& path) const {
  return tracked_.contains(AbsolutePath(path)) &&
         std::ranges::all_of(LinksOnTheWay(path), [&](const std::string& link) {
           return tracked_.contains(link) || !IsAtOrBelow(link, repository_);
         });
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
