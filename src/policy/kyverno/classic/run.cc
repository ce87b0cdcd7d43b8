#include "policy/kyverno/classic/run.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/edit.h"
#include "doc/expansion.h"
#include "doc/metadata.h"
#include "doc/path.h"
#include "pattern/operators.h"
#include "policy/kyverno/classic/recording.h"
#include "policy/kyverno/classic/second_run.h"
#include "policy/kyverno/classic/shown_checks.h"
#include "policy/kyverno/classic/shown_variables.h"
#include "policy/kyverno/classic/validate.h"
#include "policy/kyverno/classic/validate_exceptions.h"
#include "policy/kyverno/common/controller_requests.h"
#include "policy/kyverno/common/exempt_containers.h"
#include "policy/kyverno/common/produced.h"
#include "policy/kyverno/common/report.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr MatchRules kPolicyRules{};

// Kinds of a request for a part of an object: `deployments/scale` is about a Deployment.
match::GroupVersionKind ParentKind(const RequestContext& context) {
  const match::AdmissionRequest& request = context.request;
  if (request.sub_resource.empty() || context.types == nullptr) return request.kind;
  const schema::Kind* kind = context.types->FindResource(
      request.resource.group, request.resource.version, request.resource.resource);
  if (kind == nullptr) return request.kind;
  return {kind->group, kind->version, kind->kind};
}

// The object that filters look at. The body of a subresource, such as PodExecOptions, need not name
// the namespace of its request.
Value MatchedObject(const RequestContext& context) {
  const match::AdmissionRequest& request = context.request;
  const Value& object = request.object.is_null() ? request.old_object : request.object;
  if (request.sub_resource.empty() || request.ns.empty() || request.kind.kind == "Namespace" ||
      !MetadataText(object, "namespace").empty())
    return object;
  return doc::SetAt(context.arena, object.is_map() ? object : Value::EmptyMap(),
                    doc::Path{"metadata", "namespace"}, Value::String(request.ns),
                    {.create_parents = true})
      .value_or(object);
}

bool Applies(const ActionOverride& entry, std::string_view ns, const RequestContext& request) {
  const bool named =
      entry.namespaces.empty() ||
      std::any_of(entry.namespaces.begin(), entry.namespaces.end(),
                  [&](const std::string& pattern) { return pattern::MatchWildcard(pattern, ns); });
  if (!named || !entry.has_selector) return named;
  Value labels;
  if (request.providers.namespaces != nullptr && !ns.empty()) {
    const provider::Lookup found = request.providers.namespaces->Find(ns);
    if (found.found()) labels = match::LabelsOf(found.object);
  }
  return entry.selector.Matches(labels);
}

const ActionOverride* FindOverride(const std::vector<ActionOverride>& overrides,
                                   const RequestContext& request) {
  if (overrides.empty()) return nullptr;
  const Value object = MatchedObject(request);
  const std::string_view ns = MetadataText(object, "namespace");
  const auto found =
      std::find_if(overrides.begin(), overrides.end(),
                   [&](const ActionOverride& entry) { return Applies(entry, ns, request); });
  return found == overrides.end() ? nullptr : &*found;
}

// Whether a rule that writes other objects does so on this kind of request.
bool Triggers(const Rule& rule, const match::AdmissionRequest& request) {
  if (rule.skip_background_requests && ByBackgroundController(request)) return false;
  if (request.operation != match::Operation::kDelete) return true;
  // What goes triggers a rule that says so, and no other.
  const auto filters = rule.match.filters();
  return std::any_of(filters.begin(), filters.end(), [](const Filter& filter) {
    return std::find(filter.operations.begin(), filter.operations.end(),
                     match::Operation::kDelete) != filter.operations.end();
  });
}

// A value of the rule was refused for its size. Loops and defaults pass over errors, but must not
// turn this one into a pass.
void FailAsOversized(RuleResults& results) {
  const auto objects = [](const RuleResult& result) {
    return result.outcome == Outcome::kFail || result.outcome == Outcome::kError;
  };
  if (std::ranges::none_of(results, objects))
    results.assign(1, RuleResult::Error(doc::kTooLargeToExpand));
  for (RuleResult& result : results) result.is_oversized = true;
}

