#include "variables/template.h"

#include <gtest/gtest.h>

#include <string>

#include "json/json.h"
#include "variables/query.h"

namespace portcullis::variables {
namespace {

using doc::Value;

// A scope over one document.
class DocumentScope final : public Scope {
 public:
  explicit DocumentScope(const Value& document) : document_(document) {}

  jmespath::Answer Find(std::string_view name, base::Arena& /*arena*/) override {
    const Value* member = document_.Find(name);
    if (member == nullptr) return {jmespath::Answer::State::kNotFound, {}, {}};
    return {jmespath::Answer::State::kValue, *member, {}};
  }
  jmespath::Answer Whole(base::Arena& /*arena*/) override {
    return {jmespath::Answer::State::kValue, document_, {}};
  }
  jmespath::Host& host() override { return host_; }
  std::string_view current_object() const override {
    return document_.Find("target") == nullptr ? "request.object" : "target";
  }
  bool deletes() const override { return deletes_; }
  bool IsAuthored(std::string_view name) const override { return name.starts_with("own"); }

  bool deletes_ = false;

 private:
  const Value& document_;
  jmespath::Host host_;
};

constexpr std::string_view kData = R"({
  "a": "A", "b": "B", "k": "a", "num": 5, "nul": null, "list": ["p", "q"], "t": "{{b}}",
  "map": {"x": "{{b}}", "y": "<&>"}, "quote": "it's", "back": "end\\", "tick": "`",
  "inject": "' || 'x", "two": "a.b", "dash": "my-c", "own_path": "map.x", "small": 1e-7,
  "request": {"operation": "CREATE", "object": {"metadata": {"name": "web", "labels": {"a/b": "v"}}},
              "oldObject": {"metadata": {"name": "old"}}}
})";

std::string Show(const Rendered& rendered) {
  return rendered.ok() ? json::ToString(rendered.value) : std::string(rendered.error);
}

class TemplateTest : public testing::Test {
 protected:
  std::string Render(std::string_view document, const CompileOptions& options = {}) {
    const Value value = json::Parse(document, arena_).value();
    const Template written = Template::Compile(value, options, arena_);
    return Show(written.Render(scope_, arena_));
  }
  std::string Text(std::string_view text) {
    const Template written = Template::Compile(Value::String(text), {}, arena_);
    return Show(written.Render(scope_, arena_));
  }

  base::Arena arena_;
  Value data_ = json::Parse(kData, arena_).value();
  DocumentScope scope_{data_};
};

