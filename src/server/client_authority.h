#ifndef PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_
#define PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_

// The CAs of --client-ca, which are read again when their file changes. One thread calls Load, and
// any thread may call Get.

#include <memory>
#include <mutex>
#include <string>

#include "base/error.h"
#include "transport/tls.h"

namespace portcullis::server {

class ClientAuthority {
 public:
  // Reads the file, and returns whether it has changed. After an error, the last CAs stay. `name`
  // is the common name that a client's certificate must have.
  base::Result<bool> Load(const std::string& file, const std::string& name);
  // Null before the first Load, and then every client may post reviews.
  std::shared_ptr<const transport::ClientTrust> Get() const;

 private:
  std::string text_;  // of the CAs in use
  mutable std::mutex mutex_;
  std::shared_ptr<const transport::ClientTrust> trust_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_
