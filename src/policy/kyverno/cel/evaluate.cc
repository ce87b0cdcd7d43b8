#include "policy/kyverno/cel/evaluate.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "autogen/debugging.h"
#include "autogen/excluded_names.h"
#include "cel/kyverno/values.h"
#include "doc/edit.h"
#include "policy/common/blame.h"
#include "policy/common/context.h"
#include "policy/common/expression.h"
#include "policy/common/status.h"
#include "policy/kyverno/cel/exception_needs.h"
#include "policy/kyverno/common/controller_requests.h"
#include "policy/kyverno/common/exempt_containers.h"
#include "policy/kyverno/common/objects.h"
#include "policy/kyverno/common/report.h"
#include "policy/kyverno/common/warning_line.h"

namespace portcullis::policy::kyverno {
namespace {

// Which of Kyverno's controllers reports the results of the policy.
std::string_view ProcessOf(const PolicyCommon& policy) {
  const Verb verb = policy.info.type->verb;
  if (verb == Verb::kDelete) return {};
  if (policy.background && verb != Verb::kGenerate) return "background scan";
  return policy.admission ? "admission review" : std::string_view();
}

std::string_view Actions(const PolicyCommon& policy, base::Arena& arena) {
  std::array<std::string_view, 3> names;
  std::size_t count = 0;
  if (policy.deny) names[count++] = "Deny";
  if (policy.audit) names[count++] = "Audit";
  if (policy.warn) names[count++] = "Warn";
  return arena.JoinAll({names.data(), count}, ",");
}

}  // namespace

namespace {

// A request for a Namespace has its name as the namespace, but a Namespace is not inside itself.
bool IsOutside(const PolicyCommon& policy, const match::AdmissionRequest& request) {
  return !policy.info.ns.empty() &&
         (policy.info.ns != request.ns ||
          (request.resource.group.empty() && request.resource.resource == "namespaces"));
}

// Tells why neither the policy nor a variant of it is about the request: the reason of the one that
// came closest.
void ExplainSilence(const PolicyCommon& policy, RequestContext& context) {
  if (context.silences == nullptr || !context.silences->IsWanted(policy.info)) return;
  if (IsOutside(policy, context.request)) {
    const std::string_view actual = policy.info.ns == context.request.ns ? "" : context.request.ns;
    context.silences->Note(
        policy.info, Silence::kNoMatch,
        context.arena.Join({"it applies only to its own namespace ", policy.info.ns,
                            actual.empty() ? "" : ", not ", actual}));
    return;
  }
  match::Mismatch closest;
  MatchConstraints(policy.constraints, context, &closest);
  for (const auto& variant : policy.variants) {
    match::Mismatch why;
    MatchConstraints(variant->constraints, context, &why);
    if (why.about > closest.about) closest = std::move(why);
  }
  if (closest.about == match::Mismatch::About::kKind && !policy.variants.empty()) {
    closest.text += " and is not a Pod controller";
  }
  context.silences->Note(policy.info, SilenceOf(closest.about), closest.text);
}

bool SkipsAs(autogen::GeneratedRule rule, const PolicyCommon& policy, RequestContext& context) {
  using Generated = autogen::GeneratedRule::Effect;
  if (context.reconciling != nullptr && !policy.info.type->validates() &&
      rule.effect != Generated::kTriggers)
    rule.effect = Generated::kMutatesStored;
  return SkipsGeneratedRule(rule, policy.info, context);
}

// Whether a policy that names Pod controllers itself skips the request as a generated rule would.
bool SparesController(const PolicyCommon& policy, RequestContext& context) {
  if (!policy.spares_controllers) return false;
  const match::AdmissionRequest& request = context.request;
  const doc::Value spec =
      MapAt(request.object.is_null() ? request.old_object : request.object, "spec");
  autogen::GeneratedRule rule = policy.generated;
  if (spec.Find("jobTemplate") != nullptr) {
    rule.group = autogen::Group::kCronJobs;
  } else if (spec.Find("template") == nullptr) {
    return false;
  }
  return SkipsAs(rule, policy, context);
}

bool AllowsSelfService(const PolicyCommon& policy) {
  return policy.self_service.is_allowed && policy.info.type->verb == Verb::kValidate;
}

// Variants without exceptions are shared with sets that are in use, and must not be written.
void IndexExceptions(PolicyCommon& policy) {
  if (!policy.exceptions.empty()) policy.exception_index = IndexOfExceptions(policy.exceptions);
  if (!policy.container_exceptions.empty())
    policy.container_exception_index = IndexOfExceptions(policy.container_exceptions);
  for (const auto& variant : policy.variants) IndexExceptions(*variant);
}

const PolicyCommon* FindApplicable(const PolicyCommon& policy, RequestContext& context,
                                   Evaluation& out) {
  // Documents that are no objects of the API have no resource.
  const bool is_json = policy.mode == Mode::kJson;
  if (is_json && context.request.resource.resource.empty()) return &policy;
  if (is_json || IsOutside(policy, context.request)) {
    ExplainSilence(policy, context);
    return nullptr;
  }
  const auto matches = [&](const PolicyCommon& rule) {
    const ConstraintsResult result = MatchConstraints(rule.constraints, context);
    if (!result.error.empty()) {
      out.Set(Outcome::kError, "match", {"failed to execute matching: ", result.error});
    }
    return result.matched && result.error.empty();
  };
  if (matches(policy)) return SparesController(policy, context) ? nullptr : &policy;
  for (const auto& variant : policy.variants) {
    if (out.matched) return nullptr;
    if (!matches(*variant)) continue;
    if (SkipsAs(variant->generated, policy, context)) return nullptr;
    if (variant->compile_error.empty()) return variant.get();
    out.Set(Outcome::kError, "evaluation", {"failed to compile policy: ", variant->compile_error});
  }
  if (!out.matched) ExplainSilence(policy, context);
  return nullptr;
}

}  // namespace

const PolicyCommon* Applicable(const PolicyCommon& policy, RequestContext& context,
                               Evaluation& out) {
  const PolicyCommon* rule = FindApplicable(policy, context, out);
  if (rule == nullptr || !IsScopeCheck(context)) return rule;
  // The conditions of a rule for custom workloads are about their Pod templates.
  if (rule->group == autogen::Group::kExtract) {
    out.Set(Outcome::kPass, "", "matched");
  } else {
    Activation activation(*rule, context);
    MatchWithoutLookups(*rule, activation, out);
  }
  return nullptr;
}

Grants AskExceptions(const PolicyCommon& policy, std::span<const Attached> exceptions,
                     const ExceptionNumbers& asked, Effect effect, Activation& activation,
                     RequestContext& context) {
  // Variables may read `exceptions`, so the policy computes them again once those are known.
  std::optional<Activation> with_variables;
  const auto has_controls = [&](std::uint32_t one) {
    return !exceptions[one].form().controls.empty();
  };
  if (std::ranges::any_of(asked, has_controls)) {
    with_variables.emplace(policy, context);
    with_variables->BindAs(activation);
    with_variables->BindExceptions({}, {});
    with_variables->BindVariables();
  }
  const GrantRules rules{.effect = effect,
                         .read = policy.exception_lists,
                         .mode = policy.mode == Mode::kJson ? "JSON" : "Kubernetes",
                         .explain = context.explain_failures,
                         .now_ns = cel::NowOf(&context),
                         .context = &context,
                         .policy = &policy,
                         .terms = policy.self_service,
                         .with_variables = with_variables ? &*with_variables : nullptr};
  return kyverno::Evaluate(exceptions, asked, rules, activation, context.arena);
}

Grants GrantsOf(const PolicyCommon& policy, Effect effect, Activation& activation,
                RequestContext& context, Evaluation& out) {
  if (policy.exceptions.empty()) return Grants(context.arena);
  const ExceptionIndex& index = policy.exception_index;
  const IndexedValues values = IndexedValuesOf(activation, index);
  const ExceptionNumbers asked = context.explain_failures
                                     ? index.FindExplained(values, cel::NowOf(&context), context)
                                     : index.Find(values, context);
  Grants grants = AskExceptions(policy, policy.exceptions, asked, effect, activation, context);
  if (context.explain_failures) AddUnlistedExceptions(index.CountUnlisted(asked), grants.withheld);
  // What narrows the policy leaves no mark on its result.
  if (grants.full) {
    for (const PolicyException* exception : grants.granted) {
      out.exceptions.push_back(exception->key);
    }
  } else if (grants.stopped_by != nullptr) {
    out.exceptions.push_back(grants.stopped_by->key);
  } else if (!grants.errors.empty()) {
    out.properties.emplace_back(kExceptionErrors, context.arena.JoinAll(grants.errors, "; "));
  }
  for (const PolicyException* exception : grants.granted) out.used.emplace_back(exception->key);
  if (!grants.control_message.empty()) out.reason = grants.control_reason;
  out.withheld = grants.withheld;
  return grants;
}

void Exempt(const Grants& grants, Evaluation& out) {
  out.Set(grants.report_pass ? Outcome::kPass : Outcome::kSkip, "exception",
          {grants.report_pass ? "rule is passed due to policy exception: "
                              : "rule is skipped due to policy exception: ",
           out.arena().JoinAll(out.exceptions, ", ")});
}

void MatchWithoutLookups(const PolicyCommon& policy, Activation& activation, Evaluation& out) {
  const auto is_of_request = [](const std::string& name) {
    return name == "object" || name == "oldObject" || name == "request";
  };
  const auto is_false = [&](const NamedExpression& condition) {
    return condition.expression &&
           std::ranges::all_of(condition.expression.program->variables(), is_of_request) &&
           activation.EvaluateConditions({&condition, 1}).state == ConditionsResult::State::kFalse;
  };
  const bool is_skipped = std::ranges::any_of(policy.match_conditions, is_false);
  out.Set(is_skipped ? Outcome::kSkip : Outcome::kPass, "", is_skipped ? "skip" : "matched");
}

void Blame(const Expression& expression, Activation& activation, RequestContext& context,
           Evaluation& out) {
  if (!context.explain_failures) return;
  const BlamedMember member = FindBlamedMember(
      *expression.program, activation, context.request.object, context.request.old_object, context);
  out.resource_path = member.path;
  out.coarse_path = member.coarse_path;
  out.value = member.value;
}

bool Annotate(const PolicyCommon& policy, Activation& activation, std::string_view quote,
              Evaluation& out, std::string_view& error) {
  for (const AuditAnnotation& annotation : policy.audit_annotations) {
    const doc::Value value = activation.ValueOf(annotation.value);
    if (value.is_error()) {
      error = out.arena().Join({"failed to evaluate auditAnnotation ", quote, annotation.key, quote,
                                ": ", cel::ErrorMessage(value)});
      return false;
    }
    if (value.is_string() && value.size() != 0) {
      out.properties.emplace_back(annotation.key, value.as_string());
    }
  }
  return true;
}

void AddRow(const PolicyCommon& policy, const PolicyInfo& info, const Evaluation& evaluation,
            Verdict& verdict) {
  if (!verdict.want_rows) return;
  ResultRow& row = verdict.rows.emplace_back();
  row.policy = &info;
  row.rule = evaluation.rule;
  row.outcome =
      evaluation.outcome == Outcome::kFail && !info.scored ? Outcome::kWarn : evaluation.outcome;
  row.action = Actions(policy, evaluation.arena());
  row.policy_path = evaluation.path;
  row.expression = evaluation.expression;
  row.path = evaluation.resource_path;
  row.coarse_path = evaluation.coarse_path;
  row.value = evaluation.value;
  row.message_error = evaluation.message_error;
  row.exceptions = evaluation.exceptions;
  row.withheld_exceptions = evaluation.withheld;
  row.used_exceptions = evaluation.used;
  row.message = MessageOf(evaluation.properties, row.outcome, evaluation.message);
  row.properties = WithProcess(evaluation.properties, ProcessOf(policy), evaluation.arena());
}

KindSet::KindSet(PolicyList policies, Phase phase) : policies_(std::move(policies)), phase_(phase) {
  for (const auto& policy : policies_) {
    IndexExceptions(*policy);
    PolicyInfo& info = policy->info;
    for (const auto* list : {&policy->exceptions, &policy->container_exceptions}) {
      for (const Attached& attached : *list) {
        const PolicyException& exception = *attached.exception;
        info.exceptions.push_back(exception.key);
        // What tenants write must not change which requests are sent or recorded.
        if (!exception.scope.tenant.empty()) continue;
        info.rejudges_updates = info.rejudges_updates || !exception.scope.containers.empty();
        info.exception_reads |= ReadsOf(exception.form.conditions);
        for (const Validation& control : exception.form.controls)
          info.exception_reads |= ReadsOf(control.expression);
      }
    }
    info.rejudges_images = AllowsSelfService(*policy);
  }
}

IndexEntry IndexEntryOf(const PolicyCommon& policy) {
  // A rule without resources meets no request.
  if (policy.mode != Mode::kKubernetes) return {{match::Rule()}, false, {}};
  IndexEntry out{policy.constraints.rules, policy.constraints.equivalent, {}};
  for (const auto& variant : policy.variants) {
    // No rules match everything.
    if (out.rules.empty() || variant->constraints.rules.empty()) return {};
    out.rules.insert(out.rules.end(), variant->constraints.rules.begin(),
                     variant->constraints.rules.end());
  }
  if (policy.info.rejudges_updates) AddUpdates(out);
  return out;
}

namespace {

constexpr std::string_view kNameLabel = "kubernetes.io/metadata.name";

// The labels that the namespaceSelector sees. Of a Namespace that is not among the inputs only the
// label with its name is known: a selector that asks for others cannot be answered.
doc::Value NamespaceLabels(const match::LabelSelector& selector, RequestContext& context,
                           std::string& error) {
  const match::AdmissionRequest& request = context.request;
  const bool changes = request.operation == match::Operation::kCreate ||
                       request.operation == match::Operation::kUpdate;
  if (request.resource.resource == "namespaces" && changes && request.sub_resource.empty()) {
    return match::LabelsOf(request.object);
  }
  const provider::Lookup& found = context.RequestNamespace();
  if (found.found()) return match::LabelsOf(found.object);
  if (found.state == provider::Lookup::State::kError) error = found.error;
  if (found.state == provider::Lookup::State::kUnknown && !selector.OnlyReads(kNameLabel)) {
    error = match::UnknownNamespace(request.ns);
  }
  return doc::WithEntry(context.arena, doc::Value::EmptyMap(), kNameLabel,
                        doc::Value::String(request.ns));
}

bool NamespaceMatches(const match::LabelSelector& selector, RequestContext& context,
                      std::string& error) {
  if (selector.empty()) return true;
  const match::AdmissionRequest& request = context.request;
  if (request.ns.empty() && request.resource.resource != "namespaces") return true;
  if (!selector.error().empty()) {
    error = selector.error();
    return true;
  }
  const doc::Value labels = NamespaceLabels(selector, context, error);
  return !error.empty() || selector.Matches(labels);
}

bool ObjectMatches(const match::LabelSelector& selector, const match::AdmissionRequest& request,
                   std::string& error) {
  if (selector.empty()) return true;
  if (!selector.error().empty()) {
    error = selector.error();
    return true;
  }
  const auto matches = [&](const doc::Value& object) {
    return object.is_map() && selector.Matches(match::LabelsOf(object));
  };
  return matches(request.object) || matches(request.old_object);
}

// A rule that selects by name knows an object without a name yet by what its name will start with.
bool NameMatches(const match::Rule& rule, const match::AdmissionRequest& request) {
  if (rule.MatchesName(request.name)) return true;
  if (!request.name.empty()) return false;
  const doc::Value* metadata = request.object.Find("metadata");
  const std::string_view prefix =
      metadata == nullptr ? std::string_view() : metadata->StringAt("generateName");
  return std::any_of(rule.resource_names.begin(), rule.resource_names.end(),
                     [&](const std::string& name) { return prefix.starts_with(name); });
}

bool AnyRule(const std::vector<match::Rule>& rules, const match::AdmissionRequest& request) {
  return std::any_of(rules.begin(), rules.end(), [&](const match::Rule& rule) {
    return rule.MatchesResource(request, request.resource) && NameMatches(rule, request);
  });
}

}  // namespace

ConstraintsResult MatchConstraints(const match::MatchResources& constraints,
                                   RequestContext& context, match::Mismatch* why) {
  const match::AdmissionRequest& request = context.request;
  ConstraintsResult out;
  std::string error;
  // What the rules are about says more than labels do, so people are told of rules first.
  const auto fail = [&](const auto& describe) {
    if (why == nullptr) return out;
    const bool in_rules = constraints.rules.empty() || AnyRule(constraints.rules, request);
    *why = in_rules ? describe() : match::DescribeRules(constraints.rules, request);
    return out;
  };
  if (const match::LabelSelector& selector = constraints.namespace_selector;
      !NamespaceMatches(selector, context, error)) {
    return fail([&] {
      return match::DescribeSelector("namespaceSelector", selector.ToString(), request.ns,
                                     NamespaceLabels(selector, context, error));
    });
  }
  if (const match::LabelSelector& selector = constraints.object_selector;
      !ObjectMatches(selector, request, error)) {
    return fail([&] {
      return match::DescribeSelector(
          "objectSelector", selector.ToString(), "the object",
          match::LabelsOf(request.object.is_null() ? request.old_object : request.object));
    });
  }
  for (std::size_t i = 0; i < constraints.exclude_rules.size(); ++i) {
    if (!autogen::Excludes(constraints.exclude_rules[i], request)) continue;
    return fail([&] {
      return match::Mismatch{match::Mismatch::About::kRequest,
                             "excludeResourceRules[" + std::to_string(i) + "] matches"};
    });
  }
  out.matched = constraints.rules.empty() || AnyRule(constraints.rules, request);
  if (!out.matched) return fail([] { return match::Mismatch(); });
  // A broken selector only matters where the rules match.
  if (out.matched) out.error = std::move(error);
  return out;
}

void ExpressionDisplay::Show(std::string path, const Expression& expression,
                             std::string_view name) {
  if (context_.observer == nullptr || !expression) return;
  const base::IgnoredRefusals ignored(context_.arena);
  Activation activation(rule_, context_);
  activation.BindExceptions(grants_.images, grants_.allowed_values);
  activation.BindVariables();
  ObservedExpression shown;
  shown.policy = &rule_.info;
  shown.path = std::move(path);
  shown.variant = rule_.variant;
  shown.name = name;
  shown.source = expression.source;
  shown.program = expression.program.get();
  context_.observer->Observe(shown, activation, context_);
}

void ExpressionDisplay::ShowCommon(std::string_view conditions) {
  for (std::size_t i = 0; i < rule_.match_conditions.size(); ++i) {
    Show(Child(Index(conditions, i), "expression"), rule_.match_conditions[i].expression,
         rule_.match_conditions[i].name);
  }
  for (std::size_t i = 0; i < rule_.variables.size(); ++i) {
    Show(Child(Index("spec.variables", i), "expression"), rule_.variables[i].expression,
         rule_.variables[i].name);
  }
  for (std::size_t i = 0; i < rule_.audit_annotations.size(); ++i) {
    Show(Child(Index("spec.auditAnnotations", i), "valueExpression"),
         rule_.audit_annotations[i].value, rule_.audit_annotations[i].key);
  }
}

namespace {

// Whether `failurePolicy: Ignore` admits the request after this error.
bool IsIgnorable(const Evaluation& error, const RequestContext& context) {
  if (error.is_oversized) return false;
  // Kyverno has no budget: there the webhook call times out, which Ignore covers. But an exception
  // that used up the budget must not switch the policy off.
  if (context.IsOverBudget())
    return std::ranges::count(error.properties, kExceptionErrors, &TextPair::first) == 0;
  return context.ignore_errors || !error.has_unchecked_image;
}

}  // namespace

std::string_view KindSet::ConditionsError(std::uint32_t policy, RequestContext& context) const {
  const PolicyCommon& rule = *policies_[policy];
  const bool can_deny = rule.deny || rule.info.type->verb == Verb::kMutate;
  if (!can_deny || !rule.admission || rule.match_conditions.empty()) return {};
  if (!MatchConstraints(rule.constraints, context).matched) return {};
  Activation activation(rule, context);
  activation.BindExceptions({}, {});
  activation.BindVariables();
  const ConditionsResult result = activation.EvaluateConditions(rule.match_conditions);
  return result.state == ConditionsResult::State::kError ? result.error : std::string_view();
}

void WebhookAnswer::Add(const PolicyCommon& policy, const Evaluation& evaluation) {
  base::Arena& arena = evaluation.arena();
  std::string_view message = evaluation.message;
  for (const auto& [name, value] : evaluation.properties) {
    if (name == kVerificationErrors) message = arena.Join({message, " (", value, ")"});
    if (name == kAttestationOrder && (policy.deny || policy.warn))
      verdict_.warnings.push_back(arena.Join({"Policy ", policy.info.name, ": ", value}));
  }
  const bool failed = evaluation.outcome == Outcome::kFail;
  if (!failed && evaluation.outcome != Outcome::kError) return;
  if (failed && policy.has_added_debugging &&
      context_.request.sub_resource == autogen::kDebugSubresource)
    message = arena.Join({message,
                          " (the policy reads ephemeralContainers, so the debug container and the "
                          "rest of the Pod must comply)"});
  const std::string_view text =
      arena.Join({"Policy ", policy.info.name, failed ? " failed: " : " error: ",
                  WithExceptionErrors(message, evaluation.properties, arena)});
  const bool ignored = !failed && !policy.fail && IsIgnorable(evaluation, context_);
  if (policy.warn || (policy.deny && ignored))
    verdict_.warnings.push_back(WarningLine(text, arena));
  if (!policy.deny || ignored) return;
  denied_.push_back(text);
  if (failed && reason_.empty()) reason_ = evaluation.reason;
}

void WebhookAnswer::Finish() {
  if (denied_.empty()) return;
  // The API server makes an answer without a reason a 400.
  Status status;
  status.reason = reason_;
  status.code = reason_.empty() ? 400 : CodeOfReason(reason_);
  status.has_details = false;
  status.message = denied_.get_allocator().arena().JoinAll(denied_, "; ");
  verdict_.denials.push_back(status);
}

}  // namespace portcullis::policy::kyverno
