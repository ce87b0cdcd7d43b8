#include "project/git/checkout.h"

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "absl/strings/str_replace.h"
#include "base/output_file.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// Makes `tree` a second working tree of the repository, with an index of its own. Unlike
// `git worktree add`, this leaves no trace in the repository.
base::Result<void> WriteGitDirectory(const std::string& repository, const std::string& tree) {
  PC_ASSIGN(const std::string output,
            RunGit(repository, {"rev-parse", "--git-dir", "--git-common-dir"}));
  const std::vector<std::string_view> directories = Split(output, '\n');
  if (directories.size() != 2)
    return base::OutputError(repository, "cannot find the repository's .git directory");
  std::error_code reported_by_write;
  fs::create_directories(tree + "/.git/info", reported_by_write);
  PC_TRY(base::WriteWhole(tree + "/.git/HEAD",
                          FileText(JoinPath(repository, directories[0]) + "/HEAD")));
  return base::WriteWhole(tree + "/.git/commondir", JoinPath(repository, directories[1]));
}

bool IsCheapToCopy(const std::string& path) {
  constexpr std::uintmax_t kMostBytes = std::uintmax_t{4} << 20;
  constexpr std::uintmax_t kBytesPerEntry = std::uintmax_t{16} << 10;
  std::error_code error;
  if (!IsDirectory(path)) return fs::file_size(path, error) <= kMostBytes;
  std::uintmax_t bytes = 0;
  for (fs::recursive_directory_iterator at(path, error), end; !error && at != end;
       at.increment(error)) {
    bytes += kBytesPerEntry + (IsFile(at->path()) ? at->file_size(error) : 0);
    if (error || bytes > kMostBytes) return false;
  }
  return !error;
}

// Makes the file or directory `path` appear below `prefix`, but keeps what is there already. The
// paths that were added are appended to `shared`.
void SharePath(const std::string& path, const std::string& prefix, const PathSet& withheld,
               std::vector<std::string>& shared) {
  const fs::path target = prefix + path;
  std::error_code error;
  // The revision may have a link where the working tree has a directory.
  if (path == prefix || IsLink(target) || fs::weakly_canonical(target, error) != target) return;
  if (withheld.contains(path)) return;
  if (HasAtOrBelow(withheld, path)) fs::create_directories(target, error);
  if (IsDirectory(target) && !IsLink(path) && !Exists(target / ".git")) {
    for (const std::string& entry : AllEntriesOf(path, error))
      SharePath(entry, prefix, withheld, shared);
  }
  if (Exists(target)) return;
  shared.push_back(path);
  fs::create_directories(target.parent_path(), error);
  // Kustomize refuses a link that leaves the kustomization, as one to an ignored .env file would.
  if (IsLink(path) || (!IsAtOrBelow(prefix, path) && IsCheapToCopy(path))) {
    fs::copy(path, target, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
    if (!error) return;
    fs::remove_all(target, error);
  }
  fs::create_symlink(path, target, error);
}

// Returns the line of a .gitignore file that matches only this path.
std::string IgnoreLineFor(const std::string& path) {
  return absl::StrReplaceAll(path, {{"\\", "\\\\"},
                                    {"*", "\\*"},
                                    {"?", "\\?"},
                                    {"[", "\\["},
                                    {" ", "\\ "},
                                    {"\n", "?"}}) +
         "\n";
}

}  // namespace

base::Result<void> Checkout::Open(const std::string& revision, const std::string& folder) {
  PC_ASSIGN(repository_, RepositoryWith(folder));
  PC_ASSIGN(commit_, CommitOf(revision, repository_));
  revision_ = revision;
  PC_ASSIGN(prefix_, directory_.Path());
  // The temporary directory may lie among the inputs, and a search skips hidden names.
  prefix_ += "/.revision";
  PC_TRY(Export(repository_, commit_));
  LinkSurroundings(repository_, "/", prefix_);
  return {};
}

base::Result<void> Checkout::Export(const std::string& repository, const std::string& commit) {
  const std::string tree = prefix_ + repository;
  PC_TRY(WriteGitDirectory(repository, tree));
  const std::string index = "GIT_INDEX_FILE=" + tree + "/.git/index";
  PC_TRY(RunGit(repository, {"-c", "core.splitIndex=false", "read-tree", commit}, {index}));
  PC_TRY(RunGit(repository, {"checkout-index", "--all", "--prefix=" + tree + "/"}, {index}));
  exported_.push_back(repository);
  PC_TRY(CompleteLinksAndSubmodules(repository));
  return RemoveSparseFiles(repository);
}

// `git checkout REVISION` would leave out what a sparse checkout leaves out today.
base::Result<void> Checkout::RemoveSparseFiles(const std::string& repository) const {
  constexpr std::string_view kSkipped = "S ";
  PC_ASSIGN(const std::string entries, RunGit(repository, {"ls-files", "-t", "-z"}));
  for (const std::string_view entry : Split(entries, '\0')) {
    if (!entry.starts_with(kSkipped)) continue;
    fs::path path = repository + "/" + std::string(entry.substr(kSkipped.size()));
    std::error_code error;
    // In the revision, the way to the file may be a link to the user's own files.
    const fs::path directory = prefix_ + path.parent_path().native();
    if (fs::weakly_canonical(directory, error) != directory) continue;
    while (!Exists(path) && fs::remove(prefix_ + path.native(), error)) path = path.parent_path();
  }
  return {};
}

