#include "project/git/working_tree.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "doc/edit.h"
#include "input/files.h"
#include "json/json.h"
#include "project/system/process.h"

namespace portcullis::project {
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

std::string VariableOfCi(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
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
  std::istringstream output(RunGit(repository, std::move(words)).value_or(""));
  std::vector<std::string> names;
  for (std::string name; output >> name;) names.push_back(ShortRevision(name));
  return names;
}

std::vector<std::string> DefaultBranchesOf(const std::string& repository) {
  std::vector<std::string> names =
      RevisionsFromGit(repository, {"for-each-ref", "--format=%(symref)", "refs/remotes/*/HEAD"});
  names.push_back(VariableOfCi("CI_DEFAULT_BRANCH"));
  if (const std::string file = VariableOfCi("GITHUB_EVENT_PATH"); !file.empty()) {
    base::Arena arena;
    const std::string text = input::ReadWhole({.path = file}).value_or("");
    const doc::Value event = json::Parse(text, arena).value_or(doc::Value::Null());
    if (const doc::Value* about = doc::LookupKeys(event, {"repository"}))
      names.emplace_back(about->StringAt("default_branch"));
  }
  std::erase(names, "");
  if (names.empty()) return {"main", "master"};
  return names;
}

}  // namespace

WorkingTree::WorkingTree(const std::string& repository) {
  for (const std::vector<std::string>& names :
       {DefaultBranchesOf(repository), RevisionsFromGit(repository, {"symbolic-ref", "-q", "HEAD"}),
        RevisionsFromGit(repository, {"for-each-ref", "--points-at=HEAD", "--format=%(refname)"})})
    names_.insert(names.begin(), names.end());
  for (const char* variable : kBranchVariables)
    names_.insert(ShortRevision(VariableOfCi(variable)));
  for (const std::string& commit : RevisionsFromGit(repository, {"rev-parse", "--verify", "HEAD"}))
    commit_ = commit;
}

bool WorkingTree::StandsFor(std::string_view revision) const {
  constexpr std::size_t kFewestDigits = 7;
  return revision == "HEAD" || names_.contains(ShortRevision(revision)) ||
         (revision.size() >= kFewestDigits && commit_.starts_with(revision));
}

}  // namespace portcullis::project
