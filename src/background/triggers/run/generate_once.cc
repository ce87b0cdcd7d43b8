// Runs a generate rule for one event: a rule without `synchronize`, or a request that deletes the
// trigger or goes to a subresource. The objects are created, and then belong to their users.

#include <cstddef>
#include <vector>

#include "background/triggers/run/downstream_calls.h"
#include "background/triggers/run/evaluation.h"
#include "background/triggers/run/object_advice.h"
#include "background/triggers/run/rule_run.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Kyverno rewrites the objects of a GeneratingPolicy whenever it runs. We do so for a request if
// the policy uses server-side apply, and otherwise only while we imitate Kyverno.
bool RewritesObjects(const RuleRun& run) {
  const TriggerRule& rule = *run.task.rule;
  if (!rule.is_cel()) return false;
  return (rule.applies && run.task.IsFresh()) ||
         (run.evaluator.view().predicts_kyverno() && !rule.is_volatile && !rule.synchronizes &&
          (run.task.IsFresh() || !rule.is_unlisted));
}

base::Result<void> WriteOnce(const RuleRun& run, const RenderedObject& object, const Value& live,
                             base::Arena& arena) {
  const TriggerRule& rule = *run.task.rule;
  if (live.is_null()) {
    PC_TRY(run.Create(object.ref, object.content, rule.applies && object.drawn.empty(), arena));
    return {};
  }
  if (!RewritesObjects(run)) return {};
  const Catalog& catalog = *run.evaluator.view().catalog;
  const Owner holder = Owner::Of(live, catalog);
  const Owner own = Owner::Of(object.content, catalog);
  const bool applies = rule.applies && run.task.IsFresh();
  if (holder.rule != rule.id)
    return applies ? NameIsTaken(object.ref, rule, own.trigger_uid) : base::Result<void>();
  if (holder != own && !applies) return {};
  PC_ASSIGN(const Synchronized result,
            Synchronize(run.writer, object.ref, live,
                        WithFieldsOf(object.content, object.drawn, live, arena),
                        {.applies = rule.applies,
                         .is_resync = !run.task.IsFresh(),
                         .reason = "its trigger or rule has changed"},
                        arena));
  if (result.has_differed) run.out.written.push_back(Subject::Of(live));
  return {};
}

}  // namespace

base::Result<void> GenerateOnce(const RuleRun& run) {
  const TriggerRule& rule = *run.task.rule;
  ClusterClient& client = run.writer.client;
  if (IsTerminating(run.object)) return {};
  base::Arena arena;
  PC_ASSIGN(const std::vector<match::AdmissionRequest> requests, run.Requests(arena));
  const match::AdmissionRequest* request = nullptr;
  RenderOptions options;
  const auto render = [&] { return Render(client, run.evaluator, rule, *request, options, arena); };
  RandomValues random_values(
      [&]() -> base::Result<RandomValues::Objects> {
        PC_ASSIGN(Rendering again, render());
        return std::move(again.objects);
      },
      arena);
  options.texts = &random_values;
  Rendering rendering;
  for (auto one = requests.begin(); one != requests.end() && !rendering.may_apply(); ++one) {
    request = &*one;
    PC_ASSIGN(rendering, render());
  }
  if (request == nullptr) return {};
  if (rendering.result == Rendering::Result::kConditionsFailed) {
    PC_ASSIGN(const AbsentField absent, FindAbsentField(client, run.evaluator, rule, *request, {}));
    if (absent != AbsentField::kNone) return {};
  }
  run.out.trigger = Subject::Of(request->object.is_null() ? request->old_object : request->object);
  run.out.matched = rendering.may_apply() && rendering.result != Rendering::Result::kExcepted;
  run.out.findings = rendering.findings;
  run.out.error = rendering.error;

  std::vector<RenderedObject>& objects = rendering.objects;
  std::vector<Value> lives;
  std::vector<Value> own;
  for (const RenderedObject& object : objects) {
    const base::Result<Value> live = client.Get(object.ref.Path(), arena);
    if (!live.ok() && IsTransient(live.error())) return live.error();
    if (!live.ok()) run.out.NoteFailure(live.error());
    lives.push_back(live.value_or(Value::Bool(false)));
    const bool is_own =
        live.ok() && Owner::Of(*live, *run.evaluator.view().catalog).rule == rule.id;
    own.push_back(is_own ? *live : Value());
  }
  // An earlier attempt may have created some of the objects that share a random value.
  if (objects.size() > 1 || RewritesObjects(run)) {
    run.evaluator.PinLookups();
    const std::vector<RenderedObject> first = objects;
    if (!random_values.Locate(objects, {}).ok() || !random_values.ReadBack(objects, own).ok())
      objects = first;
  }
  for (std::size_t i = 0; i < objects.size(); ++i) {
    if (lives[i].is_bool() || (run.out.is_repeated() && !objects[i].drawn.empty())) continue;
    const base::Result<void> written = WriteOnce(run, objects[i], lives[i], arena);
    if (!written.ok()) run.out.NoteFailure(written.error());
  }
  return {};
}

}  // namespace portcullis::background
