#include "background/triggers/leader/trigger_job.h"

#include <atomic>
#include <chrono>
#include <cstddef>
#include <utility>

#include "background/kyverno_metrics.h"
#include "background/triggers/run/rule_run.h"
#include "background/triggers/run/trigger_presence.h"

namespace portcullis::background {
namespace {

// Runs the tasks of one job. The rules share one read of the trigger.
class TaskRunner {
 public:
  // `job`, `writer` and `view` are borrowed.
  TaskRunner(TriggerJob& job, const Writer& writer, const PolicyView& view)
      : job_(job), writer_(writer), view_(view) {}

  base::Result<RuleOutcome> Run(std::size_t number) {
    base::Result<RuleOutcome> out = Execute(job_.tasks[number], job_.versions[number]);
    // A mutate-existing rule may have written the trigger, even if the answer was lost.
    if (!job_.tasks[number].rule->generates) read_path_.clear();
    return out;
  }

 private:
  base::Result<RuleOutcome> Execute(const RuleTask& task, const ResourcePtr& version) {
    ObjectRef ref = job_.trigger;
    if (version != nullptr) ref.resource = version;
    if (!task.request.empty() && !FollowsStoredTrigger(*task.rule, task.request))
      return RunRequest(task, ref);
    PC_ASSIGN(const doc::Value read, ReadTrigger(ref));
    const bool is_gone = MetadataField(read, "uid") != job_.uid || read.is_null();
    RuleOutcome out = RunRule(writer_, view_, task, ref, is_gone ? doc::Value() : read);
    out.is_trigger_gone = is_gone;
    return out;
  }

  // Returns null if the trigger is gone. The result is valid until the next call.
  base::Result<doc::Value> ReadTrigger(const ObjectRef& ref) {
    // After a slow write, the next rule must not act on a trigger that has long been replaced.
    constexpr std::chrono::milliseconds kLongestReuse(500);
    if (ref.name.empty()) return doc::Value();
    if (read_path_ == ref.Path() && std::chrono::steady_clock::now() - read_at_ <= kLongestReuse)
      return read_;
    read_path_.clear();
    arena_.Reset();
    const base::Result<doc::Value> read = writer_.client.Get(ref.Path(), arena_);
    // With kNotFound, the trigger's kind is not served.
    if (!read.ok() && !(job_.is_deleted && read.error().code == base::ErrorCode::kNotFound))
      return read.error();
    read_path_ = ref.Path();
    read_at_ = std::chrono::steady_clock::now();
    read_ = read.value_or({});
    return read_;
  }

  base::Result<RuleOutcome> RunRequest(const RuleTask& task, const ObjectRef& ref) {
    PC_ASSIGN(const Presence presence,
              PresenceOf(writer_.client, task.request, ref, job_.uid, task.queued_at));
    RuleOutcome out;
    if (presence == Presence::kReplaced) {
      out.why_discarded = "its object is gone, and its name or namespace is in use again";
      return out;
    }
    out = RunRule(writer_, view_, task, ref, {});
    if (!out.error || !out.why_discarded.empty()) return out;
    // A mutate-existing rule whose trigger is gone gives up without further retries. Its target may
    // have gone with the trigger, and later requests would have to wait for each attempt.
    const base::ErrorCode code = out.error->code;
    const bool may_lack_target = !task.rule->generates && code == base::ErrorCode::kInvalid;
    if (!task.has_quick_retry || (may_lack_target && presence == Presence::kGone))
      out.why_discarded =
          WhyRetriesEnd(presence, code, writer_.client.NowSeconds() - task.queued_at);
    return out;
  }

  TriggerJob& job_;
  const Writer& writer_;
  const PolicyView& view_;
  base::Arena arena_;
  // The last read of the trigger. The path is empty if the next rule must read it again.
  std::string read_path_;
  std::chrono::steady_clock::time_point read_at_;
  doc::Value read_;
};

// Adds the findings of one run to the Kyverno-compatible metrics. Each gets an equal share of
// `time`.
void CountResultsOfRule(const ObjectRef& trigger, const std::vector<Finding>& findings,
                        std::chrono::nanoseconds time, KyvernoMetrics& metrics) {
  for (const Finding& one : findings)
    metrics.CountResult(*one.policy, one.rule, one.outcome,
                        {.kind = trigger.resource->kind, .ns = trigger.ns},
                        static_cast<std::uint64_t>(time.count()) / findings.size());
}

}  // namespace

void TriggerJob::ExecuteAll(Environment& env, Writer writer) {
  std::atomic<std::uint64_t> writes{0};
  writer.own = &env.own_writes;
  writer.writes = &writes;
  MemoryTurn turn(env.memory_turns, env.client);
  PolicyView own_view = *view;
  own_view.memory_turn = &turn;
  TaskRunner runner(*this, writer, own_view);
  for (std::size_t i = 0; i < tasks.size(); ++i) {
    const TriggerRule& rule = *tasks[i].rule;
    // A request must not overtake one that is about to be tried again.
    const bool waits = i != 0 && tasks[i - 1].rule == &rule && outcomes.back().is_repeated();
    const auto begin = std::chrono::steady_clock::now();
    base::Result<RuleOutcome> outcome =
        waits ? base::Result<RuleOutcome>(*outcomes.back().error) : runner.Run(i);
    turn.End();
    outcomes.push_back(outcome.ok() ? std::move(*outcome) : RuleOutcome());
    if (!outcome.ok()) outcomes.back().error = outcome.error();
    env.counters(ControllerOf(rule)).writes += writes;
    env.policy_metrics.Count(*rule.policy, writes.exchange(0), 0);
    if (env.kyverno_metrics != nullptr)
      CountResultsOfRule(trigger, outcomes.back().findings,
                         std::chrono::steady_clock::now() - begin, *env.kyverno_metrics);
  }
}

}  // namespace portcullis::background
