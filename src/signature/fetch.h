#ifndef PORTCULLIS_SIGNATURE_FETCH_H_
#define PORTCULLIS_SIGNATURE_FETCH_H_

// How code without I/O asks its caller for an HTTP response.

#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"

namespace portcullis::signature {

struct FetchRequest {
  std::string url = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};  // POST if not empty, otherwise GET
  std::size_t max_bytes = std::size_t{1} << 20;
};

struct FetchResponse {
  int status = 0;
  std::string body = {};
};

// Returns the response, whatever its status, or an error if there is none. An asynchronous caller
// returns an error for "not yet", and repeats the operation when the response has arrived: the same
// arguments and responses lead to the same requests. An error never makes an operation succeed.
using Fetch = std::function<base::Result<FetchResponse>(const FetchRequest&)>;

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_FETCH_H_
