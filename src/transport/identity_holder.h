#ifndef PORTCULLIS_TRANSPORT_IDENTITY_HOLDER_H_
#define PORTCULLIS_TRANSPORT_IDENTITY_HOLDER_H_

// Holds the TLS certificate that the server presents to new connections. The class is thread-safe.

#include <memory>
#include <mutex>
#include <utility>

#include "transport/tls.h"

namespace portcullis::transport {

class IdentityHolder {
 public:
  void Set(std::shared_ptr<const TlsIdentity> identity) {
    const std::lock_guard lock(mutex_);
    identity_ = std::move(identity);
    offered_ = nullptr;
  }
  // Stores the next certificate without using it yet. It takes effect when a caller that knows that
  // clients trust it passes it to Set().
  void Offer(std::shared_ptr<const TlsIdentity> identity) {
    const std::lock_guard lock(mutex_);
    offered_ = std::move(identity);
  }
  std::shared_ptr<const TlsIdentity> offered() const {
    const std::lock_guard lock(mutex_);
    return offered_;
  }
  std::shared_ptr<const TlsIdentity> Get() const {
    const std::lock_guard lock(mutex_);
    return identity_;
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const TlsIdentity> identity_;
  std::shared_ptr<const TlsIdentity> offered_;
};

}  // namespace portcullis::transport

#endif  // PORTCULLIS_TRANSPORT_IDENTITY_HOLDER_H_
