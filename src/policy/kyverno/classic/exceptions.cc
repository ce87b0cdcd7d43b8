#include "policy/kyverno/classic/exceptions.h"

#include <algorithm>

#include "base/join.h"
#include "cel/kyverno/values.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/metadata.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

}  // namespace

bool Exception::Names(std::string_view policy, std::string_view rule) const {
  return std::any_of(refs.begin(), refs.end(), [&](const Ref& ref) {
    return ref.policy == policy &&
           std::any_of(ref.rules.begin(), ref.rules.end(), [&](const std::string& pattern) {
             return pattern::MatchWildcard(pattern, rule);
           });
  });
}

std::vector<podsecurity::Exclusion> ReadControls(std::span<const Value> items) {
  std::vector<podsecurity::Exclusion> out;
  for (const Value& item : items) {
    podsecurity::Exclusion control;
    control.control = item.StringAt("controlName");
    control.images = doc::StringViewsAt(item, "images");
    control.field = item.StringAt("restrictedField");
    control.values = doc::StringViewsAt(item, "values");
    out.push_back(std::move(control));
  }
  return out;
}

std::shared_ptr<Exception> LoadException(const Value& object, base::Arena& arena,
                                         FieldErrors& errors, ExceptionUse use) {
  auto out = std::make_shared<Exception>();
  out->scope = LoadScope(object, use, errors);
  if (const Value* metadata = doc::Member(object, "metadata")) {
    out->name = metadata->StringAt("name");
    out->ns = metadata->StringAt("namespace");
  }
  const Value* spec = doc::Member(object, "spec");
  if (spec == nullptr) return out;
  for (const model::PolicyReference& ref : model::DecodeException(object).references) {
    if (!ref.is_classic) continue;
    const std::string path = Index("spec.exceptions", out->refs.size()) + ".policyName";
    out->refs.push_back({ReferredName(ref, path, errors), ref.rules});
  }
  if (const Value* match = doc::Member(*spec, "match")) out->match = Block::Compile(*match);
  if (const Value* conditions = doc::Member(*spec, "conditions")) {
    out->conditions =
        Conditions::Compile(*conditions, "spec.conditions", arena, ConditionReader::OfException());
  }
  out->reads = ReadsOfRule(*spec);
  if (use.is_tenants && out->reads.roles)
    errors.Forbidden("spec", "a self-service exception cannot look up the requester's roles");
  out->controls = ReadControls(doc::Items(*spec, "podSecurity"));
  return out;
}

std::shared_ptr<Exception> LoadInvalidException(const Value& object, base::Arena& arena,
                                                const base::ErrorList& errors, ExceptionUse use) {
  const Value spec = MapAt(object, "spec");
  doc::MapBuilder usable;
  usable.Set("exceptions", Value::List(doc::Items(spec, "exceptions")));
  if (std::ranges::none_of(
          errors, [](const base::Error& error) { return error.path.starts_with("spec.match"); }))
    usable.Set("match", MapAt(spec, "match"));
  FieldErrors ignored;
  std::shared_ptr<Exception> out = LoadException(
      doc::WithEntry(arena, object, "spec", usable.Build(arena)), arena, ignored, use);
  out->problem = "see " + errors.front().path;
  out->has_match = !std::ranges::all_of(out->match.filters(), &Filter::empty);
  for (Exception::Ref& ref : out->refs) {
    if (ref.rules.empty()) ref.rules.emplace_back("*");
  }
  return out;
}

ExceptionIndex IndexOfExceptions(const Exceptions& exceptions) {
  std::vector<ExceptionIndex::Entry> entries;
  entries.reserve(exceptions.size());
  for (const auto& exception : exceptions) {
    // If the Namespace cannot be read, a selector makes the exception fail for every name.
    const bool may_fail =
        std::ranges::any_of(exception->match.filters(), &Filter::has_namespace_selector);
    const bool is_narrow = exception->has_match && !may_fail;
    entries.push_back({&exception->scope, is_narrow ? exception->match.Needs() : ExceptionNeeds()});
  }
  return ExceptionIndex(std::move(entries));
}

