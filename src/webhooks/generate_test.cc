// Tests the webhooks that only `serve --register` adds. tests/cli covers those of `webhooks
// generate`.

#include "webhooks/generate.h"

#include <gtest/gtest.h>

#include "json/json.h"

namespace portcullis::webhooks {
namespace {

// Updates must be checked too, or a valid policy or TTL label could be edited into an invalid one.
TEST(GenerateConfigurations, WritesAreCheckedOnCreateAndOnUpdate) {
  base::Arena arena;
  WebhookTarget target;
  target.url = "https://policy.example.com";
  target.checks_policies = true;
  target.checks_ttl = true;
  const auto configurations =
      GenerateConfigurations({}, target, schema::TypeTable::Builtin(), arena);
  ASSERT_EQ(configurations.size(), 1U);
  std::vector<std::string> operations;
  for (const doc::Value& hook : doc::Items(configurations[0], "webhooks")) {
    for (const doc::Value& rule : doc::Items(hook, "rules")) {
      operations.push_back(std::string(hook.StringAt("name")) + " " +
                           json::ToString(*rule.Find("operations")));
    }
  }
  EXPECT_EQ(operations,
            (std::vector<std::string>{R"(validate-policy.portcullis.svc ["CREATE","UPDATE"])",
                                      R"(validate-ttl.portcullis.svc ["CREATE","UPDATE"])"}));
}

}  // namespace
}  // namespace portcullis::webhooks
