#include "policy/kyverno/status/status.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "autogen/classic.h"
#include "autogen/generate.h"
#include "base/join.h"
#include "base/text.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/time.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/literals.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

// The CRDs reject a longer message in a condition.
constexpr std::size_t kMaxConditionCharacters = 32768;
// Autogen rules beyond this size are left out of the status, so that readiness can still be
// written. They triple the size of a policy, and etcd stores only 1.5 MiB.
constexpr std::size_t kMaxAutogenBytes = std::size_t{512} << 10;
// The number of resources is limited, because each costs three access reviews, and one rule names
// every combination of its groups, versions and resources.
constexpr std::size_t kMaxReportedResources = 256;

// Returns the policy's kind, or null unless the document is a Kyverno policy that reports
// readiness.
const PolicyKind* KindWithStatus(const Value& policy) {
  const PolicyKind* kind = FindPolicyKind(policy.StringAt("kind"));
  if (kind == nullptr || kind->family == Family::kNative || kind->verb == Verb::kDelete) {
    return nullptr;
  }
  const bool classic = kind->family == Family::kKyvernoClassic;
  const std::string_view group = classic ? "kyverno.io/" : "policies.kyverno.io/";
  return policy.StringAt("apiVersion").starts_with(group) ? kind : nullptr;
}

bool EvaluatesKubernetesObjects(const Value& policy) {
  return model::ModeOf(policy) == model::Mode::kKubernetes;
}

std::set<std::string> DistinctStrings(const Value& object, std::string_view list) {
  std::set<std::string> out;
  for (const Value& item : doc::Items(object, list)) {
    if (item.is_string()) out.emplace(item.as_string());
  }
  return out;
}

void AddReportedResources(const Value& rule, std::set<ReportedResource>& out) {
  const auto versions = DistinctStrings(rule, "apiVersions");
  const auto resources = DistinctStrings(rule, "resources");
  if (resources.empty()) return;
  for (const std::string& group : DistinctStrings(rule, "apiGroups")) {
    for (const std::string& version : versions) {
      for (const std::string& resource : resources) {
        if (out.size() == kMaxReportedResources) return;
        out.insert({group, version, resource});
      }
    }
  }
}

std::string DescribeMissing(std::vector<MissingPermission> missing) {
  std::ranges::sort(missing, {}, [](const auto& one) { return std::tie(one.resource, one.verb); });
  const auto describe = [](const MissingPermission& one) {
    const auto& [group, version, resource] = one.resource;
    return one.verb + " " + group + "/" + version + ", Resource=" + resource + ": " + one.reason;
  };
  return "Policy is not ready for reporting, missing permissions: " +
         base::Join(missing, "; ", describe) + ".";
}

class PolicyStatusBuilder : DocumentLiterals {
 public:
  PolicyStatusBuilder(const Value& policy, const StatusFacts& facts, base::Arena& arena)
      : DocumentLiterals(arena), policy_(policy), facts_(facts), enforced_(facts.error.empty()) {}

  Value Classic() {
    const Value stored = doc::MapAt(policy_, "status");
    doc::ListBuilder conditions;
    conditions.Add(Condition(stored, "Ready", enforced_, enforced_ ? "Ready" : facts_.error));
    AddProblems(stored, conditions);
    return Object({
        {"conditions", conditions.Build(arena())},
        {"rulecount", RuleCount()},
        {"autogen", enforced_ ? Autogen("rules", GeneratedRules()) : Value::EmptyMap()},
        {"validatingadmissionpolicy",
         Object({{"generated", Value::Bool(facts_.generated)}, {"message", NativeMessage()}})},
    });
  }

  Value Cel(Verb verb) {
    doc::MapBuilder status;
    status.Set("conditionStatus", ConditionStatus());
    if (verb != Verb::kGenerate) {
      const bool generates = enforced_ && EvaluatesKubernetesObjects(policy_);
      status.Set("autogen", generates ? Autogen("configs", GeneratedConfigs()) : Value::EmptyMap());
    }
    if (verb == Verb::kValidate || verb == Verb::kMutate) {
      status.Set("generated", Value::Bool(facts_.generated));
    }
    return status.Build(arena());
  }