// Whether the budget has cut the rule short, in a policy that must finish (base::CountFreed).
bool HadToFinish(const RuleResults& results, bool was_over_budget, const RequestContext& request) {
  if (!request.IsOverBudget() ||
      !base::MustFinish(request.arena.Room(std::numeric_limits<std::size_t>::max())))
    return false;
  return !was_over_budget ||
         std::ranges::count(results, Outcome::kError, &RuleResult::outcome) != 0;
}

// Whether the rule was generated for Pod controllers, and skips this request.
bool IsSkippedVariant(const Policy& policy, const Rule& rule, RequestContext& context) {
  using Effect = autogen::GeneratedRule::Effect;
  if (!rule.computed.generated) return false;
  const bool checks = rule.kind == RuleKind::kValidate || rule.kind == RuleKind::kVerifyImages;
  // A stored template may hold what Kyverno computed without the namespace. Correcting that value
  // must not start a rollout.
  const Effect mutates = rule.computed.reads_namespace ? Effect::kMutatesChanges : Effect::kMutates;
  const Effect otherwise = rule.kind == RuleKind::kMutate ? mutates : Effect::kTriggers;
  return SkipsGeneratedRule({.group = rule.computed.group,
                             .effect = checks ? Effect::kChecks : otherwise,
                             .covers_deployments = rule.computed.IsFor("Deployment")},
                            policy.info, context);
}

}  // namespace

Subject SubjectOf(const RequestContext& context, const Requester& requester) {
  const match::AdmissionRequest& request = context.request;
  Subject out;
  out.kind = ParentKind(context);
  out.subresource = request.sub_resource;
  out.object = MatchedObject(context);
  out.operation = request.operation;
  out.requester = &requester;
  out.namespaces = context.providers.namespaces;
  return out;
}

Action ActionOf(const Policy& policy, const Rule& rule, const RequestContext& request) {
  if (const ActionOverride* entry = FindOverride(rule.overrides, request)) return entry->action;
  const ActionOverride* of_policy = FindOverride(policy.overrides, request);
  if (!rule.has_action) return of_policy != nullptr ? of_policy->action : policy.action;
  // Inside a namespace, the policy's Audit override also relaxes a validation with its own action.
  const bool is_relaxed = of_policy != nullptr && of_policy->action == Action::kAudit &&
                          rule.kind == RuleKind::kValidate && rule.overrides.empty() &&
                          !MetadataText(MatchedObject(request), "namespace").empty();
  return is_relaxed ? Action::kAudit : rule.action;
}

std::string_view PreconditionsNotMet(std::string_view message, base::Arena& arena) {
  constexpr std::string_view kText = "preconditions not met";
  return message.empty() ? kText : arena.Join({kText, "; ", message});
}

std::span<const TextPair> OneProperty(std::string_view name, std::string_view value,
                                      base::Arena& arena) {
  return {arena.New<TextPair>(name, arena.CopyString(value)), 1};
}

// ---- the policy ---------------------------------------------------------------------------------

void PolicyRun::Evaluate(RuleKind kind, RuleAnswers& out,
                         absl::FunctionRef<bool(const Rule&)> only) {
  if (!IsConcerned()) return;
  const Value written = request_.request.object;
  Value given = context_.GivenObject(policy_.info);
  // Patterns see the namespace too.
  if (kind == RuleKind::kValidate && request_.request.operation == match::Operation::kConnect &&
      written.is_map())
    given = MatchedObject(request_);
  if (given.bits() != written.bits()) {
    context_.ReplaceObject(given);
    EvaluateRules(kind, out, only);
    // What a rule made of it stays.
    const bool changed =
        kind == RuleKind::kMutate && request_.request.object.bits() != given.bits();
    if (!changed) context_.ReplaceObject(written);
  } else {
    EvaluateRules(kind, out, only);
  }
}

