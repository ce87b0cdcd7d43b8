#include "signature/decode.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/escaping.h"
#include "base/text.h"
#include "go/encoding.h"
#include "go/time.h"
#include "json/json.h"

namespace portcullis::signature {

base::Result<doc::Value> ParseObject(std::string_view text, std::string_view what,
                                     base::Arena& arena) {
  const auto value = json::Parse(text, arena, {.input_outlives = true, .max_depth = 256});
  if (!value.ok()) return Invalid(std::string(what) + " is not JSON: " + value.error().message);
  if (!value->is_map()) return Invalid(std::string(what) + " is not a JSON object");
  return *value;
}

doc::Value At(const doc::Value& value, std::string_view path) {
  if (path.empty()) return value;
  const std::size_t dot = path.find('.');
  const doc::Value* field = value.Find(path.substr(0, dot));
  if (field == nullptr) return {};
  return dot == std::string_view::npos ? *field : At(*field, path.substr(dot + 1));
}

std::string_view TextAt(const doc::Value& value, std::string_view path) {
  const doc::Value field = At(value, path);
  return field.is_string() ? field.as_string() : "";
}

base::Result<std::string> BytesAt(const doc::Value& value, std::string_view path) {
  std::string bytes = FromBase64(TextAt(value, path));
  if (bytes.empty()) return Invalid(std::string(path) + " is missing or is not base64");
  return bytes;
}

base::Result<std::int64_t> CountAt(const doc::Value& value, std::string_view path) {
  const doc::Value field = At(value, path);
  std::int64_t count = field.is_null() ? 0 : -1;
  if (field.is_int()) count = field.as_int();
  if (field.is_string()) {
    const std::string_view text = field.as_string();
    if (std::from_chars(text.data(), text.data() + text.size(), count).ptr !=
        text.data() + text.size()) {
      count = -1;
    }
  }
  if (count < 0) return Invalid(std::string(path) + " must be a non-negative integer");
  return count;
}

base::Result<std::int64_t> TimeAt(const doc::Value& value, std::string_view path) {
  const auto time = go::ParseRfc3339(TextAt(value, path), go::TimeRules::kStrict);
  if (!time) {
    return Invalid(std::string(path.empty() ? "value" : path) + " must be an RFC 3339 time");
  }
  return time->seconds;
}

std::string FromBase64(std::string_view text) {
  for (const go::Base64 kind :
       {go::Base64::kStd, go::Base64::kRawUrl, go::Base64::kUrl, go::Base64::kRawStd}) {
    if (auto bytes = go::Base64Decode(text, kind); bytes.ok()) return std::move(bytes).value();
  }
  return {};
}

std::string FromHex(std::string_view text) {
  if (text.size() % 2 != 0) return {};
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); i += 2) {
    unsigned byte = 0;
    if (std::from_chars(&text[i], &text[i] + 2, byte, 16).ptr != &text[i] + 2) return {};
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

std::string ToHex(std::string_view bytes) {
  return absl::BytesToHexString({bytes.data(), bytes.size()});
}

std::string TimeText(std::int64_t seconds) {
  return go::FormatRfc3339(
      {.seconds = std::clamp(seconds, go::kMinTimestampSeconds, go::kMaxTimestampSeconds)});
}

std::string Printable(std::string_view text) {
  constexpr std::size_t kLongest = 300;
  std::string out = base::ToValidUtf8(text.substr(0, kLongest));
  std::replace_if(
      out.begin(), out.end(), [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return text.size() > kLongest ? out + "..." : out;
}

void AppendBigEndian(std::string& out, std::uint64_t number, int bytes) {
  while (bytes-- > 0) out += static_cast<char>(number >> (8 * bytes));
}

}  // namespace portcullis::signature
