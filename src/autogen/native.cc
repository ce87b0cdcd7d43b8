#include "autogen/native.h"

#include "autogen/debugging.h"
#include "autogen/failing_conditions.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>

#include "autogen/controllers.h"
#include "autogen/excluded_names.h"
#include "autogen/failing_patches.h"
#include "autogen/mover.h"
#include "autogen/native_fields.h"
#include "autogen/pod_metadata.h"
#include "autogen/skips.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "schema/kubernetes_version.h"

namespace portcullis::autogen {

namespace {

// Whether the expression has one of these names, also quoted.
bool HasName(std::string_view source, std::span<const std::string_view> names) {
  return std::ranges::any_of(Tokenize(source), [&](const cel::Token& token) {
    std::string_view text = token.Text(source);
    if (text.size() > 1 && (text.front() == '\'' || text.front() == '"'))
      text = text.substr(1, text.size() - 2);
    return std::ranges::count(names, text) != 0;
  });
}

// Whether an expression that decides the result of a policy or exception has one of these names.
bool HasName(const doc::Value& document, std::span<const std::string_view> names) {
  return std::ranges::any_of(
      model::ExpressionsOf(doc::FieldAt(document, "spec")), [&](const model::Expression& one) {
        return one.role != model::Role::kMessage && one.role != model::Role::kAuditAnnotation &&
               HasName(one.source, names);
      });
}

// Whether a JSON Patch in the expression names a position in a list, as in `/spec/containers/-`.
bool NamesListPosition(std::string_view expression) {
  return std::ranges::any_of(Tokenize(expression), [&](const cel::Token& token) {
    const std::string_view text = token.Text(expression);
    const std::size_t slash = text.rfind('/');
    if (slash == std::string_view::npos || text.size() < slash + 3) return false;
    const std::string_view last = text.substr(slash + 1, text.size() - slash - 2);
    return last == "-" || last.find_first_not_of("0123456789") == std::string_view::npos;
  });
}

bool MatchesJobUpdates(const doc::Value& constraints) {
  match::AdmissionRequest update;
  update.resource = {"batch", "v1", "jobs"};
  update.ns = "default";
  update.operation = match::Operation::kUpdate;
  return std::ranges::any_of(model::Constraints(constraints).rules(), [&](const doc::Value& rule) {
    return match::Rule::FromValue(rule).MatchesResource(update, update.resource);
  });
}

// One translation: of a policy, or of what it says about Pod controllers.
class Translation {
 public:
  Translation(const doc::Value& policy, std::span<const doc::Value> exceptions, Fidelity fidelity,
              base::Arena& arena)
      : policy_(policy),
        fidelity_(fidelity),
        arena_(arena),
        spec_(policy.Find("spec")),
        mutating_(policy.StringAt("kind") == "MutatingPolicy") {
    for (const doc::Value& exception : exceptions) {
      if (IsExceptionOf(exception, policy)) exceptions_.push_back(exception);
    }
  }
  Translation(const doc::Value& policy, const Variant& variant,
              std::span<const doc::Value> exceptions, Fidelity fidelity, base::Arena& arena)
      : Translation(policy, exceptions, fidelity, arena) {
    spec_ = &variant.spec;
    suffix_ = "-" + variant.key;
    form_.controllers = base::Join(variant.targets, ", ", &Target::kind);
    if (variant.group == Group::kExtract) {
      Refuse("the Pod template of these kinds is only known at evaluation time");
    } else if (variant.move_patch_paths) {
      Refuse("a patch path is computed, so it cannot be rewritten for a native policy");
    }
    const auto is_patch = [](const Note& note) {
      return note.path.find(".jsonPatch.") != std::string::npos;
    };
    only_pods_ = std::ranges::any_of(variant.notes, [&](const Note& note) {
      return is_patch(note) && NamesListPosition(note.before);
    });
    if (only_pods_) {
      form_.warnings.emplace_back(
          "only the Pods are mutated: on the template too, the JSON Patch would change a list "
          "twice");
    } else if (variant.group == Group::kDefaults && std::ranges::any_of(variant.notes, is_patch)) {
      form_.warnings.push_back(
          "the JSON Patch is applied to the Pod template and again to the Pod; unless that is "
          "harmless, set autogen.podControllers.controllers to []");
    }
    MoveExceptions(variant.group);
    if (variant.group != Group::kExtract) skips_ = SkipConditions(RuleOf(variant));
  }

