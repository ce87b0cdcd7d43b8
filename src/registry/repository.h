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
  // A Scope limits how long downloaded data stays in memory. Documents that the Repository returns
  // live until the innermost Scope ends. Everything read within that Scope then stops counting
  // against the task's memory budget.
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

  // Calls Access::TryLogins, with a new Scope for each run of `task`. Call the methods below only
  // from `task`.
  net::TaskResult TryLogins(absl::FunctionRef<net::TaskResult()> task);

  // Fetches a manifest. `reference` is a tag or a digest.
  base::Result<Manifest> GetManifest(const std::string& reference);
  // Returns the digest of the manifest that `reference` names. A tag is resolved with a HEAD
  // request, which Docker Hub does not count as a pull.
  base::Result<std::string> Resolve(const std::string& reference);
  // Fetches the manifest that an OCI descriptor names.
  base::Result<Manifest> GetChild(const doc::Value& descriptor);
  base::Result<std::string> GetBlob(std::string_view digest);
  // Returns true if a blob of this size is within the size limit and fits into the task's remaining
  // memory.
  bool HasRoomForBlob(std::size_t size);
  // Returns the descriptors that the referrers API lists for `digest`. The list is empty if the
  // registry lacks that API.
  base::Result<std::vector<doc::Value>> GetReferrers(const std::string& digest);
  // Returns the result of the CEL function `image.GetMetadata`, as JSON. `written` is the image
  // reference as the policy gave it.
  base::Result<std::string> GetMetadata(std::string_view written);

  // Parses a JSON object within the task's memory budget.
  base::Result<doc::Value> Parse(std::string_view text, std::string_view what);
  const ImageName& image() const { return image_; }
  const net::Guard& guard() const { return access_.guard(); }
  net::TaskBudget& budget() const { return budget_; }

 private:
  base::Result<std::string> GetContent(std::string_view kind, const std::string& reference);
  // Appends the descriptor of each image that a runtime may pull from `index`. A nested index is
  // replaced by its images, and uses up one of `indexes_left`.
  base::Result<void> AddPlatformImages(const doc::Value& index, int& indexes_left,
                                       std::vector<doc::Value>& out);

  Client& client_;
  const ImageName image_;
  net::TaskBudget& budget_;
  Access access_;
  base::Arena arena_;
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_REPOSITORY_H_
