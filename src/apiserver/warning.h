#ifndef PORTCULLIS_APISERVER_WARNING_H_
#define PORTCULLIS_APISERVER_WARNING_H_

// A warning that the API server sends about an object.

#include <optional>
#include <string>

namespace portcullis::apiserver {

struct Warning {
  std::string text;
  // Set if the warning reports an unknown field: the path of that field, which the server drops.
  std::optional<std::string> unknown_field = {};

  bool operator==(const Warning&) const = default;
};

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_WARNING_H_