  // Adds match conditions for the Pods and Job templates that the webhook does not mutate, but an
  // API server would. `written` is as for ToNative.
  void SkipAsWebhookDoes(std::span<const std::string> written) {
    if (!mutating_) return;
    const doc::Value constraints = model::CelSpec::Of(policy_).constraints().written();
    if (std::string condition = ExcludedPodsCondition(constraints); !condition.empty())
      skips_.push_back({"not-an-excluded-pod", std::move(condition)});
    if (!MatchesJobUpdates(constraints) || std::ranges::none_of(written, IsInJobTemplate)) return;
    // A native policy makes all of its changes or none, so it cannot leave out only the template.
    if (!std::ranges::all_of(written, IsInJobTemplate)) {
      (fidelity_ == Fidelity::kExact ? form_.refusals : form_.warnings)
          .emplace_back(
              "it changes a Job's template and other fields, so a native policy would block label "
              "edits of older Jobs; change the template in a policy of its own");
    }
    // Whoever resumes a Job must not escape a policy that suspends it.
    if (std::ranges::count(written, "object/spec/suspend") == 0)
      skips_.push_back({"not-an-immutable-job-template", JobTemplateCondition(written)});
  }

  NativeForm Run() {
    CheckKind();
    if (form_.refusals.empty()) CheckSpec();
    if (!form_.refusals.empty() || only_pods_) return std::move(form_);
    folded_ = FoldExceptions(policy_, exceptions_, fidelity_);
    Append(form_.refusals, folded_.refusals);
    Append(form_.warnings, folded_.warnings);
    if (!form_.refusals.empty()) return std::move(form_);
    NameLists();
    const doc::Value spec = PolicySpec();
    // The API server compiles such a condition, but gives it null for the Namespace.
    const auto reads_namespace = [](const doc::Value& condition) {
      return HasName(condition.StringAt("expression"),
                     std::array{std::string_view("namespaceObject")});
    };
    if (std::ranges::any_of(model::CelSpec(spec).match_conditions(), reads_namespace)) {
      Refuse("a native match condition cannot read namespaceObject; use a namespaceSelector");
      return std::move(form_);
    }
    if (const std::string expression = FindLenientOrValue(spec); !expression.empty()) {
      Refuse("the API server allows orValue only on an optional value, such as object.?spec: " +
             expression);
      return std::move(form_);
    }
    // A policy that nobody has reviewed must also work after the cluster has been upgraded.
    const int kubernetes =
        fidelity_ == Fidelity::kExact ? schema::kNewestKubernetes : schema::TargetKubernetes();
    if (const auto failing = FindFailingPatches(spec, kubernetes); !failing.empty()) {
      Refuse(failing.front().problem + "; " + failing.front().hint);
      return std::move(form_);
    }
    form_.objects.push_back(Object(Kind(), Name(), spec));
    form_.objects.push_back(Object(Kind() + "Binding", Name() + "-binding", BindingSpec()));
    return std::move(form_);
  }

 private:
  static void Append(std::vector<std::string>& to, const std::vector<std::string>& from) {
    to.insert(to.end(), from.begin(), from.end());
  }
  void Refuse(std::string reason) { form_.refusals.push_back(std::move(reason)); }

  std::string Kind() const {
    return mutating_ ? "MutatingAdmissionPolicy" : "ValidatingAdmissionPolicy";
  }
  std::string Name() const {
    return (mutating_ ? "mpol-" : "vpol-") +
           std::string(policy_.Find("metadata")->StringAt("name")) + suffix_;
  }
  doc::Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  void CheckKind() {
    const std::string_view kind = policy_.StringAt("kind");
    if (kind != "ValidatingPolicy" && kind != "MutatingPolicy") {
      Refuse(kind.substr(0, 10) == "Namespaced"
                 ? "native policies are not namespaced"
                 : "Kubernetes' own policies can only validate and mutate requests");
      return;
    }
    const doc::Value* metadata = policy_.Find("metadata");
    if (metadata == nullptr || metadata->StringAt("name").empty()) Refuse("it has no name");
    if (spec_ == nullptr || !spec_->is_map()) Refuse("it has no spec");
  }

