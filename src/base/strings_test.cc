#include "base/strings.h"

#include <gtest/gtest.h>

namespace portcullis::base {
namespace {

using Parts = std::vector<std::string_view>;

TEST(StringsTest, OnlySplitKeepsEmptyParts) {
  EXPECT_EQ(Split(",a,,b,", ','), (Parts{"", "a", "", "b", ""}));
  EXPECT_EQ(SplitNonEmpty(",a,,b,", ','), (Parts{"a", "b"}));
  EXPECT_EQ(Split(std::string_view(), ','), Parts{""});
  EXPECT_EQ(SplitNonEmpty(std::string_view(), ','), Parts{});
}

TEST(StringsTest, CaseChangesOnlyInAscii) {
  EXPECT_EQ(Lower("@AZ[\xC3\x84"), "@az[\xC3\x84");
  EXPECT_TRUE(EqualsIgnoringCase(std::string_view("a\0B", 3), std::string_view("A\0b", 3)));
  EXPECT_FALSE(EqualsIgnoringCase(std::string_view("a\0b", 3), std::string_view("a\0c", 3)));
  EXPECT_FALSE(EqualsIgnoringCase("\xC3\x84", "\xC3\xA4"));
}

TEST(StringsTest, ReadsAndWritesHexadecimal) {
  for (int byte = 0; byte < 256; ++byte) {
    const auto c = static_cast<char>(byte);
    const std::size_t at = std::string_view("0123456789abcdef").find(Lower(c));
    EXPECT_EQ(HexValue(c), at == std::string_view::npos ? -1 : static_cast<int>(at)) << byte;
  }
  std::string out;
  AppendHex(out, 0);
  AppendHex(out, 0xAB, 4);
  AppendPercentEscape(out, '\xE4');
  AppendPercentEscape(out, '\n');
  AppendHex(out, UINT64_MAX, 2);
  EXPECT_EQ(out, "000ab%E4%0Affffffffffffffff");
}

TEST(StringsTest, TrimsOnlyTheNamedCharacters) {
  EXPECT_EQ(Trim(" \ta b\n ", " \t"), "a b\n");
  EXPECT_EQ(Trim("  ", " "), "");
}

}  // namespace
}  // namespace portcullis::base
