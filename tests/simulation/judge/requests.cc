// Judges the rules that depend on requests. Most of them run once for each request: generate rules
// without `synchronize`, and mutate-existing rules, which write to the Deployments that trigger
// them, or mark Secrets.

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "json/json.h"
#include "judge/judge.h"
#include "judge/namesakes.h"
#include "judge/timeline.h"

namespace portcullis::simulation {
namespace {

class RequestJudge {
 public:
  // Both are borrowed.
  RequestJudge(const Timeline& past, Verdict& verdict) : past_(past), verdict_(verdict) {}

  void Judge() {
    for (const Write& write : past_.log()) {
      if (IsInternal(write) || write.resource->kind.ends_with("Report")) continue;
      if (!OperationOf(write).empty()) SeeRequest(write);
      if (OperationOf(write) == "CREATE") CheckServesCreator(write);
      if (!IsByControllers(write)) continue;
      if (write.resource->kind == "Deployment") CheckWriteOfTrigger(write);
      if (IsMarking(write)) CheckMarking(write);
      const auto is_synchronized = [&](const Rule& rule) {
        return rule.synchronizes && IsNamedBy(write.after, rule);
      };
      if (write.before.is_null() && std::ranges::none_of(past_.rules(), is_synchronized))
        CheckHasRequest(write);
    }
  }

 private:
  void SeeRequest(const Write& request) {
    if (!request.after.is_null()) ++unused_requests_[UidOf(request.after)];
    const Moment& moment = past_.Between(request.time, request.time).back();
    for (const Rule* rule : moment.rules) {
      if (rule->synchronizes || !rule->StartsOn(OperationOf(request))) continue;
      const Outcome outcome =
          Evaluate(*rule, request.object(), request.request.user, moment.objects);
      // A lookup may have another answer when the rule runs.
      if (!outcome.answers.empty())
        requested_.insert(outcome.addresses.begin(), outcome.addresses.end());
      for (const Wanted& wanted : outcome.objects) {
        requested_.insert(wanted.key);
        if (!wanted.is_clone && MustRun(*rule, request)) CheckHasRun(request, wanted.key);
      }
    }
  }

  // With `Ignore`, trouble may lose a request. Work for a deleted object or namespace ends.
  bool MustRun(const Rule& rule, const Write& request) const {
    const auto lives = [&](const Value& object) {
      return object.is_null() || !past_.LifeOf(UidOf(object)).back()->after.is_null();
    };
    // A new leader may swap two reviews of one creation (limits.md, "Clocks").
    const bool keeps_order =
        rule.fails_closed && !past_.MayChangeLeader(request.time, request.time + kFewSeconds);
    const auto is_claimed_first = [&](const FalseReview& review) {
      return UidOf(review.own_object) == UidOf(request.object()) &&
             !(review.follows_real_review && keeps_order);
    };
    const bool is_predicted = !request.before.is_null() && !past_.evidence().false_reviews.empty();
    const Value space = past_.At(Fill("namespaces//%1", {HomeOf(request.object())}), request.time);
    return request.time > past_.evidence().first_start && !is_predicted &&
           std::ranges::count(past_.last().rules, &rule) != 0 &&
           (rule.fails_closed || !past_.HasTrouble(request.time, request.time)) && lives(space) &&
           (OperationOf(request) == "DELETE" || lives(request.after)) &&
           std::ranges::none_of(past_.evidence().false_reviews, is_claimed_first);
  }

  void CheckHasRun(const Write& request, const std::string& key, std::uint64_t due = kForever) {
    const auto has_run = [&](const Write* write) {
      return write->version > request.version && write->time <= due;
    };
    if (!past_.At(key, due).is_null() || std::ranges::any_of(past_.WritesOf(key), has_run) ||
        past_.evidence().refuses(match::Operation::kCreate, HomeOf(request.object()),
                                 key.substr(key.rfind('/') + 1)))
      return;
    verdict_.Break("requests-run", Fill("%1 is missing after the request of %2 for %3",
                                        {key, request.request.user, request.Key()}));
  }

  // A synchronized rule that reads the requester depends on the recorded request too. Its loss must
  // show even if the trigger is gone by the time the cluster rests.
  void CheckServesCreator(const Write& creation) {
    const Value& trigger = creation.after;
    const std::uint64_t due = creation.time + kGracePeriod;
    const auto moments = past_.Between(creation.time + 1, due);
    for (const Wish& wish : past_.WishesAt(moments.front())) {
      if (UidOf(wish.trigger) != UidOf(trigger) || !wish.rule->ReadsRequester() ||
          !wish.rule->StartsOn("CREATE") || !past_.IsRequesterKnown(wish) ||
          past_.HasTrouble(creation.time, due) ||
          !std::ranges::contains(past_.Between(creation.time, due).front().rules, wish.rule))
        continue;
      const auto still_wishes = [&](const Moment& moment) {
        return std::ranges::any_of(past_.WishesAt(moment), [&](const Wish& then) {
          return then.rule == wish.rule && UidOf(then.trigger) == UidOf(trigger) &&
                 !then.outcome.IsInDoubt() && !background::IsTerminating(then.trigger);
        });
      };
      if (!std::ranges::all_of(moments, still_wishes)) continue;
      // A write for the predecessor may still have been under way.
      const bool may_be_barred = HasPredecessorsObject(past_, trigger, creation.time) ||
                                 HasPredecessorsObject(past_, trigger, creation.time + kFewSeconds);
      for (const Wanted& wanted : wish.outcome.objects) {
        if (may_be_barred && IsOutsideHome(trigger, wanted.key)) continue;
        if (past_.At(wanted.key, creation.time).is_null()) CheckHasRun(creation, wanted.key, due);
      }
    }
  }

