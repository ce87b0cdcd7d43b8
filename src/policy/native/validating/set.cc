#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "go/text.h"
#include "policy/common/expression.h"
#include "policy/common/status.h"
#include "policy/native/common/invocation.h"
#include "policy/native/validating/policy.h"

namespace portcullis::policy::native {
namespace {

constexpr std::string_view kFailureAnnotation =
    "validation.policy.admission.k8s.io/validation_failure";
constexpr std::size_t kMaxFailures = 50;
constexpr std::size_t kMaxAnnotationValue = 10 * 1024;

// Distinct values of one policy's audit annotations, by key, in order of first appearance.
class AnnotationCollector {
 public:
  explicit AnnotationCollector(base::Arena& arena) : entries_(base::ArenaAllocator<Entry>(arena)) {}

  void Add(std::string_view key, std::string_view value) {
    value = value.substr(0, kMaxAnnotationValue);
    auto entry = std::ranges::find(entries_, key, &Entry::key);
    if (entry == entries_.end()) {
      const base::ArenaAllocator<std::string_view> memory(entries_.get_allocator());
      entry = entries_.insert(entry, Entry{key, TextList(memory)});
    }
    if (std::ranges::find(entry->values, value) == entry->values.end()) {
      entry->values.push_back(value);
    }
  }

  void Publish(std::string_view policy, Verdict& verdict) const {
    base::Arena& arena = entries_.get_allocator().arena();
    for (const Entry& entry : entries_) {
      verdict.AddAuditAnnotation(arena.Join({policy, "/", entry.key}),
                                 arena.JoinAll(entry.values, ", "));
    }
  }

 private:
  struct Entry {
    std::string_view key;
    TextList values;
  };
  base::ArenaVector<Entry> entries_;
};

// Evaluates the policies of one request, one after another, into a Verdict.
class Run {
 public:
  Run(RequestContext& context, Verdict& verdict)
      : context_(context),
        arena_(context.arena),
        verdict_(verdict),
        failures_(base::ArenaAllocator<std::string_view>(context.arena)) {}

  // False: the request has failed and nothing more is evaluated.
  bool EvaluatePolicy(const Policy& policy) {
    PolicyInvocations found =
        CollectInvocations(policy.core, policy.bindings, !policy.core.info.bound, context_);
    if (found.fatal) {
      verdict_.fatal = std::move(found.fatal);
      return false;
    }
    if (!found.matched) return true;
    failed_ = false;
    passed_ = false;
    skipped_ = false;
    AnnotationCollector annotations(arena_);
    for (const ConfigError& error : found.errors) {
      if (error.binding == nullptr) ReportConfigError(policy, nullptr, error.message);
    }
    if (found.invocations.empty() && policy.bindings.empty()) return FinishPolicy(policy);

    const std::size_t count = std::max<std::size_t>(policy.bindings.size(), 1);
    for (std::size_t i = 0; i < count; ++i) {
      const BindingCore* core = policy.bindings.empty() ? nullptr : policy.bindings[i];
      const auto* binding = static_cast<const Binding*>(core);
      for (const ConfigError& error : found.errors) {
        if (core != nullptr && error.binding == core) {
          ReportConfigError(policy, binding, error.message);
        }
      }
      const bool wanted = std::any_of(found.invocations.begin(), found.invocations.end(),
                                      [&](const Invocation& item) { return item.binding == core; });
      if (!wanted) continue;
      ViewResult view = BuildView(found.match, context_);
      if (!view.conversion_error.empty()) {
        ReportConfigError(policy, binding,
                          arena_.Join({"failed to configure binding: ", view.conversion_error}));
        continue;
      }
      if (view.fatal) {
        verdict_.fatal = std::move(view.fatal);
        AddRow(policy, binding, Outcome::kError, verdict_.fatal->message, {});
        return false;
      }
      for (const Invocation& invocation : found.invocations) {
        if (invocation.binding != core) continue;
        const Evaluation evaluation = Evaluate(policy, invocation, view.view, context_);
        Apply(policy, binding, evaluation, annotations);
      }
    }
    annotations.Publish(policy.core.info.name, verdict_);
    return FinishPolicy(policy);
  }

  void PublishFailures() {
    if (failures_.empty()) return;
    verdict_.AddAuditAnnotation(kFailureAnnotation,
                                arena_.Join({"[", arena_.JoinAll(failures_, ","), "]"}));
  }

