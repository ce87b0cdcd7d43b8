#include "policy/kyverno/cel/mutating.h"

#include <algorithm>
#include <string>

#include "apiserver/convert.h"
#include "doc/accessors.h"
#include "doc/value.h"
#include "model/cel_spec.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/common/controller_requests.h"
#include "policy/kyverno/common/produced.h"
#include "provider/providers.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno {
namespace {

constexpr std::string_view kBothOff =
    "disabling both admission and mutateExisting evaluation modes is not allowed";
constexpr std::string_view kVariablesInConditions =
    "variables cannot be referenced in matchConditions when "
    "spec.autogen.mutatingAdmissionPolicy.enabled is true; native MutatingAdmissionPolicy "
    "evaluates match conditions before variables, so inline the expression instead";

// An entry whose body is missing does nothing.
void LoadMutation(const doc::Value& value, const std::string& path, const Scope& scope,
                  MutatingPolicy& policy, FieldErrors& errors) {
  const auto decoded = model::Mutation::Of(value);
  const std::string_view type = decoded.patch_type;
  if (type != "JSONPatch" && type != "ApplyConfiguration") {
    if (type.empty()) return errors.Required(Child(path, "patchType"));
    return errors.Unsupported(Child(path, "patchType"), type, {"ApplyConfiguration", "JSONPatch"});
  }
  if (policy.mode == Mode::kJson && !decoded.is_json_patch)
    return errors.Unsupported(Child(path, "patchType"), type, {"JSONPatch"});
  Mutation mutation;
  mutation.json_patch = decoded.is_json_patch;
  if (!decoded.has_body) return;
  mutation.path = Child(Child(path, decoded.body_name), "expression");
  mutation.expression = scope.Compile(
      decoded.expression, mutation.json_patch ? ResultType::kJsonPatchList : ResultType::kObject,
      mutation.path, errors);
  policy.mutations.push_back(std::move(mutation));
}

void LoadTargets(const doc::Value& spec, const Scope& scope, MutatingPolicy& policy,
                 FieldErrors& errors) {
  const model::CelSpec decoded(spec);
  MutationTargets& targets = policy.targets;
  if (const model::Constraints constraints = decoded.targets()) {
    targets.constraints = match::MatchResources::FromValue(constraints.written());
    const std::string_view expression = constraints.expression();
    if (!expression.empty()) {
      targets.expression = scope.Compile(expression, ResultType::kMap,
                                         "spec.targetMatchConstraints.expression", errors);
    }
    IgnoreOperations(targets.constraints);
    targets.present = decoded.names_targets();
    policy.looks_up_objects = policy.looks_up_objects || targets.present;
  }
  if (!errors.enough()) {
    targets.conditions = CompileConditions(spec, "targetMatchConditions", scope, errors);
  }
}

void CheckConditions(const doc::Value& spec, const MutatingPolicy& policy, FieldErrors& errors) {
  if (!model::CelSpec(spec).wants_native_mutation()) return;
  for (std::size_t i = 0; i < policy.match_conditions.size(); ++i) {
    const Expression& condition = policy.match_conditions[i].expression;
    if (!condition) continue;
    const auto names = condition.program->variables();
    if (std::find(names.begin(), names.end(), "variables") == names.end()) continue;
    errors.Forbidden(Child(Index("spec.matchConditions", i), "expression"), kVariablesInConditions);
  }
}

// Section by section; behind one with problems that are enough, nothing more is looked at.
void CompileSections(const doc::Value& spec, MutatingPolicy& policy, FieldErrors& errors) {
  Scope scope(cel::KyvernoPolicyKind::kMutating, policy);
  CompileVariables(spec, scope, policy, errors);
  if (!errors.enough()) {
    policy.match_conditions = CompileConditions(spec, "matchConditions", scope, errors);
  }
  if (!errors.enough()) LoadTargets(spec, scope, policy, errors);
  CompileAuditAnnotations(spec, scope, policy, errors);
  const auto mutations = model::CelSpec(spec).mutations();
  for (std::size_t i = 0; i < mutations.size() && !errors.enough(); ++i) {
    LoadMutation(mutations[i], Index("spec.mutations", i), scope, policy, errors);
  }
}

class MutatingLoader final : public KindLoader {
 public:
  Verb verb() const override { return Verb::kMutate; }
  std::span<const Field> fields() const override { return kMutatingPolicyFields; }

  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy) const override {
    return std::make_unique<MutatingPolicy>(static_cast<const MutatingPolicy&>(policy));
  }
  std::unique_ptr<PolicyCommon> Load(const doc::Value& object, base::Arena& /*arena*/,
                                     FieldErrors& errors) const override {
    auto policy = std::make_unique<MutatingPolicy>();
    LoadCommon(object, *policy, errors);
    policy->deny = false;  // the kind has no validationActions
    if (errors.enough()) return policy;
    const doc::Value spec = SpecOf(object);
    const model::CelSpec decoded(spec);
    policy->replace_atomics = decoded.replaces_atomics();
    policy->reinvoke_if_needed = decoded.reinvokes();
    policy->skip_background_requests = decoded.skips_background_requests();
    policy->targets.are_mutated = decoded.mutates_existing();
    CompileSections(spec, *policy, errors);
    if (errors.enough()) return policy;
    CheckConditions(spec, *policy, errors);
    policy->mutates_payloads = decoded.declared_mode() == Mode::kJson && !policy->targets.present;
    if (policy->mode == Mode::kKubernetes) {
      RequireRules(*policy, errors);
    } else if (policy->targets.present) {
      errors.Forbidden("spec.targetMatchConstraints", "a payload has no targets");
    }
    if (!policy->admission && !policy->targets.are_mutated) {
      errors.Forbidden("spec.evaluation", kBothOff);
    }
    return policy;
  }

