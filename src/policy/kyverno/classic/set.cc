#include "policy/kyverno/classic/set.h"

#include <algorithm>
#include <optional>
#include <set>

#include "apiserver/convert.h"
#include "policy/kyverno/classic/answer.h"
#include "policy/kyverno/classic/second_run.h"
#include "policy/kyverno/classic/validate_exceptions.h"
#include "policy/kyverno/common/controller_requests.h"
#include "policy/kyverno/common/exempt_containers.h"

namespace portcullis::policy::kyverno::classic {

namespace {

// Whether the rule names DELETE, or could deny one. A pattern says nothing without a new object,
// but what is evaluated before it can still fail.
bool MayJudgeDeletions(const Policy& policy, const Rule& rule) {
  const auto names_delete = [](const Filter& filter) {
    return std::ranges::count(filter.operations, match::Operation::kDelete) != 0;
  };
  if (!policy.request_conditions.empty() || std::ranges::any_of(rule.match.filters(), names_delete))
    return true;
  if (rule.kind != RuleKind::kValidate) return rule.kind == RuleKind::kVerifyImages;
  return !rule.body->is_pattern() || !rule.entries.entries().empty() || rule.has_preconditions;
}

IndexEntry EntryOfRules(const Policy& policy, absl::FunctionRef<bool(const Rule&)> keeps_delete) {
  constexpr auto kOthers = static_cast<std::uint8_t>(~match::BitOf(match::Operation::kDelete));
  IndexEntry out;
  out.equivalent = true;
  out.kinds.reserve(3 * policy.rules.size());  // with autogen, three rules name eight kinds
  for (const auto& rule : policy.rules) {
    const std::size_t first = out.kinds.size();
    AddToIndex(rule->match, out);
    if (keeps_delete(*rule)) continue;
    for (IndexEntry::KindUse& use : std::span(out.kinds).subspan(first)) use.operations &= kOthers;
  }
  if (policy.info.rejudges_updates) AddUpdates(out);
  // Without rules it meets no request.
  if (out.kinds.empty()) out.rules.emplace_back();
  return out;
}

bool SelectsNamespaces(const Policy& policy) {
  return std::ranges::any_of(policy.rules, [](const auto& rule) {
    return std::ranges::any_of(
        std::initializer_list<const Block*>{&rule->match, &rule->exclude}, [](const Block* block) {
          return std::ranges::any_of(block->filters(), &Filter::has_namespace_selector);
        });
  });
}

void IndexExceptions(Policy& policy) {
  policy.exception_index = IndexOfExceptions(policy.exceptions);
  policy.container_exception_index = IndexOfExceptions(policy.container_exceptions);
  const std::string key = policy.Key();
  for (const auto& exception : policy.exceptions) {
    if (exception->scope.only_validates()) continue;
    std::set<std::size_t> sources;
    for (const auto& rule : policy.rules) {
      if (exception->Names(key, rule->name)) sources.insert(rule->computed.source);
    }
    for (const std::size_t source : sources) ++policy.unscoped_exceptions[source];
  }
}

}  // namespace

ClassicSet::ClassicSet(std::vector<std::unique_ptr<Policy>> policies, base::ErrorList notes)
    : policies_(std::move(policies)), notes_(std::move(notes)) {
  for (const auto& policy : policies_) {
    for (const auto& rule : policy->rules) kinds_ |= 1U << static_cast<unsigned>(rule->kind);
    IndexExceptions(*policy);
    PolicyInfo& info = policy->info;
    for (const auto* list : {&policy->exceptions, &policy->container_exceptions}) {
      for (const auto& exception : *list) {
        info.exceptions.push_back(exception->Key());
        // What tenants write must not change which requests are sent or recorded.
        if (!exception->scope.tenant.empty()) continue;
        info.rejudges_updates = info.rejudges_updates || !exception->scope.containers.empty();
        info.exception_reads |= exception->reads;
      }
    }
    info.rejudges_images = policy->self_service.is_allowed;
    selects_namespaces_.push_back(SelectsNamespaces(*policy));
  }
}

// Kyverno asks for the labels of the Namespace before any policy, if one selects by them.
bool ClassicSet::LacksNamespace(std::span<const std::uint32_t> candidates, RequestContext& context,
                                Verdict& verdict) const {
  const match::AdmissionRequest& request = context.request;
  const provider::Namespaces* namespaces = context.providers.namespaces;
  if (context.purpose != Purpose::kAdmission || namespaces == nullptr || request.ns.empty() ||
      request.kind.kind == "Namespace" ||
      std::ranges::none_of(candidates, [&](auto number) { return selects_namespaces_[number]; }) ||
      namespaces->Find(request.ns).state != provider::Lookup::State::kNotFound) {
    return false;
  }
  verdict.denials.push_back(WebhookStatus(context.arena.Join(
      {"failed to create policy context: namespace \"", request.ns, "\" not found"})));
  return true;
}

IndexEntry ClassicSet::index_entry(std::size_t policy) const {
  return EntryOfRules(*policies_[policy], [](const Rule& /*rule*/) { return true; });
}

IndexEntry ClassicSet::webhook_entry(std::size_t policy) const {
  const Policy& own = *policies_[policy];
  return EntryOfRules(own, [&](const Rule& rule) { return MayJudgeDeletions(own, rule); });
}

std::vector<std::string_view> ClassicSet::rule_names(std::size_t policy) const {
  std::vector<std::string_view> out;
  for (const auto& rule : policies_[policy]->rules) out.push_back(rule->name);
  return out;
}

bool ClassicSet::takes_part(Phase phase) const {
  switch (phase) {
    case Phase::kVerifyImages:
      return Has(RuleKind::kVerifyImages);
    case Phase::kValidate:
      return Has(RuleKind::kValidate);
    case Phase::kFollowUp:
      return Has(RuleKind::kGenerate) || Has(RuleKind::kMutateExisting);
  }
  return false;
}

bool ClassicSet::Mutate(std::span<const std::uint32_t> candidates, int pass,
                        MutationState* /*state*/, RequestContext& context, Verdict& verdict) const {
  if (context.request.object.is_null()) return false;
  if (pass == 0 && LacksNamespace(candidates, context, verdict)) return false;
  const doc::Value before = context.request.object;
  const Unobserved unobserved(context, pass > 0);
  Context variables(context);
  if (pass > 0) {
    MutateAgain(policies_, candidates, variables, context, verdict);
  } else if (!MutateFirst(candidates, variables, context, verdict)) {
    return false;
  }
  if (const doc::Value kept = WithoutBlockingChange(before, context);
      kept.bits() != context.request.object.bits())
    variables.ReplaceObject(kept);
  if (Has(RuleKind::kVerifyImages)) VerifyImages(candidates, pass, variables, context, verdict);
  // The API server reads what the webhook answers as it reads every object.
  if (context.defaulting && !doc::DataEqual(before, context.request.object)) {
    variables.ReplaceObject(apiserver::CompleteMutated(context.request.object, context.request.kind,
                                                       context.types, context.arena));
  }
  return false;
}

std::string_view ClassicSet::ConditionsError(std::uint32_t policy, RequestContext& context) const {
  const Policy& own = *policies_[policy];
  const ConditionsResult result = own.request_conditions.Evaluate(context);
  if (!own.admission || result.state != ConditionsResult::State::kError) return {};
  const Requester anyone;
  const Subject subject = SubjectOf(context, anyone);
  // Its other rules meet the same error when they run.
  const auto is_asked = [&](const auto& rule) {
    return rule->kind == RuleKind::kMutate && rule->match.NamesRequest(subject);
  };
  return std::ranges::any_of(own.rules, is_asked) ? result.error : std::string_view();
}

bool ClassicSet::MutateFirst(std::span<const std::uint32_t> candidates, Context& variables,
                             RequestContext& context, Verdict& verdict) const {
  const bool only_releases_pod = OnlyReleasesPod(context.request.object, context);
  for (const std::uint32_t number : candidates) {
    const Policy& policy = *policies_[number];
    if (!policy.admission && context.purpose == Purpose::kAdmission) continue;
    context.StartPolicy(policy.info);
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(context.arena)};
    const doc::Value before = context.request.object;
    PolicyRun(policy, variables, context).Evaluate(RuleKind::kMutate, answers);
    verdict.NoteChange(policy.info, before, context.request.object);
    for (const RuleAnswer& answer : answers) {
      AddRow(policy, answer, policy.action, context.arena, verdict);
    }
    if (!only_releases_pod) AnswerMutation(policy, answers, context.arena, verdict);
    if (verdict.refuses() && context.purpose == Purpose::kAdmission) return false;
  }
  return true;
}