base::Result<void> Checkout::CompleteLinksAndSubmodules(const std::string& repository) {
  constexpr std::string_view kLinkMode = "120000 ";
  constexpr std::string_view kSubmoduleMode = "160000 ";
  PC_ASSIGN(const std::string entries, RunGit(prefix_ + repository, {"ls-files", "--stage", "-z"}));
  // An entry is `MODE OBJECT STAGE`, a tab, and the path.
  for (const std::string_view entry : Split(entries, '\0')) {
    const std::string path = repository + "/" + std::string(entry.substr(entry.find('\t') + 1));
    if (entry.starts_with(kSubmoduleMode) && Exists(path + "/.git")) {
      if (const auto commit = CommitOf(std::string(Split(entry, ' ')[1]), path); commit.ok()) {
        PC_TRY(Export(path, *commit));
      } else {
        missing_submodules_.push_back(path);
      }
    } else if (entry.starts_with(kSubmoduleMode)) {
      // One that is not checked out is empty on both sides, which is right only if it is unchanged.
      PC_ASSIGN(const std::string today,
                RunGit(repository, {"ls-files", "--stage", "-z", "--",
                                    ":(literal)" + path.substr(repository.size() + 1)}));
      if (!today.starts_with(entry)) missing_submodules_.push_back(path);
    } else if (entry.starts_with(kLinkMode)) {
      // An absolute link would lead back to the working tree.
      std::error_code error;
      const std::string target = fs::read_symlink(prefix_ + path, error);
      if (IsAtOrBelow(target, repository_) && fs::remove(prefix_ + path, error))
        fs::create_symlink(prefix_ + target, prefix_ + path, error);
    } else if (FileNameOf(path) == "Chart.yaml") {
      charts_.push_back(path.substr(0, path.rfind('/')));
    }
  }
  return {};
}

base::Result<void> Checkout::AddUnversionedFiles(const PathSet& withheld) const {
  for (const std::string& repository : exported_)
    PC_TRY(ShareUnversionedFiles(repository, withheld));
  return {};
}

base::Result<void> Checkout::ShareUnversionedFiles(const std::string& repository,
                                                   const PathSet& withheld) const {
  PC_ASSIGN(PathSet paths,
            PathsFromGit(repository, {"ls-files", "-z", "--others", "--exclude-standard"}));
  // The only directories in that list are other repositories. The files in it are simply new.
  std::erase_if(paths, [](const std::string& path) { return !path.ends_with('/'); });
  PC_ASSIGN(const PathSet ignored,
            PathsFromGit(repository, {"ls-files", "-z", "--others", "--ignored",
                                      "--exclude-standard", "--directory"}));
  paths.insert(ignored.begin(), ignored.end());
  std::vector<std::string> shared;
  // Git also lists a directory that is not ignored if all its files are. Those must come first.
  for (auto path = paths.rbegin(); path != paths.rend(); ++path)
    SharePath(JoinPath(*path, {}), prefix_, withheld, shared);
  // A search must skip these files on both sides, even if the revision does not ignore them yet.
  RepositoryFiles files{SearchOptions()};
  std::string rules;
  for (const std::string& path : shared) {
    if (files.IsOmitted(path) && !files.IsOmitted(prefix_ + path))
      rules += IgnoreLineFor(path.substr(repository.size()));
  }
  return base::WriteWhole(prefix_ + repository + "/.git/info/exclude", rules);
}

base::Result<std::string> Checkout::PathOf(const std::string& path) const {
  // Links in the repository are not resolved, because they may have had another target.
  std::string absolute = AbsolutePath(".");
  for (const fs::path& step : fs::path(path)) {
    const bool is_versioned = IsAtOrBelow(absolute, repository_);
    absolute = JoinPath(step == ".." ? AbsolutePath(absolute) : absolute, step.native());
    if (!is_versioned) absolute = AbsolutePath(absolute);
  }
  for (const std::string& submodule : missing_submodules_) {
    if (!IsAtOrBelow(absolute, submodule)) continue;
    return base::OutputError(path, "the submodule lacks the commit that it had at " + revision_ +
                                       "; run `git fetch` in " + ShownPath(submodule));
  }
  // A directory above the repository, or a glob such as `../*/apps`, may include its files.
  const bool may_overlap =
      IsAtOrBelow(absolute, repository_) || IsAtOrBelow(repository_, absolute) || !Exists(path);
  return may_overlap ? prefix_ + absolute : path;
}

std::string Checkout::Shown(std::string text) const {
  if (prefix_.empty() || text.find(FileNameOf(prefix_)) == std::string::npos) return text;
  const std::string name = revision_ + ":";
  const std::string relative = ShownPath(root());
  // Of several matches at one place, the longest is replaced.
  return absl::StrReplaceAll(text, {{root() + "/", name},
                                    {relative + "/", name},
                                    {root(), name + "."},
                                    {relative, name + "."},
                                    {prefix_, ""},
                                    {ShownPath(prefix_), ""}});
}

}  // namespace portcullis::project
