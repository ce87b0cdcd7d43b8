#include "telemetry/metrics.h"

#include <sys/resource.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <limits>
#include <system_error>

#include "base/platform.h"
#include "policy/common/family.h"

namespace portcullis::telemetry {
namespace {

constexpr double kNano = 1e-9;
constexpr double kMicro = 1e-6;

constexpr std::array<std::string_view, LoopCounters::kOperations> kOperationNames = {
    "CREATE", "UPDATE", "DELETE", "CONNECT", ""};
constexpr std::array<std::string_view, static_cast<std::size_t>(Refusal::kCount)> kRefusalNames = {
    "overload",    "memory",     "too_large", "malformed", "tls",
    "slow_client", "authorizer", "lookup",    "stale",     "key"};

void AppendNumber(std::string& out, double value) {
  char text[40];
  const auto end = std::to_chars(text, text + sizeof text, value);
  out.append(text, end.ptr);
}

double CpuSeconds() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) * kMicro;
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

const std::chrono::system_clock::time_point kStart = std::chrono::system_clock::now();

}  // namespace

void Histogram::Add(std::uint64_t nanoseconds) {
  constexpr std::uint64_t kNanosPerMicro = 1000;
  const std::uint64_t micros = (nanoseconds + kNanosPerMicro - 1) / kNanosPerMicro;
  const auto bound = std::lower_bound(kBounds.begin(), kBounds.end(), micros);
  counts_[static_cast<std::size_t>(bound - kBounds.begin())].Add();
  nanoseconds_.Add(nanoseconds);
}

PolicyCounters::PolicyCounters(const policy::PolicyInfo& policy, std::size_t loops)
    : labels_(
          LabelText({{"kind", policy.kind}, {"namespace", policy.ns}, {"policy", policy.name}})),
      loops_(loops),
      cells_(std::make_unique<Cell[]>(loops)) {}

