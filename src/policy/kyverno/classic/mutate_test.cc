#include <gtest/gtest.h>

#include <string>

#include "policy/kyverno/classic/rule_fixture.h"

namespace portcullis::policy::kyverno::classic {
namespace {

class JsonPatchValues : public RuleTest {
 protected:
  // Runs a JSON patch that adds `value`, and returns the JSON that it wrote. `data` is the JSON of
  // the object's `text` field.
  std::string Written(const std::string& value, const std::string& data) {
    loader_ = NewLoader();
    EXPECT_EQ(
        AddRule("ConfigMap",
                R"(mutate: {patchesJson6902: "- op: add\n  path: /out\n  value: )" + value + "\"}"),
        "");
    Start("{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, text: " + data + "}",
          "configmaps");
    Run();
    EXPECT_EQ(request_.object.size(), 5U) << ObjectText();
    const doc::Value* out = request_.object.Find("out");
    return out == nullptr ? "nothing" : json::ToString(*out);
  }
};

TEST_F(JsonPatchValues, TextWithoutQuotesIsOneYamlValue) {
  const std::string bare = "{{ request.object.text }}";
  EXPECT_EQ(Written(bare, R"("5")"), "5");
  EXPECT_EQ(Written(bare, R"("null")"), "null");
  EXPECT_EQ(Written(bare, R"("[\"a\", \"b\"]")"), R"(["a","b"])");
  EXPECT_EQ(Written(bare, R"(" {\"a\": [1]}\n")"), R"({"a":[1]})");
  EXPECT_EQ(Written(bare, R"("[a, b]")"), R"(["a","b"])");
  EXPECT_EQ(Written("'" + bare + "'", R"("[1]")"), R"("[1]")");
}

TEST_F(JsonPatchValues, OtherTextStaysTextAndAddsNoOperation) {
  for (const std::string data : {R"("a: b")", R"("- a")", R"("[1")", R"("{{ request.name }}")",
                                 R"("[a]: b")", R"("[1]\n- op: add\n  path: /more\n  value: 1")"}) {
    EXPECT_EQ(Written("{{ request.object.text }}", data), data);
  }
}

}  // namespace
}  // namespace portcullis::policy::kyverno::classic
