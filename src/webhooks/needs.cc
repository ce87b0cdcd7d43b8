#include "webhooks/needs.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "analysis/analysis.h"
#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "engine/manifest.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "schema/names.h"
#include "webhooks/known_needs.h"
#include "webhooks/merge_rules.h"
#include "webhooks/recovery.h"
#include "webhooks/risks.h"

namespace portcullis::webhooks {
namespace {

using doc::Value;
using match::Rule;
using policy::IndexEntry;

bool IsWild(std::string_view text) { return text.find_first_of("*?") != std::string_view::npos; }

bool Audits(const model::Settings& policy, const model::Rule& rule) {
  return rule.validates() && !policy.MayEnforce(rule.actions);
}

// ---- classic policies, which name kinds ---------------------------------------------------------

bool IsOfUse(const IndexEntry::KindUse& use, const schema::Kind& kind) {
  return !kind.plural.empty() && base::WildcardMatch(use.group, kind.group) &&
         base::WildcardMatch(use.version, kind.version) &&
         base::WildcardMatch(use.kind.empty() ? use.pattern : use.kind, kind.kind);
}

// Adds the rules for one use of kinds; what nobody knows goes to `unknown`.
void AddKindRules(const IndexEntry::KindUse& use, const schema::TypeTable& types,
                  std::vector<Rule>& out, std::vector<std::string>& unknown) {
  // The API server knows no partial wildcards. The engine checks the pattern anyway.
  const auto widened = [](const std::string& part) { return IsWild(part) ? "*" : part; };
  const std::string& name = use.kind.empty() ? use.pattern : use.kind;
  const std::string subresource = use.kind.empty() ? widened(use.subresource) : "";
  const auto add = [&](std::string_view group, std::string_view version,
                       match::ResourcePattern resource, std::uint8_t operations,
                       match::Scope scope) {
    out.push_back({{std::string(group)},
                   {std::string(version)},
                   {std::move(resource)},
                   {},
                   operations,
                   scope});
  };
  // Ephemeral containers change the Pod itself.
  const auto add_ephemeral_containers = [&] {
    constexpr std::uint8_t kUpdate = BitOf(match::Operation::kUpdate);
    if (subresource.empty() && (use.operations & kUpdate) != 0)
      add("", "v1", {"pods", "ephemeralcontainers"}, kUpdate, match::Scope::kNamespaced);
  };
  if (name == "*" && use.group == "*") {
    add("*", "*", {"*", subresource}, use.operations, match::Scope::kAny);
    return add_ephemeral_containers();
  }
  const std::size_t known = out.size();
  for (const schema::Kind* kind : types.All()) {
    if (!IsOfUse(use, *kind)) continue;
    const match::Scope scope =
        kind->namespaced ? match::Scope::kNamespaced : match::Scope::kCluster;
    add(kind->group, kind->version, {std::string(kind->plural), subresource}, use.operations,
        scope);
    if (kind->group.empty() && kind->kind == "Pod") add_ephemeral_containers();
  }
  const auto is_in_group = [&](const schema::Kind* kind) {
    return base::WildcardMatch(use.group, kind->group);
  };
  // The version may be one that is no longer served.
  if (out.size() != known || std::ranges::any_of(types.KindsNamed(name), is_in_group)) return;
  unknown.push_back(name);
  if (IsWild(name) && IsWild(use.group)) return;  // a guess would be everything
  add(widened(use.group), widened(use.version),
      {IsWild(name) ? "*" : engine::GuessPlural(name), subresource}, use.operations,
      match::Scope::kAny);
}

// ---- all policies -------------------------------------------------------------------------------

// Whether match conditions that are written for creations can also be asked about updates. That
// holds if they read only who asks for what: on an object that is stored, others may fail.
bool SuitUpdates(const Value& conditions) {
  const auto is_common = [](const std::string& path) {
    constexpr std::string_view kCommon[] = {"request/userInfo", "request/namespace", "request/kind",
                                            "request/resource"};
    return path == "request" ||
           std::ranges::any_of(kCommon, [&](auto one) { return analysis::IsWithin(path, one); });
  };
  return !conditions.is_list() || std::ranges::all_of(conditions.as_list(), [&](const Value& one) {
    return std::ranges::all_of(analysis::PathsOfCel(one.StringAt("expression")), is_common);
  });
}

Rule OfPods(match::Operation operation) {
  return {{""}, {"v1"}, {{"pods", ""}}, {}, BitOf(operation), match::Scope::kNamespaced};
}

std::shared_ptr<const PolicyNeed> NewImagesOf(const PolicyNeed& need) {
  const bool suits = SuitUpdates(need.filter.conditions);
  const Rule updates = OfPods(match::Operation::kUpdate);
  const auto creates = [](const Rule& rule) {
    return Overlap(OfPods(match::Operation::kCreate), rule);
  };
  const auto covers = [&](const Rule& rule) { return suits && IsCovered(updates, rule); };
  if (std::ranges::none_of(need.rules, creates) || std::ranges::any_of(need.rules, covers))
    return nullptr;
  auto out = std::make_shared<PolicyNeed>(need);
  out->rules = std::vector{updates};
  out->only_new_images = true;
  if (!suits) out->filter.conditions = {};
  return out;
}

// What follows from a policy's document, the known kinds and PolicyInfo::rejudges_updates.
struct OwnNeed {
  PolicyNeed need;  // without `policy` and `new_images`
  bool skips_admission = false;
  std::vector<std::string> unknown_kinds;
};

class Collector {
 public:
  Collector(const engine::Snapshot& snapshot, input::Diagnostics& notes, bool notes_idle)
      : rules_(*snapshot.types), notes_(notes), notes_idle_(notes_idle) {}

