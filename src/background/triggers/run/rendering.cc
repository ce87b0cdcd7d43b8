#include "background/triggers/run/rendering.h"

#include <algorithm>
#include <set>
#include <utility>

#include "background/triggers/run/clone_sources.h"

namespace portcullis::background {
namespace {

using doc::Value;
using policy::Outcome;

// Gives one evaluation the lookups, random values and clock of RenderOptions.
class RenderInputs final : public Evaluator::Interceptor {
 public:
  RenderInputs(ObservedLookups& lookups, const RenderOptions& options)
      : lookups_(lookups), options_(options), clock_(options.time * 1'000'000'000) {}

  void Begin(provider::Providers& providers) override {
    lookups_.Intercept(providers);
    if (options_.time != 0) providers.clock = &clock_;
    functions::RandomTexts::current = options_.texts;
    if (options_.texts != nullptr) options_.texts->Restart();
  }
  void End() override { functions::RandomTexts::current = nullptr; }

 private:
  ObservedLookups& lookups_;
  const RenderOptions& options_;
  const provider::FixedClock clock_;
};

// Returns true if the row's place in the policy is the rule's `generate`, or a part of that.
bool IsAboutGeneration(const policy::ResultRow& row) {
  const doc::Path path = doc::ParsePath(row.policy_path).value_or({});
  return std::ranges::count(path, doc::PathStep("generate")) != 0;
}

Rendering::Result ResultOfRow(const policy::ResultRow& row) {
  using enum Rendering::Result;
  if (row.outcome == Outcome::kError || row.outcome == Outcome::kFail || row.ignored_error)
    return IsAboutGeneration(row) ? kFailed : kConditionsFailed;
  if (row.outcome != Outcome::kSkip) return kPassed;
  return row.exceptions.empty() ? kSkipped : kExcepted;
}

bool HasFailedCall(const lookup::Memo& memo) {
  return std::ranges::any_of(memo.fetches, [](const auto& item) {
    const int status = item.second->response.status;
    return !item.second->target.empty() && status >= 400 && status != 404;
  });
}

// Returns the object as it would be written, or nullopt if it is the source of its own rule.
base::Result<std::optional<RenderedObject>> Prepare(ClusterClient& client, const Catalog& catalog,
                                                    const TriggerRule& rule, const Value& trigger,
                                                    const std::vector<ObservedLookups::Read>& reads,
                                                    Value object, base::Arena& arena) {
  PC_ASSIGN(const ResourcePtr resource,
            client.ResourceOf(object.StringAt("apiVersion"), object.StringAt("kind")));
  RenderedObject out{ObjectRef::Of(resource, object), {}};
  if (!out.ref.is_valid())
    return base::Error(
        base::ErrorCode::kInvalid,
        "cannot generate " + out.ref.Describe() + ": the name or namespace is missing or invalid");
  if (IsOwnSource(catalog, rule, reads, out.ref, object)) return std::optional<RenderedObject>();
  const Value source = SourceOf(catalog, rule, reads, out.ref, object);
  if (rule.is_cel())
    object = WithGenerateLabels(object, *rule.policy->info, trigger, source, arena);
  object = Storable(*resource, object, arena);
  for (const std::string_view key : {kOverwriteAnnotation, kRandomKeysAnnotation}) {
    if (!AnnotationOf(object, key).is_null()) object = WithAnnotation(object, key, {}, arena);
  }
  if (const Value tracking = AnnotationOf(source, kTrackingAnnotation);
      !tracking.is_null() && doc::DataEqual(tracking, AnnotationOf(object, kTrackingAnnotation))) {
    out.tracking = doc::DeepCopy(arena, tracking);
    object = WithAnnotation(object, kTrackingAnnotation, {}, arena);
  }
  out.content = doc::DeepCopy(arena, object);
  return std::optional(std::move(out));
}

}  // namespace

base::Result<engine::Answer> EvaluateRule(Evaluator& evaluator, const TriggerRule& rule,
                                          const match::AdmissionRequest& request,
                                          policy::Reconciling reconciling,
                                          Evaluator::Interceptor* interceptor) {
  // Unknown roles must not pass for none.
  if (const auto& cache = evaluator.view().cache; rule.reads_roles && cache != nullptr &&
                                                  !cache->roles_problem.empty() &&
                                                  !request.user_info.StringAt("username").empty())
    return Transient("the requester's roles are unknown: " + cache->roles_problem);
  reconciling.rule = rule.name;
  engine::Options options;
  options.purpose = rule.mutates_trigger ? policy::Purpose::kReport : policy::Purpose::kBackground;
  if (rule.mutates_trigger) options.part = engine::Part::kMutation;
  options.reinvoke = false;
  options.reconciling = &reconciling;
  options.only = [&rule](const policy::PolicyInfo& info) { return &info == rule.policy->info; };
  return evaluator.Evaluate(request, options, interceptor);
}

base::Result<Rendering> Render(ClusterClient& client, Evaluator& evaluator, const TriggerRule& rule,
                               const match::AdmissionRequest& request, const RenderOptions& options,
                               base::Arena& arena) {
  const Catalog& catalog = *evaluator.view().catalog;
  const std::shared_ptr<const ApiResources> served = client.resources();
  ObservedLookups lookups(catalog, *served, rule, request.ns, options.hidden);
  RenderInputs inputs(lookups, options);
  const base::Result<engine::Answer> answer =
      EvaluateRule(evaluator, rule, request, {.match_only = options.only_matches}, &inputs);
  if (!answer.ok() && IsTransient(answer.error())) return answer.error();
  Rendering out{.lookups = lookups.Result(client.NowSeconds())};
  out.lookups.has_failed = out.lookups.has_failed || HasFailedCall(evaluator.memo());
  if (!answer.ok()) {
    out.result = Rendering::Result::kFailed;
    out.error = answer.error();
    return out;
  }
  for (const policy::ResultRow& row : answer->rows) {
    if (!rule.Owns(row.rule)) continue;
    out.findings.push_back(Finding::Of(*rule.policy, row, evaluator.secrets()));
    const Rendering::Result result = ResultOfRow(row);
    const bool is_failure =
        result == Rendering::Result::kFailed || result == Rendering::Result::kConditionsFailed;
    if (out.error) continue;
    out.result = is_failure ? result : std::max(out.result, result);
    if (is_failure)
      out.error = {base::ErrorCode::kInvalid, evaluator.secrets().Masked(std::string(row.message))};
  }
  const Value trigger = request.object.is_null() ? request.old_object : request.object;
  std::set<std::string> keys;
  for (const policy::ProducedObject& produced : answer->produced) {
    if (!rule.Owns(produced.rule)) continue;
    base::Result<std::optional<RenderedObject>> object =
        Prepare(client, catalog, rule, trigger, lookups.reads(), produced.object, arena);
    if (!object.ok() && IsTransient(object.error())) return object.error();
    if (!object.ok()) {
      out.unwritable_kinds.emplace_back(produced.object.StringAt("kind"));
      if (!out.error) out.error = object.error();
    } else if (*object && keys.insert((*object)->ref.Key()).second) {
      out.objects.push_back(std::move(**object));
    }
  }
  return out;
}

}  // namespace portcullis::background
