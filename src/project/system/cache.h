#ifndef PORTCULLIS_PROJECT_SYSTEM_CACHE_H_
#define PORTCULLIS_PROJECT_SYSTEM_CACHE_H_

// The cache on disk for downloaded schemas and charts, and for the output of Helm and Kustomize
// (docs/repository.md, "The cache"). If its directory cannot be used, every read misses. Entries
// appear atomically, so threads and processes may share it.

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace portcullis::project {

class Cache {
 public:
  // An encrypted entry can be read only by whoever knows its key, which is not stored.
  enum class Storage : std::uint8_t { kPlain, kEncrypted };

  // `part` names a subdirectory of the cache, such as "charts", which is created on first use. If
  // `is_on` is false, reads miss and writes do nothing.
  Cache(std::string_view part, bool is_on, Storage storage = Storage::kPlain);

  struct Entry {
    std::string text;
    std::chrono::seconds age;
  };
  // Returns nullopt if the entry is absent or damaged.
  std::optional<Entry> Read(std::string_view key);
  void Write(std::string_view key, std::string_view text);
  // Returns the entry's path, for callers that store a directory there themselves. Returns an empty
  // string if the cache is off or unusable.
  std::string PathOf(std::string_view key);
  // Resets the entry's age to zero. Entries are deleted once they are older than 30 days.
  void Touch(std::string_view key);

 private:
  void Open();

  std::string directory_;
  bool is_encrypted_;
  std::once_flag opened_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_SYSTEM_CACHE_H_
