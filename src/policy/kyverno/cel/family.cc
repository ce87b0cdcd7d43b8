#include "policy/kyverno/cel/family.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "base/text.h"
#include "cel/syntax/access.h"
#include "doc/accessors.h"
#include "model/template_entries.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/cel/deleting.h"
#include "policy/kyverno/cel/exceptions.h"
#include "policy/kyverno/cel/facts.h"
#include "policy/kyverno/cel/fields.h"
#include "policy/kyverno/cel/generating.h"
#include "policy/kyverno/cel/image_validating.h"
#include "policy/kyverno/cel/load.h"
#include "policy/kyverno/cel/mutating.h"
#include "policy/kyverno/cel/policy.h"
#include "policy/kyverno/cel/unsupported.h"
#include "policy/kyverno/cel/validating.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno {
namespace {

constexpr std::string_view kGroup = "policies.kyverno.io/";
constexpr std::string_view kExceptionKind = "PolicyException";

base::Error Note(base::ErrorCode code, std::string text, const base::SourceSpan& span) {
  base::Error note(code, std::move(text));
  note.span = span;
  return note;
}

void AddErrors(const base::ErrorList& errors, const SourceDocument& document, LoadReport& report) {
  for (base::Error error : errors) {
    error.span = document.span;
    report.errors.push_back(std::move(error));
  }
}

// An operation that there is not: the API server stores it, and the rule never fires with it.
void NoteOperations(const doc::Value& policy, LoadReport& report) {
  constexpr std::string_view kOperations[] = {"CREATE", "UPDATE", "DELETE", "CONNECT", "*"};
  const doc::Value constraints = doc::MapAt(SpecOf(policy), "matchConstraints");
  for (const std::string_view list : {"resourceRules", "excludeResourceRules"}) {
    const auto rules = doc::Items(constraints, list);
    for (std::size_t i = 0; i < rules.size(); ++i) {
      if (!rules[i].is_map()) continue;
      const auto operations = doc::Items(rules[i], "operations");
      for (std::size_t k = 0; k < operations.size(); ++k) {
        if (!operations[k].is_string()) continue;
        const std::string name(operations[k].as_string());
        if (std::ranges::find(kOperations, name) != std::end(kOperations)) continue;
        LoadReport::Note& note = report.notes.emplace_back();
        const std::string rule = Index(Child("spec.matchConstraints", list), i);
        note.error = base::Error(base::ErrorCode::kUnsupported,
                                 "\"" + name + "\" is not an operation: the rule never matches it",
                                 Index(Child(rule, "operations"), k));
        const std::string_view near = base::ClosestName(name, kOperations);
        if (!near.empty()) note.error.hint = "did you mean \"" + std::string(near) + "\"?";
        note.is_sure = true;
      }
    }
  }
}

// A policy or an exception.
struct Loaded final : LoadedDocument {
  std::shared_ptr<const PolicyCommon> policy;
  std::shared_ptr<const PolicyException> exception;
};

// A kind and its policies so far.
struct Kind {
  std::unique_ptr<KindLoader> loader;
  PolicyList policies;
  std::vector<std::string> refused;  // names

