// Warns of mistakes in a PolicyException that show only together with its policies, such as a field
// that none of their kinds has. `Members` describes the fields that a value may have.

#include "mistakes/exception_mistakes.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "autogen/classic.h"
#include "autogen/controllers.h"
#include "autogen/native.h"
#include "autogen/pod_metadata.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "mistakes/matched_objects.h"
#include "mistakes/replaced_false.h"
#include "mistakes/undefined_names.h"
#include "mistakes/unknown_members.h"
#include "model/cel_spec.h"
#include "model/exception.h"
#include "model/expressions.h"
#include "policy/common/field_errors.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
using guide::Members;

// Returns the policies that the exception names. Returns none if one is missing, because the
// missing policy may match any kind.
std::vector<Value> PoliciesOfException(const Value& exception,
                                       const world::PolicySources& policies) {
  std::vector<Value> out;
  for (const model::PolicyReference& reference : model::DecodeException(exception).references) {
    const std::vector<Value> named = policies.NamedBy(reference);
    if (named.empty()) return {};
    out.insert(out.end(), named.begin(), named.end());
  }
  return out;
}

bool MatchesPodControllers(const Value& spec) {
  const auto is_matched = [&](const autogen::Target& target) {
    const match::GroupVersionResource resource{target.group, target.version, target.resource};
    return MatchesRequest(spec, match::Operation::kCreate, resource) ||
           MatchesRequest(spec, match::Operation::kUpdate, resource);
  };
  const autogen::Controllers all = autogen::ChooseControllers(Value::EmptyMap());
  return std::ranges::any_of(all.defaults, is_matched) ||
         std::ranges::any_of(all.cronjobs, is_matched);
}

class CelExceptionCheck {
 public:
  CelExceptionCheck(const input::Document& exception, std::vector<Value> policies,
                    const schema::TypeTable& types)
      : exception_(exception),
        policies_(std::move(policies)),
        types_(types),
        author_(autogen::AuthorOfException(exception.root)) {
    base::Arena arena;
    for (const Value& policy : policies_) {
      const Value spec = doc::MapAt(policy, "spec");
      const Members object = IsAboutRequests(policy) ? ObjectOfConstraints(spec, types) : Members();
      matched_ = Members::Either(matched_, object);
      AddVariablesOf(spec, object);
      const autogen::Generated generated = autogen::Generate(policy, arena);
      for (const autogen::Variant& variant : generated.variants) {
        // This variant is evaluated on a Pod.
        if (variant.group == autogen::Group::kExtract) continue;
        Members& known = controllers_.try_emplace(variant.group, Members::Nothing()).first->second;
        known = Members::Either(known, ObjectOfConstraints(variant.spec, types));
      }
    }
  }

  base::ErrorList Run() {
    const Value spec = doc::MapAt(exception_.root, "spec");
    for (const model::Expression& one : model::ExpressionsOf(spec)) {
      if (one.source.empty()) continue;
      CheckFields(one.source, one.path);
      reads_pod_metadata_ = reads_pod_metadata_ || DependsOnPodMetadata(one.source);
    }
    // Only an annotation that can take effect is checked here. The loader warns of one that is
    // unusable with every policy.
    if (author_ == autogen::Author::kPolicy) CheckPodMetadata();
    return std::move(found_);
  }

 private:
  void AddVariablesOf(const Value& spec, const Members& object) {
    guide::KnownVariables own = VariablesOfRequest(object, types_);
    for (const Value& variable : model::CelSpec(spec).variables()) {
      const std::string name = "variables." + std::string(variable.StringAt("name"));
      Members value;
      guide::UnknownMembersOfCel(variable.StringAt("expression"), own, &value);
      own[name] = value;
      Members& known = policy_variables_.try_emplace(name, Members::Nothing()).first->second;
      known = Members::Either(known, value);
    }
  }

  std::vector<guide::UnknownMember> UnknownIn(std::string_view text, const Members& object) const {
    guide::KnownVariables variables = VariablesOfRequest(object, types_);
    variables.insert(policy_variables_.begin(), policy_variables_.end());
    return guide::UnknownMembersOfCel(text, variables, nullptr);
  }
  bool Lacks(const Members& object, std::string_view text,
             const guide::UnknownMember& member) const {
    return std::ranges::count(UnknownIn(text, object), member.name, &guide::UnknownMember::name) !=
           0;
  }

