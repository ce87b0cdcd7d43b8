#ifndef PORTCULLIS_REGISTRY_REPOSITORY_H_
#define PORTCULLIS_REGISTRY_REPOSITORY_H_

// Reads one repository of a registry, for one task. Content is checked against its digest.
//
// Error codes: kNotFound for 404, kForbidden if access is denied, and kIo if the registry is slow
// or broken, so that nothing is known.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "registry/access.h"

namespace portcullis::registry {

struct Manifest {
  doc::Value document;
  std::string digest;
  std::size_t size = 0;
};

class Repository {
 public:
  // Documents that the repository returns live until the innermost Scope ends. All that was read
  // within it then stops counting against the task's memory.
  class Scope {
   public:
    explicit Scope(Repository& repository);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    Repository& repository_;
    base::Arena outer_;
    const std::size_t charged_;
  };

  Repository(Client& client, ImageName image, Credentials credentials, net::TaskBudget& budget);

  // Access::TryLogins, with a Scope for each run. Call the functions below from `task`.
  net::TaskResult TryLogins(absl::FunctionRef<net::TaskResult()> task);

  // By tag or digest.
  base::Result<Manifest> GetManifest(const std::string& reference);
  // The digest of the manifest. A tag is resolved with HEAD, which Docker Hub does not count as a
  // pull.
  base::Result<std::string> Resolve(const std::string& reference);
  // The manifest that an OCI descriptor names.
  base::Result<Manifest> GetChild(const doc::Value& descriptor);
  base::Result<std::string> GetBlob(std::string_view digest);
  // Whether a blob of this size is within the limit, and fits into the task's memory now.
  bool HasRoomForBlob(std::size_t size);
  // Descriptors from the referrers API; none if the registry lacks it.
  base::Result<std::vector<doc::Value>> GetReferrers(const std::string& digest);
  // What `image.GetMetadata` returns, as JSON. `written` is the image as the policy gave it.
  base::Result<std::string> GetMetadata(std::string_view written);

  // Parses a JSON object within the task's memory budget.
  base::Result<doc::Value> Parse(std::string_view text, std::string_view what);
  const ImageName& image() const { return image_; }
  const net::Guard& guard() const { return access_.guard(); }
  net::TaskBudget& budget() const { return budget_; }

 private:
  base::Result<std::string> GetContent(std::string_view kind, const std::string& reference);

  Client& client_;
  const ImageName image_;
  net::TaskBudget& budget_;
  Access access_;
  base::Arena arena_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_REPOSITORY_H_