 private:
  void Apply(const Policy& policy, const Binding* binding, const Evaluation& evaluation,
             AnnotationCollector& annotations) {
    static const std::vector<Action> kUnbound = {Action::kDeny};
    const std::vector<Action>& actions = binding == nullptr ? kUnbound : binding->actions;
    (evaluation.skipped ? skipped_ : passed_) = true;
    if (evaluation.skipped) condition_ = evaluation.condition;
    for (std::size_t i = 0; i < evaluation.decisions.size(); ++i) {
      const Decision& decision = evaluation.decisions[i];
      if (decision.error) failed_ = true;
      if (decision.error && !decision.deny) {
        AddRow(policy, binding, Outcome::kSkip, decision.message, PathOf(evaluation, i));
        if (verdict_.want_rows) verdict_.rows.back().ignored_error = true;
        Explain(policy, evaluation, i);
      }
      if (!decision.deny) continue;
      failed_ = true;
      AddRow(policy, binding, decision.error ? Outcome::kError : Outcome::kFail, decision.message,
             PathOf(evaluation, i));
      Explain(policy, evaluation, i);
      for (const Action action : actions) {
        switch (action) {
          case Action::kDeny:
            Deny(policy, binding, decision.message, decision.reason);
            break;
          case Action::kWarn:
            Warn(policy, binding, decision.message);
            break;
          case Action::kAudit:
            RecordFailure(policy, binding, decision.message, i);
            break;
        }
      }
    }
    for (const AnnotationResult& result : evaluation.annotations) {
      if (result.kind == AnnotationResult::Kind::kPublish) {
        annotations.Add(result.annotation->key, result.text);
      } else if (result.kind == AnnotationResult::Kind::kError) {
        failed_ = true;
        AddRow(policy, binding, Outcome::kError, result.text, {});
        Deny(policy, binding, result.text, {});
      }
    }
  }

  // Completes the row just added with what decided.
  void Explain(const Policy& policy, const Evaluation& evaluation, std::size_t index) {
    if (!verdict_.want_rows || evaluation.whole) return;
    ResultRow& row = verdict_.rows.back();
    row.path = evaluation.decisions[index].path;
    row.coarse_path = evaluation.decisions[index].coarse_path;
    row.value = evaluation.decisions[index].value;
    row.message_error = evaluation.decisions[index].message_error;
    row.expression = policy.validations[index].expression.source;
  }

  std::string_view PathOf(const Evaluation& evaluation, std::size_t index) const {
    if (evaluation.whole) return {};
    return ItemPath("spec.validations", index, "expression", arena_);
  }

  void ReportConfigError(const Policy& policy, const Binding* binding, std::string_view message) {
    failed_ = true;
    AddRow(policy, binding, policy.core.fail ? Outcome::kError : Outcome::kSkip, message, {});
    if (verdict_.want_rows) verdict_.rows.back().ignored_error = !policy.core.fail;
    if (policy.core.fail) Deny(policy, binding, message, {});
  }

  void Deny(const Policy& policy, const Binding* binding, std::string_view message,
            std::string_view reason) {
    const std::string_view text = arena_.Join({"ValidatingAdmissionPolicy '", policy.core.info.name,
                                               binding == nullptr ? "" : "' with binding '",
                                               NameOf(binding), "' denied request: ", message});
    Status status = ForbiddenStatus(context_.request, text, arena_);
    status.reason = reason.empty() ? "Invalid" : reason;
    status.code = CodeOfReason(status.reason);
    status.causes = OneCause(text, arena_);
    verdict_.denials.push_back(status);
  }

  static std::string_view NameOf(const Binding* binding) {
    return binding == nullptr ? std::string_view() : binding->name;
  }

  void Warn(const Policy& policy, const Binding* binding, std::string_view message) {
    verdict_.warnings.push_back(
        arena_.Join({"Validation failed for ValidatingAdmissionPolicy '", policy.core.info.name,
                     "' with binding '", NameOf(binding), "': ", message}));
  }

  void RecordFailure(const Policy& policy, const Binding* binding, std::string_view message,
                     std::size_t index) {
    if (binding == nullptr || failures_.size() >= kMaxFailures) return;
    base::Scratch text;
    *text += "{\"message\":";
    go::AppendGoJsonString(*text, message);
    *text += ",\"policy\":";
    go::AppendGoJsonString(*text, policy.core.info.name);
    *text += ",\"binding\":";
    go::AppendGoJsonString(*text, binding->name);
    *text += ",\"expressionIndex\":";
    *text += std::to_string(index);
    *text += ",\"validationActions\":[";
    for (std::size_t i = 0; i < binding->actions.size(); ++i) {
      if (i != 0) *text += ',';
      go::AppendGoJsonString(*text, ActionName(binding->actions[i]));
    }
    *text += "]}";
    failures_.push_back(arena_.CopyString(*text));
  }