  Status Refusal(const FieldErrors& errors, base::Arena& arena) const override {
    return RefusalOf(errors, {}, arena);
  }

  std::unique_ptr<KindSet> Build(PolicyList policies) const override {
    return std::make_unique<MutatingSet>(std::move(policies));
  }
};

}  // namespace

std::unique_ptr<KindLoader> NewMutatingLoader() { return std::make_unique<MutatingLoader>(); }

namespace {

const MutatingPolicy& PolicyAt(const PolicyList& policies, std::uint32_t number) {
  return static_cast<const MutatingPolicy&>(*policies[number]);
}

// Adds the row of a policy. After a second run the policy still has one: that of the first, with
// the object as it is now, unless the second failed.
void Tell(const MutatingPolicy& policy, const Evaluation& evaluation, int pass,
          const RequestContext& context, Verdict& verdict) {
  const auto earlier = std::ranges::find(verdict.rows, &policy.info, &ResultRow::policy);
  if (pass > 0 && earlier != verdict.rows.end()) {
    if (evaluation.outcome == Outcome::kPass) earlier->object = context.request.object;
    if (evaluation.outcome != Outcome::kError) return;
    verdict.rows.erase(earlier);
  }
  AddRow(policy, policy.info, evaluation, verdict);
  verdict.rows.back().action = policy.fail || evaluation.is_oversized ? "Deny" : "";
  verdict.rows.back().object = context.request.object;
}

// "Resource: default/web, Kind: Pod, Errors: [Policy a: text Policy b: text]".
Status Denial(const doc::Value& object, const TextList& errors) {
  const doc::Value* metadata = doc::Member(object, "metadata");
  const doc::Value names = metadata == nullptr ? doc::Value::EmptyMap() : *metadata;
  Status status;
  status.code = 400;
  status.has_details = false;
  base::Arena& arena = errors.get_allocator().arena();
  status.message = arena.Join({"Resource: ", names.StringAt("namespace"), "/",
                               names.StringAt("name"), ", Kind: ", object.StringAt("kind"),
                               ", Errors: [", arena.JoinAll(errors, " "), "]"});
  return status;
}

}  // namespace

MutatingSet::MutatingSet(PolicyList policies) : KindSet(std::move(policies), Phase::kFollowUp) {
  for (std::uint32_t i = 0; i < policies_.size(); ++i) {
    const MutatingPolicy& policy = PolicyAt(policies_, i);
    has_targets_ = has_targets_ || policy.targets.present;
    if (policy.mutates_payloads)
      payload_policies_.emplace_back(&policy, policy).in_json_mode.mode = Mode::kJson;
  }
}

void MutatingSet::MutateDocument(RequestContext& context, Verdict& verdict) const {
  for (const auto& [original, in_json_mode] : payload_policies_) {
    context.StartPolicy(original->info);
    const Evaluation evaluation = EvaluateMutating(in_json_mode, context);
    if (verdict.want_rows) Tell(*original, evaluation, /*pass=*/0, context, verdict);
  }
}

