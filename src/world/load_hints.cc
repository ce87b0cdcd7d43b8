#include "world/load_hints.h"

#include <algorithm>

#include "base/text.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "guide/hyphenated_keys.h"
#include "variables/scan.h"

namespace portcullis::world {

std::string HintForMissingPolicy(const input::Document& referrer, std::string_view name,
                                 const std::vector<std::string>& policies) {
  if (std::ranges::count(policies, name) == 0) {
    const std::string_view near = base::ClosestName(name, policies);
    return near.empty() ? "" : "did you mean \"" + std::string(near) + "\"?";
  }
  std::string hint = "check the kind of the policy that has this name";
  if (referrer.role == input::DocumentRole::kException)
    hint += "; exceptions never apply to native policies, such as those of --pss";
  return hint;
}

namespace {

void AddHintForYamlTag(const input::Document& document, base::Error& error) {
  const doc::Path path = doc::ParsePath(error.path).value_or({});
  const std::string_view text = document.source.text();
  if (path.empty() || text.empty()) return;
  const doc::PathPlace place = doc::FindPlace(document.written, document.place, path);
  if (place.matched != path.size() || place.value >= text.size()) return;
  if (const std::string_view value = text.substr(place.value);
      value.starts_with('!') && !value.starts_with("!!"))
    error.hint =
        "put the value in quotes: YAML reads a word that starts with ! as a tag, and drops it";
}

void AddHintForHyphenatedKey(const input::Document& document, base::Error& error) {
  const doc::Value text = doc::ValueAt(document.root, doc::ParsePath(error.path).value_or({}));
  if (!text.is_string() || !document.api_version.starts_with("kyverno.io/")) return;
  for (const variables::Piece& piece : variables::ScanText(text.as_string()).pieces) {
    if (!piece.hole.empty() && error.hint.empty())
      error.hint = guide::HelpForHyphenInJmespath(piece.hole.front().source);
  }
}

}  // namespace

void AddHintForMissingQuotes(const input::Document& document, base::Error& error) {
  AddHintForYamlTag(document, error);
  AddHintForHyphenatedKey(document, error);
}

}  // namespace portcullis::world
