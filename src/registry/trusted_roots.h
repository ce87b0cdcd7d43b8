#ifndef PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_
#define PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_

// Finds the Sigstore trusted root (the CAs and logs to trust) for an attestor. The root comes from
// the policy, a file, or a TUF mirror. Thread-safe.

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

  // All arguments must outlive this object. `pool` refreshes TUF metadata in the background.
  TrustedRoots(const Options& options, Client& client, net::TaskPool& pool)
      : options_(options), client_(client), pool_(pool) {}

  // Returns the trusted root for an attestor, given the attestor's `cosign` field. The error
  // kRefused means that the attestor is invalid or names a host that is not allowed. Any other
  // error is an outage.
  base::Result<Root> Find(const doc::Value& cosign, net::TaskBudget& budget);
  base::Result<Root> FromFile(const std::string& path);
  // Returns a string that changes when the file of --trusted-root is written, replaced or removed.
  std::string FileVersion() const;

 private:
  struct Mirror;

  base::Result<Root> FromText(const std::string& text);
  // Returns the TUF root.json to start from. `given` is the attestor's `tuf.root`. The result is
  // empty if that field gives a URL to download the root from.
  base::Result<std::string> InitialTufRoot(const doc::Value& given) const;
  base::Result<std::string> DownloadTufRoot(const std::string& url, net::TaskBudget& budget);
  base::Result<signature::TufTarget> Download(const Mirror& mirror, net::TaskBudget& budget);
  base::Result<Root> FromTuf(const doc::Value& tuf, net::TaskBudget& budget);
  base::Result<Root> Update(Mirror& mirror, net::TaskBudget& budget);

  const Options& options_;
  Client& client_;
  net::TaskPool& pool_;
  net::ExpiringCache<Root> parsed_{std::size_t{4} << 20};
  std::mutex mutex_;  // guards the fields of every Mirror
  net::ExpiringCache<std::shared_ptr<Mirror>> mirrors_{std::size_t{4} << 20};
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_TRUSTED_ROOTS_H_
