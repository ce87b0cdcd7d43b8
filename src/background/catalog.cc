#include "background/catalog.h"

#include <algorithm>
#include <array>
#include <span>

#include "analysis/analysis.h"
#include "analysis/deletions.h"
#include "analysis/random_values.h"
#include "background/cluster/objects.h"
#include "base/text.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/cel/facts.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;

// Returns the digest that the rule would have with `text` as its classic rule or its policy's spec.
std::uint64_t DigestWith(const policy::FollowUp& follow_up, bool is_classic, const Value& text) {
  if (!is_classic) return HashOf(text);
  base::Arena arena;
  std::vector<Value> parts(std::from_range, follow_up.definition.as_list());
  parts[0] = text;
  return HashOf(doc::MakeList(arena, parts));
}

// Returns the digest of a generate rule without the parts that only say what it generates.
std::uint64_t SelectionDigest(const policy::FollowUp& follow_up, bool is_classic) {
  base::Arena arena;
  Value text = is_classic ? follow_up.written : follow_up.definition;
  // The match conditions of a GeneratingPolicy cannot read its variables.
  for (const std::string_view field : {"generate", "variables", "evaluation"})
    text = doc::WithoutEntry(arena, text, field);
  return DigestWith(follow_up, is_classic, text);
}

// Returns the rule's digest for each setting of orphanDownstreamOnPolicyDelete. Checkpoints store
// the digest of a rule as it is written, including that flag, although the flag matters only when
// the rule is removed.
std::vector<std::int64_t> EqualDigests(const policy::FollowUp& follow_up, bool is_classic) {
  constexpr std::string_view kFlag = model::field::kOrphan;
  base::Arena arena;
  const Value holder = is_classic ? follow_up.written : follow_up.definition;
  const std::string_view section = is_classic ? "generate" : "evaluation";
  std::vector<Value> sections = {doc::WithoutEntry(arena, MapAt(holder, section), kFlag)};
  for (const Value& flag : {Value::Bool(false), Value::Bool(true)})
    sections.push_back(
        doc::WithEntry(arena, sections[0], kFlag,
                       is_classic ? flag : MapWithoutUnset(arena, {{"enabled", flag}})));
  std::vector<std::int64_t> out;
  for (const Value& one : sections)
    out.push_back(static_cast<std::int64_t>(
        DigestWith(follow_up, is_classic, doc::WithEntry(arena, holder, section, one))));
  return out;
}

// Turns a field into a wildcard pattern. An unset field becomes "*", and so does everything from
// the first variable on.
std::string WildcardFor(std::string_view field) {
  const std::size_t variable = field.empty() ? 0 : field.find("{{");
  return std::string(field.substr(0, variable)) + (variable == std::string_view::npos ? "" : "*");
}

std::vector<SourcePattern> SourcePatternsOf(const model::Generation& generate) {
  std::vector<SourcePattern> out;
  for (const model::Generation& part : generate.parts()) {
    if (part.clone)
      out.push_back({WildcardFor(part.value.StringAt("kind")),
                     WildcardFor(part.clone.value.StringAt("namespace")),
                     WildcardFor(part.clone.value.StringAt("name"))});
    for (const Value& kind : doc::Items(part.clone_list.value, "kinds")) {
      const std::string_view text = kind.is_string() ? kind.as_string() : "";  // "v1/Secret"
      out.push_back({WildcardFor(text.substr(text.rfind('/') + 1)),
                     WildcardFor(part.clone_list.value.StringAt("namespace")), "*"});
    }
  }
  return out;
}

// Returns true if the selector has no variable or reference. These begin with `{` or `$`, which no
// label key or value contains.
bool IsConstantSelector(const Value& part) {
  if (part.is_string()) return part.as_string().find_first_of("{$") == std::string_view::npos;
  if (part.is_list()) return std::ranges::all_of(part.as_list(), IsConstantSelector);
  return !part.is_map() || std::ranges::all_of(part.as_map(), [](const doc::MapEntry& entry) {
    return IsConstantSelector(entry.key) && IsConstantSelector(entry.value);
  });
}

