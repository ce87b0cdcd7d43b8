#include "convert/rules/authored_cel.h"

#include "convert/cel_fixture.h"

namespace portcullis::convert {
namespace {

using AuthoredCel = CelFixture;

TEST_F(AuthoredCel, AnAbsentFieldMakesItFalse) {
  for (const char* text : {"object.rules.all(r, r == 1)", "!(object.rules.size() > 1)"}) {
    const std::string guarded = WithGuards(text, {"rules"});
    EXPECT_EQ(ResultOf(guarded, Parsed("{}")), "false") << guarded;
    EXPECT_EQ(ResultOf(guarded, Parsed("{rules: [1]}")), "true") << guarded;
  }
}

TEST_F(AuthoredCel, AGuardOfTheAuthorCountsHoweverItIsSpelled) {
  for (const char* text :
       {"!has(object.a) || object.a == 1", "!has( object . a ) || object.a == 1"})
    EXPECT_EQ(WithGuards(text, {"a"}), text);
  EXPECT_EQ(ResultOf(WithGuards("object.a == 'has(object.a)'", {"a"}), Parsed("{}")), "false");
}

TEST_F(AuthoredCel, StringsAndCommentsAreNoCode) {
  const auto marked = [](const std::string& code) {
    return code.empty() ? code : "<" + code + ">";
  };
  EXPECT_EQ(WithCodeChanged("a + 'b\\'c' + \"d\" // e", marked), "<a + >'b\\'c'< + >\"d\"< >// e");
}

}  // namespace
}  // namespace portcullis::convert