void PolicyRun::EvaluateRules(RuleKind kind, RuleAnswers& out,
                              absl::FunctionRef<bool(const Rule&)> only) {
  Subject subject = SubjectOf(request_, context_.requester());
  std::string_view unknown_namespace;
  subject.unknown_namespace = &unknown_namespace;
  for (const auto& rule : policy_.rules) {
    if (rule->kind != kind || !only(*rule)) continue;
    if (!base::CountWork(1)) return;
    // The API server evaluates them for all kinds and operations of the rule, and then follows the
    // failurePolicy. The result must be the same in a webhook that has no conditions.
    if (!conditions_error_.empty() && rule->match.NamesRequest(subject)) {
      out.push_back({rule.get(), RuleResult::Error(request_.arena.Join(
                                     {"failed to evaluate webhookConfiguration.matchConditions: ",
                                      conditions_error_}))});
      continue;
    }
    const bool matches = Matches(*rule, subject);
    if (!unknown_namespace.empty()) {
      out.push_back({rule.get(), RuleResult::Error(request_.arena.CopyString(
                                     match::UnknownNamespace(unknown_namespace)))});
      unknown_namespace = {};
      continue;
    }
    if (!matches) {
      if (request_.silences != nullptr) ExplainMismatch(*rule, subject);
      continue;
    }
    if (request_.silences != nullptr) request_.silences->Meet(policy_.info, PartOf(*rule));
    if (IsSkippedVariant(policy_, *rule, request_)) continue;
    RuleResults results{base::ArenaAllocator<RuleResult>(request_.arena)};
    const Value before = request_.request.object;
    request_.arena.set_refused(false);
    const bool was_over_budget = request_.IsOverBudget();
    if (kind == RuleKind::kValidate && context_.deletes()) {
      ValidateDeletion(*rule, subject, results);
    } else {
      EvaluateRule(*rule, subject, results);
    }
    if (request_.arena.has_refused() || HadToFinish(results, was_over_budget, request_))
      FailAsOversized(results);
    if (results.empty() && IsWondered()) {
      request_.silences->Note(policy_.info, Silence::kNoWork,
                              "rule " + rule->name + " matches but has no effect");
    }
    bool applied = false;
    for (const RuleResult& result : results) {
      if (kind == RuleKind::kMutate) {
        // Later rules see what this one made; one that failed leaves nothing behind.
        const bool failed = result.outcome == Outcome::kError || result.object.is_null();
        context_.ReplaceObject(failed ? before : result.object);
        subject.object = MatchedObject(request_);
      }
      out.push_back({rule.get(), result});
      applied = applied || result.outcome == Outcome::kPass || result.outcome == Outcome::kFail;
    }
    if (applied && policy_.apply_one) return;
  }
}

bool PolicyRun::IsConcerned() {
  const match::AdmissionRequest& request = request_.request;
  const auto is_inside = [&](const Value& object) {
    return object.is_null() || MetadataText(object, "namespace") == policy_.info.ns;
  };
  std::string_view why;
  // A stored object does not show who wrote it, or what it was before.
  const bool is_unknown =
      IsScopeCheck(request_) && (policy_.info.reads.requester || policy_.info.reads.old_object);
  const ConditionsResult conditions =
      is_unknown ? ConditionsResult() : policy_.request_conditions.Evaluate(request_);
  if (conditions.state == ConditionsResult::State::kError) conditions_error_ = conditions.error;
  if (conditions.state == ConditionsResult::State::kFalse) {
    why = "its webhookConfiguration.matchConditions are not met";
  } else if (!policy_.info.ns.empty() &&
             !(is_inside(MatchedObject(request_)) && is_inside(request.old_object))) {
    why = "it applies only to its own namespace";
  }
  if (!why.empty() && IsWondered()) {
    request_.silences->Note(policy_.info, Silence::kNoMatch, why);
  }
  return why.empty();
}

bool PolicyRun::IsWondered() const {
  return request_.silences != nullptr && request_.silences->IsWanted(policy_.info);
}

PolicyPart PolicyRun::PartOf(const Rule& rule) const { return {"rule", rule.name, rule.path}; }