  bool FinishPolicy(const Policy& policy) {
    if (!failed_) {
      if (passed_) {
        AddRow(policy, nullptr, Outcome::kPass, {}, {});
      } else if (skipped_) {
        AddRow(policy, nullptr, Outcome::kSkip, "match conditions aren't met",
               ItemPath("spec.matchConditions", condition_, "expression", arena_));
      }
    }
    return true;
  }

  void AddRow(const Policy& policy, const Binding* binding, Outcome outcome,
              std::string_view message, std::string_view path) {
    if (!verdict_.want_rows) return;
    ResultRow& row = verdict_.rows.emplace_back();
    row.policy = &policy.core.info;
    row.outcome = outcome;
    row.message = message;
    row.policy_path = path;
    if (binding == nullptr) {
      row.action = "Deny";
      return;
    }
    row.binding = binding->name;
    row.action = binding->actions_text;
  }

  RequestContext& context_;
  base::Arena& arena_;
  Verdict& verdict_;
  TextList failures_;    // JSON objects
  bool failed_ = false;  // of the current policy
  bool passed_ = false;
  bool skipped_ = false;
  std::size_t condition_ = 0;  // that is false, when it was skipped
};

}  // namespace

void Set::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                   RequestContext& context, Verdict& verdict) const {
  if (match::ExemptFromPolicies(context.request)) {
    for (const std::uint32_t number : candidates) {
      TellUnseen(policies_[number]->core.info, context);
    }
    return;
  }
  Run run(context, verdict);
  for (const std::uint32_t number : candidates) {
    context.StartPolicy(policies_[number]->core.info);
    if (run.EvaluatePolicy(*policies_[number])) continue;
    // The request has failed. A report goes on, to name every policy that meets the failure.
    if (context.purpose != Purpose::kReport) return;
    verdict.Close();
  }
  run.PublishFailures();
}

