#ifndef PORTCULLIS_CLOUD_EXCHANGE_H_
#define PORTCULLIS_CLOUD_EXCHANGE_H_

// The steps that the providers' logins and key services share.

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

// A field that must be a non-empty string.
base::Result<std::string> RequiredField(const doc::Value& response, std::string_view path);

// `algorithm` is a name of AWS or Google, such as ECDSA_SHA_384 or RSA_SIGN_PSS_2048_SHA256.
base::Result<KmsKey> KeyWithAlgorithm(std::string pem, std::string_view algorithm);

base::Result<void> CheckKeyIsSupported(const KmsKey& key);

// The code in an error response, such as "NotFoundException". Empty if it has none.
std::string ErrorCodeOfBody(std::string_view body);

struct AccessToken {
  std::string text;
  std::int64_t lifetime = 0;  // seconds

  // From the response of an OAuth token endpoint.
  static base::Result<AccessToken> Read(const doc::Value& response);
  signature::FetchRequest Get(std::string url) const {
    return {.url = std::move(url), .headers = {{"Authorization", "Bearer " + text}}};
  }
};

class Exchange {
 public:
  explicit Exchange(const Environment& environment) : environment_(environment) {}

  std::int64_t now() const { return environment_.now; }
  std::string Variable(const char* name, const std::string& fallback = {}) const;
  // The same without a trailing slash.
  std::string Endpoint(const char* name, const std::string& fallback) const;
  // The token in the file that a variable names, or else `fallback`. Empty if neither names one.
  base::Result<std::string> TokenFile(const char* name, const std::string& fallback = {}) const;
  // The JSON response, which lives as long as this object. `service` is for error messages.
  base::Result<doc::Value> Call(const std::string& service, const signature::FetchRequest& request);
  // The error code of the last call, if it got status 400 or 403.
  const std::string& refusal_code() const { return refusal_code_; }
  // A login that is reused for half of its `lifetime` in seconds, and for at most an hour.
  std::optional<Login> LoginFor(std::string username, std::string password,
                                std::int64_t lifetime) const;

 private:
  const Environment& environment_;
  base::Arena arena_;
  std::string refusal_code_;
};

}  // namespace portcullis::cloud

#endif  // PORTCULLIS_CLOUD_EXCHANGE_H_
