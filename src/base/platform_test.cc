#include "base/platform.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>

namespace portcullis::base {
namespace {

TEST(Platform, PipesAreCountedAndClosedOnExec) {
  const std::size_t before = OpenFileCount();
  std::array<int, 2> ends{};
  ASSERT_EQ(OpenPipe(ends), 0);
  EXPECT_EQ(OpenFileCount(), before + 2);
  for (const int end : ends) {
    EXPECT_EQ(::fcntl(end, F_GETFD), FD_CLOEXEC);
    ::close(end);
  }
}

TEST(Platform, SocketsDoNotBlock) {
  const int listener = OpenStreamSocket(AF_INET);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  ASSERT_EQ(::bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(listener, 1), 0);
  EXPECT_EQ(::fcntl(listener, F_GETFD), FD_CLOEXEC);
  EXPECT_EQ(AcceptConnection(listener), -1);
  EXPECT_EQ(errno, EAGAIN);
  ::close(listener);
}

TEST(Platform, DescribesTheProcess) {
  EXPECT_GT(ResidentBytes(), std::size_t{100'000});
  EXPECT_TRUE(ExecutablePath().ends_with("/pc_base_test"));
  EXPECT_NE(RandomSeed(), RandomSeed());
}

}  // namespace
}  // namespace portcullis::base