  OwnNeed Read(const policy::FamilySet& set, std::size_t number, const Value& document) {
    const policy::PolicyInfo& info = set.info(number);
    const Value* found = doc::Member(document, "spec");
    const Value spec = found == nullptr ? Value::EmptyMap() : *found;
    OwnNeed out;
    out.skips_admission = SkipsAdmission(spec);
    PolicyNeed& need = out.need;
    need.document = document;
    SetParts(info, spec, need);
    if (out.skips_admission || (!need.mutates && !need.validates)) return out;
    const IndexEntry entry = set.webhook_entry(number);
    const auto& [rules, unknown] = rules_.Get(info, entry);
    need.rules = rules;
    out.unknown_kinds = unknown;
    SetFilters(spec, entry, need);
    if (info.rejudges_updates && !SuitUpdates(need.filter.conditions)) need.filter.conditions = {};
    return out;
  }

  void Add(const policy::PolicyInfo& info, const OwnNeed& own) {
    if (own.skips_admission) return;
    if (!own.need.mutates && !own.need.validates) {
      if (notes_idle_) Warn(info, " does nothing at admission: it gets no webhook", {});
      return;
    }
    for (const std::string& kind : own.unknown_kinds) {
      Warn(info, " matches " + kind + ", an unknown kind: its resource name is guessed",
           "add its CustomResourceDefinition (on the command line with --crd)");
    }
    PolicyNeed& need = needs_.emplace_back(own.need);
    need.policy = &info;
    if (info.rejudges_images && need.validates) need.new_images = NewImagesOf(need);
  }

  // With the actions of the bindings among `attached`.
  std::vector<PolicyNeed> Take(std::span<const Value> attached) {
    std::map<std::string_view, bool> denies;  // by the name of a native policy
    for (const Value& document : attached) {
      const Value* spec = doc::Member(document, "spec");
      if (spec == nullptr || document.StringAt("kind") != "ValidatingAdmissionPolicyBinding")
        continue;
      denies[spec->StringAt("policyName")] |= !NeverDenies(*spec);
    }
    for (PolicyNeed& need : needs_) {
      if (need.policy->kind == "ValidatingAdmissionPolicy" && denies.contains(need.policy->name))
        need.can_deny = denies[need.policy->name];
    }
    return std::move(needs_);
  }

 private:
  void Warn(const policy::PolicyInfo& info, const std::string& text, std::string hint) {
    base::Error note(base::ErrorCode::kUnsupported, info.kind + " " + info.name + text);
    note.span = info.span;
    note.hint = std::move(hint);
    notes_.push_back({input::Severity::kWarning, std::move(note)});
  }

  static void SetParts(const policy::PolicyInfo& info, const Value& spec, PolicyNeed& need) {
    using policy::Verb;
    const Verb verb = info.type->verb;
    const model::CelSpec cel(spec);
    need.mutates = verb == Verb::kMutate || (verb == Verb::kVerifyImages && cel.mutates_digest());
    need.changes = verb == Verb::kMutate;
    need.takes_configured_conditions = TakesConfiguredConditions(info, spec);
    need.validates = verb == Verb::kValidate || verb == Verb::kVerifyImages;
    need.reinvoke = verb == Verb::kRules || verb == Verb::kVerifyImages || cel.reinvokes();
    need.can_deny = verb != Verb::kRules && !NeverDenies(spec);
    if (verb != Verb::kRules) return;
    const model::Policy decoded = model::DecodePolicy(spec);
    for (const model::Rule& rule : decoded.rules) {
      // Existing objects are changed later.
      const bool changes = rule.type == model::RuleType::kMutate;
      need.mutates = need.mutates || changes || !rule.images.empty();
      need.changes = need.changes || changes;
      need.validates = need.validates || rule.validates();
      need.can_deny = need.can_deny || (rule.validates() && !Audits(decoded.settings, rule));
    }
  }