// Returns true if Kyverno fails to list the policy's targets or triggers. Kyverno sends an empty
// selector as "<none>", which the API server rejects (pkg/background/mpol/processor.go,
// pkg/policy/gpol.go).
bool IsUnlistedInKyverno(const policy::PolicyKind& kind, const model::CelSpec& spec) {
  const model::Constraints targets = spec.targets();
  const model::Constraints constraints = targets.rules().empty() ? spec.constraints() : targets;
  const auto is_empty = [](const Value& selector) {
    return selector.is_map() && MapAt(selector, "matchLabels").size() == 0 &&
           doc::Items(selector, "matchExpressions").empty();
  };
  if (kind.verb == policy::Verb::kGenerate) return is_empty(constraints.object_selector());
  return kind.verb == policy::Verb::kMutate && targets.expression().empty() &&
         (is_empty(constraints.object_selector()) ||
          (!kind.namespaced && is_empty(constraints.namespace_selector())));
}

// Sets what the `match` and `exclude` of a classic rule say, and which roles matter to the rule.
void ReadFilters(const Value& rule, TriggerRule& out) {
  using policy::kyverno::classic::Filter;
  for (const std::string_view block : {"match", "exclude"}) {
    const auto compiled = policy::kyverno::classic::Block::Compile(MapAt(rule, block));
    for (const Filter& filter : compiled.filters()) {
      out.names_operations = out.names_operations || !filter.operations.empty();
      out.has_request_conditions = out.has_request_conditions || filter.names_users();
      out.has_conditions = out.has_conditions || filter.has_selector ||
                           filter.has_namespace_selector || !filter.annotations.empty();
      out.named_roles.insert_range(filter.roles);
      out.named_roles.insert_range(filter.cluster_roles);
    }
  }
  if (!out.reads_requester) return;
  base::Arena arena;
  const Value body = doc::WithoutEntry(arena, doc::WithoutEntry(arena, rule, "match"), "exclude");
  const bool reads_all_roles = policy::kyverno::classic::ReadsOfRule(body).roles;
  out.reads_roles = reads_all_roles || !out.named_roles.empty();
  if (reads_all_roles) out.named_roles.clear();
}

// Sets what the expressions of a generate rule say.
void ReadExpressions(const analysis::Rule& rule, TriggerRule& out) {
  out.addresses.assign(rule.addresses.begin(), rule.addresses.end());
  // Each run of such a rule wants another object, so there is nothing to follow.
  if (std::ranges::any_of(out.addresses, &analysis::Address::has_time)) out.synchronizes = false;
  out.reads_exceptions = rule.reads_exceptions;
  out.names_requester = analysis::GeneratesRequester(rule);
  const auto request = rule.reads.find("request");
  out.reads_operation =
      rule.has_unknown_reads || rule.reads.contains("request/operation") ||
      (request != rule.reads.end() && (request->second.is_whole || request->second.is_indexed));
  const Value spec = MapAt(rule.document, "spec");
  const model::Constraints constraints = model::CelSpec(spec).constraints();
  const auto is_set = [](const Value& selector) {
    return selector.is_map() && selector.size() != 0;
  };
  const bool has_expressions = !FieldAt(rule.spec, "preconditions").is_null() ||
                               !model::CelSpec(spec).match_conditions().empty() ||
                               !model::DecodeSettings(spec).request_conditions.items().empty();
  out.has_conditions = out.has_conditions || has_expressions ||
                       is_set(constraints.object_selector()) ||
                       is_set(constraints.namespace_selector());
  if (!has_expressions) return;
  for (const auto& [path, read] : rule.reads) {
    if (!analysis::IsReadIn(
            rule, path,
            {"preconditions", model::field::kMatchConditions, model::field::kWebhookConfiguration}))
      continue;
    std::vector<std::string> steps = doc::ParsePointer("/" + path).value_or({""});
    const bool is_of_request = steps[0] == "request" && steps.size() > 1 && steps[1] != "name" &&
                               steps[1] != "namespace" && steps[1] != "operation";
    out.has_request_conditions = out.has_request_conditions || is_of_request ||
                                 steps[0] == "oldObject" || steps[0].starts_with("serviceAccount");
    if (steps[0] == "object" && steps.size() > 1)
      out.condition_fields.emplace_back(steps.begin() + 1, steps.end());
  }
  out.has_request_conditions = out.has_request_conditions || rule.has_unknown_reads;
}

