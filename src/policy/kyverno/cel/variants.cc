#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "autogen/generate.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/load.h"

namespace portcullis::policy::kyverno {
namespace {

std::string Title(const PolicyCommon& policy) { return policy.info.kind + " " + policy.info.name; }

// A variant has the same answer to a request as its policy: only what it looks at differs.
std::unique_ptr<PolicyCommon> CompileVariant(const KindLoader& loader, const doc::Value& object,
                                             const autogen::Variant& variant, base::Arena& arena) {
  FieldErrors errors;
  std::unique_ptr<PolicyCommon> out =
      loader.Load(doc::WithEntry(arena, object, "spec", variant.spec), arena, errors);
  out->variant = variant.key;
  out->group = variant.group;
  out->generated = {
      .group = variant.group,
      .effect = loader.verb() == Verb::kMutate ? autogen::MutationEffectOf(variant)
                                               : autogen::GeneratedRule::Effect::kChecks,
      .covers_deployments =
          std::ranges::count(variant.targets, "Deployment", &autogen::Target::kind) != 0,
      .is_beside_debugging = variant.is_beside_debugging};
  out->move_patch_paths = variant.move_patch_paths;
  if (!errors.empty()) {
    const base::Error& first = errors.list().front();
    out->compile_error = first.path + ": " + first.message;
  }
  return out;
}

void LoadSparing(const KindLoader& loader, const doc::Value& object, PolicyCommon& policy) {
  using Generated = autogen::GeneratedRule::Effect;
  const bool mutates = loader.verb() == Verb::kMutate;
  policy.spares_controllers =
      autogen::SparesControllers(object) &&
      (mutates || loader.verb() == Verb::kValidate || loader.verb() == Verb::kVerifyImages);
  const bool has_targets = static_cast<bool>(model::CelSpec::Of(object).targets());
  match::AdmissionRequest deployment;
  deployment.resource = {"apps", "v1", "deployments"};
  deployment.ns = "default";
  deployment.operation = match::Operation::kCreate;
  policy.generated = {
      .effect = !mutates      ? Generated::kChecks
                : has_targets ? Generated::kTriggers
                              : Generated::kMutates,
      .covers_deployments = std::ranges::any_of(policy.constraints.rules, [&](const auto& rule) {
        return rule.MatchesResource(deployment, deployment.resource);
      })};
}

MovedForm MoveException(const PolicyException& exception, autogen::Group group) {
  const auto move = [group](const Form& form, autogen::Author author) {
    return RewriteForm(form, [&](std::string_view source) {
      return autogen::RewriteExpression(source, group, author);
    });
  };
  MovedForm out{move(exception.form, exception.author)};
  if (!out.moved.ok() || !exception.could_read_pod_metadata) return out;
  // What has been moved stays, so this compiles only the expressions that read labels or
  // annotations.
  const Form& current = *out.moved == nullptr ? exception.form : **out.moved;
  out.with_pod_metadata = move(current, autogen::Author::kPolicy).value_or(nullptr);
  return out;
}

}  // namespace

void AddVariants(const KindLoader& loader, const doc::Value& object, base::Arena& arena,
                 PolicyCommon& policy, std::vector<std::string>& warnings) {
  if (policy.mode != Mode::kKubernetes) return;
  LoadSparing(loader, object, policy);
  // A compiled ValidatingPolicy does not point into its document, so the variants' need not stay.
  base::Arena scratch;
  base::Arena& documents = loader.verb() == Verb::kValidate ? scratch : arena;
  autogen::Generated generated = autogen::Generate(object, documents);
  for (std::string& text : generated.warnings) warnings.push_back(std::move(text));
  for (const autogen::Refusal& refusal : generated.refusals) {
    std::string text = Title(policy) + " does not apply to " +
                       base::Join(refusal.targets, ", ", &autogen::Target::kind);
    for (const autogen::Note& note : refusal.notes) {
      if (note.outcome != autogen::Note::Outcome::kRefused) continue;
      text += ": " + note.path + ": " + note.reason;
      break;
    }
    warnings.push_back(std::move(text));
  }
  for (const autogen::Variant& variant : generated.variants) {
    // A Pod rule without operations gives variants that match nothing.
    if (!model::CelSpec(variant.spec).constraints()) continue;
    policy.variants.push_back(CompileVariant(loader, object, variant, documents));
  }
}

void AttachTo(PolicyCommon& variant, const std::shared_ptr<const PolicyException>& exception,
              base::ErrorList& notes) {
  const bool is_partial = !exception->scope.containers.empty();
  std::vector<Attached>& attached = is_partial ? variant.container_exceptions : variant.exceptions;
  // Variants for custom workloads are evaluated on Pods, of which the exception speaks as written.
  // One for containers is asked about the whole workload, where a Pod's fields are missing.
  if (!variant.group || *variant.group == autogen::Group::kExtract) {
    const Form& form = exception->form;
    if (variant.group && is_partial &&
        (form.Reads("object") || form.Reads("oldObject") || form.Reads("variables"))) {
      notes.emplace_back(base::ErrorCode::kUnsupported,
                         "PolicyException " + exception->key +
                             " reads the object, so it does not " +
                             "apply to custom workloads under policy " + variant.info.name);
      notes.back().span = exception->span;
      return;
    }
    attached.push_back({exception, nullptr});
    return;
  }
  PolicyException::MovedForms& forms = *exception->moved_forms;
  if (!forms.contains(*variant.group))
    forms.emplace(*variant.group, MoveException(*exception, *variant.group));
  const auto& [moved, with_pod_metadata] = forms.at(*variant.group);
  if (moved.ok()) {
    attached.push_back({exception, *moved, with_pod_metadata});
    return;
  }
  base::Error note = moved.error();
  note.message = "PolicyException " + exception->key + " does not apply to " +
                 (variant.group == autogen::Group::kCronJobs ? "CronJobs" : "Pod controllers") +
                 " under policy " + variant.info.name + ": " + note.message;
  note.span = exception->span;
  notes.push_back(std::move(note));
}

namespace {

using doc::Value;

constexpr std::size_t kVariantsMaxDepth = 64;

// Every container of a template has a name. It needs no image, because an operator may fill that
// in.
bool IsTemplate(const Value& value) {
  const Value* metadata = value.Find("metadata");
  if (metadata != nullptr && !metadata->is_null() && !metadata->is_map()) return false;
  const Value* spec = value.Find("spec");
  const Value* containers = spec != nullptr && spec->is_map() ? spec->Find("containers") : nullptr;
  if (containers == nullptr || !containers->is_list() || containers->size() == 0) return false;
  return std::ranges::all_of(containers->as_list(), [](const Value& container) {
    return container.is_map() && !container.StringAt("name").empty();
  });
}

// Templates in the order of their keys; nothing is looked for inside one.
void FindTemplates(const Value& value, doc::Path& path, std::vector<doc::Path>& out) {
  if (path.size() > kVariantsMaxDepth) return;
  if (value.is_list()) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      path.emplace_back(static_cast<std::int64_t>(i));
      FindTemplates(value.as_list()[i], path, out);
      path.pop_back();
    }
    return;
  }
  if (!value.is_map()) return;
  if (IsTemplate(value)) {
    out.push_back(path);
    return;
  }
  std::vector<const doc::MapEntry*> entries;
  for (const doc::MapEntry& entry : value.as_map()) {
    if (entry.key.is_string()) entries.push_back(&entry);
  }
  std::sort(entries.begin(), entries.end(),
            [](const auto* a, const auto* b) { return a->key.as_string() < b->key.as_string(); });
  for (const doc::MapEntry* entry : entries) {
    path.emplace_back(std::string(entry->key.as_string()));
    FindTemplates(entry->value, path, out);
    path.pop_back();
  }
}