  bool Reads(std::string_view name) const {
    const PolicyKind* kind = FindPolicyKind(name);
    return kind != nullptr && kind->family == policy::Family::kKyvernoCel &&
           kind->verb == loader->verb();
  }
  // For a set, which attaches exceptions to it. It shares the variants, unless the document has
  // moved.
  std::unique_ptr<PolicyCommon> Copy(const PolicyCommon& policy,
                                     const base::SourceSpan& span) const {
    std::unique_ptr<PolicyCommon> out = loader->Copy(policy);
    out->info.span = span;
    if (!out->variants.empty() && out->variants.front()->info.span.ToString() != span.ToString())
      UnshareVariants(*out);
    return out;
  }
  // Call it before changing a variant.
  void UnshareVariants(PolicyCommon& policy) const {
    for (auto& variant : policy.variants) variant = Copy(*variant, policy.info.span);
  }
};

// Lists exceptions under each policy name that they refer to.
using ExceptionsByPolicy =
    std::map<std::string_view, std::vector<std::shared_ptr<PolicyException>>>;

ExceptionsByPolicy ByPolicyName(std::span<const std::shared_ptr<PolicyException>> exceptions) {
  ExceptionsByPolicy out;
  for (const auto& exception : exceptions) {
    for (const PolicyRef& ref : exception->refs) {
      auto& list = out[ref.name];
      if (list.empty() || list.back() != exception) list.push_back(exception);
    }
  }
  return out;
}

std::span<const std::shared_ptr<PolicyException>> Naming(const ExceptionsByPolicy& index,
                                                         std::string_view name) {
  const auto found = index.find(name);
  if (found == index.end()) return {};
  return found->second;
}

class KyvernoLoader final : public FamilyLoader {
 public:
  explicit KyvernoLoader(std::shared_ptr<CrossReferences> shared) : shared_(std::move(shared)) {
    for (auto make : {NewMutatingLoader, NewValidatingLoader, NewGeneratingLoader,
                      NewDeletingLoader, NewImageValidatingLoader}) {
      kinds_.push_back({make(), {}, {}});
    }
  }

  std::string_view name() const override { return "kyverno-cel"; }

  bool Handles(std::string_view api_version, std::string_view kind) const override {
    if (!api_version.starts_with(kGroup)) return false;
    const std::string_view version = api_version.substr(kGroup.size());
    if (version != "v1" && version != "v1beta1" && version != "v1alpha1") return false;
    if (kind == kExceptionKind) return true;
    const PolicyKind* known = FindPolicyKind(kind);
    if (known == nullptr || known->family != policy::Family::kKyvernoCel) return false;
    // The namespaced kinds were never served as v1alpha1.
    return version != "v1alpha1" || !known->namespaced;
  }

  std::shared_ptr<const LoadedDocument> Add(const SourceDocument& document, LoadMode mode,
                                            base::Arena& arena, LoadReport& report) override {
    if (document.exception_use.is_untrusted) return AddUntrusted(document);
    const auto kind = Find(document.value.StringAt("kind"));
    const bool exception = kind == kinds_.end();
    const FieldFindings findings =
        CheckFields(document.value, exception ? kPolicyExceptionFields : kind->loader->fields());
    bool usable = ReportFindings(findings, document, mode, {}, arena, report);
    if (usable && !exception && mode != LoadMode::kStrict) {
      usable = AllowsHttp(document, arena, report);
    }
    auto out = std::make_shared<Loaded>();
    if (usable && exception) out->exception = ReadException(document, arena, report);
    if (usable && !exception) out->policy = ReadPolicy(*kind, document, mode, arena, report);
    if (out->exception != nullptr || out->policy != nullptr) {
      report.stored = document.value;
      Take(*out, document.span);
      return out;
    }
    if (exception) {
      out->exception = InvalidException(document, report);
      Take(*out, document.span);
      return out;
    }
    const doc::Value* metadata = doc::Member(document.value, "metadata");
    kind->refused.emplace_back(metadata == nullptr ? "" : metadata->StringAt("name"));
    return nullptr;
  }

  void Take(const LoadedDocument& document, const base::SourceSpan& span) override {
    const auto& loaded = static_cast<const Loaded&>(document);
    if (loaded.policy != nullptr) {
      Kind& kind = *Find(loaded.policy->info.kind);
      kind.policies.push_back(kind.Copy(*loaded.policy, span));
    } else if (loaded.exception->is_untrusted) {
      untrusted_exceptions_.push_back(std::make_shared<PolicyException>(*loaded.exception));
    } else {
      auto exception = std::make_shared<PolicyException>(*loaded.exception);
      exception->span = span;
      if (exception->scope.only_validates()) {
        if (exception->problem.empty()) exceptions_.push_back(std::move(exception));
        return;
      }
      for (const PolicyRef& ref : exception->refs)
        shared_->of_cel_exceptions.push_back({exception->key, ref.name, ref.kind});
      auto& list = exception->problem.empty() ? exceptions_ : invalid_exceptions_;
      list.push_back(std::move(exception));
    }
  }