 private:
  Value Message(std::string_view text) {
    return Text(text.substr(0, base::CodePointOffset(text, kMaxConditionCharacters)));
  }

  Value NativeMessage() {
    if (facts_.not_generated.empty()) return Text("");
    const bool mutates = policy_.StringAt("kind") == "MutatingPolicy";
    return Message(arena().Join({"skip generating ", mutates ? "Mutating" : "Validating",
                                 "AdmissionPolicy: ", facts_.not_generated}));
  }

  // Builds a condition. It keeps the `lastTransitionTime` from the `conditions` in `stored` if the
  // status is unchanged.
  Value Condition(const Value& stored, std::string_view type, bool holds,
                  std::string_view message) {
    const std::string_view status = holds ? "True" : "False";
    std::string since = go::FormatRfc3339({facts_.now_seconds, 0});
    for (const Value& old : doc::Items(stored, "conditions")) {
      const std::string_view time = old.StringAt("lastTransitionTime");
      if (old.StringAt("type") == type && old.StringAt("status") == status && !time.empty()) {
        since = time;
      }
    }
    const Value condition = Object({{"type", Text(type)},
                                    {"status", Text(status)},
                                    {"reason", Text(holds ? "Succeeded" : "Failed")},
                                    {"message", Message(message)},
                                    {"lastTransitionTime", Text(since)}});
    // Add `observedGeneration`, so that `kubectl wait` does not mistake the previous version's
    // readiness for that of the new version.
    const Value* generation = doc::LookupKeys(policy_, {"metadata", "generation"});
    if (generation == nullptr || !generation->is_int()) return condition;
    return doc::WithEntry(arena(), condition, "observedGeneration", *generation);
  }

  // Adds the condition RequirementsMet if something is missing. While an access review is
  // unanswered, a stored condition is kept instead.
  void AddRequirements(const Value& stored, doc::ListBuilder& conditions) {
    constexpr std::string_view kType = "RequirementsMet";
    for (const Value& old : doc::Items(stored, "conditions")) {
      if (!facts_.may_lack_more || old.StringAt("type") != kType) continue;
      conditions.Add(old);
      return;
    }
    if (!facts_.unmet.empty()) conditions.Add(Condition(stored, kType, false, facts_.unmet));
  }

  // Adds the conditions that report problems. They are present only while they are false.
  void AddProblems(const Value& stored, doc::ListBuilder& conditions) {
    if (!facts_.unreachable.empty())
      conditions.Add(Condition(stored, "Reachable", false, facts_.unreachable));
    if (!facts_.weakened.empty())
      conditions.Add(Condition(stored, "WebhookIntact", false, facts_.weakened));
    if (!facts_.not_called.empty())
      conditions.Add(Condition(stored, "WebhookCalled", false, facts_.not_called));
    AddRequirements(stored, conditions);
    for (const Value& old : doc::Items(stored, "conditions")) {
      if (old.StringAt("type") == kTriggersCondition) conditions.Add(old);
    }
  }

  Value ConditionStatus() {
    const Value stored = doc::MapAt(doc::MapAt(policy_, "status"), "conditionStatus");
    const auto spec = model::CelSpec::Of(policy_);
    doc::ListBuilder conditions;
    if (spec.on_admission() && EvaluatesKubernetesObjects(policy_)) {
      conditions.Add(Condition(stored, "WebhookConfigured", enforced_,
                               enforced_ ? "Webhook configured." : facts_.error));
    }
    const bool scanned = spec.in_background();
    const bool granted = !scanned || facts_.missing.empty();
    std::string message = "Policy is ready for reporting.";
    if (!scanned) message = "Background scanning disabled; reporting permissions not required.";
    if (!granted) message = DescribeMissing(facts_.missing);
    conditions.Add(Condition(stored, "RBACPermissionsGranted", granted, message));
    AddProblems(stored, conditions);
    return Object({{"conditions", conditions.Build(arena())},
                   {"message", enforced_ ? NativeMessage() : Message(facts_.error)},
                   {"ready", Value::Bool(enforced_ && granted)}});
  }