// The Pod of a template: null when the object has none there.
Value PodAt(const Value& object, const doc::Path& path, const match::AdmissionRequest& request,
            base::Arena& arena) {
  const Value* found = object.is_map() ? doc::Lookup(object, path) : nullptr;
  if (found == nullptr || !found->is_map() || !IsTemplate(*found)) return {};
  doc::MapBuilder metadata(doc::MapAt(*found, "metadata"));
  // A template must not choose its name, or it could use the exception of another workload.
  const Value workload = doc::MapAt(object, "metadata");
  for (const std::string_view key : {"name", "generateName"}) {
    metadata.Remove(key);
    if (const Value* name = doc::Member(workload, key)) metadata.Set(key, *name);
  }
  if (!request.name.empty()) metadata.Set("name", Value::String(request.name));
  // Only the template of a cluster-scoped workload chooses the namespace of its Pods.
  if (!request.ns.empty()) metadata.Set("namespace", Value::String(request.ns));
  doc::MapBuilder pod;
  pod.Set("apiVersion", Value::String("v1"));
  pod.Set("kind", Value::String("Pod"));
  pod.Set("metadata", metadata.Build(arena));
  pod.Set("spec", doc::MapAt(*found, "spec"));
  return pod.Build(arena);
}

match::AdmissionRequest PodRequest(const match::AdmissionRequest& request, const Value& pod,
                                   const Value& old_pod) {
  match::AdmissionRequest out = request;
  out.kind = {"", "v1", "Pod"};
  out.resource = {"", "v1", "pods"};
  out.request_kind = out.kind;
  out.request_resource = out.resource;
  out.object = pod;
  out.old_object = old_pod;
  const Value metadata = doc::MapAt(pod.is_null() ? old_pod : pod, "metadata");
  out.name = metadata.StringAt("name");
  out.ns = metadata.StringAt("namespace");
  return out;
}

}  // namespace

