#include "guard.h"

#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <new>

#include "base/work_meter.h"

namespace portcullis::extremes {
namespace {

using Clock = std::chrono::steady_clock;

// A call is told to stop after kDeadline. It counts as hanging if it takes far more CPU time than
// that. Linear work on the large values takes milliseconds, and quadratic work much longer.
constexpr auto kDeadline = std::chrono::milliseconds(5);
constexpr int kHangSeconds = 3;
constexpr std::uint64_t kLargestWork = 10'000'000;

// By default a policy has 32 MiB, and a value in a request about 1 MiB. The arena's limit keeps
// that ratio. A call may pass it before it notices, and may build its result on the heap first.
constexpr std::size_t kArenaPerByte = 32;
constexpr std::size_t kHeapPerByte = 4 * kArenaPerByte;
constexpr int kTooMuchMemory = 3;  // an exit status

// The child's current call. The parent has the samples at the same addresses.
struct CurrentCall {
  std::array<const Sample*, 16> arguments;
  bool is_literal;
};

CurrentCall& SharedCall() {
  static void* const memory = ::mmap(nullptr, sizeof(CurrentCall), PROT_READ | PROT_WRITE,
                                     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return *static_cast<CurrentCall*>(memory);
}

struct Heap {
  std::size_t used = 0;
  std::size_t limit = 0;  // 0: none
} heap;

class Meter final : public base::WorkMeter {
 public:
  bool Allows(std::uint64_t units) override {
    has_refused_ = has_refused_ || units > kLargestWork || Clock::now() > deadline_;
    return !has_refused_;
  }
  bool has_refused() const override { return has_refused_; }

 private:
  const Clock::time_point deadline_ = Clock::now() + kDeadline;
  bool has_refused_ = false;
};

// SIGPROF ends the process after this much CPU time; 0: never.
void LimitCpuTime(int seconds) {
  static const char* const slowdown = std::getenv("PORTCULLIS_SLOWDOWN");
  itimerval timer{};
  timer.it_value.tv_sec = seconds * (slowdown != nullptr ? std::stol(slowdown) : 1);
  ::setitimer(ITIMER_PROF, &timer, nullptr);
}

template <typename Call>
void Guarded(const Arguments& arguments, bool is_literal, const Call& call) {
  static const std::size_t bytes = LargeBytes();
  std::ranges::copy(arguments, SharedCall().arguments.begin());
  SharedCall().is_literal = is_literal;
  base::Arena arena;
  arena.set_limit(bytes * kArenaPerByte);
  Meter meter;
  base::WorkMeter::current = &meter;
  heap.limit = heap.used + bytes * kHeapPerByte;
  LimitCpuTime(kHangSeconds);
  call(arena);
  heap.limit = 0;
  base::WorkMeter::current = nullptr;
}

std::string_view FailureOf(int status) {
  if (WIFSIGNALED(status) && WTERMSIG(status) == SIGPROF) return "does not return";
  return WIFEXITED(status) && WEXITSTATUS(status) == kTooMuchMemory ? "takes too much memory"
                                                                    : "crashes";
}

}  // namespace

testing::AssertionResult Survives(const std::vector<Samples>& parameters, const Calls& calls) {
  CurrentCall& current = SharedCall();
  PC_CHECK(parameters.size() <= current.arguments.size());
  const pid_t child = ::fork();
  if (child == 0) {
    ForEachPair(parameters, [&](const Arguments& arguments) {
      Guarded(arguments, false, [&](base::Arena& arena) { calls.computed(arguments, arena); });
    });
    ForEachLiteral(parameters, [&](const Arguments& arguments) {
      Guarded(arguments, true,
              [&](base::Arena& arena) { calls.literal(calls.text(TextsOf(arguments)), arena); });
    });
    ::_exit(0);
  }
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) != child) {
    return testing::AssertionFailure() << "cannot start a process";
  }
  if (status == 0) return testing::AssertionSuccess();
  const Arguments last(current.arguments.begin(),
                       current.arguments.begin() + std::ssize(parameters));
  return testing::AssertionFailure()
         << calls.text(TextsOf(last)) << " " << FailureOf(status) << " with "
         << (current.is_literal ? "literal" : "computed") << " arguments";
}

}  // namespace portcullis::extremes

// Each block begins with its size, so that the heap in use is known.
namespace {
constexpr std::size_t kBlockHeader = alignof(std::max_align_t);
}  // namespace

__attribute__((noinline)) void* operator new(std::size_t size) {
  using portcullis::extremes::heap;
  heap.used += size;
  if (heap.limit != 0 && heap.used > heap.limit) ::_exit(portcullis::extremes::kTooMuchMemory);
  char* const block = static_cast<char*>(std::malloc(size + kBlockHeader));
  if (block == nullptr) std::abort();
  std::memcpy(block, &size, sizeof size);
  return block + kBlockHeader;
}

__attribute__((noinline)) void operator delete(void* memory) noexcept {
  if (memory == nullptr) return;
  char* const block = static_cast<char*>(memory) - kBlockHeader;
  std::size_t size = 0;
  std::memcpy(&size, block, sizeof size);
  portcullis::extremes::heap.used -= size;
  std::free(block);
}

// The sanitizers replace each of the other forms, which would otherwise call the two above.
void* operator new[](std::size_t size) { return operator new(size); }
void* operator new(std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
  return operator new(size);
}
void* operator new[](std::size_t size, const std::nothrow_t& /*tag*/) noexcept {
  return operator new(size);
}
void operator delete(void* memory, std::size_t /*size*/) noexcept { operator delete(memory); }
void operator delete[](void* memory) noexcept { operator delete(memory); }
void operator delete[](void* memory, std::size_t /*size*/) noexcept { operator delete(memory); }
