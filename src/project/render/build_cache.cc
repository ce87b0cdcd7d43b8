#include "project/render/build_cache.h"

#include <sys/stat.h>
#include <cstddef>
#include <cstdio>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/platform.h"
#include "functions/crypto.h"
#include "project/graph/build.h"
#include "project/render/overlay.h"
#include "project/render/render.h"
#include "project/system/process.h"

namespace portcullis::project {
namespace {

// Change it when the same inputs are built differently.
constexpr std::string_view kBuildFormat = "2";

// The first file of this name in PATH.
std::string FindProgram(const std::string& name) {
  const std::string directories = EnvironmentValue("PATH");
  for (const std::string_view directory : Split(directories, ':')) {
    if (std::string file = JoinPath(std::string(directory), name); IsFile(file)) return file;
  }
  return {};
}

}  // namespace

std::optional<std::string> BuildCache::DigestOf(const std::string& file) {
  constexpr off_t kLargest = off_t{16} << 20;
  struct stat status = {};
  if (::stat(file.c_str(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_size > kLargest)
    return std::nullopt;
  const timespec changed = base::StatusChangeTime(status);
  const std::string state = file + '\0' + std::to_string(status.st_ino) + " " +
                            std::to_string(status.st_size) + " " + std::to_string(changed.tv_sec) +
                            " " + std::to_string(changed.tv_nsec);
  const std::scoped_lock lock(mutex_);
  if (const auto known = digests_.find(state); known != digests_.end()) return known->second;
  // Not input::ReadWhole, which decodes the text.
  std::string bytes(static_cast<std::size_t>(status.st_size), '\0');
  std::FILE* stream = std::fopen(file.c_str(), "rbe");
  if (stream == nullptr) return std::nullopt;
  const std::size_t read = std::fread(bytes.data(), 1, bytes.size(), stream);
  std::fclose(stream);
  if (read != bytes.size()) return std::nullopt;
  return digests_[state] = functions::Sha256(bytes).view();
}

std::string BuildCache::KeyOf(const std::string& directory, const std::string& edits) {
  if (cache_.PathOf({}).empty()) return {};
  // The digest tells wrapper scripts apart, and the version what they run.
  std::call_once(identified_, [this] {
    const bool has_kubectl = !FindProgram("kubectl").empty();
    const auto version = has_kubectl ? RunTool({"kubectl", "version", "--client"})
                                     : RunTool({"kustomize", "version"});
    if (version.ok())
      tool_ = *version + DigestOf(FindProgram(has_kubectl ? "kubectl" : "kustomize")).value_or("");
  });
  const std::string root = AbsolutePath(directory);
  const KustomizeBuild build(graph_, root, edits);
  if (tool_.empty() || !build.IsSelfContained()) return {};
  std::string key = std::string(kBuildFormat) + '\0' + tool_ + '\0' + root + '\0' + edits + '\0';
  for (const Kustomization* one : build.kustomizations()) {
    if (one->reads_variables) return {};
    // Its file may have changed since it was parsed.
    key.append(one->document.source.text()) += '\0';
  }
  for (const std::string& path : build.paths()) {
    const std::optional<std::string> content = IsDirectory(path) ? "directory"
                                               : Exists(path)    ? DigestOf(path)
                                                                 : "none";
    if (!content) return {};
    key += path + '\0' + *content + (IsLink(path) ? AbsolutePath(path) : "") + '\0';
  }
  return key;
}

base::Result<std::string> BuildCache::Build(const std::string& directory,
                                            const std::string& edits) {
  const std::string key = KeyOf(directory, edits);
  if (auto entry = key.empty() ? std::nullopt : cache_.Read(key)) {
    cache_.Touch(key);
    return std::move(entry->text);
  }
  const std::string root = AbsolutePath(directory);
  auto text = edits.empty() ? RenderKustomization(directory, flags_)
                            : BuildWithEdits(graph_, root, edits, flags_);
  if (!text.ok())
    return KustomizeBuild(graph_, root, edits).Classified(text.TakeError(), !flags_.empty());
  // A file may have changed during the build.
  if (!key.empty() && key == KeyOf(directory, edits)) cache_.Write(key, *text);
  return text;
}

}  // namespace portcullis::project
