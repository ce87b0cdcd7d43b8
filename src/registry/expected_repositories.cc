#include "registry/expected_repositories.h"

#include <cstddef>
#include <utility>

namespace portcullis::registry {

void ExpectedRepositories::Add(const ImageName& image) {
  const std::lock_guard lock(mutex_);
  if (names_.insert(image.Name()).second) waiting_[image.host].push_back(image.repository);
}

bool ExpectedRepositories::Has(const std::string& host) {
  const std::lock_guard lock(mutex_);
  return waiting_.contains(host);
}

std::vector<std::string> ExpectedRepositories::TakeOthers(const ImageName& image) {
  // The number of repositories is limited, because a token lists its scopes and must fit into a
  // request header.
  constexpr std::size_t kMaxOthers = 19;
  constexpr std::size_t kMaxBytes = 1024;
  const std::lock_guard lock(mutex_);
  std::vector<std::string> out;
  const auto found = waiting_.find(image.host);
  if (found == waiting_.end()) return out;
  std::deque<std::string>& waiting = found->second;
  std::erase(waiting, image.repository);
  for (std::size_t bytes = 0; !waiting.empty() && out.size() < kMaxOthers && bytes < kMaxBytes;
       waiting.pop_front()) {
    bytes += waiting.front().size();
    out.push_back(std::move(waiting.front()));
  }
  return out;
}

void ExpectedRepositories::Forget(const std::string& host) {
  const std::lock_guard lock(mutex_);
  waiting_.erase(host);
}

}  // namespace portcullis::registry
