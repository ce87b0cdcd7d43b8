#include "pipeline/session/rollout.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "apiserver/complete.h"
#include "apiserver/plugins.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "engine/manifest.h"
#include "engine/validate_object.h"
#include "go/time.h"
#include "lookup/outages.h"
#include "model/policy.h"
#include "pipeline/cluster/workloads.h"
#include "pipeline/session/missing_inputs.h"
#include "pipeline/session/validation_results.h"
#include "policy/common/status.h"
#include "report/created_kind.h"
#include "report/findings.h"
#include "validation/deployment_rules.h"
#include "validation/resource_bounds.h"
#include "webhooks/needs.h"
#include "world/object_checks.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;
using policy::Outcome;
using policy::ResultRow;

// Returns true if the policy is evaluated for a workload's Pod or Job. If the run only warns
// (`is_advice`), it skips the policies of --pss, which have no file, because they have already
// checked the template.
bool JudgesRollouts(const policy::PolicyInfo& policy, bool is_advice) {
  return !policy.background_only && !(is_advice && policy.span.file.empty());
}

bool CanDenyOrMutate(const policy::PolicyKind& kind, const Value& spec) {
  if (!kind.has_rules) return kind.verb != policy::Verb::kValidate || !webhooks::NeverDenies(spec);
  const model::Policy decoded = model::DecodePolicy(spec);
  return std::ranges::any_of(decoded.rules, [&](const model::Rule& rule) {
    return rule.type == model::RuleType::kValidate ? decoded.settings.MayEnforce(rule.actions)
                                                   : !rule.runs_later();
  });
}

// Applies the variables that a Values file gives for a workload to its Pod too. The exception is
// `request`, because the Pod has its own request.
class ValuesOfWorkload final : public provider::VariableValues {
 public:
  ValuesOfWorkload(const provider::VariableValues* given, std::string_view workload)
      : given_(given), workload_(workload) {}

  std::optional<Value> Give(const Asker& asker, std::string_view name, const Value& otherwise,
                            base::Arena& arena) const override {
    if (name == "request") return std::nullopt;
    Asker renamed = asker;
    renamed.resource = workload_;
    return given_->Give(renamed, name, otherwise, arena);
  }
  bool ReplacesCalls() const override { return given_->ReplacesCalls(); }

 private:
  const provider::VariableValues* given_;
  std::string_view workload_;
};

// Returns a failed result for a rejection by the API server itself, not by a policy.
ResultRow RejectionByServer(std::string_view message, std::string_view path = {}) {
  ResultRow row;
  row.policy = &ValidationPolicy();
  row.outcome = Outcome::kFail;
  row.action = "Deny";
  row.message = message;
  row.path = path;
  return row;
}

// Returns the rows that explain why `answer` denies its request. `was_denied` stays true if a
// denial was lifted because an outage is ignored. In that case the remaining rows decide.
std::vector<ResultRow> RejectionsIn(const engine::Answer& answer, bool was_denied,
                                    engine::Part part) {
  std::vector<ResultRow> out;
  if (!was_denied) return out;
  for (const ResultRow& row : answer.rows) {
    const bool is_tolerated = row.outcome == Outcome::kError && row.policy->fails_open;
    if (report::IsFinding(row.outcome) && policy::Refuses(row.action) && !is_tolerated)
      out.push_back(row);
  }
  if (out.empty() && answer.allowed) return out;
  // A mutation that fails denies the request whatever its action is, and so do some errors.
  for (const ResultRow& row : answer.rows.first(out.empty() ? answer.rows.size() : 0)) {
    if (row.outcome == Outcome::kError ||
        (part == engine::Part::kMutation && report::IsFinding(row.outcome)))
      out.push_back(row);
  }
  if (out.empty()) out.push_back(RejectionByServer(answer.status.message));
  for (ResultRow& row : out) {
    // An unscored policy only warns.
    if (row.outcome == Outcome::kWarn) row.outcome = Outcome::kFail;
    if (row.action.empty() || !policy::Refuses(row.action)) row.action = "Deny";
  }
  return out;
}