TEST_F(TemplateTest, DataIsNeverRead) {
  EXPECT_EQ(Text("x {{t}}"), R"("x {{b}}")");
  EXPECT_EQ(Text("m={{map}}"), R"("m={\"x\":\"{{b}}\",\"y\":\"\\u003c\\u0026\\u003e\"}")");
  EXPECT_EQ(Text("{{map}}"), R"({"x":"{{b}}","y":"<&>"})");
  EXPECT_EQ(Text("{{back}}{{a}}"), R"("end\\A")");
  EXPECT_EQ(Text("{{- a}}{{b}}"), R"("AB")");
  EXPECT_EQ(Text("é{{a}}"), R"("éA")");
  EXPECT_EQ(Text("{{small}}!"), R"("1e-07!")");
}

TEST_F(TemplateTest, HolesInExpressionsNeverBreakOut) {
  EXPECT_EQ(Text("{{ '{{quote}}' }}"), R"("it's")");
  EXPECT_EQ(Text("{{ to_string('{{inject}}') }}"), R"("' || 'x")");
  EXPECT_EQ(Text("{{ '{{back}}' }}"), R"("end\\")");
  EXPECT_EQ(Text("{{ request.object.metadata.labels.\"{{ 'a/b' }}\" }}"), R"("v")");
  EXPECT_EQ(Text("{{ `[\"{{tick}}\", {{num}}]` }}"), R"(["`",5])");
  EXPECT_EQ(Text("{{ {{k}} }}"), R"("A")");
  EXPECT_EQ(Text("{{ {{num}} }}"), "5");
  EXPECT_EQ(Text("{{ list[{{ `1` }}] }}"), R"("q")");
  EXPECT_EQ(Text("{{ list | [{{ `1` }}] }}"), R"("q")");
  EXPECT_EQ(Text("{{ list[{{ `1` }}:] }}"), R"(["q"])");
  EXPECT_EQ(Text("{{ {{two}} }}"),
            "failed to resolve a.b at path : value of {{two}} cannot be used as an expression");
  EXPECT_EQ(Text("{{ request.{{dash}} }}"),
            "failed to resolve request.my-c at path : value of {{dash}} cannot be used as an "
            "expression");
  // What the authors of policies wrote may be an expression.
  EXPECT_EQ(Text("{{ {{own_path}} }}"), R"("{{b}}")");
}

TEST_F(TemplateTest, BracesThatBalanceAreHoles) {
  EXPECT_EQ(Text("{{ merge(map, `{\"z\":{\"q\":1}}`).z }}"), R"({"q":1})");
  EXPECT_EQ(Text("{{ '{' }}"), R"("{")");
  EXPECT_EQ(Text("{{ if {x} {y{z}} }}"), R"("{{ if {x} {y{z}} }}")");
}

TEST_F(TemplateTest, PlaceOfTheObject) {
  EXPECT_EQ(Render(R"j({"metadata":{"=(name)":"{{@}}"}})j"), R"j({"metadata":{"=(name)":"web"}})j");
  EXPECT_EQ(Render(R"({"p":{"metadata":{"name":"{{@}}"}}})", {.path = "/x", .shape = "/p"}),
            R"({"p":{"metadata":{"name":"web"}}})");
  EXPECT_EQ(Render(R"({"metadata":{"zz":"{{@}}"}})", {.path = "/mutate"}),
            "failed to resolve request.object.metadata.zz at path /mutate/metadata/zz: JMESPath "
            "query failed: Unknown key \"zz\" in path");
}

TEST_F(TemplateTest, DeletedObjects) {
  scope_.deletes_ = true;
  EXPECT_EQ(Text("{{ request.object.metadata.name }}"), R"("old")");
  EXPECT_EQ(Text("{{ contains('request.object', 'old') }}"), "false");
  EXPECT_EQ(Text("{{ request.object.spec }}"),
            "failed to resolve request.oldObject.spec at path : JMESPath query failed: Unknown key "
            "\"spec\" in path");
}

TEST_F(TemplateTest, References) {
  EXPECT_EQ(Render(R"j({"a":"{{a}}","b":"$(./../a)"})j"), R"({"a":"A","b":"A"})");
  EXPECT_EQ(Render(R"j({"a":{"(b)":"1h"},"c":["$(>=/a/b)"]})j"),
            R"j({"a":{"(b)":"1h"},"c":[">=1h"]})j");
  // Absolute paths and messages count from the whole rule.
  EXPECT_EQ(Render(R"j({"a":"1","b":"$(/m/a)"})j", {.path = "/m"}), R"({"a":"1","b":"1"})");
  EXPECT_EQ(Render(R"j({"b":"$(HOME)"})j", {.path = "/m"}),
            "got nil resolved variable $(HOME) at path /m/b: <nil>");
}

TEST_F(TemplateTest, Keys) {
  EXPECT_EQ(Render(R"({"z":1,"{{a}}":2,"A":3})"), R"({"A":2,"z":1})");
  EXPECT_EQ(Render(R"({"{{nul}}":1})"), R"({"{{nul}}":1})");
}

TEST_F(TemplateTest, PartsWithoutHolesAreShared) {
  const Value document = json::Parse(R"({"a":[1,2,3],"b":"{{a}}"})", arena_).value();
  const Template shared = Template::Compile(document, {}, arena_);
  const Rendered rendered = shared.Render(scope_, arena_);
  EXPECT_EQ(rendered.value.Find("a")->bits(), document.Find("a")->bits());
  EXPECT_TRUE(Template::Compile(*document.Find("a"), {}, arena_).constant());
}

TEST_F(TemplateTest, Limits) {
  std::string deep = "a";
  for (int i = 0; i < 40; ++i) deep = "{{ " + deep + " }}";
  EXPECT_NE(Text(deep).find("nested more than 16 levels deep"), std::string::npos);
  std::string many;
  for (int i = 0; i < 200; ++i) many += "{{ join('', [to_string(map), to_string(map)]) }}";
  EXPECT_TRUE(Text(many).starts_with(R"("{\"x\":\"{{b}}\")"));
  EXPECT_NE(Text(std::string(600'000, 'x') + "{{a}}" + std::string(600'000, 'x'))
                .find("is longer than 1048576 bytes"),
            std::string::npos);
}

TEST_F(TemplateTest, UrlsKeepTheirSteps) {
  const CompileOptions url{.path = {}, .shape = {}, .is_url = true};
  EXPECT_EQ(Render(R"("/api/v1/namespaces/{{dash}}/pods/{{inject}}?x=1")", url),
            R"("/api/v1/namespaces/my-c/pods/%27%20%7C%7C%20%27x?x=1")");
}

TEST_F(TemplateTest, Queries) {
  const auto run = [&](std::string_view text, const Value* document = nullptr) {
    const Query query = Query::Compile(text);
    const QueryAnswer answer = query.Run(scope_, document, arena_);
    return answer.ok() ? json::ToString(answer.value) : std::string(answer.error);
  };
  EXPECT_EQ(run("map.x"), R"("{{b}}")");
  EXPECT_EQ(run("{{own_path}}"), R"("{{b}}")");
  EXPECT_EQ(run("\"{{k}}\""), R"("A")");
  EXPECT_EQ(run("metadata.name", data_.Find("request")->Find("object")), R"("web")");
  EXPECT_EQ(run("x.{{zz}}"),
            "failed to resolve zz at path : JMESPath query failed: Unknown key \"zz\" in path");
  // Only braces read the deleted object.
  scope_.deletes_ = true;
  EXPECT_EQ(run("[request.object.metadata.name, '{{ request.object.metadata.name }}']"),
            R"(["web","old"])");
}

}  // namespace
}  // namespace portcullis::variables
