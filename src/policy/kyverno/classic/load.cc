#include "policy/kyverno/classic/load.h"

#include <utility>

#include "autogen/rule_body.h"
#include "doc/path.h"
#include "policy/common/report_annotations.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/generate.h"
#include "policy/kyverno/classic/mutate.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/kyverno/classic/verify_images.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

bool Flag(const Value& object, std::string_view name, bool otherwise) {
  const Value* member = doc::Member(object, name);
  return member != nullptr && member->is_bool() ? member->as_bool() : otherwise;
}

std::vector<ActionOverride> ReadOverrides(const Value& object, std::string_view name) {
  std::vector<ActionOverride> out;
  for (const Value& item : doc::Items(object, name)) {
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
  policy.admission = Flag(spec, "admission", true);
  policy.info.background_only = !policy.admission;
  policy.background = Flag(spec, "background", true);
  policy.emit_warning = Flag(spec, "emitWarning", false);
  policy.action = ParseAction(spec.StringAt("validationFailureAction"));
  policy.overrides = ReadOverrides(spec, "validationFailureActionOverrides");
  std::string_view failure = spec.StringAt("failurePolicy");
  if (const Value* webhook = doc::Member(spec, "webhookConfiguration")) {
    if (const std::string_view own = webhook->StringAt("failurePolicy"); !own.empty()) {
      failure = own;
    }
  }
  policy.fail = failure != "Ignore";
  policy.info.fails_open = !policy.fail;
}

// The action that a rule declares itself.
void ReadAction(const Value& rule, Rule& out) {
  if (const Value* validate = autogen::BodyOf(rule, "validate")) {
    const std::string_view action = validate->StringAt("failureAction");
    out.has_action = !action.empty();
    out.action = ParseAction(action);
    out.overrides = ReadOverrides(*validate, "failureActionOverrides");
    return;
  }
  for (const Value& item : doc::Items(rule, "verifyImages")) {
    const std::string_view action = item.StringAt("failureAction");
    if (action.empty()) continue;
    // The strictest one counts, else the first.
    if (!out.has_action || ParseAction(action) == Action::kEnforce) {
      out.action = ParseAction(action);
    }
    out.has_action = true;
  }
}

// The body of a rule, and with it the kind.
void CompileBody(const Value& rule, CompileContext& compile, Rule& out) {
  if (autogen::BodyOf(rule, "validate") != nullptr) {
    out.kind = RuleKind::kValidate;
    out.body = CompileValidate(rule, compile);
  } else if (const Value* mutate = autogen::BodyOf(rule, "mutate")) {
    const bool existing = doc::Member(*mutate, "targets") != nullptr;
    out.kind = existing ? RuleKind::kMutateExisting : RuleKind::kMutate;
    out.body = CompileMutate(rule, compile);
  } else if (autogen::BodyOf(rule, "generate") != nullptr) {
    out.kind = RuleKind::kGenerate;
    out.body = CompileGenerate(rule, compile);
  } else if (autogen::BodyOf(rule, "verifyImages") != nullptr) {
    out.kind = RuleKind::kVerifyImages;
    out.body = CompileVerifyImages(rule, compile);
  }
}

// The parameters of `validate.cel`.
void AddParams(const Value& rule, Policy& policy) {
  const Value* kind = doc::LookupKeys(rule, {"validate", "cel", "paramKind"});
  if (kind == nullptr) return;
  const Value* ref = doc::LookupKeys(rule, {"validate", "cel", "paramRef"});
  policy.params.push_back({kind->StringAt("apiVersion"), kind->StringAt("kind"),
                           ref == nullptr ? std::string_view() : ref->StringAt("name")});
}

std::unique_ptr<const Rule> CompileRule(const autogen::ComputedRule& computed, base::Arena& arena,
                                        FieldErrors& errors) {
  auto out = std::make_unique<Rule>();
  const Value& rule = computed.rule;
  out->name = rule.StringAt("name");
  out->path = Index("spec.rules", computed.source);
  out->computed = computed;
  if (const Value* match = doc::Member(rule, "match")) out->match = Block::Compile(*match);
  if (const Value* exclude = doc::Member(rule, "exclude")) out->exclude = Block::Compile(*exclude);
  CompileContext compile{arena, errors, out->path};
  out->entries = compile.Entries(rule, out->path);
  if (const Value* conditions = doc::Member(rule, "preconditions")) {
    out->preconditions = Conditions::Compile(*conditions, Child(out->path, "preconditions"), arena);
  }
  if (const Value* properties = doc::Member(rule, "reportProperties")) {
    out->report_properties = variables::Template::Compile(*properties, {.path = {}}, arena);
  }
  out->skip_background_requests = Flag(rule, "skipBackgroundRequests", true);
  ReadAction(rule, *out);
  CompileBody(rule, compile, *out);
  out->looks_up_objects = compile.looks_up_objects || out->kind == RuleKind::kMutateExisting ||
                          out->kind == RuleKind::kGenerate;
  out->reads = compile.cel_reads;
  if (!computed.generated) out->reads |= ReadsOfRule(rule);
  return out->body == nullptr ? nullptr : std::move(out);
}

}  // namespace

Action ParseAction(std::string_view text) {
  return text == "Enforce" || text == "enforce" ? Action::kEnforce : Action::kAudit;
}

std::unique_ptr<Policy> LoadPolicy(const Value& document, base::Arena& arena, FieldErrors& errors) {
  auto policy = std::make_unique<Policy>();
  ReadMetadata(document, *policy);
  const Value* spec = doc::Member(document, "spec");
  if (spec == nullptr) return policy;
  ReadSettings(*spec, *policy);
  policy->request_conditions = RequestConditions::Compile(*spec, errors);
  policy->info.reads = policy->request_conditions.reads();
  const autogen::ComputedRules rules = autogen::ClassicRules(document, arena);
  for (const autogen::ComputedRule& computed : rules.rules) {
    std::unique_ptr<const Rule> rule = CompileRule(computed, arena, errors);
    if (rule == nullptr) continue;
    AddParams(computed.rule, *policy);
    policy->looks_up_objects = policy->looks_up_objects || rule->looks_up_objects;
    policy->info.reads |= rule->reads;
    policy->rules.push_back(std::move(rule));
  }
  return policy;
}

}  // namespace portcullis::policy::kyverno::classic