  FamilySets Finish(bool /*unbound_deny*/) override {
    SortAndReplace(exceptions_,
                   [](const PolicyException& item) { return std::tie(item.ns, item.name); });
    IndexNames();
    base::ErrorList notes;
    for (const auto& exception : exceptions_) CheckRefs(*exception, notes);
    for (const Kind& kind : kinds_) {
      for (const auto& policy : kind.policies) AddNearMisses(policy->info);
    }
    FamilySets sets;
    for (Kind& kind : kinds_) {
      SortAndReplace(kind.policies, [](const PolicyCommon& item) {
        return std::tie(item.info.ns, item.info.name);
      });
      for (const auto& policy : kind.policies) {
        Attach(kind, *policy, notes);
        if (policy->info.type->verb == Verb::kDelete) AttachUntrusted(*policy);
      }
      std::unique_ptr<KindSet> set = kind.loader->Build(std::move(kind.policies));
      // What concerns no kind in particular is told by the first.
      set->TakeNotes(std::exchange(notes, {}));
      sets.push_back(std::move(set));
    }
    return sets;
  }

 private:
  std::vector<Kind>::iterator Find(std::string_view kind) {
    return std::find_if(kinds_.begin(), kinds_.end(),
                        [kind](const Kind& known) { return known.Reads(kind); });
  }

  // An untrusted exception is never refused, because its faults must not let a deletion go ahead.
  std::shared_ptr<const LoadedDocument> AddUntrusted(const SourceDocument& document) {
    FieldErrors errors;
    std::vector<std::string> warnings;
    auto out = std::make_shared<Loaded>();
    out->exception = std::make_shared<PolicyException>(
        LoadException(document.value, errors, warnings, document.exception_use));
    Take(*out, document.span);
    return out;
  }

  // Offline the answers come from files, and anyone may use them.
  static bool AllowsHttp(const SourceDocument& document, base::Arena& arena, LoadReport& report) {
    if (!FindPolicyKind(document.value.StringAt("kind"))->namespaced) return true;
    const doc::Value* spec = doc::Member(document.value, "spec");
    if (spec == nullptr || !UsesHttp(*spec)) return true;
    FieldErrors errors;
    errors.Forbidden("spec", kNoHttp);
    report.refusal = RefusalOf(errors, {}, arena);
    AddErrors(errors.list(), document, report);
    return false;
  }

  // A stored policy still loads, so that it goes on denying what it matches.
  static bool IsSupported(const PolicyCommon& policy, const SourceDocument& document, LoadMode mode,
                          base::Arena& arena, LoadReport& report) {
    const FieldErrors errors = FindUnsupported(policy, SpecOf(document.value));
    if (errors.empty()) return true;
    if (mode == LoadMode::kStrict) {
      for (const base::Error& error : errors.list())
        report.notes.push_back({.error = error, .is_sure = true});
      return true;
    }
    report.refusal = RefusalOf(errors, {}, arena);
    AddErrors(errors.list(), document, report);
    return false;
  }

  // What can be read of an exception whose errors are in `report`.
  static std::shared_ptr<const PolicyException> InvalidException(const SourceDocument& document,
                                                                 const LoadReport& report) {
    FieldErrors errors;
    std::vector<std::string> warnings;
    auto out = std::make_shared<PolicyException>(
        LoadException(document.value, errors, warnings, document.exception_use));
    std::erase_if(out->form.conditions,
                  [](const NamedExpression& condition) { return !condition.expression; });
    out->form.controls.clear();
    out->problem = "see " + report.errors.front().path;
    return out;
  }