namespace {

constexpr std::size_t kMaxMessage = 5 * 1024;

// One error in the place of everything this evaluation found.
Evaluation WholeError(const Policy& policy, std::string_view message, base::Arena& arena) {
  Evaluation out(arena);
  out.whole = true;
  out.decisions.push_back({policy.core.fail, true, message, {}});
  return out;
}

// What a messageExpression gave; empty if it cannot be shown.
std::string_view UsableMessage(const Evaluated& result) {
  if (result.state != Evaluated::State::kValue || !result.value.is_string()) return {};
  const std::string_view text = go::TrimSpace(result.value.as_string());
  if (text.empty() || text.size() > kMaxMessage || text.find('\n') != std::string_view::npos) {
    return {};
  }
  return text;
}

std::string_view FailureMessage(const Validation& validation, const Evaluated& message,
                                base::Arena& arena) {
  if (const std::string_view usable = UsableMessage(message); !usable.empty()) return usable;
  if (!validation.message.empty()) return validation.message;
  return arena.Join({"failed expression: ", go::TrimSpace(validation.expression.source)});
}

// The results of the messageExpressions; false when the budget ran out.
bool EvaluateMessages(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                      RequestContext& context, std::uint64_t budget,
                      base::ArenaVector<Evaluated>& messages) {
  Evaluator evaluator(policy.core, invocation, view, context, {.authorizer = false}, budget);
  messages.resize(policy.validations.size());
  for (std::size_t i = 0; i < policy.validations.size(); ++i) {
    const auto& expression = policy.validations[i].message_expression;
    if (!expression) continue;
    messages[i] = evaluator.Evaluate(expression);
    if (messages[i].state == Evaluated::State::kOutOfBudget) return false;
  }
  return true;
}

AnnotationResult AnnotationOf(const Policy& policy, const AuditAnnotation& annotation,
                              const Evaluated& result, base::Arena& arena) {
  using Kind = AnnotationResult::Kind;
  if (result.state == Evaluated::State::kError) {
    return {policy.core.fail ? Kind::kError : Kind::kOmit, &annotation, result.error};
  }
  if (result.value.is_null()) return {Kind::kOmit, &annotation, {}};
  if (!result.value.is_string()) {
    return {
        Kind::kError, &annotation,
        arena.Join(
            {"valueExpression '", annotation.value.source,
             "' resulted in unsupported return type. Return type must be either string or null."})};
  }
  const std::string_view text = go::TrimSpace(result.value.as_string());
  return {text.empty() ? Kind::kOmit : Kind::kPublish, &annotation, text};
}

// Finds the members behind the failures of a finished evaluation.
void ExplainFailures(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                     RequestContext& context, Evaluation& evaluation) {
  for (std::size_t i = 0; i < evaluation.decisions.size(); ++i) {
    Decision& decision = evaluation.decisions[i];
    if (!decision.deny && !decision.error) continue;
    const BlamedMember member =
        FindBlamedMember(policy.core, invocation, view, context, policy.validations[i].expression);
    decision.path = member.path;
    decision.coarse_path = member.coarse_path;
    decision.value = member.value;
  }
}

void ShowExpressions(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                     RequestContext& context) {
  ShowCommonExpressions(policy.core, invocation, view, context);
  for (std::size_t i = 0; i < policy.validations.size(); ++i) {
    const Validation& validation = policy.validations[i];
    const std::string path = Index("spec.validations", i);
    ShowExpression(policy.core, invocation, view, context, Child(path, "expression"),
                   validation.expression);
    if (validation.message_expression) {
      ShowExpression(policy.core, invocation, view, context, Child(path, "messageExpression"),
                     validation.message_expression);
    }
  }
}

Evaluation EvaluateAll(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                       RequestContext& context) {
  const ConditionsResult conditions =
      EvaluateMatchConditions(policy.core, invocation, view, context);
  if (conditions.state == ConditionsResult::State::kError) {
    return WholeError(policy, conditions.error, context.arena);
  }
  Evaluation out(context.arena);
  if (conditions.state == ConditionsResult::State::kFalse) {
    out.skipped = true;
    out.condition = conditions.decided;
    return out;
  }

  Evaluator evaluator(policy.core, invocation, view, context, {}, kEvaluationBudget);
  const base::ArenaAllocator<Evaluated> memory(context.arena);
  base::ArenaVector<Evaluated> results(memory);
  results.reserve(policy.validations.size());
  bool wants_messages = false;
  for (const Validation& validation : policy.validations) {
    results.push_back(evaluator.Evaluate(validation.expression));
    if (results.back().state == Evaluated::State::kOutOfBudget) {
      return WholeError(policy, kBudgetMessage, context.arena);
    }
    wants_messages = wants_messages || static_cast<bool>(validation.message_expression);
  }

  // Messages are evaluated for passing validations too: what they cost counts.
  base::ArenaVector<Evaluated> messages(policy.validations.size(), memory);
  out.decisions.reserve(policy.validations.size());
  const bool messages_ok = !wants_messages || EvaluateMessages(policy, invocation, view, context,
                                                               evaluator.remaining(), messages);
  for (std::size_t i = 0; i < results.size(); ++i) {
    const Validation& validation = policy.validations[i];
    Decision& decision = out.decisions.emplace_back();
    if (results[i].state == Evaluated::State::kError) {
      decision = {policy.core.fail, true, results[i].error, {}};
    } else if (!messages_ok) {
      decision = {policy.core.fail,
                  true,
                  context.arena.Join({"failed messageExpression: ", kBudgetMessage}),
                  {}};
    } else if (!results[i].value.is_bool() || !results[i].value.as_bool()) {
      decision = {true, false, FailureMessage(validation, messages[i], context.arena),
                  validation.reason};
      if (messages[i].state == Evaluated::State::kError) decision.message_error = messages[i].error;
    }
  }

  if (!policy.audit_annotations.empty()) {
    Evaluator audit(policy.core, invocation, view, context, {.authorizer = false},
                    kEvaluationBudget);
    for (const AuditAnnotation& annotation : policy.audit_annotations) {
      const Evaluated result = audit.Evaluate(annotation.value);
      if (result.state == Evaluated::State::kOutOfBudget) {
        return WholeError(policy, kBudgetMessage, context.arena);
      }
      out.annotations.push_back(AnnotationOf(policy, annotation, result, context.arena));
    }
  }
  return out;
}

}  // namespace

Evaluation Evaluate(const Policy& policy, const Invocation& invocation, const MatchedView& view,
                    RequestContext& context) {
  if (context.observer != nullptr) ShowExpressions(policy, invocation, view, context);
  Evaluation out = EvaluateAll(policy, invocation, view, context);
  if (context.explain_failures && !out.whole) {
    ExplainFailures(policy, invocation, view, context, out);
  }
  return out;
}

}  // namespace portcullis::policy::native
