#include "project/git/checkout.h"

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/output_file.h"
#include "base/strings.h"
#include "project/files/ignored_paths.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

// Makes `tree` a second working tree of the repository, with an index of its own. Unlike
// `git worktree add`, this leaves no trace in the repository. Returns the Git directory of the
// repository's own working tree.
base::Result<std::string> WriteGitDirectory(const std::string& repository,
                                            const std::string& tree) {
  PC_ASSIGN(const std::string output,
            RunGit(repository, {"rev-parse", "--git-dir", "--git-common-dir"}));
  const std::vector<std::string_view> directories = base::SplitNonEmpty(output, '\n');
  if (directories.size() != 2)
    return base::OutputError(repository, "cannot find the repository's .git directory");
  std::error_code reported_by_write;
  fs::create_directories(tree + "/.git/info", reported_by_write);
  const std::string git_directory = JoinPath(repository, directories[0]);
  PC_TRY(base::WriteWhole(tree + "/.git/HEAD", FileText(git_directory + "/HEAD")));
  PC_TRY(base::WriteWhole(tree + "/.git/commondir", JoinPath(repository, directories[1])));
  return git_directory;
}

// Runs Git in `directory` with the index of the checkout `tree`. That index must stay whole: to
// make it sparse, Git would download every file that a partial clone lacks.
base::Result<std::string> RunGitOnIndexOf(const std::string& tree, const std::string& directory,
                                          std::vector<std::string> words) {
  words.insert(words.begin(), {"-c", "core.splitIndex=false", "-c", "index.sparse=false"});
  return RunGit(directory, std::move(words), {"GIT_INDEX_FILE=" + tree + "/.git/index"});
}

// Returns the relative paths that the index marks as absent from the working tree.
base::Result<PathSet> SkippedEntriesOf(const std::string& tree,
                                       std::vector<std::string> environment) {
  constexpr std::string_view kSkipped = "S ";
  PC_ASSIGN(const std::string entries,
            RunGit(tree, {"ls-files", "-t", "-z"}, std::move(environment)));
  PathSet names;
  for (const std::string_view entry : base::SplitNonEmpty(entries, '\0')) {
    if (entry.starts_with(kSkipped)) names.emplace(entry.substr(kSkipped.size()));
  }
  return names;
}

// Returns the relative paths that the repository's sparse-checkout patterns exclude from the commit
// being exported. `tree` is the export directory: its Git index lists that commit, but no files are
// written yet. The repository's own index cannot give the answer, because it lacks the files that
// the current branch has deleted. If Git cannot apply the patterns, the result is empty, and the
// caller only writes more files than it needs.
PathSet EntriesOutsideSparsePatterns(const std::string& repository,
                                     const std::string& git_directory, const std::string& tree) {
  const std::string patterns = git_directory + "/info/sparse-checkout";
  if (!IsFile(patterns) ||
      RunGit(repository, {"config", "--bool", "core.sparseCheckout"}).value_or("") != "true\n")
    return {};
  const std::string own_patterns = tree + "/.git/info/sparse-checkout";
  const std::string index = tree + "/.git/sparse-index";
  const std::vector<std::string> environment = {"GIT_INDEX_FILE=" + index, "GIT_WORK_TREE=" + tree};
  std::error_code error;
  const bool is_applied = fs::copy_file(patterns, own_patterns, error) &&
                          fs::copy_file(tree + "/.git/index", index, error) &&
                          RunGit(tree,
                                 {"-c", "core.sparseCheckout=true", "-c", "core.splitIndex=false",
                                  "-c", "index.sparse=false", "sparse-checkout", "reapply"},
                                 environment)
                              .ok();
  fs::remove(own_patterns, error);
  return is_applied ? SkippedEntriesOf(tree, environment).value_or({}) : PathSet();
}

// Writes the files of the tree's index, except the `omitted` ones. Git runs in the repository, so
// that its filters find their encryption keys.
base::Result<void> WriteEntries(const std::string& repository, const std::string& tree,
                                const PathSet& omitted) {
  constexpr std::size_t kMostArgumentBytes = std::size_t{64} << 10;
  const auto write = [&](std::vector<std::string> words) -> base::Result<void> {
    words.insert(words.begin(), {"checkout-index", "--prefix=" + tree + "/"});
    PC_TRY(RunGitOnIndexOf(tree, repository, std::move(words)));
    return {};
  };
  if (omitted.empty()) return write({"--all"});
  PC_ASSIGN(const std::string names, RunGitOnIndexOf(tree, repository, {"ls-files", "-z"}));
  std::vector<std::string> batch = {"--"};
  std::size_t bytes = 0;
  for (const std::string_view name : base::SplitNonEmpty(names, '\0')) {
    if (omitted.contains(name)) continue;
    batch.emplace_back(name);
    bytes += name.size();
    if (bytes < kMostArgumentBytes) continue;
    PC_TRY(write(std::exchange(batch, {"--"})));
    bytes = 0;
  }
  return write(std::move(batch));
}