// A classic rule can say so in its `operations`, or in a precondition.
bool IsForCreateAlone(const analysis::Rule& rule) {
  if (analysis::DeletesOn(Operation::kUpdate, rule.document, rule.spec) ==
      analysis::Deletes::kNever)
    return true;
  if (!analysis::IsReadIn(rule, "request/operation", {"preconditions"})) return false;
  const analysis::Texts& compared = rule.reads.at("request/operation").constants;
  return compared.contains("CREATE") && !compared.contains("UPDATE");
}

// Builds the TriggerRule for one generate or mutate-existing rule. `reads` says which inputs the
// whole policy reads. For a classic rule, the rule's own reads are used instead.
TriggerRule TriggerRuleOf(const policy::FollowUp& follow_up, const Value& document,
                          policy::Reads reads) {
  const policy::PolicyKind& kind = *policy::FindPolicyKind(document.StringAt("kind"));
  const std::string_view ns =
      kind.namespaced ? MapAt(document, "metadata").StringAt("namespace", "default") : "";
  TriggerRule out;
  static_cast<policy::FollowUpRule&>(out) = follow_up.rule;
  out.kind = RuleKindOf(kind.name);
  out.id = RuleId(kind.name, ns, MetadataField(document, "name"), out.name);
  out.digest = static_cast<std::int64_t>(HashOf(follow_up.definition));
  out.match_digest = static_cast<std::int64_t>(HashOf(follow_up.match));
  out.could_follow_watch = out.follows_watch();
  if (kind.has_rules) ReadFilters(follow_up.written, out);
  out.is_unlisted = IsUnlistedInKyverno(kind, model::CelSpec::Of(document));
  out.has_target_expression = !model::CelSpec::Of(document).targets().expression().empty();
  if (!out.generates) return out;

  out.selection_digest = SelectionDigest(follow_up, kind.has_rules);
  out.equal_digests = EqualDigests(follow_up, kind.has_rules);
  out.generated_kinds = ReadGeneratedKinds(document, follow_up.written);
  if (out.is_volatile) {
    if (kind.has_rules) reads = policy::kyverno::classic::ReadsOfRule(follow_up.written);
    out.is_random = reads.random;
    out.reads_clock = reads.clock;
  }
  if (!kind.has_rules) {
    for (const analysis::Rule& rule : analysis::RulesOf(document)) ReadExpressions(rule, out);
    // The analysis could not follow the policy.
    if (out.addresses.empty()) out.addresses.emplace_back();
    return out;
  }
  const analysis::Rule analysed = analysis::ClassicRule(document, follow_up.written);
  ReadExpressions(analysed, out);
  out.is_for_create_alone = IsForCreateAlone(analysed);
  const model::Rule decoded = model::DecodeRule(follow_up.written);
  out.source_patterns = SourcePatternsOf(decoded.generate);
  const Value selector = FieldAt(decoded.generate.clone_list.value, {"selector"});
  if (selector.is_map() && IsConstantSelector(selector) && !decoded.generate.has_loops &&
      doc::Items(follow_up.written, "context").empty())
    out.source_selector = json::ToString(selector);
  return out;
}

bool DeniesViolations(const policy::PolicyKind& kind, const Value& spec) {
  if (!kind.has_rules) return model::CelSpec(spec).actions().deny;
  const model::Policy decoded = model::DecodePolicy(spec);
  return decoded.settings.actions.action() == model::Action::kEnforce ||
         std::ranges::any_of(decoded.rules, [](const model::Rule& rule) {
           return rule.validate && rule.actions.action() == model::Action::kEnforce;
         });
}