  static std::shared_ptr<const PolicyCommon> ReadPolicy(const Kind& kind,
                                                        const SourceDocument& document,
                                                        LoadMode mode, base::Arena& arena,
                                                        LoadReport& report) {
    FieldErrors errors;
    std::unique_ptr<PolicyCommon> policy = kind.loader->Load(document.value, arena, errors);
    if (!errors.empty()) {
      report.refusal = kind.loader->Refusal(errors, arena);
      if (mode == LoadMode::kStrict) {
        errors = FieldErrors(FieldErrors::Extent::kWhole);
        kind.loader->Load(document.value, arena, errors);
      }
      AddErrors(errors.list(), document, report);
      return nullptr;
    }
    if (!IsSupported(*policy, document, mode, arena, report)) return nullptr;
    report.looks_up_objects = policy->looks_up_objects;
    report.facts = FactsOf(document.value, policy->info.reads);
    AddVariants(*kind.loader, document.value, arena, *policy, report.warnings);
    policy->self_service = SelfService::Load(document.value, report.notes);
    for (const auto& variant : policy->variants) {
      variant->self_service = policy->self_service;
      variant->info.span = document.span;
    }
    NoteOperations(document.value, report);
    if (!model::TemplateEntryNames(document.value).empty())
      report.warnings.emplace_back(
          "the annotation portcullis/templates has no effect: it is only for a ClusterPolicy or "
          "Policy");
    return policy;
  }

  static std::shared_ptr<const PolicyException> ReadException(const SourceDocument& document,
                                                              base::Arena& arena,
                                                              LoadReport& report) {
    FieldErrors errors;
    auto exception = std::make_shared<PolicyException>(
        LoadException(document.value, errors, report.warnings, document.exception_use));
    if (errors.empty()) {
      const auto& conditions = exception->form.conditions;
      report.looks_up_objects = std::any_of(
          conditions.begin(), conditions.end(),
          [](const NamedExpression& condition) { return LooksUpObjects(condition.expression); });
      for (const Validation& control : exception->form.controls) {
        report.looks_up_objects = report.looks_up_objects || LooksUpObjects(control.expression) ||
                                  LooksUpObjects(control.message_expression);
      }
      return exception;
    }
    report.refusal = RefusalOf(errors, {}, arena);
    // Readers of many files want to know which exception it is, and what it was meant for.
    std::string title = "PolicyException " + exception->key;
    for (const PolicyRef& ref : exception->refs) {
      title += (&ref == exception->refs.data() ? " for " : ", ") + ref.kind + " " + ref.name;
    }
    base::ErrorList named = errors.list();
    for (base::Error& error : named) error.message = title + ": " + error.message;
    AddErrors(named, document, report);
    return nullptr;
  }

  void IndexNames() {
    for (const Kind& kind : kinds_) {
      for (const auto& policy : kind.policies) names_.emplace(policy->info.name, policy->info.kind);
    }
    exceptions_by_name_ = ByPolicyName(exceptions_);
    invalid_by_name_ = ByPolicyName(invalid_exceptions_);
    untrusted_by_name_ = ByPolicyName(untrusted_exceptions_);
  }

  // The valid exceptions that refer to a policy of this name, of whatever kind.
  std::span<const std::shared_ptr<PolicyException>> ExceptionsNaming(std::string_view name) const {
    return Naming(exceptions_by_name_, name);
  }

  // Every reference names a policy that exists.
  void CheckRefs(const PolicyException& exception, base::ErrorList& notes) const {
    for (std::size_t i = 0; i < exception.refs.size(); ++i) {
      const PolicyRef& ref = exception.refs[i];
      const auto kind = std::find_if(kinds_.begin(), kinds_.end(),
                                     [&](const Kind& known) { return known.Reads(ref.kind); });
      const std::string title = "PolicyException " + exception.key;
      const std::string path = "spec.policyRefs[" + std::to_string(i) + "].";
      if (kind == kinds_.end()) {
        notes.push_back(
            Note(base::ErrorCode::kNotFound,
                 title + " refers to kind " + ref.kind + ", which does not support exceptions",
                 exception.span));
        notes.back().path = path + "kind";
        continue;
      }
      const bool known = names_.contains({ref.name, ref.kind});
      const auto& refused = kind->refused;
      if (!known && std::find(refused.begin(), refused.end(), ref.name) == refused.end()) {
        notes.push_back(Note(base::ErrorCode::kNotFound,
                             title + " refers to " + ref.kind + " " + ref.name +
                                 ", which does not exist" + OtherKind(ref),
                             exception.span));
        notes.back().path = path + "name";
      }
    }
  }

