#include "pattern/matcher.h"

#include <gtest/gtest.h>

#include <string>
#include <tuple>

#include "doc/edit.h"
#include "json/json.h"
#include "pattern/operators.h"
#include "pattern/shared_patterns.h"
#include "yaml/yaml.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

// What the recorded cases of tests/data/kyverno-patterns do not show: the member that decided, and
// answers that depend on more than one place.
class MatcherTest : public testing::Test {
 protected:
  Value Read(std::string_view text) {
    auto parsed = yaml::Parse(arena_.CopyString(text), arena_);
    EXPECT_TRUE(parsed.ok()) << text;
    return parsed.ok() ? *parsed : Value();
  }
  Mismatch Match(std::string_view pattern, std::string_view resource) {
    return Matcher::Compile(Read(pattern), arena_)->Match(Read(resource), arena_);
  }
  // "spec.containers[0].image: found, expected"
  std::string Deciding(std::string_view pattern, std::string_view resource) {
    const Mismatch found = Match(pattern, resource);
    return std::string(found.member) + ": " + json::ToString(found.found) + ", " +
           json::ToString(found.expected);
  }

  base::Arena arena_;
};

TEST_F(MatcherTest, TellsTheMemberThatDecided) {
  EXPECT_EQ(Deciding("{spec: {containers: [{image: '!*:latest'}]}}",
                     "{spec: {containers: [{image: 'a:1'}, {image: 'b:latest'}]}}"),
            R"(spec.containers[1].image: "b:latest", "!*:latest")");
  EXPECT_EQ(Deciding("{metadata: {labels: {app.io/team: '?*'}}}", "{metadata: {labels: {}}}"),
            R"(metadata.labels["app.io/team"]: null, "?*")");
  EXPECT_EQ(Deciding("{spec: {a: '*'}}", "{spec: {}}"), R"(spec.a: null, "*")");
  EXPECT_EQ(Deciding("{spec: {'X(a)': 'null'}}", "{spec: {a: 1}}"), "spec.a: 1, null");
  EXPECT_EQ(Deciding("{'(kind)': Pod}", "{kind: Job}"), R"(kind: "Job", "Pod")");
  EXPECT_EQ(Deciding("{'^(l)': [{a: 1}, {a: 2}]}", "{l: [{a: 1}]}"), R"(l: [{"a":1}], {"a":2})");
}

TEST_F(MatcherTest, AWrappedPatternSharesItsNodesAndGivesTheSameAnswers) {
  const Value inner = Read("{labels: {'a*': b}, list: [{'(name)': web, port: 80}]}");
  SharedPatterns shared(arena_);
  shared.Compile(inner);
  for (const auto& [key, name, shares] : {std::tuple{"spec", "spec", true},
                                          {"(spec)", "spec", false},
                                          {"metadata", "metadata", false}}) {
    const Value pattern = doc::WithEntry(arena_, Value::EmptyMap(), key, inner);
    const std::size_t start = arena_.bytes_used();
    const Matcher* sharing = shared.Compile(pattern);
    const std::size_t between = arena_.bytes_used();
    const Matcher* alone = Matcher::Compile(pattern, arena_);
    EXPECT_EQ(2 * (between - start) < arena_.bytes_used() - between, shares) << key;
    for (const char* text : {"{labels: {ab: b}, list: [{name: web, port: 80}]}",
                             "{labels: {'a*': b}, list: [{name: web, port: 80}]}",
                             "{list: [{name: web, port: 81}]}", "{list: [{port: 81}]}", "{}"}) {
      const Value object = doc::WithEntry(arena_, Value::EmptyMap(), name, Read(text));
      const Mismatch found = sharing->Match(object, arena_), wanted = alone->Match(object, arena_);
      EXPECT_EQ(std::tie(found.outcome, found.path, found.error),
                std::tie(wanted.outcome, wanted.path, wanted.error))
          << key << " " << text;
    }
  }
}

TEST_F(MatcherTest, AnAnchoredKeyThatIsNowhereLeavesTheFailureWithoutPath) {
  const std::string_view pattern = "{spec: {'^(l)': [{a: 1}], b: x}}";
  EXPECT_EQ(Match(pattern, "{spec: {b: y}}").path, "");
  EXPECT_EQ(Match(pattern, "{spec: {b: y}}").outcome, Outcome::kFail);
  EXPECT_EQ(Match(pattern, "{spec: {b: y, l: [{a: 1}]}}").path, "/spec/b/");
  // One item that has the key is enough.
  EXPECT_EQ(Match("{l: [{'(a)': x, b: y}]}", "{l: [{b: z}, {a: x, b: z}]}").path, "/l/1/b/");
}

