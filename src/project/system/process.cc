#include "project/system/process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "base/platform.h"

namespace portcullis::project {
namespace {

// Both ends of a pipe, closed at the end.
class Pipe {
 public:
  Pipe() { ok_ = base::OpenPipe(ends_) == 0; }
  ~Pipe() {
    CloseWriter();
    if (ends_[0] >= 0) ::close(ends_[0]);
  }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;

  bool ok() const { return ok_; }
  int reader() const { return ends_[0]; }
  int writer() const { return ends_[1]; }
  void CloseWriter() {
    if (ends_[1] >= 0) ::close(ends_[1]);
    ends_[1] = -1;
  }

 private:
  std::array<int, 2> ends_ = {-1, -1};
  bool ok_ = false;
};

// Reads both until the program has closed them: it could wait for ever if one of them was full.
// False: the deadline passed.
bool ReadBoth(const Pipe& out, std::string& out_text, const Pipe& err, std::string& err_text,
              const ProgramOptions& options) {
  std::array<pollfd, 2> open = {{{out.reader(), POLLIN, 0}, {err.reader(), POLLIN, 0}}};
  std::array<std::string*, 2> texts = {&out_text, &err_text};
  std::vector<char> buffer(std::size_t{1} << 16);
  while (open[0].fd >= 0 || open[1].fd >= 0) {
    if (options.deadline && std::chrono::steady_clock::now() >= *options.deadline) return false;
    if (::poll(open.data(), open.size(), options.deadline ? 50 : -1) < 0 && errno != EINTR) break;
    for (std::size_t i = 0; i < open.size(); ++i) {
      if (open[i].fd < 0 || open[i].revents == 0) continue;
      const ssize_t got = ::read(open[i].fd, buffer.data(), buffer.size());
      if (got > 0) {
        texts[i]->append(buffer.data(), static_cast<std::size_t>(got));
      } else if (got == 0 || errno != EINTR) {
        open[i].fd = -1;
      }
    }
  }
  return true;
}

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
constexpr std::string_view kLoginVariables[] = {"GIT_ASKPASS=",
                                                "GIT_SSH",
                                                "GIT_SSL_",
                                                "GIT_PROXY_",
                                                "GIT_HTTP_",
                                                "GIT_CONFIG_",
                                                "GIT_EXEC_PATH=",
                                                "GIT_ALLOW_PROTOCOL=",
                                                "GIT_TERMINAL_PROMPT=",
                                                "HELM_REGISTRY_CONFIG=",
                                                "HELM_REPOSITORY_",
                                                "HELM_CONFIG_HOME=",
                                                "HELM_CACHE_HOME=",
                                                "HELM_DATA_HOME="};

// Adds the variables of this process that `environment` does not set.
void Inherit(std::vector<std::string>& environment, bool is_for_tool) {
  std::vector<std::string> given;
  for (const std::string& entry : environment)
    given.push_back(entry.substr(0, entry.find('=') + 1));
  for (char** entry = base::EnvironmentVariables(); *entry != nullptr; ++entry) {
    const auto is_among = [text = std::string_view(*entry)](const auto& starts) {
      return std::ranges::any_of(starts,
                                 [&](std::string_view start) { return text.starts_with(start); });
    };
    if (!is_among(given) &&
        (!is_for_tool || !is_among(kToolVariables) || is_among(kLoginVariables)))
      environment.emplace_back(*entry);
  }
}

base::Result<std::string> Spawn(const std::vector<std::string>& words,
                                std::vector<std::string> environment,
                                const ProgramOptions& options) {
  const std::string& name = words.front();
  const auto fail = [&name](int number) {
    return base::Error(number == ENOENT ? base::ErrorCode::kNotFound : base::ErrorCode::kInternal,
                       "cannot run " + name + ": " + std::strerror(number));
  };
  Pipe in;
  Pipe out;
  Pipe err;
  if (!in.ok() || !out.ok() || !err.ok()) return fail(errno);
  if (options.input.size() > PIPE_BUF) return fail(E2BIG);
  if (::write(in.writer(), options.input.data(), options.input.size()) < 0) return fail(errno);
  in.CloseWriter();
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, in.reader(), STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, out.writer(), STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, err.writer(), STDERR_FILENO);
  std::vector<std::string> copies = words;
  std::vector<char*> arguments;
  for (std::string& word : copies) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  std::vector<char*> variables;
  for (std::string& entry : environment) variables.push_back(entry.data());
  variables.push_back(nullptr);
  pid_t child = 0;
  const int started =
      ::posix_spawnp(&child, name.c_str(), &actions, nullptr, arguments.data(), variables.data());
  ::posix_spawn_file_actions_destroy(&actions);
  if (started != 0) return fail(started);
  out.CloseWriter();
  err.CloseWriter();
  std::string text;
  std::string problem;
  if (!ReadBoth(out, text, err, problem, options)) ::kill(child, SIGKILL);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return text;
  problem = LastLine(std::move(problem));
  if (problem.empty()) problem = "it failed with no error message";
  // Only kIo means that the program ran and refused its input.
  return base::Error(WIFEXITED(status) ? base::ErrorCode::kIo : base::ErrorCode::kInternal,
                     name + ": " + problem);
}

}  // namespace

std::string EnvironmentValue(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

base::Result<std::string> RunProgram(const std::vector<std::string>& words,
                                     std::vector<std::string> environment,
                                     const ProgramOptions& options) {
  Inherit(environment, /*is_for_tool=*/false);
  return Spawn(words, std::move(environment), options);
}

base::Result<std::string> RunTool(const std::vector<std::string>& words,
                                  std::vector<std::string> environment,
                                  const ProgramOptions& options) {
  // Helm and kubectl are Go programs that exit within a second. Collecting garbage takes a third of
  // that.
  environment.insert(environment.end(), {"KUBECONFIG=/dev/null", "KUBERC=off", "LC_ALL=C",
                                         "GIT_OPTIONAL_LOCKS=0", "GOGC=off", "GOMEMLIMIT=256MiB"});
  Inherit(environment, /*is_for_tool=*/true);
  return Spawn(words, std::move(environment), options);
}

base::Result<std::string> RunGit(const std::string& repository, std::vector<std::string> words,
                                 std::vector<std::string> environment) {
  words.insert(words.begin(), {"git", "-C", repository, "-c", "core.excludesFile=/dev/null"});
  return RunTool(words, std::move(environment));
}

base::Result<PathSet> PathsFromGit(const std::string& repository, std::vector<std::string> words) {
  PC_ASSIGN(const std::string names, RunGit(repository, std::move(words)));
  PathSet paths;
  for (const auto name : Split(names, '\0')) paths.insert(repository + "/" + std::string(name));
  return paths;
}

}  // namespace portcullis::project
