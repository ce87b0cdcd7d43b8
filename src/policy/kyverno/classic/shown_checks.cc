#include "policy/kyverno/classic/shown_checks.h"

#include <utility>

#include "base/shorten.h"
#include "json/json.h"
#include "pattern/compared_members.h"

namespace portcullis::policy::kyverno::classic {

using doc::Value;

namespace {

// One side of a condition as its author wrote it.
std::string WrittenText(const variables::Template& side) {
  const Value& text = side.document();
  return text.is_string() ? std::string(text.as_string()) : json::Excerpt(text, base::kLongestText);
}

}  // namespace

std::string ComparisonWatch::PathInPolicy(std::string_view path) const {
  if (path.starts_with(rule_.path)) return std::string(path);
  return rule_.path + "." + std::string(path);
}

void ComparisonWatch::Condition(const ConditionsAnswer& answer,
                                std::string_view operator_name) const {
  ObservedComparison shown;
  shown.policy = &policy_.info;
  shown.path = PathInPolicy(answer.decided);
  shown.holds = answer.holds;
  for (const auto& [side, value] : {std::pair{answer.written_key, &answer.key},
                                    std::pair{answer.written_value, &answer.value}}) {
    const std::string text = WrittenText(*side);
    if (!shown.text.empty()) shown.text.append(" ").append(operator_name).append(" ");
    shown.text += text;
    if (!side->constant()) shown.parts.emplace_back(text, *value);
  }
  observer_.ObserveComparison(shown);
}

void ComparisonWatch::Pattern(std::string_view path, const Value& pattern, const Value& subject,
                              std::string_view subject_name) const {
  for (const pattern::ComparedMember& member : pattern::CompareMembers(pattern, subject)) {
    ObservedComparison shown;
    shown.policy = &policy_.info;
    shown.path = PathInPolicy(path);
    shown.text = member.path + " fits " + member.wanted;
    shown.holds = member.fits;
    shown.is_shape = member.is_shape;
    shown.parts.emplace_back(std::string(subject_name) + "." + member.path, member.found);
    observer_.ObserveComparison(shown);
  }
}

}  // namespace portcullis::policy::kyverno::classic