// Returns the path in the manifest that a field of `created` comes from, or an empty string for a
// list item that Kubernetes or a mutation added. Added items can shift the other items, so items
// are matched by name.
std::string PathInManifest(std::string_view path, Value created, const Value& manifest) {
  const doc::Path steps = doc::ParsePath(path).value_or({});
  if (steps.empty()) return {};
  doc::Path out = TemplatePathOf(manifest, created.StringAt("kind"));
  for (doc::PathStep step : steps) {
    created = doc::ValueAt(created, {&step, 1});
    if (step.is_index()) {
      const Value list = doc::ValueAt(manifest, out);
      const std::span<const Value> items =
          list.is_list() ? list.as_list() : std::span<const Value>();
      const auto is_same = [&](const Value& item) {
        return item.StringAt("name") == created.StringAt("name");
      };
      const auto index = static_cast<std::size_t>(step.index);
      if (!created.StringAt("name").empty() && (index >= items.size() || !is_same(items[index])))
        step.index = std::ranges::find_if(items, is_same) - items.begin();
      if (step.index >= std::ssize(items)) return {};
    }
    out.push_back(std::move(step));
  }
  return doc::RenderPath(out);
}

// Evaluates one create request of a controller. All constructor arguments are borrowed.
class CreationRun {
 public:
  CreationRun(const engine::Snapshot& snapshot, const match::AdmissionRequest& request,
              const Value& owner, const RolloutOptions& options, base::Arena& arena)
      : snapshot_(snapshot), request_(request), owner_(owner), options_(options), arena_(arena) {}

  // Returns nullopt if the result of the mutations is unknown because an input is missing.
  std::optional<Creation> Run() {
    const Value sent = request_.object;
    if (options_.is_advice) {
      // Most Pods are admitted, so first try a quick evaluation that produces no rows.
      const engine::Answer quick = engine::Evaluate(snapshot_, request_, options_.engine, arena_);
      out_.object = quick.object;
      if (quick.allowed) AddServerChecks(quick.mutated);
      if (quick.allowed && out_.rejections.empty()) return std::move(out_);
      out_ = {};
    }
    // Evaluate mutation and validation separately, as for a report. That lists every policy that
    // rejects the object, and runs no generate rule.
    if (!Evaluate(engine::Part::kMutation)) return std::nullopt;
    if (!options_.is_advice && request_.kind.kind == "Pod") AddPluginRefusals();
    request_.object = out_.object;
    AddServerChecks(!doc::DataEqual(sent, out_.object));
    Evaluate(engine::Part::kValidation);
    return std::move(out_);
  }

 private:
  // Returns false if the run only warns (`is_advice`) and a policy needed an object that is
  // missing.
  bool Evaluate(engine::Part part) {
    engine::Options options = options_.engine;
    options.purpose = policy::Purpose::kReport;
    options.part = part;
    options.rows = options.places = true;
    options.reinvokes_for_plugins = !options_.is_advice && request_.kind.kind == "Pod";
    lookup::OutageWatch outages(options_.runner);
    options.limits.timer = outages.timer();
    std::optional<MissingInputs> missing;
    if (options_.is_advice) missing.emplace(options);
    engine::Answer answer = engine::Evaluate(snapshot_, request_, options, arena_);
    const bool was_denied = !answer.allowed;
    outages.MarkIgnored(answer, arena_);
    out_.has_outage = out_.has_outage ||
                      std::ranges::any_of(outages.unanswered(), &lookup::Unanswered::is_remote);
    out_.object = answer.object;
    for (const ResultRow& row : RejectionsIn(answer, was_denied, part)) {
      if (!missing || !missing->Affects(row)) out_.rejections.push_back(row);
    }
    if (missing) return !missing->AnyLacksObject(answer.rows);
    for (const ResultRow& row : answer.rows) {
      out_.rows.push_back(row);
      if (part != engine::Part::kValidation) continue;
      const auto is_same_check = [&row](const ResultRow& other) {
        return other.policy == row.policy && other.rule == row.rule && other.binding == row.binding;
      };
      if (!report::IsFinding(row.outcome) ||
          (!policy::Refuses(row.action) && std::ranges::none_of(out_.rejections, is_same_check)))
        out_.others.push_back(row);
    }
    return true;
  }

  void AddPluginRefusals() {
    for (const validation::FieldError& error : PluginRefusals(
             snapshot_, request_, out_.object, options_.engine.providers->params, arena_)) {
      // Avoid duplicates. The engine already reports a plugin's rejection after a mutation, unless
      // a policy rejects the Pod too.
      const std::string message = error.ToString();
      if (std::ranges::count(out_.rejections, message, &ResultRow::message) == 0)
        out_.rejections.push_back(RejectionByServer(arena_.CopyString(message), error.source));
    }
  }

