#ifndef PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_
#define PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_

// Holds the CAs of --client-ca, and reloads them when their file changes. Only one thread may call
// Load(), but any thread may call Get().

#include <memory>
#include <mutex>
#include <string>

#include "base/error.h"
#include "transport/tls.h"

namespace portcullis::server {

class ClientAuthority {
 public:
  // Reads the file, and returns true if it has changed. After an error, the previous CAs stay in
  // use. `name` is the common name that a client's certificate must have.
  base::Result<bool> Load(const std::string& file, const std::string& name);
  // Returns the current CAs, or null before the first Load(). With null, every client may post
  // reviews.
  std::shared_ptr<const transport::ClientTrust> Get() const;

 private:
  std::string text_;  // the PEM text of the CAs in use
  mutable std::mutex mutex_;
  std::shared_ptr<const transport::ClientTrust> trust_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLIENT_AUTHORITY_H_