  void CheckHasRequest(const Write& creation) {
    const std::string key = creation.Key();
    if (std::ranges::any_of(requested_, [&](const std::string& pattern) {
          return base::WildcardMatch(pattern, key);
        }))
      return;
    // The rule of the strangers' histories names each object after the requester.
    for (const FalseReview& review : past_.evidence().false_reviews) {
      if (key.ends_with(Fill("-%1", {MapAt(review.request, "userInfo").StringAt("username")}))) {
        if (!MayBeCredited(review))
          verdict_.Break("strangers", "a rule has run for " + json::ToString(review.request));
        return;
      }
    }
    verdict_.Break("stored-requests", key + " is generated without a stored request");
  }

  // Returns whether the review is one of the cases that SECURITY.md lists.
  bool MayBeCredited(const FalseReview& review) {
    const std::string_view operation = review.request.StringAt("operation");
    const Value object = FieldAt(review.request, {operation == "DELETE" ? "oldObject" : "object"});
    if (HomeOf(object) == "portcullis") return false;
    if (verdict_.Count("a stranger's review counts: the webhook may not read the kind",
                       review.met_forbidden_read && object.StringAt("kind") == "Deployment"))
      return true;
    if (operation == "CREATE") {
      // The first of two creations counts, unless trouble keeps the leader from seeing both.
      const bool is_second = review.follows_real_review &&
                             past_.last().rules.front()->fails_closed &&
                             past_.evidence().troubles.front().from >= past_.evidence().rest;
      return verdict_.Count("a stranger's review counts: it creates that object",
                            !is_second && UidOf(object) == UidOf(review.own_object) &&
                                KeyOfObject(object) == KeyOfObject(review.own_object));
    }
    const auto tier_of = [](const Value& one) { return LabelsOf(one).StringAt("tier"); };
    Value stored;  // as the stranger could read it
    const std::span<const Write> log(past_.log());
    for (const Write& write : log.first(review.writes_before)) {
      if (write.Key() == KeyOfObject(object)) stored = write.after;
    }
    const auto fulfils = [&](const Write& write) {
      if (UidOf(write.before) != UidOf(stored)) return false;
      if (operation == "DELETE") return write.request.method == "DELETE";
      return tier_of(object) != tier_of(stored) && tier_of(write.after) == tier_of(object);
    };
    const Value old = FieldAt(review.request, {"oldObject"});
    return verdict_.Count(
        Fill("a stranger's review counts: it has predicted a real %1", {operation}),
        !stored.is_null() && UidOf(old) == UidOf(stored) &&
            MetadataField(old, "resourceVersion") == MetadataField(stored, "resourceVersion") &&
            std::ranges::any_of(log.subspan(review.writes_before), fulfils));
  }

  // A rule runs at least once for a request, and in a calm cluster exactly once.
  void CheckWriteOfTrigger(const Write& write) {
    if (write.after.is_null()) {
      if (LabelsOf(write.before).Find("cleanup.kyverno.io/ttl") == nullptr)
        verdict_.Break("foreign-objects", write.Key() + " is deleted without a time to live");
    } else if (unused_requests_[UidOf(write.after)] > 0) {
      --unused_requests_[UidOf(write.after)];
    } else if (!verdict_.Count("a request runs again after trouble",
                               past_.HasTrouble(write.time, write.time))) {
      verdict_.Break("stored-requests", write.Key() + " is mutated without a stored request");
    }
  }

  // The requests about one trigger run in the order in which the API server has stored them.
  void CheckMarking(const Write& write) {
    if (FieldsOf(write.before) != FieldsOf(write.after))
      verdict_.Break("right-content", write.Key() + " gets more than its mark from a mutation");
    const int mark = std::stoi(std::string(LabelsOf(write.after).StringAt(kMarkLabel)));
    if (std::exchange(marks_[write.Key()], mark) > mark &&
        !verdict_.Count("a request runs again after trouble",
                        past_.HasTrouble(write.time, write.time)))
      verdict_.Break("request-order", Fill("%1 is mutated for an earlier request (write %2)",
                                           {write.Key(), std::to_string(write.version)}));
  }

  const Timeline& past_;
  Verdict& verdict_;
  std::set<std::string> requested_;  // patterns of the keys that the requests so far ask for
  std::map<std::string, unsigned> unused_requests_;  // by the trigger's UID
  std::map<std::string, int> marks_;  // the last value of kMarkLabel, by the object's key
};

}  // namespace

void JudgeRequests(const Timeline& past, Verdict& verdict) { RequestJudge(past, verdict).Judge(); }

}  // namespace portcullis::simulation
