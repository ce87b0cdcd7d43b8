#include "server/handler.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cctype>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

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

  // Publishes these policies, whose calls of `time.now()` read `clock`.
  void Publish(const std::string& policies, const provider::Clock& clock,
               bool has_secrets = false) {
    const std::string file = testing::TempDir() + "requests-" + std::to_string(getpid()) + ".yaml";
    std::ofstream(file) << policies;
    auto generation = std::make_shared<Generation>();
    static_cast<ServedPolicies&>(*generation) = PolicyFolder({.paths = {file}}).Load();
    std::filesystem::remove(file);
    auto snapshot = std::make_shared<engine::Snapshot>(*generation->snapshot);
    snapshot->providers.clock = &clock;
    generation->snapshot = snapshot;
    generation->has_secrets = has_secrets;
    state_.publisher.Publish(generation);
  }

  std::string Send(std::string_view method, std::string_view target, std::string_view body = {}) {
    return SendTo(handler_, method, target, body);
  }
  static std::string SendTo(Handler& handler, std::string_view method, std::string_view target,
                            std::string_view body) {
    const std::string response = ResponseOf(handler, method, target, body);
    return response.empty() ? "waits" : response.substr(9, 3);
  }
  // Empty if the request is not answered at once.
  static std::string ResponseOf(Handler& handler, std::string_view method, std::string_view target,
                                std::string_view body) {
    transport::HttpRequest request;
    request.method = method;
    request.target = target;
    request.content_type = "application/json";
    request.body = body;
    std::string out;
    handler.Answer(request, true, out);
    return out;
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

// Counts the calls of `time.now()`. The first uses up the CPU time of an event loop, so the speed
// of the machine does not matter. Only that call returns 0.
class CostlyClock final : public provider::Clock {
 public:
  std::int64_t NowNanoseconds() const override {
    const auto budget = Budgets(Budgets::kDefaultLimit, 1, 0).Of(Tier::kLoop).cpu;
    const std::uint64_t start = ThreadCpuTime();
    while (calls == 0 && std::chrono::nanoseconds(ThreadCpuTime() - start) < 2 * budget) {
    }
    return calls++ * 1'000'000'000;
  }

  mutable std::int64_t calls = 0;
};

class Denials : public Requests {
 protected:
  // Whether the denial names its field, under a policy whose first validation is `passes`.
  bool NamesField(const std::string& passes, bool has_secrets = false) {
    Publish(R"({"apiVersion":"policies.kyverno.io/v1","kind":"ValidatingPolicy",
      "metadata":{"name":"p"},"spec":{"matchConstraints":{"resourceRules":[{"apiGroups":[""],
      "apiVersions":["v1"],"operations":["CREATE"],"resources":["configmaps"]}]},
      "validations":[{"expression":")" +
                passes + R"("},
      {"expression":"object.metadata.name == 'a'","message":"wrong name"}]}})",
            clock_, has_secrets);
    const std::string response = ResponseOf(handler_, "POST", "/admit/validate", kReview);
    EXPECT_NE(response.find(R"("allowed":false)"), std::string::npos) << response;
    EXPECT_NE(response.find("wrong name"), std::string::npos) << response;
    return response.find("policy p failed at metadata.name") != std::string::npos;
  }

  CostlyClock clock_;
};

// The meter first looks at the time after some steps. Other tests of the warning rely on that.
TEST_F(Denials, OfSmallPoliciesNameTheFieldOnAnyMachine) {
  EXPECT_TRUE(NamesField("time.now() >= timestamp(0)"));
  EXPECT_EQ(clock_.calls, 2);
}

TEST_F(Denials, LeaveOutTheFieldWhenTheLoopHasNoTimeLeft) {
  EXPECT_FALSE(NamesField(
      "time.now() == timestamp(0) || lists.range(5000).all(i, time.now() > timestamp(0))"));
  EXPECT_GT(clock_.calls, 1);
  EXPECT_LT(clock_.calls, 1000);
}

TEST_F(Denials, ThatAreRepeatedToMaskSecretsLookForTheFieldOnce) {
  EXPECT_TRUE(NamesField("time.now() >= timestamp(0)", /*has_secrets=*/true));
  EXPECT_EQ(clock_.calls, 3);
}

using std::chrono::milliseconds;

// Each call of `time.now()` takes `cpu` of CPU time, and then leaves the CPU for `pause`.
class SlowClock final : public provider::Clock {
 public:
  std::int64_t NowNanoseconds() const override {
    const std::uint64_t start = ThreadCpuTime();
    while (std::chrono::nanoseconds(ThreadCpuTime() - start) < cpu) {
    }
    std::this_thread::sleep_for(pause);
    return ++calls;
  }

  milliseconds cpu{0};
  milliseconds pause{0};
  mutable std::int64_t calls = 0;
};

// The workers have no threads, so a job that reaches their queue stays there.
class Tenants : public Requests {
 protected:
  // The loop makes the meter look at the time, but its counted cost is that of an ordinary policy.
  static constexpr const char* kReadsClock =
      "time.now() >= timestamp(0) && lists.range(600).all(i, i >= 0)";
  static constexpr const char* kCostly = "lists.range(200).all(a, lists.range(200).all(b, b >= 0))";

  Tenants() {
    workers_.Stop();
    state_.stopped = false;
    state_.workers = &workers_;
  }

