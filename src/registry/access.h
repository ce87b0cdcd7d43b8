#ifndef PORTCULLIS_REGISTRY_ACCESS_H_
#define PORTCULLIS_REGISTRY_ACCESS_H_

// Sends one task's requests to one repository: finds the scheme, follows redirects, answers
// challenges, and finds a login that works. One thread.
//
// Like the kubelet, it repeats the whole task with the next login after a failure. So an answer is
// never put together from what different logins may see.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "registry/client.h"
#include "registry/logins.h"

namespace portcullis::registry {

inline constexpr std::size_t kMaxManifest = std::size_t{4} << 20;
inline constexpr std::chrono::minutes kRemembered(5);  // what was learned about a registry

struct Read {
  enum class Kind : std::uint8_t { kContent, kHead, kReferrers };
  std::string path;
  std::size_t max_bytes = 0;
  Kind kind = Kind::kContent;
};

// Whether the response is a redirect.
bool IsMoved(const net::HttpResponse& response);

class Access {
 public:
  // All but `credentials` is borrowed.
  Access(Client& client, const ImageName& image, Credentials credentials, net::TaskBudget& budget);

  // Runs `task` with one login after the other, until it succeeds or a login that can read the
  // repository has a final answer. The result is an outage (kIo) only if no login is to blame.
  net::TaskResult TryLogins(absl::FunctionRef<net::TaskResult()> task);

  // A response of any status, for the current login.
  base::Result<net::HttpResponse> Get(const Read& read);
  // Asks a host that may use plain HTTP whether it does, unless that is known.
  base::Result<void> FindScheme();
  // The current login has got content of this repository.
  void NoteRead();

  // The error for a response with an unexpected status.
  base::Error Failure(const std::string& path, const net::HttpResponse& response);
  // The error for a response that makes no sense. It is an outage, unless a Pod's login got it.
  base::Error Broken(std::string why);
  std::string PathOf(std::string_view kind, const std::string& reference) const;
  std::string Origin() const { return scheme_ + "://" + host_; }
  std::string CacheKey() const { return logins_.Key(); }
  const net::Guard& guard() const { return guard_; }

 private:
  // One run of the task.
  struct Attempt {
    std::optional<Login::Owner> owner;       // unset: the registry has asked for no login
    std::string authorization;               // the header that was sent last
    std::optional<base::Error> token_error;  // later requests fail with it too
    bool lacks_login = false;                // its helper or provider gave none
    bool has_read = false;                   // see NoteRead
    bool is_throttled = false;               // a response had the status 429
    bool is_damaged = false;                 // a response made no sense, such as a web page
  };
  struct FailedAttempt {
    Attempt attempt;
    base::Error error;
  };

  // Marks the attempt as one that depends on the current login.
  const Login& UseLogin();
  // Tells a repository that is hidden from the login from one that lacks what was asked for.
  void CheckThatImageIsVisible();
  // The most telling error, after every login has failed.
  base::Error Conclude(std::vector<FailedAttempt> failures);
  bool IsOutage(const Attempt& attempt);
  // Whether the attempt shows no more than that another login is needed.
  static bool NeedsOtherLogin(const FailedAttempt& failure);
  // Whether the registry's root asks for a login, and takes this one.
  bool IsAccepted(const std::string& authorization);

  base::Result<net::HttpResponse> SendToRoot(const std::string& authorization);
  base::Result<net::HttpResponse> SendWithLogin(const Read& read);
  // Gets a token for the scope that the registry asks for, and keeps it if it is accepted.
  base::Result<net::HttpResponse> SendAs(const Read& read, const Login& login);
  // Follows redirects. Other hosts never get `authorization`.
  base::Result<net::HttpResponse> Send(const Read& read, const std::string& authorization);
  // To a host that the registry redirected to, with an anonymous token if that host asks for one.
  base::Result<net::HttpResponse> SendElsewhere(const Read& read, const net::Endpoint& to);
  base::Result<net::HttpResponse> SendTo(const Read& read, std::string url,
                                         const std::string& authorization);
  base::Result<Authorization> RequestToken(const Challenge& challenge, const Login& login,
                                           const std::vector<std::string>& scopes);
  // Also asks for the scopes of `others`, and leaves the token for them in Client::shared_tokens.
  base::Result<Authorization> Authorize(const Challenge& challenge, const Login& login,
                                        const std::vector<std::string>& others = {});
  // A token for this repository and other expected ones, if there are any.
  std::optional<Authorization> SharedToken(const Challenge& challenge, const Login& login);
  std::string SharedTokenKey(const std::string& repository, const Login& login) const;
  void Remember(Challenge challenge);
  void Remember(const Challenge& challenge, const Authorization& authorization);

  Client& client_;
  const ImageName& image_;
  net::TaskBudget& budget_;
  const bool allows_insecure_;
  const std::string host_;
  const std::chrono::milliseconds time_for_others_;  // that a Pod's logins cannot use up
  Logins logins_;
  net::Guard guard_;
  bool allows_http_ = false;
  std::string scheme_;  // empty: not known yet
  std::optional<Challenge> challenge_;
  Attempt attempt_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_ACCESS_H_
