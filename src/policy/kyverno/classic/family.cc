#include "policy/kyverno/classic/family.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include "autogen/pod_metadata.h"
#include "base/join.h"
#include "base/text.h"
#include "doc/metadata.h"
#include "jmespath/shared_expressions.h"
#include "pattern/operators.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/author_notes.h"
#include "policy/kyverno/classic/check_templates.h"
#include "policy/kyverno/classic/cleanup.h"
#include "policy/kyverno/classic/exceptions.h"
#include "policy/kyverno/classic/facts.h"
#include "policy/kyverno/classic/fields.h"
#include "policy/kyverno/classic/ignored_fields.h"
#include "policy/kyverno/classic/load.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "policy/kyverno/classic/set.h"
#include "policy/kyverno/classic/validate_policy.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

constexpr std::string_view kGroup = "kyverno.io/";
constexpr std::string_view kExceptionKind = "PolicyException";
// Data for policies: it is checked here and kept by those who look it up.
constexpr std::string_view kGlobalEntryKind = "GlobalContextEntry";

// The schema of a global context entry asks for one source. False: the document cannot be used.
bool HasOneSource(const SourceDocument& document, base::Arena& arena, LoadReport& report) {
  const doc::Value* spec = doc::Member(document.value, "spec");
  if (spec == nullptr) return true;
  const bool resource = doc::Member(*spec, "kubernetesResource") != nullptr;
  const bool call = doc::Member(*spec, "apiCall") != nullptr;
  if (resource != call) return true;
  FieldErrors errors;
  errors.Invalid("<nil>", "",
                 "\"spec\" must validate one and only one schema (oneOf). Found " +
                     std::string(resource ? "2 valid alternatives" : "none valid"));
  if (!resource) errors.Required("spec.kubernetesResource");
  const doc::Value* metadata = doc::Member(document.value, "metadata");
  report.refusal =
      errors.ToStatus(kGlobalEntryKind, "kyverno.io",
                      metadata == nullptr ? std::string_view() : metadata->StringAt("name"), arena);
  base::Error error(base::ErrorCode::kInvalid,
                    "either kubernetesResource or apiCall is required, and not both", "spec");
  error.span = document.span;
  report.errors.push_back(std::move(error));
  return false;
}

// One of them; none of a GlobalContextEntry.
struct Loaded final : LoadedDocument {
  std::shared_ptr<const Policy> policy;
  std::shared_ptr<const CleanupPolicy> cleanup;
  std::shared_ptr<const Exception> exception;
};

// For a set, which attaches exceptions to policies.
template <typename T>
std::unique_ptr<T> CopyAt(const T& loaded, const base::SourceSpan& span) {
  auto out = std::make_unique<T>(loaded);
  out->info.span = span;
  return out;
}

class ClassicLoader final : public FamilyLoader {
 public:
  explicit ClassicLoader(std::shared_ptr<CrossReferences> shared) : shared_(std::move(shared)) {}

  std::string_view name() const override { return "kyverno-classic"; }

  bool Handles(std::string_view api_version, std::string_view kind) const override {
    if (!api_version.starts_with(kGroup)) return false;
    const std::string_view version = api_version.substr(kGroup.size());
    if (kind == "ClusterPolicy" || kind == "Policy") return version == "v1" || version == "v2beta1";
    if (kind == kGlobalEntryKind && version == "v2alpha1") return true;
    return (kind == kExceptionKind || kind == "CleanupPolicy" || kind == "ClusterCleanupPolicy" ||
            kind == kGlobalEntryKind) &&
           (version == "v2" || version == "v2beta1");
  }