  void CheckSpec() {
    const model::CelSpec spec(*spec_);
    if (spec.declared_mode() != model::Mode::kKubernetes) {
      Refuse("evaluation.mode " + std::string(spec.mode_name()) + " has no native form");
    }
    if (!spec.on_admission()) {
      Refuse("evaluation.admission is off, and native policies work at admission only");
    }
    if (SparesControllers(policy_)) {
      Refuse("a native policy ignores the annotation " + std::string(kSparesControllers) +
             "; convert the classic policy with --to native");
    }
    if (const doc::Value* annotations = doc::LookupKeys(policy_, {"metadata", "annotations"});
        annotations != nullptr &&
        annotations->StringAt(kSelfServiceAnnotation, "false") != "false") {
      Refuse("it allows self-service exceptions, and a native policy has none");
    }
    if (mutating_) {
      if (spec.mutates_existing() || spec.targets()) {
        Refuse("native policies do not change existing objects");
      }
      if (spec.replaces_atomics()) {
        Refuse("evaluation.useServerSideApply has no native form");
      }
      if (spec_->Find("auditAnnotations") != nullptr) {
        form_.warnings.emplace_back("auditAnnotations are omitted");
      }
    }
    if (const std::string field = UntranslatedPolicyField(policy_);
        !field.empty() && form_.refusals.empty()) {
      Refuse("a native policy cannot express " + field);
    }
    const std::string_view native =
        mutating_ ? "mutatingAdmissionPolicy" : "validatingAdmissionPolicy";
    if (suffix_.empty() &&
        !(mutating_ ? spec.wants_native_mutation() : spec.wants_native_validation())) {
      form_.warnings.push_back("Kyverno generates a native policy only with spec.autogen." +
                               std::string(native) + ".enabled: true");
    }
  }

  // Conditions of exceptions as they read for workloads. One that cannot be moved exempts none.
  void MoveExceptions(Group group) {
    std::vector<doc::Value> moved;
    for (const doc::Value& exception : exceptions_) {
      std::string problem;
      const Author author = AuthorOfException(exception);
      const doc::Value* spec = exception.Find("spec");
      doc::Value own = spec != nullptr ? *spec : doc::Value::EmptyMap();
      for (const std::string_view field : {"matchConditions", "validations"}) {
        const doc::Value* list = own.Find(field);
        if (list == nullptr || !list->is_list()) continue;
        doc::ListBuilder items(*list);
        for (doc::Value& item : items.items()) {
          auto text = RewriteExpression(item.StringAt("expression"), group, author);
          if (!text.ok()) {
            problem = text.error().message;
            break;
          }
          item = doc::WithEntry(arena_, item, "expression", Text(*text));
        }
        own = doc::WithEntry(arena_, own, field, items.Build(arena_));
      }
      if (problem.empty()) {
        moved.push_back(doc::WithEntry(arena_, exception, "spec", own));
      } else {
        form_.warnings.push_back("an exception does not apply: " + problem);
      }
    }
    exceptions_ = std::move(moved);
  }

  GeneratedRule RuleOf(const Variant& variant) const {
    std::vector<std::string_view> names = {"userInfo", "authorizer"};
    if (!mutating_) {
      names.insert(names.end(), {"kind", "resource", "requestKind", "requestResource", "apiVersion",
                                 "ownerReferences"});
    }
    const auto may_exempt_pods = [&](const doc::Value& exception) {
      return HasName(exception, names);
    };
    return {.group = variant.group,
            .effect = mutating_ ? MutationEffectOf(variant) : GeneratedRule::Effect::kChecks,
            .sees_every_pod =
                !HasName(policy_, names) && std::ranges::none_of(exceptions_, may_exempt_pods),
            .covers_deployments =
                std::ranges::count(variant.targets, "Deployment", &Target::kind) != 0};
  }

  // The lists of exceptions: literals where a native policy has no variables, else variables,
  // unless the policy has some of these names.
  void NameLists() {
    images_ = Operand(folded_.allowed_images);
    values_ = Operand(folded_.allowed_values);
    shared_images_ = NameList("allowedImages", folded_.allowed_images);
    shared_values_ = NameList("allowedValues", folded_.allowed_values);
  }
  static std::string Operand(const std::string& list) {
    return list.find('+') == std::string::npos ? list : "(" + list + ")";
  }
  std::string NameList(std::string_view name, const std::string& list) {
    if (list == "[]") return list;
    const doc::Value* own = spec_->Find("variables");
    if (own != nullptr && own->is_list()) {
      for (const doc::Value& variable : own->as_list()) {
        if (variable.StringAt("name") == name) return Operand(list);
      }
    }
    doc::MapBuilder variable;
    variable.Set("name", Text(name));
    variable.Set("expression", Text(list));
    list_variables_.push_back(variable.Build(arena_));
    return "variables." + std::string(name);
  }

  // The items of a list with `exceptions.*` replaced in their expressions. `shared`: variables may
  // be used there.
  doc::Value Expressions(const doc::Value& list, std::initializer_list<std::string_view> members,
                         bool shared) {
    doc::ListBuilder items(list);
    for (doc::Value& item : items.items()) {
      for (const std::string_view member : members) {
        const doc::Value* text = item.Find(member);
        if (text == nullptr || !text->is_string()) continue;
        item = doc::WithEntry(
            arena_, item, member,
            Text(WithoutExceptions(text->as_string(), shared ? shared_images_ : images_,
                                   shared ? shared_values_ : values_)));
      }
    }
    return items.Build(arena_);
  }

