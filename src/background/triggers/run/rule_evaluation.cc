// Evaluates one generate or mutate-existing rule for one *trigger*, such as a Namespace. The engine
// needs an admission request, so this uses a stored one, borrows one from a rule that this one
// replaces (a *predecessor*), or makes one up. Subclasses write the resulting objects.

#include "background/triggers/run/rule_evaluation.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "background/excluded_users.h"
#include "background/name_patterns.h"
#include "background/triggers/journal/stored_request.h"
#include "background/triggers/model/inherited_request.h"
#include "background/triggers/run/recorded_update.h"
#include "engine/review.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::background {

using doc::Value;
using match::Operation;
using policy::Outcome;

base::Result<void> RuleEvaluation::Run(const ObjectRef& trigger, const Value& object) {
  const auto leave_all = [this] {
    for (const Downstream& one : downstreams())
      out_.left_behind[one.uid] = Reason::kNoLongerGenerated;
  };
  if (task_.request.empty()) {
    // The deletion is left to the watch event, which has its own item in the queue.
    if (object.is_null() && !task_.update.empty()) return {};
    is_ahead_of_watch_ = task_.watched_version &&
                         (object.is_null() ? !task_.quick_retries_exhausted
                                           : CreationOf(object).version > *task_.watched_version);
    if (object.is_null()) return OnTriggerDeleted(trigger, object);
    if (IsTerminating(object) && rule_.generates) return OnTerminating(trigger, object);
    const match::AdmissionRequest request = RequestFor(*trigger.resource, object);
    PC_ASSIGN(const bool is_exempt, evaluator_.IsExempt(request));
    // A trigger that is exempt from admission, for example through a resource filter, gets no new
    // objects. But the rule still runs if Kyverno has generated some for it, so that they do not go
    // stale.
    if (is_exempt && downstreams().empty()) return {};
    only_adopts_ = is_exempt && !task_.HasEvidence();
    is_exempt_ = is_exempt && (view_.own_namespace.empty() || request.ns != view_.own_namespace);
    out_.unpairs = is_exempt_;
    if (is_exempt_ && std::ranges::count(view_.excluded_namespaces, request.ns) != 0) {
      leave_all();
      return {};
    }
    may_miss_trigger_ = prediction_.MayIgnoreChangeOf(*trigger.resource, object, is_exempt_);
    PC_TRY(OnTriggerRead(trigger, object));
    // If the trigger is itself a generated object and is later deleted, only this leader will know
    // whether a rule did that. `falls_behind` makes a later leader leave the deletion of its
    // objects to the user.
    out_.falls_behind = !downstreams().empty() && !GenerateLabel(object, "policy-name").empty();
  }
  PC_ASSIGN(const bool is_known, Evaluate(trigger, object));
  if (out_.wait != Wait::kNone) return {};
  out_.unpairs = is_exempt_ || (is_excepted_ && rule_.exceptions_digest != 0);
  if (is_excepted_ && !out_.matched && task_.request.empty()) leave_all();
  if (!is_known) return {};
  PC_TRY(OnEvaluated());
  if (task_.request.empty() && !downstreams().empty() && !out_.has_written &&
      out_.wait == Wait::kNone && (is_excepted_ || !out_.matched))
    out_.falls_behind = true;
  return {};
}

base::Result<void> RuleEvaluation::OnTerminating(const ObjectRef& trigger, const Value& object) {
  if (prediction_.TakesTerminatingForDeleted()) return OnTriggerDeleted(trigger, object);
  PC_ASSIGN(out_.unpairs, IsExcepted(RequestFor(*trigger.resource, object)));
  return {};
}

base::Result<bool> RuleEvaluation::IsExcepted(const match::AdmissionRequest& request) {
  if (!rule_.synchronizes || rule_.exceptions_digest == 0) return false;
  PC_TRY(RunEngine(request, {.rule = rule_.name}));
  return std::ranges::any_of(answer_.rows, [this](const policy::ResultRow& row) {
    return rule_.Owns(row.rule) && !row.exceptions.empty();
  });
}

base::Result<bool> RuleEvaluation::MayBeMissed(const ApiResource& resource, const Value& object) {
  if (MayBeOfExcludedUser(view_, resource, object)) return true;
  const match::AdmissionRequest request = RequestFor(resource, object, Operation::kUpdate);
  if (object.is_null() || (!request.ns.empty() && request.ns == view_.own_namespace)) return false;
  return evaluator_.IsExempt(request);
}

