#include "project/gitops/referenced_objects.h"

#include <algorithm>
#include <utility>

namespace portcullis::project {

Substituted ReferencedObjects::AsDeployed(const input::Document& object) {
  std::vector<Substituted> forms;
  if (variables_ != nullptr) forms = variables_->VariantsByScope(object, arena_);
  if (forms.empty()) forms.emplace_back().object = object.root;
  for (Substituted& form : forms) {
    if (std::ranges::count(scopes_, form.scope) != 0) return std::move(form);
  }
  if (next_choice_ == choices_.size()) choices_.push_back({0, forms.size()});
  Substituted& chosen = forms[choices_[next_choice_++].chosen];
  scopes_.push_back(chosen.scope);
  return std::move(chosen);
}

bool ReferencedObjects::NextForm() {
  while (!choices_.empty() && ++choices_.back().chosen == choices_.back().forms)
    choices_.pop_back();
  scopes_ = {release_scope_};
  next_choice_ = 0;
  return !choices_.empty();
}

}  // namespace portcullis::project