bool MutatingSet::Mutate(std::span<const std::uint32_t> candidates, int pass,
                         MutationState* /*state*/, RequestContext& context,
                         Verdict& verdict) const {
  const doc::Value original = context.request.object;
  if (!original.is_map()) return false;
  TextList errors{base::ArenaAllocator<std::string_view>(context.arena)};
  bool has_changed = false;  // also if a later policy undoes it
  for (const std::uint32_t number : candidates) {
    const MutatingPolicy& policy = PolicyAt(policies_, number);
    if (policy.targets.present || policy.mode != Mode::kKubernetes) continue;
    // Reports also show background scans, which evaluate policies that are off at admission.
    if (!policy.admission && context.purpose == Purpose::kAdmission) continue;
    if (pass > 0 && !policy.reinvoke_if_needed) continue;
    context.StartPolicy(policy.info);
    const doc::Value before = context.request.object;
    const Evaluation evaluation = EvaluateMutating(policy, context);
    verdict.NoteChange(policy.info, before, context.request.object);
    if (!evaluation.matched) continue;
    // Kyverno has no second run, so one must not deny because a patch, such as `remove`, is done.
    if (pass > 0 && evaluation.outcome == Outcome::kError && !evaluation.expression.empty() &&
        !evaluation.is_oversized)
      continue;
    has_changed = has_changed || !doc::DataEqual(original, context.request.object);
    if (evaluation.outcome == Outcome::kError && (policy.fail || evaluation.is_oversized)) {
      errors.push_back(context.arena.Join({"Policy ", policy.info.name, ": ", evaluation.message}));
    }
    if (verdict.want_rows) Tell(policy, evaluation, pass, context, verdict);
  }
  if (!errors.empty() && !OnlyReleasesPod(original, context))
    verdict.denials.push_back(Denial(original, errors));
  context.request.object = WithoutBlockingChange(original, context);
  if (doc::DataEqual(original, context.request.object)) {
    context.request.object = original;
  } else if (context.defaulting) {
    context.request.object = apiserver::CompleteMutated(
        context.request.object, context.request.kind, context.types, context.arena);
  }
  return has_changed;
}

void MutatingSet::Evaluate(Phase /*phase*/, std::span<const std::uint32_t> candidates,
                           RequestContext& context, Verdict& verdict) const {
  if (context.request.dry_run) return;
  const bool by_background = ByBackgroundController(context.request);
  for (const std::uint32_t number : candidates) {
    const MutatingPolicy& policy = PolicyAt(policies_, number);
    if (!policy.targets.present || (by_background && policy.skip_background_requests)) continue;
    context.StartPolicy(policy.info);
    const Evaluation evaluation = EvaluateTargets(policy, context, verdict.produced);
    if (evaluation.matched) AddRow(policy, policy.info, evaluation, verdict);
  }
}

