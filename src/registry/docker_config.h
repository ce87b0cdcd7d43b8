#ifndef PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_
#define PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_

// Reads registry logins from Docker configuration files and pull secrets. The functions do no I/O.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "registry/protocol.h"

namespace portcullis::registry {

struct Login {
  // Who chose the login. kAdministrator is the operator or a policy, kPod is a Pod's pull secret,
  // and kNobody stands for anonymous access.
  enum class Owner : std::uint8_t { kAdministrator, kPod, kNobody };

  std::string source = {};  // for messages: "Secret shop/pull"
  std::string username = {};
  std::string password = {};
  std::string identity_token = {};  // an OAuth refresh token
  std::string registry_token = {};  // a bearer token
  Owner owner = Owner::kAdministrator;

  // Returns true if `registry_token` has a control character, and so cannot be sent in an HTTP
  // header.
  bool is_malformed() const;
  // Returns a hash that identifies the credentials without revealing them.
  std::string Fingerprint() const;
};

// Returns the logins in a Docker config.json that apply to the image, most specific first. As in
// the kubelet, a registry's key may have a scheme, a repository prefix, and wildcards within the
// labels of its host name. The case of field names does not matter.
std::vector<Login> LoginsInConfig(const doc::Value& config, const ImageName& image,
                                  const std::string& source);
// Like LoginsInConfig, but reads a Secret with `.dockerconfigjson` or `.dockercfg`.
std::vector<Login> LoginsInSecret(const doc::Value& secret, const ImageName& image,
                                  const std::string& source);

// Returns the credential helper that a config.json names for the image, or an empty string.
std::string HelperFor(const doc::Value& config, const ImageName& image);

// Returns the decoded value of a key in a Secret, or an empty string if the key is missing.
std::string SecretValue(const doc::Value& secret, std::string_view key);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_
