#ifndef PORTCULLIS_REGISTRY_PROTOCOL_H_
#define PORTCULLIS_REGISTRY_PROTOCOL_H_

// The names, headers and documents of the OCI distribution protocol. Pure functions.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::registry {

inline constexpr std::string_view kDockerHub = "index.docker.io";

struct ImageName {
  std::string host;  // with its port
  std::string repository;
  std::string tag;
  std::string digest;

  std::string Name() const { return host + "/" + repository; }
  const std::string& reference() const { return digest.empty() ? tag : digest; }
};

// All parts of the result are safe in a URL.
base::Result<ImageName> ParseImageName(std::string_view image);

bool IsDigest(std::string_view text);
std::string DigestOf(std::string_view content);

struct Challenge {
  bool is_bearer = false;
  std::string realm;
  std::string service;
  std::string scope;  // of the request that was denied
};
// The Bearer challenge in WWW-Authenticate headers. Without one, Basic is assumed.
Challenge ParseChallenge(std::string_view headers);

// The URL with rel="next" in Link headers, or empty.
std::string NextLink(std::string_view headers);

// Describes an error response by its status and error code. The rest may echo credentials.
std::string DescribeFailure(int status, std::string_view body);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_PROTOCOL_H_