  Value RuleCount() {
    const std::vector<model::Rule> rules = model::DecodePolicy(SpecOf(policy_)).rules;
    const auto count = [&](auto has_body) {
      return Value::Int(std::ranges::count_if(rules, has_body));
    };
    using Rule = const model::Rule&;
    return Object({{"validate", count([](Rule rule) { return static_cast<bool>(rule.validate); })},
                   {"mutate", count([](Rule rule) { return static_cast<bool>(rule.mutate); })},
                   {"generate", count([](Rule rule) { return static_cast<bool>(rule.generate); })},
                   {"verifyimages", count([](Rule rule) { return !rule.images.empty(); })}});
  }

  // Returns `{name: content}` for `status.autogen`, or an empty map if the content is empty or too
  // large.
  Value Autogen(std::string_view name, const Value& content) {
    if (content.size() == 0 || json::ToString(content).size() > kMaxAutogenBytes) {
      return Value::EmptyMap();
    }
    return Object({{name, content}});
  }

  Value GeneratedRules() {
    doc::ListBuilder rules;
    for (const autogen::ComputedRule& computed : autogen::ClassicRules(policy_, arena()).rules) {
      if (!computed.generated) continue;
      // Kyverno writes `match.resources` even when it is empty.
      Value match = doc::MapAt(computed.rule, "match");
      match = doc::WithEntry(arena(), match, "resources", doc::MapAt(match, "resources"));
      rules.Add(doc::WithEntry(arena(), computed.rule, "match", match));
    }
    return rules.Build(arena());
  }

  Value GeneratedConfigs() {
    doc::MapBuilder configs;
    for (const autogen::Variant& variant : autogen::Generate(policy_, arena()).variants) {
      doc::ListBuilder targets;
      for (const autogen::Target& target : variant.targets) {
        doc::MapBuilder out(Object({{"version", Text(target.version)},
                                    {"resource", Text(target.resource)},
                                    {"kind", Text(target.kind)}}));
        if (!target.group.empty()) out.Set("group", Text(target.group));
        targets.Add(out.Build(arena()));
      }
      configs.Set(Text(variant.key),
                  Object({{"targets", targets.Build(arena())}, {"spec", variant.spec}}));
    }
    return configs.Build(arena());
  }

  const Value& policy_;
  const StatusFacts& facts_;
  const bool enforced_;
};

}  // namespace

bool ReportsReadiness(const doc::Value& policy) { return KindWithStatus(policy) != nullptr; }

std::vector<ReportedResource> ReportedResources(const doc::Value& policy) {
  const PolicyKind* kind = KindWithStatus(policy);
  // The triggers of a GeneratingPolicy are not scanned.
  if (kind == nullptr || kind->has_rules || kind->verb == Verb::kGenerate ||
      !model::CelSpec::Of(policy).in_background() || !EvaluatesKubernetesObjects(policy)) {
    return {};
  }
  std::vector<ReportedResource> out = ResourcesOfRules(model::CelSpec::Of(policy).constraints());
  // Leave out subresources. No scan reads them, and `get` on pods/exec would allow running
  // commands.
  std::erase_if(out, [](const ReportedResource& one) { return one.resource.contains('/'); });
  return out;
}

std::vector<ReportedResource> ResourcesOfRules(const model::Constraints& constraints) {
  std::set<ReportedResource> out;
  for (const Value& rule : constraints.rules()) AddReportedResources(rule, out);
  return {out.begin(), out.end()};
}

std::string WantedStatus(const doc::Value& policy, const StatusFacts& facts) {
  const PolicyKind* kind = KindWithStatus(policy);
  if (kind == nullptr) return {};
  base::Arena arena;
  PolicyStatusBuilder builder(policy, facts, arena);
  return json::ToString(kind->has_rules ? builder.Classic() : builder.Cel(kind->verb));
}

}  // namespace portcullis::policy::kyverno
