// Handles fatal signals such as SIGSEGV. It writes the version, the policy that was being evaluated
// and the stack addresses to standard error, and then ends the process.

#include "exe/crash_report.h"

#include <pthread.h>
#include <unistd.h>
#include <unwind.h>

#include <array>
#include <atomic>
#include <charconv>
#include <csignal>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "exe/loaded_image.h"
#include "policy/common/evaluation_watch.h"
#include "policy/common/family.h"

// The signal handler may interrupt any code, so nothing that it calls may allocate or take a lock.

namespace portcullis::exe {
namespace {

struct FatalSignal {
  int number;
  std::string_view name;
};
constexpr FatalSignal kFatalSignals[] = {
    {SIGSEGV, "SIGSEGV"}, {SIGBUS, "SIGBUS"},   {SIGILL, "SIGILL"}, {SIGFPE, "SIGFPE"},
    {SIGABRT, "SIGABRT"}, {SIGTRAP, "SIGTRAP"}, {SIGSYS, "SIGSYS"}};

std::string_view running_version;
std::string_view running_commit;
LoadedImage running_image;
std::atomic<int> first_signal = 0;

// Writes a line to standard error with a single write(), so that other threads' output cannot split
// it. The pieces may be names from users, so they are truncated and unprintable characters are
// replaced.
void WriteLine(std::initializer_list<std::string_view> pieces) {
  constexpr std::size_t kLongestName = 253;
  std::array<char, 1024> line{};
  std::size_t size = 0;
  for (const std::string_view piece : pieces) {
    for (const char c : piece.substr(0, kLongestName)) {
      if (size + 1 < line.size()) line[size++] = c >= ' ' && c <= '~' ? c : '?';
    }
  }
  line[size++] = '\n';
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line.data(), size);
}

void WriteAddress(std::string_view label, std::uintptr_t address) {
  std::array<char, 16> digits{};
  char* end = std::to_chars(digits.data(), digits.data() + digits.size(), address, 16).ptr;
  WriteLine({label, ": 0x", std::string_view(digits.data(), end)});
}

// Writes the policy and the kind of request that the crashing thread was evaluating, if any.
void WriteEvaluation() {
  const policy::EvaluationWatch* watch = policy::EvaluationWatch::OfThisThread();
  if (watch == nullptr) return;
  if (const policy::PolicyInfo* info = watch->policy(); info != nullptr)
    WriteLine({"policy: ", info->kind, " ", info->ns, info->ns.empty() ? "" : "/", info->name});
  if (const match::AdmissionRequest& request = watch->request(); !request.kind.kind.empty())
    WriteLine({"request: ", match::OperationName(request.operation), " ", request.kind.kind});
}

_Unwind_Reason_Code WriteFrame(_Unwind_Context* frame, void* frames_left) {
  int was_interrupted = 0;
  const std::uintptr_t address = _Unwind_GetIPInfo(frame, &was_interrupted);
  if (address == 0) return _URC_END_OF_STACK;
  // Subtract one from a return address, because it may already belong to the next function.
  WriteAddress("frame", address - running_image.load_address - (was_interrupted != 0 ? 0 : 1));
  return --*static_cast<int*>(frames_left) > 0 ? _URC_NO_REASON : _URC_END_OF_STACK;
}

void UnblockSignal(int number) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, number);
  ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

[[noreturn]] void DieOfFirstSignal() {
  const int number = first_signal;
  std::signal(number, SIG_DFL);
  UnblockSignal(number);
  std::raise(number);
  // Linux ignores the raised signal in process 1. Exit with the status that a container runtime
  // would report for the signal.
  constexpr int kKilledBySignal = 128;
  ::_exit(kKilledBySignal + number);
}

void OnFatalSignal(int number) {
  if (int none = 0; !first_signal.compare_exchange_strong(none, number)) {
    for (;;) ::pause();  // another thread is reporting, and will end the process
  }
  // The process must also end if nobody reads its log, or if the unwinder hangs.
  constexpr unsigned kSecondsToReport = 3;
  std::signal(SIGALRM, [](int) { DieOfFirstSignal(); });
  UnblockSignal(SIGALRM);
  ::alarm(kSecondsToReport);

  for (const FatalSignal& fatal : kFatalSignals) {
    if (fatal.number == number) WriteLine({"portcullis crashed: ", fatal.name});
  }
  WriteLine({"version: ", running_version});
  if (!running_commit.empty()) WriteLine({"commit: ", running_commit});
  WriteLine({"build ID: ", running_image.build_id.data()});
  WriteEvaluation();
  WriteAddress("load address", running_image.load_address);
  int frames_left = 64;
  _Unwind_Backtrace(WriteFrame, &frames_left);
  DieOfFirstSignal();
}

}  // namespace

void ReportCrashes(const char* version, const char* commit) {
  running_version = version;
  running_commit = commit;
  running_image = FindLoadedImage();
  struct sigaction action{};
  action.sa_handler = OnFatalSignal;
  action.sa_flags = SA_ONSTACK;
  sigfillset(&action.sa_mask);
  for (const FatalSignal& fatal : kFatalSignals) {
    // Keep any existing handler. It belongs to a sanitizer, whose report is more detailed.
    struct sigaction before{};
    ::sigaction(fatal.number, nullptr, &before);
    if (before.sa_handler == SIG_DFL) ::sigaction(fatal.number, &action, nullptr);
  }
}

}  // namespace portcullis::exe
