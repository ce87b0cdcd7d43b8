#include "convert/language/text_tests.h"

#include "base/text.h"
#include "convert/cel_fixture.h"
#include "convert/tree/print.h"

namespace portcullis::convert {
namespace {

using TextTests = CelFixture;

TEST_F(TextTests, WildcardsMatchAsInClassicPolicies) {
  const auto word = [&](const std::vector<std::string>& letters) {
    std::string out;
    for (std::size_t size = Below(4); size > 0; --size) out += OneOf(letters);
    return out;
  };
  int matches = 0;
  for (int round = 0; round < 400; ++round) {
    const std::string pattern = word({"a", ".", "*", "*", "?", "\\", "("});
    const std::string text = word({"a", "a", ".", "\\", "(", "\n"});
    const bool expected = base::WildcardMatch(pattern, text);
    matches += expected ? 1 : 0;
    EXPECT_EQ(
        ResultOf(Print(MatchesWildcard(Call("string", {Name("object")}, Type::kString), pattern)),
                 doc::Value::String(text)),
        expected ? "true" : "false")
        << pattern << " " << text;
  }
  EXPECT_GT(matches, 40);
}

}  // namespace
}  // namespace portcullis::convert
