#include "convert/yaml_text.h"

#include "convert/cel_fixture.h"

namespace portcullis::convert {
namespace {

using YamlText = CelFixture;

TEST_F(YamlText, ReadsBackAsItWas) {
  const doc::Value document =
      Parsed(R"({"texts": ["*", "", "yes", "1", "a, b", "a: b", "#", "!a", "null"],
      "items": [{"expression": "a == 'b' ? \"c\" : d"}, {"expression": "!a ||\n  b"}, {"expression": " a\n"}],
      "empty": {"list": [], "map": {}}, "yes": 1})");
  EXPECT_TRUE(doc::DataEqual(Parsed(PolicyYaml(document)), document)) << PolicyYaml(document);
}

}  // namespace
}  // namespace portcullis::convert
