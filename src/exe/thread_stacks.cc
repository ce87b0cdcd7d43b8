#include "exe/thread_stacks.h"

#include <dlfcn.h>
#include <pthread.h>
#include <sys/resource.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <memory>
#include <thread>

namespace {

#ifdef NDEBUG
constexpr std::size_t kStackBytes = std::size_t{8} << 20U;
#else
constexpr std::size_t kStackBytes = std::size_t{64} << 20U;  // unoptimised frames are larger
#endif

// Owns pthread attributes that ask for a stack of kStackBytes.
class LargeStack {
 public:
  LargeStack() {
    ::pthread_attr_init(&attributes_);
    ::pthread_attr_setstacksize(&attributes_, kStackBytes);
  }
  ~LargeStack() { ::pthread_attr_destroy(&attributes_); }
  LargeStack(const LargeStack&) = delete;
  LargeStack& operator=(const LargeStack&) = delete;

  const pthread_attr_t* get() const { return &attributes_; }

 private:
  pthread_attr_t attributes_{};
};

// Installs an alternate signal stack for the thread that creates this object. As a local variable
// it lies at the start of the ordinary stack, far from an overflow, and takes no memory until a
// signal arrives.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    stack.ss_sp = bytes_.data();
    stack.ss_size = bytes_.size();
    ::sigaltstack(&stack, &before_);
  }
  ~SignalStack() { ::sigaltstack(&before_, nullptr); }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  stack_t before_{};
  std::array<std::byte, std::size_t{64} * 1024> bytes_;
};

using ThreadFunction = void* (*)(void*);
using ThreadCreator = int(pthread_t*, const pthread_attr_t*, ThreadFunction, void*);

struct ThreadStart {
  ThreadFunction function;
  void* argument;
};

void* RunWithSignalStack(void* owned) {
  const std::unique_ptr<ThreadStart> start(static_cast<ThreadStart*>(owned));
  SignalStack stack;
  return start->function(start->argument);
}

// Starts a thread with an alternate signal stack. The thread gets a large stack unless the caller
// has passed attributes.
[[maybe_unused]] int CreateThread(ThreadCreator* create, pthread_t* thread,
                                  const pthread_attr_t* attributes, ThreadStart start) {
  auto* owned = new ThreadStart(start);
  const int error = create(thread, attributes != nullptr ? attributes : LargeStack().get(),
                           RunWithSignalStack, owned);
  if (error != 0) delete owned;
  return error;
}

}  // namespace

// Intercepts pthread_create, so that all threads get large stacks, including those of libraries.
// Sanitized builds skip this, because a sanitizer replaces pthread_create itself.
#if defined(PORTCULLIS_STATIC)
extern "C" ThreadCreator __real_pthread_create;
extern "C" int __wrap_pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                                     ThreadFunction function, void* argument) {
  return CreateThread(__real_pthread_create, thread, attributes, {function, argument});
}
#elif !defined(PORTCULLIS_SANITIZED)
extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              ThreadFunction function, void* argument) {
  static const auto kCreate =
      reinterpret_cast<ThreadCreator*>(::dlsym(RTLD_NEXT, "pthread_create"));
  return CreateThread(kCreate, thread, attributes, {function, argument});
}
#endif

namespace portcullis::exe {

int RunWithLargeStacks(const std::function<int()>& program) {
#if defined(PORTCULLIS_SANITIZED) && !defined(__APPLE__)
  ::pthread_setattr_default_np(LargeStack().get());
#endif
  SignalStack stack;
  rlimit main_stack{};
  if (::getrlimit(RLIMIT_STACK, &main_stack) == 0 && main_stack.rlim_cur >= kStackBytes)
    return program();
  int status = 0;
  std::thread([&] { status = program(); }).join();
  return status;
}

}  // namespace portcullis::exe