// Returns true if Kyverno runs the policy only for admission requests. One rule that needs the
// requesting user is enough for that (pkg/validation/policy/background.go).
bool NeedsRequests(const policy::PolicyFacts& facts) {
  namespace classic = policy::kyverno::classic;
  const bool has_targets = std::ranges::any_of(
      facts.rules, [](const auto& rule) { return rule.second == RuleType::kMutateExisting; });
  return std::ranges::any_of(facts.matchers, [&](const Value& rule) {
    const auto names_users = [&](std::string_view block) {
      const classic::Block compiled = classic::Block::Compile(MapAt(rule, block));
      return std::ranges::any_of(compiled.filters(), &classic::Filter::names_users);
    };
    return names_users("match") || names_users("exclude") ||
           (!has_targets && classic::ReadsOfRule(rule).requester);
  });
}

// The parts of a PolicyEntry that are costly to compute. They depend only on the policy, so reloads
// keep them.
struct PolicyAnalysis {
  PolicyAnalysis(const policy::PolicyInfo& info, const engine::SetDocument& policy) {
    const Value identity[] = {Value::String(info.ns), Value::String(info.name),
                              Value::Uint(ContentHash(policy.value))};
    digest = static_cast<std::int64_t>(HashOf(Value::List(identity)));
    denies = DeniesViolations(*info.type, MapAt(policy.value, "spec"));
    for (const policy::FollowUp& follow_up : policy.report.facts.follow_ups)
      rules.push_back(TriggerRuleOf(follow_up, policy.value, info.reads));
    runs_in_background =
        !rules.empty() && (!info.type->has_rules || !NeedsRequests(policy.report.facts));
  }

  std::int64_t digest = 0;
  bool denies = false;
  bool runs_in_background = false;
  std::vector<TriggerRule> rules;  // one for each of PolicyFacts::follow_ups
};

// The names that the rule may have had before it was rewritten for a Pod controller.
std::array<std::string_view, 3> WrittenNames(std::string_view rule) {
  const auto without = [rule](std::string_view prefix) {
    return rule.starts_with(prefix) ? rule.substr(prefix.size()) : rule;
  };
  return {rule, without("autogen-"), without("autogen-cronjob-")};
}

// Returns the operations and subresources that the rule matches. Without the cluster's types, each
// kind of a classic rule stands for any resource.
std::vector<match::Rule> UnresolvedResourcesOf(const policy::FollowUp& follow_up,
                                               const Value& document) {
  std::vector<match::Rule> out;
  for (const Value& rule : model::CelSpec::Of(document).constraints().rules())
    out.push_back(match::Rule::FromValue(rule));
  if (!follow_up.index) return out;
  for (const policy::IndexEntry::KindUse& use : follow_up.index->kinds)
    out.push_back({{use.group}, {use.version}, {{"*", use.subresource}}, {}, use.operations});
  return out;
}

bool IsSubresource(const match::ResourcePattern& pattern) {
  return !pattern.subresource.empty() && pattern.subresource != "*";
}

}  // namespace

RuleKind RuleKindOf(std::string_view policy_kind) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy_kind);
  return kind != nullptr && kind->has_rules ? RuleKind::kClassic : RuleKind::kCel;
}

std::optional<RuleType> PolicyEntry::TypeOf(std::string_view rule) const {
  if (!info->type->has_rules) return type;
  constexpr std::size_t kTruncated = 63;
  for (const std::string_view name : WrittenNames(rule)) {
    const auto found = rules.lower_bound(name);
    if (found != rules.end() &&
        (found->first == name || (rule.size() == kTruncated && found->first.starts_with(name))))
      return found->second;
  }
  return std::nullopt;
}

bool PolicyEntry::Has(RuleType wanted) const {
  if (!info->type->has_rules) return type == wanted;
  return std::ranges::any_of(rules, [wanted](const auto& rule) { return rule.second == wanted; });
}

