// Tests the parts that identify a finding in a baseline (the committed file of accepted findings):
// which fields a CEL expression reads, which fields violate a check, and what digests ignore.

#include "baseline/violation_list.h"

#include <gtest/gtest.h>
#include <string>
#include <string_view>
#include <vector>

#include "baseline/check_reads.h"
#include "baseline/digests.h"
#include "json/json.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

using doc::Value;
using State = project::CheckResult::State;

class ReadsTest : public testing::Test {
 protected:
  Value Parse(const std::string& text) {
    return yaml::Parse(arena_.CopyString(text), arena_).value();
  }

  ReadFields ReadsOfCel(std::string_view expression) {
    const Value policy =
        Parse("{kind: ValidatingAdmissionPolicy, spec: {validations: [{expression: " +
              json::ToString(Value::String(expression)) + "}, {expression: object.other}]}}");
    return ReadsOf(policy, {.rule = "", .validation = 1, .kind = "Pod"}).object;
  }

  // Returns true if the objects `a` and `b` differ in a field that the expression reads.
  bool Tells(std::string_view expression, const std::string& a, const std::string& b) {
    const ReadFields reads = ReadsOfCel(expression);
    return reads.Text(Parse(a)) != reads.Text(Parse(b));
  }

  // Returns the violations of a fake check that requires `a` and `b` to be true, unless `exempt`
  // is. The check reports the field `blamed` if that is set, and otherwise the first field that is
  // not true.
  std::vector<std::string> Listed(const std::string& text, const std::string& blamed) {
    const auto evaluate = [&](const Value& object) -> project::CheckResult {
      const auto is_true = [&object](const char* key) {
        const Value* value = object.Find(key);
        return value != nullptr && value->is_bool() && value->as_bool();
      };
      if (is_true("exempt") || (is_true("a") && is_true("b"))) return {State::kPass, {}};
      return {State::kFail, !blamed.empty() ? blamed : is_true("a") ? "b" : "a"};
    };
    const Value object = Parse(text);
    const ReadFields reads = ReadsOfCel("object.exempt || object.a && object.b");
    const std::vector<Value> candidates = CandidatesFor({}, arena_);
    std::vector<std::string> paths;
    for (const Violation& violation :
         ListViolations({object, evaluate(object), reads, candidates, evaluate}, arena_))
      paths.push_back(doc::RenderPath(violation.path));
    return paths;
  }

  base::Arena arena_;
};

TEST_F(ReadsTest, AKnownKeyCoversOnlyItself) {
  for (const char* expression : {"has(object.m.a)", "'a' in object.m", "object.m['a'] == 1",
                                 "['a'].all(k, k in object.m)", "[object.m].all(m, m.a == 1)"}) {
    EXPECT_TRUE(Tells(expression, "{m: {a: 1, b: 1}}", "{m: {b: 1}}")) << expression;
    EXPECT_FALSE(Tells(expression, "{m: {a: 1, b: 1}}", "{m: {a: 1}, other: 1}")) << expression;
  }
}

TEST_F(ReadsTest, AComputedKeyCoversItsMap) {
  for (const std::string expression :
       {"object.key in object.m", "object.m[object.key] == 1", "object.m.exists(k, k == 'x')",
        "size(object.m) == 2", "object.m == {}", "{'x': object.m}.x.b == 1",
        "object.m[object.c ? 'a' : object.key] == 1"})
    EXPECT_TRUE(Tells(expression + " && has(object.m.a)", "{m: {a: 1, b: 1}}", "{m: {a: 1}}"))
        << expression;
  EXPECT_TRUE(Tells("object.l.all(i, size(i) == 1)", "{l: [{a: 1}]}", "{l: [{a: 1, b: 1}]}"));
}

TEST_F(ReadsTest, TheOrderOfItemsCountsOnlyIfItIsRead) {
  const std::string list = "{l: [{name: a, x: 1}, {name: b, x: 2, y: 1}]}";
  const std::string reversed = "{l: [{name: b, x: 2}, {name: a, x: 1}]}";
  EXPECT_FALSE(Tells("object.l.filter(i, i.x == 1).size() == 1", list, reversed));
  EXPECT_TRUE(Tells("object.l[0].x == 1", list, reversed));
  EXPECT_TRUE(Tells("object.l.all(i, i.x == 1)", list, "{l: [{name: a, x: 2}, {name: b, x: 1}]}"));
}

TEST_F(ReadsTest, ARepairThatTurnsTheCheckOffGivesNoList) {
  using Paths = std::vector<std::string>;
  EXPECT_EQ(Listed("{a: false}", ""), (Paths{"a", "b"}));
  EXPECT_EQ(Listed("{a: true}", ""), Paths{"b"});
  EXPECT_EQ(Listed("{a: true}", "exempt"), Paths{});
}

TEST(DigestsTest, NoneDependsOnASecretOrARoutineSetting) {
  const auto digests = [](const std::string& text) {
    const std::vector<std::string> texts = {text};
    return std::pair(UnreadDigest(texts), TextsDigest(texts));
  };
  for (const std::string start :
       {"kind: Secret\nstringData:\n  key: ", "secretGenerator:\n- literals:\n  - key=",
        "a: b\n---\nkind: Secret\nname: {{ a }} b\ndata:\n  key: "})
    EXPECT_EQ(digests(start + "one"), digests(start + "two")) << start;
  const std::string values = digests("{image: 'a:1', sidecar: {tag: v1}, replicas: 1}").first;
  EXPECT_EQ(values, digests("{sidecar: {tag: v2}, image: 'a:2', replicas: 3}").first);
  EXPECT_NE(values, digests("{image: 'b:1', sidecar: {tag: v1}, replicas: 1}").first);
  EXPECT_NE(values, digests("{image: 'a:1', sidecar: {tag: latest}, replicas: 1}").first);
}

}  // namespace
}  // namespace portcullis::baseline
