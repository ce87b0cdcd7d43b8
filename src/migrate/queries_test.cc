#include "migrate/queries.h"

#include <gtest/gtest.h>

#include <cstddef>

namespace portcullis::migrate {
namespace {

// Returns true if the query would lose its data once Kyverno is gone.
bool GoesBlind(std::string_view query) {
  return !MissingIn(query, {"kyverno-admission-controller", "kyverno-svc-metrics"}, {"sec", "gate"})
              .empty();
}

TEST(MonitoringQueries, ThoseThatNeedKyvernoAreFound) {
  for (const char* query : {
           R"(up{job="kyverno-svc-metrics"} == 0)",
           R"(up{job = 'sec/kyverno-admission-controller'})",
           R"(ready{pod=~"kyverno-admission-controller-.*"})",
           R"(ready{exported_pod=~"kyverno-admission-controller-\\w+-\\w{5}"})",
           R"(ready{"k8s_deployment_name"=~`.*kyverno.*`})",
           R"(ready{namespace="sec"})",
           R"(ready{namespace=~"flux|sec"})",
           R"(ready{namespace="$namespace", container="kyverno"})",
           R"(a{namespace="shop"} / b{deployment=~"kyverno.+"})",
           R"(kyverno_policy_results_total{namespace="sec"})",
           R"({__name__=~"up|kyverno_legacy_policies_total"})",
           "kyverno_deprecated_api_requests_total",
           "kyverno_globalcontextentry_projection_language",
           "sum by (resource_namespace) (kyverno_admission_review_duration_seconds_sum)",
       })
    EXPECT_TRUE(GoesBlind(query)) << query;
}

TEST(MonitoringQueries, OthersAreNot) {
  for (const char* query : {
           R"(ready{namespace=~".*", pod=~".+", container=""})",
           R"(ready{namespace=~"sec|gate", pod=~"(kyverno|portcullis).*"})",
           R"(ready{namespace!="sec", pod!~"kyverno.*", job!="kyverno-svc-metrics"})",
           R"(ready{namespace="flux", pod=~".*-controller-.*"})",
           R"(apiserver_admission_webhook_rejection_count{name=~".*kyverno.*"})",
           R"(kyverno_policy_results_total{resource_namespace="sec", policy_namespace="sec"})",
           R"(ready{pod=~"("} # {namespace="sec"})",
       })
    EXPECT_FALSE(GoesBlind(query)) << query;
}

TEST(MonitoringQueries, MayEndAnywhere) {
  constexpr std::string_view kQuery = R"(a="b" + ready{pod=~"shop\\-\"", __name__='up'} # end)";
  for (std::size_t size = 0; size <= kQuery.size(); ++size)
    EXPECT_FALSE(GoesBlind(kQuery.substr(0, size))) << size;
}

}  // namespace
}  // namespace portcullis::migrate