  doc::Value Mutations(const doc::Value& list) {
    doc::ListBuilder items(list);
    for (doc::Value& item : items.items()) {
      for (const std::string_view body : {"applyConfiguration", "jsonPatch"}) {
        const doc::Value* map = item.Find(body);
        if (map == nullptr || !map->is_map()) continue;
        const std::array one{*map};
        const doc::Value changed = Expressions(doc::MakeList(arena_, one), {"expression"}, true);
        item = doc::WithEntry(arena_, item, body, changed.as_list()[0]);
      }
    }
    return items.Build(arena_);
  }

  // Exemptions first: they hold whatever the policy's own conditions say.
  doc::Value Conditions() {
    doc::ListBuilder conditions;
    std::set<std::string, std::less<>> names;
    const doc::Value* own = spec_->Find("matchConditions");
    if (own != nullptr && !own->is_list()) own = nullptr;
    if (own != nullptr) {
      for (const doc::Value& condition : own->as_list()) names.emplace(condition.StringAt("name"));
    }
    const auto add = [&](const std::string& wanted_name, std::string_view expression) {
      std::string name = wanted_name;
      for (int i = 2; !names.insert(name).second; ++i) name = wanted_name + "-" + std::to_string(i);
      doc::MapBuilder condition;
      condition.Set("name", Text(name));
      condition.Set("expression", Text(expression));
      conditions.Add(condition.Build(arena_));
    };
    for (const Exemption& exemption : folded_.exemptions) add(exemption.name, exemption.expression);
    if (own != nullptr) {
      const doc::Value moved = Expressions(*own, {"expression"}, false);
      for (const doc::Value& condition : moved.as_list()) conditions.Add(condition);
    }
    for (const SkipCondition& skip : skips_) add(std::string(skip.name), skip.expression);
    return conditions.Build(arena_);
  }

  doc::Value Variables() {
    doc::ListBuilder variables;
    const doc::Value* own = spec_->Find("variables");
    if (own != nullptr && own->is_list()) {
      variables = doc::ListBuilder(Expressions(*own, {"expression"}, false));
    }
    for (const doc::Value& variable : list_variables_) variables.Add(variable);
    return variables.Build(arena_);
  }

  void Copy(doc::MapBuilder& to, std::string_view field,
            std::initializer_list<std::string_view> members) {
    const doc::Value* list = spec_->Find(field);
    if (list != nullptr && list->is_list()) to.Set(field, Expressions(*list, members, true));
  }

  // `error || true` is true, so an exception that fails denies only what the validation denies.
  void AddAlternatives(doc::MapBuilder& spec) {
    const doc::Value* own = spec.Find("validations");
    if (own == nullptr || folded_.alternatives.empty()) return;
    doc::ListBuilder validations(*own);
    for (doc::Value& validation : validations.items()) {
      std::string text = Parenthesised(validation.StringAt("expression"));
      for (const std::string& exempt : folded_.alternatives) text += " || " + exempt;
      // The API server wants a message beside an expression of several lines.
      if (validation.StringAt("message").empty())
        validation = doc::WithEntry(arena_, validation, "message", Text("failed validation"));
      validation = doc::WithEntry(arena_, validation, "expression", Text(text));
    }
    spec.Set("validations", validations.Build(arena_));
  }

  // The API server's default is Invalid, to which `kubectl apply --force` reacts by deleting the
  // object.
  void AddReasons(doc::MapBuilder& spec) {
    const doc::Value* own = spec.Find("validations");
    if (own == nullptr) return;
    doc::ListBuilder validations(*own);
    for (doc::Value& validation : validations.items()) {
      if (validation.is_map() && validation.StringAt("reason").empty())
        validation = doc::WithEntry(arena_, validation, "reason", Text("Forbidden"));
    }
    spec.Set("validations", validations.Build(arena_));
  }