bool PolicyEntry::Scans(RuleType wanted) const {
  return allows_scans && (wanted == RuleType::kValidate || wanted == RuleType::kVerifyImages ||
                          (wanted == RuleType::kMutate && !info->type->has_rules));
}

bool TriggerRule::WorksAs(std::int64_t other) const {
  return other == digest || std::ranges::count(equal_digests, other) != 0;
}

bool TriggerRule::Covers(const match::AdmissionRequest& request,
                         const match::GroupVersionResource& resource) const {
  const auto names_it = [&](const match::Rule& one) {
    return one.MatchesResource(request, resource);
  };
  const std::string& ns = policy->info->ns;
  return (ns.empty() || ns == request.ns) && std::ranges::any_of(resources, names_it);
}

bool TriggerRule::MatchesEvents() const {
  bool has_objects = false;
  for (const match::Rule& rule : resources) {
    for (const match::ResourcePattern& pattern : rule.resources) {
      if (IsSubresource(pattern) && pattern.subresource != "ephemeralcontainers") return true;
      has_objects = has_objects || !IsSubresource(pattern);
    }
  }
  return on_delete || !has_objects;
}

bool TriggerRule::FollowsStoredTriggers() const {
  const auto matches_writes = [](const match::Rule& rule) {
    return (rule.operations & (BitOf(Operation::kCreate) | BitOf(Operation::kUpdate))) != 0 &&
           !std::ranges::all_of(rule.resources, IsSubresource);
  };
  return synchronizes && std::ranges::any_of(resources, matches_writes);
}

bool TriggerRule::NeedsRecord(Operation operation, std::string_view subresource) const {
  if (!on_requests) return false;
  if (operation == Operation::kDelete) return on_delete;
  // A watch shows a new ephemeral container, which every classic rule for Pods matches.
  if (subresource == "ephemeralcontainers" && !is_cel()) return !follows_watch();
  return !subresource.empty() || (operation != Operation::kConnect && !follows_watch());
}

bool TriggerRule::WantsRecord(Operation operation, std::string_view subresource) const {
  if (!on_requests || operation != Operation::kUpdate || NeedsRecord(operation, subresource))
    return false;
  return !watches_updates();
}

bool TriggerRule::CanGenerate(std::string_view group, std::string_view kind_name) const {
  return std::ranges::any_of(
      generated_kinds, [&](const GeneratedKind& one) { return one.Matches(group, kind_name); });
}

bool Fits(const analysis::Address& address, const Value& trigger, const ObjectRef& object) {
  return base::WildcardMatch(address.kind, object.resource->kind) &&
         (!object.resource->namespaced ||
          base::WildcardMatch(address.ns.For(trigger), object.ns)) &&
         base::WildcardMatch(address.name.For(trigger), object.name);
}

bool TriggerRule::CouldName(const Value& trigger, const ObjectRef& object) const {
  // Only the kinds of a loaded rule are resolved.
  return (policy == nullptr || CanGenerate(object.resource->group, object.resource->kind)) &&
         std::ranges::any_of(
             addresses, [&](const analysis::Address& one) { return Fits(one, trigger, object); });
}

bool TriggerRule::CanGenerateRbac() const {
  constexpr std::string_view kKinds[] = {"Role", "RoleBinding", "ClusterRole",
                                         "ClusterRoleBinding"};
  return std::ranges::any_of(kKinds, [this](std::string_view one) {
    return CanGenerate("rbac.authorization.k8s.io", one);
  });
}

bool TriggerRule::Owns(std::string_view rule) const {
  return is_cel() || std::ranges::count(WrittenNames(rule), name) != 0;
}

std::string RuleId(std::string_view kind, std::string_view ns, std::string_view policy,
                   std::string_view rule) {
  return std::string(kind).append("/").append(ns).append("/").append(policy).append("/").append(
      rule);
}

