#include "mistakes/policy_check.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "analysis/keys.h"
#include "base/strings.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "guide/error_help.h"
#include "mistakes/broken_expressions.h"
#include "mistakes/certain_failures.h"
#include "mistakes/exception_expiry.h"
#include "mistakes/exception_mistakes.h"
#include "mistakes/policy_mistakes.h"
#include "mistakes/subresource_selectors.h"
#include "mistakes/unknown_members.h"
#include "mistakes/unseen_scaling.h"
#include "model/cel_spec.h"
#include "policy/common/field_errors.h"
#include "policy/native/validating/type_check.h"
#include "world/hints/yaml_hints.h"

namespace portcullis::mistakes {
namespace {

// Adds the path, such as "variables.name", of each variable that an expression or a template below
// `value` reads. The YAML and JSON readers limit the depth of the recursion.
void AddVariableReads(const doc::Value& value, std::set<std::string>& reads) {
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) AddVariableReads(item, reads);
  } else if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) AddVariableReads(entry.value, reads);
  }
  if (!value.is_string()) return;
  constexpr std::string_view kPrefix = "variables.";
  const std::string_view text = value.as_string();
  if (cel::Ast ast; cel::ParseWithAllMacros(text, ast)) {
    for (cel::ExprId id = 1; id < ast.size(); ++id) {
      std::string path = cel::PathOfNode(ast, id);
      if (path.starts_with(kPrefix)) reads.insert(std::move(path));
    }
    return;
  }
  for (std::size_t at = text.find(kPrefix); at != text.npos;) {
    std::size_t end = at + kPrefix.size();
    while (end < text.size() && base::IsWordCharacter(text[end])) ++end;
    reads.emplace(text.substr(at, end - at));
    at = text.find(kPrefix, end);
  }
}

// Returns each distinct error in a message of the API server, such as "undefined field 'limits'".
std::string ShortTexts(std::string_view message) {
  std::size_t begin = 0;
  std::vector<std::string_view> seen;
  std::string out;
  for (const guide::ExpressionError& error : guide::FindExpressionErrors(message, &begin)) {
    if (std::ranges::contains(seen, error.text)) continue;
    seen.push_back(error.text);
    out.append(out.empty() ? "\"" : ", \"").append(error.text).append("\"");
  }
  return out;
}

class PolicyCheck {
 public:
  PolicyCheck(const world::PolicySource& source, const CheckSurroundings& around)
      : source_(source), document_(source.document), around_(around), types_(around.types) {}

  CheckFindings Run() {
    AddForExpressions(FindBrokenExpressions(document_, source_.report));
    if (!source_.loaded) return std::move(out_);
    using Search = void (PolicyCheck::*)();
    for (const Search search :
         {&PolicyCheck::Expiry, &PolicyCheck::UnknownFields, &PolicyCheck::CommonMistakes,
          &PolicyCheck::CertainFailures, &PolicyCheck::Selectors, &PolicyCheck::BesideOthers,
          &PolicyCheck::UnusedVariables, &PolicyCheck::ParamKind, &PolicyCheck::Keys,
          &PolicyCheck::UnreachableRules}) {
      out_.is_complete = around_.may_continue();
      if (!out_.is_complete) break;
      (this->*search)();
    }
    return std::move(out_);
  }

 private:
  void Add(std::string path, std::string text, std::string hint = {}) {
    base::Error warning(base::ErrorCode::kInvalid, std::move(text), std::move(path));
    warning.hint = std::move(hint);
    AddForFields({std::move(warning)});
  }

  void AddForFields(base::ErrorList warnings) {
    for (base::Error& warning : warnings) {
      warning.span = document_.LocateField(warning.path);
      out_.warnings.push_back(std::move(warning));
    }
  }

  // Adds warnings whose hints may propose an edit inside an expression.
  void AddForExpressions(base::ErrorList warnings) {
    for (base::Error& warning : warnings) {
      world::FitHintToYaml(document_, warning);
      out_.warnings.push_back(std::move(warning));
    }
  }

  void Expiry() {
    if (auto expiry = ExpiryWarning(document_, around_.now_ns))
      (expiry->is_coming ? out_.reminders : out_.warnings).push_back(std::move(expiry->warning));
  }

