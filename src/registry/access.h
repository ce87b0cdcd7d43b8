#ifndef PORTCULLIS_REGISTRY_ACCESS_H_
#define PORTCULLIS_REGISTRY_ACCESS_H_

// Sends the HTTP requests of one task, such as resolving a tag, to one repository. It chooses HTTP
// or HTTPS, follows redirects, answers authentication challenges, and finds a login that works. Not
// thread-safe.
//
// Like the kubelet, it repeats the whole task with the next login after a failure. So a result
// never mixes content that was read with different logins.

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
// How long a registry's manifests and blobs stay cached, and also its URL scheme and how it asks
// for a login.
inline constexpr std::chrono::minutes kRegistryCacheTtl(5);

struct Read {
  enum class Kind : std::uint8_t { kContent, kHead, kReferrers };
  std::string path;
  std::size_t max_bytes = 0;
  Kind kind = Kind::kContent;
};

// Returns true if the response is a redirect.
bool IsRedirectResponse(const net::HttpResponse& response);

class Access {
 public:
  // `client`, `image` and `budget` must outlive this object.
  Access(Client& client, const ImageName& image, Credentials credentials, net::TaskBudget& budget);

  // Runs `task` with one login after the other, until the task succeeds or a login that can read
  // the repository gets a definite answer. The error is kIo (an outage) only if the failure cannot
  // be blamed on a login.
  net::TaskResult TryLogins(absl::FunctionRef<net::TaskResult()> task);

  // Sends a request with the current login, and returns the response whatever its status.
  base::Result<net::HttpResponse> Get(const Read& read);
  // Finds out whether the registry speaks HTTPS or plain HTTP. Sends nothing if the scheme is
  // already known, or if the host may only use HTTPS.
  base::Result<void> FindScheme();
  // Records that the current login has successfully read content from this repository.
  void NoteRead();

  // Returns the error for a response with an unexpected status.
  base::Error Failure(const std::string& path, const net::HttpResponse& response);
  // Returns the error for a malformed response. It counts as an outage, unless the request used a
  // login from a Pod's pull secrets.
  base::Error MalformedResponse(std::string why);
  std::string PathOf(std::string_view kind, const std::string& reference) const;
  std::string Origin() const { return scheme_ + "://" + host_; }
  std::string CacheKey() const { return logins_.Key(); }
  const net::Guard& guard() const { return guard_; }

 private:
  // What happened while the task ran with one login.
  struct Attempt {
    // Who chose the login. It is unset if the registry did not ask for a login.
    std::optional<Login::Owner> owner;
    std::string authorization;  // the last Authorization header sent
    // Why no token could be obtained. Later requests of this attempt fail with the same error.
    std::optional<base::Error> token_error;
    bool lacks_login = false;  // True if the credential helper or cloud provider returned no login.
    bool has_read = false;     // True once the login has read content from the repository.
    bool is_throttled = false;  // a response had the status 429
    // True if a response was malformed, such as a web page in place of JSON.
    bool is_malformed_response = false;
  };
  struct FailedAttempt {
    Attempt attempt;
    base::Error error;
  };

  // Returns the current login, and records that the attempt's result depends on it.
  const Login& UseLogin();
  // Requests the image's manifest if the login has read nothing yet. That shows whether the
  // repository is hidden from the login, or only lacks what the task asked for. It sends nothing
  // for anonymous access, or for an image without a digest.
  void CheckThatImageIsVisible();
  // Returns the most informative error after every login has failed.
  base::Error MostInformativeError(std::vector<FailedAttempt> failures);
  bool IsOutage(const Attempt& attempt);
  // Returns true if the failed attempt shows only that its login was refused.
  static bool NeedsOtherLogin(const FailedAttempt& failure);
  // Returns true if the registry's root path, /v2/, requires a login and accepts `authorization`.
  bool IsAccepted(const std::string& authorization);

  base::Result<net::HttpResponse> SendToRoot(const std::string& authorization);
  base::Result<net::HttpResponse> SendWithLogin(const Read& read);
  // Sends the request with a token for `login` and the scope that the registry asks for. Caches the
  // token if the registry accepts it.
  base::Result<net::HttpResponse> SendAs(const Read& read, const Login& login);
  // Sends the request and follows redirects. `authorization` is never sent to another host.
  base::Result<net::HttpResponse> Send(const Read& read, const std::string& authorization);
  // Sends the request to a host that the registry redirected to, with an anonymous token if that
  // host asks for a token.
  base::Result<net::HttpResponse> SendElsewhere(const Read& read, const net::Endpoint& to);
  base::Result<net::HttpResponse> SendTo(const Read& read, std::string url,
                                         const std::string& authorization);
  base::Result<Authorization> RequestToken(const Challenge& challenge, const Login& login,
                                           const std::vector<std::string>& scopes);
  // Returns the Authorization header that answers `challenge` with `login`. A requested token also
  // covers the repositories in `others`, and is stored for them in Client::shared_tokens.
  base::Result<Authorization> Authorize(const Challenge& challenge, const Login& login,
                                        const std::vector<std::string>& others = {});
  // Returns a token that covers this repository and others that the command expects to read, or
  // nullopt if no such token is available.
  std::optional<Authorization> SharedToken(const Challenge& challenge, const Login& login);
  std::string SharedTokenKey(const std::string& repository, const Login& login) const;
  void Remember(Challenge challenge);
  void Remember(const Challenge& challenge, const Authorization& authorization);

  Client& client_;
  const ImageName& image_;
  net::TaskBudget& budget_;
  const bool allows_insecure_;
  const std::string host_;
  // The part of the task's time that is reserved for other logins while a Pod's logins are tried.
  const std::chrono::milliseconds time_for_others_;
  Logins logins_;
  net::Guard guard_;
  bool allows_http_ = false;
  std::string scheme_;  // empty while the scheme is unknown
  std::optional<Challenge> challenge_;
  Attempt attempt_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_ACCESS_H_
