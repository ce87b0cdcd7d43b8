#ifndef PORTCULLIS_SERVER_IDENTITY_H_
#define PORTCULLIS_SERVER_IDENTITY_H_

// The certificate of the server: read from files, and again when they change, or made here.
//
// While a certificate is renewed its two files may not fit together for a moment. The old one is
// then shown until they do. One thread.

#include <memory>
#include <string>

#include "base/error.h"

#include "server/state.h"

namespace portcullis::server {

class IdentityFiles {
 public:
  // `state` is borrowed.
  IdentityFiles(std::string certificate_file, std::string key_file, ServerState& state)
      : certificate_file_(std::move(certificate_file)),
        key_file_(std::move(key_file)),

        state_(state) {}

  // Reads the files if there are any, and shows what they hold from the next connection on.
  // With --register, that waits until API servers trust it (controllers::CertificateGate).
  base::Result<void> Load();

 private:
  std::string certificate_file_;
  std::string key_file_;

  ServerState& state_;
  std::string seen_;  // the texts that were tried last
};

// Makes a certificate for this machine and `address`, and writes it to `file` unless that is empty.
base::Result<void> MakeOwnIdentity(const std::string& address, const std::string& file,
                                   ServerState& state);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_IDENTITY_H_
