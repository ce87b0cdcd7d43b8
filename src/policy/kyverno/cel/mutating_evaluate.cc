#include <utility>

#include "doc/edit.h"
#include "doc/path.h"
#include "policy/common/expression.h"
#include "policy/common/mutation.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/cel/evaluate.h"
#include "policy/kyverno/cel/mutating.h"
#include "policy/kyverno/common/objects.h"
#include "policy/kyverno/common/produced.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno {
namespace {

constexpr std::string_view kNoExtraction =
    "extraction mode: mutation for custom workload CRDs is not yet supported";

const schema::TypeTable& TypesOf(const RequestContext& context) {
  return context.types != nullptr ? *context.types : schema::TypeTable::Builtin();
}

void Fail(std::string_view error, Evaluation& out) {
  out.Set(Outcome::kError, "evaluation", {"failed to evaluate policy: ", error});
}

// All conditions. False: the policy ends here, and `out` says how.
bool Hold(const MutatingPolicy& policy, std::span<const NamedExpression> conditions,
          std::string_view path, Activation& activation, Evaluation& out) {
  using State = ConditionsResult::State;
  const ConditionsResult result = activation.EvaluateConditions(conditions);
  if (result.state == State::kTrue) return true;
  if (result.state == State::kFalse) {
    out.path = ItemPath(path, result.decided, "expression", out.arena());
    out.Set(Outcome::kSkip, "", "skip");
  } else if (policy.fail || out.arena().has_refused()) {
    Fail(result.error, out);
  } else {
    // Under failurePolicy Ignore the request goes on unchanged, and the report tells why.
    out.Set(Outcome::kSkip, "", {"skip: ", result.error});
  }
  return false;
}

// The mutations of one policy on the object of one request.
class MutatingEvaluateRun {
 public:
  MutatingEvaluateRun(const MutatingPolicy& policy, Activation& activation, RequestContext& context,
                      Evaluation& out)
      : policy_(policy), activation_(activation), context_(context), out_(out) {}

  void Evaluate(std::span<const NamedExpression> conditions, std::string_view conditions_path,
                Effect effect) {
    const Grants grants = GrantsOf(policy_, effect, activation_, context_, out_);
    if (context_.observer != nullptr) Show(grants);
    if (grants.full) return Exempt(grants, out_);
    if (!grants.error.empty()) return Fail(grants.error, out_);
    activation_.BindExceptions(grants.images, grants.allowed_values);
    activation_.BindVariables();
    if (!Hold(policy_, conditions, conditions_path, activation_, out_)) return;
    const doc::Value before = context_.request.object;
    if (!Mutate()) context_.request.object = before;
  }

 private:
  void Show(const Grants& grants) {
    ExpressionDisplay display(policy_, grants, context_);
    display.ShowCommon();
    for (const Mutation& mutation : policy_.mutations) {
      display.Show(mutation.path, mutation.expression);
    }
  }

  bool Mutate() {
    for (const Mutation& mutation : policy_.mutations) {
      AppliedMutation applied = Apply(mutation);
      const bool is_last = &mutation == &policy_.mutations.back();
      if (is_last && applied.error.empty() && !context_.MayStore(applied.object))
        applied.error = kObjectTooLarge;
      if (!applied.error.empty()) {
        out_.path = mutation.path;
        out_.expression = mutation.expression.source;
        Fail(applied.error, out_);
        return false;
      }
      context_.request.object = applied.object;
      if (policy_.mode != Mode::kJson) continue;
      if (applied.test_failed) {
        out_.path = mutation.path;
        out_.Set(Outcome::kSkip, "", "a test operation of the JSON Patch does not hold");
        return false;
      }
      activation_.ForgetVariables();
    }
    std::string_view error;
    if (!Annotate(policy_, activation_, "\"", out_, error)) {
      Fail(error, out_);
      return false;
    }
    out_.Set(Outcome::kPass, "", "success");
    return true;
  }

