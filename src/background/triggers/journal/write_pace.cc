#include "background/triggers/journal/write_pace.h"

#include <algorithm>
#include <string_view>

#include "background/cluster/objects.h"
#include "functions/random_text.h"
#include "go/base64_size.h"
#include "go/text.h"

namespace portcullis::background {
namespace {

// The rate to which a writer is limited after its first kBytesAtOnce. With up to three replicas, a
// write to a full Secret waits eight seconds, which is less than the default timeout of a webhook.
constexpr std::uint64_t kLastingBytesPerSecond = std::uint64_t{128} << 10;
constexpr std::uint64_t kBytesAtOnce = std::uint64_t{16} << 20;
constexpr std::uint64_t kReplicasAtFullRate = 3;
constexpr std::string_view kStampPrefix = "portcullis/writer-";

constexpr std::uint64_t MillisecondsFor(std::uint64_t bytes) {
  return bytes * 1000 / kLastingBytesPerSecond;
}

// Returns about how many bytes etcd needs for the Secret. Its managedFields repeat each key.
std::uint64_t StoredBytes(const doc::Value& secret) {
  std::uint64_t bytes = 0;
  for (const auto& [key, value] : MapAt(secret, "data").as_map())
    bytes += 2 * key.as_string().size() +
             (value.is_string() ? go::Base64DecodedSize(value.as_string().size()) : 0);
  return bytes;
}

// Returns how many replicas have written to the Secret in the last minute, according to their
// stamps. A stamp may be up to a minute in the future, because the clocks of several API servers
// can differ.
std::uint64_t RecentWriters(const doc::Value& secret, std::int64_t now) {
  constexpr std::int64_t kRecentSeconds = 60;
  const doc::Value annotations = MapAt(MapAt(secret, "metadata"), "annotations");
  std::uint64_t count = 0;
  for (const auto& [name, value] : annotations.as_map()) {
    std::int64_t time = 0;
    if (name.as_string().starts_with(kStampPrefix) && value.is_string() &&
        go::ParseInt(value.as_string(), time) == go::NumberStatus::kOk &&
        time > now - kRecentSeconds && time < now + kRecentSeconds)
      ++count;
  }
  return count;
}

}  // namespace

std::string DrawStampName() {
  constexpr std::uint64_t kNames = 64;
  return std::string(kStampPrefix) + std::to_string(functions::RandomSource()() % kNames);
}

bool WritePace::AllowsWrite(std::uint64_t now) const {
  return paced_until_ <= now + MillisecondsFor(kBytesAtOnce);
}

void WritePace::Count(const doc::Value& secret, std::int64_t server_seconds, std::uint64_t now) {
  const std::uint64_t writers =
      std::max(RecentWriters(secret, server_seconds), kReplicasAtFullRate);
  paced_until_ = std::max(paced_until_, now) +
                 MillisecondsFor(StoredBytes(secret)) * writers / kReplicasAtFullRate;
}

}  // namespace portcullis::background