void PolicyRun::ExplainMismatch(const Rule& rule, const Subject& subject) const {
  PolicyPart part = PartOf(rule);
  const bool asks_for_part = request_.silences->IsWanted(policy_.info, part);
  if (!asks_for_part && !IsWondered()) return;
  Silence silence = Silence::kNoMatch;
  std::string why;
  auto cause = match::Mismatch::About::kObject;
  if (rule.match.Matches(subject, kPolicyRules, &why, &cause)) {
    // The rule for another kind has its own say.
    std::string filter;
    if (!rule.exclude.Excludes(subject, kPolicyRules, &filter)) return;
    silence = Silence::kOtherRequest;
    why = "rule " + rule.name + " excludes it: exclude" + (filter.empty() ? "" : "." + filter) +
          " matches";
  } else {
    silence = SilenceOf(cause);
    why = "rule " + rule.name + " matches " + why;
  }
  if (IsWondered()) request_.silences->Note(policy_.info, silence, why);
  if (!asks_for_part) return;
  for (const auto& own : policy_.rules) {  // the author's, and not one that was made of it
    if (own->path == rule.path && !own->computed.generated) part.name = own->name;
  }
  request_.silences->Note(policy_.info, part, silence, why);
}

bool PolicyRun::Matches(const Rule& rule, const Subject& subject) const {
  // Mutations take the rules for all kinds, validations those for the kind at hand.
  const bool mutates = rule.kind == RuleKind::kMutate || rule.kind == RuleKind::kMutateExisting;
  if (mutates ? !rule.computed.IsForAll() : !rule.computed.IsFor(subject.kind.kind)) return false;
  const bool follows = rule.kind == RuleKind::kGenerate || rule.kind == RuleKind::kMutateExisting;
  if (follows && !Triggers(rule, request_.request)) return false;
  if (request_.reconciling != nullptr && request_.reconciling->match_only &&
      !request_.request.old_object.is_null()) {
    // The controller must see every user's change, to know whose was stored.
    const Requester unknown;
    Subject anyone = subject;
    anyone.requester = &unknown;
    if (rule.match.Matches(anyone, kPolicyRules) && !rule.exclude.Excludes(anyone, kPolicyRules))
      return true;
  }
  if (!rule.match.Matches(subject, kPolicyRules)) return false;
  // Another filter matched: a Namespace that nobody gave did not matter.
  if (subject.unknown_namespace != nullptr) *subject.unknown_namespace = {};
  return !rule.exclude.Excludes(subject, kPolicyRules);
}

void PolicyRun::EvaluateRule(const Rule& rule, const Subject& subject, RuleResults& out) {
  const bool match_only = request_.reconciling != nullptr && request_.reconciling->match_only;
  // Its preconditions may need lookups.
  if (match_only && !doc::Items(rule.computed.rule, "context").empty()) {
    if (!IsRecordingCheck(request_) || !IsSkippedWithoutLookups(policy_, rule, context_))
      return out.push_back({});
    return out.push_back(RuleResult::Of(Outcome::kSkip, PreconditionsNotMet({}, request_.arena)));
  }
  const Context::Level level(context_);
  context_.BeginRule(policy_.info, rule.name);
  context_.Register(rule.entries);
  if (request_.observer != nullptr) ShowVariables(policy_, rule, context_, *request_.observer);
  context_.SetInPreconditions(true);
  std::optional<ComparisonWatch> watch;
  if (request_.observer != nullptr) watch.emplace(*request_.observer, policy_, rule);
  const ConditionsAnswer holds =
      rule.preconditions.Evaluate(context_, request_.arena, watch ? &*watch : nullptr);
  context_.SetInPreconditions(false);
  if (!holds.error.empty()) {
    out.push_back(RuleResult::Error(
        request_.arena.Join({"failed to evaluate preconditions: ", holds.error})));
    return;
  }
  if (!holds.holds) {
    out.push_back(
        RuleResult::Of(Outcome::kSkip, PreconditionsNotMet(holds.message, request_.arena)));
    return;
  }
  if (match_only) return out.push_back({});
  RuleRun run{policy_, rule, context_, request_, {}, pass_};
  TextList errors{base::ArenaAllocator<std::string_view>(request_.arena)};
  if (!Excuse(run, subject, out, errors)) {
    if (leave_out_ == nullptr) {
      rule.body->Run(run, out);
    } else {
      CheckWithoutContainers(run, (*leave_out_)(request_.request), out);
    }
    for (RuleResult& result : out) {
      AddAdvice(holds.advice, run, result);
      if (errors.empty()) continue;
      const TextPairs in_arena = WithFailedExceptions(result.properties, errors, request_.arena);
      result.properties = in_arena;
    }
    if (request_.explain_failures && !policy_.exceptions.empty()) {
      ExplainExceptions(rule, subject, out);
    }
  }
  if (rule.report_properties.document().is_null()) return;
  // They tell something about the result and never change it.
  const variables::Rendered properties =
      rule.report_properties.RenderForPeople(context_, request_.arena);
  if (!properties.ok() || !properties.value.is_map()) return;
  for (RuleResult& result : out) {
    TextPairs all{base::ArenaAllocator<TextPair>(request_.arena)};
    all.assign(result.properties.begin(), result.properties.end());
    std::size_t size = 0;
    for (const doc::MapEntry& entry : properties.value.as_map()) {
      all.emplace_back(
          entry.key.as_string(),
          size > base::kLongestText ? "..." : variables::ShownText(entry.value, request_.arena));
      size += all.back().second.size();
    }
    result.properties = all;
  }
}

