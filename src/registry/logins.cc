#include "registry/logins.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/join.h"

namespace portcullis::registry {

Logins::Logins(Client& client, const ImageName& image, Credentials credentials,
               net::TaskBudget& budget)
    : client_(client),
      image_(image),
      budget_(budget),
      all_(std::move(credentials)),
      key_(image.Name() + " " + DigestOf(all_.Fingerprint())),
      first_(client.working_logins.Find(key_).value_or(0)),
      position_(first_) {}

void Logins::LoadRest() {
  if (std::exchange(is_complete_, true)) return;
  client_.AddAmbientLogins(image_, all_, budget_);
  all_.logins.push_back({.source = "anonymous access", .owner = Login::Owner::kNobody});
}

const Login& Logins::current() {
  if (position_ >= all_.logins.size()) LoadRest();
  // The Docker configuration may have lost logins since `first_` was noted.
  return all_.logins[std::min(position_, all_.logins.size() - 1)];
}

bool Logins::Advance() {
  if (next_ == first_) ++next_;
  position_ = next_++;
  if (position_ >= all_.logins.size()) LoadRest();
  return position_ < all_.logins.size();
}

void Logins::Prefer() {
  // The entry is not renewed, so that an earlier login gets its turn again once it is repaired.
  if (position_ != first_) client_.working_logins.Put(key_, position_, std::chrono::minutes(5));
}

void Logins::NoteFailure(const std::string& why) {
  if (position_ < all_.logins.size()) all_.logins[position_].source += " (" + why + ")";
}

std::string Logins::Tried() const {
  std::vector<std::string> sources = all_.unusable;
  for (const Login& login : all_.logins) {
    if (std::ranges::count(sources, login.source) == 0) sources.push_back(login.source);
  }
  return base::Join(sources, ", ");
}

}  // namespace portcullis::registry