  // What an API server can look at before it asks.
  static void SetFilters(const Value& spec, const IndexEntry& entry, PolicyNeed& need) {
    const model::Settings settings = model::DecodeSettings(spec);
    if (settings.timeout_seconds) {
      need.timeout_seconds =
          static_cast<int>(std::clamp<std::int64_t>(*settings.timeout_seconds, 1, 30));
    }
    if (settings.request_conditions) need.filter.conditions = settings.request_conditions.value;
    if (const model::Constraints constraints = model::CelSpec(spec).constraints()) {
      need.filter.namespace_selector = constraints.namespace_selector();
      need.filter.object_selector = constraints.object_selector();
      need.filter.exact = constraints.is_exact();
      // Generated rules have conditions of their own.
      const bool has_variants = entry.rules.size() != constraints.rules().size();
      if (!has_variants) need.filter.conditions = Pushable(spec);
    }
  }

  // The match conditions of the policy, unless they read the Namespace, which an API server does
  // not show to a webhook's conditions.
  static Value Pushable(const Value& spec) {
    const std::span<const Value> conditions = model::CelSpec(spec).match_conditions();
    if (conditions.empty()) return {};

    for (const Value& condition : conditions) {
      const std::string_view source = condition.StringAt("expression");
      if (source.find("namespaceObject") != std::string_view::npos) {
        return {};
      }
    }
    return Value::List(conditions);
  }

  ResourceRuleCache rules_;
  input::Diagnostics& notes_;
  const bool notes_idle_;

  std::vector<PolicyNeed> needs_;
};

}  // namespace

std::vector<Rule> ResourceRulesOf(const policy::PolicyInfo& policy, const IndexEntry& entry,
                                  const schema::TypeTable& types,
                                  std::vector<std::string>& unknown) {
  std::vector<Rule> out = entry.rules;
  for (const IndexEntry::KindUse& use : entry.kinds) AddKindRules(use, types, out, unknown);
  if (!policy.ns.empty()) {
    // A namespaceSelector does not keep cluster-scoped objects away.
    std::erase_if(out, [&](const Rule& rule) {
      return rule.scope == match::Scope::kCluster || !schema::IsDns1123Label(policy.ns);
    });
    for (Rule& rule : out) rule.scope = match::Scope::kNamespaced;
  }
  std::set<std::string> seen;  // the rules of a classic policy often name the same kinds
  std::erase_if(out, [&](const Rule& rule) {
    return !seen.insert(engine::MatchKey(std::span(&rule, 1))).second;
  });
  constexpr std::size_t kMaxRules = 512;
  return BoundedRules(std::move(out), kMaxRules);
}

const ResourceRuleCache::Result& ResourceRuleCache::Get(const policy::PolicyInfo& policy,
                                                        const IndexEntry& entry) {
  MatchCache<Result>& cache = policy.ns.empty()                   ? cluster_wide_
                              : schema::IsDns1123Label(policy.ns) ? namespaced_
                                                                  : in_invalid_namespace_;
  return cache.Get(entry, [&] {
    Result out;
    out.rules = ResourceRulesOf(policy, entry, types_, out.unknown);
    return out;
  });
}

bool PolicyNeed::SkipsNodes() const {
  return !policy->fails_open && (can_deny || changes) && ReachesNodesByWildcard(rules);
}

bool TakesConfiguredConditions(const policy::PolicyInfo& policy, const Value& spec) {
  return policy.type->has_rules && model::DecodeSettings(spec).request_conditions.items().empty();
}

bool SkipsAdmission(const Value& spec) {
  return !model::DecodeSettings(spec).on_admission || !model::CelSpec(spec).on_admission();
}

bool NeverDenies(const Value& spec) { return !model::CelSpec(spec).actions().deny; }

bool NeverDenies(const Value& spec, const Value& rule) {
  return Audits(model::DecodeSettings(spec), model::DecodeRule(rule));
}

std::vector<PolicyNeed> NeedsOf(const engine::Snapshot& snapshot,
                                const DocumentOfPolicy& document_of,
                                std::span<const Value> attached, input::Diagnostics& notes,
                                bool notes_idle) {
  Collector collector(snapshot, notes, notes_idle);
  for (const engine::PolicySet::Member& member : snapshot.policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      if (const Value* document = info.type == nullptr ? nullptr : document_of(info))
        collector.Add(info, collector.Read(*member.set, i, *document));
    }
  }
  return collector.Take(attached);
}

std::vector<PolicyNeed> KnownNeedsOf(const engine::Snapshot& snapshot,
                                     const CompiledOfPolicy& compiled_of,
                                     std::span<const Value> attached, input::Diagnostics& notes) {
  Collector collector(snapshot, notes, /*notes_idle=*/false);
  for (const engine::PolicySet::Member& member : snapshot.policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::PolicyInfo& info = member.set->info(i);
      const engine::SetDocument* compiled = info.type == nullptr ? nullptr : compiled_of(info);
      if (compiled == nullptr) continue;
      const auto read = [&] { return collector.Read(*member.set, i, compiled->value); };
      collector.Add(info, compiled->Derived<OwnNeed>(read, info.rejudges_updates ? 1 : 0));
    }
  }
  return collector.Take(attached);
}

}  // namespace portcullis::webhooks