base::Result<bool> RuleEvaluation::SawDeletion(const ObjectRef& trigger, const Value& stored,
                                               const std::string& uid) {
  if (Has(kDeletedUnderKyverno)) return true;
  Value last = stored;
  if (last.is_null() && !task_.migration.last_state.empty()) {
    PC_ASSIGN(last, json::Parse(task_.migration.last_state, arena_));
  }
  if (last.is_null() ||
      (rule_.skips_own_requests && writer_.own != nullptr && writer_.own->HasDeleted(uid)))
    return false;
  // A classic rule in Kyverno fails to find a deleted trigger that was itself a generated object
  // (pkg/background/common/resource.go).
  if (!rule_.is_cel() && stored.is_null() && !GenerateLabel(last, "policy-name").empty())
    return false;
  PC_ASSIGN(const bool may_be_missed, MayBeMissed(*trigger.resource, last));
  if (may_be_missed) return false;
  const match::AdmissionRequest request = RequestFor(
      *trigger.resource, last, rule_.on_create ? Operation::kCreate : Operation::kUpdate);
  PC_ASSIGN(const bool is_selected, Selects(request));
  if (!is_selected) return false;
  PC_ASSIGN(const bool is_excepted, IsExcepted(request));
  return !is_excepted;
}

base::Result<bool> RuleEvaluation::MayMissObject(const ObjectRef& ref, const Value& live) {
  if (!prediction_.MayIgnoreEditsUnder(rule_)) return false;
  PC_ASSIGN(const bool may_miss_edit, MayBeMissed(*ref.resource, live));
  const std::string_view ns = GenerateLabel(live, "source-namespace");
  if (may_miss_edit || ns.empty()) return may_miss_edit;
  // The clone, moved to the source's namespace, stands in for its source.
  return MayBeMissed(*ref.resource, WithMetadata(live, "namespace", Value::String(ns), arena_));
}

bool RuleEvaluation::IsLeaving(const std::string& ns) {
  const bool has_trigger = ns == request_.ns;
  if (ns.empty() || (!has_trigger && (IsFresh() || !rule_.synchronizes))) return false;
  const base::Result<Value> found =
      writer_.client.Get("/api/v1/namespaces/" + go::PathEscape(ns), arena_);
  return found.ok() && (found->is_null() ? has_trigger : IsTerminating(*found));
}

void RuleEvaluation::NoteFailure(const base::Error& error) {
  if (!out_.error || IsTransient(error)) out_.error = error;
}

void RuleEvaluation::WriteProduced() {
  for (const policy::ProducedObject& produced : answer_.produced) {
    if (!rule_.Owns(produced.rule)) continue;
    const base::Result<void> written = Write(produced);
    if (!written.ok()) NoteFailure({written.error().code, Masked(written.error().message)});
  }
}

std::set<std::string> RuleEvaluation::ProducedKeys() {
  std::set<std::string> out;
  for (const policy::ProducedObject& produced : answer_.produced) {
    if (!rule_.Owns(produced.rule)) continue;
    const base::Result<ResourcePtr> resource = writer_.client.ResourceOf(
        produced.object.StringAt("apiVersion"), produced.object.StringAt("kind"));
    if (resource.ok()) {
      out.insert(ObjectRef::Of(*resource, produced.object).Key());
    } else {
      NoteFailure(resource.error());
    }
  }
  return out;
}

base::Result<match::AdmissionRequest> RuleEvaluation::ChooseRequest(const std::string& text,
                                                                    const Value& object) {
  PC_ASSIGN(const Value parsed, json::Parse(text, arena_));
  const auto has_passed = [this](const policy::ResultRow& row) {
    return rule_.Owns(row.rule) && row.outcome == Outcome::kPass;
  };
  for (const Value& unfinished : UnfinishedRequestsOf(parsed) | std::views::reverse) {
    PC_ASSIGN(match::AdmissionRequest request, engine::ReadRequest(unfinished));
    if (request.object.is_null()) request.object = object;
    PC_TRY(RunEngine(request, {.rule = rule_.name}));
    if (std::ranges::any_of(answer_.rows, has_passed)) return engine::ReadRequest(unfinished);
  }
  return engine::ReadRequest(parsed);
}