  std::shared_ptr<const LoadedDocument> Add(const SourceDocument& document, LoadMode mode,
                                            base::Arena& arena, LoadReport& report) override {
    const jmespath::SharedExpressions expressions;
    const doc::Value& object = document.value;
    const std::string_view kind = object.StringAt("kind");
    const bool exception = kind == kExceptionKind;
    const bool cleanup = kind.ends_with("CleanupPolicy");
    const bool entry = kind == kGlobalEntryKind;
    const bool strict = object.StringAt("apiVersion") == "kyverno.io/v2beta1";
    const std::span<const doc::Field> fields = exception ? kPolicyExceptionFields
                                               : cleanup ? kCleanupPolicyFields
                                               : entry   ? kGlobalEntryFields
                                               : strict  ? kStrictPolicyFields
                                                         : kPolicyFields;
    if (!exception && !entry) shared_->classic_policies.emplace(MetadataText(object, "name"));
    if (!ReadFields(document, fields, mode, arena, report))
      return exception ? AddInvalidException(document, arena, report) : nullptr;
    if (entry && mode != LoadMode::kWebhook && !HasOneSource(document, arena, report)) {
      return nullptr;
    }
    auto out = std::make_shared<Loaded>();
    const Surroundings surroundings{document.types, mode != LoadMode::kStrict, document.replaced};
    FieldErrors errors;
    // An API server has looked at names before anybody else is asked.
    if (mode == LoadMode::kStrict) {
      CheckObjectName(object, errors);
      CheckRuleNames(object, errors);
    }
    if (!exception && !entry) CheckTemplateEntries(object, errors);
    if (exception) {
      autogen::WarnOfUnusablePodMetadata(object, report.warnings);
      ValidateException(object, surroundings, errors);
      out->exception = LoadException(object, arena, errors, document.exception_use);
    } else if (cleanup) {
      ValidateCleanup(object, surroundings, errors);
      const std::shared_ptr<CleanupPolicy> policy = LoadCleanup(object, arena, errors);
      ResolveCleanupKinds(*policy, document.types, report.warnings);
      for (LoadReport::Note& note : DisableEmptiedFilters(object, *policy))
        Tell(std::move(note), mode, report);
      out->cleanup = policy;
      report.looks_up_objects = out->cleanup->looks_up_objects;
    } else if (entry) {
      ValidateGlobalEntry(object, errors);
    } else {
      ValidatePolicy(object, surroundings, arena, errors, report.warnings);
      if (mode == LoadMode::kWebhook && errors.empty())
        ValidateNewSpec(object, document.replaced, errors);
      std::shared_ptr<Policy> policy;
      if (errors.empty()) policy = LoadPolicy(object, arena, errors, &report.notes);
      out->policy = policy;
      if (policy != nullptr) {
        policy->self_service = SelfService::Load(object, report.notes);
        report.looks_up_objects = out->policy->looks_up_objects;
        report.params = out->policy->params;
      }
    }
    if (mode != LoadMode::kStrict) AddDeprecatedActions(object, report.warnings);
    if (errors.empty()) {
      report.stored = object;
      if (!exception && !entry) report.facts = FactsOf(object, arena);
      if (mode == LoadMode::kStrict) {
        base::Arena scratch;
        AddAuthorNotes(document, scratch, report.notes);
        report.user_path = UserVariablePath(document.value, scratch);
      }
      for (base::Error& ignored : FindIgnoredFields(object))
        Tell({std::move(ignored)}, mode, report);
      Take(*out, document.span);
      return out;
    }
    if (!report.refusal) report.refusal = RefusalOf(errors, arena);
    for (base::Error error : errors.list()) {
      error.span = document.span;
      report.errors.push_back(std::move(error));
    }
    return exception ? AddInvalidException(document, arena, report) : nullptr;
  }

  void Take(const LoadedDocument& document, const base::SourceSpan& span) override {
    const auto& loaded = static_cast<const Loaded&>(document);
    if (loaded.policy != nullptr) {
      policies_.push_back(CopyAt(*loaded.policy, span));
      shared_->classic_policies.insert(loaded.policy->info.name);
    }
    if (loaded.cleanup != nullptr) {
      cleanups_.push_back(CopyAt(*loaded.cleanup, span));
      shared_->classic_policies.insert(loaded.cleanup->info.name);
    }
    if (loaded.exception == nullptr) return;
    auto exception = std::make_shared<Exception>(*loaded.exception);
    exception->span = span;
    if (exception->scope.only_validates()) {
      if (exception->problem.empty()) exceptions_.push_back(std::move(exception));
      return;
    }
    for (const Exception::Ref& ref : exception->refs)
      shared_->of_classic_exceptions.push_back({exception->Key(), ref.policy});
    auto& list = exception->problem.empty() ? exceptions_ : invalid_exceptions_;
    list.push_back(std::move(exception));
  }

