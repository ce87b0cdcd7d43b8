// Evaluates AdmissionReviews under a meter that refuses after a fixed count, and prints what each
// policy has done before and after that. See README.md.
//
//   metered_review POLICIES UNITS < REVIEWS
//
// Each line of the input is a review, and each line of the output a JSON list with an entry for
// each policy. Policies run alone, in all phases: those of the webhook and those of the
// controllers.

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "base/thread_time.h"
#include "base/work_meter.h"
#include "engine/evaluate.h"
#include "engine/review.h"
#include "go/text.h"
#include "json/json.h"
#include "world/builder.h"
#include "world/secret_watch.h"

namespace portcullis {
namespace {

struct Usage {
  std::uint64_t units = 0;
  std::uint64_t questions_after_refusal = 0;
  std::uint64_t longest_gap = 0;  // nanoseconds, also below
  std::uint64_t time_after_refusal = 0;
  std::size_t bytes = 0;  // the most that the arena has held at a question
  bool is_refused = false;
};

class FixedMeter final : public policy::PolicyTimer, private base::WorkMeter {
 public:
  FixedMeter(std::uint64_t allowed, base::Arena& arena) : allowed_(allowed), arena_(arena) {}

  void Start(const policy::PolicyInfo& /*policy*/) override {
    constexpr std::size_t kMemoryOfPolicy = std::size_t{64} << 20;  // with the chart's limit
    arena_.set_limit(kMemoryOfPolicy);
    current = this;
    last_question_ = base::ThreadCpuTime();
  }

  // As the server's meter, this looks at the clock only after some steps.
  std::string_view Spend(std::uint32_t steps) override {
    constexpr std::uint64_t kStepsPerCall = 8;
    constexpr std::uint64_t kStepsPerQuestion = 256;
    steps_ += steps + kStepsPerCall;
    if (steps_ >= kStepsPerQuestion) Allows(std::exchange(steps_, 0));
    return has_refused() ? "operation interrupted" : "";
  }

  void Stop() override {
    if (std::exchange(current, nullptr) == nullptr) return;
    if (has_refused()) {
      usage_.time_after_refusal += base::ThreadCpuTime() - last_question_;
    } else {
      EndGap();
    }
  }

  const Usage& usage() const { return usage_; }

 private:
  bool Allows(std::uint64_t units) override {
    if (has_refused()) {
      ++usage_.questions_after_refusal;
      return false;
    }
    EndGap();
    usage_.units += units;
    usage_.is_refused = usage_.units > allowed_;
    return !has_refused();
  }

  // The bound of a search is far too high, so only its text counts.
  bool AllowsSearch(std::uint64_t bytes, std::uint64_t /*instructions*/) override {
    is_searching_ = Allows(bytes);
    return is_searching_;
  }

  bool has_refused() const override { return usage_.is_refused; }

  void EndGap() {
    const std::uint64_t now = base::ThreadCpuTime();
    const std::uint64_t gap = now - std::exchange(last_question_, now);
    if (!std::exchange(is_searching_, false))
      usage_.longest_gap = std::max(usage_.longest_gap, gap);
    usage_.bytes = std::max(usage_.bytes, arena_.bytes_used());
  }

  const std::uint64_t allowed_;
  base::Arena& arena_;
  Usage usage_;
  std::uint64_t steps_ = 0;
  std::uint64_t last_question_ = 0;
  bool is_searching_ = false;
};

// The policies that may match the request.
std::vector<const policy::PolicyInfo*> Candidates(const engine::Snapshot& snapshot,
                                                  const match::AdmissionRequest& request) {
  std::vector<const policy::PolicyInfo*> out;
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.only = [&out](const policy::PolicyInfo& policy) {
    if (std::ranges::count(out, &policy) == 0) out.push_back(&policy);
    return false;
  };
  base::Arena arena;
  engine::Evaluate(snapshot, request, options, arena);
  return out;
}

Usage Measure(const engine::Snapshot& snapshot, const match::AdmissionRequest& request,
              const policy::PolicyInfo& policy, std::uint64_t allowed) {
  base::Arena arena;
  input::SecretMask secrets;
  secrets.Learn(request.object);
  const world::SecretWatch watch(snapshot.providers, &secrets);
  FixedMeter meter(allowed, arena);
  engine::Options options;
  options.purpose = policy::Purpose::kReport;
  options.providers = &watch.providers();
  options.defaulting = false;  // the API server does that for a webhook
  options.rows = true;
  options.only = [&policy](const policy::PolicyInfo& other) { return &other == &policy; };
  options.limits.timer = &meter;
  const engine::Answer answer = engine::Evaluate(snapshot, request, options, arena);
  meter.Start(policy);
  for (const policy::ResultRow& row : answer.rows) secrets.Masked(std::string(row.message));
  meter.Stop();
  return meter.usage();
}

void Print(const policy::PolicyInfo& policy, const Usage& usage) {
  std::cout << R"({"policy":)" << go::GoJsonString(policy.kind + " " + policy.name)
            << R"(,"units":)" << usage.units << R"(,"questions_after_refusal":)"
            << usage.questions_after_refusal << R"(,"longest_gap":)" << usage.longest_gap
            << R"(,"time_after_refusal":)" << usage.time_after_refusal << R"(,"bytes":)"
            << usage.bytes << R"(,"is_refused":)" << (usage.is_refused ? "true" : "false") << "}";
}

int Run(const std::string& file, std::uint64_t allowed) {
  input::DocumentStream stream({{.path = file}}, {.keep_limit = input::kKeepAll});
  world::Options options;
  options.whole_cluster = true;
  options.exceptions = world::ExceptionSettings::OfServer({"trusted"}, /*self_service=*/true);
  world::Builder builder(options);
  for (input::Document document; stream.Next(&document);)
    builder.Add(document, world::Given::kPolicyBundle);
  const auto snapshot = builder.Build();
  for (std::string line; std::getline(std::cin, line);) {
    base::Arena arena;
    const auto request = engine::ReadReview(json::Parse(line, arena).value_or({}));
    if (!request.ok()) {
      std::cerr << request.error().message << "\n";
      return 2;
    }
    const char* separator = "";
    std::cout << "[";
    for (const policy::PolicyInfo* policy : Candidates(*snapshot, *request)) {
      std::cout << std::exchange(separator, ",");
      Print(*policy, Measure(*snapshot, *request, *policy, allowed));
    }
    std::cout << "]\n" << std::flush;
  }
  return 0;
}

}  // namespace
}  // namespace portcullis

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  std::ios::sync_with_stdio(false);
  return portcullis::Run(argv[1], std::stoull(argv[2]));
}
