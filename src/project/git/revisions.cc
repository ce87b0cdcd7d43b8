#include "project/git/revisions.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <vector>

#include "input/files.h"
#include "project/files/search.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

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
  if (!commit.ok()) {
    if (commit.error().code == base::ErrorCode::kNotFound) return commit.TakeError();
    base::Error error(base::ErrorCode::kNotFound, "unknown git revision \"" + revision + "\"");
    error.hint = "in a shallow clone, fetch it first";
    return error;
  }
  return commit->substr(0, commit->find('\n'));
}

}  // namespace

base::Result<ChangedFiles> ChangedFiles::Since(const std::string& revision,
                                               const std::string& folder) {
  PC_ASSIGN(const std::string repository, RepositoryWith(folder));
  PC_ASSIGN(std::string commit, CommitOf(revision, repository));
  // Histories without a common commit are compared as they are.
  if (const auto base = RunGit(repository, {"merge-base", commit, "HEAD"}); base.ok()) {
    commit = base->substr(0, base->find('\n'));
  }
  PC_ASSIGN(const std::string changed, RunGit(repository, {"diff", "--name-only", "--no-renames",
                                                           "--no-ext-diff", "-z", commit}));
  PC_ASSIGN(const std::string created,
            RunGit(repository, {"ls-files", "--others", "--exclude-standard", "-z"}));
  PC_ASSIGN(const std::string old_names,
            RunGit(repository, {"diff", "--name-only", "--no-renames", "--no-ext-diff",
                                "--diff-filter=MD", "-z", commit}));
  ChangedFiles out;
  out.files_.Add(changed, repository);
  out.files_.Add(created, repository);
  out.repository_ = repository;
  out.commit_ = commit;
  for (std::string_view rest = old_names; !rest.empty();) {
    const std::string_view name = rest.substr(0, rest.find('\0'));
    out.old_names_.emplace_back(name);
    rest.remove_prefix(std::min(name.size() + 1, rest.size()));
  }
  return out;
}

std::vector<ChangedFiles::OldFile> ChangedFiles::Before(
    const std::vector<std::string>& paths) const {
  std::vector<OldFile> out;
  for (const std::string& name : old_names_) {
    const std::string file = AbsolutePath(repository_ + "/" + name);
    const bool is_below = std::ranges::any_of(paths, [&file](const std::string& path) {
      const std::string folder = AbsolutePath(path);
      return file == folder || file.starts_with(folder.ends_with('/') ? folder : folder + "/");
    });
    if (!is_below || !input::HasManifestExtension(name)) continue;
    auto text = RunGit(repository_, {"show", commit_ + ":" + name});
    if (text.ok()) out.push_back({file, std::move(text).value()});
  }
  return out;
}

bool ChangedFiles::Contains(const std::string& path) const {
  return files_.Contains(AbsolutePath(path));
}

base::Result<void> Checkout::Open(const std::string& revision, const std::string& folder) {
  PC_ASSIGN(repository_, RepositoryWith(folder));
  PC_ASSIGN(const std::string commit, CommitOf(revision, repository_));
  revision_ = revision;
  PC_ASSIGN(folder_, directory_.Path());
  // An index of its own: that of the repository belongs to its user.
  const std::string index = "GIT_INDEX_FILE=" + folder_ + "/index";
  PC_TRY(RunGit(repository_, {"read-tree", commit}, {index}));
  PC_TRY(
      RunGit(repository_, {"checkout-index", "--all", "--prefix=" + folder_ + "/files/"}, {index}));
  return {};
}

base::Result<std::string> Checkout::PathOf(const std::string& path) const {
  const std::string absolute = AbsolutePath(path);
  const std::string root = repository_.ends_with('/') ? repository_ : repository_ + "/";
  if (absolute != repository_ && !absolute.starts_with(root)) {
    return base::Error(base::ErrorCode::kNotFound,
                       path + " is not in the repository " + repository_);
  }
  std::string out = folder_ + "/files";
  if (absolute != repository_) out += "/" + absolute.substr(root.size());
  return out;
}

std::string Checkout::Shown(std::string text) const {
  if (folder_.empty()) return text;
  const std::string name = revision_ + ":";
  const std::string relative = ShownPath(folder_);
  // The longer one may end with the other.
  for (const std::string& folder : {relative.size() > folder_.size() ? relative : folder_,
                                    relative.size() > folder_.size() ? folder_ : relative}) {
    const std::string files = folder + "/files/";
    for (std::size_t at = text.find(files); at != std::string::npos;
         at = text.find(files, at + name.size()))
      text.replace(at, files.size(), name);
  }
  return text;
}

}  // namespace portcullis::project
