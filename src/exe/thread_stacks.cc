#include "exe/thread_stacks.h"

#include <pthread.h>
#include <sys/resource.h>

#include <cstddef>
#include <thread>

#ifdef __APPLE__
#include <dlfcn.h>
#endif

namespace {

constexpr std::size_t kStackBytes = std::size_t{8} << 20U;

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

}  // namespace

#ifdef __APPLE__
// macOS has no call that sets the default.
extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              void* (*start)(void*), void* argument) {
  static const auto kCreate =
      reinterpret_cast<decltype(&pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"));
  return kCreate(thread, attributes != nullptr ? attributes : LargeStack().get(), start, argument);
}
#endif

namespace portcullis::exe {

int RunWithLargeStacks(const std::function<int()>& program) {
#ifndef __APPLE__
  ::pthread_setattr_default_np(LargeStack().get());
#endif
  rlimit main_stack{};
  if (::getrlimit(RLIMIT_STACK, &main_stack) == 0 && main_stack.rlim_cur >= kStackBytes)
    return program();
  int status = 0;
  std::thread([&] { status = program(); }).join();
  return status;
}

}  // namespace portcullis::exe
