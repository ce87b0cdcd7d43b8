// Judges a NamespaceHistory by the invariants 1 and 20 to 22 of README.md.

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>

#include "invariants.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

class NamespaceJudge {
 public:
  // Both arguments are borrowed.
  NamespaceJudge(Cluster& cluster, const NamespaceActor& actor)
      : cluster_(cluster), actor_(actor), listing_(cluster.Listed()) {}

  Verdict Judge() {
    for (const Write& write : cluster_.server().log()) See(write);
    for (const UrgentWrite& urgent : actor_.urgent_writes()) CheckOrder(urgent);
    for (const auto& [key, object] : cluster_.server().objects()) {
      if (object.StringAt("kind") == "Namespace") CheckHasObjects(object);
      if (!PolicyOf(object).empty()) CheckIsWantedOrListed(key, object);
    }
    return verdict_;
  }

 private:
  // What the log shows about one Namespace.
  struct Shop {
    bool is_tenant = false;
    std::string team;
    // The write with which it joined that team.
    std::int64_t joined_version = 0;
    std::uint64_t joined_milliseconds = 0;
    // The resourceVersion with which it last left a team.
    std::int64_t left_version = 0;
  };

  static bool IsShared(const Value& object) { return PolicyOf(object) == "very-shared"; }
  static std::string_view TeamOf(const Value& shared) {
    return MetadataField(shared, shared.StringAt("kind") == "RoleBinding" ? "namespace" : "name");
  }

  void See(const Write& write) {
    if (write.Key() == "leases/portcullis/portcullis-controllers" &&
        MapAt(write.before, "spec").StringAt("holderIdentity") !=
            MapAt(write.after, "spec").StringAt("holderIdentity"))
      elected_milliseconds_ = write.time;
    if (write.resource->plural == "namespaces") {
      Shop& shop = shops_[UidOf(write.after)];
      shop.is_tenant = LabelsOf(write.after).Find("tenant") != nullptr;
      const std::string_view team = LabelsOf(write.after).StringAt("team");
      if (team == shop.team) return;
      shop.team = team;
      (team.empty() ? shop.left_version : shop.joined_version) = write.version;
      shop.joined_milliseconds = write.time;
    }
    if (!IsByControllers(write)) return;
    if (RuleOf(write.object()) == "copy")
      verdict_.Break(1, write.Key() + " is a user's copy, but is written");
    if (write.after.is_null() && IsShared(write.before)) CheckDeletionOfShared(write);
  }

  void CheckDeletionOfShared(const Write& write) {
    const Shop& owner = shops_.at(TriggerUidOf(write.before));
    const bool is_binding = write.resource->plural == "rolebindings";
    for (const auto& [uid, other] : shops_) {
      if (other.team != TeamOf(write.before) || other.joined_version > owner.left_version) continue;
      // A revocation does not wait for a change that this leader has queued after its first pass.
      const auto rest = actor_.rests().upper_bound(other.joined_milliseconds);
      const bool may_be_queued = other.joined_milliseconds > elected_milliseconds_ &&
                                 (rest == actor_.rests().end() || *rest > write.time);
      if (!verdict_.Allow("deleted: a revocation has passed a new member",
                          is_binding && may_be_queued))
        verdict_.Break(20, write.Key() + " is deleted, although another Namespace wants it");
    }
  }

  // The controllers delay a trigger's next job once they have written for it 20 times in a minute.
  bool IsThrottledRevocation(const Write& urgent) const {
    constexpr std::uint64_t kMinute = 60'000;
    constexpr int kWritesBeforeThrottling = 20;
    const auto is_recent_write = [&](const Write& write) {
      return IsByControllers(write) && write.version < urgent.version &&
             write.time + kMinute >= urgent.time &&
             TriggerUidOf(write.object()) == TriggerUidOf(urgent.object());
    };
    return urgent.after.is_null() &&
           std::ranges::count_if(cluster_.server().log(), is_recent_write) >
               kWritesBeforeThrottling;
  }

  void CheckOrder(const UrgentWrite& urgent) {
    constexpr std::size_t kMostAhead = 20;
    std::set<std::string_view> ahead;
    for (const Write& write : std::span(cluster_.server().log()).subspan(urgent.writes_before)) {
      if (!IsByControllers(write) || PolicyOf(write.object()).empty()) continue;
      if (write.Key() == urgent.key) {
        if (!verdict_.Allow("in time: an urgent write", ahead.size() <= kMostAhead) &&
            !verdict_.Recognise(KnownOutcome::kThrottledRevocation, IsThrottledRevocation(write)))
          verdict_.Break(21, Fill("%1 has waited for %2 other triggers",
                                  {urgent.key, std::to_string(ahead.size())}));
        return;
      }
      ahead.insert(LabelsOf(write.object()).StringAt("generate.kyverno.io/trigger-uid"));
    }
    verdict_.Break(21, urgent.key + " is never written");
  }

  void CheckHasObjects(const Value& space) {
    const Shop& shop = shops_.at(UidOf(space));
    const auto need = [this](const std::string& key) {
      const Value object = cluster_.server().Find(key);
      if (object.is_null()) verdict_.Break(22, key + " is missing");
      return MapAt(object, "data");
    };
    if (!shop.team.empty()) {
      need(Fill("rolebindings/%1/members", {shop.team}));
      need(Fill("configmaps/common/%1", {shop.team}));
    }
    if (!shop.is_tenant) return;
    const std::string_view ns = MetadataField(space, "name");
    need(Fill("rolebindings/%1/access", {ns}));
    if (need(Fill("configmaps/%1/deny", {ns})).StringAt("v") != actor_.revision() ||
        !doc::DataEqual(need(Fill("secrets/%1/pull", {ns})), need("secrets/vault/pull")))
      verdict_.Break(22, Fill("the objects of %1 are stale", {ns}));
  }

  void CheckIsWantedOrListed(const std::string& key, const Value& object) {
    const auto is_member = [&](const auto& item) { return item.second.team == TeamOf(object); };
    const bool is_wanted = IsShared(object) ? std::ranges::any_of(shops_, is_member)
                                            : shops_.at(TriggerUidOf(object)).is_tenant;
    if (is_wanted) return;
    const bool is_listed = ListedAs(BacklogState::kUnclaimed, listing_).contains(Described(object));
    if (!verdict_.Allow("unclaimed: it looks like a copy",
                        is_listed && (RuleOf(object) == "copy" || MayPassForCopy(object))))
      verdict_.Break(22, key + (is_listed ? " is not deleted" : " is neither deleted nor listed"));
  }

  Cluster& cluster_;
  const NamespaceActor& actor_;
  const Listing listing_;
  Verdict verdict_;
  std::map<std::string, Shop> shops_;  // by UID
  // When the Lease last changed hands.
  std::uint64_t elected_milliseconds_ = 0;
};

}  // namespace

Verdict Simulate(const NamespaceHistory& history, std::uint64_t seed, telemetry::Log& log) {
  Cluster cluster(seed, {.slow_creations = SlowCreationsOf(seed)}, log);
  const std::uint64_t start = cluster.now();
  NamespaceActor actor(cluster, history);
  for (const NamespaceStep& step : history.steps) actor.Play(step);
  actor.ComeToRest();
  Verdict verdict = NamespaceJudge(cluster, actor).Judge();
  Summarize(cluster, start, verdict);
  return verdict;
}

}  // namespace portcullis::simulation
