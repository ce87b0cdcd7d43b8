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
  // The current time, in seconds since 1970. Keep it fixed when repeating a call.
  std::int64_t now = 0;
  // Returns the value of an environment variable, or an empty string if it is unset.
  std::function<std::string(const char* name)> variable = {};
  std::function<base::Result<std::string>(const std::string& path)> read_file = {};
  // Sends an HTTP request. The URLs come from the operator's environment variables, and may be
  // plain HTTP on a link-local address. Requests and responses hold secrets, so do not log them or
  // follow redirects.
  signature::Fetch fetch = {};
};

struct Login {
  std::string username;
  std::string password;
  // The login may be reused until this time, in seconds since 1970. It includes a safety margin.
  std::int64_t expires = 0;
};

// Gets a login for the registry `host` from `provider`, which is amazon, google, azure or github.
// Returns no login, and fetches nothing, if `host` is not one of the provider's registries or the
// workload has no identity with the provider. Errors hold no secrets.
base::Result<std::optional<Login>> RegistryLogin(std::string_view provider, std::string_view host,
                                                 const Environment& environment);

// Returns true if the body of an error response says "too many requests", which AWS sends with
// status 400.
bool IsThrottled(std::string_view body);

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_CREDENTIALS_H_
