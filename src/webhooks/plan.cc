#include "webhooks/plan.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "doc/path.h"
#include "json/json.h"
#include "webhooks/merge_rules.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
using engine::MutationStage;

// The most namespaces that get their own copies of the cluster-wide mutating webhooks.
constexpr std::size_t kMaxNamespacesApart = 200;
// The seconds that a request may spend waiting for `Ignore` webhooks that do not answer.
constexpr int kSecondsWithoutAnswers = 24;

bool WantsSecondRun(const HookPlan& hook) {
  return std::ranges::any_of(hook.policies, &PolicyNeed::reinvoke);
}

bool HasClassicRules(const PolicyNeed* need) { return need->policy->type->has_rules; }

bool HasStageFrom(const HookPlan& hook, MutationStage stage) {
  return std::ranges::any_of(hook.policies, [&](const PolicyNeed* need) {
    return engine::StageOf(*need->policy) >= stage;
  });
}

// Works out which of the single-policy webhooks must not be reinvoked. `is_once` is true for those
// known so far. This also sets it for each webhook that a request may reach before one of them.
void SpreadOnce(std::span<const HookPlan> singles, std::vector<bool>& is_once) {
  const auto namespace_of = [&](std::size_t i) -> std::string_view {
    return singles[i].policies.front()->policy->ns;
  };
  std::vector<std::size_t> open;
  // Groups the unmarked webhooks by namespace. Cluster-wide webhooks have the empty key.
  std::map<std::string_view, std::vector<std::size_t>> others;
  for (std::size_t i = 0; i < singles.size(); ++i) {
    (is_once[i] ? open : others[namespace_of(i)]).push_back(i);
  }
  while (!open.empty()) {
    const std::size_t cause = open.back();
    open.pop_back();
    // A policy's second run comes after all other webhooks, so it affects the later webhooks too.
    const std::size_t end = WantsSecondRun(singles[cause]) ? singles.size() : cause;
    const auto spread_to = [&](std::span<const std::size_t> candidates) {
      for (const std::size_t i : candidates) {
        if (i >= end || is_once[i] || !MayMeet(singles[i], singles[cause])) continue;
        is_once[i] = true;
        open.push_back(i);
      }
    };
    if (namespace_of(cause).empty()) {
      for (const auto& [ns, candidates] : others) spread_to(candidates);
    } else {
      spread_to(others[""]);
      spread_to(others[namespace_of(cause)]);
    }
  }
}

// Returns the policies of each webhook in `hooks` whose requests may also reach another webhook in
// `hooks` or `later`.
std::set<const PolicyNeed*> InSeveralCalls(std::span<const HookPlan> hooks,
                                           std::span<const HookPlan> later) {
  std::set<const PolicyNeed*> out;
  for (const HookPlan& hook : hooks) {
    const auto meets = [&](const HookPlan& other) {
      return &other != &hook && MayMeet(hook, other);
    };
    if (std::ranges::any_of(hooks, meets) || std::ranges::any_of(later, meets))
      out.insert(hook.policies.begin(), hook.policies.end());
  }
  return out;
}

// Narrows a cluster-wide policy's rules to namespaced objects and Namespaces, for a webhook with a
// namespaceSelector. Such a selector excludes no cluster-scoped object, except for other
// Namespaces.
std::vector<match::Rule> InNamespacesOnly(std::span<const match::Rule> rules) {
  const match::Rule namespaces{{""}, {"*"}, {{"namespaces", "*"}},
                               {},   0xFF,  match::Scope::kCluster};
  std::vector<match::Rule> out;
  for (match::Rule rule : rules) {
    if (MayOverlap({&rule, 1}, {&namespaces, 1})) {
      out.push_back(rule);
      out.back().groups = namespaces.groups;
      out.back().resources[0].resource = "namespaces";
    }
    if (std::exchange(rule.scope, match::Scope::kNamespaced) != match::Scope::kCluster)
      out.push_back(std::move(rule));
  }
  return out;
}

// Returns, for each webhook, the largest sum of weights on a chain through it. A chain is a
// sequence of mutating `Ignore` webhooks that one request may reach. Other webhooks get 0.
std::vector<int> HeaviestChains(std::span<const HookPlan> hooks,
                                absl::FunctionRef<int(const HookPlan&)> weight) {
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < hooks.size(); ++i) {
    if (hooks[i].mutating && hooks[i].fails_open) order.push_back(i);
  }
  const auto sums_in_order = [&] {
    std::vector<int> sums(hooks.size());
    for (const std::size_t i : order) {
      int before = 0;
      for (const std::size_t k : order) {
        if (sums[k] > before && MayMeet(hooks[k], hooks[i])) before = sums[k];
      }
      sums[i] = before + weight(hooks[i]);
    }
    return sums;
  };
  std::vector<int> out = sums_in_order();
  std::ranges::reverse(order);
  const std::vector<int> backwards = sums_in_order();
  for (const std::size_t i : order) out[i] += backwards[i] - weight(hooks[i]);
  return out;
}

