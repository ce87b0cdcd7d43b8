// `migrate observed` tells, by policy, whether the cluster has refused the requests that an
// observing Portcullis would have denied (docs/reference/migrate.md).

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cli/commands/commands.h"
#include "cli/commands/migration_site.h"
#include "doc/literals.h"
#include "go/time.h"
#include "migrate/observed_fate.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

using migrate::Fate;
using migrate::ObservedRequest;

// The requests of each fate and policy. A request that several policies would have denied is in
// the group of each, but counts once in `totals`.
struct ObservedGroups {
  std::map<std::pair<Fate, std::string>, std::vector<const ObservedRequest*>> requests;
  std::array<std::size_t, 3> totals{};  // by Fate::Verdict

  std::size_t Total(Fate::Verdict verdict) const {
    return totals[static_cast<std::size_t>(verdict)];
  }
};

ObservedGroups GroupByPolicy(std::span<const ObservedRequest> requests,
                             std::span<const Fate> fates) {
  ObservedGroups out;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    ++out.totals[static_cast<std::size_t>(fates[i].verdict)];
    for (const std::string& policy : requests[i].policies)
      out.requests[{fates[i], policy}].push_back(&requests[i]);
    // Some denials name no policy, such as the refusal to store an invalid policy.
    if (requests[i].policies.empty()) out.requests[{fates[i], ""}].push_back(&requests[i]);
  }
  return out;
}

void PrintObserved(const migrate::ObservedLog& log, const ObservedGroups& groups,
                   const Args& args) {
  const auto line = [](const std::string& text) { report::PrintLine(text, stdout); };
  const auto counted = [](std::size_t count, const std::string& noun) {
    return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
  };
  line("Read " + counted(log.requests().size(), "request") + " from " +
       counted(log.sources(), args.migrate.logs.empty() ? "replica" : "file") + ".");
  constexpr std::array kTitles = {
      "Differences: Portcullis would have denied these requests, but they were stored", "Undecided",
      "Agreements: the cluster refused these requests too"};
  std::optional<Fate::Verdict> section;
  for (const auto& [key, requests] : groups.requests) {
    const auto& [fate, policy] = key;
    if (std::exchange(section, fate.verdict) != fate.verdict)
      std::printf("\n%s\n", kTitles[static_cast<std::size_t>(fate.verdict)]);
    line("  " + (policy.empty() ? "No policy" : policy) + ": " +
         counted(requests.size(), "request") +
         (fate.reason.empty()
              ? ""
              : ", because " + std::string(fate.message) + " [" + std::string(fate.reason) + "]"));
    if (fate.verdict == Fate::Verdict::kAgreement) continue;
    constexpr std::size_t kExamples = 5;
    const std::size_t shown = args.verbose ? requests.size() : std::min(requests.size(), kExamples);
    for (const ObservedRequest* request : std::span(requests).first(shown))
      line("      " + request->operation + " " + request->DescribeObject() + " at " +
           request->time + ", uid " + request->uid);
    if (shown < requests.size())
      line("      and " + std::to_string(requests.size() - shown) + " more");
  }
  if (!log.gaps().empty()) std::puts("\nGaps in the logs");
  for (const std::string& gap : log.gaps()) line("  " + gap);
  std::printf("\ndifferences: %zu, undecided: %zu, agreements: %zu, gaps: %zu\n",
              groups.Total(Fate::Verdict::kDifference), groups.Total(Fate::Verdict::kUndecided),
              groups.Total(Fate::Verdict::kAgreement), log.gaps().size());
}

