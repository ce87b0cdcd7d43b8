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
#include "json/json.h"
#include "kube/reflector.h"
#include "play.h"
#include "shrink.h"

namespace portcullis::simulation {
namespace {

constexpr const char* kUsage =
    "usage: controller_simulator [--teams | --changes | --tenants | --callers | --members |\n"
    "                             --namespaces | --shares | --projects | --operators]\n"
    "                            [--verbose] [--no-shrink] [--traces] COUNT [FIRST_SEED]\n"
    "       controller_simulator --transcript SEED\n"
    "       controller_simulator --serve\n";

// Answers one request on each line of the input: {"method", "target", "body", "type", "accept"}.
int Serve() {
  ApiServer server;
  ServeBindingsAndClaims(server);
  ControllerManager manager(server);
  for (std::string line; std::getline(std::cin, line);) {
    const doc::Value given = server.Parse(line);
    const Request request{.method = std::string(given.StringAt("method")),
                          .target = std::string(given.StringAt("target")),
                          .body = std::string(given.StringAt("body")),
                          .content_type = std::string(given.StringAt("type")),
                          .accept = std::string(given.StringAt("accept"))};
    std::optional<ApiServer::Watch> watch = server.WatchOf(request);
    const Response response = watch ? Response() : server.Handle(request);
    const std::string body = watch ? server.Events(*watch) : json::ToString(response.object);
    std::cout << json::ToString(doc::MapWithoutUnset(server.arena(),
                                                     {{"status", doc::Value::Int(response.status)},
                                                      {"body", body},
                                                      {"date", ApiServer::Date()}}))
              << std::endl;
    for (std::size_t writes = 0; writes != server.log().size();) {
      writes = server.log().size();
      manager.Reconcile();
    }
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
  std::printf("  setup: CREATE%s%s%s\n", history.matches_updates ? " UPDATE" : "",
              history.has_password ? " password" : "",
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

void PrintSteps(const ProjectHistory& history) {
  std::printf("  setup: %s%s%s\n", history.is_cel ? "cel" : "classic",
              history.generates_existing ? " generateExisting" : "",
              history.is_for_creation ? " CREATE" : "");
  for (const ProjectStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintSteps(const OperatorHistory& history) {
  std::printf("  setup: %s\n", history.DescribeSetup().c_str());
  for (const OperatorStep& step : history.steps) std::printf("  %s\n", step.Describe().c_str());
}

void PrintHistory(const auto& history, const Run& run) {
  PrintSteps(history);
  std::printf("  writes, by version and by milliseconds since the start:\n%s", run.writes.c_str());
  for (const auto& [promise, problem] : run.verdict.broken)
    std::printf("  breaks %s: %s\n", promise.c_str(), problem.c_str());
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
  const bool has_projects = std::erase(words, "--projects") != 0;
  const bool has_operators = std::erase(words, "--operators") != 0;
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
  std::map<std::string, unsigned> cases;
  std::printf("seeds %s to %s\n", std::to_string(first).c_str(),
              std::to_string(first + numbers[0] - 1).c_str());
  const auto play = [&](auto history, std::uint64_t seed) {
    const Run run = Play(history, seed, is_verbose ? loud : quiet);
    const std::string name = std::to_string(seed);
    if (is_verbose) PrintHistory(history, run);
    if (shows_traces) std::printf("trace %s %s\n", name.c_str(), std::to_string(run.trace).c_str());
    for (const auto& [what, count] : run.verdict.cases) cases[what] += count;
    for (const auto& [promise, problem] : run.verdict.broken) {
      std::printf("FAIL seed %s breaks %s: %s\n", name.c_str(), promise.c_str(), problem.c_str());
      ++cases["~ seeds that break " + promise];
    }
    constexpr std::uint64_t kRepeatedEvery = 20;
    if (!run.verdict.broken.empty()) {
      ++failed;
      // Shrinking takes some dozens of runs, so only the first failure gets it.
      if (std::exchange(shrinks, false)) {
        history = Shrink(history, seed, run.verdict.broken.begin()->first, quiet);
        PrintHistory(history, Play(history, seed, is_verbose ? loud : quiet));
      }
    } else if ((seed - first) % kRepeatedEvery == 0 &&
               Play(history, seed, quiet).trace != run.trace) {
      std::printf("FAIL seed %s gives another trace the second time\n", name.c_str());
      ++failed;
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
    } else if (has_projects) {
      play(ProjectHistory::Draw(seed), seed);
    } else if (has_operators) {
      play(OperatorHistory::Draw(seed), seed);
    } else if (has_teams) {
      play(TeamHistory::Draw(seed), seed);
    } else {
      play(History::Draw(seed), seed);
    }
  }
  for (const auto& [name, count] : cases) std::printf("%6u %s\n", count, name.c_str());
  const std::uint64_t passed = numbers[0] - failed;
  std::printf("%s passed, %s failed\n", std::to_string(passed).c_str(),
              std::to_string(failed).c_str());
  return failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace portcullis::simulation

int main(int count, char** words) {
  return portcullis::simulation::Main({words + 1, words + count});
}
