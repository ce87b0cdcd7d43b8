#include "model/exception.h"

#include <gtest/gtest.h>
#include <string>

#include "base/arena.h"
#include "yaml/yaml.h"

namespace portcullis::model {
namespace {

TEST(ExceptionTest, NamesAPolicyOnlyIfThePrefixFitsTheScope) {
  constexpr std::string_view kWhole = "{}";
  constexpr std::string_view kContainers = "{annotations: {portcullis/containers: a.io/b}}";
  struct Case {
    std::string_view metadata;
    std::string_view spec;
    PolicyId policy;
    bool is_named;
  };
  const Case cases[] = {
      {kWhole, "{exceptions: [{policyName: p}]}", {"ClusterPolicy", "", "p"}, true},
      {kWhole, "{exceptions: [{policyName: p}]}", {"ClusterPolicy", "shop", "p"}, true},
      {kWhole, "{exceptions: [{policyName: p}]}", {"Policy", "shop", "p"}, false},
      {kWhole, "{exceptions: [{policyName: p}]}", {"ValidatingPolicy", "", "p"}, false},
      {kWhole, "{exceptions: [{policyName: shop/p}]}", {"Policy", "shop", "p"}, true},
      {kWhole, "{exceptions: [{policyName: shop/p}]}", {"Policy", "other", "p"}, false},
      {kWhole,
       "{policyRefs: [{name: p, kind: ValidatingPolicy}]}",
       {"ValidatingPolicy", "", "p"},
       true},
      {kWhole,
       "{policyRefs: [{name: p, kind: ValidatingPolicy}]}",
       {"MutatingPolicy", "", "p"},
       false},
      {kWhole, "{exceptions: [{policyName: 'containers:p'}]}", {"ClusterPolicy", "", "p"}, false},
      {kContainers,
       "{exceptions: [{policyName: 'containers:p'}]}",
       {"ClusterPolicy", "", "p"},
       true},
      {kContainers, "{exceptions: [{policyName: p}]}", {"ClusterPolicy", "", "p"}, false},
      {kContainers, "{policyRefs: [{name: 'containers:p', kind: K}]}", {"K", "", "p"}, true},
      {kWhole, "{exceptions: [{}, 1], policyRefs: 2}", {"ClusterPolicy", "", ""}, false},
  };
  base::Arena arena;
  for (const Case& one : cases) {
    const std::string text =
        "{metadata: " + std::string(one.metadata) + ", spec: " + std::string(one.spec) + "}";
    EXPECT_EQ(DecodeException(*yaml::Parse(text, arena)).Names(one.policy), one.is_named) << text;
  }
}

TEST(ExceptionTest, EndsByATimeOrALabel) {
  base::Arena arena;
  const auto decoded = [&](std::string_view text) {
    return DecodeException(*yaml::Parse(text, arena));
  };
  EXPECT_FALSE(decoded("{spec: {}}").ends());
  EXPECT_TRUE(decoded("{metadata: {labels: {cleanup.kyverno.io/ttl: 1h}}}").ends());
  EXPECT_EQ(decoded("{spec: {expiresAt: '1970-01-01T00:01:00Z'}}").expiry.value().seconds, 60);
  const Exception misspelt = decoded("{spec: {expiresAt: soon}}");
  EXPECT_TRUE(misspelt.ends());
  EXPECT_FALSE(misspelt.expiry.has_value());
}

}  // namespace
}  // namespace portcullis::model