void SetTimeout(HookPlan& hook, int ignore_timeout_seconds, const PlanOptions& options) {
  const int usual = hook.fails_open ? ignore_timeout_seconds : options.timeout_seconds;
  for (const PolicyNeed* need : hook.policies)
    hook.timeout_seconds = std::max(hook.timeout_seconds, need->TimeoutOr(usual));
}

class MutationPlanner {
 public:
  MutationPlanner(const Grouping& grouping, const PlanOptions& options)
      : grouping_(grouping), options_(options) {}

  // Plans all mutating webhooks. If a namespace's own mutations change how cluster-wide mutations
  // are reinvoked, it gets its own copies of their webhooks, so that other namespaces need no extra
  // call.
  std::vector<HookPlan> Plan(const std::vector<HookPlan>& singles) {
    const auto where = [&](const auto& holds) {
      std::vector<HookPlan> out;
      std::ranges::copy_if(singles, std::back_inserter(out), holds);
      return out;
    };
    const auto cluster_wide = where([](const HookPlan& hook) { return hook.only_in.empty(); });
    std::set<std::string> apart;
    for (const HookPlan& hook : singles) {
      const auto interferes = [&](const HookPlan& other) {
        return (WantsSecondRun(hook) || WantsSecondRun(other)) && MayMeet(hook, other);
      };
      if (!hook.only_in.empty() && std::ranges::any_of(cluster_wide, interferes))
        apart.insert(*hook.only_in.begin());
    }
    AddPhases(cluster_wide);
    ignore_timeout_seconds_ = TimeoutUnderIgnore(out_, options_.timeout_seconds);
    for (HookPlan& hook : out_) {
      hook.not_in = apart;
      SetTimeout(hook, ignore_timeout_seconds_, options_);
    }
    const std::vector<HookPlan> without_tenants = out_;
    if (apart.size() > kMaxNamespacesApart) {
      out_.clear();
      AddPhases(singles);
      SetTimeoutsBesideTenants(without_tenants, 0);
      return std::move(out_);
    }
    const auto is_apart = [&](const HookPlan& hook) {
      return hook.only_in.empty() || apart.contains(*hook.only_in.begin());
    };
    if (!apart.empty()) {
      std::vector<HookPlan> together = where(is_apart);
      for (HookPlan& hook : together) hook.rules = InNamespacesOnly(hook.rules);
      for (HookPlan& hook : AddPhases(together)) {
        if (hook.only_in.empty()) hook.only_in = apart;
        hook.key += " with tenants";
      }
    }
    AddPhases(where([&](const HookPlan& hook) { return !is_apart(hook); }));
    SetTimeoutsBesideTenants(without_tenants, without_tenants.size());
    return std::move(out_);
  }

  // Returns the timeout in seconds for cluster-wide `Ignore` policies that set none. Call it after
  // Plan.
  int ignore_timeout_seconds() const { return ignore_timeout_seconds_; }

 private:
  // Sets the timeouts of the webhooks from index `first` on. A cluster-wide policy keeps the
  // timeout that it has without namespaced policies. The webhooks that only namespaced policies
  // need share the remaining time.
  void SetTimeoutsBesideTenants(std::span<const HookPlan> without_tenants, std::size_t first) {
    const std::span<HookPlan> added = std::span(out_).subspan(first);
    if (added.empty()) return;
    for (HookPlan& hook : added) {
      for (const HookPlan& own : without_tenants) {
        if (std::ranges::find_first_of(hook.policies, own.policies) != hook.policies.end() &&
            MayOverlap(hook.rules, own.rules))
          hook.timeout_seconds = std::max(hook.timeout_seconds, own.timeout_seconds);
      }
    }
    const std::vector<int> spent =
        HeaviestChains(out_, [](const HookPlan& hook) { return hook.timeout_seconds; });
    const std::vector<int> sharers = HeaviestChains(
        out_, [](const HookPlan& hook) { return hook.timeout_seconds == 0 ? 1 : 0; });
    for (std::size_t i = first; i < out_.size(); ++i) {
      // Reserve one timeout for all validating webhooks, which the API server calls in parallel.
      const int left = kSecondsWithoutAnswers - ignore_timeout_seconds_ - spent[i];
      const int share = std::clamp(left / std::max(sharers[i], 1), 1, options_.timeout_seconds);
      const int inherited = out_[i].timeout_seconds;
      SetTimeout(out_[i], inherited != 0 ? inherited : share, options_);
    }
  }

  std::vector<HookPlan> NextPhase(std::vector<HookPlan> hooks) {
    ++phase_;
    for (HookPlan& hook : hooks) hook.phase = phase_;
    return hooks;
  }

