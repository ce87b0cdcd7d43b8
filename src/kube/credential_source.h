#ifndef PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_
#define PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_

// The interface to a login whose credentials have to be fetched and renewed, such as an exec plugin
// or an OpenID Connect provider. Use it only on the thread of one event loop.

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/error.h"
#include "net/http_client.h"

namespace portcullis::kube {

// The credentials with which the client authenticates to the API server.
struct Credential {
  std::string token;  // empty if there is no bearer token
  // TLS options that include the client certificate, or null if there is no such certificate.
  std::shared_ptr<const net::TlsOptions> trust;
  std::int64_t expires = 0;  // seconds since 1970, or 0 if it never expires
};

class CredentialSource {
 public:
  CredentialSource() = default;
  virtual ~CredentialSource() = default;
  CredentialSource(const CredentialSource&) = delete;
  CredentialSource& operator=(const CredentialSource&) = delete;

  using Reader = std::function<void(const base::Result<Credential>& credential)>;
  // Calls `reader` once with the credential or an error, possibly before this function returns.
  virtual void Get(uv_loop_t* loop, Reader reader) = 0;
  // Call this when the server has rejected the credential. The source discards it if a new one
  // could help.
  virtual void Forget() = 0;
  // Stops using the event loop. Readers that are still waiting get an error.
  virtual void Stop() = 0;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_