  // The policy is cluster-wide if `ns` is empty.
  static std::string Policy(const std::string& ns, const std::string& name,
                            const std::string& expression) {
    return "---\napiVersion: policies.kyverno.io/v1\nkind: " +
           std::string(ns.empty() ? "" : "Namespaced") +
           "ValidatingPolicy\nmetadata: {name: " + name + (ns.empty() ? "" : ", namespace: " + ns) +
           R"(}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
  validations: [{expression: ")" +
           expression + "\", message: " + name + " says no}]\n";
  }

  // Returns null if the event loop answers the request at once. The answer is then in `response_`.
  std::shared_ptr<Job> Begin(const std::string& ns) {
    std::string body(kReview);
    body.replace(body.find("default"), std::string_view("default").size(), ns);
    transport::HttpRequest request;
    request.method = "POST";
    request.target = "/admit/validate?timeout=30s";
    request.content_type = "application/json";
    request.body = body;
    response_.clear();
    return handler_.Answer(request, true, response_);
  }
  // Returns true if the job is answered within these turns of the loop.
  bool IsAnswered(std::shared_ptr<Job> job, int turns) {
    while (turns-- != 0) {
      if (handler_.Resume(job, true, response_)) return true;
    }
    return false;
  }
  void FillQueue(const std::string& ns) {
    for (int i = 0; i < 64; ++i) {
      const std::shared_ptr<Job> job = Begin(ns);
      ASSERT_NE(job, nullptr);
      ASSERT_FALSE(IsAnswered(job, 2));
    }
  }
  bool Says(std::string_view text) const { return response_.find(text) != std::string::npos; }

  Workers workers_{state_};
  SlowClock clock_;
  std::string response_;
};

TEST_F(Tenants, MoveToTheirWorkerLongBeforeTheLoopsTimeIsUp) {
  clock_.cpu = milliseconds(1);
  Publish(
      Policy("", "wide", "lists.range(3000).all(i, i >= 0)") +
          Policy("shop", "slow", "time.now() >= timestamp(0) && lists.range(3000).all(i, i >= 0)"),
      clock_);
  const std::shared_ptr<Job> job = Begin("shop");
  ASSERT_NE(job, nullptr);
  EXPECT_EQ(job->review.tier, Tier::kMedium);
  EXPECT_TRUE(job->review.is_low_priority);
  EXPECT_EQ(job->review.costliest->name, "slow");
}

TEST_F(Tenants, AreNotMovedByABusyMachine) {
  clock_.cpu = milliseconds(1);
  clock_.pause = milliseconds(50);
  Publish(Policy("shop", "ordinary", kReadsClock), clock_);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(Begin("shop"), nullptr);
  EXPECT_EQ(clock_.calls, 5);
}

TEST_F(Tenants, AreNotChargedForClusterWidePolicies) {
  clock_.cpu = milliseconds(5);
  Publish(
      Policy("", "wide", kReadsClock) + Policy("shop", "cheap", "lists.range(600).all(i, i >= 0)"),
      clock_);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(Begin("shop"), nullptr);
  EXPECT_EQ(clock_.calls, 5);
}

TEST_F(Tenants, ThatHaveUsedUpTheirShareStayOffTheLoop) {
  clock_.cpu = milliseconds(500);
  Publish(Policy("shop", "blocks", "time.now() >= timestamp(0)") + Policy("other", "own", "false"),
          clock_);
  EXPECT_EQ(Begin("shop"), nullptr);
  const std::shared_ptr<Job> job = Begin("shop");
  ASSERT_NE(job, nullptr);
  EXPECT_TRUE(job->review.is_low_priority);
  EXPECT_EQ(clock_.calls, 1);
  EXPECT_EQ(Begin("other"), nullptr);
  EXPECT_TRUE(Says("own says no")) << response_;
}

TEST_F(Tenants, TakeTurnsInTheQueue) {
  Publish(Policy("shop", "costly", kCostly) + Policy("other", "costly", kCostly), clock_);
  FillQueue("shop");
  EXPECT_FALSE(IsAnswered(Begin("other"), 10));
  EXPECT_TRUE(IsAnswered(Begin("shop"), 2));
  EXPECT_TRUE(Says("503") && Says("costly could not be evaluated")) << response_;
}

TEST_F(Tenants, WithAFullQueueAreStillJudgedByClusterWidePolicies) {
  std::string policies = Policy("", "wide", "false");
  for (int i = 0; i < 20; ++i) policies += Policy("shop", "costly-" + std::to_string(i), kCostly);
  Publish(policies, clock_);
  FillQueue("shop");
  // The request is queued twice at most, however many policies are costly.
  EXPECT_TRUE(IsAnswered(Begin("shop"), 3));
  EXPECT_TRUE(Says("wide says no")) << response_;
}

TEST(TenantShares, AllowABurstAndThenATwentiethOfTheTime) {
  TenantShares shares;
  const Time start = Time() + std::chrono::hours(1);
  shares.Charge("shop", milliseconds(10), start);
  EXPECT_FALSE(shares.IsUsedUp("shop", start));
  shares.Charge("shop", milliseconds(5), start);
  EXPECT_TRUE(shares.IsUsedUp("shop", start + milliseconds(99)));
  EXPECT_FALSE(shares.IsUsedUp("shop", start + milliseconds(100)));
  EXPECT_FALSE(shares.IsUsedUp("other", start));
  // An idle tenant saves no more than one burst.
  const Time later = start + std::chrono::hours(1);
  shares.Charge("shop", milliseconds(11), later);
  EXPECT_TRUE(shares.IsUsedUp("shop", later));
}

}  // namespace
}  // namespace portcullis::server