std::vector<TriggerRule> ReadTriggerRules(const Value& policy) {
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.StringAt("kind"));
  std::vector<TriggerRule> out;
  if (kind == nullptr) return out;
  base::Arena arena;
  policy::Reads cel_reads = policy::Reads::WholeRequest();
  cel_reads.random = kind->verb == policy::Verb::kGenerate &&
                     std::ranges::any_of(analysis::RulesOf(policy), &analysis::Rule::IsRandom);
  const policy::PolicyFacts facts = kind->family == policy::Family::kKyvernoClassic
                                        ? policy::kyverno::classic::FactsOf(policy, arena)
                                        : policy::kyverno::FactsOf(policy, cel_reads);
  for (const policy::FollowUp& follow_up : facts.follow_ups) {
    out.push_back(TriggerRuleOf(follow_up, policy, cel_reads));
    out.back().resources = UnresolvedResourcesOf(follow_up, policy);
  }
  return out;
}

Catalog::Catalog(world::Builder& builder, std::shared_ptr<const engine::Snapshot> snapshot,
                 bool spares_users)
    : snapshot_(std::move(snapshot)), files_(builder.context()) {
  webhooks::ResourceRuleCache resources(*snapshot_->types);
  for (const engine::PolicySet::Member& member : snapshot_->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const world::PolicySource* source = builder.policies().FindPolicy(member.set->info(i));
      if (source == nullptr || member.set->info(i).type == nullptr) continue;
      AddPolicy(*member.set, i, *source, resources);
      for (const auto& param : source->report.params)
        param_kinds_.emplace(param.api_version, param.kind);
    }
  }
  for (TriggerRule& rule : rules_)
    rule.reads_requester = rule.reads_requester || (spares_users && !rule.generates);
  AddAttachments(builder.policies());
}

