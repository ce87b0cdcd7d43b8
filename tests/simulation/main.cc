// Runs seeds of the simulation, serves its API server to contract.py, or prints a seed for a real
// server to replay. See README.md.

#include <fcntl.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "doc/literals.h"
#include "invariants.h"
#include "json/json.h"
#include "kube/reflector.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kUsage =
    "usage: controller_simulator [--teams | --changes | --tenants | --callers | --members |\n"
    "                             --namespaces | --shares]\n"
    "                            [--verbose] [--no-shrink] [--traces] COUNT [FIRST_SEED]\n"
    "       controller_simulator --transcript SEED\n"
    "       controller_simulator --serve\n";

// Answers one request on each line of the input: {"method", "target", "body", "accept"}.
int Serve() {
  ApiServer server;
  ServeBindingsAndClaims(server);
  ControllerManager manager(server);
  for (std::string line; std::getline(std::cin, line);) {
    const doc::Value given = server.Parse(line);
    const Request request{.method = std::string(given.StringAt("method")),
                          .target = std::string(given.StringAt("target")),
                          .body = std::string(given.StringAt("body")),
                          .accept = std::string(given.StringAt("accept"))};
    std::optional<ApiServer::Watch> watch = server.WatchOf(request);
    const Response response = watch ? Response() : server.Handle(request);
    const std::string body = watch ? server.Events(*watch) : json::ToString(response.object);
    std::cout << json::ToString(doc::MapWithoutUnset(
                     server.arena(),
                     {{"status", doc::Value::Int(response.status)}, {"body", body}}))
              << std::endl;
    manager.Reconcile();
  }
  return 0;
}

// Prints a line of JSON for the setup and for each step: the requests of users that were stored,
// and the objects in the namespace shop once the cluster is at rest.
int PrintTranscript(std::uint64_t seed, telemetry::Log& log) {
  using doc::MapWithoutUnset;
  const History history = History::Draw(seed).WithoutRaces();
  Cluster cluster(seed, history.setup.settings, log);
  ApiServer& server = cluster.server();
  std::size_t seen = 0;
  const auto print = [&](const std::string& step) {
    doc::ListBuilder requests;
    for (; seen < server.log().size(); ++seen) {
      const Request& request = server.log()[seen].request;
      if (request.replica >= 0 || request.user == "kube-controller-manager") continue;
      requests.Add(MapWithoutUnset(server.arena(), {{"method", request.method},
                                                    {"target", request.target},
                                                    {"body", request.body},
                                                    {"user", request.user}}));
    }
    doc::ListBuilder objects;
    for (const auto& [key, object] : server.objects()) {
      if (kube::MetadataField(object, "namespace") == "shop") objects.Add(object);
    }
    if (requests.size() == 0) return;
    const doc::Value line =
        MapWithoutUnset(server.arena(), {{"step", step},
                                         {"requests", requests.Build(server.arena())},
                                         {"objects", objects.Build(server.arena())}});
    std::puts(json::ToString(line).c_str());
  };
  Actor actor(cluster, history.setup);
  cluster.StartReplicas();
  cluster.RunFor(kGracePeriod);
  print(history.setup.Describe());
  for (const Step& step : history.steps) {
    actor.Play(step);
    print(step.Describe());
  }
  return 0;
}

