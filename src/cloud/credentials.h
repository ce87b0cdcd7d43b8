#ifndef PORTCULLIS_CLOUD_CREDENTIALS_H_
#define PORTCULLIS_CLOUD_CREDENTIALS_H_

// Exchanges a cloud workload identity for a registry login. The caller does all I/O.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "signature/fetch.h"

namespace portcullis::cloud {

struct Environment {
  std::int64_t now = 0;  // seconds since 1970; keep it fixed when repeating a call
  std::function<std::string(const char* name)> variable = {};  // empty if unset
  std::function<base::Result<std::string>(const std::string& path)> read_file = {};
  // URLs come from the operator's environment, and may be plain HTTP on a link-local address.
  // Requests and responses hold secrets: do not log them or follow redirects.
  signature::Fetch fetch = {};
};

struct Login {
  std::string username;
  std::string password;
  std::int64_t expires = 0;  // reuse the login until then; includes a safety margin
};

// `provider` is amazon, google, azure or github. Returns no login, and fetches nothing, if `host`
// is not one of the provider's registries or the provider has no identity. Errors hold no secrets.
base::Result<std::optional<Login>> RegistryLogin(std::string_view provider, std::string_view host,
                                                 const Environment& environment);

// Whether the body of an error response says "too many requests", which AWS sends with status 400.
bool IsThrottled(std::string_view body);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_CREDENTIALS_H_
