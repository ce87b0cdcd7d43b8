#ifndef PORTCULLIS_REGISTRY_REPOSITORY_H_
#define PORTCULLIS_REGISTRY_REPOSITORY_H_

// Reads one repository of a registry, for one task. Content is checked against its digest.
//
// Error codes: kNotFound for 404, kForbidden if access is denied, and kIo if the registry is slow
// or broken, so that nothing is known.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "registry/client.h"

namespace portcullis::registry {

struct Manifest {
  doc::Value document;
  std::string digest;
  std::size_t size = 0;
};

class Repository {
 public:
  // Documents that it returns live as long as it does.
  Repository(Client& client, ImageName image, Credentials credentials, net::TaskBudget& budget);

  // By tag or digest.
  base::Result<Manifest> GetManifest(const std::string& reference);
  // The digest of the manifest. A tag is resolved with HEAD, which Docker Hub does not count as a
  // pull.
  base::Result<std::string> Resolve(const std::string& reference);
  // The manifest or blob that an OCI descriptor names.
  base::Result<Manifest> GetChild(const doc::Value& descriptor);
  base::Result<std::string> GetBlob(const doc::Value& descriptor);
  // Descriptors from the referrers API; none if the registry lacks it.
  base::Result<std::vector<doc::Value>> GetReferrers(const std::string& digest);
  // What `image.GetMetadata` returns, as JSON. `written` is the image as the policy gave it.
  base::Result<std::string> GetMetadata(std::string_view written);

  // Parses a JSON object within the task's memory budget.
  base::Result<doc::Value> Parse(std::string_view text, std::string_view what);
  const ImageName& image() const { return image_; }
  const net::Guard& guard() const { return guard_; }
  bool is_late() const { return budget_.is_late(); }

 private:
  struct Read {
    enum class Kind : std::uint8_t { kContent, kHead, kReferrers };
    std::string path;
    std::size_t max_bytes = 0;
    Kind kind = Kind::kContent;
  };

  std::string Origin() const { return scheme_ + "://" + host_; }
  std::string PathOf(std::string_view kind, const std::string& reference) const;
  base::Error Failure(const std::string& path, const net::HttpResponse& response) const;
  base::Result<std::string> GetContent(std::string_view kind, const std::string& reference);
  // Asks a host that may use plain HTTP whether it does.
  base::Result<void> FindScheme();
  // Logs in if needed.
  base::Result<net::HttpResponse> Get(const Read& read);
  // Gets a token for the scope that the registry asks for, and keeps it if it is accepted.
  base::Result<net::HttpResponse> SendAs(const Read& read, const Login& login, Challenge challenge);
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
  const ImageName image_;
  const Credentials credentials_;
  net::TaskBudget& budget_;
  const std::string host_;
  const std::string cache_key_;
  net::Guard guard_;
  bool allows_http_ = false;
  std::string scheme_;  // empty: not known yet
  base::Arena arena_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_REPOSITORY_H_