  // A policy of the name that the reference misses by its kind.
  std::string OtherKind(const PolicyRef& ref) const {
    for (const Kind& kind : kinds_) {
      for (const auto& policy : kind.policies) {
        if (policy->info.name == ref.name)
          return ": there is a " + policy->info.kind + " of that name";
      }
    }
    return {};
  }

  // An exception that has the name of a policy that may write, but the wrong kind or API group,
  // counts as an invalid exception of that policy.
  void AddNearMisses(const PolicyInfo& policy) {
    if (policy.type->verb == Verb::kValidate || policy.type->verb == Verb::kVerifyImages) return;
    const auto add = [&](PolicyException exception, std::string problem) {
      exception.refs = {{policy.name, policy.kind}};
      exception.form.controls.clear();
      exception.problem = std::move(problem);
      invalid_exceptions_.push_back(std::make_shared<PolicyException>(std::move(exception)));
    };
    const auto add_if_missed = [&](const std::shared_ptr<PolicyException>& exception) {
      const auto stops_it = [&](const NearMiss& miss) {
        return miss.stops_policy && miss.actual == policy.type &&
               exception->refs[miss.index].name == policy.name;
      };
      if (!exception->RefersTo(policy.kind, policy.name) &&
          std::ranges::any_of(
              FindNearMisses(exception->refs, exception->scope.only_validates(), names_), stops_it))
        add(*exception, "its policyRefs lack the kind " + policy.kind);
    };
    std::ranges::for_each(ExceptionsNaming(policy.name), add_if_missed);
    if (policy.type->verb == Verb::kDelete)
      std::ranges::for_each(Naming(invalid_by_name_, policy.name), add_if_missed);
    if (shared_->classic_policies.contains(policy.name)) return;
    const std::string with_namespace = policy.ns + "/" + policy.name;
    for (const CrossReferences::Reference& classic : shared_->of_classic_exceptions) {
      const auto replaces_it = [&](const auto& exception) {
        return exception->key == classic.exception && exception->RefersTo(policy.kind, policy.name);
      };
      const bool names_it = classic.policy == policy.name || classic.policy == with_namespace;
      if (!names_it || std::ranges::any_of(ExceptionsNaming(policy.name), replaces_it)) continue;
      PolicyException stray;
      stray.key = classic.exception;
      add(std::move(stray), "a " + policy.kind + " needs an exception of policies.kyverno.io");
    }
  }

  void Attach(const Kind& kind, PolicyCommon& policy, base::ErrorList& notes) const {
    if (!ExceptionsNaming(policy.info.name).empty() || !invalid_exceptions_.empty())
      kind.UnshareVariants(policy);
    for (const auto& exception : ExceptionsNaming(policy.info.name)) {
      if (!exception->RefersTo(policy.info.kind, policy.info.name) ||
          !model::IsAmong({policy.info.kind, policy.info.ns, policy.info.name},
                          exception->policy_namespaces))
        continue;
      const std::string& tenant = exception->scope.tenant;
      if (!tenant.empty() && !policy.info.ns.empty() && policy.info.ns != tenant) continue;
      // A DeletingPolicy gets the stand-in of a tenant's exception, which has its own warning.
      if (!tenant.empty() && exception->scope.containers.empty() &&
          policy.info.type->verb == Verb::kDelete)
        continue;
      const bool validates =
          policy.info.type->verb == Verb::kValidate && policy.mode == Mode::kKubernetes;
      if (const std::string_view why =
              WhyNotAttached(exception->scope, validates, policy.self_service);
          !why.empty()) {
        notes.push_back(Note(base::ErrorCode::kUnsupported,
                             "PolicyException " + exception->key + " does not apply to policy " +
                                 policy.info.name + ": " + std::string(why),
                             exception->span));
        continue;
      }
      NoteUnhonoured(*exception, policy, notes);
      NoteUnknownVariables(*exception, policy, notes);
      NoteMissingRequest(*exception, policy.info, notes);
      AttachTo(policy, exception, notes);
      for (const auto& variant : policy.variants) {
        AttachTo(*variant, exception, notes);
      }
    }
    for (const auto& exception : invalid_exceptions_) {
      if (!exception->RefersTo(policy.info.kind, policy.info.name)) continue;
      policy.exceptions.push_back({exception, nullptr});
      for (const auto& variant : policy.variants)
        variant->exceptions.push_back({exception, nullptr});
    }
  }