  // Returns `errors` without the errors that validating the owner already finds in its template.
  std::vector<validation::FieldError> BeyondTemplate(
      std::span<const validation::FieldError> errors) const {
    std::vector<validation::FieldError> out(errors.begin(), errors.end());
    if (out.empty()) return out;
    const auto request = engine::BuildRequest(owner_, {}, {}, *snapshot_.types, arena_);
    if (!request.ok()) return out;
    for (const validation::FieldError& known :
         engine::ValidateObject(*request, /*completed=*/false, *snapshot_.types, arena_).errors) {
      std::erase_if(out, [&](const validation::FieldError& error) {
        return error.message == known.message &&
               PathInManifest(error.source, out_.object, owner_) == known.source;
      });
    }
    return out;
  }

  void AddServerChecks(bool is_mutated) {
    const auto add = [&](std::span<const validation::FieldError> errors) {
      for (const validation::FieldError& error : errors) {
        out_.rejections.push_back(RejectionByServer(
            arena_.Join({is_mutated ? "after mutation: " : "", error.ToString()}), error.source));
      }
    };
    const bool is_pod = request_.kind.kind == "Pod";
    // A run that only warns validates only where errors are likely: after a mutation, and for a Pod
    // with a name. A StatefulSet names its Pods, and copies the name into labels and the hostname,
    // where it can be too long.
    if (options_.validates &&
        (!options_.is_advice || is_mutated || (is_pod && !request_.name.empty()))) {
      const std::string undecodable =
          is_mutated ? world::CheckChangedObject(out_.object, *snapshot_.types).refusal : "";
      if (!undecodable.empty()) {
        out_.rejections.push_back(
            RejectionByServer(arena_.Join({"after mutation: ", undecodable})));
        return;
      }
      match::AdmissionRequest request = request_;
      request.object = out_.object;
      request.object = apiserver::CompleteForValidation(request, *snapshot_.types, arena_,
                                                        *options_.engine.server);
      const validation::Result result =
          engine::ValidateObject(request, /*completed=*/!is_mutated, *snapshot_.types, arena_);
      add(BeyondTemplate(result.errors));
    }
    if (!options_.checks_pod_security || !is_pod) return;
    const Value ns = options_.engine.providers->namespaces->Find(request_.ns).object;
    if (!ns.is_map()) return;
    validation::Context found(out_.object, {}, arena_);
    validation::CheckPodSecurity(validation::Node(found), ns);
    add(found.errors);
  }

  const engine::Snapshot& snapshot_;
  match::AdmissionRequest request_;
  Value owner_;  // the object whose template the request comes from
  const RolloutOptions& options_;
  base::Arena& arena_;
  Creation out_;
};

}  // namespace

std::unordered_set<const policy::PolicyInfo*> PoliciesThatDecideRollouts(
    const engine::Snapshot& snapshot, const world::PolicySources& sources) {
  base::Arena arena;
  match::AdmissionRequest pod;
  pod.operation = match::Operation::kCreate;
  pod.request_kind = pod.kind = {"", "v1", "Pod"};
  pod.request_resource = pod.resource = {"", "v1", "pods"};
  match::AdmissionRequest job = pod;
  job.request_kind = job.kind = {"batch", "v1", "Job"};
  job.request_resource = job.resource = {"batch", "v1", "jobs"};
  std::unordered_set<const policy::PolicyInfo*> out;
  for (const engine::PolicySet::Member& family : snapshot.policies->families()) {
    base::ArenaVector<std::uint32_t> found{base::ArenaAllocator<std::uint32_t>(arena)};
    family.index.Find(pod, found);
    family.index.Find(job, found);
    for (const std::uint32_t number : found) {
      const policy::PolicyInfo& info = family.set->info(number);
      if (!JudgesRollouts(info, /*is_advice=*/true) || info.type == nullptr || out.contains(&info))
        continue;
      const world::PolicySource* source = sources.FindPolicy(info);
      if (source == nullptr ||
          CanDenyOrMutate(*info.type, doc::MapAt(source->document.root, "spec")))
        out.insert(&info);
    }
  }
  return out;
}

