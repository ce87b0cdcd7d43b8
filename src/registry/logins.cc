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
  issuers_ = client_.AddAmbientLogins(image_, all_);
  all_.logins.push_back({.source = "anonymous access", .owner = Login::Owner::kNobody});
}

const Login& Logins::current() {
  if (position_ >= all_.logins.size()) LoadRest();
  // The index is clamped, because the Docker configuration may have lost logins since `first_` was
  // cached.
  return all_.logins[std::min(position_, all_.logins.size() - 1)];
}

base::Result<Login> Logins::Ask(const LoginIssuer& issuer) {
  const std::chrono::milliseconds reserved = budget_.reserved;
  budget_.reserved = reserved + budget_.TimeLeft() / 2;
  auto issued = issuer.ask(budget_);
  budget_.reserved = reserved;
  if (!issued.ok()) return issued.TakeError();
  auto& [login, life] = *issued;
  login.source = issuer.name;
  client_.logins.Put(KeyOf(issuer), login, life, login.password.size());
  return login;
}

base::Result<void> Logins::Fetch() {
  if (!issuers_.contains(position_)) return {};
  std::optional<Login> login = client_.logins.Find(KeyOf(issuers_[position_]));
  if (!login) {
    const LoginIssuer issuer = std::move(issuers_.extract(position_).mapped());
    base::Result<Login> issued = Ask(issuer);
    if (!issued.ok()) {
      NoteFailure(issued.error().message);
      if (issued.error().code == base::ErrorCode::kIo)
        outage_ = base::Error(base::ErrorCode::kIo, issuer.name + ": " + issued.error().message);
      return issued.TakeError();
    }
    login = std::move(*issued);
  }
  all_.logins[position_] = std::move(*login);
  return {};
}

bool Logins::Renew() {
  // Renewals are rate-limited. Otherwise any user could flood the issuer by naming images that the
  // login may not read.
  constexpr std::chrono::seconds kRenewEvery(10);
  const auto issuer = issuers_.extract(position_);
  if (issuer.empty() || client_.renewed_logins.Find(KeyOf(issuer.mapped()))) return false;
  client_.renewed_logins.Put(KeyOf(issuer.mapped()), true, kRenewEvery);
  base::Result<Login> login = Ask(issuer.mapped());
  if (!login.ok() || login->Fingerprint() == current().Fingerprint()) return false;
  all_.logins[position_] = std::move(*login);
  return true;
}

bool Logins::Advance() {
  if (next_ == first_) ++next_;
  position_ = next_++;
  if (position_ >= all_.logins.size()) LoadRest();
  return position_ < all_.logins.size();
}

void Logins::Prefer() {
  // An existing cache entry is left to expire, so that an earlier login is tried again once it has
  // been repaired.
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
