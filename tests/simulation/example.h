#ifndef PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_
#define PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_

// Plays one fixed situation in the simulated cluster, and counts its expectations.

#include <fcntl.h>

#include <cstdio>
#include <optional>
#include <set>
#include <source_location>
#include <string>

#include "doc/accessors.h"
#include "go/encoding.h"
#include "history.h"

namespace portcullis::simulation {

using enum Action;
using Names = std::set<std::string>;

// Long enough for a new leader to start and for the backlog to be published.
inline constexpr std::uint64_t kUntilListed = 8000;

struct Tally {
  int passed = 0;
  int failed = 0;
};

inline Tally& Results() {
  static Tally tally;
  return tally;
}

inline void Expect(bool is_true, std::source_location at = std::source_location::current()) {
  ++(is_true ? Results().passed : Results().failed);
  if (!is_true) std::printf("FAIL %s:%u in %s\n", at.file_name(), at.line(), at.function_name());
}

inline telemetry::Log& QuietLog() {
  static telemetry::Log log(open("/dev/null", O_WRONLY), telemetry::LogFormat::kText);
  return log;
}

inline Names ListedNames(const Cluster& cluster, background::BacklogState state) {
  Names out;
  for (const background::Backlog::Item& item : cluster.Listed()) {
    if (item.state == state) out.insert(item.object.substr(item.object.find('/') + 1));
  }
  return out;
}

inline Names HeldNames(const Cluster& cluster) {
  return ListedNames(cluster, background::BacklogState::kHeld);
}

class Example {
 public:
  // Starts the replicas with the flag, and creates the triggers web-0 and web-1.
  void Begin(simulation::Setup setup) {
    setup.settings.kyverno_compat = true;
    BeginAsGiven(setup);
  }
  void BeginAsGiven(const simulation::Setup& setup) {
    actor_.emplace(cluster_.emplace(1, setup.settings, QuietLog()), setup);
    Start();
    for (const int trigger : {0, 1}) Do(kCreate, trigger);
  }
  void Start() {
    cluster_->StartReplicas();
    cluster_->RunFor(kUntilListed);
  }
  void Restart() {
    cluster_->StopReplicas();
    Start();
  }
  void StopPredicting() {
    cluster_->StopReplicas();
    cluster_->StopPredicting();
    Start();
    cluster_->RunFor(3 * kResyncPeriod);
  }
  void Do(Action action, int trigger = 0, std::string_view rule = "data") {
    actor_->Play({action, trigger, rule, 4000});
  }
  void DoAtOnce(std::initializer_list<Step> steps) {
    for (const Step& step : steps) actor_->Play(step);
  }
  // Its key `v`; "gone" if there is no such object.
  std::string ValueOf(const std::string& key) {
    const doc::Value object = cluster_->server().Find(key);
    const std::string value(doc::MapAt(object, "data").StringAt("v"));
    if (object.is_null()) return "gone";
    return object.StringAt("kind") == "Secret" ? *go::Base64Decode(value) : value;
  }
  std::string ValueOf(std::string_view rule, int trigger) {
    return ValueOf(ObjectKey(rule, trigger));
  }
  bool IsEdited(std::string_view rule, int trigger) {
    return ValueOf(rule, trigger).starts_with("edited");
  }
  Names Held() const { return HeldNames(*cluster_); }
  Cluster& cluster() { return *cluster_; }

 private:
  std::optional<Cluster> cluster_;
  std::optional<Actor> actor_;
};

void RunChangeExamples();
void RunDayTwoExamples();
void RunDeletionExamples();
void RunJournalExamples();
void RunKeptExamples();
void RunLargeRequestExamples();
void RunLeaderChangeExamples();
void RunOrderExamples();
void RunRecordingExamples();
void RunRequesterExamples();
void RunShareExamples();
void RunWaitingExamples();

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_EXAMPLE_H_
