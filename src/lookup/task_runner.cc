// Records which policies had a lookup that got no answer, so that the caller can apply their
// failurePolicy.

#include "lookup/task_runner.h"

#include <algorithm>
#include <utility>

#include "policy/common/family.h"

namespace portcullis::lookup {

void TaskRunner::NoteUnanswered(std::string why, bool was_error, bool is_access_review) {
  const auto is_same = [&](const Unanswered& other) {
    return other.policy == policy_ && other.was_error == was_error;
  };
  if (policy_ == nullptr || std::ranges::any_of(unanswered_, is_same)) return;
  unanswered_.push_back({policy_, std::move(why), was_error, is_access_review});
}

provider::Lookup TaskRunner::RefuseAtLimit(std::string why) {
  // With failurePolicy Ignore the policy's result is kept, because its other rules may still deny
  // the request.
  NoteUnanswered(why, /*was_error=*/policy_ != nullptr && policy_->fails_open);
  return provider::Lookup::Refused(std::move(why));
}

void TaskRunner::NoteUndecided(std::string_view why) {
  if (policy_ == policy_with_unreadable_image_) return;
  NoteUnanswered(std::string(why), /*was_error=*/true);
  for (Unanswered& item : unanswered_) item.is_remote = item.is_remote || item.policy == policy_;
}

// An unreadable image is a definite error. So the policy's outages for other images are dropped, or
// failurePolicy could excuse that error too.
void TaskRunner::NoteUnreadableImage() {
  policy_with_unreadable_image_ = policy_;
  std::erase_if(unanswered_, [this](const Unanswered& item) {
    return item.policy == policy_ && item.is_remote && item.was_error;
  });
}

std::vector<Unanswered> TaskRunner::TakeUnanswered() {
  policy_with_unreadable_image_ = nullptr;
  return std::exchange(unanswered_, {});
}

}  // namespace portcullis::lookup