// Returns true if the file or directory is small enough to be copied instead of linked.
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
  // Small files are copied, because Kustomize refuses a link that leaves the kustomization, such as
  // a link to an ignored .env file.
  if (IsLink(path) || (!IsAtOrBelow(prefix, path) && IsCheapToCopy(path))) {
    fs::copy(path, target, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
    if (!error) return;
    fs::remove_all(target, error);
  }
  fs::create_symlink(path, target, error);
}

}  // namespace

base::Result<void> Checkout::Open(const std::string& revision, const std::string& directory) {
  PC_ASSIGN(repository_, RepositoryWith(directory));
  PC_ASSIGN(commit_, CommitOf(revision, repository_));
  revision_ = revision;
  PC_ASSIGN(prefix_, directory_.Path());
  // The name is hidden so that the search for manifests skips it, in case the temporary directory
  // lies among the inputs.
  prefix_ += "/.revision";
  PC_TRY(Export(repository_, commit_));
  LinkSurroundings(repository_, "/", prefix_);
  return {};
}

base::Result<void> Checkout::Export(const std::string& repository, const std::string& commit) {
  const std::string tree = prefix_ + repository;
  PC_ASSIGN(const std::string git_directory, WriteGitDirectory(repository, tree));
  PC_TRY(RunGitOnIndexOf(tree, repository, {"read-tree", commit}));
  // `git checkout REVISION` would leave out what a sparse checkout leaves out today. Git must not
  // be asked for those files, because a partial clone would download each of them.
  PC_ASSIGN(PathSet omitted, SkippedEntriesOf(repository, {}));
  omitted.merge(EntriesOutsideSparsePatterns(repository, git_directory, tree));
  std::erase_if(omitted, [&](const std::string& name) { return Exists(repository + "/" + name); });
  PC_TRY(WriteEntries(repository, tree, omitted));
  exported_.push_back(repository);
  return CompleteLinksAndSubmodules(repository);
}

base::Result<void> Checkout::CompleteLinksAndSubmodules(const std::string& repository) {
  constexpr std::string_view kLinkMode = "120000 ";
  constexpr std::string_view kSubmoduleMode = "160000 ";
  PC_ASSIGN(const std::string entries, RunGit(prefix_ + repository, {"ls-files", "--stage", "-z"}));
  // An entry is `MODE OBJECT STAGE`, a tab, and the path.
  for (const std::string_view entry : base::SplitNonEmpty(entries, '\0')) {
    const std::string path = repository + "/" + std::string(entry.substr(entry.find('\t') + 1));
    if (entry.starts_with(kSubmoduleMode) && Exists(path + "/.git")) {
      if (const auto commit = CommitOf(std::string(base::SplitNonEmpty(entry, ' ')[1]), path);
          commit.ok()) {
        PC_TRY(Export(path, *commit));
      } else {
        missing_submodules_.push_back(path);
      }
    } else if (entry.starts_with(kSubmoduleMode)) {
      // A submodule that is not checked out is empty in both the working tree and the checkout.
      // That is correct only if its commit has not changed.
      PC_ASSIGN(const std::string today,
                RunGit(repository, {"ls-files", "--stage", "-z", "--",
                                    ":(literal)" + path.substr(repository.size() + 1)}));
      if (!today.starts_with(entry)) missing_submodules_.push_back(path);
    } else if (entry.starts_with(kLinkMode)) {
      // An absolute link into the working tree is redirected to the checkout.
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
  // The order is reversed so that files come before their directory. Git also lists a directory
  // that is not ignored itself if all its files are.
  for (auto path = paths.rbegin(); path != paths.rend(); ++path)
    SharePath(JoinPath(*path, {}), prefix_, withheld, shared);
  // The search for manifests must skip these files in both the working tree and the checkout, even
  // if the revision does not ignore them yet.
  RepositoryFiles files{SearchOptions()};
  PathSet skipped;
  for (const std::string& path : shared) {
    if (files.IsOmitted(path)) skipped.insert(prefix_ + path);
  }
  SetIgnoredPaths(prefix_ + repository, std::move(skipped));
  return {};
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
  if (prefix_.empty() || !text.contains(FileNameOf(prefix_))) return text;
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
