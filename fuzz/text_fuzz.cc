// Any bytes through the readers of small texts. The first byte chooses: versions, addresses, URLs,
// instants, durations and zones, or a regular expression with its text after a line break.
// Properties: nothing crashes or hangs, errors have a text, what is printed reads back the same.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "go/netip.h"
#include "go/regex.h"
#include "go/semver.h"
#include "go/time.h"
#include "go/url.h"

namespace {

using namespace portcullis;

void Require(bool condition) {
  if (!condition) std::abort();
}

void Versions(std::string_view text) {
  const auto version = go::ParseSemver(text);
  if (version.ok()) {
    const std::string printed = version->ToString();
    const auto again = go::ParseSemver(printed);
    Require(again.ok() && again->Compare(*version) == 0 && again->build == version->build);
  } else {
    Require(!version.error().message.empty());
  }
  const auto normal = go::NormalizeSemver(text);
  if (normal.ok()) static_cast<void>(go::ParseSemver(*normal));
}

void Addresses(std::string_view text) {
  const auto address = go::ParseIpAddress(text);
  if (address.ok()) {
    const std::string printed = address->ToString();
    const auto again = go::ParseIpAddress(printed);
    Require(again.ok() && *again == *address);
    static_cast<void>(address->IsGlobalUnicast() || address->IsPrivate());
  } else {
    Require(!address.error().message.empty());
  }
  const auto prefix = go::ParseIpPrefix(text);
  if (prefix.ok()) {
    const std::string printed = prefix->ToString();
    const auto again = go::ParseIpPrefix(printed);
    Require(again.ok() && *again == *prefix);
    Require(prefix->Overlaps(*prefix) && prefix->Contains(prefix->Masked().address));
  } else {
    Require(!prefix.error().message.empty());
  }
}

void Urls(std::string_view text) {
  for (const auto& url : {go::ParseUrl(text), go::ParseRequestUri(text)}) {
    if (!url.ok()) {
      Require(!url.error().message.empty());
      continue;
    }
    static_cast<void>(url->ToString());
    static_cast<void>(url->Hostname() + url->Port() + url->EscapedPath() + url->EscapedFragment());
    static_cast<void>(go::ParseQuery(url->raw_query));
  }
  const auto path = go::PathUnescape(go::PathEscape(text));
  Require(path.ok() && *path == text);
  const auto query = go::QueryUnescape(go::QueryEscape(text));
  Require(query.ok() && *query == text);
}

void Times(std::string_view text) {
  for (const auto rules : {go::TimeRules::kLenient, go::TimeRules::kStrict}) {
    const auto instant = go::ParseRfc3339(text, rules);
    if (!instant) continue;
    Require(instant->seconds >= go::kMinTimestampSeconds &&
            instant->seconds <= go::kMaxTimestampSeconds && instant->nanos < 1'000'000'000U);
    static_cast<void>(go::FormatRfc3339(*instant));
    static_cast<void>(go::CivilFromSeconds(instant->seconds, instant->offset_minutes * 60));
  }
}

void Durations(std::string_view text) {
  const auto duration = go::ParseGoDuration(text);
  std::int64_t nanoseconds = 0;
  Require(go::ParseGoDuration(text, nanoseconds) == duration.ok());
  if (duration.ok()) {
    Require(nanoseconds == *duration && !go::CelDuration(nanoseconds).empty());
  } else {
    Require(!duration.error().message.empty());
  }
  const auto zone = go::ZoneOffset(text, 1'700'000'000);
  Require(zone.ok() || !zone.error().message.empty());
}

void Patterns(std::string_view input) {
  const std::size_t split = std::min(input.find('\n'), input.size());
  const std::string_view text = split == input.size() ? input : input.substr(split + 1);
  const auto regex = go::Regex::Compile(input.substr(0, split));
  if (!regex.ok()) {
    Require(!regex.error().message.empty());
    return;
  }
  const bool partial = (*regex)->PartialMatch(text);
  Require(!(*regex)->FullMatch(text) || partial);
  Require((*regex)->Find(text).has_value() == partial);
  // The matches and the text between them make up the whole text.
  std::string pieces;
  bool has_match = false;
  const std::string_view rest =
      (*regex)->ForEachMatch(text, -1, [&](std::string_view before, const auto& groups) {
        pieces.append(before).append(*groups[0]);
        has_match = true;
        return true;
      });
  Require(has_match == partial);
  Require(pieces.append(rest) == text);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data + 1), size - 1);
  switch (data[0]) {
    case 'v':
      Versions(text);
      break;
    case 'a':
      Addresses(text);
      break;
    case 'u':
      Urls(text);
      break;
    case 't':
      Times(text);
      break;
    case 'd':
      Durations(text);
      break;
    case 'r':
      Patterns(text);
      break;
    default:
      break;
  }
  return 0;
}
