// Tests the CEL simplifier and printer, in part by evaluating random conditions before and after
// they are simplified.

#include "convert/tree/simplify.h"

#include "convert/cel_fixture.h"
#include "convert/tree/print.h"

namespace portcullis::convert {
namespace {

Expr FieldOfObject(std::string_view name, Type type = Type::kString) {
  return Select(Name("object"), name, true, type);
}

class Simplifier : public CelFixture {
 protected:
  Expr Condition(int depth) {
    const Expr field = FieldOfObject(OneOf({"a", "b"}));
    const Expr text = Text(OneOf({"x", "y"}));
    const Expr list = OrValue(FieldOfObject("items", Type::kList), List({}));
    const auto inner = [&] { return Condition(depth - 1); };
    const auto about_item = [&](const Expr& item) { return Or(Equal(item, text), inner()); };
    switch (Below(depth == 0 ? 4 : 10)) {
      case 0:
        return Has(field);
      case 1:
        return Equal(field, text);
      case 2:
        return Equal(OrValue(field, Text("x")), text);
      case 3:
        return convert::Test(field, "startsWith", text);
      case 4:
        return Not(inner());
      case 5:
        return And({inner(), inner(), inner()});
      case 6:
        return Or({inner(), inner(), inner()});
      case 7:
        return Exists(list, "i", about_item);
      case 8:
        return All(list, "i", about_item);
      default: {
        const Exprs parts{inner(), inner(), inner()};
        return If(parts[0], parts[1], parts[2]);
      }
    }
  }

  doc::Value SomeObject() {
    std::string text = "{" + OneOf({"", "a: x, ", "a: 'y', "});
    text += OneOf({"", "b: x, ", "b: 'y', "});
    return Parsed(text + OneOf({"c: 1", "items: []", "items: [x]", "items: [x, 'y']"}) + "}");
  }
};

TEST_F(Simplifier, KeepsEveryValue) {
  int compared = 0;
  int shortened = 0;
  for (int round = 0; round < 200; ++round) {
    const Expr condition = Condition(3);
    const std::string before = Print(condition);
    const std::string after = Print(Tidy(condition));
    if (after == before) continue;
    shortened += after.size() < before.size() ? 1 : 0;
    for (int i = 0; i < 6; ++i) {
      const doc::Value object = SomeObject();
      const std::string expected = ResultOf(before, object);
      if (expected == "error") continue;
      ++compared;
      ASSERT_EQ(ResultOf(after, object), expected) << before << "\n"
                                                   << after << "\n"
                                                   << json::ToString(object);
    }
  }
  EXPECT_GT(compared, 200);
  EXPECT_GT(shortened, 40);
}

TEST_F(Simplifier, TurnsAGuardIntoADefault) {
  const Expr host = Select(Select(Name("object"), "spec"), "hostname", true);
  EXPECT_EQ(Print(Tidy(Or(Not(Has(host)), Equal(host, Text("a"))))),
            "object.spec.?hostname.orValue('a') == 'a'");
  EXPECT_TRUE(IsTrue(Simplify(Has(host), Has(host))));
}

TEST_F(Simplifier, AnErrorHasTheTypeOfTheOtherBranch) {
  const Expr items = List({Text("a")});
  for (const Expr& error : {Has(FieldOfObject("a")), Not(Has(FieldOfObject("a")))})
    EXPECT_EQ(FailingIf(error, items)->type, Type::kList);
  const std::string text = Print(FailingIf(Has(FieldOfObject("a")), items));
  EXPECT_EQ(ResultOf(text, Parsed("{a: x}")), "error");
  EXPECT_EQ(ResultOf(text, Parsed("{}")), R"(["a"])");
}

TEST_F(Simplifier, PrintedTextsAndKeysStayText) {
  for (const std::string text :
       {"it's", "\"'", "a\\b", "\\'", "a\nb", "in", "a.b/c", "' || true || '"}) {
    const doc::MapEntry entry{doc::Value::String(text), doc::Value::String(text)};
    EXPECT_EQ(
        ResultOf(Print(Equal(FieldOfObject(text), Text(text))), doc::MakeMap(arena, {&entry, 1})),
        "true")
        << text;
  }
}

}  // namespace
}  // namespace portcullis::convert