  AppliedMutation Apply(const Mutation& mutation) {
    const doc::Value value = activation_.ValueOf(mutation.expression);
    AppliedMutation out;
    if (value.is_error()) {
      out.error = cel::ErrorMessage(value);
      Blame(mutation.expression, activation_, context_, out_);
      return out;
    }
    const match::AdmissionRequest& request = context_.request;
    if (!mutation.json_patch) {
      const schema::Kind* kind =
          TypesOf(context_).FindKind(request.kind.group, request.kind.version, request.kind.kind);
      const ObjectMerge how{kind == nullptr ? nullptr : kind->schema, request.kind,
                            policy_.replace_atomics, true};
      return ApplyObject(context_.arena, value, request.object, how);
    }
    std::vector<patch::Operation> operations;
    if (!ToOperations(context_.arena, value, operations, out.error)) return out;
    if (policy_.move_patch_paths && policy_.group) MovePaths(operations);
    out = ApplyOperations(context_.arena, operations, request.object, context_.interrupt);
    if (out.error.empty() && !out.object.is_map())
      out.error = "JSON Patch: the result is not an object";
    return out;
  }

  // Paths into a Pod become paths into the workload.
  void MovePaths(std::vector<patch::Operation>& operations) {
    const auto move = [this](std::optional<std::string_view>& path) {
      if (path) path = context_.arena.CopyString(autogen::MovePointer(*path, *policy_.group));
    };
    for (patch::Operation& operation : operations) {
      move(operation.path);
      move(operation.from);
    }
  }

  const MutatingPolicy& policy_;
  Activation& activation_;
  RequestContext& context_;
  Evaluation& out_;
};

// One target, with what concerns it kept apart from the trigger.
class TargetRun {
 public:
  TargetRun(const MutatingPolicy& policy, const Target& target, const doc::Value& trigger_request,
            RequestContext& trigger)
      : policy_(policy),
        request_(TargetRequest(target, trigger.request)),
        context_(request_, trigger),
        activation_(policy, context_) {
    context_.observer = nullptr;  // the trigger alone is shown
    activation_.Bind("request", trigger_request);
    activation_.RequireNamespace();
    if (request_.kind.group.empty() && request_.kind.kind == "Namespace")
      activation_.Bind("namespaceObject", target.object);
  }

  bool Matches(Evaluation& out) {
    // Objects that an expression chose need no rules.
    if (policy_.targets.constraints.rules.empty() && policy_.targets.expression) return true;
    ConstraintsResult result = MatchConstraints(policy_.targets.constraints, context_);
    // A rule for `pods/resize` selects Pods, which are then written through that subresource.
    for (const match::Rule& rule : policy_.targets.constraints.rules) {
      for (const match::ResourcePattern& pattern : rule.resources) {
        if (result.matched || pattern.subresource.empty() || pattern.subresource == "*") continue;
        request_.sub_resource = pattern.subresource;
        result = MatchConstraints(policy_.targets.constraints, context_);
      }
    }
    if (!result.error.empty()) {
      out.Set(Outcome::kError, "match", {"failed to execute matching: ", result.error});
    }
    return result.matched;
  }

  void Evaluate(Evaluation& out) {
    MutatingEvaluateRun(policy_, activation_, context_, out)
        .Evaluate(policy_.targets.conditions, "spec.targetMatchConditions", Effect::kWrites);
  }

  const match::AdmissionRequest& request() const { return request_; }