base::Result<std::set<std::string>> RuleEvaluation::WantedObjectsOf(const Predecessor& predecessor,
                                                                    const Value& object) {
  PC_ASSIGN(request_, ChooseRequest(predecessor.request, object));
  if (request_.object.is_null()) request_.object = object;
  out_.matched = false;
  PC_TRY(EvaluateEarlierRequest());
  std::set<std::string> out = ProducedKeys();
  std::erase_if(out, [&predecessor](const std::string& key) {
    return std::ranges::count(predecessor.objects, key, &ObjectRef::Key) == 0 &&
           (predecessor.given_up == nullptr || !predecessor.given_up->contains(key));
  });
  return out;
}

base::Result<void> RuleEvaluation::FindLikelyObjects(const ObjectRef& trigger,
                                                     const Value& object) {
  const match::AdmissionRequest request = RequestFor(
      *trigger.resource, object, rule_.on_create ? Operation::kCreate : Operation::kUpdate);
  PC_ASSIGN(const bool is_selected, Selects(request));
  const base::Result<void> evaluated = RunEngine(request, {.rule = rule_.name});
  if (!evaluated.ok() && IsTransient(evaluated.error())) return evaluated.error();
  const std::set<std::string> produced = evaluated.ok() ? ProducedKeys() : std::set<std::string>();
  out_.likely_objects.emplace();
  for (const Predecessor& one : task_.without_request) {
    for (const ObjectRef& ref : one.objects) {
      // A rule can fail without a user, but its text may still spell out the object's name.
      const bool is_named =
          is_selected && MatchName(rule_.name_patterns, ref.name) == NameMatch::kYes;
      if (is_named || produced.contains(ref.Key())) out_.likely_objects->insert(ref.Key());
    }
  }
  return {};
}

base::Result<void> RuleEvaluation::ChoosePredecessor(const Value& object) {
  const Predecessor* chosen = nullptr;
  const Predecessor* conflicting = nullptr;
  for (const Predecessor& one : task_.predecessors) {
    PC_ASSIGN(const std::set<std::string> wanted, WantedObjectsOf(one, object));
    if (wanted.empty()) continue;
    if (!out_.unwritten) out_.unwritten.emplace();
    out_.unwritten->insert(wanted.begin(), wanted.end());
    if (chosen != nullptr && !RequestsAgree(rule_, chosen->request, one.request)) {
      conflicting = &one;
    } else {
      chosen = &one;
    }
  }
  if (conflicting != nullptr)
    return base::Error(base::ErrorCode::kDuplicate,
                       "the rule cannot take over the objects of both " +
                           PolicyKey::OfRule(chosen->rule).Describe() + " and " +
                           PolicyKey::OfRule(conflicting->rule).Describe() +
                           ", because they were generated for different requests; generate them "
                           "in separate rules or policies");
  if (chosen == nullptr) chosen = UndisputedPredecessor(rule_, task_.predecessors);
  if (chosen == nullptr) return {};
  out_.predecessor = chosen->rule;
  NoteWait(Wait::kPredecessor);
  return {};
}

