// Finds the parts of a webhook configuration that the API server refuses, by bisecting with dry
// runs. A "control" run adds no suspect part back, and so checks that writing works at all.

#include "controllers/registration/refusal_search.h"

#include <cstddef>
#include <utility>

namespace portcullis::controllers {

RefusalSearch::RefusalSearch(Options options)
    : options_(std::move(options)), accepted_(options_.known) {
  trials_.emplace_back();
  for (const Parts& group : options_.suspects) {
    for (const ConfigurationPart& part : group) (*accepted_)[part] = {};
    if (!group.empty()) trials_.push_back({Trial::Step::kAsWanted, group});
  }
  // A final control run detects an API server that has begun to refuse every write during the
  // search. Without it, all suspects would be blamed.
  trials_.emplace_back();
}

RefusalSearch::Parts RefusalSearch::ConditionsOf(const ConfigurationPart& part) const {
  Parts out;
  if (part.type != ConfigurationPart::Type::kPolicy) return out;
  for (const std::string& expression : options_.conditions_of(part.name)) {
    ConfigurationPart condition{ConfigurationPart::Type::kCondition, expression};
    if (!accepted_->contains(condition)) out.push_back(std::move(condition));
  }
  return out;
}

Omissions RefusalSearch::Next() const {
  const Trial& trial = trials_.front();
  Omissions out = *accepted_;
  for (const ConfigurationPart& part : trial.parts) {
    if (trial.step == Trial::Step::kAsStored) {
      out[part].form = Omission::Form::kAsStored;
      continue;
    }
    if (trial.step == Trial::Step::kWithoutConditions) {
      for (const ConfigurationPart& condition : ConditionsOf(part)) out[condition] = out[part];
    }
    out.erase(part);
  }
  return out;
}

void RefusalSearch::Answer(const std::optional<std::string>& refusal) {
  Omissions tried = Next();
  const Trial trial = std::move(trials_.front());
  trials_.pop_front();
  if (refusal) return OnRefused(trial, *refusal);
  if (trial.step == Trial::Step::kWithoutConditions) {
    for (const ConfigurationPart& condition : ConditionsOf(trial.parts.front()))
      trials_.push_front({Trial::Step::kAsWanted, {condition}});
  }
  accepted_ = std::move(tried);
}

void RefusalSearch::OnRefused(const Trial& trial, const std::string& reason) {
  using Step = Trial::Step;
  if (trial.step == Step::kControl) {
    accepted_.reset();
    return trials_.clear();
  }
  if (trial.parts.size() > 1) {
    const auto middle = trial.parts.begin() + static_cast<std::ptrdiff_t>(trial.parts.size() / 2);
    trials_.push_front({Step::kAsWanted, Parts(middle, trial.parts.end())});
    trials_.push_front({Step::kAsWanted, Parts(trial.parts.begin(), middle)});
    return;
  }
  const ConfigurationPart& part = trial.parts.front();
  Omission& omission = (*accepted_)[part];
  if (trial.step == Step::kAsWanted) omission.reason = reason;
  if (trial.step == Step::kAsWanted && !ConditionsOf(part).empty())
    return trials_.push_front({Step::kWithoutConditions, {part}});
  if (!options_.stored.contains(part)) return;
  if (trial.step != Step::kAsStored && part.type == ConfigurationPart::Type::kPolicy)
    return trials_.push_front({Step::kAsStored, {part}});
  omission.form = Omission::Form::kBlocking;
}

}  // namespace portcullis::controllers