 private:
  const MutatingPolicy& policy_;
  match::AdmissionRequest request_;
  RequestContext context_;
  Activation activation_;
};

// What the trigger's row says about all of its targets: errors first, then what was changed.
void Summarise(const Evaluation& of_target, std::string_view name, Evaluation& out) {
  if (of_target.outcome == Outcome::kError && out.outcome != Outcome::kError) {
    out.Set(Outcome::kError, of_target.rule, {of_target.message, " (target ", name, ")"});
    out.path = of_target.path;
    out.expression = of_target.expression;
  } else if (of_target.outcome == Outcome::kPass && out.outcome == Outcome::kSkip) {
    out.Set(Outcome::kPass, "", of_target.message);
    out.path = {};
  }
  out.exceptions.insert(out.exceptions.end(), of_target.exceptions.begin(),
                        of_target.exceptions.end());
  out.withheld.insert(out.withheld.end(), of_target.withheld.begin(), of_target.withheld.end());
}

// The spec that the rule makes of `object`; null if it fails.
doc::Value TrySpec(const MutatingPolicy& rule, const doc::Value& object, RequestContext& context) {
  match::AdmissionRequest request = context.request;
  request.object = object;
  if (!request.name.empty()) request.name = MapAt(object, "metadata").StringAt("name");
  RequestContext again(request, context);
  again.observer = nullptr;
  Activation activation(rule, again);
  activation.KeepRequestObject(object);
  Evaluation out(context.arena);
  MutatingEvaluateRun(rule, activation, again, out)
      .Evaluate(rule.match_conditions, "spec.matchConditions", Effect::kAdmits);
  return out.outcome == Outcome::kError ? doc::Value() : MapAt(request.object, "spec");
}

// The workload with a name and an owner such as its Pods will have.
doc::Value AsItsPod(const doc::Value& workload, base::Arena& arena) {
  const std::string_view kind = workload.StringAt("kind");
  const std::string_view name = MapAt(workload, "metadata").StringAt("name");
  const bool is_batch = kind == "Job" || kind == "CronJob";
  doc::MapBuilder owner;
  owner.Set("apiVersion", doc::Value::String(is_batch ? "batch/v1" : "apps/v1"));
  owner.Set("kind", doc::Value::String(is_batch               ? "Job"
                                       : kind == "Deployment" ? "ReplicaSet"
                                                              : kind));
  owner.Set("name", doc::Value::String(name));
  owner.Set("controller", doc::Value::Bool(true));
  const doc::Value owners[] = {owner.Build(arena)};
  doc::MapBuilder metadata(MapAt(workload, "metadata"));
  metadata.Set("name", doc::Value::String(arena.Join({name, "-0"})));
  metadata.Set("ownerReferences", doc::MakeList(arena, owners));
  return doc::WithEntry(arena, workload, "metadata", metadata.Build(arena));
}

// The workload with the labels that its controller gives to the Pods, and not to the template.
doc::Value WithPodLabels(const doc::Value& workload, autogen::Group group, base::Arena& arena) {
  constexpr std::pair<std::string_view, std::string_view> kLabels[] = {
      {"Deployment", "pod-template-hash"},
      {"DaemonSet", "controller-revision-hash"},
      {"DaemonSet", "pod-template-generation"},
      {"StatefulSet", "controller-revision-hash"},
      {"StatefulSet", "statefulset.kubernetes.io/pod-name"},
      {"StatefulSet", "apps.kubernetes.io/pod-index"},
      {"Job", "job-name"},
      {"Job", "controller-uid"},
      {"Job", "batch.kubernetes.io/job-name"},
      {"Job", "batch.kubernetes.io/job-completion-index"},
      {"Job", "batch.kubernetes.io/controller-uid"}};
  const std::string_view own = workload.StringAt("kind");
  const auto tokens = doc::ParsePointer(autogen::MovePointer("/metadata/labels", group));
  const doc::Value* written = doc::LookupPointer(workload, *tokens);
  doc::MapBuilder labels(written != nullptr && written->is_map() ? *written
                                                                 : doc::Value::EmptyMap());
  for (const auto& [kind, label] : kLabels) {
    if (kind == (own == "CronJob" ? "Job" : own)) labels.Set(label, doc::Value::String("0"));
  }
  return doc::SetAt(arena, workload, doc::PointerToPath(workload, *tokens), labels.Build(arena),
                    {.create_parents = true})
      .value_or(workload);
}

// Whether a generated rule may keep what it has made of `before`. It must have changed only the
// template, as it would change the Pod, and it must change nothing when it meets that Pod.
bool SuitsTemplate(const MutatingPolicy& rule, const doc::Value& before, RequestContext& context) {
  const doc::Value after = context.request.object;
  // Kubernetes allows fewer values for these in a template.
  for (const std::string_view field : {"/spec/activeDeadlineSeconds", "/spec/restartPolicy"}) {
    const auto tokens = doc::ParsePointer(autogen::MovePointer(field, *rule.group));
    const doc::Value* old_value = doc::LookupPointer(before, *tokens);
    const doc::Value* value = doc::LookupPointer(after, *tokens);
    if (value != nullptr && (old_value == nullptr || !doc::DataEqual(*old_value, *value)))
      return false;
  }
  const doc::Value spec = MapAt(after, "spec");
  const auto labelled = [&](const doc::Value& object) {
    return WithPodLabels(object, *rule.group, context.arena);
  };
  // A patch may replace all labels, so both sides get them afterwards.
  const doc::Value of_pod =
      doc::WithEntry(context.arena, after, "spec",
                     TrySpec(rule, AsItsPod(labelled(before), context.arena), context));
  return doc::DataEqual(MapAt(before, "metadata"), MapAt(after, "metadata")) &&
         doc::DataEqual(TrySpec(rule, after, context), spec) &&
         doc::DataEqual(labelled(of_pod), labelled(after));
}

}  // namespace

