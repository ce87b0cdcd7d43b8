#include "judge/timeline.h"

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace portcullis::simulation {

bool IsNamedBy(const Value& object, const Rule& rule) {
  return PolicyOf(object) == rule.policy &&
         (rule.name.empty() ||
          LabelsOf(object).StringAt("generate.kyverno.io/rule-name") == rule.name);
}

std::string_view OperationOf(const Write& write) {
  if (write.request.method == "DELETE") return "DELETE";
  if (IsByControllers(write) || !write.subresource.empty() || write.after.is_null()) return "";
  return write.before.is_null() ? "CREATE" : "UPDATE";
}

bool Wish::Holds(const Value& object) const {
  return MetadataField(trigger, "uid") == TriggerUidOf(object) && IsNamedBy(object, *rule);
}

const Wanted* Wish::Find(const Value& object) const {
  const std::string key = KeyOfObject(object);
  for (const Wanted& wanted : outcome.objects) {
    if (wanted.key == key || (base::WildcardMatch(wanted.key, key) && Holds(object)))
      return &wanted;
  }
  return nullptr;
}

bool Wish::CouldName(const Value& object) const {
  const std::string key = KeyOfObject(object);
  return std::ranges::any_of(outcome.addresses, [&](const std::string& address) {
    return base::WildcardMatch(address, key);
  });
}

const Rule* Moment::RuleOf(const Value& object) const {
  const auto found =
      std::ranges::find_if(rules, [&](const Rule* rule) { return IsNamedBy(object, *rule); });
  return found == rules.end() ? nullptr : *found;
}

bool Moment::HasPolicyOf(const Value& object) const {
  return std::ranges::count(rules, PolicyOf(object), &Rule::policy) != 0;
}

Timeline::Timeline(ApiServer& server, const Evidence& evidence)
    : server_(server), evidence_(evidence), moments_(1) {
  for (const Write& write : server.log()) {
    const std::string& kind = write.resource->kind;
    if (IsInternal(write) || kind.ends_with("Report")) continue;
    writes_[UidOf(write.object())].push_back(&write);
    writes_[write.Key()].push_back(&write);
    const bool is_policy = kind.ends_with("Policy");
    if (!PolicyOf(write.object()).empty() && !last().objects.contains(write.Key())) continue;
    if (is_policy && !write.subresource.empty()) continue;
    Moment next = last();
    next.from = moments_.back().to = write.time;
    next.objects.erase(write.Key());
    std::erase_if(next.rules,
                  [&](const Rule* rule) { return rule->policy_uid == UidOf(write.before); });
    if (is_policy) {
      for (Rule& rule : RulesOf(write.after, server))
        next.rules.push_back(&rules_.emplace_back(std::move(rule)));
    } else if (!write.after.is_null() && PolicyOf(write.after).empty()) {
      next.objects[write.Key()] = ClassicFormOf(write.after, server);
    }
    moments_.push_back(std::move(next));
  }
}

std::span<const Moment> Timeline::Between(std::uint64_t from, std::uint64_t to) const {
  return {std::ranges::lower_bound(moments_, std::min(from, to), {}, &Moment::to),
          std::ranges::upper_bound(moments_, to, {}, &Moment::from)};
}

const std::vector<Wish>& Timeline::WishesAt(const Moment& moment) const {
  if (moment.wishes) return *moment.wishes;
  std::vector<Wish>& out = moment.wishes.emplace();
  for (const Rule* rule : moment.rules) {
    if (!rule->synchronizes) continue;
    for (const auto& [key, trigger] : moment.objects) {
      const Write* request = rule->ReadsRequester() ? RequestFor(*rule, trigger) : nullptr;
      Outcome outcome =
          Evaluate(*rule, trigger, request == nullptr ? "" : request->request.user, moment.objects);
      if (outcome.matches) out.push_back({rule, trigger, std::move(outcome)});
    }
  }
  return out;
}

bool Timeline::IsWantedFor(const Value& trigger, const Value& object, const Moment& moment) const {
  return std::ranges::any_of(WishesAt(moment), [&](const Wish& wish) {
    return UidOf(wish.trigger) == UidOf(trigger) && wish.Find(object) != nullptr;
  });
}

const Writes& Timeline::LifeOf(const std::string& uid) const { return WritesOf(uid); }

const Writes& Timeline::WritesOf(const std::string& key) const {
  static const Writes kNone;
  const auto found = writes_.find(key);
  return found == writes_.end() ? kNone : found->second;
}

Value Timeline::At(const std::string& key, std::uint64_t time) const {
  Value out;
  for (const Write* write : WritesOf(key)) {
    if (write->time <= time) out = write->after;
  }
  return out;
}

Value Timeline::TriggerOf(const Value& object) const {
  const Writes& life = LifeOf(TriggerUidOf(object));
  return life.empty() ? Value() : life.front()->after;
}

const Write* Timeline::EndOf(const Value& object) const {
  const Writes& life = LifeOf(UidOf(object));
  return life.empty() || !life.back()->after.is_null() ? nullptr : life.back();
}

std::span<const Write* const> Timeline::WritesUpTo(const Value& object) const {
  const Writes& life = LifeOf(UidOf(object));
  return {life.begin(), std::ranges::upper_bound(life, background::CreationOf(object).version, {},
                                                 &Write::version)};
}

const Write* Timeline::RequestFor(const Rule& rule, const Value& trigger) const {
  for (const Write* write : LifeOf(UidOf(trigger))) {
    if (Evaluate(rule, write->object(), "", {}).matches) return write;
  }
  return nullptr;
}

bool Timeline::IsRequesterKnown(const Wish& wish) const {
  if (!wish.rule->ReadsRequester()) return true;
  const Write& request = *RequestFor(*wish.rule, wish.trigger);
  // By default, a GeneratingPolicy that reads the requester rejects the creation of a Namespace or
  // a custom resource that it cannot record.
  const bool needs_creator =
      request.before.is_null() && !evidence_.predicts_kyverno &&
      (request.resource->kind == "Namespace" || request.resource->group == "example.com");
  const auto has_recorded = [&](const Rule* rule) {
    // A request that still waits passes from a removed rule only to one with the same `match`.
    if (rule->name.empty() != wish.rule->name.empty() &&
        HasTrouble(request.time, request.time + 1000, Trouble::Kind::kOutage))
      return false;
    return rule->ReadsRequester() && rule->StartsOn(OperationOf(request)) &&
           RequestFor(*rule, wish.trigger) == &request &&
           (rule->fails_closed || (rule->has_default_failure_policy && needs_creator) ||
            !HasTrouble(request.time, request.time));
  };
  return request.time >= evidence_.first_start &&
         std::ranges::all_of(Between(request.time, request.time), [&](const Moment& moment) {
           return std::ranges::any_of(moment.rules, has_recorded);
         });
}

bool Timeline::HasTrouble(std::uint64_t from, std::uint64_t to,
                          std::optional<Trouble::Kind> kind) const {
  // A call times out, a Lease expires and a short backoff ends within this time.
  constexpr std::uint64_t kAftermath = 60'000;
  return std::ranges::any_of(evidence_.troubles, [&](const Trouble& trouble) {
    return trouble.kind == kind.value_or(trouble.kind) && trouble.from <= to &&
           trouble.to >= std::max(from, kAftermath) - kAftermath;
  });
}

bool Timeline::MayChangeLeader(std::uint64_t from, std::uint64_t to) const {
  return HasTrouble(from, to, Trouble::Kind::kOutage) ||
         HasTrouble(from, to, Trouble::Kind::kBadCalls);
}

bool Timeline::ForgetsHistory(std::uint64_t from, std::uint64_t to) const {
  return std::ranges::any_of(evidence_.troubles, [&](const Trouble& trouble) {
    return trouble.kind == Trouble::Kind::kCompaction && trouble.from >= from && trouble.from <= to;
  });
}

}  // namespace portcullis::simulation
