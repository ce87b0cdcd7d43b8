#include "doc/accessors.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "doc/literals.h"

namespace portcullis::doc {
namespace {

TEST(Accessors, ReadByNameAndByChain) {
  base::Arena arena;
  const Value spec = MapWithAll(
      arena, {{"on", Value::Bool(true)}, {"off", Value::Bool(false)}, {"count", Value::Int(3)}});
  const Value object = MapWithAll(arena, {{"spec", spec}});
  EXPECT_TRUE(BoolAt(spec, "on"));
  EXPECT_FALSE(BoolAt(spec, "off", true));
  EXPECT_TRUE(BoolAt(object, {"spec", "on"}));
  EXPECT_FALSE(BoolAt(object, {"spec", "off"}, true));
  EXPECT_EQ(IntegerAt(spec, "count", 7), 3);
  EXPECT_EQ(IntegerAt(object, {"spec", "count"}), 3);
  EXPECT_TRUE(DataEqual(MapAt(object, "spec"), spec));
  EXPECT_TRUE(DataEqual(MapAt(object, {"spec"}), spec));
  EXPECT_TRUE(FieldAt(object, "status").is_null());
  EXPECT_TRUE(FieldAt(object, {"spec", "count", "deeper"}).is_null());
}

TEST(Accessors, AnotherTypeCountsAsAbsent) {
  base::Arena arena;
  for (const Value& other : {Value(), Value::String("true"), Value::Double(1)}) {
    for (const Value& object : {other, Value::EmptyMap(), MapWithAll(arena, {{"a", other}})}) {
      EXPECT_FALSE(BoolAt(object, "a"));
      EXPECT_TRUE(BoolAt(object, "a", true));
      EXPECT_TRUE(BoolAt(object, {"a"}, true));
      EXPECT_EQ(IntegerAt(object, "a", 7), 7);
      EXPECT_EQ(IntegerAt(object, {"a"}, 7), 7);
      EXPECT_TRUE(DataEqual(MapAt(object, "a"), Value::EmptyMap()));
      EXPECT_TRUE(DataEqual(MapAt(object, {"a"}), Value::EmptyMap()));
      EXPECT_TRUE(StringsAt(object, "a").empty());
    }
  }
}

TEST(Accessors, ListsKeepEmptyStringsAndSkipOtherItems) {
  base::Arena arena;
  const Value items[] = {Value::String(""), Value::Int(1), Value(), Value::String("apps")};
  const Value rule = MapWithAll(arena, {{"apiGroups", Value::List(items)}});
  EXPECT_EQ(StringsAt(rule, "apiGroups"), (std::vector<std::string>{"", "apps"}));
  EXPECT_EQ(StringViewsAt(rule, "apiGroups"), (std::vector<std::string_view>{"", "apps"}));
}

TEST(Literals, EachMapLeavesOutWhatItsNameSays) {
  base::Arena arena;
  const auto names = [](const Value& map) {
    std::string out;
    for (const MapEntry& entry : map.as_map()) out.append(entry.key.as_string()).append(" ");
    return out;
  };
  const Value text = Value::String("");
  const Value list = Value::List({});
  const Value map = Value::EmptyMap();
  const Value zero = Value::Int(0);
  EXPECT_EQ(names(MapWithAll(arena, {{"null", Value()}, {"text", text}, {"list", list}})),
            "null text list ");
  EXPECT_EQ(names(MapWithoutEmptyContainers(
                arena,
                {{"null", Value()}, {"text", text}, {"list", list}, {"map", map}, {"zero", zero}})),
            "text zero ");
  EXPECT_EQ(names(MapWithoutUnset(arena, {{"null", Value()},
                                          {"text", ""},
                                          {"value", text},
                                          {"list", list},
                                          {"map", map},
                                          {"zero", zero}})),
            "value list map zero ");
}

TEST(Literals, StringsAreCopied) {
  base::Arena arena;
  std::vector<std::string> texts = {"a", ""};
  const Value list = MakeStringList(arena, texts);
  const Value map = MapWithoutUnset(arena, {{"name", texts[0]}});
  texts[0][0] = 'b';
  EXPECT_EQ(StringsOf(list), (std::vector<std::string>{"a", ""}));
  EXPECT_EQ(map.StringAt("name"), "a");
  EXPECT_EQ(MakeStringList(arena, std::vector<std::string>()).size(), 0U);
}

}  // namespace
}  // namespace portcullis::doc
