#include "apiserver/shared_parts.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "apiserver/decode.h"
#include "apiserver/defaulting/defaulting.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "json/json.h"

namespace portcullis::apiserver {
namespace {

// Returns all that the API server makes of `object`, which is defaulted twice as around a mutation.
std::string Examine(const doc::Value& object, bool warns, base::Arena& arena) {
  const schema::TypeTable& types = schema::TypeTable::Builtin();
  const DecodeCheck check = CheckDecode(*types.FindKindOf(object)->schema, object);
  std::vector<std::string> texts = check.unknown_fields;
  std::vector<Warning> warnings;
  DefaultOptions options;
  options.warnings = warns ? &warnings : nullptr;
  const doc::Value once = Default(object, types, arena, options);
  texts.push_back(json::ToString(once));
  options.stored = true;
  texts.push_back(json::ToString(Default(once, types, arena, options)));
  for (const Warning& warning : warnings) texts.push_back(warning.text);
  return check.error + testing::PrintToString(texts);
}

TEST(SharedParts, ChangeNoResult) {
  for (const std::string extra : {"", R"("misspelt":1,)", R"("stdin":"yes",)"}) {
    base::Arena arena;
    const doc::Value original = *json::Parse(
        R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"a"},"spec":{"containers":[
            {"name":"a","image":"a","ports":[{"containerPort":80}]},
            {)" +
            extra + R"("name":"b","image":"b:1","resources":{"limits":{"memory":"1024Mi"}}}]}})",
        arena);
    SharedParts parts(original);
    base::Arena scratch;
    for (const auto& [path, value] : {std::pair("spec.containers[0].image", R"("a:1")"),
                                      {"spec.containers[0].image", R"("a:latest")"},
                                      {"spec.containers[0].image", "1"},
                                      {"spec.hostNetwork", "true"},
                                      {"spec.containers[1].resources.limits.memory", R"("2048Mi")"},
                                      {"spec.hostNetwork", "false"}}) {
      scratch.Reset();
      const doc::Value copy =
          *doc::SetAt(scratch, original, *doc::ParsePath(path), *json::Parse(value, scratch));
      for (const bool warns : {false, true}) {
        const std::string expected = Examine(copy, warns, scratch);
        const SharedParts::Use use(parts);
        EXPECT_EQ(Examine(copy, warns, scratch), expected) << extra << path;
        EXPECT_EQ(SharedParts::Having(*original.Find("metadata")), &parts);
        EXPECT_EQ(SharedParts::Having(copy), nullptr);
      }
    }
    EXPECT_EQ(SharedParts::Having(original), nullptr);
  }
}

}  // namespace
}  // namespace portcullis::apiserver
