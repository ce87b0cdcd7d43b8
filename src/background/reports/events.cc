#include "background/reports/events.h"

#include <algorithm>
#include <set>
#include <utility>

#include "background/cluster/objects.h"
#include "base/shorten.h"
#include "base/text.h"
#include "go/time.h"
#include "json/json.h"
#include "net/backoff.h"

namespace portcullis::background {
namespace {

constexpr std::size_t kEventsPerSecond = 50;
constexpr std::size_t kEventBurst = 200;
constexpr std::size_t kConcurrentEvents = 8;
constexpr std::size_t kMaxQueuedEvents = 3000;
constexpr std::size_t kMaxSeries = 2 * kMaxQueuedEvents;
constexpr std::uint64_t kSeriesUpdate = 10'000;  // milliseconds between two writes of a count
constexpr std::uint64_t kSeriesLife = 600'000;

// Returns true if an Event was refused because its namespace is gone, or is being deleted.
bool IsForDeletedNamespace(const kube::ApiAnswer& answer) {
  const doc::Value details = MapAt(answer.object, "details");
  return (answer.is_absent() && details.StringAt("kind") == "namespaces") ||
         std::ranges::any_of(doc::Items(details, "causes"), [](const doc::Value& cause) {
           return cause.StringAt("reason") == "NamespaceTerminating";
         });
}

}  // namespace

EventRecorder::EventRecorder(Environment& env)
    : env_(env),
      tokens_(kEventBurst),
      refill_(env.loop(), [this] { Refill(); }),
      queue_(
          env.loop(), kConcurrentEvents, [this] { return tokens_ != 0 && !env_.paused; },
          std::bind_front(&EventRecorder::Send, this)) {}

void EventRecorder::Refill() {
  tokens_ = std::min(tokens_ + kEventsPerSecond, kEventBurst);
  queue_.Resume();
  if (const std::uint64_t now = uv_now(env_.loop()); now - pruned_ >= kSeriesUpdate) {
    pruned_ = now;
    const std::uint64_t life = series_.size() >= kMaxSeries ? kSeriesUpdate : kSeriesLife;
    std::erase_if(series_, [&](const auto& item) {
      return item.second.unsent == nullptr && now - item.second.last > life;
    });
  }
  if (!series_.empty()) refill_.Start(tokens_ == kEventBurst ? kSeriesLife : 1000);
}

void EventRecorder::Record(Event event) {
  if (!env_.enabled.events || env_.view == nullptr ||
      std::ranges::count(env_.tuning.omitted_events, event.reason) != 0)
    return;
  const std::string& actions = env_.view->success_actions;
  if (event.reason == "PolicyApplied" &&
      (!env_.view->success_events || (!actions.empty() && !actions.contains(event.action))))
    return;
  event.note = base::Shortened(base::ToValidUtf8(event.note), 1024);
  // The key leaves out the UID of `related`, because each attempt to create a denied object has
  // another UID.
  const std::string key = std::to_string(std::hash<std::string>()(
      (event.regarding.Describe() + event.regarding.uid + event.related.Describe() + event.note)
          .append(event.component)));
  if (queue_.size() >= kMaxQueuedEvents) {
    ++env_.counters(Controller::kEvents).dropped;
    return;
  }
  Series& series = series_[key];
  series.unsent = std::make_unique<Event>(std::move(event));
  series.last = uv_now(env_.loop());
  ++series.count;
  queue_.Add(key, series.name.empty() ? 0 : kSeriesUpdate);
}

void EventRecorder::Send(const std::string& key, const controllers::WorkQueue::Done& done) {
  using doc::Value;
  const Series& series = series_.at(key);
  const Event& event = *series.unsent;
  --tokens_;
  refill_.StartWithin(1000);
  base::Arena arena;
  std::string now = go::FormatRfc3339({env_.client.NowSeconds(), 0, 0});
  now.insert(now.size() - 1, ".000000");
  const Value repeats = series.count < 2
                            ? Value()
                            : MapWithoutUnset(arena, {{"count", Value::Int(series.count)},
                                                      {"lastObservedTime", now}});
  const bool is_new = series.name.empty();
  const std::string name =
      is_new ? "portcullis." + std::to_string(functions::RandomSource()()) : series.name;
  const bool warns = event.reason == "PolicyViolation" || event.reason == "PolicyError";
  const Value body =
      !is_new
          ? MapWithoutUnset(arena, {{"series", repeats}})
          : MapWithoutUnset(
                arena,
                {{"metadata", MapWithoutUnset(arena, {{"name", name}})},
                 {"eventTime", now},
                 {"series", repeats},
                 {"reportingController", event.component},
                 {"reportingInstance", env_.name},
                 {"type", warns ? "Warning" : "Normal"},
                 {"reason", event.reason},
                 {"action", event.action},
                 {"note", event.note},
                 {"regarding", event.regarding.ToValue(arena)},
                 {"related", event.related.kind.empty() ? Value() : event.related.ToValue(arena)}});
  const std::string path = kube::CollectionPath(
      "events.k8s.io", "v1", "events", event.regarding.ns.empty() ? "default" : event.regarding.ns);
  const auto on_answer = [this, key, name, done,
                          count = series.count](const kube::ApiAnswer& answer) {
    Series& sent = series_.at(key);
    Counters& counters = env_.counters(Controller::kEvents);
    const bool is_needless = IsForDeletedNamespace(answer);
    const bool is_forbidden =
        answer.status == 403 && doc::Items(MapAt(answer.object, "details"), "causes").empty();
    if (answer.ok() || is_forbidden)
      env_.complaints.Tell(
          "events",
          is_forbidden ? "RBAC does not allow creating and patching events.events.k8s.io" : "");
    if (answer.ok() || answer.is_absent()) sent.name = answer.ok() ? name : "";
    if (!answer.ok() && !is_needless && ++sent.failures < 3)
      return done({true, answer.retry_after});
    if (!is_needless) ++(answer.ok() ? counters.writes : counters.dropped);
    sent.failures = 0;
    if (sent.count == count) sent.unsent.reset();
    done({sent.unsent != nullptr, kSeriesUpdate});
  };
  env_.client.api().Send(
      {.target = is_new ? path : path + "/" + name,
       .method = is_new ? "POST" : "PATCH",
       .accept = kube::kMetadataOnly,
       .content_type = is_new ? "application/json" : "application/merge-patch+json",
       .body = json::ToString(body),
       .is_bulk = true},
      on_answer);
}

void EventRecorder::RecordFindings(std::string_view component, const Catalog& catalog,
                                   const Subject& object, std::span<const Finding> findings,
                                   bool is_blocked) {
  using policy::Outcome;
  if (!env_.enabled.events) return;
  const auto violates = [](const Finding& one) {
    return one.outcome != Outcome::kPass && one.outcome != Outcome::kSkip;
  };
  std::set<const PolicyEntry*> told;
  for (const Finding& finding : findings) {
    if (violates(finding)) told.insert(finding.policy);
  }
  for (const Finding& finding : findings) {
    if (finding.outcome == Outcome::kPass && finding.exceptions.empty() &&
        (env_.view == nullptr || !env_.view->success_events))
      continue;
    const Subject policy = Subject::Of(*finding.policy);
    const std::string rule = policy.name + (finding.rule.empty() ? "" : "/" + finding.rule);
    if (violates(finding)) {
      const std::string outcome = finding.outcome == Outcome::kError ? "error" : "fail";
      const bool blocks = is_blocked && finding.is_enforced;
      Record({component, "PolicyViolation", blocks ? "Resource Blocked" : "Resource Passed", policy,
              object,
              object.Describe() + ": " + (finding.rule.empty() ? "" : "[" + finding.rule + "] ") +
                  outcome + (blocks ? " (blocked)" : "") + "; " + finding.message});
      if (!is_blocked)
        Record({component,
                "PolicyViolation",
                "Resource Passed",
                object,
                {},
                "policy " + rule + " " + outcome + ": " + finding.message});
    } else if (finding.outcome == Outcome::kPass && !is_blocked &&
               told.insert(finding.policy).second) {
      const bool mutated = finding.type == RuleType::kMutate && component == "kyverno-admission";
      Record({component, "PolicyApplied", mutated ? "Resource Mutated" : "Resource Passed", policy,
              object, object.Describe() + (mutated ? " is successfully mutated" : ": pass")});
    }
    // If the result is an error, its exceptions have exempted nothing, so they get no events.
    if (finding.outcome == Outcome::kError) continue;
    for (const std::string& key : finding.exceptions) {
      const std::size_t slash = key.find('/');
      const Subject exception{
          finding.policy->info->type->has_rules ? "kyverno.io/v2" : policy.api_version,
          "PolicyException", key.substr(0, slash), key.substr(slash + 1),
          std::string(catalog.ExceptionUid(key))};
      const std::string skipped = "resource " + object.Describe() + " was skipped from ";
      Record({component, "PolicySkipped", "Resource Passed", policy, object,
              skipped + "rule " + finding.rule + " due to policy exceptions " + key});
      Record({component, "PolicySkipped", "Resource Passed", exception, object,
              skipped + "policy rule " + rule});
    }
  }
}

}  // namespace portcullis::background