// As in Kyverno, a deletion has no `images`. That alone never blocks one: a rule that objects gets
// a second try with the images of the deleted object.
void PolicyRun::ValidateDeletion(const Rule& rule, const Subject& subject, RuleResults& out) {
  const auto objects = [this](const RuleResult& result) {
    return result.outcome == Outcome::kFail || (result.outcome == Outcome::kError && policy_.fail);
  };
  context_.HideImages();
  EvaluateRule(rule, subject, out);
  if (!context_.ShowImages() || std::ranges::none_of(out, objects)) return;
  const Unobserved unobserved(request_, true);
  RuleResults with_images{base::ArenaAllocator<RuleResult>(request_.arena)};
  EvaluateRule(rule, subject, with_images);
  if (std::ranges::none_of(with_images, objects))
    out.assign(with_images.begin(), with_images.end());
}

ExceptedRule PolicyRun::AsExcepted(const Rule& rule) const {
  return {request_.arena.CopyString(policy_.Key()),
          rule.name,
          rule.kind == RuleKind::kGenerate || rule.kind == RuleKind::kMutateExisting,
          rule.body->takes_partial_exceptions(),
          rule.kind == RuleKind::kValidate,
          policy_.self_service,
          rule.kind == RuleKind::kVerifyImages};
}

bool PolicyRun::Excuse(RuleRun& run, const Subject& subject, RuleResults& out, TextList& errors) {
  if (policy_.exceptions.empty() || ignores_exceptions_) return false;
  using State = ExceptionAnswer::State;
  base::Arena& arena = request_.arena;
  const ExceptedRule rule = AsExcepted(run.rule);
  base::ArenaVector<const Exception*> applicable{base::ArenaAllocator<const Exception*>(arena)};
  std::optional<RuleResult> stop;
  TenantBudget budget;
  for (const std::uint32_t number :
       policy_.exception_index.Find(IndexedValuesOf(subject), request_)) {
    const auto& exception = policy_.exceptions[number];
    if (!exception->Names(rule.policy, rule.name)) continue;
    const ExceptionAnswer answer = Ask(*exception, rule, subject, context_, budget);
    if (answer.state == State::kApplies) {
      applicable.push_back(exception.get());
    } else if (answer.state != State::kNotMatched && rule.writes && !stop) {
      stop = RuleResult::Error(StoppedBy(*exception, answer.why, arena));
      stop->exceptions = {arena.New<std::string_view>(arena.CopyString(exception->Key())), 1};
    } else if (answer.state == State::kError) {
      errors.push_back(arena.Join({exception->Key(), ": ", answer.why}));
    }
  }
  if (applicable.empty()) {
    if (stop) out.push_back(*stop);
    return stop.has_value();
  }
  RuleResult result;
  result.outcome = Outcome::kSkip;
  if (run.rule.body->takes_partial_exceptions()) {
    const auto whole = std::find_if(applicable.begin(), applicable.end(),
                                    [](const Exception* item) { return item->controls.empty(); });
    if (whole == applicable.end()) {
      run.partial_exceptions = applicable;
      return false;
    }
    result.message = run.Join({"rule is skipped due to policy exception ", (*whole)->Key()});
  } else {
    // Kyverno leaves out the blank.
    result.message = run.Join({rule.writes ? "rule is skipped due to policy exception "
                                           : "rule is skipped due to policy exceptions",
                               KeysOf(applicable)});
  }
  TextList keys{base::ArenaAllocator<std::string_view>(request_.arena)};
  for (const Exception* exception : applicable) {
    keys.push_back(request_.arena.CopyString(exception->Key()));
  }
  result.exceptions = keys;
  out.push_back(result);
  return true;
}

