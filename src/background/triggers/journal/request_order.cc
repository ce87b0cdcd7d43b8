#include "background/triggers/journal/request_order.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <string_view>

#include "background/cluster/objects.h"

namespace portcullis::background {
namespace {

// Returns the object's resourceVersion, or 0 if that is no number, as it may be for an aggregated
// API.
std::uint64_t NumericVersionOf(const doc::Value& object) {
  const std::string_view text = MetadataField(object, "resourceVersion");
  std::uint64_t version = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), version);
  return parsed.ptr == text.data() + text.size() ? version : 0;
}

}  // namespace

std::vector<std::size_t> OrderByVersions(std::span<const match::AdmissionRequest* const> requests,
                                         const doc::Value& stored) {
  std::map<std::string_view, std::uint64_t> earliest_versions;  // by UID
  const auto note = [&](const doc::Value& object) {
    const std::uint64_t version = NumericVersionOf(object);
    if (version == 0) return;
    std::uint64_t& earliest =
        earliest_versions.try_emplace(MetadataField(object, "uid"), version).first->second;
    earliest = std::min(earliest, version);
  };
  note(stored);
  for (const match::AdmissionRequest* request : requests) {
    if (request != nullptr) note(request->old_object);
  }
  const auto version_at = [&](std::size_t index) -> std::uint64_t {
    const match::AdmissionRequest* request = requests[index];
    if (request == nullptr) return 0;
    if (!IsCreationOfObject(*request)) return NumericVersionOf(request->old_object);
    const auto earliest = earliest_versions.find(MetadataField(request->object, "uid"));
    return earliest == earliest_versions.end() ? 0 : earliest->second - 1;
  };
  std::vector<std::size_t> sorted;
  for (std::size_t index = 0; index < requests.size(); ++index) {
    if (version_at(index) != 0) sorted.push_back(index);
  }
  std::ranges::stable_sort(sorted, {}, version_at);
  std::vector<std::size_t> out;
  out.reserve(requests.size());
  auto next = sorted.begin();
  for (std::size_t index = 0; index < requests.size(); ++index)
    out.push_back(version_at(index) != 0 ? *next++ : index);
  return out;
}

}  // namespace portcullis::background
