// Finds the registry logins for an image in a Docker config.json or an image pull Secret, and
// matches registry names as the kubelet does.

#include "registry/docker_config.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "base/text.h"
#include "doc/accessors.h"
#include "go/encoding.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::registry {
namespace {

// Returns true if a key of `auths` or `credHelpers`, such as `*.example.com/team`, covers the
// image.
bool ConfigKeyMatches(std::string_view key, const ImageName& image) {
  if (const std::size_t scheme = key.find("://"); scheme != key.npos) key.remove_prefix(scheme + 3);
  const std::size_t slash = std::min(key.find('/'), key.size());
  std::string host = go::ToLower(key.substr(0, slash));
  if (host == "docker.io" || host == "registry-1.docker.io") host = kDockerHub;
  std::string path(key.substr(slash));
  if (!path.ends_with('/')) path += '/';
  if (path.starts_with("/v1/") || path.starts_with("/v2/")) path.erase(0, 3);
  const auto same_count = [&](char c) {
    return std::ranges::count(host, c) == std::ranges::count(image.host, c);
  };
  return same_count('.') && same_count(':') && base::WildcardMatch(host, image.host) &&
         ("/" + image.repository + "/").starts_with(path);
}

// Looks up a field as Go's JSON decoder does: case is ignored, and the last match wins.
doc::Value ConfigField(const doc::Value& object, std::string_view name) {
  doc::Value out;
  if (!object.is_map()) return out;
  for (const auto& [key, value] : object.as_map()) {
    if (key.is_string() && go::EqualFold(key.as_string(), name)) out = value;
  }
  return out;
}

std::string ConfigText(const doc::Value& object, std::string_view name) {
  const doc::Value value = ConfigField(object, name);
  return value.is_string() ? std::string(value.as_string()) : std::string();
}

std::vector<Login> LoginsFor(const doc::Value& auths, const ImageName& image,
                             const std::string& source) {
  std::vector<Login> out;
  if (!auths.is_map()) return out;
  std::map<std::string_view, doc::Value, std::greater<>> matching;
  for (const auto& [key, entry] : auths.as_map()) {
    if (key.is_string() && ConfigKeyMatches(key.as_string(), image))
      matching[key.as_string()] = entry;
  }
  for (const auto& [key, entry] : matching) {
    Login login{source, ConfigText(entry, "username"), ConfigText(entry, "password"),
                ConfigText(entry, "identitytoken"), ConfigText(entry, "registrytoken")};
    const std::string auth = ConfigText(entry, "auth");
    const std::string pair =
        go::Base64Decode(auth.substr(0, auth.find('=')), go::Base64::kRawStd).value_or("");
    if (const std::size_t colon = pair.find(':'); colon != pair.npos) {
      login.username = pair.substr(0, colon);
      login.password = pair.substr(colon + 1);
    }
    if (login.Fingerprint() != Login().Fingerprint()) out.push_back(std::move(login));
  }
  return out;
}

}  // namespace

std::string Login::Fingerprint() const {
  std::string all;
  for (const std::string* part : {&username, &password, &identity_token, &registry_token})
    all.append(std::to_string(part->size())).append(":").append(*part);
  return DigestOf(all);
}

bool Login::is_malformed() const {
  return std::ranges::any_of(registry_token, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

std::vector<Login> LoginsInConfig(const doc::Value& config, const ImageName& image,
                                  const std::string& source) {
  return LoginsFor(ConfigField(config, "auths"), image, source);
}

std::vector<Login> LoginsInSecret(const doc::Value& secret, const ImageName& image,
                                  const std::string& source) {
  base::Arena arena;
  if (const auto config = json::Parse(SecretValue(secret, ".dockerconfigjson"), arena); config.ok())
    return LoginsInConfig(*config, image, source);
  return LoginsFor(json::Parse(SecretValue(secret, ".dockercfg"), arena).value_or({}), image,
                   source);
}

std::string HelperFor(const doc::Value& config, const ImageName& image) {
  if (const doc::Value helpers = ConfigField(config, "credHelpers"); helpers.is_map()) {
    for (const auto& [key, name] : helpers.as_map()) {
      if (key.is_string() && name.is_string() && ConfigKeyMatches(key.as_string(), image))
        return std::string(name.as_string());
    }
  }
  return ConfigText(config, "credsStore");
}

std::string SecretValue(const doc::Value& secret, std::string_view key) {
  const std::string_view plain = doc::MapAt(secret, "stringData").StringAt(key);
  if (!plain.empty()) return std::string(plain);
  return go::Base64Decode(doc::MapAt(secret, "data").StringAt(key)).value_or("");
}

}  // namespace portcullis::registry
