// Unpacks the content layer of a policy bundle in memory. Kyverno's specification of bundles sets
// the limits on size and entries.

#include <archive.h>
#include <archive_entry.h>
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "go/encoding.h"
#include "go/text.h"
#include "registry/bundle.h"

namespace portcullis::registry {
namespace {

constexpr std::size_t kMaxBundleBytes = std::size_t{100} << 20;
constexpr std::int64_t kMaxBundleFileBytes = std::int64_t{10} << 20;
constexpr std::size_t kMaxBundleEntries = 10'000;

base::Error BundleEntryError(std::string_view path, std::string_view problem) {
  return {base::ErrorCode::kInvalid,
          "the bundle's entry " + go::GoQuote(path) + " " + std::string(problem)};
}

base::Error DamagedArchive(archive* reader) {
  const char* reason = archive_error_string(reader);
  return {base::ErrorCode::kInvalid,
          std::string("the bundle's archive is damaged: ") + (reason != nullptr ? reason : "")};
}

// Returns the path without empty and `.` segments. A hidden path is refused, because a search of
// the unpacked directory would skip it.
base::Result<std::string> PathInBundle(std::string_view written) {
  const auto segments = base::SplitNonEmpty(written, '/');
  if (written.starts_with('/') || std::ranges::contains(segments, ".."))
    return BundleEntryError(written, "leaves the bundle");
  std::string path;
  for (const std::string_view segment : segments) {
    if (segment == ".") continue;
    if (segment.starts_with('.')) return BundleEntryError(written, "is hidden");
    path.append(path.empty() ? "" : "/").append(segment);
  }
  return path;
}

// Returns the content of the archive's current entry, which must be a YAML file.
base::Result<std::string> ReadBundleFile(archive* reader, archive_entry* entry,
                                         const std::string& path) {
  if (archive_entry_filetype(entry) != AE_IFREG || archive_entry_hardlink(entry) != nullptr)
    return BundleEntryError(path, "is a link or a special file");
  if (!path.ends_with(".yaml") && !path.ends_with(".yml"))
    return BundleEntryError(path, "is not a .yaml or .yml file");
  const std::int64_t size = archive_entry_size(entry);
  if (size < 0 || size > kMaxBundleFileBytes)
    return BundleEntryError(path, "is larger than the limit of 10 MiB");
  std::string text(static_cast<std::size_t>(size), '\0');
  if (archive_read_data(reader, text.data(), text.size()) != size) return DamagedArchive(reader);
  return text;
}

}  // namespace

base::Result<std::vector<BundleFile>> UnpackBundle(std::string_view layer) {
  const base::Result<std::string> tar = go::GzipDecompress(layer, kMaxBundleBytes);
  if (!tar.ok()) {
    return base::Error(
        base::ErrorCode::kInvalid,
        "cannot unpack the bundle within the limit of 100 MiB: " + tar.error().message);
  }
  const std::unique_ptr<archive, decltype(&archive_read_free)> reader(archive_read_new(),
                                                                      archive_read_free);
  archive_read_support_format_tar(reader.get());
  if (archive_read_open_memory(reader.get(), tar->data(), tar->size()) != ARCHIVE_OK)
    return DamagedArchive(reader.get());
  std::vector<BundleFile> files;
  std::set<std::string> paths;
  // The sizes are summed, because a sparse file is larger than its place in the archive.
  std::size_t bytes = 0;
  for (std::size_t count = 1;; ++count) {
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(reader.get(), &entry);
    if (status == ARCHIVE_EOF) return files;
    // libarchive warns of each name that is not ASCII, and keeps its bytes.
    if ((status != ARCHIVE_OK && status != ARCHIVE_WARN) ||
        archive_entry_pathname(entry) == nullptr)
      return DamagedArchive(reader.get());
    PC_ASSIGN(std::string path, PathInBundle(archive_entry_pathname(entry)));
    if (count > kMaxBundleEntries)
      return BundleEntryError(path, "exceeds the limit of 10,000 entries");
    if (archive_entry_filetype(entry) == AE_IFDIR) continue;
    if (!paths.insert(path).second) return BundleEntryError(path, "occurs twice");
    PC_ASSIGN(std::string text, ReadBundleFile(reader.get(), entry, path));
    bytes += text.size();
    if (bytes > kMaxBundleBytes) return BundleEntryError(path, "exceeds the limit of 100 MiB");
    files.push_back({std::move(path), std::move(text)});
  }
}

}  // namespace portcullis::registry
