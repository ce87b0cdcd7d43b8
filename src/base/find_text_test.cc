#include "base/find_text.h"

#include <gtest/gtest.h>
#include <random>
#include <string>

namespace portcullis::base {
namespace {

TEST(FindTextTest, AgreesWithTheStandardLibrary) {
  std::mt19937 random;  // NOLINT(cert-msc32-c,cert-msc51-cpp): every run has the same texts
  for (int round = 0; round < 300; ++round) {
    // A few `b`s in a long run of `a`s give many partial matches.
    std::string text(1500, 'a');
    for (int i = 0; i < round % 8; ++i) text[random() % text.size()] = 'b';
    std::string part = text.substr(random() % text.size(), random() % 700);
    if (round % 3 == 0) part += 'b';
    for (const std::size_t from :
         {std::size_t{0}, std::size_t{random() % text.size()}, text.size(), std::string::npos}) {
      ASSERT_EQ(FindText(text, part, from), text.find(part, from)) << round;
      ASSERT_EQ(FindLastText(text, part, from), text.rfind(part, from)) << round;
    }
  }
}

}  // namespace
}  // namespace portcullis::base