  void UnknownFields() {
    base::ErrorList unknown = FindUnknownMembers(document_, types_);
    if (document_.kind == "ValidatingAdmissionPolicy") AddTypeErrors(unknown);
    std::ranges::move(unknown, std::back_inserter(out_.warnings));
  }

  // Adds what the API server's type check reports. A warning in `unknown` about the same expression
  // is removed, and gives its hint to the API server's text.
  void AddTypeErrors(base::ErrorList& unknown) {
    for (const policy::native::TypeCheckWarning& warning :
         policy::native::TypeCheckPolicy(document_.root, types_)) {
      base::Error error(base::ErrorCode::kInvalid, warning.warning, warning.field_ref);
      while (error.message.ends_with('\n')) error.message.pop_back();
      error.span = world::LocateError(document_, error);
      error.hint = "the API server reports this in status.typeChecking";
      if (!warning.is_false_alarm) {
        const auto same = std::ranges::find(unknown, error.path, &base::Error::path);
        if (same != unknown.end()) error.hint = same->hint;
        std::erase_if(unknown, [&](const base::Error& one) { return one.path == error.path; });
        out_.warnings.push_back(std::move(error));
        continue;
      }
      error.message = "the API server's type check will report " + ShortTexts(warning.warning);
      error.hint = "false positive: the field exists and the expression is valid";
      out_.notes.push_back(std::move(error));
    }
  }

  void CommonMistakes() { AddForExpressions(FindMistakes(document_, types_)); }

  void CertainFailures() {
    base::ErrorList failures = FindCertainFailures(document_.root, types_);
    for (base::Error& failure : failures) {
      failure.message = DescribeCertainFailure(failure);
      failure.hint = "the webhook refuses the policy, unless its stored version fails in that way";
    }
    AddForFields(std::move(failures));
  }

  void Selectors() { AddForFields(FindSelectorsOnSubresources(document_.root)); }

  // Finds what shows only when a document is read together with other policies or a ConfigMap.
  void BesideOthers() {
    if (document_.role == input::DocumentRole::kException)
      return AddForExpressions(FindExceptionMistakes(document_, around_.policies(), types_));
    AddForFields(FindUnfilledTemplates(document_.root, around_.config_maps));
    if (!FindUnseenScaling(document_.root, {}, types_).empty())
      AddForFields(FindUnseenScaling(document_.root, around_.policies(), types_));
  }

  void UnusedVariables() {
    const doc::Value spec = doc::MapAt(document_.root, "spec");
    const auto variables = model::CelSpec(spec).variables();
    if (variables.empty()) return;
    std::set<std::string> reads;
    AddVariableReads(spec, reads);
    for (std::size_t i = 0; i < variables.size(); ++i) {
      const std::string name(variables[i].StringAt("name"));
      if (name.empty() || reads.contains("variables." + name)) continue;
      Add(policy::Index("spec.variables", i) + ".name", "variable \"" + name + "\" is never used");
    }
  }

  void ParamKind() {
    const doc::Value kind = model::CelSpec::Of(document_.root).param_kind();
    if (!kind.is_map()) return;
    const std::string_view api_version = kind.StringAt("apiVersion");
    const std::string_view name = kind.StringAt("kind");
    if (types_.FindKind(api_version, name) != nullptr) return;
    const std::string near_version = types_.ClosestApiVersion(api_version, name);
    const std::string_view near = types_.ClosestKind(name, api_version);
    std::string hint = "pass its CustomResourceDefinition with --crd";
    if (!near_version.empty()) {
      hint = "did you mean apiVersion " + near_version + "?";
    } else if (!near.empty()) {
      hint = "did you mean " + std::string(near) + "?";
    }
    Add("spec.paramKind.kind",
        "no matches for kind \"" + std::string(name) + "\" in version \"" +
            std::string(api_version) + "\"",
        hint);
  }

  void Keys() { AddForFields(analysis::KeysOf(document_.root).unusable); }

  void UnreachableRules() {
    if (around_.installation != nullptr)
      AddForFields(webhooks::ReachOf(document_.root, *around_.installation).unreachable);
  }

  const world::PolicySource& source_;
  const input::Document& document_;
  const CheckSurroundings& around_;
  const schema::TypeTable& types_;
  CheckFindings out_;
};

}  // namespace

CheckFindings CheckPolicy(const world::PolicySource& source,
                          const CheckSurroundings& surroundings) {
  return PolicyCheck(source, surroundings).Run();
}

}  // namespace portcullis::mistakes