namespace {

constexpr std::string_view kWildcard = "*";
constexpr std::string_view kNothingKnown = "existing objects are not available";

bool Names(const std::vector<std::string>& patterns, std::string_view name) {
  return std::any_of(patterns.begin(), patterns.end(), [&](const std::string& pattern) {
    return pattern == kWildcard || pattern == name;
  });
}

bool HasWildcard(const std::vector<std::string>& patterns) {
  return std::find(patterns.begin(), patterns.end(), kWildcard) != patterns.end();
}

bool NamesResource(const match::Rule& rule, std::string_view plural) {
  return std::any_of(rule.resources.begin(), rule.resources.end(), [&](const auto& pattern) {
    return pattern.resource == plural ||
           (pattern.resource == kWildcard && pattern.subresource.empty());
  });
}

// The resources of a rule, whatever its operations. What it names outright need not be a known
// kind; wildcards stand for known kinds, in their preferred version.
std::vector<provider::ResourceName> ResourcesOf(const match::Rule& rule,
                                                const schema::TypeTable& types) {
  std::vector<provider::ResourceName> out;
  const bool wild = HasWildcard(rule.groups) || HasWildcard(rule.versions) ||
                    std::any_of(rule.resources.begin(), rule.resources.end(),
                                [](const auto& pattern) { return pattern.resource == kWildcard; });
  if (wild) {
    for (const schema::Kind* kind : types.All()) {
      if (!Names(rule.groups, kind->group) || !Names(rule.versions, kind->version) ||
          !NamesResource(rule, kind->plural)) {
        continue;
      }
      const schema::Kind* preferred = types.PreferredKind(kind->group, kind->kind);
      if (HasWildcard(rule.versions) && preferred != kind) continue;
      out.push_back({kind->group, kind->version, kind->plural, {}});
    }
    return out;
  }
  for (const std::string& group : rule.groups) {
    for (const std::string& version : rule.versions) {
      for (const auto& pattern : rule.resources) {
        const auto is_same = [&](const provider::ResourceName& known) {
          return known.group == group && known.version == version &&
                 known.resource == pattern.resource;
        };
        if (std::ranges::none_of(out, is_same))
          out.push_back({group, version, pattern.resource, {}});
      }
    }
  }
  return out;
}

// Offline lookups add what a server would, such as a uid. A target is mutated as it was written.
void UseManifest(Target& target, RequestContext& context) {
  const provider::KyvernoContext* cluster = context.providers.kyverno;
  if (cluster == nullptr || target.resource.empty() || context.reconciling != nullptr) return;
  const match::AdmissionRequest request = TargetRequest(target, context.request);
  provider::ResourceName resource{request.kind.group, request.kind.version, target.resource, {}};
  resource.as_written = true;
  const provider::Lookup found =
      cluster->GetResource(resource, request.ns, request.name, context.arena);
  if (found.found()) target.object = found.object;
}

// An object, or the items of a list. `resource` empty: as the table of types says.
void AddObjects(const doc::Value& value, std::string_view resource, const schema::TypeTable& types,
                std::vector<Target>& out) {
  const auto add = [&](const doc::Value& object) {
    std::string_view plural = resource;
    if (plural.empty()) {
      const schema::Kind* kind = types.FindKindOf(object);
      if (kind != nullptr) plural = kind->plural;
    }
    out.push_back({object, plural});
  };
  const doc::Value* items = value.Find("items");
  if (items == nullptr || !items->is_list()) {
    if (value.is_map() && value.size() != 0) add(value);
    return;
  }
  for (const doc::Value& item : items->as_list()) {
    if (item.is_map()) add(item);
  }
}

}  // namespace

FoundTargets FindTargets(const MutatingPolicy& policy, Activation& activation,
                         RequestContext& context) {
  FoundTargets out;
  const schema::TypeTable& types =
      context.types != nullptr ? *context.types : schema::TypeTable::Builtin();
  if (policy.targets.expression) {
    const doc::Value value = activation.ValueOf(policy.targets.expression);
    if (value.is_error()) {
      out.error = cel::ErrorMessage(value);
    } else {
      AddObjects(value, {}, types, out.targets);
      for (Target& target : out.targets) UseManifest(target, context);
    }
    return out;
  }
  if (context.providers.kyverno == nullptr) {
    out.error = kNothingKnown;
    return out;
  }
  for (const match::Rule& rule : policy.targets.constraints.rules) {
    for (provider::ResourceName resource : ResourcesOf(rule, types)) {
      resource.as_written = true;
      const provider::Lookup found =
          context.ListExisting(resource, policy.info.ns, doc::Value::EmptyMap());
      if (found.state == provider::Lookup::State::kError) {
        out.error = found.error;
        return out;
      }
      if (found.found()) AddObjects(found.object, resource.resource, types, out.targets);
    }
  }
  return out;
}

match::AdmissionRequest TargetRequest(const Target& target,
                                      const match::AdmissionRequest& trigger) {
  match::AdmissionRequest out;
  const schema::GroupVersion version =
      schema::ParseApiVersion(target.object.StringAt("apiVersion"));
  out.kind = {version.group, version.version, target.object.StringAt("kind")};
  out.resource = {version.group, version.version, target.resource};
  out.request_kind = out.kind;
  out.request_resource = out.resource;
  if (const doc::Value* metadata = doc::Member(target.object, "metadata"); metadata != nullptr) {
    out.name = metadata->StringAt("name");
    out.ns = metadata->StringAt("namespace");
  }
  out.operation = match::Operation::kUpdate;
  out.user_info = trigger.user_info;
  out.object = target.object;
  out.dry_run = trigger.dry_run;
  return out;
}

}  // namespace portcullis::policy::kyverno