std::string LabelText(MetricsText::Labels labels) {
  std::string out;
  for (const auto& [name, value] : labels) {
    if (value.empty()) continue;
    if (!out.empty()) out += ',';
    out.append(name).append("=\"");
    for (const char c : value) {
      if (c == '\n') {
        out += "\\n";
        continue;
      }
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
    out += '"';
  }
  return out;
}

void MetricsText::Begin(std::string_view name, std::string_view type, std::string_view help) {
  name_ = name;
  text_.append("# HELP ").append(name).append(" ").append(help);
  text_.append("\n# TYPE ").append(name).append(" ").append(type).append("\n");
}

void MetricsText::Line(std::string_view suffix, std::string_view labels, double value) {
  text_.append(name_).append(suffix);
  if (!labels.empty()) text_.append("{").append(labels).append("}");
  text_ += ' ';
  AppendNumber(text_, value);
  text_ += '\n';
}

void MetricsText::Bucket(std::string_view labels, double bound, double count) {
  std::string all = std::string(labels).append(labels.empty() ? "" : ",").append("le=\"");
  if (std::isinf(bound)) {
    all += "+Inf";
  } else {
    AppendNumber(all, bound);
  }
  Line("_bucket", all + "\"", count);
}

void MetricsText::EndHistogram(std::string_view labels, double sum, double count) {
  Bucket(labels, std::numeric_limits<double>::infinity(), count);
  Line("_sum", labels, sum);
  Line("_count", labels, count);
}

void MetricsText::Sample(Labels labels, double value) { Line("", LabelText(labels), value); }

void MetricsText::AddLoops(const std::vector<std::unique_ptr<LoopCounters>>& loops) {
  const auto sum = [&](auto member) {
    std::uint64_t total = 0;
    for (const auto& loop : loops) total += member(*loop).value();
    return static_cast<double>(total);
  };
  Begin("portcullis_admission_requests_total", "counter",
        "AdmissionReviews that were answered, by operation and by whether they were allowed.");
  for (std::size_t i = 0; i < LoopCounters::kOperations; ++i) {
    for (std::size_t refused = 0; refused < 2; ++refused) {
      const double count =
          sum([&](const LoopCounters& loop) -> const Counter& { return loop.answers[i][refused]; });
      if (count == 0 && kOperationNames[i].empty()) continue;
      Sample({{"operation", kOperationNames[i]}, {"allowed", refused != 0 ? "false" : "true"}},
             count);
    }
  }
  Begin(
      "portcullis_unanswered_requests_total", "counter",
      "Requests and connections without a verdict, by reason. The caller's failurePolicy decides.");
  for (std::size_t i = 0; i < kRefusalNames.size(); ++i) {
    Sample({{"reason", kRefusalNames[i]}},
           sum([&](const LoopCounters& loop) -> const Counter& { return loop.refusals[i]; }));
  }
  Begin("portcullis_admission_duration_seconds", "histogram",
        "Time to answer an AdmissionReview once it was read.");
  double count = 0;
  for (std::size_t i = 0; i <= Histogram::kBounds.size(); ++i) {
    count +=
        sum([&](const LoopCounters& loop) -> const Counter& { return loop.duration.counts_[i]; });
    if (i < Histogram::kBounds.size())
      Bucket("", static_cast<double>(Histogram::kBounds[i]) / 1e6, count);
  }
  const double nanoseconds =
      sum([](const LoopCounters& loop) -> const Counter& { return loop.duration.nanoseconds_; });
  EndHistogram("", kNano * nanoseconds, count);
  Single("portcullis_connections", "gauge", "Open connections.",
         sum([](const LoopCounters& loop) -> const Counter& { return loop.connections; }));
  Single("portcullis_accepted_connections_total", "counter", "Connections that were opened.",
         sum([](const LoopCounters& loop) -> const Counter& { return loop.accepted; }));
  Single("portcullis_audit_failures_total", "counter",
         "Violations of Audit and Warn policies; each is logged.",
         sum([](const LoopCounters& loop) -> const Counter& { return loop.audit_failures; }));
  Single("portcullis_log_lines_omitted_total", "counter",
         "Log lines about a mutation or an exception that were left out, because that policy or "
         "exception had too many.",
         sum([](const LoopCounters& loop) -> const Counter& { return loop.omitted_lines; }));
}

void MetricsText::AddPolicies(const std::vector<std::shared_ptr<PolicyCounters>>& policies) {
  const auto sum = [](const PolicyCounters& policy, auto member) {
    std::uint64_t total = 0;
    for (std::size_t i = 0; i < policy.loops_; ++i) total += member(policy.cells_[i]).value();
    return static_cast<double>(total);
  };
  using Cell = PolicyCounters::Cell;
  Begin("portcullis_policy_results_total", "counter",
        "Policy evaluation results, by kind, namespace, policy and result.");
  for (const auto& policy : policies) {
    for (std::size_t i = 0; i < PolicyCounters::kOutcomes; ++i) {
      const double count =
          sum(*policy, [&](const Cell& cell) -> const Counter& { return cell.outcomes[i]; });
      if (count == 0) continue;
      const std::string_view outcome = policy::OutcomeName(static_cast<policy::Outcome>(i));
      Line("", policy->labels_ + "," + LabelText({{"result", outcome}}), count);
    }
  }
  Begin("portcullis_policy_denials_total", "counter",
        "Requests that a policy denied, by kind, namespace and policy. Audits and dry runs do not "
        "count.");
  for (const auto& policy : policies) {
    // The series starts at zero, so that Prometheus sees the first denials as an increase.
    Line("", policy->labels_,
         sum(*policy, [](const Cell& cell) -> const Counter& { return cell.denials; }));
  }
  Begin("portcullis_policy_excepted_total", "counter",
        "Results that a PolicyException decided, by kind, namespace and policy.");
  for (const auto& policy : policies) {
    const double count =
        sum(*policy, [](const Cell& cell) -> const Counter& { return cell.excepted; });
    if (count != 0) Line("", policy->labels_, count);
  }
  Begin("portcullis_policy_duration_seconds", "summary",
        "Policy evaluation time, by kind, namespace and policy. "
        "It is sampled from one in eight requests, and all costly ones.");
  for (const auto& policy : policies) {
    const double count =
        sum(*policy, [](const Cell& cell) -> const Counter& { return cell.evaluations; });
    if (count == 0) continue;
    Line("_sum", policy->labels_,
         kNano * sum(*policy, [](const Cell& cell) -> const Counter& { return cell.nanoseconds; }));
    Line("_count", policy->labels_, count);
  }
}

void MetricsText::AddProcess() {
  Single("process_cpu_seconds_total", "counter", "User and system time.", CpuSeconds());
  Single("process_resident_memory_bytes", "gauge", "Resident memory.",
         static_cast<double>(base::ResidentBytes()));
  Single("process_open_fds", "gauge", "Open files.", static_cast<double>(base::OpenFileCount()));
  Single("process_start_time_seconds", "gauge", "Process start time in Unix seconds.",
         std::chrono::duration<double>(kStart.time_since_epoch()).count());
}

}  // namespace portcullis::telemetry