namespace {

// Why the labels that a namespaceSelector of the exception needs cannot be read; empty if they can.
std::string_view NamespaceError(const Exception& exception, const Subject& subject,
                                base::Arena& arena) {
  const std::string_view ns = MetadataText(subject.object, "namespace");
  if (ns.empty() || subject.namespaces == nullptr ||
      std::ranges::none_of(exception.match.filters(), &Filter::has_namespace_selector))
    return {};
  const provider::Lookup found = subject.namespaces->Find(ns);
  if (found.state != provider::Lookup::State::kError) return {};
  return arena.Join({"its namespaceSelector cannot be evaluated: ", found.error});
}

ExceptionAnswer AskInScope(const Exception& exception, const ExceptedRule& rule,
                           const Subject& subject, Context& context, bool explains) {
  using State = ExceptionAnswer::State;
  base::Arena& arena = context.arena();
  if (exception.has_match) {
    if (const std::string_view error = NamespaceError(exception, subject, arena); !error.empty())
      return {State::kError, error};
    // Controllers also evaluate stored objects, for which the operation is a guess.
    const MatchRules rules{.operations = !rule.writes,
                           .namespaces_are_selected = true,
                           .users_are_asked = true,
                           .namespaces_by_own_labels = !rule.writes};
    std::string_view unknown_namespace;
    Subject asked = subject;
    asked.unknown_namespace = &unknown_namespace;
    std::string mismatch;
    if (!exception.match.Matches(asked, rules, explains ? &mismatch : nullptr)) {
      if (!unknown_namespace.empty())
        return {State::kError, arena.CopyString(match::UnknownNamespace(unknown_namespace))};
      return {State::kNotMatched, explains ? arena.Join({"it matches ", mismatch}) : ""};
    }
  }
  if (!exception.problem.empty())
    return {State::kUnusable, arena.Join({"it is invalid: ", exception.problem})};
  const ConditionsAnswer holds = exception.conditions.Evaluate(context, arena);
  if (!holds.error.empty())
    return {State::kError, arena.Join({"its conditions cannot be evaluated: ", holds.error})};
  if (!holds.holds) {
    const std::string_view why = holds.advice.empty() ? holds.message : holds.advice;
    return {State::kNotMatched,
            arena.Join({"its conditions are not met", why.empty() ? "" : ": ", why})};
  }
  if (!exception.controls.empty() && !rule.takes_controls)
    return {State::kUnusable, "it lists podSecurity controls, but this is not a podSecurity rule"};
  return {};
}

}  // namespace

ExceptionAnswer Ask(const Exception& exception, const ExceptedRule& rule, const Subject& subject,
                    Context& context, TenantBudget& budget, bool explains) {
  using State = ExceptionAnswer::State;
  if (!exception.scope.Covers(context.request().request)) return {State::kNotMatched};
  std::string_view why = WhyNotAttached(exception.scope, rule.validates, rule.terms);
  if (!why.empty()) return {State::kNotMatched, why};
  if (rule.ignores_expired_exceptions() && (exception.scope.expiry || rule.terms.longest))
    why = rule.terms.WhyNot(exception.scope, cel::NowOf(&context.request()), context.arena());
  ExceptionAnswer answer;
  if (exception.scope.tenant.empty()) {
    answer = AskInScope(exception, rule, subject, context, explains);
    // A denial names an expired exception only if that would have exempted the request.
    if (answer.state == State::kApplies && !why.empty()) return {State::kError, why};
    return answer;
  }
  // A tenant cannot read the server's log, so the denial must say why the exception does not hold.
  if (!why.empty()) return {State::kError, why};
  const bool is_answered = budget.Run(context.request(), [&](RequestContext& own) {
    // A tenant does not see the rule's context, which may hold lookups.
    Context confined(own);
    answer = AskInScope(exception, rule, subject, confined, explains);
  });
  if (!is_answered) return {State::kError, kTenantBudgetSpent};
  return {answer.state, context.arena().CopyString(answer.why)};
}

std::string_view StoppedBy(const Exception& exception, std::string_view why, base::Arena& arena) {
  return arena.Join({"stopped by PolicyException ", exception.Key(), ": ", why});
}

WithheldList WithheldExceptions(const Exceptions& exceptions, const ExceptionIndex& index,
                                std::size_t unscoped, const ExceptedRule& rule,
                                std::span<const std::string_view> named, const Subject& subject,
                                Context& context) {
  base::Arena& arena = context.arena();
  WithheldList out{base::ArenaAllocator<WithheldException>(arena)};
  TenantBudget budget;
  std::size_t unlisted = unscoped;
  for (const std::uint32_t number :
       index.FindExplained(IndexedValuesOf(subject), /*now_ns=*/0, context.request())) {
    const auto& exception = exceptions[number];
    if (!exception->scope.Covers(context.request().request)) continue;
    const auto is_named = [&](std::string_view name) {
      return exception->Names(rule.policy, name);
    };
    const bool names_rule = is_named(rule.name);
    const auto other = names_rule ? named.end() : std::ranges::find_if(named, is_named);
    if (!names_rule && other == named.end()) continue;
    if (!exception->scope.only_validates()) --unlisted;
    const auto ask = [&] { return Ask(*exception, rule, subject, context, budget, true); };
    const auto say = [&](const ExceptionAnswer& answer,
                         std::initializer_list<std::string_view> why) {
      out.push_back({.text = arena.Join({exception->Key(), ": ", arena.Join(why)}),
                     .is_mismatch = answer.state == ExceptionAnswer::State::kNotMatched});
    };
    if (!names_rule) {
      say(ask(), {"it names the rule ", *other, ", which for a ", subject.kind.kind, " is called ",
                  rule.name});
      continue;
    }
    const ExceptionAnswer answer = ask();
    if (answer.state != ExceptionAnswer::State::kApplies) say(answer, {answer.why});
  }
  AddUnlistedExceptions(unlisted, out);
  return out;
}

std::string KeysOf(std::span<const Exception* const> exceptions) {
  return base::Join(exceptions, ", ", &Exception::Key);
}

}  // namespace portcullis::policy::kyverno::classic