void ClassicSet::VerifyImages(std::span<const std::uint32_t> candidates, int pass,
                              Context& variables, RequestContext& context, Verdict& verdict) const {
  WebhookAnswer webhook(context, verdict);
  for (const std::uint32_t number : candidates) {
    const Policy& policy = *policies_[number];
    if (!policy.admission && context.purpose == Purpose::kAdmission) continue;
    context.StartPolicy(policy.info);
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(context.arena)};
    const doc::Value before = context.request.object;
    PolicyRun(policy, variables, context, Pass::kMutating)
        .Evaluate(RuleKind::kVerifyImages, answers);
    verdict.NoteChange(policy.info, before, context.request.object);
    if (pass > 0) continue;  // it only pins; the validating phase checks every image
    for (const RuleAnswer& answer : answers) {
      const Action action = ActionOf(policy, *answer.rule, context);
      AddRow(policy, answer, action, context.arena, verdict);
      webhook.Add(policy, answer, action);
    }
  }
  webhook.Finish();
}

void ClassicSet::Evaluate(Phase phase, std::span<const std::uint32_t> candidates,
                          RequestContext& context, Verdict& verdict) const {
  if (phase == Phase::kValidate && LacksNamespace(candidates, context, verdict)) return;
  Context variables(context);
  WebhookAnswer webhook(context, verdict);
  const auto run = [&](const Policy& policy, RuleKind kind) {
    RuleAnswers answers{base::ArenaAllocator<RuleAnswer>(context.arena)};
    std::optional<Action> side;
    const auto is_asked = [&](const Rule& rule) {
      if (side && ActionOf(policy, rule, context) != *side) return false;
      return context.reconciling == nullptr || policy.apply_one || rule.computed.generated ||
             context.reconciling->rule.empty() || context.reconciling->rule == rule.name;
    };
    const auto evaluate = [&] {
      if (kind == RuleKind::kValidate && NeedsRepeatedValidation(policy, context.request) &&
          !IsScopeCheck(context))
        return ValidateRepeatedly(policy, variables, context, answers, is_asked);
      PolicyRun(policy, variables, context).Evaluate(kind, answers, is_asked);
    };
    // Kyverno's webhook splits a policy by action (pkg/policycache/cache.go), so an Audit rule
    // never keeps an Enforce rule from running.
    if (kind == RuleKind::kValidate && policy.apply_one &&
        context.purpose != Purpose::kBackground) {
      side = Action::kEnforce;
      evaluate();
      side = Action::kAudit;
    }
    evaluate();
    for (const RuleAnswer& answer : answers) {
      const Action action = ActionOf(policy, *answer.rule, context);
      AddRow(policy, answer, action, context.arena, verdict);
      if (phase != Phase::kFollowUp) webhook.Add(policy, answer, action);
      for (const doc::Value& object : answer.result.produced) {
        verdict.produced.push_back(
            {kind == RuleKind::kGenerate ? ProducedObject::Kind::kGenerated
                                         : ProducedObject::Kind::kMutatedTarget,
             &policy.info, answer.rule->name, object, answer.result.subresource});
      }
    }
  };
  for (const std::uint32_t number : candidates) {
    const Policy& policy = *policies_[number];
    if (!policy.admission && context.purpose == Purpose::kAdmission) continue;
    context.StartPolicy(policy.info);
    switch (phase) {
      case Phase::kVerifyImages:
        run(policy, RuleKind::kVerifyImages);
        break;
      case Phase::kValidate:
        run(policy, RuleKind::kValidate);
        break;
      case Phase::kFollowUp:
        run(policy, RuleKind::kMutateExisting);
        run(policy, RuleKind::kGenerate);
        break;
    }
  }
  webhook.Finish();
}

}  // namespace portcullis::policy::kyverno::classic
