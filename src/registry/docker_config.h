#ifndef PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_
#define PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_

// Registry logins in Docker configuration files and pull secrets. Pure functions.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "registry/protocol.h"

namespace portcullis::registry {

struct Login {
  // Who chose the login: the operator or a policy, the Pod, or nobody for anonymous access.
  enum class Owner : std::uint8_t { kAdministrator, kPod, kNobody };

  std::string source = {};  // for messages: "Secret shop/pull"
  std::string username = {};
  std::string password = {};
  std::string identity_token = {};  // an OAuth refresh token
  std::string registry_token = {};  // a bearer token
  Owner owner = Owner::kAdministrator;

  // Whether it cannot be written into a header.
  bool is_malformed() const;
  // Equal for equal credentials, which it does not reveal.
  std::string Fingerprint() const;
};

// The entries of a config.json that apply to the image, most specific first. As in the kubelet, a
// key may have a scheme, a repository prefix, and wildcards within the labels of its host, and the
// case of field names does not matter.
std::vector<Login> LoginsInConfig(const doc::Value& config, const ImageName& image,
                                  const std::string& source);
// The same for a Secret with `.dockerconfigjson` or `.dockercfg`.
std::vector<Login> LoginsInSecret(const doc::Value& secret, const ImageName& image,
                                  const std::string& source);

// The credential helper that a config.json names for the image, or empty.
std::string HelperFor(const doc::Value& config, const ImageName& image);

// The decoded value of a key in a Secret, or empty.
std::string SecretValue(const doc::Value& secret, std::string_view key);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_DOCKER_CONFIG_H_
