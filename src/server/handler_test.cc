#include "server/handler.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cctype>
#include <string>

#include "input/document_stream.h"
#include "input/files.h"
#include "policy/common/family.h"
#include "world/builder.h"

namespace portcullis::server {
namespace {

TEST(Metrics, TextOfPrometheus) {
  policy::PolicyInfo info;
  info.kind = "ValidatingPolicy";
  info.name = "a\"b";
  const auto counters = std::make_shared<telemetry::PolicyCounters>(info, 2);
  counters->cell(0).outcomes[1].Add(2);
  counters->cell(1).outcomes[1].Add();
  std::vector<std::unique_ptr<telemetry::LoopCounters>> loops;
  for (int i = 0; i < 2; ++i) {
    loops.push_back(std::make_unique<telemetry::LoopCounters>());
    loops.back()->duration.Add(30'000);
    loops.back()->answers[0][1].Add();
  }
  telemetry::MetricsText text;
  text.AddLoops(loops);
  text.AddPolicies({counters});
  for (const char* line : {
           "portcullis_admission_requests_total{operation=\"CREATE\",allowed=\"false\"} 2\n",
           "portcullis_admission_duration_seconds_bucket{le=\"2.5e-05\"} 0\n",
           "portcullis_admission_duration_seconds_bucket{le=\"5e-05\"} 2\n",
           "portcullis_admission_duration_seconds_bucket{le=\"+Inf\"} 2\n",
           "portcullis_admission_duration_seconds_count 2\n",
           "portcullis_policy_results_total{kind=\"ValidatingPolicy\",policy=\"a\\\"b\",result="
           "\"fail\"} 3\n",
       }) {
    EXPECT_NE(text.text().find(line), std::string::npos) << line << text.text();
  }
}

constexpr std::string_view kReview =
    R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"1",
    "operation":"CREATE","kind":{"version":"v1","kind":"ConfigMap"},"namespace":"default",
    "name":"c","resource":{"version":"v1","resource":"configmaps"},
    "object":{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}}})";

class Requests : public testing::Test {
 protected:
  Requests()
      : log_(STDERR_FILENO, telemetry::LogFormat::kText),
        state_(log_, Budgets(Budgets::kDefaultLimit, 1, 0)),
        handler_(state_, 0, std::chrono::seconds(1), [] {}) {}

  void Publish() {
    auto generation = std::make_shared<Generation>();
    static_cast<ServedPolicies&>(*generation) = PolicyFolder({}).Load();
    state_.publisher.Publish(generation);
  }

  std::string Send(std::string_view method, std::string_view target, std::string_view body = {}) {
    return SendTo(handler_, method, target, body);
  }
  static std::string SendTo(Handler& handler, std::string_view method, std::string_view target,
                            std::string_view body) {
    transport::HttpRequest request;
    request.method = method;
    request.target = target;
    request.content_type = "application/json";
    request.body = body;
    std::string out;
    return handler.Answer(request, true, out) == nullptr ? out.substr(9, 3) : "waits";
  }

  telemetry::Log log_;
  ServerState state_;
  Handler handler_;
};

TEST_F(Requests, StatusOfEachPath) {
  EXPECT_EQ(Send("GET", "/livez"), "200");
  EXPECT_EQ(Send("GET", "/readyz"), "503");
  EXPECT_EQ(Send("GET", "/health/readiness"), "500");
  EXPECT_EQ(Send("POST", "/admit/validate"), "503");
  EXPECT_EQ(Send("GET", "/admit/validate"), "405");
  EXPECT_EQ(Send("DELETE", "/livez"), "405");
  EXPECT_EQ(Send("GET", "/nothing"), "404");
  EXPECT_EQ(Send("POST", "/nothing"), "404");
  Publish();
  EXPECT_EQ(Send("GET", "/readyz"), "200");
  state_.draining = true;
  EXPECT_EQ(Send("GET", "/readyz"), "503");
  EXPECT_EQ(Send("GET", "/livez"), "200");
}

// Without an answer the API server follows its failurePolicy.
TEST_F(Requests, ThatAreTooManyGetNoAnswerAndAreCounted) {
  Publish();
  Handler impatient(state_, 0, std::chrono::nanoseconds(0), [] {});
  const auto is_refused = [&] { return SendTo(impatient, "POST", "/admit", kReview) == "503"; };
  impatient.BeginTurn(std::chrono::nanoseconds(0));
  for (int i = 0; i < 100; ++i) ASSERT_FALSE(is_refused());
  // Refusals begin when this turn is longer than the first, however slow cold code has made that.
  impatient.BeginTurn(std::chrono::nanoseconds(0));
  for (int i = 0; !is_refused(); ++i) ASSERT_LT(i, 1'000'000);
  for (int i = 1; i < 500; ++i) ASSERT_TRUE(is_refused());
  EXPECT_EQ(state_.loops[0]->refusal(telemetry::Refusal::kOverload).value(), 500);
}

// API servers learn a moment later which policies there are.
TEST_F(Requests, OfWebhooksThatTheServerHasRegistered) {
  Publish();
  EXPECT_EQ(Send("POST", "/admit/validate/fail/gone", kReview), "404");
  state_.registration.wanted = true;
  EXPECT_EQ(Send("POST", "/admit/validate/fail/gone", kReview), "404");
  state_.catch_up = [] { return 1; };
  EXPECT_EQ(Send("POST", "/admit/validate/fail/route.a.any.full/gone", kReview), "waits");
  state_.epoch = 1;
  EXPECT_EQ(Send("POST", "/admit/validate/fail/route.a.any.full/gone", kReview), "200");
  EXPECT_EQ(Send("GET", "/readyz"), "503");
  state_.registration.done = true;
  EXPECT_EQ(Send("GET", "/readyz"), "200");
}

}  // namespace
}  // namespace portcullis::server
