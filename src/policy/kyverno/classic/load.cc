#include "policy/kyverno/classic/load.h"

#include <algorithm>
#include <utility>

#include "doc/accessors.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/policy.h"
#include "model/template_entries.h"
#include "policy/common/report_annotations.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/generate.h"
#include "policy/kyverno/classic/mutate.h"
#include "policy/kyverno/classic/recording.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/kyverno/classic/verify_images.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

std::vector<ActionOverride> ReadOverrides(const model::Actions& actions) {
  std::vector<ActionOverride> out;
  for (const Value& item : actions.overrides.items()) {
    const std::string_view action = item.StringAt("action");
    if (action != "Enforce" && action != "enforce" && action != "Audit" && action != "audit") {
      continue;
    }
    ActionOverride entry;
    entry.action = ParseAction(action);
    for (const Value& ns : doc::Items(item, "namespaces")) {
      if (ns.is_string()) entry.namespaces.emplace_back(ns.as_string());
    }
    if (const Value* selector = doc::Member(item, "namespaceSelector")) {
      entry.has_selector = true;
      entry.selector = WildcardSelector::Compile(*selector);
    }
    out.push_back(std::move(entry));
  }
  return out;
}

void ReadMetadata(const Value& document, Policy& policy) {
  PolicyInfo& info = policy.info;
  info.kind = document.StringAt("kind");
  info.type = FindPolicyKind(info.kind);
  const Value* metadata = doc::Member(document, "metadata");
  if (metadata == nullptr) return;
  info.name = metadata->StringAt("name");
  if (info.type->namespaced) {
    const std::string_view ns = metadata->StringAt("namespace");
    info.ns = ns.empty() ? "default" : ns;
  }
  ReadReportAnnotations(*metadata, info);
}

void ReadSettings(const Value& spec, Policy& policy) {
  policy.apply_one = spec.StringAt("applyRules") == "One";
  const model::Settings settings = model::DecodeSettings(spec);
  policy.admission = settings.on_admission;
  policy.info.background_only = !policy.admission;
  policy.background = settings.in_background;
  policy.emit_warning = doc::BoolAt(spec, "emitWarning", false);
  policy.action = settings.actions.action();
  policy.overrides = ReadOverrides(settings.actions);
  policy.fail = !settings.ignores_errors;
  policy.info.fails_open = !policy.fail;
}

// Null if the rule has nothing to evaluate.
std::unique_ptr<const RuleBody> CompileBody(const model::Rule& rule, CompileContext& compile) {
  switch (rule.type) {
    case RuleKind::kValidate:
      return CompileValidate(rule, compile);
    case RuleKind::kVerifyImages:
      return CompileVerifyImages(rule, compile);
    case RuleKind::kMutate:
    case RuleKind::kMutateExisting:
      return CompileMutate(rule, compile);
    case RuleKind::kGenerate:
      return CompileGenerate(rule, compile);
  }
  return nullptr;
}

// The parameters of `validate.cel`.
void AddParams(const Value& cel, Policy& policy) {
  const Value kind = model::CelSpec(cel).param_kind();
  if (kind.is_null()) return;
  policy.params.push_back({kind.StringAt("apiVersion"), kind.StringAt("kind"),
                           model::CelSpec(cel).param_ref().StringAt("name")});
}

std::span<const std::string_view> KeepTemplateNames(const Value& document, base::Arena& arena) {
  const std::vector<std::string_view> names = model::TemplateEntryNames(document);
  auto* const kept = arena.AllocateArray<std::string_view>(names.size());
  std::ranges::copy(names, kept);
  return {kept, names.size()};
}

std::unique_ptr<const Rule> CompileRule(const Value& document, const Reads& policy_reads,
                                        const autogen::ComputedRule& computed,
                                        pattern::SharedPatterns& patterns, base::Arena& arena,
                                        FieldErrors& errors, std::vector<LoadReport::Note>* notes) {
  auto out = std::make_unique<Rule>();
  const Value& rule = computed.rule;
  const model::Rule& decoded = computed.decoded;
  out->name = decoded.name;
  out->kind = decoded.type;
  out->path = Index("spec.rules", computed.source);
  out->computed = static_cast<const autogen::RuleOrigin&>(computed);
  if (const Value* match = doc::Member(rule, "match")) out->match = Block::Compile(*match);
  if (const Value* exclude = doc::Member(rule, "exclude")) out->exclude = Block::Compile(*exclude);
  CompileContext compile{arena, patterns, errors, out->path};
  compile.reader = ConditionReader::OfRule(decoded);
  compile.policy_reads = policy_reads;
  if (model::UsesTemplates(document, rule)) {
    compile.template_names = KeepTemplateNames(document, arena);
    out->reads = Reads::WholeRequest();
    out->reads |= {.resource_version = true, .clock = true, .random = true};
  }
  out->entries = compile.Entries(rule, out->path);
  if (decoded.preconditions) {
    out->has_preconditions = true;
    out->has_steady_preconditions = decoded.runs_later() && HasSteadyPreconditions(rule);
    out->preconditions = Conditions::Compile(
        decoded.preconditions.value, Child(out->path, "preconditions"), arena, compile.reader);
  }
  if (const Value* properties = doc::Member(rule, "reportProperties")) {
    out->report_properties = variables::Template::Compile(*properties, {.path = {}}, arena);
  }
  out->skip_background_requests = decoded.skips_background_requests;
  out->has_action = static_cast<bool>(decoded.actions.declared);
  out->action = decoded.actions.action();
  out->overrides = ReadOverrides(decoded.actions);
  out->body = CompileBody(decoded, compile);
  out->looks_up_objects = compile.looks_up_objects || decoded.runs_later();
  out->reads |= compile.cel_reads;
  if (!computed.generated) out->reads |= ReadsOfRule(rule);
  if (notes != nullptr && !computed.generated) {
    for (base::Error& problem : compile.problems) notes->push_back({std::move(problem)});
  }
  return out->body == nullptr ? nullptr : std::move(out);
}

}  // namespace

std::unique_ptr<Policy> LoadPolicy(const Value& document, base::Arena& arena, FieldErrors& errors,
                                   std::vector<LoadReport::Note>* notes) {
  auto policy = std::make_unique<Policy>();
  ReadMetadata(document, *policy);
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return policy;
  ReadSettings(*spec, *policy);
  policy->request_conditions = RequestConditions::Compile(*spec, errors);
  const Reads policy_reads = policy->request_conditions.reads();
  policy->info.reads = policy_reads;
  const autogen::ComputedRules rules = autogen::ClassicRules(document, arena);
  pattern::SharedPatterns patterns(arena);
  for (const autogen::ComputedRule& computed : rules.rules) {
    std::unique_ptr<const Rule> rule =
        CompileRule(document, policy_reads, computed, patterns, arena, errors, notes);
    if (rule == nullptr) continue;
    AddParams(computed.decoded.validate.cel.value, *policy);
    policy->looks_up_objects = policy->looks_up_objects || rule->looks_up_objects;
    policy->info.reads |= rule->reads;
    policy->rules.push_back(std::move(rule));
  }
  return policy;
}

}  // namespace portcullis::policy::kyverno::classic