  // Warns of a field only if it is unknown both in the expression as written and in each form that
  // autogen makes of it for Pod controllers.
  void CheckFields(std::string_view text, const std::string& path) {
    Members as_written = matched_;
    Members all = matched_;
    std::vector<std::pair<std::string, Members>> moved;
    for (const auto& [group, object] : controllers_) {
      all = Members::Either(all, object);
      const auto rewritten = autogen::RewriteExpression(text, group, author_);
      if (!rewritten.ok()) continue;
      if (*rewritten == text) {
        as_written = Members::Either(as_written, object);
      } else {
        moved.emplace_back(*rewritten, object);
      }
    }
    for (const guide::UnknownMember& member : UnknownIn(text, as_written)) {
      const auto lacks_it = [&](const auto& form) {
        return Lacks(form.second, form.first, member);
      };
      if (!std::ranges::all_of(moved, lacks_it)) continue;
      cel::Issues issues;
      issues.Add(member.position, "undefined field '" + member.name + "'");
      Add(base::ErrorCode::kUnknownField, issues.Render(text), path,
          Lacks(all, text, member)
              ? member.Sentence()
              : member.text +
                    ", and on a controller this expression reads the Pod template: to read "
                    "the controller itself, test `object.kind` in the same expression");
    }
  }

  static bool DependsOnPodMetadata(std::string_view text) {
    const auto as = [text](autogen::Author author) {
      return autogen::RewriteExpression(text, autogen::Group::kDefaults, author).value_or("");
    };
    return as(autogen::Author::kPolicy) != as(autogen::Author::kException);
  }

  void CheckPodMetadata() {
    const std::string name(autogen::kPodMetadataAnnotation);
    const auto warn = [&](const std::string& why, const char* hint) {
      Add(base::ErrorCode::kInvalid, "the annotation " + name + " has no effect" + why,
          doc::RenderPath(doc::Path{"metadata", "annotations", name}), hint);
    };
    if (!reads_pod_metadata_)
      return warn(": the exception reads no labels or annotations", "remove it");
    bool has_warned = false;
    for (const Value& policy : policies_) {
      if (!MatchesPodControllers(doc::MapAt(policy, "spec"))) continue;
      has_warned = true;
      warn(" on " + std::string(policy.StringAt("kind")) + " " +
               std::string(doc::MapAt(policy, "metadata").StringAt("name")) +
               ", which matches Pod controllers itself",
           "remove it, and give the controller the same label or annotation as its Pods");
    }
    if (!has_warned && controllers_.empty())
      warn(": its policies have no rules for built-in Pod controllers", "remove it");
  }

  void Add(base::ErrorCode code, std::string message, std::string path, std::string hint) {
    base::Error& warning = found_.emplace_back(code, std::move(message), std::move(path));
    warning.hint = std::move(hint);
    warning.span = world::LocateError(exception_, warning);
  }

  const input::Document& exception_;
  std::vector<Value> policies_;
  const schema::TypeTable& types_;
  autogen::Author author_;
  Members matched_ = Members::Nothing();           // the objects that the policies match as written
  std::map<autogen::Group, Members> controllers_;  // the objects that autogen's rules match
  guide::KnownVariables policy_variables_;
  bool reads_pod_metadata_ = false;
  base::ErrorList found_;
};

}  // namespace

base::ErrorList FindExceptionMistakes(const input::Document& exception,
                                      const world::PolicySources& policies,
                                      const schema::TypeTable& types) {
  const bool is_classic = schema::ParseApiVersion(exception.api_version).group == "kyverno.io";
  std::vector<Value> named = PoliciesOfException(exception.root, policies);
  if (named.empty()) return {};
  if (!is_classic) return CelExceptionCheck(exception, std::move(named), types).Run();
  base::Arena arena;
  Members object = Members::Nothing();
  for (const Value& policy : named) {
    const autogen::ComputedRules computed = autogen::ClassicRules(policy, arena);
    for (const autogen::ComputedRule& rule : computed.rules)
      object = Members::Either(object, ObjectOfRule(rule.rule, types));
  }
  base::ErrorList out = FindUnknownMembersOfConditions(exception, object, types);
  for (base::Error& warning : FindUndefinedNamesOfConditions(exception, named, object))
    out.push_back(std::move(warning));
  for (base::Error& warning : FindReplacedFalse(exception, {"spec"}, object))
    out.push_back(std::move(warning));
  return out;
}

}  // namespace portcullis::mistakes