std::vector<validation::FieldError> PluginRefusals(const engine::Snapshot& snapshot,
                                                   match::AdmissionRequest request,
                                                   const Value& mutated,
                                                   const provider::Params* objects,
                                                   base::Arena& arena) {
  std::vector<validation::FieldError> errors;
  for (const Value& pod : {request.object, mutated}) {
    request.object = pod;
    const std::string refusal =
        apiserver::RunMutatingPlugins(request, {objects, snapshot.complete}, arena).refusal;
    if (refusal.empty()) continue;
    const std::string_view message = policy::ForbiddenStatus(request, refusal, arena).message;
    errors.push_back({validation::Reason::kForbidden, {}, message, "spec"});
    break;
  }
  if (request.operation != match::Operation::kCreate || objects == nullptr) return errors;
  request.object = mutated;
  // The API server fills in Pod-level resource requests only after the mutations.
  const Value pod = apiserver::CompleteForValidation(request, *snapshot.types, arena,
                                                     apiserver::OfflineFacts(request, {}, arena));
  for (const Value& range : objects->List("v1", "LimitRange", request.ns))
    validation::CheckLimitRange(pod, range, arena, errors);
  for (const Value& quota : objects->List("v1", "ResourceQuota", request.ns))
    validation::CheckQuota(pod, quota, arena, errors);
  return errors;
}

void FollowRollout(const engine::Snapshot& snapshot, const Value& workload,
                   const RolloutOptions& options, base::Arena& arena,
                   const std::function<void(const Creation&)>& take) {
  std::optional<Replacement> next = FirstObjectOf(workload, arena);
  if (!next) return;
  provider::Providers providers = *options.engine.providers;
  const ValuesOfWorkload values(providers.variables,
                                doc::MapAt(workload, "metadata").StringAt("name"));
  if (providers.variables != nullptr) providers.variables = &values;
  const std::string_view now =
      arena.CopyString(go::FormatRfc3339({providers.clock->NowNanoseconds() / 1'000'000'000, 0}));
  apiserver::ServerFacts server;
  RolloutOptions own = options;
  own.engine.providers = &providers;
  own.engine.server = &server;
  own.engine.only = [&options](const policy::PolicyInfo& policy) {
    return JudgesRollouts(policy, options.is_advice) &&
           (!options.engine.only || options.engine.only(policy));
  };
  for (Value owner = workload; next;) {
    engine::ManifestOptions sender;
    sender.facts.user_info = next->user_info;
    sender.providers = &providers;
    const auto request = engine::RequestOf(snapshot, next->object, {}, arena, sender);
    if (!request.ok()) return;
    server = apiserver::OfflineFacts(*request, now, arena);
    server.manager = "kube-controller-manager";
    server.generated_suffix = kDrawnSuffix;
    const std::optional<Creation> creation =
        CreationRun(snapshot, *request, owner, own, arena).Run();
    if (!creation) return;
    take(*creation);
    if (options.is_advice && !creation->rejections.empty()) return;
    // The Pod of a CronJob comes from its Job as the policies have mutated it.
    owner = creation->object;
    next = NextObjectOf(owner, arena);
  }
}

ResultRow AsRowOfWorkload(ResultRow row, const Value& created, const Value& manifest,
                          base::Arena& arena) {
  const std::string_view kind = created.StringAt("kind");
  policy::TextPairs properties(row.properties.begin(), row.properties.end(),
                               base::ArenaAllocator<policy::TextPair>(arena));
  properties.emplace_back(report::kCreatedKindProperty, kind);
  row.properties = properties;
  row.object = {};
  if (!report::IsFinding(row.outcome)) return row;
  if (row.coarse_path)
    row.coarse_path = arena.CopyString(PathInManifest(*row.coarse_path, created, manifest));
  row.path = arena.CopyString(PathInManifest(row.path, created, manifest));
  if (row.path.empty() || row.policy == &ValidationPolicy()) {
    row.coarse_path = row.stable_path();
    row.path = arena.CopyString(doc::RenderPath(TemplatePathOf(manifest, kind)));
    row.value = "{...}";
    row.expected = row.expression = {};  // a suggested fix would name the wrong field
  }
  return row;
}

base::Error RejectedPodsWarning(const input::Document& workload, std::string_view name,
                                std::span<const ResultRow> rejections) {
  std::vector<std::string> causes;
  for (const ResultRow& row : rejections) {
    std::string cause = row.policy == &ValidationPolicy() ? "the API server" : row.policy->name;
    if (std::ranges::count(causes, cause) == 0) causes.push_back(std::move(cause));
  }
  const std::string kind(report::CreatedKindOf(rejections.front()));
  base::Error warning(
      base::ErrorCode::kForbidden,
      "the " + kind + "s of " + std::string(name) + " would be rejected by " + base::Join(causes));
  warning.span = workload.Locate(TemplatePathOf(workload.root, kind));
  warning.hint = std::string(rejections.front().message) + " (--check-pods makes this a failure)";
  return warning;
}

}  // namespace portcullis::pipeline