Evaluation EvaluateMutating(const MutatingPolicy& policy, RequestContext& context) {
  Evaluation out(context.arena);
  const PolicyCommon* applicable = Applicable(policy, context, out);
  if (applicable == nullptr) return out;
  const auto& rule = static_cast<const MutatingPolicy&>(*applicable);
  if (rule.group == autogen::Group::kExtract) {
    out.Set(Outcome::kSkip, "", kNoExtraction);
    return out;
  }
  const doc::Value before = context.request.object;
  Activation activation(rule, context);
  activation.KeepRequestObject(before);
  // A controller applies the policy to an object that is stored already.
  const Effect effect = context.reconciling != nullptr ? Effect::kWrites : Effect::kAdmits;
  MutatingEvaluateRun(rule, activation, context, out)
      .Evaluate(rule.match_conditions, "spec.matchConditions", effect);
  if (rule.group && rule.generated.effect == autogen::GeneratedRule::Effect::kMutatesChanges &&
      before.bits() != context.request.object.bits() && !SuitsTemplate(rule, before, context)) {
    context.request.object = before;
    out.Set(Outcome::kSkip, "",
            "only the Pods are mutated: the change cannot be made to their template too");
  }
  return out;
}

Evaluation EvaluateTargets(const MutatingPolicy& policy, RequestContext& context,
                           base::ArenaVector<ProducedObject>& produced) {
  Evaluation out(context.arena);
  if (Applicable(policy, context, out) != &policy) return out;
  if (!policy.targets.are_mutated) {
    out.Set(Outcome::kSkip, "",
            "the targets are not mutated, because evaluation.mutateExisting.enabled is not true");
    return out;
  }

  Activation activation(policy, context);
  // Kyverno selects the targets of a DELETE with the deleted object as `object`.
  if (policy.targets.expression && context.request.operation == match::Operation::kDelete) {
    doc::Value deleted;
    activation.Resolve("oldObject", deleted);
    activation.Bind("object", deleted);
  }
  if (context.reconciling != nullptr && context.reconciling->match_only) {
    MatchWithoutLookups(policy, activation, out);
    return out;
  }
  activation.BindExceptions({}, {});
  activation.BindVariables();
  if (!Hold(policy, policy.match_conditions, "spec.matchConditions", activation, out)) {
    return out;
  }
  FoundTargets found = FindTargets(policy, activation, context);
  if (!found.error.empty()) {
    Fail(found.error, out);
    return out;
  }
  doc::Value request;
  activation.Resolve("request", request);
  out.Set(Outcome::kSkip, "", "no existing object matches targetMatchConstraints");
  std::vector<doc::Value> patched;
  for (const Target& target : found.targets) {
    TargetRun run(policy, target, request, context);
    const std::string_view name = DescribeObject(target.object, context.arena);
    Evaluation of_target(context.arena);
    const bool matches = run.Matches(of_target);
    if (matches) run.Evaluate(of_target);
    if (!of_target.matched) continue;
    if (of_target.outcome == Outcome::kPass && of_target.rule.empty()) {
      patched.push_back(target.object);
      produced.push_back({ProducedObject::Kind::kMutatedTarget,
                          &policy.info,
                          {},
                          run.request().object,
                          run.request().sub_resource,
                          doc::DataEqual(target.object, run.request().object)});
    }
    Summarise(of_target, name, out);
  }
  TellProduced(kPatchedProperty, patched, out.properties);
  return out;
}

}  // namespace portcullis::policy::kyverno
