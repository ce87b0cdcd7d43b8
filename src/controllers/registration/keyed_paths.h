#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_KEYED_PATHS_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_KEYED_PATHS_H_

// Puts a key into the URL path of each webhook that we register. The key is an HMAC of the rest of
// the path, so it fits no other path, and does not reveal the secret. Configurations are JSON
// texts, and an empty text means no configuration. All functions are pure.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::controllers {

// Returns the URL path that the webhook calls.
std::string PathOfWebhook(const doc::Value& webhook);

// Returns the path `plain` with the key that `secret` gives it.
std::string KeyedPath(std::string_view plain, std::string_view secret);

// Returns the configuration `wanted` with a key in each path. A path that `stored` has too, with
// any key or none, stays as it is there. The other paths get their keys from `secret`.
std::string WithKeys(const std::string& wanted, const std::string& stored, std::string_view secret);

// In a list of paths, this entry stands for every path that has no key.
inline constexpr std::string_view kEveryKeylessPath = "*";

// Returns the paths that the configuration may call on `service`, which is NAMESPACE/NAME. If it is
// ours and has no key at all, the result is kEveryKeylessPath: its writer records its earlier paths
// nowhere, and an API server may still call those.
std::vector<std::string> CalledPaths(const doc::Value& configuration, std::string_view service);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_KEYED_PATHS_H_
