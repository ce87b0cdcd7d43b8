#include "input/source_names.h"

#include <cstddef>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "input/document.h"

namespace portcullis::input {
namespace {

// Returns the registered clones, as pairs of a local directory and its URL with a trailing slash.
std::vector<std::pair<std::string, std::string>>& Clones() {
  static std::vector<std::pair<std::string, std::string>> clones;
  return clones;
}

std::shared_mutex& ClonesMutex() {
  static std::shared_mutex mutex;
  return mutex;
}

}  // namespace

std::string RenderedName(std::string_view source, std::string_view release) {
  std::string name(source);
  if (!release.empty()) name.append(" [").append(release).append("]");
  return name.append(kRenderedMark);
}

std::string_view RenderedSource(std::string_view name) {
  if (!name.ends_with(kRenderedMark)) return name;
  name.remove_suffix(kRenderedMark.size());
  return name.ends_with(']') ? name.substr(0, name.rfind(" [")) : name;
}

void NameClone(const std::string& directory, const std::string& url) {
  const std::lock_guard lock(ClonesMutex());
  Clones().emplace_back(directory, url + "/");
}

bool HasClones() {
  const std::shared_lock lock(ClonesMutex());
  return !Clones().empty();
}

std::string WithCloneUrls(std::string text) {
  const std::shared_lock lock(ClonesMutex());
  for (const auto& [directory, url] : Clones()) text = base::ReplaceAll(text, directory, url);
  return text;
}

std::string LocalPathOf(const std::string& name) {
  const std::shared_lock lock(ClonesMutex());
  for (const auto& [directory, url] : Clones()) {
    if (name.starts_with(url)) return directory + name.substr(url.size());
  }
  return name;
}

}  // namespace portcullis::input