  doc::Value PolicySpec() {
    doc::MapBuilder spec;
    if (const doc::Value* policy = spec_->Find("failurePolicy")) spec.Set("failurePolicy", *policy);
    if (const doc::Value* constraints = spec_->Find("matchConstraints")) {
      spec.Set("matchConstraints",
               ConstraintsWithDebugging(mutating_ ? "MutatingPolicy" : "ValidatingPolicy", *spec_,
                                        arena_)
                   .value_or(*constraints));
    }
    const doc::Value conditions = Conditions();
    if (conditions.size() != 0) spec.Set("matchConditions", conditions);
    const doc::Value variables = Variables();
    if (variables.size() != 0) spec.Set("variables", variables);
    if (!mutating_) {
      Copy(spec, "validations", {"expression", "messageExpression"});
      AddAlternatives(spec);
      AddReasons(spec);
      Copy(spec, "auditAnnotations", {"valueExpression"});
      return spec.Build(arena_);
    }
    const doc::Value* reinvocation = spec_->Find("reinvocationPolicy");
    spec.Set("reinvocationPolicy", reinvocation != nullptr ? *reinvocation : Text("Never"));
    const doc::Value* mutations = spec_->Find("mutations");
    if (mutations != nullptr && mutations->is_list()) spec.Set("mutations", Mutations(*mutations));
    return spec.Build(arena_);
  }

  doc::Value BindingSpec() {
    doc::MapBuilder spec;
    spec.Set("policyName", Text(Name()));
    if (mutating_) return spec.Build(arena_);
    const doc::Value* actions = spec_->Find("validationActions");
    if (actions != nullptr && actions->is_list() && actions->size() != 0) {
      // The API server rejects a binding with both Deny and Warn.
      const auto is = [](std::string_view name) {
        return [name](const doc::Value& one) { return one.is_string() && one.as_string() == name; };
      };
      doc::ListBuilder kept(*actions);
      if (std::ranges::any_of(kept.items(), is("Deny"))) std::erase_if(kept.items(), is("Warn"));
      spec.Set("validationActions", kept.Build(arena_));
    } else {
      const std::array deny{doc::Value::String("Deny")};
      spec.Set("validationActions", doc::MakeList(arena_, deny));
    }
    return spec.Build(arena_);
  }

  doc::Value Object(const std::string& kind, const std::string& name, const doc::Value& spec) {
    doc::MapBuilder metadata;
    metadata.Set("name", Text(name));
    // Only a policy from a cluster can own something.
    const doc::Value& own = *policy_.Find("metadata");
    if (!own.StringAt("uid").empty()) {
      doc::MapBuilder owner;
      owner.Set("apiVersion", Text(policy_.StringAt("apiVersion")));
      owner.Set("kind", Text(policy_.StringAt("kind")));
      owner.Set("name", Text(own.StringAt("name")));
      owner.Set("uid", Text(own.StringAt("uid")));
      const std::array owners{owner.Build(arena_)};
      metadata.Set("ownerReferences", doc::MakeList(arena_, owners));
    }
    doc::MapBuilder object;
    object.Set("apiVersion", Text("admissionregistration.k8s.io/v1"));
    object.Set("kind", Text(kind));
    object.Set("metadata", metadata.Build(arena_));
    object.Set("spec", spec);
    return object.Build(arena_);
  }

  const doc::Value& policy_;
  Fidelity fidelity_;
  std::vector<doc::Value> exceptions_;  // of this policy
  base::Arena& arena_;
  const doc::Value* spec_;
  std::string suffix_;  // of the names of rules for Pod controllers
  bool mutating_;
  bool only_pods_ = false;  // this rule for Pod controllers is left out
  std::vector<SkipCondition> skips_;
  FoldedExceptions folded_;
  std::string images_;  // what stands for `exceptions.allowedImages` without variables
  std::string values_;
  std::string shared_images_;  // and with them
  std::string shared_values_;
  std::vector<doc::Value> list_variables_;
  NativeForm form_;
};

}  // namespace

std::vector<NativeForm> ToNative(const doc::Value& policy, std::span<const doc::Value> exceptions,
                                 std::span<const std::string> written, base::Arena& arena,
                                 Fidelity fidelity) {
  Translation own(policy, exceptions, fidelity, arena);
  own.SkipAsWebhookDoes(written);
  std::vector<NativeForm> out{own.Run()};
  if (!out.front().refusals.empty()) return out;
  const Generated generated = Generate(policy, arena);
  for (const Variant& variant : generated.variants) {
    // Without operations the rule for Pods matches nothing, and neither does this one.
    if (!model::CelSpec(variant.spec).constraints()) continue;
    out.push_back(Translation(policy, variant, exceptions, fidelity, arena).Run());
  }
  for (const Refusal& refusal : generated.refusals) {
    NativeForm& form = out.emplace_back();
    form.controllers = base::Join(refusal.targets, ", ", &Target::kind);
    for (const Note& note : refusal.notes) {
      if (note.outcome != Note::Outcome::kRefused) continue;
      form.refusals.push_back(note.path + ": " + note.reason);
    }
  }
  return out;
}

}  // namespace portcullis::autogen
