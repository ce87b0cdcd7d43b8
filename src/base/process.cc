#include "base/process.h"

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
#include <cstring>

#include "base/platform.h"

namespace portcullis::base {
namespace {

// Owns both ends of a pipe, and closes them in its destructor.
class Pipe {
 public:
  Pipe() { ok_ = OpenPipe(ends_) == 0; }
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

bool IsPastDeadline(const ProgramOptions& options) {
  return options.deadline && std::chrono::steady_clock::now() >= *options.deadline;
}

// Reads the program's standard output and standard error until it has closed both, or until the
// deadline. They are read together, because the program would block if either pipe filled up.
// Returns the errno of a call that failed, or 0.
int ReadBoth(const Pipe& out, std::string& out_text, const Pipe& err, std::string& err_text,
             const ProgramOptions& options) {
  std::array<pollfd, 2> open = {{{out.reader(), POLLIN, 0}, {err.reader(), POLLIN, 0}}};
  std::array<std::string*, 2> texts = {&out_text, &err_text};
  std::vector<char> buffer(std::size_t{1} << 16);
  while ((open[0].fd >= 0 || open[1].fd >= 0) && !IsPastDeadline(options)) {
    if (::poll(open.data(), open.size(), options.deadline ? 50 : -1) < 0) {
      if (errno == EINTR) continue;
      return errno;
    }
    for (std::size_t i = 0; i < open.size(); ++i) {
      if (open[i].fd < 0 || open[i].revents == 0) continue;
      const ssize_t got = ::read(open[i].fd, buffer.data(), buffer.size());
      if (got > 0) {
        texts[i]->append(buffer.data(), static_cast<std::size_t>(got));
      } else if (got == 0) {
        open[i].fd = -1;
      } else if (errno != EINTR) {
        return errno;
      }
    }
  }
  return 0;
}

// Waits for the program to end, and kills it at the deadline. Returns its status as waitpid gives
// it, or nullopt with errno set.
std::optional<int> WaitForExit(pid_t child, const ProgramOptions& options) {
  constexpr int kPollMilliseconds = 2;
  for (int flags = options.deadline ? WNOHANG : 0;;) {
    if (IsPastDeadline(options)) {
      ::kill(child, SIGKILL);
      flags = 0;
    }
    int status = 0;
    const pid_t ended = ::waitpid(child, &status, flags);
    if (ended == child) return status;
    if (ended < 0 && errno != EINTR) return std::nullopt;
    ::poll(nullptr, 0, kPollMilliseconds);
  }
}

// Adds the variables of this process that `environment` does not set.
void Inherit(std::vector<std::string>& environment, const ProgramOptions& options) {
  std::vector<std::string> given;
  for (const std::string& entry : environment)
    given.push_back(entry.substr(0, entry.find('=') + 1));
  for (char** entry = EnvironmentVariables(); *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const auto is_set = [text](const std::string& start) { return text.starts_with(start); };
    if (std::ranges::none_of(given, is_set) &&
        (options.inherits == nullptr || options.inherits(text)))
      environment.emplace_back(text);
  }
}

}  // namespace

Result<ProgramRun> RunProgram(const std::vector<std::string>& words,
                              std::vector<std::string> environment, const ProgramOptions& options) {
  Inherit(environment, options);
  const std::string& name = words.front();
  const auto fail = [&name](int number) {
    return Error(number == ENOENT ? ErrorCode::kNotFound : ErrorCode::kInternal,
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
  if (const int failure = ::posix_spawn_file_actions_init(&actions)) return fail(failure);
  int failure = ::posix_spawn_file_actions_adddup2(&actions, in.reader(), STDIN_FILENO);
  if (failure == 0)
    failure = ::posix_spawn_file_actions_adddup2(&actions, out.writer(), STDOUT_FILENO);
  if (failure == 0)
    failure = ::posix_spawn_file_actions_adddup2(&actions, err.writer(), STDERR_FILENO);
  std::vector<std::string> copies = words;
  std::vector<char*> arguments;
  for (std::string& word : copies) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  std::vector<char*> variables;
  for (std::string& entry : environment) variables.push_back(entry.data());
  variables.push_back(nullptr);
  pid_t child = 0;
  if (failure == 0)
    failure =
        ::posix_spawnp(&child, name.c_str(), &actions, nullptr, arguments.data(), variables.data());
  ::posix_spawn_file_actions_destroy(&actions);
  if (failure != 0) return fail(failure);
  out.CloseWriter();
  err.CloseWriter();
  ProgramRun run;
  const auto unreadable = [&name](const char* what, int number) {
    return Error(ErrorCode::kInternal, std::string("cannot read the ") + what + " of " + name +
                                           ": " + std::strerror(number));
  };
  failure = ReadBoth(out, run.output, err, run.errors, options);
  // A program whose output nobody reads could block for ever.
  if (failure != 0) ::kill(child, SIGKILL);
  const std::optional<int> ended = WaitForExit(child, options);
  if (failure != 0) return unreadable("output", failure);
  if (!ended) return unreadable("exit status", errno);
  const int status = *ended;
  if (WIFEXITED(status)) run.exit_status = WEXITSTATUS(status);
  return run;
}

}  // namespace portcullis::base
