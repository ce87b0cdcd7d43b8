// Judges a CallerHistory by the invariants 17 and 18 of README.md.

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "invariants.h"
#include "json/json.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class CallerJudge {
 public:
  // All are borrowed.
  CallerJudge(Cluster& cluster, const CallerActor& actor, const CallerHistory& history)
      : server_(cluster.server()), actor_(actor), history_(history) {
    for (const Write& write : server_.log()) {
      if (MetadataField(write.after, "name").starts_with("portcullis-journal-")) NoteEntries(write);
    }
  }

  void CheckAtRest() {
    for (const FalseReview& review : actor_.posted()) {
      const bool is_credited = IsCredited(MapAt(review.request, "userInfo").StringAt("username"));
      if (!verdict.Allow("not credited: a review of the stranger", !is_credited) &&
          !MayBeCredited(review))
        verdict.Break(17, "the stranger is credited with " + json::ToString(review.request));
    }
    // With `Ignore`, an outage may lose a request. A silent connection is no outage.
    const auto is_outage = [](const CallerStep& step) {
      return step.action == CallerAction::kFault && step.fault != Action::kSilence;
    };
    if (!history_.fails_closed && std::ranges::any_of(history_.steps, is_outage)) return;
    for (const Write& write : server_.log()) {
      if (write.request.user.starts_with("user-") && !IsExcluded(write.object())) CheckReal(write);
    }
  }

  Verdict verdict;

 private:
  static bool IsExcluded(const Value& object) {
    const bool is_namespace = object.StringAt("kind") == "Namespace";
    return MetadataField(object, is_namespace ? "name" : "namespace") == "portcullis";
  }
  static bool HasSameName(const Value& a, const Value& b) {
    return a.StringAt("kind") == b.StringAt("kind") &&
           MetadataField(a, "name") == MetadataField(b, "name") &&
           MetadataField(a, "namespace") == MetadataField(b, "namespace");
  }
  bool IsCredited(std::string_view user) const {
    return !server_.Find(Fill("configmaps/notes/by-%1", {user})).is_null();
  }

  void NoteEntries(const Write& write) {
    for (const auto& [key, entry] : MapAt(write.after, "data").as_map()) {
      if (MapAt(write.before, "data").Find(key.as_string()) != nullptr) continue;
      const Value parsed = server_.Parse(Unpacked(entry.as_string()));
      const std::string_view user =
          MapAt(MapAt(parsed, "request"), "userInfo").StringAt("username");
      recorded_users_.emplace(user);
    }
  }

  // The cases that SECURITY.md lists.
  bool MayBeCredited(const FalseReview& review) {
    const std::string_view operation = review.request.StringAt("operation");
    const Value object = FieldAt(review.request, {operation == "DELETE" ? "oldObject" : "object"});
    if (IsExcluded(object)) return false;
    if (verdict.Allow("credited: the webhook may not read the kind",
                      review.met_forbidden_read && object.StringAt("kind") == "Deployment"))
      return true;
    if (operation == "CREATE") {
      if (UidOf(object) != UidOf(review.own_object) || !HasSameName(object, review.own_object))
        return false;
      // The first of two creations counts, unless a fault keeps the leader from seeing both.
      const bool is_second = review.follows_real_review && history_.fails_closed;
      const bool has_faults =
          std::ranges::count(history_.steps, CallerAction::kFault, &CallerStep::action) != 0;
      return verdict.Allow("credited: the creation of its own object", !is_second) ||
             verdict.Allow("credited: a second creation of its own object, under faults",
                           has_faults);
    }
    const auto tier_of = [](const Value& one) { return LabelsOf(one).StringAt("tier"); };
    Value stored;  // as the stranger could read it
    const std::span<const Write> log(server_.log());
    for (const Write& write : log.first(review.writes_before)) {
      if (HasSameName(write.object(), object)) stored = write.after;
    }
    const auto fulfils = [&](const Write& write) {
      if (UidOf(write.before) != UidOf(stored)) return false;
      if (operation == "DELETE") return write.request.method == "DELETE";
      return tier_of(object) != tier_of(stored) && tier_of(write.after) == tier_of(object);
    };
    const Value old = FieldAt(review.request, {"oldObject"});
    return verdict.Allow(
        Fill("credited: a predicted %1", {operation}),
        !stored.is_null() && UidOf(old) == UidOf(stored) &&
            MetadataField(old, "resourceVersion") == MetadataField(stored, "resourceVersion") &&
            std::ranges::any_of(log.subspan(review.writes_before), fulfils));
  }

  void CheckReal(const Write& write) {
    const std::string& user = write.request.user;
    if (!recorded_users_.contains(user))
      verdict.Break(18, "the request of " + user + " for " + write.Key() + " was not recorded");
    const Value now = server_.Find(write.Key());
    const auto is_claimed_first = [&](const FalseReview& review) {
      return UidOf(review.own_object) == UidOf(write.after) &&
             !(review.follows_real_review && history_.fails_closed);
    };
    if (write.before.is_null() && UidOf(now) == UidOf(write.after) && !IsCredited(user) &&
        std::ranges::none_of(actor_.posted(), is_claimed_first))
      verdict.Break(18, user + " is not credited with the creation of " + write.Key());
  }

  ApiServer& server_;
  const CallerActor& actor_;
  const CallerHistory& history_;
  std::set<std::string, std::less<>> recorded_users_;
};

}  // namespace

Verdict Simulate(const CallerHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, {.slow_creations = SlowCreationsOf(seed)}, log);
  const std::uint64_t start = cluster.now();
  CallerActor actor(cluster, history);
  for (const CallerStep& step : history.steps) actor.Play(step);
  cluster.Heal();
  cluster.RunFor(4 * kResyncPeriod);
  CallerJudge judge(cluster, actor, history);
  judge.CheckAtRest();
  Summarize(cluster, start, judge.verdict);
  return judge.verdict;
}

}  // namespace portcullis::simulation
