#ifndef PORTCULLIS_SIGNATURE_FETCH_H_
#define PORTCULLIS_SIGNATURE_FETCH_H_

// The callback through which code that does no I/O asks its caller to send an HTTP request.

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
  std::string body = {};  // The request is a POST if it has a body, and otherwise a GET.
  std::size_t max_bytes = std::size_t{1} << 20;
};

struct FetchResponse {
  int status = 0;
  std::string body = {};
};

// Sends a request. Returns the response, whatever its status, or an error if there is no response.
// An asynchronous implementation may return an error while it waits, and rerun the whole operation
// when the response has arrived. That works because the same arguments and responses always lead to
// the same requests. An error never makes an operation succeed.
using Fetch = std::function<base::Result<FetchResponse>(const FetchRequest&)>;

}  // namespace portcullis::signature

#endif  // PORTCULLIS_SIGNATURE_FETCH_H_
