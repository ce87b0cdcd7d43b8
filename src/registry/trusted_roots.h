#ifndef PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_
#define PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_

// Sigstore's trusted root for an attestor: from the policy, a file, or TUF. Thread-safe.

#include <memory>
#include <mutex>
#include <string>

#include "registry/client.h"
#include "registry/options.h"
#include "signature/trusted_root.h"
#include "signature/tuf.h"

namespace portcullis::registry {

class TrustedRoots {
 public:
  using Root = std::shared_ptr<const signature::TrustedRoot>;

  // All are borrowed. `pool` refreshes TUF metadata in the background.
  TrustedRoots(const Options& options, Client& client, net::TaskPool& pool)
      : options_(options), client_(client), pool_(pool) {}

  // `cosign` is that field of an attestor. The error kRefused means that the attestor is wrong or
  // names a host that is not allowed. Any other error is an outage.
  base::Result<Root> Find(const doc::Value& cosign, net::TaskBudget& budget);
  base::Result<Root> FromFile(const std::string& path);
  // Changes when the file of --trusted-root is written, replaced or removed.
  std::string FileVersion() const;

 private:
  struct Mirror;

  base::Result<Root> FromText(const std::string& text);
  // Empty if the attestor gives a URL.
  base::Result<std::string> InitialTufRoot(const doc::Value& given) const;
  base::Result<std::string> DownloadTufRoot(const std::string& url, net::TaskBudget& budget);
  base::Result<signature::TufTarget> Download(const Mirror& mirror, net::TaskBudget& budget);
  base::Result<Root> FromTuf(const doc::Value& tuf, net::TaskBudget& budget);
  base::Result<Root> Update(Mirror& mirror, net::TaskBudget& budget);

  const Options& options_;
  Client& client_;
  net::TaskPool& pool_;
  net::ExpiringCache<Root> parsed_{std::size_t{4} << 20};
  std::mutex mutex_;  // for the fields of mirrors
  net::ExpiringCache<std::shared_ptr<Mirror>> mirrors_{std::size_t{4} << 20};
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_
