#ifndef PORTCULLIS_CLOUD_EXCHANGE_H_
#define PORTCULLIS_CLOUD_EXCHANGE_H_

// Helpers that the code for all cloud providers uses to get registry logins and KMS keys.

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "cloud/credentials.h"
#include "cloud/kms.h"
#include "doc/value.h"

namespace portcullis::cloud {

using MaybeLogin = base::Result<std::optional<Login>>;

signature::FetchRequest FormPost(
    std::string url, std::initializer_list<std::pair<std::string_view, std::string_view>> fields);

// Returns the string at `path` in a JSON response. Fails if the string is missing or empty.
base::Result<std::string> RequiredField(const doc::Value& response, std::string_view path);

// Returns the key `pem` with the hash and RSA padding that `algorithm` implies. `algorithm` is a
// name that AWS or Google uses, such as ECDSA_SHA_384 or RSA_SIGN_PSS_2048_SHA256.
base::Result<KmsKey> KeyWithAlgorithm(std::string pem, std::string_view algorithm);

base::Result<void> CheckKeyIsSupported(const KmsKey& key);

// Returns the code in an error response, such as "NotFoundException", or an empty string if the
// response has no code.
std::string ErrorCodeOfBody(std::string_view body);

struct AccessToken {
  std::string text;
  std::int64_t lifetime_seconds = 0;

  // Reads the token from the response of an OAuth token endpoint.
  static base::Result<AccessToken> Read(const doc::Value& response);
  signature::FetchRequest Get(std::string url) const {
    return {.url = std::move(url), .headers = {{"Authorization", "Bearer " + text}}};
  }
};

// Gives the code for a cloud provider access to environment variables, token files and HTTP, while
// it gets one login or key.
class Exchange {
 public:
  explicit Exchange(const Environment& environment) : environment_(environment) {}

  std::int64_t now() const { return environment_.now; }
  std::string Variable(const char* name, const std::string& fallback = {}) const;
  // Returns the URL in the environment variable `name`, or else `fallback`, without a trailing
  // slash.
  std::string Endpoint(const char* name, const std::string& fallback) const;
  // Reads a token from the file whose path is in the environment variable `name`, or else in
  // `fallback`. Returns an empty string if neither gives a path.
  base::Result<std::string> TokenFile(const char* name, const std::string& fallback = {}) const;
  // Sends the request and returns the JSON response, which lives as long as this object. `service`
  // names the service in error messages.
  base::Result<doc::Value> Call(const std::string& service, const signature::FetchRequest& request);
  // Returns the error code in the last response if its status was 400 or 403, and otherwise an
  // empty string.
  const std::string& refusal_code() const { return refusal_code_; }
  // Returns a login that is reused for half of `lifetime_seconds`, and for at most an hour.
  std::optional<Login> LoginFor(std::string username, std::string password,
                                std::int64_t lifetime_seconds) const;

 private:
  const Environment& environment_;
  base::Arena arena_;
  std::string refusal_code_;
};

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_EXCHANGE_H_
