// On macOS a new thread has 512 KiB of stack, where Linux gives it 8 MiB. The limits on the depth
// of documents and expressions assume the larger size, and std::thread cannot ask for it. So the
// executable, but not the embedding library, has its own pthread_create.

#ifdef __APPLE__

#include <dlfcn.h>
#include <pthread.h>

#include <cstddef>

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                              void* (*start)(void*), void* argument) {
  static const auto kCreate =
      reinterpret_cast<decltype(&pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"));
  if (attributes != nullptr) return kCreate(thread, attributes, start, argument);
  pthread_attr_t large;
  ::pthread_attr_init(&large);
  ::pthread_attr_setstacksize(&large, std::size_t{8} << 20U);
  const int status = kCreate(thread, &large, start, argument);
  ::pthread_attr_destroy(&large);
  return status;
}

#endif  // __APPLE__
