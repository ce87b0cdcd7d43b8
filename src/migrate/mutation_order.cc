#include "migrate/mutation_order.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "migrate/object_checks.h"
#include "webhooks/merge_rules.h"

namespace portcullis::migrate {
namespace {

using Words = std::set<std::string, std::less<>>;

struct Mutator {
  const background::PolicyEntry* policy = nullptr;
  bool is_classic = false;
  Words written;  // the last names of the fields that it sets; for CEL, all words of its mutations
};

// Splits at whatever cannot be part of the name of a field, or of a label after its prefix.
void AddWords(std::string_view text, Words& out) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_not_of(kLetters), text.size());
    const bool follows_slash = end < text.size() && text.substr(end).starts_with("~1");
    if (end != 0) out.emplace(text.substr(0, end));
    text.remove_prefix(std::min(end + (follows_slash ? 2 : 1), text.size()));
  }
}

// "team" for `+(example.com/team)` and for `/metadata/labels/example.com~1team`.
void AddLastName(std::string_view field, Words& out) {
  field = field.substr(0, field.find_last_not_of(")'\"/-") + 1);
  const std::size_t start = field.find_last_of("/.(~");
  if (start != field.npos)
    field.remove_prefix(std::min(start + (field[start] == '~' ? 2 : 1), field.size()));
  out.emplace(field);
}

void AddPatchedFields(const Value& patch, std::string_view key, Words& out) {
  if (key.starts_with("(") || key.starts_with("<(")) return;  // only tested
  if (patch.is_list()) {
    for (const Value& item : patch.as_list()) AddPatchedFields(item, key, out);
  } else if (patch.is_map()) {
    for (const auto& [name, member] : patch.as_map())
      AddPatchedFields(member, name.is_string() ? name.as_string() : "", out);
  } else {
    AddLastName(key, out);
  }
}

void AddPatchedPaths(std::string_view text, Words& out) {
  for (std::size_t at = text.find("path"); at != text.npos; at = text.find("path", at + 1)) {
    const std::size_t start = text.find_first_not_of("'\": ", at + 4);
    if (start != text.npos && text[start] == '/')
      AddLastName(text.substr(start, text.find_first_of(",\r\n'\"", start) - start), out);
  }
}

Mutator MutatorOf(const background::PolicyEntry& policy, const Value& spec) {
  Mutator out{&policy, spec.Find("rules") != nullptr, {}};
  ForEachMember(spec, [&](std::string_view key, const Value& value) {
    if (key == "patchStrategicMerge") AddPatchedFields(value, {}, out.written);
    if (key == "patchesJson6902" && value.is_string())
      AddPatchedPaths(value.as_string(), out.written);
    if (key == "jsonPatch" || key == "applyConfiguration")
      AddWords(value.StringAt("expression"), out.written);
  });
  // These occur in many unrelated places.
  for (const char* common :
       {"", "name", "value", "key", "path", "type", "operator", "effect", "mountPath", "readOnly"})
    out.written.erase(common);
  return out;
}

}  // namespace

void FindCompetingMutations(const Survey& survey, Findings& findings) {
  std::vector<Mutator> all;
  for (const background::PolicyEntry& policy : survey.catalog().policies()) {
    if (ObjectChecks::Needs(policy))
      all.push_back(MutatorOf(policy, MapAt(survey.DocumentOf(policy), "spec")));
  }
  for (const Mutator& first : all) {
    for (const Mutator& other : all) {
      const std::string& ns = first.policy->info->ns;
      const std::string& other_ns = other.policy->info->ns;
      if (!first.is_classic || (other.is_classic && &other <= &first) ||
          (!ns.empty() && !other_ns.empty() && ns != other_ns))
        continue;
      const auto field = std::ranges::find_if(
          first.written, [&](const std::string& name) { return other.written.contains(name); });
      if (field == first.written.end() ||
          !webhooks::MayOverlap(first.policy->resources, other.policy->resources))
        continue;
      findings.Add({other.is_classic ? Level::kNote : Level::kAttention, "mutation-order",
                    first.policy->Describe(),
                    other.is_classic ? "these classic policies may set the same field. Portcullis "
                                       "runs them by name, and Kyverno in no defined order"
                                     : "these MutatingPolicies may set the same field. Kyverno "
                                       "runs them before classic rules, and Portcullis after, so "
                                       "another value can win; let one policy decide the field"},
                   other.policy->Describe() + " (" + *field + ")");
    }
  }
}

}  // namespace portcullis::migrate
