// Crashes while it evaluates a policy: crashing_program overflow|null|assertion worker|main

#include <array>
#include <memory>
#include <string_view>
#include <thread>

#include "engine/evaluate.h"
#include "engine/policy_set.h"
#include "engine/review.h"
#include "exe/crash_report.h"
#include "exe/thread_stacks.h"
#include "json/json.h"
#include "policy/common/context.h"

namespace portcullis {
namespace {

[[gnu::noinline]] int OverflowStack(const volatile int* outer) {
  const std::array<volatile int, 64> frame = {*outer};
  return frame[0] == 0 ? 0 : OverflowStack(frame.data()) + frame[1];
}

class CrashingTimer final : public policy::PolicyTimer {
 public:
  explicit CrashingTimer(std::string_view fault) : fault_(fault) {}

  void Start(const policy::PolicyInfo& /*policy*/) override {
    if (fault_ == "overflow") number_ = OverflowStack(&number_);
    if (fault_ == "null") number_ = *nowhere_;
    PC_CHECK(fault_ != "assertion");
  }
  void Stop() override {}

 private:
  std::string_view fault_;
  volatile int number_ = 1;
  const int* volatile nowhere_ = nullptr;
};

void EvaluateAndCrash(std::string_view fault) {
  constexpr std::string_view kTenantPolicy = R"({
      "apiVersion": "policies.kyverno.io/v1", "kind": "NamespacedValidatingPolicy",
      "metadata": {"name": "fatal", "namespace": "shop"},
      "spec": {"validations": [{"expression": "true"}], "matchConstraints": {"resourceRules": [
        {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": ["*"]}]}}})";
  constexpr std::string_view kSecretRequest = R"({
      "uid": "1", "operation": "CREATE", "namespace": "shop",
      "kind": {"version": "v1", "kind": "Secret\nforged"},
      "resource": {"version": "v1", "resource": "secrets"},
      "object": {"apiVersion": "v1", "kind": "Secret", "stringData": {"a": "confidential"}}})";
  base::Arena arena;
  engine::PolicySetBuilder builder;
  builder.Add({*json::Parse(kTenantPolicy, arena), {}}, policy::LoadMode::kStrict);
  engine::Snapshot snapshot;
  snapshot.types = {std::shared_ptr<const void>(), &schema::TypeTable::Builtin()};
  snapshot.policies = builder.Build(true);
  CrashingTimer timer(fault);
  engine::Options options;
  options.limits.timer = &timer;
  const auto request = engine::ReadRequest(*json::Parse(kSecretRequest, arena));
  engine::Evaluate(snapshot, *request, options, arena);
}

}  // namespace
}  // namespace portcullis

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  portcullis::exe::ReportCrashes("1.2.3", "");
  return portcullis::exe::RunWithLargeStacks([&] {
    if (std::string_view(argv[2]) == "worker") {
      std::thread(portcullis::EvaluateAndCrash, argv[1]).join();
    } else {
      portcullis::EvaluateAndCrash(argv[1]);
    }
    return 0;
  });
}