  // Plans the phases `once`, `repeated` and `again` for these policies, and returns the webhooks
  // that it has added.
  std::span<HookPlan> AddPhases(const std::vector<HookPlan>& singles) {
    std::vector<bool> is_once;
    for (const HookPlan& hook : singles)
      is_once.push_back(!std::ranges::all_of(hook.policies, &PolicyNeed::reinvoke));
    const auto of_phase = [&](bool once) {
      std::vector<HookPlan> out;
      for (std::size_t i = 0; i < singles.size(); ++i) {
        if (is_once[i] == once) out.push_back(singles[i]);
      }
      return out;
    };
    std::vector<HookPlan> repeated, again;
    for (bool is_settled = false; !is_settled;) {
      SpreadOnce(singles, is_once);
      repeated = NextPhase(grouping_.Mutating(of_phase(/*once=*/false)));
      again = of_phase(/*once=*/true);
      std::erase_if(again, [](const HookPlan& hook) { return !WantsSecondRun(hook); });
      again = NextPhase(grouping_.Exclusive(std::move(again)));
      const std::set<const PolicyNeed*> split = InSeveralCalls(repeated, again);
      for (std::size_t i = 0; i < singles.size(); ++i)
        is_once[i] = is_once[i] || split.contains(singles[i].policies.front());
      is_settled = split.empty();
    }
    std::vector<HookPlan> once = NextPhase(grouping_.Mutating(of_phase(/*once=*/true)));
    const bool has_rules =
        !again.empty() && std::ranges::any_of(again[0].policies, HasClassicRules);
    for (HookPlan& hook : once) {
      hook.once = WantsSecondRun(hook);
      // In the first run, classic rules add a temporary annotation to the object (second_call.h),
      // which the second run removes. The match conditions in Kyverno's ConfigMap could skip the
      // second run, so the annotation must not be added in that case.
      const bool mark_may_stay = options_.has_conditions && !hook.TakesConfiguredConditions() &&
                                 std::ranges::any_of(hook.policies, HasClassicRules);
      if (has_rules && HasStageFrom(hook, MutationStage::kRules) && !mark_may_stay)
        hook.call = Route::Call::kFirst;
    }
    for (HookPlan& hook : again) hook.call = Route::Call::kAgain;
    const std::size_t begin = out_.size();
    for (std::vector<HookPlan>* phase : {&once, &repeated, &again}) {
      for (HookPlan& hook : *phase) {
        hook.reinvoke = phase != &once;
        out_.push_back(std::move(hook));
      }
    }
    return std::span(out_).subspan(begin);
  }

  const Grouping& grouping_;
  const PlanOptions& options_;
  int phase_ = 0;
  int ignore_timeout_seconds_ = 0;
  std::vector<HookPlan> out_;
};

}  // namespace

std::string RevisionDigest(const Value& document) {
  std::string text(document.StringAt("kind"));
  for (const std::string_view field : {"namespace", "name", "uid", "generation", "annotations"}) {
    const Value* value = doc::LookupKeys(document, {"metadata", field});
    json::Write(value == nullptr ? Value() : *value, &text, {.sort_keys = true});
  }
  if (const Value* spec = doc::Member(document, "spec"))
    json::Write(*spec, &text, {.sort_keys = true});
  return ShortDigest(text, 32);
}

std::vector<HookPlan> PlanHooks(std::span<const PolicyNeed> needs, const PlanOptions& options,
                                const schema::TypeTable& types) {
  Grouping mutations(options, types);
  MutationPlanner planner(mutations, options);
  std::vector<HookPlan> out = planner.Plan(mutations.MutatingHooksOf(needs));
  Grouping validations(options, types);
  std::vector<HookPlan> singles;
  for (const PolicyNeed& need : needs) {
    if (need.validates) singles.push_back(validations.HookOf(need, /*mutating=*/false));
    if (need.new_images != nullptr)
      singles.push_back(validations.HookOf(*need.new_images, /*mutating=*/false));
  }
  for (HookPlan& hook : validations.Validating(std::move(singles))) {
    SetTimeout(hook, planner.ignore_timeout_seconds(), options);
    out.push_back(std::move(hook));
  }
  return out;
}

int TimeoutUnderIgnore(std::span<const HookPlan> hooks, int usual) {
  int longest = 0;
  const auto if_cluster_wide = [](const HookPlan& hook) { return hook.only_in.empty() ? 1 : 0; };
  for (const int length : HeaviestChains(hooks, if_cluster_wide))
    longest = std::max(longest, length);
  // Count one more timeout for all validating webhooks, which the API server calls in parallel.
  return std::clamp(kSecondsWithoutAnswers / (longest + 1), 1, usual);
}

void PinHooks(std::vector<HookPlan>& hooks, std::span<const Value> attached,
              const std::function<std::string(const Value&)>& digest_of) {
  std::set<std::string> digests;
  for (const Value& document : attached) digests.insert(digest_of(document));
  std::string common;
  for (const std::string& digest : digests) common += digest;
  common = ShortDigest(common, 32);
  for (HookPlan& hook : hooks) {
    std::string text = common + (hook.mutating ? "m" : hook.records() ? "r" : "v");
    for (const PolicyNeed* need : hook.policies) text += digest_of(need->document);
    hook.revision = ShortDigest(text, 24);
  }
}

}  // namespace portcullis::webhooks
