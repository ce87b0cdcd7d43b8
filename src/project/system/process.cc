#include "project/system/process.h"

#include <algorithm>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "base/strings.h"

namespace portcullis::project {
namespace {

std::string LastLine(std::string text) {
  // kubectl logs an error of several lines between these marks.
  constexpr std::string_view kBlockStart = "err=<\n\t";
  if (const std::size_t at = text.find(kBlockStart); at != std::string::npos) {
    text.erase(0, at + kBlockStart.size());
    text.resize(std::min(text.rfind("\n >"), text.size()));
    std::erase(text, '\t');
    std::ranges::replace(text, '\n', ' ');
    return text;
  }
  constexpr std::string_view kLineStart = "\"command failed\" err=\"";
  if (const std::size_t at = text.find(kLineStart); at != std::string::npos) {
    text.erase(0, at + kLineStart.size());
    return text.substr(0, text.rfind('"'));
  }
  // Other versions print it as it is, after any warnings.
  const std::size_t start = ("\n" + text).find("\nerror: ");
  if (start != std::string::npos && text.find("fatal: ") == std::string::npos) {
    text.erase(0, start);
    std::ranges::replace(text, '\n', ' ');
    return text.substr(0, text.find_last_not_of(' ') + 1);
  }
  // Helm and git follow the error with general advice. Helm continues it in indented lines and
  // lists.
  for (const std::string_view mark : {"Error: ", "fatal: "}) {
    const std::size_t at = text.find(mark);
    if (at == std::string::npos) continue;
    std::size_t end = text.find('\n', at);
    while (end != std::string::npos && end + 1 < text.size() &&
           (text[end + 1] == ' ' || text[end + 1] == '-' || text[end - 1] == ':')) {
      text.replace(end, text.find_first_not_of(' ', end + 1) - end, " ");
      end = text.find('\n', end);
    }
    return text.substr(at, end - at);
  }
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

// Such variables select a repository, an index, a namespace or a cluster, or change the output.
constexpr std::string_view kToolVariables[] = {"GIT_", "HELM_", "KUBE", "KUSTOMIZE_ENABLE_",
                                               "POD_NAMESPACE="};
// These variables are passed on all the same. They control logins, proxies and downloads.
constexpr std::string_view kPassedVariables[] = {"GIT_ASKPASS=",
                                                 "GIT_SSH",
                                                 "GIT_SSL_",
                                                 "GIT_PROXY_",
                                                 "GIT_HTTP_",
                                                 "GIT_CONFIG_",
                                                 "GIT_EXEC_PATH=",
                                                 "GIT_ALLOW_PROTOCOL=",
                                                 "GIT_TERMINAL_PROMPT=",
                                                 "GIT_LFS_SKIP_SMUDGE=",
                                                 "HELM_REGISTRY_CONFIG=",
                                                 "HELM_REPOSITORY_",
                                                 "HELM_CONFIG_HOME=",
                                                 "HELM_CACHE_HOME=",
                                                 "HELM_DATA_HOME="};

bool IsForTools(std::string_view variable) {
  const auto starts = [variable](std::string_view start) { return variable.starts_with(start); };
  return std::ranges::none_of(kToolVariables, starts) ||
         std::ranges::any_of(kPassedVariables, starts);
}

}  // namespace

std::string EnvironmentValue(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

base::Result<std::string> RunTool(const std::vector<std::string>& words,
                                  std::vector<std::string> environment,
                                  base::ProgramOptions options) {
  // Helm and kubectl are Go programs that exit within a second. Collecting garbage takes a third of
  // that.
  environment.insert(environment.end(), {"KUBECONFIG=/dev/null", "KUBERC=off", "LC_ALL=C",
                                         "GIT_OPTIONAL_LOCKS=0", "GOGC=off", "GOMEMLIMIT=256MiB"});
  options.inherits = IsForTools;
  PC_ASSIGN(base::ProgramRun run, base::RunProgram(words, std::move(environment), options));
  if (run.exit_status == 0) return std::move(run.output);
  std::string problem = LastLine(std::move(run.errors));
  if (problem.empty()) problem = "it failed with no error message";
  // Helm and kubectl refuse their input with the status 1. Go ends a program that has run out of
  // memory with another.
  const base::ErrorCode code = !run.exit_status        ? base::ErrorCode::kInternal
                               : *run.exit_status == 1 ? base::ErrorCode::kRefused
                                                       : base::ErrorCode::kIo;
  return base::Error(code, words.front() + ": " + problem);
}

base::Result<std::string> RunGit(const std::string& repository, std::vector<std::string> words,
                                 std::vector<std::string> environment) {
  words.insert(words.begin(), {"git", "-C", repository, "-c", "core.excludesFile=/dev/null"});
  return RunTool(words, std::move(environment));
}

base::Result<PathSet> PathsFromGit(const std::string& repository, std::vector<std::string> words) {
  PC_ASSIGN(const std::string names, RunGit(repository, std::move(words)));
  PathSet paths;
  for (const auto name : base::SplitNonEmpty(names, '\0'))
    paths.insert(repository + "/" + std::string(name));
  return paths;
}

}  // namespace portcullis::project
