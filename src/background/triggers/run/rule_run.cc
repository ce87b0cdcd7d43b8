#include "background/triggers/run/rule_run.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "background/triggers/journal/stored_request.h"
#include "background/triggers/run/downstream_calls.h"
#include "base/shorten.h"
#include "engine/review.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::background {

using doc::Value;

bool FollowsStoredTrigger(const TriggerRule& rule, const std::string& request) {
  return rule.FollowsStoredTriggers() && (request.empty() || WritesWholeObject(request));
}

base::Result<std::vector<match::AdmissionRequest>> RuleRun::Requests(base::Arena& arena) const {
  std::vector<match::AdmissionRequest> requests;
  if (!task.request.empty()) {
    PC_ASSIGN(const Value parsed, json::Parse(task.request, arena));
    PC_ASSIGN(requests.emplace_back(), engine::ReadRequest(parsed));
    return requests;
  }
  if (object.is_null() || (task.rule->needs_request() && !task.Has(kExisting))) return requests;
  PC_ASSIGN(const bool is_exempt, evaluator.IsExempt(RequestFor(*trigger.resource, object)));
  if (is_exempt) return requests;
  if (task.Has(kCreated | kExisting)) requests.push_back(RequestFor(*trigger.resource, object));
  if (task.Has(kUpdated))
    requests.push_back(RequestFor(*trigger.resource, object, match::Operation::kUpdate));
  return requests;
}

base::Result<Value> RuleRun::Create(const ObjectRef& ref, const Value& content, bool applies,
                                    base::Arena& arena) const {
  const Value sent =
      task.rule->synchronizes ? WithDigestUnlessPlanned(writer, content, arena) : content;
  base::Result<Value> created = writer.Create(ref, sent, {.applies = applies}, arena);
  if (created.ok()) out.written.push_back(Subject::Of(*created));
  if (created.ok() || IsTransient(created.error()) || ref.ns.empty()) return created;
  // A namespace that is missing counts as gone only if it contained the trigger. Any other may be
  // created in a moment.
  const bool has_trigger =
      ref.ns == (trigger.resource->name() == "namespaces" ? trigger.name : trigger.ns);
  const base::Result<Value> ns =
      writer.client.Get("/api/v1/namespaces/" + go::PathEscape(ref.ns), arena);
  if (!ns.ok() || !(ns->is_null() ? has_trigger : IsTerminating(*ns))) return created;
  if (has_trigger || !task.IsFresh()) return Value();
  return created;
}

RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const Value& object) {
  const TriggerRule& rule = *task.rule;
  writer.tenant = rule.policy->info->ns;
  Evaluator evaluator(writer.client, view, Evaluator::Use::kWrite);
  RuleOutcome out;
  const RuleRun run{writer, evaluator, task, trigger, object, out};
  const base::Result<void> ended = FollowsStoredTrigger(rule, task.request) ? Apply(run)
                                   : rule.generates                         ? GenerateOnce(run)
                                                                            : MutateExisting(run);
  if (!ended.ok()) out.error = ended.error();
  if (out.is_repeated()) out.findings.clear();
  if (!out.error) return out;
  out.error->message = base::Shortened(evaluator.secrets().Masked(out.error->message), 4096);
  out.findings.resize(std::min<std::size_t>(out.findings.size(), 1));
  for (Finding& finding : out.findings) {
    finding.outcome = policy::Outcome::kError;
    finding.message = out.error->message;
    std::erase_if(finding.properties, [](const auto& item) { return item.first != "process"; });
  }
  return out;
}

}  // namespace portcullis::background