void PrintSteps(const History& history) {
  std::printf("  setup:%s\n", history.setup.Describe().c_str());
  for (const Step& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
  for (const Step& step : history.later_steps)
    std::printf("  after the switch: %s\n", step.Describe().c_str());
}

void PrintSteps(const TeamHistory& history) {
  for (const TeamStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const ChangeHistory& history) {
  std::printf("  setup: %s%s%s\n", history.begins_with_cel ? "cel" : "classic",
              history.has_rival ? " rival" : "",
              history.settings.kyverno_compat ? " --kyverno-compat" : "");
  for (const ChangeStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const TenantHistory& history) {
  std::printf("  setup: %s%s%s\n", history.is_cel ? "cel" : "classic",
              history.rotates ? " rotates" : "",
              history.settings.kyverno_compat ? " --kyverno-compat" : "");
  for (const TenantStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const CallerHistory& history) {
  std::printf("  setup: %s %s\n", history.is_cel ? "cel" : "classic",
              history.fails_closed ? "Fail" : "Ignore");
  for (const CallerStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const MemberHistory& history) {
  std::printf("  setup: CREATE%s%s\n", history.matches_updates ? " UPDATE" : "",
              history.has_random_name ? " random-name" : "");
  for (const MemberStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const NamespaceHistory& history) {
  std::printf("  setup:%s\n", history.follows_kyverno ? " after Kyverno" : "");
  for (const NamespaceStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const ShareHistory& history) {
  constexpr std::array kWorkloads = {"", " two-kinds", " two-policies"};
  std::printf("  setup: %s%s%s%s%s\n", history.is_cel ? "cel" : "classic",
              history.reads_requester ? " requester" : "",
              kWorkloads[static_cast<std::size_t>(history.workloads)],
              history.follows_kyverno ? " after Kyverno" : "",
              history.settings.kyverno_compat ? " --kyverno-compat" : "");
  for (const ShareStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintHistory(const auto& history, const Verdict& verdict) {
  PrintSteps(history);
  std::printf("  result: %s\n  writes, by milliseconds since the start:\n%s",
              verdict.problem.c_str(), (verdict.writes + verdict.listed).c_str());
}

// Prints how often each known outcome has occurred, and returns how many of them are too frequent.
std::uint64_t ReportKnownOutcomes(const std::map<KnownOutcome, std::vector<std::uint64_t>>& found,
                                  std::uint64_t all_seeds) {
  std::uint64_t too_frequent = 0;
  for (const auto& [outcome, seeds] : found) {
    const std::string name(kKnownOutcomeNames[static_cast<std::size_t>(outcome)]);
    std::printf("%6zu known outcome: %s, first in seed %s\n", seeds.size(), name.c_str(),
                std::to_string(seeds.front()).c_str());
    if (!IsTooFrequent(seeds.size(), all_seeds)) continue;
    std::printf("FAIL the known outcome %s is no longer rare\n", name.c_str());
    ++too_frequent;
  }
  return too_frequent;
}

int Main(std::vector<std::string> words) {
  if (words == std::vector<std::string>{"--serve"}) return Serve();
  const bool is_verbose = std::erase(words, "--verbose") != 0;
  bool shrinks = std::erase(words, "--no-shrink") == 0;
  const bool shows_traces = std::erase(words, "--traces") != 0;
  const bool has_teams = std::erase(words, "--teams") != 0;
  const bool has_changes = std::erase(words, "--changes") != 0;
  const bool has_tenants = std::erase(words, "--tenants") != 0;
  const bool has_callers = std::erase(words, "--callers") != 0;
  const bool has_members = std::erase(words, "--members") != 0;
  const bool has_namespaces = std::erase(words, "--namespaces") != 0;
  const bool has_shares = std::erase(words, "--shares") != 0;
  const bool is_transcript = std::erase(words, "--transcript") != 0;
  std::vector<std::uint64_t> numbers;
  for (const std::string& word : words) {
    if (word.find_first_not_of("0123456789") == std::string::npos)
      numbers.push_back(std::strtoull(word.c_str(), nullptr, 10));
  }
  if (numbers.empty() || numbers.size() > 2 || numbers.size() != words.size() || numbers[0] == 0) {
    std::fputs(kUsage, stderr);
    return 2;
  }
  telemetry::Log quiet(open("/dev/null", O_WRONLY), telemetry::LogFormat::kText);
  telemetry::Log loud(2, telemetry::LogFormat::kText);
  if (is_transcript) return PrintTranscript(numbers[0], quiet);
  const std::uint64_t first = numbers.size() == 2 ? numbers[1] : 1;
  std::uint64_t failed = 0;
  std::map<std::string, unsigned> allowances;
  std::map<KnownOutcome, std::vector<std::uint64_t>> known_seeds;
  std::printf("seeds %s to %s\n", std::to_string(first).c_str(),
              std::to_string(first + numbers[0] - 1).c_str());
  const auto play = [&](auto history, std::uint64_t seed) {
    const Verdict verdict = Simulate(history, seed, is_verbose ? loud : quiet);
    if (is_verbose) PrintHistory(history, verdict);
    if (shows_traces)
      std::printf("trace %s %s\n", std::to_string(seed).c_str(),
                  std::to_string(verdict.trace).c_str());
    for (const auto& [name, count] : verdict.allowances) allowances[name] += count;
    for (const KnownOutcome outcome : verdict.known_outcomes) known_seeds[outcome].push_back(seed);
    constexpr std::uint64_t kRepeatedEvery = 20;
    if ((seed - first) % kRepeatedEvery == 0 &&
        Simulate(history, seed, quiet).trace != verdict.trace) {
      std::printf("FAIL seed %s gives another trace the second time\n",
                  std::to_string(seed).c_str());
      ++failed;
    } else if (verdict.invariant != 0) {
      std::printf("FAIL seed %s breaks invariant %d: %s\n", std::to_string(seed).c_str(),
                  verdict.invariant, verdict.problem.c_str());
      ++failed;
      // Shrinking takes some dozens of runs, so only the first failure gets it.
      if (std::exchange(shrinks, false)) {
        history = Shrink(history, seed, verdict.invariant, quiet);
        PrintHistory(history, Simulate(history, seed, is_verbose ? loud : quiet));
      }
    }
    std::fflush(stdout);
  };
  for (std::uint64_t seed = first; seed != first + numbers[0]; ++seed) {
    if (has_changes) {
      play(ChangeHistory::Draw(seed), seed);
    } else if (has_tenants) {
      play(TenantHistory::Draw(seed), seed);
    } else if (has_callers) {
      play(CallerHistory::Draw(seed), seed);
    } else if (has_members) {
      play(MemberHistory::Draw(seed), seed);
    } else if (has_namespaces) {
      play(NamespaceHistory::Draw(seed), seed);
    } else if (has_shares) {
      play(ShareHistory::Draw(seed), seed);
    } else if (has_teams) {
      play(TeamHistory::Draw(seed), seed);
    } else {
      play(History::Draw(seed), seed);
    }
  }
  for (const auto& [name, count] : allowances) std::printf("%6u %s\n", count, name.c_str());
  const std::uint64_t passed = numbers[0] - failed;
  failed += ReportKnownOutcomes(known_seeds, numbers[0]);
  std::printf("%s passed, %s failed\n", std::to_string(passed).c_str(),
              std::to_string(failed).c_str());
  return failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace portcullis::simulation

int main(int count, char** words) {
  return portcullis::simulation::Main({words + 1, words + count});
}
