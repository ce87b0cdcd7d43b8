#include "project/system/cache.h"

#include <sys/stat.h>
#include <unistd.h>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/output_file.h"
#include "functions/crypto.h"
#include "functions/encryption.h"
#include "go/encoding.h"
#include "input/files.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kDigestLength = 64;
constexpr std::string_view kEncryptedSuffix = ".enc";

std::string CacheRoot() {
  if (std::string own = EnvironmentValue("PORTCULLIS_CACHE_DIR"); !own.empty()) return own;
  if (auto all = EnvironmentValue("XDG_CACHE_HOME"); !all.empty()) return all + "/portcullis";
  const std::string home = EnvironmentValue("HOME");
  return home.empty() ? std::string() : home + "/.cache/portcullis";
}

std::chrono::seconds AgeOf(const fs::path& path) {
  std::error_code error;
  const fs::file_time_type written = fs::last_write_time(path, error);
  if (error) return {};
  return std::chrono::duration_cast<std::chrono::seconds>(fs::file_time_type::clock::now() -
                                                          written);
}

}  // namespace

Cache::Cache(std::string_view part, bool is_on, Storage storage)
    : directory_(is_on ? CacheRoot() : ""), is_encrypted_(storage == Storage::kEncrypted) {
  if (!directory_.empty()) directory_.append("/").append(part);
}

void Cache::Open() {
  if (directory_.empty()) return;
  std::error_code error;
  directory_ = fs::absolute(directory_, error).string();
  fs::create_directories(directory_, error);
  // The directory must belong to the current user, because whoever can write a cache entry decides
  // what a run checks.
  struct stat status = {};
  if (::stat(directory_.c_str(), &status) != 0 || status.st_uid != ::geteuid()) {
    directory_.clear();
    return;
  }
  fs::permissions(directory_, fs::perms::owner_all, error);
  for (fs::directory_iterator at(directory_, error), end; !error && at != end;
       at.increment(error)) {
    const bool is_entry =
        (at->path().filename().string() + ".").find_first_not_of("0123456789abcdef") ==
        kDigestLength;
    // Earlier Portcullis versions stored these entries unencrypted, so such entries are deleted.
    const bool is_exposed = is_encrypted_ && !at->path().has_extension();
    std::error_code ignored;
    if (is_entry && (is_exposed || AgeOf(at->path()) > std::chrono::days(30)))
      fs::remove_all(at->path(), ignored);
  }
}

std::string Cache::PathOf(std::string_view key) {
  std::call_once(opened_, [this] { Open(); });
  if (directory_.empty()) return {};
  return directory_ + "/" +
         std::string(functions::Sha256(key).view()).append(is_encrypted_ ? kEncryptedSuffix : "");
}

// An unencrypted entry begins with the digest of its text, which reveals a damaged entry.
std::optional<Cache::Entry> Cache::Read(std::string_view key) {
  const std::string path = PathOf(key);
  if (path.empty()) return std::nullopt;
  const std::string stored = input::ReadWhole({.path = path}).value_or("");
  if (is_encrypted_) {
    std::optional<std::string> text =
        functions::Decrypt(key, go::Base64Decode(stored).value_or(""));
    if (!text) return std::nullopt;
    return Entry{std::move(*text), AgeOf(path)};
  }
  if (stored.size() < kDigestLength) return std::nullopt;
  Entry entry{stored.substr(kDigestLength), AgeOf(path)};
  if (!stored.starts_with(functions::Sha256(entry.text).view())) return std::nullopt;
  return entry;
}

void Cache::Write(std::string_view key, std::string_view text) {
  const std::string path = PathOf(key);
  if (path.empty()) return;
  if (!is_encrypted_) {
    static_cast<void>(
        base::WriteWhole(path, std::string(functions::Sha256(text).view()).append(text)));
  } else if (const auto stored = functions::Encrypt(key, text)) {
    static_cast<void>(base::WriteWhole(path, go::Base64Encode(*stored)));
  }
}

void Cache::Touch(std::string_view key) {
  std::error_code ignored;
  fs::last_write_time(PathOf(key), fs::file_time_type::clock::now(), ignored);
}

}  // namespace portcullis::project