  FamilySets Finish(bool /*unbound_deny*/) override {
    SortAndReplace(exceptions_, [](const Exception& item) {
      const std::string_view ns = item.ns.empty() ? std::string_view("default") : item.ns;
      return std::pair(ns, std::string_view(item.name));
    });
    SortAndReplace(policies_,
                   [](const Policy& item) { return std::tie(item.info.ns, item.info.name); });
    SortAndReplace(cleanups_, [](const CleanupPolicy& item) {
      return std::tie(item.info.ns, item.info.name);
    });
    IndexNames();
    base::ErrorList notes;
    for (const auto& exception : exceptions_) Attach(exception, notes);
    for (const auto& policy : policies_) AddNearMisses(policy->info);
    for (const auto& policy : cleanups_) AddNearMisses(policy->info);
    base::ErrorList unheard;  // their errors say enough
    for (const auto& exception : invalid_exceptions_) Attach(exception, unheard);
    FamilySets sets;
    sets.push_back(std::make_unique<ClassicSet>(std::move(policies_), std::move(notes)));
    sets.push_back(std::make_unique<CleanupSet>(std::move(cleanups_)));
    return sets;
  }

 private:
  // Reports a note about a file, or the same as a warning to whoever writes to a cluster.
  static void Tell(LoadReport::Note note, LoadMode mode, LoadReport& report) {
    if (mode == LoadMode::kStrict) {
      report.notes.push_back(std::move(note));
    } else {
      report.warnings.push_back(note.error.path + ": " + note.error.message);
    }
  }

  std::shared_ptr<const LoadedDocument> AddInvalidException(const SourceDocument& document,
                                                            base::Arena& arena,
                                                            const LoadReport& report) {
    auto out = std::make_shared<Loaded>();
    out->exception =
        LoadInvalidException(document.value, arena, report.errors, document.exception_use);
    Take(*out, document.span);
    return out;
  }

  // What the schema of the kind says. False: the document cannot be used.
  static bool ReadFields(const SourceDocument& document, std::span<const doc::Field> fields,
                         LoadMode mode, base::Arena& arena, LoadReport& report) {
    doc::FieldFindings findings = doc::CheckFields(document.value, fields);
    if (mode == LoadMode::kStrict) FindUnreadMembers(document.value, findings);
    if (mode == LoadMode::kWebhook) {
      std::erase_if(findings.errors, [](const base::Error& error) {
        return error.code == base::ErrorCode::kUnsupported;
      });
    }
    if (!findings.errors.empty()) {
      FieldErrors errors;
      for (const base::Error& error : findings.errors) errors.Add(error);
      const doc::Value* metadata = doc::Member(document.value, "metadata");
      report.refusal = errors.ToStatus(
          document.value.StringAt("kind"), "kyverno.io",
          metadata == nullptr ? std::string_view() : metadata->StringAt("name"), arena);
    }
    return ReportFindings(findings, document, mode, {}, arena, report);
  }

  // The schema of the kind bounds them.
  static void CheckRuleNames(const doc::Value& object, FieldErrors& errors) {
    constexpr std::size_t kLongest = 63;
    const doc::Value* spec = doc::Member(object, "spec");
    const auto rules = spec == nullptr ? std::span<const doc::Value>() : doc::Items(*spec, "rules");
    for (std::size_t i = 0; i < rules.size(); ++i) {
      if (rules[i].StringAt("name").size() <= kLongest) continue;
      errors.TooLong(Index("spec.rules", i) + ".name", kLongest);
    }
  }

  static std::string KeyOf(const PolicyInfo& policy) {
    return policy.ns.empty() ? policy.name : policy.ns + "/" + policy.name;
  }