void Catalog::AddPolicy(const policy::FamilySet& set, std::size_t number,
                        const world::PolicySource& source, webhooks::ResourceRuleCache& resources) {
  const policy::PolicyInfo& info = set.info(number);
  const Value& document = source.document.root;
  const policy::PolicyFacts& facts = source.report.facts;
  const auto analyse = [&] { return PolicyAnalysis(info, *source.compiled); };
  const PolicyAnalysis& analysis = source.compiled->Derived<PolicyAnalysis>(analyse);
  PolicyEntry& entry = policies_.emplace_back();
  entry.info = &info;
  entry.api_version = document.StringAt("apiVersion");
  // A file may have been exported from a cluster. Stored policies have their description in place
  // of a file name.
  if (info.span.file == entry.Describe() || info.type->family == policy::Family::kNative)
    entry.uid = MetadataField(document, "uid");
  entry.generation = IntegerAt(document, {"metadata", "generation"});
  entry.digest = analysis.digest;
  // An index entry says which requests or objects a policy matches. A cleanup policy has its entry
  // in `facts`, and most other policies use the one in the snapshot's index. For a policy with
  // `rejudges_images`, that index also matches Pod updates that the policy does not ask for, so the
  // catalog takes the unchanged entry from the policy set.
  std::optional<policy::IndexEntry> own = facts.index;
  if (!own && info.rejudges_images) own = set.index_entry(number);
  const auto family = std::ranges::find(snapshot_->policies->families(), &set,
                                        [](const auto& member) { return member.set.get(); });
  const policy::IndexEntry& index =
      own ? *own : family->index.entry(static_cast<std::uint32_t>(number));
  entry.resources = resources.Get(info, index).rules;
  entry.versions = &versions_.Get(index, [&] { return NamedVersions(index); });
  entry.rules = facts.rules;
  switch (info.type->verb) {
    case policy::Verb::kVerifyImages:
      entry.type = RuleType::kVerifyImages;
      break;
    case policy::Verb::kMutate:
      entry.type = facts.has_targets ? RuleType::kMutateExisting : RuleType::kMutate;
      break;
    case policy::Verb::kGenerate:
      entry.type = RuleType::kGenerate;
      break;
    case policy::Verb::kDelete:
      entry.type = RuleType::kDelete;
      break;
    default:
      break;
  }
  const Value labels = LabelsOf(document);
  entry.is_reported = entry.type != RuleType::kDelete &&
                      labels.Find("reports.kyverno.io/disabled") == nullptr &&
                      (info.type->family != policy::Family::kNative ||
                       labels.StringAt("reports.kyverno.io/enabled") == "true");
  entry.allows_scans = facts.allows_scans;
  entry.denies = analysis.denies;
  entry.schedule = facts.schedule;
  entry.propagation = facts.propagation;
  if (const Value param = model::CelSpec::Of(document).param_kind(); param.is_map())
    param_kinds_.emplace(param.StringAt("apiVersion"), param.StringAt("kind"));
  by_info_[&info] = &entry;
  by_namespace_[info.ns].push_back(&entry);
  if (entry.is_reported) reported_[{info.type->source, entry.Name()}] = &entry;

  const bool is_classic = info.type->has_rules;
  for (std::size_t i = 0; i < facts.follow_ups.size(); ++i) {
    const policy::FollowUp& follow_up = facts.follow_ups[i];
    TriggerRule& rule = rules_.emplace_back(analysis.rules[i]);
    rule.policy = &entry;
    rule.generated_kinds = ResolveGeneratedKinds(rule.generated_kinds, *snapshot_->types);
    const bool finds_triggers = rule.on_existing && !rule.is_unlisted;
    // Kyverno does not find the objects of a NamespacedGeneratingPolicy.
    rule.runs_in_background =
        analysis.runs_in_background && (finds_triggers || is_classic || info.ns.empty());
    rule.needs_trigger_read = info.ns.empty() && rule.reads_requester;
    // Only a recorded request shows whether an exception that reads the user or the old object
    // applies.
    rule.reads_requester = rule.reads_requester || info.exception_reads.requester;
    rule.reads_old_object = rule.reads_old_object || info.exception_reads.old_object;
    rule.reads_old_content = rule.reads_old_content || info.exception_reads.old_object;
    const auto is_variant = [&](std::string_view name) {
      return name != rule.name && rule.Owns(name);
    };
    rule.resources = !follow_up.index || std::ranges::any_of(set.rule_names(number), is_variant)
                         ? entry.resources.ToVector()
                         : resources.Get(info, *follow_up.index).rules.ToVector();
  }
}

const PolicyEntry* Catalog::Find(const policy::PolicyInfo& info) const {
  const auto found = by_info_.find(&info);
  return found == by_info_.end() ? nullptr : found->second;
}

const PolicyEntry* Catalog::FindReported(std::string_view source, std::string_view name) const {
  const auto found = reported_.find({source, std::string(name)});
  return found == reported_.end() ? nullptr : found->second;
}

std::span<const PolicyEntry* const> Catalog::PoliciesIn(std::string_view ns) const {
  const auto found = by_namespace_.find(ns);
  if (found == by_namespace_.end()) return {};
  return found->second;
}

std::vector<std::string> Catalog::Idle(const controllers::Selection& enabled) const {
  std::vector<std::string> out;
  std::set<const PolicyEntry*> with_idle_rules;
  for (const TriggerRule& rule : rules_) {
    if (!rule.IsEnabled(enabled)) with_idle_rules.insert(rule.policy);
  }
  for (const PolicyEntry& policy : policies_) {
    if ((policy.type == RuleType::kDelete && !enabled.cleanup) || with_idle_rules.contains(&policy))
      out.push_back(policy.info->kind + " " + policy.info->name);
  }
  return out;
}

bool Catalog::IsControllersOnly(const world::Reader& reader) const {
  return std::ranges::any_of(policies_, [&](const PolicyEntry& policy) {
    return !policy.Has(RuleType::kValidate) && !policy.Has(RuleType::kMutate) &&
           !policy.Has(RuleType::kVerifyImages) && reader.kind == policy.info->kind &&
           reader.name == policy.info->name;
  });
}

}  // namespace portcullis::background
