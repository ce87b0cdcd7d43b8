#include "differences/related_rules.h"

#include <utility>

#include "model/exception.h"

namespace portcullis::differences {
namespace {

bool IsExceptionDocument(const doc::Value& document) {
  return document.StringAt("kind") == "PolicyException";
}

// Returns the name of a policy, or the names that an exception refers to.
std::vector<std::string_view> PolicyNamesIn(const doc::Value& document) {
  if (!IsExceptionDocument(document)) return {model::BareName(model::PolicyId::Of(document).name)};
  std::vector<std::string_view> names;
  for (const model::PolicyReference& reference : model::DecodeException(document).references)
    names.push_back(model::BareName(reference.written));
  return names;
}

}  // namespace

RelatedRules::RelatedRules(std::vector<doc::Value> documents) : documents_(std::move(documents)) {
  for (std::size_t rule = 0; rule < documents_.size(); ++rule) {
    RulesByName& rules = IsExceptionDocument(documents_[rule]) ? exceptions_ : policies_;
    for (const std::string_view name : PolicyNamesIn(documents_[rule])) rules.emplace(name, rule);
  }
}

std::set<std::size_t> RelatedRules::Of(std::size_t rule) const {
  std::set<std::size_t> out;
  const auto add = [&out](const RulesByName& rules, std::string_view name) {
    for (auto [one, end] = rules.equal_range(name); one != end; ++one) out.insert(one->second);
  };
  for (const std::string_view name : PolicyNamesIn(documents_[rule])) {
    add(policies_, name);
    if (!IsExceptionDocument(documents_[rule])) add(exceptions_, name);
  }
  return out;
}

}  // namespace portcullis::differences