  void IndexNames() {
    for (const auto& policy : policies_) policy_by_key_.emplace(policy->Key(), policy.get());
    for (const auto& exception : exceptions_) {
      for (const Exception::Ref& ref : exception->refs) {
        std::vector<const Exception*>& list = exceptions_by_policy_[ref.policy];
        if (list.empty() || list.back() != exception.get()) list.push_back(exception.get());
      }
    }
    for (const CrossReferences::Reference& cel : shared_->of_cel_exceptions)
      cel_references_[{cel.kind, cel.policy}].push_back(cel.exception);
  }

  // An exception that has the name of a policy without its namespace, or is of the other API group,
  // counts as an invalid exception of that policy.
  void AddNearMisses(const PolicyInfo& policy) {
    const auto has_bare_name = [&](const auto& other) { return KeyOf(other->info) == policy.name; };
    const auto is_ambiguous = [&] {
      return policy_by_key_.contains(policy.name) || std::ranges::any_of(cleanups_, has_bare_name);
    };
    for (const Exception* exception : exceptions_by_policy_[policy.name]) {
      if (policy.ns.empty() || is_ambiguous()) break;
      if (exception->scope.only_validates()) continue;
      const auto ref = std::ranges::find(exception->refs, policy.name, &Exception::Ref::policy);
      auto missed = std::make_shared<Exception>(*exception);
      missed->refs = {{KeyOf(policy), ref->rules}};
      missed->problem = "its policyName must be " + KeyOf(policy);
      invalid_exceptions_.push_back(std::move(missed));
    }
    for (const std::string_view key : cel_references_[{policy.kind, policy.name}]) {
      auto stray = std::make_shared<Exception>();
      stray->name = key;
      stray->refs = {{KeyOf(policy), {"*"}}};
      stray->problem = "an exception of policies.kyverno.io cannot name a " + policy.kind;
      stray->has_match = false;
      invalid_exceptions_.push_back(std::move(stray));
    }
  }

  void Attach(const std::shared_ptr<const Exception>& exception, base::ErrorList& notes) {
    for (std::size_t i = 0; i < exception->refs.size(); ++i) {
      const std::string& name = exception->refs[i].policy;
      if (const auto found = policy_by_key_.find(name); found != policy_by_key_.end()) {
        Policy& policy = *found->second;
        const auto validates = [&](const auto& rule) {
          return rule->kind == RuleKind::kValidate && exception->Names(name, rule->name);
        };
        CheckRules(*exception, i, policy, notes);
        if (const std::string_view why =
                WhyNotAttached(exception->scope, std::ranges::any_of(policy.rules, validates),
                               policy.self_service);
            !why.empty()) {
          notes.emplace_back(base::ErrorCode::kUnsupported, "PolicyException " + exception->Key() +
                                                                " does not apply to policy " +
                                                                name + ": " + std::string(why));
          notes.back().span = exception->span;
          continue;
        }
        auto& attached =
            exception->scope.containers.empty() ? policy.exceptions : policy.container_exceptions;
        if (attached.empty() || attached.back() != exception) attached.push_back(exception);
        continue;
      }
      const auto cleanup = std::ranges::find_if(
          cleanups_, [&](const auto& policy) { return KeyOf(policy->info) == name; });
      base::Error note(base::ErrorCode::kNotFound,
                       "PolicyException " + exception->Key() + " refers to policy " + name +
                           (cleanup == cleanups_.end() ? ", which does not exist"
                                                       : ", which does not support exceptions"),
                       Index("spec.exceptions", i) + ".policyName");
      if (cleanup != cleanups_.end() && !exception->scope.only_validates()) {
        (*cleanup)->exceptions.push_back(exception);
        note.hint =
            "use spec.exclude; until then, each object that it matches is kept with an error";
      } else {
        note.hint = OtherSpelling(name);
      }
      note.span = exception->span;
      notes.push_back(std::move(note));
    }
  }

  // A hint for a name that lacks the namespace of its policy, or has a wrong one.
  std::string OtherSpelling(std::string_view name) const {
    const std::string_view bare = name.substr(name.rfind('/') + 1);
    const auto found = std::ranges::find_if(
        policies_, [&](const auto& policy) { return policy->info.name == bare; });
    return found == policies_.end() ? "" : "did you mean \"" + (*found)->Key() + "\"?";
  }

