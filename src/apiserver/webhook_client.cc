#include "apiserver/webhook_client.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "go/text.h"
#include "go/url.h"
#include "json/json.h"
#include "schema/names.h"

namespace portcullis::apiserver {
namespace {

base::Error InvalidClientValue(std::string path, const std::string& shown,
                               std::string_view detail) {
  return {base::ErrorCode::kInvalid, "Invalid value: " + shown + ": " + std::string(detail),
          std::move(path)};
}

base::Error MissingClientValue(std::string path, const std::string& detail = {}) {
  return {base::ErrorCode::kRequired, "Required value" + (detail.empty() ? "" : ": " + detail),
          std::move(path)};
}

void CheckWebhookUrl(std::string_view text, base::ErrorList& errors) {
  const std::string form = "; desired format: https://host[/path]";
  const auto url = go::ParseUrl(text);
  if (!url.ok()) {
    errors.push_back(
        MissingClientValue("url", "url must be a valid URL: " + url.error().message + form));
    return;
  }
  const auto invalid = [&](std::string_view part, std::string_view detail) {
    errors.push_back(InvalidClientValue("url", go::GoQuote(part), detail));
  };
  if (url->scheme != "https") invalid(url->scheme, "'https' is the only allowed URL scheme" + form);
  if (url->host.empty()) invalid("", "host must be specified" + form);
  if (url->has_user) {
    invalid(url->username + (url->has_password ? ":" + url->password : ""),
            "user information is not permitted in the URL");
  }
  if (!url->fragment.empty()) invalid(url->fragment, "fragments are not permitted in the URL");
  if (!url->raw_query.empty())
    invalid(url->raw_query, "query parameters are not permitted in the URL");
}

void CheckServicePath(std::string_view text, base::ErrorList& errors) {
  if (text.empty() || text == "/") return;
  const auto invalid = [&](std::string_view detail) {
    errors.push_back(InvalidClientValue("service.path", go::GoQuote(text), detail));
  };
  if (!text.starts_with('/')) invalid("must start with a '/'");
  std::string_view rest = text.substr(1);
  if (rest.ends_with('/')) rest.remove_suffix(1);
  for (std::size_t i = 0;; ++i) {
    const std::size_t slash = rest.find('/');
    const std::string_view segment = rest.substr(0, slash);
    const std::string prefix = "segment[" + std::to_string(i) + "]";
    if (segment.empty()) {
      invalid(prefix + " may not be empty");
    } else {
      for (const std::string& message : schema::ValidateDns1123Subdomain(segment))
        invalid(std::string(prefix).append(": ").append(message));
    }
    if (slash == std::string_view::npos) return;
    rest.remove_prefix(slash + 1);
  }
}

}  // namespace

base::ErrorList CheckWebhookClient(const doc::Value& client_config) {
  constexpr std::int64_t kMaxPort = 65535;
  const bool has_url = doc::Member(client_config, "url") != nullptr;
  const doc::Value* service = doc::Member(client_config, "service");
  if (has_url == (service != nullptr))
    return {MissingClientValue("", "exactly one of url or service is required")};
  base::ErrorList errors;
  if (service == nullptr) {
    CheckWebhookUrl(client_config.StringAt("url"), errors);
    return errors;
  }
  // The API server reports a missing namespace as a missing name, and the reverse. This does the
  // same.
  if (service->StringAt("namespace").empty()) errors.push_back(MissingClientValue("service.name"));
  if (service->StringAt("name").empty()) errors.push_back(MissingClientValue("service.namespace"));
  const doc::Value* written = doc::Member(*service, "port");
  const std::int64_t port = written != nullptr && written->is_int() ? written->as_int() : 0;
  if (port < 1 || port > kMaxPort) {
    errors.push_back(
        InvalidClientValue("service.port", std::to_string(port),
                           "port is not valid: must be between 1 and 65535, inclusive"));
  }
  CheckServicePath(service->StringAt("path"), errors);
  return errors;
}

bool IsKnownReviewVersion(const doc::Value& version) {
  return version.is_string() && (version.as_string() == "v1" || version.as_string() == "v1beta1");
}

base::ErrorList CheckReviewVersions(const doc::Value& versions) {
  base::ErrorList errors;
  if (!versions.is_list()) return errors;  // the decoder reports the wrong type
  std::set<std::string_view> seen;
  std::size_t index = 0;
  for (const doc::Value& item : versions.as_list()) {
    const std::string_view version = item.is_string() ? item.as_string() : std::string_view();
    const std::string path = "[" + std::to_string(index++) + "]";
    const schema::Messages messages = seen.insert(version).second
                                          ? schema::ValidateDns1035Label(version)
                                          : schema::Messages{"duplicate version"};
    for (const std::string& message : messages)
      errors.push_back(InvalidClientValue(path, go::GoQuote(version), message));
  }
  if (std::ranges::none_of(versions.as_list(), IsKnownReviewVersion)) {
    errors.push_back(InvalidClientValue("", json::ToString(versions),
                                        "must include at least one of v1, v1beta1"));
  }
  return errors;
}

}  // namespace portcullis::apiserver