base::Result<bool> RuleEvaluation::Evaluate(const ObjectRef& trigger, const Value& object) {
  if (!task_.without_request.empty()) PC_TRY(FindLikelyObjects(trigger, object));
  if (!task_.predecessors.empty()) {
    PC_TRY(ChoosePredecessor(object));
    // No predecessor's request fits, so only generateExisting can still make the rule apply.
    if (!Has(kExisting) || !out_.is_done()) return false;
    out_.matched = is_excepted_ = false;
  }
  if (const std::string& recorded = task_.request.empty() ? task_.state.request : task_.request;
      !recorded.empty()) {
    only_adopts_ = only_adopts_ || (task_.request.empty() && task_.is_request_inherited);
    PC_ASSIGN(request_, ChooseRequest(recorded, object));
    out_.is_update = !task_.request.empty() && IsUpdateOfObject(request_);
    if (task_.request.empty() && !request_.object.is_null()) {
      match::AdmissionRequest current = request_;
      current.object = object;
      PC_ASSIGN(const bool is_selected, Selects(current));
      if (!is_selected) return true;
    }
    if (request_.object.is_null() && request_.operation != Operation::kDelete)
      request_.object = object;
    PC_TRY(task_.request.empty() ? EvaluateEarlierRequest() : EvaluateRequest());
    return true;
  }
  const bool has_downstreams = !downstreams().empty();
  if ((rule_.reads_requester || rule_.reads_old_object) && (has_downstreams || !Has(kExisting)))
    return false;
  const bool as_created = task_.HasEvidence() || Has(kCreated | kExisting | kOnceCreated);
  const bool as_updated = task_.HasEvidence() || Has(kUpdated | kOnceUpdated);
  const auto evaluate = [&](bool creates, bool updates) -> base::Result<void> {
    for (const Operation operation : {Operation::kCreate, Operation::kUpdate}) {
      if (out_.matched || !(operation == Operation::kCreate ? creates : updates)) continue;
      request_ = RequestFor(*trigger.resource, object, operation);
      PC_TRY(EvaluateRequest());
    }
    return {};
  };
  PC_TRY(evaluate(as_created, as_updated));
  // If the rule has not matched, also try the operations that are not known to have happened. Such
  // a run creates no object, but it may show that existing objects belong to this trigger.
  const bool may_inherit = !as_created && (Has(kInherits) || !task_.state.contested.empty());
  if (!out_.matched && (has_downstreams || may_inherit || (!as_created && !as_updated))) {
    only_adopts_ = true;
    PC_TRY(evaluate(!as_created, !as_updated));
  }
  // Without a match, the result may be unknown: the rule's objects may come from a request that no
  // stored object stands for.
  return out_.matched || (!rule_.MatchesEvents() && (rule_.on_create || !out_.findings.empty()));
}

base::Result<bool> RuleEvaluation::Selects(const match::AdmissionRequest& request) {
  PC_TRY(RunEngine(request, {.rule = rule_.name, .match_only = true}));
  return std::ranges::any_of(answer_.rows,
                             [this](const auto& row) { return rule_.Owns(row.rule); });
}

base::Result<void> RuleEvaluation::RunEngine(const match::AdmissionRequest& request,
                                             const policy::Reconciling& reconciling) {
  engine::Options options;
  options.purpose = rule_.mutates_trigger ? policy::Purpose::kReport : policy::Purpose::kBackground;
  if (rule_.mutates_trigger) options.part = engine::Part::kMutation;
  options.reinvoke = false;
  options.reconciling = &reconciling;
  options.only = [this](const policy::PolicyInfo& info) { return &info == rule_.policy->info; };
  PC_ASSIGN(answer_, evaluator_.Evaluate(request, options));
  if (const auto& error = pages_.error(); error && IsTransient(*error)) return *error;
  return {};
}

base::Result<void> RuleEvaluation::EvaluateRequest() {
  PC_TRY(RunEngine(request_,
                   {.rule = rule_.name,
                    .targets = rule_.generates || rule_.has_random_context ? nullptr : &pages_}));
  // A report cannot hold every target, so it gets the first page that has a result.
  const bool is_reported = !out_.matched;
  if (is_reported) out_.findings.clear();
  out_.trigger = Subject::Of(TriggerObject());
  for (const policy::ResultRow& row : answer_.rows) {
    if (!rule_.Owns(row.rule)) continue;
    if (is_reported) out_.findings.push_back(Finding::Of(*rule_.policy, row, evaluator_.secrets()));
    is_excepted_ = is_excepted_ || !row.exceptions.empty();
    if (!row.exceptions.empty()) out_.exception = row.exceptions.front();
    out_.matched = out_.matched || row.outcome != Outcome::kSkip;
    if (row.outcome == Outcome::kError || row.outcome == Outcome::kFail || row.ignored_error)
      NoteFailure({base::ErrorCode::kInvalid, Masked(std::string(row.message))});
  }
  return {};
}

base::Result<void> RuleEvaluation::EvaluateEarlierRequest() {
  PC_TRY(EvaluateRequest());
  if (out_.matched || is_excepted_ || !IsUpdateOfObject(request_) || !rule_.on_create ||
      rule_.reads_old_object)
    return {};
  request_.operation = Operation::kCreate;
  request_.old_object = {};
  return EvaluateRequest();
}

void RuleEvaluation::Written(const Value& object) {
  out_.has_written = true;
  out_.written.push_back(Subject::Of(object));
}

}  // namespace portcullis::background