bool LacksImage(const match::AdmissionRequest& request) {
  const Value spec =
      doc::MapAt(request.object.is_null() ? request.old_object : request.object, "spec");
  const auto has_none = [](const Value& container) { return container.StringAt("image").empty(); };
  return std::ranges::any_of(doc::Items(spec, "containers"), has_none) ||
         std::ranges::any_of(doc::Items(spec, "initContainers"), has_none);
}

Evaluation EvaluatePodTemplates(RequestContext& context, const PodEvaluation& evaluate,
                                bool ignores_errors) {
  const match::AdmissionRequest& request = context.request;
  const Value& object = request.object.is_null() ? request.old_object : request.object;
  std::vector<doc::Path> paths;
  if (const Value* spec = object.is_map() ? object.Find("spec") : nullptr; spec != nullptr) {
    doc::Path path = {doc::PathStep("spec")};
    FindTemplates(*spec, path, paths);
  }
  Evaluation out(context.arena);
  if (paths.empty()) {
    out.Set(Outcome::kError, "",
            {"error: extraction mode: no pod template found in ",
             match::ApiVersionString(request.kind.group, request.kind.version), "/",
             request.kind.kind});
    return out;
  }
  for (const doc::Path& path : paths) {
    const Value pod = PodAt(request.object, path, request, context.arena);
    const Value old_pod = PodAt(request.old_object, path, request, context.arena);
    match::AdmissionRequest pod_request = PodRequest(request, pod, old_pod);
    RequestContext inner(pod_request, context);
    Evaluation result = evaluate(inner);
    const bool is_partial = LacksImage(pod_request);
    // The error may be about a field that the operator fills in, and the Pods are checked later.
    if (is_partial && result.outcome == Outcome::kError && !result.is_oversized &&
        !result.is_outage && !context.IsOverBudget()) {
      result.Set(Outcome::kSkip, "",
                 {"the pod template at ", doc::RenderPath(path),
                  " has no image, so only its Pods are checked: ", result.message});
      result.has_unchecked_image = false;
    }
    if (result.outcome == Outcome::kFail || result.outcome == Outcome::kError) {
      base::Arena& arena = context.arena;
      const std::string place = doc::RenderPath(path);
      const std::string_view advice =
          is_partial && result.outcome == Outcome::kFail
              ? "; it is checked even without an image, so make it comply as it is written"
              : "";
      result.message = arena.Join({result.message, " (pod template at ", place, advice, ")"});
      if (!result.resource_path.empty()) {
        result.resource_path = arena.Join({place, ".", result.resource_path});
      }
      if (result.coarse_path && !result.coarse_path->empty())
        result.coarse_path = arena.Join({place, ".", *result.coarse_path});
      const bool is_ignored =
          ignores_errors && result.outcome == Outcome::kError && !result.has_unchecked_image;
      if (!result.is_outage && !is_ignored) {
        // An error would be ignored together with the outage.
        if (out.is_outage) result.outcome = Outcome::kFail;
        return result;
      }
      if (out.outcome != Outcome::kError || (result.is_outage && !out.is_outage))
        out = std::move(result);
      continue;
    }
    // What was skipped counts only when everything was.
    if (result.matched && (!out.matched || out.outcome == Outcome::kSkip)) out = std::move(result);
  }
  return out;
}

}  // namespace portcullis::policy::kyverno
