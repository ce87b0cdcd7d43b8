// Helpers that all cloud providers share to exchange a workload identity for a registry login or a
// KMS key. They read token files, send requests, and keep secrets out of error messages.

#include "cloud/exchange.h"

#include <algorithm>

#include "base/strings.h"
#include "go/regex.h"
#include "go/url.h"
#include "signature/decode.h"
#include "signature/verifier.h"

namespace portcullis::cloud {
namespace {

// Returns the code in an error response. Messages show only this code, because the error's
// description may quote the request, which holds secrets.
std::string ErrorCodeOf(const doc::Value& response) {
  for (const char* path :
       {"error", "error.status", "error.innererror.code", "error.code", "Error.Code", "__type"}) {
    std::string_view code = signature::TextAt(response, path);
    // AWS may prefix the code with the service's namespace and a '#'.
    code.remove_prefix(code.find('#') + 1);
    const bool is_word =
        std::ranges::all_of(code, [](char c) { return base::IsLetter(c) || c == '_'; });
    if (!code.empty() && code.size() < 40 && is_word) return std::string(code);
  }
  return {};
}

// Returns true if `text`, taken from a response, repeats a part of the request and so may be a
// secret.
bool IsEcho(const std::string& text, const signature::FetchRequest& request) {
  return request.body.contains(text) ||
         std::ranges::any_of(request.headers,
                             [&](const auto& header) { return header.second.contains(text); });
}

}  // namespace

bool IsThrottled(std::string_view body) {
  constexpr std::string_view kCodes[] = {"Throttling",
                                         "ThrottlingException",
                                         "ThrottledException",
                                         "RequestThrottled",
                                         "RequestThrottledException",
                                         "RequestLimitExceeded",
                                         "TooManyRequestsException"};
  return std::ranges::count(kCodes, ErrorCodeOfBody(body)) != 0;
}

std::string ErrorCodeOfBody(std::string_view body) {
  base::Arena arena;
  return ErrorCodeOf(signature::ParseObject(body, "", arena).value_or({}));
}

signature::FetchRequest FormPost(
    std::string url, std::initializer_list<std::pair<std::string_view, std::string_view>> fields) {
  std::string body;
  for (const auto& [name, value] : fields) {
    if (!value.empty()) {
      body.append(body.empty() ? "" : "&").append(name).append("=").append(go::QueryEscape(value));
    }
  }
  return {.url = std::move(url),
          .headers = {{"Content-Type", "application/x-www-form-urlencoded"},
                      {"Accept", "application/json"}},
          .body = std::move(body)};
}

base::Result<std::string> RequiredField(const doc::Value& response, std::string_view path) {
  const std::string_view text = signature::TextAt(response, path);
  if (text.empty()) return signature::Unavailable("the response has no " + std::string(path));
  return std::string(text);
}

base::Result<KmsKey> KeyWithAlgorithm(std::string pem, std::string_view algorithm) {
  static const auto kNames =
      go::Regex::Compile(R"((ECDSA|EC_SIGN|RSASSA|RSA_SIGN)_\w*SHA_?(256|384|512))").value();
  if (!kNames->FullMatch(algorithm)) {
    return signature::Invalid("the algorithm " + signature::Printable(algorithm) +
                              " is not supported: use an ECDSA or RSA signing key");
  }
  return KmsKey{.pem = std::move(pem),
                .hash = "sha" + std::string(algorithm.substr(algorithm.size() - 3)),
                .rsa_pss = algorithm.find("_PSS_") != algorithm.npos};
}

base::Result<void> CheckKeyIsSupported(const KmsKey& key) {
  PC_TRY(signature::Verifier::Create({.key = key.pem, .hash = key.hash}));
  return {};
}

base::Result<AccessToken> AccessToken::Read(const doc::Value& response) {
  PC_ASSIGN(std::string token, RequiredField(response, "access_token"));
  return AccessToken{std::move(token), signature::CountAt(response, "expires_in").value_or(0)};
}

std::string Exchange::Variable(const char* name, const std::string& fallback) const {
  const std::string value = environment_.variable(name);
  return value.empty() ? fallback : value;
}

std::string Exchange::Endpoint(const char* name, const std::string& fallback) const {
  std::string url = Variable(name, fallback);
  if (url.ends_with('/')) url.pop_back();
  return url;
}

base::Result<std::string> Exchange::TokenFile(const char* name, const std::string& fallback) const {
  const std::string path = Variable(name, fallback);
  if (path.empty()) return std::string();
  std::string token = environment_.read_file(path).value_or("");
  token.erase(token.find_last_not_of(" \r\n") + 1);
  // The path is not shown, because the variable may hold the token itself by mistake.
  if (token.empty())
    return signature::Unavailable(std::string(name) + " must name a readable file with a token");
  return token;
}

base::Result<doc::Value> Exchange::Call(const std::string& service,
                                        const signature::FetchRequest& request) {
  refusal_code_.clear();
  // A URL with credentials is rejected. If the password had a slash, it would be parsed as part of
  // the path, which error messages show.
  if (request.url.contains('@'))
    return signature::Unavailable(service + ": the URL must not contain a user name");
  for (const auto& [name, value] : request.headers) {
    if (std::ranges::any_of(value, [](unsigned char c) { return c < ' '; })) {
      return signature::Unavailable(service + ": the value for " + name +
                                    " has a control character");
    }
  }
  PC_ASSIGN(const signature::FetchResponse response,
            signature::Within(service, environment_.fetch(request)));
  const doc::Value body =
      signature::ParseObject(arena_.CopyString(response.body), service, arena_).value_or({});
  if (response.status != 200) {
    const std::string code = ErrorCodeOf(body);
    if (response.status == 400 || response.status == 403) refusal_code_ = code;
    return signature::Unavailable(service + ": status " + std::to_string(response.status) +
                                  (code.empty() || IsEcho(code, request) ? "" : " (" + code + ")"));
  }
  if (body.is_null()) {
    return signature::Unavailable(service + ": the response is not a JSON object");
  }
  return body;
}

std::optional<Login> Exchange::LoginFor(std::string username, std::string password,
                                        std::int64_t lifetime_seconds) const {
  return Login{std::move(username), std::move(password),
               now() + std::clamp<std::int64_t>(lifetime_seconds / 2, 0, 3600)};
}

}  // namespace portcullis::cloud
