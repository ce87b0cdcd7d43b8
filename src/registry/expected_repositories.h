#ifndef PORTCULLIS_REGISTRY_EXPECTED_REPOSITORIES_H_
#define PORTCULLIS_REGISTRY_EXPECTED_REPOSITORIES_H_

// The repositories that a command will probably read, so that one token request can name several of
// them as scopes. Thread-safe.

#include <deque>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "registry/protocol.h"

namespace portcullis::registry {

class ExpectedRepositories {
 public:
  void Add(const ImageName& image);
  bool Has(const std::string& host);
  // Removes and returns the next few expected repositories on the host of `image`, other than the
  // image's own. No repository is returned twice.
  std::vector<std::string> TakeOthers(const ImageName& image);
  // Drops the expected repositories of a host. Call it if the host's tokens do not cover several
  // repositories.
  void Forget(const std::string& host);

 private:
  std::mutex mutex_;
  std::set<std::string> names_;  // The name of every repository that was ever added.
  // The repositories that TakeOthers has not returned yet, by host.
  std::map<std::string, std::deque<std::string>> waiting_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_EXPECTED_REPOSITORIES_H_
