#ifndef PORTCULLIS_REGISTRY_PROTOCOL_H_
#define PORTCULLIS_REGISTRY_PROTOCOL_H_

// Parses the names, headers and documents of the OCI distribution protocol. The functions do no
// I/O.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::registry {

inline constexpr std::string_view kDockerHub = "index.docker.io";
inline constexpr std::string_view kOciManifest = "application/vnd.oci.image.manifest.v1+json";

struct ImageName {
  std::string host;  // includes the port, if any
  std::string repository;
  std::string tag;
  std::string digest;

  std::string Name() const { return host + "/" + repository; }
  const std::string& reference() const { return digest.empty() ? tag : digest; }
};

// Parses an image reference. Every part of the result is safe to put into a URL.
base::Result<ImageName> ParseImageName(std::string_view image);

bool IsDigest(std::string_view text);
std::string DigestOf(std::string_view content);

struct Challenge {
  bool is_bearer = false;
  std::string realm;
  std::string service;
  std::string scope;  // the scope that the denied request needs
};
// Returns the Bearer challenge in WWW-Authenticate headers. If there is none, `is_bearer` is false
// and callers use Basic authentication.
Challenge ParseChallenge(std::string_view headers);

// Returns the URL with rel="next" in Link headers, or an empty string.
std::string NextLink(std::string_view headers);

// Describes an error response by its status or error code. The rest of the body is left out,
// because it may echo credentials.
std::string DescribeFailure(int status, std::string_view body);

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_PROTOCOL_H_