  void AttachUntrusted(PolicyCommon& policy) const {
    for (const auto& exception : Naming(untrusted_by_name_, policy.info.name)) {
      if (exception->RefersTo(policy.info.kind, policy.info.name))
        policy.exceptions.push_back({exception, nullptr});
    }
  }

  static void NoteUnknownVariables(const PolicyException& exception, const PolicyCommon& policy,
                                   base::ErrorList& notes) {
    for (std::size_t i = 0; i < exception.form.controls.size(); ++i) {
      const cel::Ast& ast = exception.form.controls[i].expression.program->checked().ast;
      for (cel::ExprId id = 1; id < ast.size(); ++id) {
        const cel::Expr& node = ast.node(id);
        if (node.kind != cel::ExprKind::kSelect || node.test_only ||
            cel::PathOfNode(ast, node.target) != "variables" ||
            std::ranges::count(policy.variables, node.name, &NamedExpression::name) != 0)
          continue;
        notes.push_back(Note(base::ErrorCode::kNotFound,
                             "PolicyException " + exception.key + ": policy " + policy.info.name +
                                 " has no variable " + std::string(node.name),
                             exception.span));
        notes.back().path = Index("spec.validations", i);
      }
    }
  }

  static void NoteMissingRequest(const PolicyException& exception, const PolicyInfo& policy,
                                 base::ErrorList& notes) {
    if (policy.type->verb != Verb::kDelete) return;
    for (const char* variable : {"request", "oldObject"}) {
      if (!exception.form.Reads(variable)) continue;
      notes.push_back(Note(base::ErrorCode::kUnsupported,
                           "PolicyException " + exception.key + " reads " + variable + ", which " +
                               policy.kind + " " + policy.name +
                               " does not have, so it can stop the policy for every object",
                           exception.span));
      notes.back().hint = "read `object` instead";
    }
  }

  static void NoteUnhonoured(const PolicyException& exception, const PolicyCommon& policy,
                             base::ErrorList& notes) {
    const std::string title = "PolicyException " + exception.key;
    if (!exception.IsFor(policy.mode == Mode::kJson ? "JSON" : "Kubernetes")) {
      notes.push_back(Note(base::ErrorCode::kUnsupported,
                           title + " is for evaluation mode \"" + exception.evaluation_mode +
                               "\" and does not apply to policy " + policy.info.name,
                           exception.span));
    }
    const std::string_view unread = exception.Unread(policy.exception_lists);
    if (unread.empty()) return;
    notes.push_back(Note(
        base::ErrorCode::kUnsupported,
        title + " for " + policy.info.kind + " " + policy.info.name + ": " + std::string(unread),
        exception.span));
    notes.back().hint = policy.info.type->verb == Verb::kVerifyImages
                            ? "this kind cannot read it: narrow the policy's matchImageReferences"
                            : "read the list in the policy, or select objects with matchConditions";
  }

  const std::shared_ptr<CrossReferences> shared_;
  std::vector<Kind> kinds_;
  std::vector<std::shared_ptr<PolicyException>> exceptions_;
  // They exempt nothing, but stop the policies that write. A valid namesake does not replace one.
  std::vector<std::shared_ptr<PolicyException>> invalid_exceptions_;
  std::vector<std::shared_ptr<PolicyException>> untrusted_exceptions_;  // see ExceptionUse
  // Finish makes these, so that it need not compare each exception with each policy.
  PolicyNames names_;
  ExceptionsByPolicy exceptions_by_name_;
  ExceptionsByPolicy invalid_by_name_;
  ExceptionsByPolicy untrusted_by_name_;
};

}  // namespace

std::unique_ptr<FamilyLoader> NewLoader() { return NewLoader(std::make_shared<CrossReferences>()); }

std::unique_ptr<FamilyLoader> NewLoader(std::shared_ptr<CrossReferences> shared) {
  return std::make_unique<KyvernoLoader>(std::move(shared));
}

}  // namespace portcullis::policy::kyverno