TEST_F(MatcherTest, NoSiblingOutweighsAGlobalAnchor) {
  const std::string_view pattern = "{'=(a)': {'<(disk)': hdd}, 'X(b)': 'null', c: 1}";
  EXPECT_EQ(Match(pattern, "{a: {disk: ssd}, c: 2}").outcome, Outcome::kSkip);
  EXPECT_EQ(Match(pattern, "{a: {disk: ssd}, b: 1}").outcome, Outcome::kSkip);
  EXPECT_EQ(Match(pattern, "{a: {disk: hdd}, c: 2}").outcome, Outcome::kFail);
  // A condition in a nested map is outweighed, also inside an existence anchor.
  EXPECT_EQ(
      Match("{'^(l)': [{'=(a)': {'(disk)': hdd}, 'X(b)': 'null'}]}", "{l: [{a: {disk: ssd}}]}")
          .outcome,
      Outcome::kPass);
}

TEST_F(MatcherTest, LabelsOfPodTemplatesTakeWildcardsToo) {
  const std::string_view pattern = "{spec: {metadata: {'=(labels)': {'=(a*)': x}}}}";
  EXPECT_EQ(Match(pattern, "{spec: {metadata: {labels: {ab: x}}}}").outcome, Outcome::kPass);
  EXPECT_EQ(Match(pattern, "{spec: {metadata: {labels: {ab: y}}}}").path,
            "/spec/metadata/labels/ab/");
}

TEST_F(MatcherTest, RefusesPatternsThatAreNestedTooDeeply) {
  Value pattern = Value::Int(1);
  Value resource = Value::Int(1);
  for (int i = 0; i < 20000; ++i) {
    const auto wrap = [&](std::string_view key, const Value& inner) {
      return doc::MakeMap(arena_, {{{Value::String(key), inner}}});
    };
    pattern = wrap("=(a)", pattern);
    resource = wrap("a", resource);
  }
  const Mismatch found = Matcher::Compile(pattern, arena_)->Match(resource, arena_);
  EXPECT_EQ(found.outcome, Outcome::kError);
  EXPECT_EQ(found.error, "the pattern is nested more than 500 levels");
  EXPECT_EQ(Matcher::Compile(Read("{a: x}"), arena_)->Match(resource, arena_).outcome,
            Outcome::kFail);
}

TEST(ScalarTest, NumbersCompareByValueHoweverTheyAreWritten) {
  EXPECT_TRUE(MatchScalar(Value::String("1"), Value::Double(1.0)));
  EXPECT_TRUE(MatchScalar(Value::Int(1), Value::Double(1.0)));
  // As a text, a fraction has an exponent, also one of nothing: 1E+00.
  EXPECT_FALSE(MatchScalar(Value::String("?"), Value::Double(1.0)));
  EXPECT_TRUE(MatchScalar(Value::Int(9007199254740993), Value::Int(9007199254740993)));
  EXPECT_FALSE(MatchScalar(Value::Int(9007199254740993), Value::Int(9007199254740992)));
  EXPECT_TRUE(MatchScalar(Value::String(">9007199254740992"), Value::Int(9007199254740993)));
  EXPECT_TRUE(MatchScalar(Value::String("<0.0000002"), Value::Double(1e-7)));
  EXPECT_FALSE(MatchScalar(Value::String("5"), Value::Double(1e300)));
}

TEST(ScalarTest, TextsThatOnlyLookLikeQuantitiesAreTexts) {
  EXPECT_FALSE(MatchScalar(Value::String("M"), Value::String("G")));
  EXPECT_FALSE(MatchScalar(Value::String("k"), Value()));
}

TEST(OperatorTest, NamesInOtherSpellings) {
  EXPECT_EQ(ParseOperator("anyin"), Operator::kAnyIn);
  EXPECT_EQ(ParseOperator("NOTEQUAL"), Operator::kNotEquals);
  EXPECT_EQ(ParseOperator("greaterthan"), Operator::kNever);
  EXPECT_EQ(ParseOperator("AnyInn"), std::nullopt);
}

TEST(OperatorTest, HugeNumbersOfSeconds) {
  base::Arena arena;
  EXPECT_TRUE(
      Compare(Operator::kDurationGreaterThan, Value::Int(INT64_MAX), Value::String("1h"), arena));
  EXPECT_TRUE(Compare(Operator::kDurationLessThan, Value::Double(-1e300), Value::Int(0), arena));
}

}  // namespace
}  // namespace portcullis::pattern
