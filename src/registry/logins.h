#ifndef PORTCULLIS_REGISTRY_LOGINS_H_
#define PORTCULLIS_REGISTRY_LOGINS_H_

// The logins that one task tries, in order: those of Secrets, those of the Docker configuration and
// the cloud providers, and last anonymous access. The one that worked last time comes first.
// Credential helpers and cloud services are asked only when their turn comes. One thread.

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "registry/client.h"

namespace portcullis::registry {

class Logins {
 public:
  // All but `credentials` is borrowed.
  Logins(Client& client, const ImageName& image, Credentials credentials, net::TaskBudget& budget);

  // The login of a helper or a provider is blank until it is fetched.
  const Login& current();
  // Completes the current login, in at most half of the time that is left.
  base::Result<void> Fetch();
  // Asks again for a login that came from the cache and was rejected. True: it has changed.
  bool Renew();
  // Why a helper or a provider gave no login, if it was down.
  const std::optional<base::Error>& outage() const { return outage_; }
  // Names the repository and the current login in caches, without asking for that login.
  std::string Key() const { return key_ + " " + std::to_string(position_); }
  // False: all have been tried.
  bool Advance();
  // Later tasks with the same credentials start with the current login.
  void Prefer();

  // Adds why the current login did not work to its entry in Tried.
  void NoteFailure(const std::string& why);
  // For messages: every source of logins, also those that had none.
  std::string Tried() const;
  // Call it once all have been tried.
  bool is_only_anonymous() const { return all_.logins.size() == 1 && all_.unusable.empty(); }

 private:
  void LoadRest();
  base::Result<Login> Ask(const LoginIssuer& issuer);
  std::string KeyOf(const LoginIssuer& issuer) const { return issuer.name + " " + image_.host; }

  Client& client_;
  const ImageName& image_;
  net::TaskBudget& budget_;
  Credentials all_;
  std::map<std::size_t, LoginIssuer> issuers_;  // that this task has not asked, by position
  std::optional<base::Error> outage_;
  const std::string key_;
  const std::size_t first_;
  std::size_t position_;
  std::size_t next_ = 0;
  bool is_complete_ = false;  // `all_` ends with anonymous access
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_LOGINS_H_