doc::Value ObservedDocument(const migrate::ObservedLog& log, const ObservedGroups& groups,
                            base::Arena& arena) {
  using doc::MapWithoutUnset;
  const auto number = [](std::size_t n) { return doc::Value::Int(static_cast<std::int64_t>(n)); };
  std::array<doc::ListBuilder, 3> lists;  // by Fate::Verdict
  for (const auto& [key, requests] : groups.requests) {
    const auto& [fate, policy] = key;
    const bool is_listed = fate.verdict != Fate::Verdict::kAgreement;
    doc::ListBuilder listed;
    for (const ObservedRequest* one : std::span(requests).first(is_listed ? requests.size() : 0))
      listed.Add(MapWithoutUnset(arena, {{"time", one->time},
                                         {"uid", one->uid},
                                         {"operation", one->operation},
                                         {"object", one->DescribeObject()}}));
    lists[static_cast<std::size_t>(fate.verdict)].Add(
        MapWithoutUnset(arena, {{"policy", policy},
                                {"reason", fate.reason},
                                {"message", fate.message},
                                {"count", number(requests.size())},
                                {"requests", is_listed ? listed.Build(arena) : doc::Value()}}));
  }
  const doc::Value summary =
      MapWithoutUnset(arena, {{"differences", number(groups.Total(Fate::Verdict::kDifference))},
                              {"undecided", number(groups.Total(Fate::Verdict::kUndecided))},
                              {"agreements", number(groups.Total(Fate::Verdict::kAgreement))},
                              {"gaps", number(log.gaps().size())}});
  return MapWithoutUnset(arena, {{"schema", "portcullis/migration-observed/v1"},
                                 {"differences", lists[0].Build(arena)},
                                 {"undecided", lists[1].Build(arena)},
                                 {"agreements", lists[2].Build(arena)},
                                 {"gaps", doc::MakeStringList(arena, log.gaps())},
                                 {"summary", summary}});
}

// Returns the time that --since names, which is a time, or a duration before now.
base::Result<std::int64_t> SinceSeconds(const std::string& text, std::int64_t now_seconds) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  if (text.empty()) return std::numeric_limits<std::int64_t>::min();
  if (const auto time = go::ParseRfc3339(text, go::TimeRules::kStrict);
      time && time->seconds <= now_seconds)
    return time->seconds;
  if (std::int64_t nanoseconds = 0; go::ParseGoDuration(text, nanoseconds) && nanoseconds > 0)
    return now_seconds - nanoseconds / kSecond;
  return base::Error(base::ErrorCode::kInvalid,
                     "--since: expected a duration such as 24h, or a past time such as "
                     "2026-01-31T12:00:00Z");
}

base::Result<int> JudgeObserved(const Args& args, MigrationSite& site, DiagnosticSink& sink) {
  background::ClusterClient& client = site.cluster().client();
  // The time is taken before anything is read, so a request that is old enough has ended by then.
  const std::int64_t now_seconds =
      args.now.empty() ? client.NowSeconds() : RunTime(args) / 1'000'000'000;
  PC_ASSIGN(const std::int64_t since_seconds, SinceSeconds(args.migrate.since, now_seconds));
  migrate::ObservedLog log(since_seconds);
  base::Arena arena;
  for (const std::string& path : args.migrate.logs) {
    PC_ASSIGN(const std::string text, pipeline::ReadText(path));
    PC_TRY(log.AddFile(path, text));
  }
  if (args.migrate.logs.empty()) {
    PC_ASSIGN(const migrate::Installation found, site.ReadInstallation(arena));
    PC_TRY(log.AddReplicas(client, found.portcullis));
  }
  const std::vector<Fate> fates =
      migrate::FindFates(client, log.requests(), now_seconds,
                         [&sink](const base::Error& error) { sink.Error(error); });
  const ObservedGroups groups = GroupByPolicy(log.requests(), fates);
  if (args.format == "text") {
    PrintObserved(log, groups, args);
  } else {
    PrintMachineDocument(args, ObservedDocument(log, groups, arena));
  }
  if (sink.errors() != 0) return kExitInput;
  const bool is_clear =
      log.gaps().empty() && groups.Total(Fate::Verdict::kAgreement) == log.requests().size();
  return is_clear ? kExitClean : kExitFindings;
}

}  // namespace

int RunMigrateObserved(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  sink.ShowErrorsOnly();
  MigrationSite site(args, sink);
  if (!site.Connect()) return kExitInput;
  const base::Result<int> status = JudgeObserved(args, site, sink);
  if (!status.ok()) sink.Error(status.error());
  return status.value_or(kExitInput);
}

}  // namespace portcullis::cli
