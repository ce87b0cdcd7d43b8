#ifndef PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_
#define PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_

// A login that has to be fetched and renewed: an exec plugin or an OpenID Connect provider.
// The thread of one loop.

#include <uv.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/error.h"
#include "net/http_client.h"

namespace portcullis::kube {

// How to show who we are.
struct Credential {
  std::string token;                             // empty: none
  std::shared_ptr<const net::TlsOptions> trust;  // with our certificate; null: we have none
  std::int64_t expires = 0;                      // seconds since 1970; 0: it does not
};

class CredentialSource {
 public:
  CredentialSource() = default;
  virtual ~CredentialSource() = default;
  CredentialSource(const CredentialSource&) = delete;
  CredentialSource& operator=(const CredentialSource&) = delete;

  using Reader = std::function<void(const base::Result<Credential>& credential)>;
  // Calls `reader` once, maybe from here.
  virtual void Get(uv_loop_t* loop, Reader reader) = 0;
  // The server rejected the credential.
  virtual void Forget() = 0;
  // Releases the loop. Waiting readers get an error.
  virtual void Stop() = 0;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_CREDENTIAL_SOURCE_H_
