#include "base/platform.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <system_error>

#include "base/double_from_chars.h"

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

TEST(Platform, PortableDoublesFollowTheStandard) {
  struct Case {
    std::string_view text;
    std::ptrdiff_t length;
    double value;
    std::errc error = {};
    std::chars_format format = std::chars_format::general;
  };
  constexpr double kUntouched = 7;
  for (const Case& expected : {
           Case{"-1.5e3x", 6, -1500},
           Case{"1e", 1, 1},
           Case{"5e-324", 6, 5e-324},
           Case{"0x10", 1, 0},
           Case{"-0X1p4", 2, 0},
           Case{"1.8p1", 5, 3, {}, std::chars_format::hex},
           Case{"+1", 0, kUntouched, std::errc::invalid_argument},
           Case{"", 0, kUntouched, std::errc::invalid_argument},
           Case{"1e999", 5, kUntouched, std::errc::result_out_of_range},
           Case{"1e-999", 6, kUntouched, std::errc::result_out_of_range},
       }) {
    const char* const first = expected.text.data();
    for (const auto read : {PortableDoubleFromChars, DoubleFromChars}) {
      double value = kUntouched;
      const auto result = read(first, first + expected.text.size(), value, expected.format);
      EXPECT_EQ(result.ptr - first, expected.length) << expected.text;
      EXPECT_EQ(result.ec, expected.error) << expected.text;
      EXPECT_EQ(value, expected.value) << expected.text;
    }
  }
}

}  // namespace
}  // namespace portcullis::base
