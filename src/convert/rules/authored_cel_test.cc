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
  const auto marked = [](Reference& reference) {
    if (reference.name == "a") reference = {"x.y", reference.field.empty() ? "" : "c"};
  };
  EXPECT_EQ(WithReferencesChanged("has((a) . b) && 'µa.b' + z.a.b + ab.b == a.?b // a.b", marked),
            "has((x.y) . c) && 'µa.b' + z.a.b + ab.b == x.y.?b // a.b");
}

}  // namespace
}  // namespace portcullis::convert