  // A generated rule exempts other objects than the author's rule, so it offers only names with the
  // prefix of the written one.
  static std::string HintForRuleName(std::string_view written,
                                     std::vector<std::string_view> names) {
    const auto prefix_of = [](std::string_view name) -> std::string_view {
      for (const std::string_view prefix : {"autogen-cronjob-", "autogen-"}) {
        if (name.starts_with(prefix)) return prefix;
      }
      return {};
    };
    std::erase_if(names,
                  [&](std::string_view name) { return prefix_of(name) != prefix_of(written); });
    if (names.empty()) return {};
    const std::string_view near =
        names.size() == 1 ? names.front() : base::ClosestName(written, names);
    constexpr std::size_t kMostListed = 8;
    return near.empty() ? "it has the rules " + base::JoinSome(names, kMostListed)
                        : "did you mean \"" + std::string(near) + "\"?";
  }

  // Names of rules that the policy does not have.
  static void CheckRules(const Exception& exception, std::size_t ref, const Policy& policy,
                         base::ErrorList& notes) {
    std::vector<std::string_view> names;
    for (const auto& rule : policy.rules) names.push_back(rule->name);
    const std::vector<std::string>& wanted = exception.refs[ref].rules;
    const auto names_rule = [&](const std::string& pattern) {
      return std::ranges::any_of(
          names, [&](std::string_view name) { return pattern::MatchWildcard(pattern, name); });
    };
    const auto takes_controls = [&](const auto& rule) {
      return exception.Names(policy.Key(), rule->name) && rule->body != nullptr &&
             rule->body->takes_partial_exceptions();
    };
    if (!exception.controls.empty() && std::ranges::any_of(wanted, names_rule) &&
        std::ranges::none_of(policy.rules, takes_controls)) {
      notes.emplace_back(base::ErrorCode::kUnsupported,
                         "PolicyException " + exception.Key() +
                             " lists podSecurity controls, but " +
                             "names no podSecurity rule of policy " + policy.Key(),
                         "spec.podSecurity");
      notes.back().span = exception.span;
    }
    const bool names_any = std::ranges::any_of(wanted, names_rule);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      // Who names a rule and those generated from it need not know whether there are any.
      if (names_rule(wanted[i]) || (names_any && wanted[i].starts_with("autogen-"))) continue;
      base::Error note(base::ErrorCode::kNotFound,
                       "PolicyException " + exception.Key() + ": policy " + policy.Key() +
                           " has no rule \"" + wanted[i] + "\"",
                       Index(Index("spec.exceptions", ref) + ".ruleNames", i));
      note.hint = HintForRuleName(wanted[i], names);
      note.span = exception.span;
      notes.push_back(std::move(note));
    }
  }

  const std::shared_ptr<CrossReferences> shared_;
  std::vector<std::unique_ptr<Policy>> policies_;
  std::vector<std::unique_ptr<CleanupPolicy>> cleanups_;
  std::vector<std::shared_ptr<Exception>> exceptions_;
  // They exempt nothing, but stop the rules that write. A valid namesake does not replace one.
  std::vector<std::shared_ptr<Exception>> invalid_exceptions_;
  // Finish makes these, so that it need not compare each exception with each policy.
  std::map<std::string, Policy*> policy_by_key_;
  std::map<std::string_view, std::vector<const Exception*>> exceptions_by_policy_;
  // The keys of exceptions of policies.kyverno.io, by the kind and name that they refer to.
  std::map<std::pair<std::string_view, std::string_view>, std::vector<std::string_view>>
      cel_references_;
};

}  // namespace

std::unique_ptr<FamilyLoader> NewLoader() {
  return classic::NewLoader(std::make_shared<CrossReferences>());
}

std::unique_ptr<FamilyLoader> NewLoader(std::shared_ptr<CrossReferences> shared) {
  return std::make_unique<ClassicLoader>(std::move(shared));
}

}  // namespace portcullis::policy::kyverno::classic
