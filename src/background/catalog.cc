#include "background/catalog.h"

#include <algorithm>
#include <array>
#include <span>

#include "background/cluster/objects.h"
#include "json/json.h"
#include "policy/kyverno/classic/match.h"

namespace portcullis::background {
namespace {

using doc::Value;
using match::Operation;
using policy::kyverno::classic::Block;

constexpr std::uint8_t BitOf(Operation operation) {
  return static_cast<std::uint8_t>(1U << static_cast<unsigned>(operation));
}

bool Mentions(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(
      words, [text](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

// Errs towards true, which costs a record per request or a skipped resync.
void ReadDependencies(const Value& written, TriggerRule& out) {
  const std::string text = json::ToString(written);
  out.digest = static_cast<std::int64_t>(HashOf(written));
  out.reads_requester =
      out.reads_requester ||
      Mentions(text, {"userInfo", "request.roles", "request.clusterRoles", "request.options",
                      "request.uid", "authorizer", "{{request}}", "{{ request }}"});
  // The variable, but not the field of a Pod.
  for (std::size_t at = 0; (at = text.find("serviceAccountName", at + 1)) != std::string::npos;) {
    if (text[at - 1] != '.' && text.compare(at, 20, "serviceAccountName\":") != 0)
      out.reads_requester = true;
  }
  out.reads_old_object = Mentions(text, {"oldObject"});
  out.reads_trigger =
      out.reads_requester || out.reads_old_object || Mentions(text, {"request", "images"});
  out.is_volatile = Mentions(text, {"random(", "time_now", "time_since(", "now("});
}

RuleType ClassicType(const Value& rule) {
  if (MapAt(rule, "generate").size() != 0) return RuleType::kGenerate;
  if (!doc::Items(rule, "verifyImages").empty()) return RuleType::kVerifyImages;
  const Value mutate = MapAt(rule, "mutate");
  if (mutate.size() == 0) return RuleType::kValidate;
  return doc::Items(mutate, "targets").empty() ? RuleType::kMutate : RuleType::kMutateExisting;
}

bool HasTargets(const Value& spec) {
  const Value targets = MapAt(spec, "targetMatchConstraints");
  return !targets.StringAt("expression").empty() || !doc::Items(targets, "resourceRules").empty();
}

TriggerRule ReadClassicRule(const Value& spec, const Value& rule) {
  TriggerRule out;
  out.name = rule.StringAt("name");
  const Value generate = MapAt(rule, "generate");
  out.generates = generate.size() != 0;
  out.synchronizes = FlagAt(generate, {"synchronize"});
  out.orphans = FlagAt(generate, {"orphanDownstreamOnPolicyDelete"});
  out.on_existing = out.generates ? FlagAt(generate, {"generateExisting"},
                                           FlagAt(spec, {"generateExisting"}) ||
                                               FlagAt(spec, {"generateExistingOnPolicyUpdate"}))
                                  : FlagAt(rule, {"mutate", "mutateExistingOnPolicyUpdate"},
                                           FlagAt(spec, {"mutateExistingOnPolicyUpdate"}));
  out.skips_own_requests = FlagAt(rule, {"skipBackgroundRequests"}, true);
  const std::span<const Value> loops = doc::Items(generate, "foreach");
  for (const Value& part : loops.empty() ? std::span(&generate, 1) : loops) {
    out.clones_list = out.clones_list || MapAt(part, "cloneList").size() != 0;
    out.has_sources = out.has_sources || out.clones_list || MapAt(part, "clone").size() != 0;
  }
  out.has_one_target = loops.empty() && !out.clones_list;
  const Block match = Block::Compile(MapAt(rule, "match"));
  const Block exclude = Block::Compile(MapAt(rule, "exclude"));
  out.match_digest = static_cast<std::int64_t>(HashOf(MapAt(rule, "match")));
  out.on_create = false;
  for (const auto& filter : match.filters()) {
    out.on_create = out.on_create || filter.operations.empty() ||
                    std::ranges::count(filter.operations, Operation::kCreate) != 0;
    out.on_delete = out.on_delete || std::ranges::count(filter.operations, Operation::kDelete) != 0;
    out.reads_requester = out.reads_requester || filter.names_users();
  }
  for (const auto& filter : exclude.filters())
    out.reads_requester = out.reads_requester || filter.names_users();
  const Value written[] = {rule, MapAt(spec, "webhookConfiguration"), Value::Bool(out.on_existing)};
  ReadDependencies(Value::List(written), out);
  // The request has the version that it replaces, and a watch shows the new one.
  out.reads_old_object = out.reads_old_object ||
                         (!out.generates && Mentions(json::ToString(rule),
                                                     {"request.object.metadata.resourceVersion"}));
  out.has_random_context = Mentions(json::ToString(FieldAt(rule, {"context"})), {"random("});
  return out;
}

TriggerRule ReadCelRule(const Value& spec, bool generates) {
  const auto is_enabled = [&](std::string_view name) {
    return FlagAt(spec, {"evaluation", name, "enabled"});
  };
  TriggerRule out;
  out.generates = out.has_sources = generates;
  out.synchronizes = is_enabled("synchronize");
  out.orphans = is_enabled("orphanDownstreamOnPolicyDelete");
  out.on_existing = !generates || is_enabled("generateExisting");
  out.mutates_trigger = !generates && !HasTargets(spec);
  out.on_requests = !out.mutates_trigger;  // the webhook has mutated those
  out.skips_own_requests = FlagAt(spec, {"evaluation", "skipBackgroundRequests"}, true);
  out.match_digest = static_cast<std::int64_t>(HashOf(MapAt(spec, "matchConstraints")));
  unsigned operations = 0;
  for (const Value& rule : doc::Items(MapAt(spec, "matchConstraints"), "resourceRules"))
    operations |= match::Rule::FromValue(rule).operations;
  out.on_create = (operations & BitOf(Operation::kCreate)) != 0;
  out.on_delete = (operations & BitOf(Operation::kDelete)) != 0;
  ReadDependencies(spec, out);
  return out;
}

// The names that the rule may have had before it was rewritten for a Pod controller.
std::array<std::string_view, 3> WrittenNames(std::string_view rule) {
  const auto without = [rule](std::string_view prefix) {
    return rule.starts_with(prefix) ? rule.substr(prefix.size()) : rule;
  };
  return {rule, without("autogen-"), without("autogen-cronjob-")};
}

}  // namespace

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

bool TriggerRule::MatchesEvents() const {
  const auto is_subresource = [](const match::ResourcePattern& pattern) {
    return !pattern.subresource.empty() && pattern.subresource != "*";
  };
  bool has_objects = false;
  for (const match::Rule& rule : resources) {
    for (const match::ResourcePattern& pattern : rule.resources) {
      if (is_subresource(pattern) && pattern.subresource != "ephemeralcontainers") return true;
      has_objects = has_objects || !is_subresource(pattern);
    }
  }
  return on_delete || !has_objects;
}

bool TriggerRule::NeedsRecord(Operation operation, std::string_view subresource) const {
  if (!on_requests) return false;
  if (operation == Operation::kDelete) return on_delete;
  // A watch shows a new ephemeral container, which every classic rule for Pods matches.
  if (subresource == "ephemeralcontainers" && !name.empty()) return !follows_watch();
  return !subresource.empty() || (operation != Operation::kConnect && !follows_watch());
}

bool TriggerRule::Owns(std::string_view rule) const {
  return name.empty() || std::ranges::count(WrittenNames(rule), name) != 0;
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
  const Value spec = MapAt(policy, "spec");
  for (const Value& rule : doc::Items(spec, "rules")) {
    const RuleType type = ClassicType(rule);
    if (type == RuleType::kGenerate || type == RuleType::kMutateExisting)
      out.push_back(ReadClassicRule(spec, rule));
  }
  const bool generates = kind->verb == policy::Verb::kGenerate;
  if (generates || FlagAt(spec, {"evaluation", "mutateExisting", "enabled"}))
    out.push_back(ReadCelRule(spec, generates));
  const std::string_view ns =
      kind->namespaced ? MapAt(policy, "metadata").StringAt("namespace", "default") : "";
  for (TriggerRule& rule : out) {
    rule.id = RuleId(kind->name, ns, MetadataField(policy, "name"), rule.name);
    rule.applies = FlagAt(spec, {"useServerSideApply"});
    rule.on_requests = rule.on_requests && !webhooks::SkipsAdmission(spec);
  }
  return out;
}

Catalog::Catalog(world::Builder& builder, std::shared_ptr<const engine::Snapshot> snapshot)
    : snapshot_(std::move(snapshot)), files_(builder.context()) {
  for (const engine::PolicySet::Member& member : snapshot_->policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const world::PolicySource* source = builder.policies().Find(member.set->info(i).span);
      if (source == nullptr || member.set->info(i).type == nullptr) continue;
      AddPolicy(*member.set, i, source->document.root);
      for (const auto& param : source->report.params)
        param_kinds_.emplace(param.api_version, param.kind);
    }
  }
  for (const Value& document : builder.policies().Attached()) {
    const Value spec = MapAt(document, "spec");
    const std::string key = std::string(MetadataField(document, "namespace"))
                                .append("/")
                                .append(MetadataField(document, "name"));
    const Value written[] = {Value::String(key), spec};
    attached_digest_ += HashOf(Value::List(written));
    exception_uids_[key] = MetadataField(document, "uid");
    if (const std::int64_t expiry = SecondsOf(spec.StringAt("expiresAt")))
      expiries_.push_back(expiry);
  }
}

void Catalog::AddPolicy(const policy::FamilySet& set, std::size_t number, const Value& document) {
  const policy::PolicyInfo& info = set.info(number);
  const Value spec = MapAt(document, "spec");
  const std::span<const Value> written = doc::Items(spec, "rules");
  std::vector<std::string> unknown;
  const auto resources_of = [&](const Value& rule) {
    policy::IndexEntry index;
    AddToIndex(Block::Compile(MapAt(rule, "match")), index);
    return webhooks::ResourceRulesOf(info, index, {&rule, 1}, *snapshot_->types, unknown);
  };
  PolicyEntry& entry = policies_.emplace_back();
  entry.info = &info;
  entry.api_version = document.StringAt("apiVersion");
  // A file may have been exported from a cluster. Stored policies have their description in place
  // of a file name.
  if (info.span.file == entry.Describe() || info.type->family == policy::Family::kNative)
    entry.uid = MetadataField(document, "uid");
  entry.generation = IntegerAt(document, {"metadata", "generation"});
  const Value identity[] = {Value::String(info.ns), Value::String(info.name),
                            Value::Uint(ContentHash(document))};
  entry.digest = static_cast<std::int64_t>(HashOf(Value::List(identity)));
  entry.resources = doc::Member(spec, "match") != nullptr
                        ? resources_of(spec)
                        : webhooks::ResourceRulesOf(info, set.index_entry(number), written,
                                                    *snapshot_->types, unknown);
  for (const Value& rule : written) entry.rules.emplace(rule.StringAt("name"), ClassicType(rule));
  switch (info.type->verb) {
    case policy::Verb::kVerifyImages:
      entry.type = RuleType::kVerifyImages;
      break;
    case policy::Verb::kMutate:
      entry.type = HasTargets(spec) ? RuleType::kMutateExisting : RuleType::kMutate;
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
  entry.allows_scans = FlagAt(spec, {"background"}, true) &&
                       FlagAt(spec, {"evaluation", "background", "enabled"}, true);
  entry.schedule = spec.StringAt("schedule");
  entry.propagation = spec.StringAt("deletionPropagationPolicy");
  if (const Value* param = doc::Member(spec, "paramKind"))
    param_kinds_.emplace(param->StringAt("apiVersion"), param->StringAt("kind"));
  by_info_[&info] = &entry;
  if (entry.is_reported) reported_[{info.type->source, entry.Name()}] = &entry;

  for (TriggerRule& rule : ReadTriggerRules(document)) {
    rule.policy = &entry;
    rule.resources = entry.resources;
    const auto is_variant = [&](std::string_view name) {
      return name != rule.name && rule.Owns(name);
    };
    for (const Value& one : written) {
      if (one.StringAt("name") == rule.name &&
          std::ranges::none_of(set.rule_names(number), is_variant))
        rule.resources = resources_of(one);
    }
    rules_.push_back(std::move(rule));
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

std::uint64_t Catalog::AttachedDigest(std::int64_t now) const {
  return attached_digest_ + static_cast<std::uint64_t>(std::ranges::count_if(
                                expiries_, [now](std::int64_t expiry) { return expiry < now; }));
}

std::string_view Catalog::ExceptionUid(std::string_view key) const {
  const auto found = exception_uids_.find(key);
  return found == exception_uids_.end() ? std::string_view() : found->second;
}

std::vector<std::string> Catalog::Idle(const controllers::Selection& enabled) const {
  std::vector<std::string> out;
  for (const PolicyEntry& policy : policies_) {
    const auto is_off = [&](const TriggerRule& rule) {
      return rule.policy == &policy && !rule.IsEnabled(enabled);
    };
    if ((policy.type == RuleType::kDelete && !enabled.cleanup) ||
        std::ranges::any_of(rules_, is_off))
      out.push_back(policy.info->kind + " " + policy.info->name);
  }
  return out;
}

bool Catalog::IsControllersOnly(std::string_view label) const {
  return std::ranges::any_of(policies_, [&](const PolicyEntry& policy) {
    return !policy.Has(RuleType::kValidate) && !policy.Has(RuleType::kMutate) &&
           !policy.Has(RuleType::kVerifyImages) &&
           (label == policy.Describe() || label == policy.info->kind + " " + policy.info->name);
  });
}

std::vector<webhooks::PolicyNeed> Catalog::RecordingNeeds(const controllers::Selection& enabled,
                                                          world::Builder& builder) const {
  std::vector<webhooks::PolicyNeed> out;
  const auto need_of = [&](const policy::PolicyInfo& info) -> webhooks::PolicyNeed& {
    if (!out.empty() && out.back().policy == &info) return out.back();
    webhooks::PolicyNeed& need = out.emplace_back();
    need.policy = &info;
    need.document = builder.policies().Find(info.span)->document.root;
    need.validates = need.records = true;
    // A GeneratingPolicy has no field for it.
    need.can_deny = info.type->verb != policy::Verb::kGenerate ||
                    MapAt(MapAt(need.document, "metadata"), "annotations")
                            .StringAt("portcullis/failure-policy", "Ignore") != "Ignore";
    need.filter.namespace_selector =
        FieldAt(need.document, {"spec", "matchConstraints", "namespaceSelector"});
    need.filter.object_selector =
        FieldAt(need.document, {"spec", "matchConstraints", "objectSelector"});
    return need;
  };
  for (const TriggerRule& rule : rules_) {
    if (!rule.IsEnabled(enabled)) continue;
    for (const match::Rule& whole : rule.resources) {
      for (const match::ResourcePattern& pattern : whole.resources) {
        match::Rule part = whole;
        part.resources = {pattern};
        for (const Operation operation :
             {Operation::kCreate, Operation::kUpdate, Operation::kDelete, Operation::kConnect}) {
          if (!rule.NeedsRecord(operation, pattern.subresource))
            part.operations &= static_cast<std::uint8_t>(~BitOf(operation));
        }
        if (part.operations != 0) need_of(*rule.policy->info).rules.push_back(std::move(part));
      }
    }
  }
  return out;
}

}  // namespace portcullis::background