void PolicyRun::ExplainExceptions(const Rule& rule, const Subject& subject, RuleResults& out) {
  const base::IgnoredRefusals ignored(request_.arena);
  TextList named{base::ArenaAllocator<std::string_view>(request_.arena)};
  for (const auto& other : policy_.rules) {
    const bool same = other->computed.source == rule.computed.source;
    if (same && other->name != rule.name) named.push_back(other->name);
  }
  const auto unscoped = policy_.unscoped_exceptions.find(rule.computed.source);
  const WithheldList withheld =
      WithheldExceptions(policy_.exceptions, policy_.exception_index,
                         unscoped == policy_.unscoped_exceptions.end() ? 0 : unscoped->second,
                         AsExcepted(rule), named, subject, context_);
  for (RuleResult& result : out) result.withheld = withheld;
}

namespace {

// Adds the exceptions that would hold for the creation of the old object to those of the update.
// So a violation that an exception allows is none to tolerate. False if one exempts it wholly.
bool AddExceptionsOfOldObject(RuleRun& before, const Subject& subject,
                              base::ArenaVector<const Exception*>& exceptions) {
  const std::string key = before.policy.Key();
  const ExceptedRule rule{.policy = key,
                          .name = before.rule.name,
                          .takes_controls = true,
                          .terms = before.policy.self_service};
  TenantBudget budget;
  for (const std::uint32_t number :
       before.policy.exception_index.Find(IndexedValuesOf(subject), before.request)) {
    const auto& exception = before.policy.exceptions[number];
    if (!exception->Names(rule.policy, rule.name) ||
        Ask(*exception, rule, subject, before.context, budget).state !=
            ExceptionAnswer::State::kApplies)
      continue;
    if (exception->controls.empty()) return false;
    exceptions.push_back(exception.get());
  }
  return true;
}

}  // namespace

bool OnOldObject(RuleRun& run, absl::FunctionRef<bool(RuleRun& before)> evaluate) {
  // As in Kyverno 1.19.1. Such rules often guard updates, where the old object fails them too.
  if (run.rule.has_preconditions) return false;
  match::AdmissionRequest request = run.request.request;
  request.object = request.old_object;
  request.old_object = Value::Null();
  request.operation = match::Operation::kCreate;
  // Rules about a part of an object tolerate nothing: the old object is looked at as a whole.
  request.sub_resource = {};
  RequestContext inner(request, run.request);
  inner.observer = nullptr;  // what is shown is about the new object
  Context context(inner);
  context.KeepOperation();
  // Nobody in particular: a rule about users does not tolerate what was there before.
  Requester nobody;
  nobody.known = true;
  const Subject subject = SubjectOf(inner, nobody);
  if (!run.rule.match.Matches(subject, kPolicyRules) ||
      run.rule.exclude.Excludes(subject, kPolicyRules)) {
    return false;
  }
  const Context::Level level(context);
  context.BeginRule(run.policy.info, run.rule.name);
  context.Register(run.rule.entries);
  RuleRun before{run.policy, run.rule, context, inner, {}};
  before.exempt_containers = run.exempt_containers;
  base::ArenaVector<const Exception*> exceptions(
      run.partial_exceptions.begin(), run.partial_exceptions.end(),
      base::ArenaAllocator<const Exception*>(run.arena()));
  if (run.rule.body->takes_partial_exceptions() &&
      !IsUnchanged(run.request.request.object, request.object)) {
    if (!AddExceptionsOfOldObject(before, subject, exceptions)) return false;
    before.partial_exceptions = exceptions;
  }
  if (run.whole == nullptr) return evaluate(before);
  return OnOldObject(*run.whole, [&](RuleRun& whole) {
    before.whole = &whole;
    return evaluate(before);
  });
}

}  // namespace portcullis::policy::kyverno::classic
