#include "world/hints/load_hints.h"

#include <string_view>
#include <vector>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "guide/variable_help.h"
#include "policy/common/kinds.h"
#include "variables/scan.h"
#include "world/hints/yaml_hints.h"

namespace portcullis::world {
namespace {

// Returns a hint on how an exception must be written to refer to `policy`.
std::string HintForExceptionOf(const input::Document& policy, const input::Document& exception) {
  const std::string name(policy.name());
  const std::string kind(policy.kind);
  const std::string start = name + " is of kind " + kind;
  if (policy.role == input::DocumentRole::kNativePolicy)
    return start + ", and exceptions never apply to native policies, such as those of --pss";
  const bool is_classic = policy.role == input::DocumentRole::kKyvernoPolicy;
  if (is_classic == exception.api_version.starts_with("kyverno.io/"))
    return is_classic ? "" : start + ": write `kind: " + kind + "`";
  if (is_classic) {
    return start +
           ", whose exceptions have `apiVersion: kyverno.io/v2`: write one with `portcullis create "
           "exception NAME --policy-rules " +
           name + ",RULE --any FILTER`";
  }
  return start +
         ", whose exceptions have `apiVersion: policies.kyverno.io/v1`: write one with `portcullis "
         "create exception NAME --policy " +
         kind + "/" + name + " --any FILTER`";
}

// Adds a hint to use quotes if the field's value starts with `!`, which YAML reads as a tag.
void AddHintForYamlTag(const input::Document& document, base::Error& error) {
  const doc::Path path = doc::ParsePath(error.path).value_or({});
  const std::string_view text = document.source.text();
  if (path.empty() || text.empty()) return;
  const doc::PathPlace place = doc::FindPlace(document.written, document.place, path);
  if (place.matched != path.size() || place.value >= text.size()) return;
  if (const std::string_view value = text.substr(place.value);
      value.starts_with('!') && !value.starts_with("!!"))
    base::SetHint(
        error,
        "put the value in quotes: YAML reads a word that starts with ! as a tag, and drops it");
}

std::string_view ExpressionIn(const variables::ScannedHole& hole) {
  const bool is_plain = hole.pieces.size() == 1 && hole.pieces.front().hole.empty();
  return is_plain ? hole.pieces.front().text : hole.source;
}

// Adds a hint for a `{{ }}` variable in the field of a classic policy that the error is about.
void AddHintForVariable(const input::Document& document, base::Error& error) {
  const doc::Value text = doc::ValueAt(document.root, doc::ParsePath(error.path).value_or({}));
  if (!text.is_string() || !document.api_version.starts_with("kyverno.io/")) return;
  for (const variables::Piece& piece : variables::ScanText(text.as_string()).pieces) {
    if (!piece.hole.empty() && error.hint.empty())
      base::SetHint(error, guide::HelpForRefusedVariable(ExpressionIn(piece.hole.front())));
  }
}

}  // namespace

std::string HintForMissingPolicy(const input::Document& referrer, doc::Path path,
                                 const PolicySources& sources) {
  if (!path.empty() && path.back().key == "kind") path.back().key = "name";
  const doc::Value written = doc::ValueAt(referrer.root, path);
  if (!written.is_string()) return {};
  std::vector<std::string_view> names;
  for (const PolicySource& source : sources.all()) {
    const input::Document& policy = source.document;
    if (policy::FindPolicyKind(policy.kind) == nullptr) continue;
    if (policy.name() == written.as_string()) {
      return referrer.role == input::DocumentRole::kException
                 ? HintForExceptionOf(policy, referrer)
                 : "check the kind of the policy that has this name";
    }
    names.push_back(policy.name());
  }
  const std::string_view near = base::ClosestName(written.as_string(), names);
  return near.empty() ? "" : "did you mean \"" + std::string(near) + "\"?";
}

void AddHintForMissingQuotes(const input::Document& document, base::Error& error) {
  AddHintForYamlTag(document, error);
  AddHintForVariable(document, error);
  FitHintToYaml(document, error);
}

}  // namespace portcullis::world
