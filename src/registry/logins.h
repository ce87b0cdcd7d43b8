#ifndef PORTCULLIS_REGISTRY_LOGINS_H_
#define PORTCULLIS_REGISTRY_LOGINS_H_

// Iterates over the registry logins that one task tries: first those from Secrets, then those from
// the Docker configuration and the cloud providers, and finally anonymous access. The login that
// worked last time is tried before all others. Credential helpers and cloud services are asked only
// when their turn comes. Not thread-safe.

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "registry/client.h"

namespace portcullis::registry {

class Logins {
 public:
  // `client`, `image` and `budget` must outlive this object.
  Logins(Client& client, const ImageName& image, Credentials credentials, net::TaskBudget& budget);

  // Returns the login that is being tried. A login from a credential helper or cloud provider is
  // blank until Fetch is called.
  const Login& current();
  // Fills in the current login if it comes from a credential helper or cloud provider. Uses at most
  // half of the task's remaining time.
  base::Result<void> Fetch();
  // Asks the helper or provider again after the registry has rejected its cached login, unless it
  // was already asked again in the last ten seconds. Returns true if that yields a different login.
  bool Renew();
  // Returns the error of a credential helper or cloud provider that was down, if any was.
  const std::optional<base::Error>& outage() const { return outage_; }
  // Returns a cache key for the repository and the current login, without fetching the login.
  std::string Key() const { return key_ + " " + std::to_string(position_); }
  // Moves to the next login. Returns false if all logins have been tried.
  bool Advance();
  // Makes later tasks with the same credentials start with the current login.
  void Prefer();

  // Records why the current login failed, so that Tried reports the reason.
  void NoteFailure(const std::string& why);
  // Returns a list of all sources of logins for an error message, including sources that gave no
  // login.
  std::string Tried() const;
  // Returns true if anonymous access was the only option. Call it only after all logins have been
  // tried.
  bool is_only_anonymous() const { return all_.logins.size() == 1 && all_.unusable.empty(); }

 private:
  // Appends the logins that follow those from Secrets: the Docker configuration, cloud providers
  // and anonymous access. Later calls do nothing.
  void LoadRest();
  base::Result<Login> Ask(const LoginIssuer& issuer);
  std::string KeyOf(const LoginIssuer& issuer) const { return issuer.name + " " + image_.host; }

  Client& client_;
  const ImageName& image_;
  net::TaskBudget& budget_;
  Credentials all_;
  // The issuers that this task has not asked yet, by the index of their login in `all_`.
  std::map<std::size_t, LoginIssuer> issuers_;
  std::optional<base::Error> outage_;
  const std::string key_;
  const std::size_t first_;
  std::size_t position_;
  std::size_t next_ = 0;
  bool is_complete_ = false;  // True once LoadRest has appended the remaining logins to `all_`.
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_LOGINS_H_
