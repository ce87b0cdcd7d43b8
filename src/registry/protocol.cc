#include "registry/protocol.h"

#include <algorithm>

#include "functions/crypto.h"
#include "functions/image_reference.h"
#include "go/text.h"
#include "json/json.h"

namespace portcullis::registry {
namespace {

// Removes an HTTP token or a quoted string from the start of `text`, and returns it without quotes.
// A token ends before any of the `delimiters`.
std::string TakeHeaderWord(std::string_view& text, std::string_view delimiters = " \t,=") {
  std::string out;
  std::size_t end = 1;
  if (text.starts_with('"')) {
    for (; end < text.size() && text[end] != '"'; ++end) {
      if (text[end] == '\\' && end + 1 < text.size()) ++end;
      out += text[end];
    }
    ++end;
  } else {
    end = text.find_first_of(delimiters);
    out = text.substr(0, end);
  }
  text.remove_prefix(std::min(end, text.size()));
  return out;
}

void SkipAny(std::string_view& text, std::string_view characters) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
}

// Removes the parameters of one link, such as `; rel="next last"`, from the start of `text`.
// Returns true if `next` is among the link's relations (RFC 8288, section 3).
bool TakeLinkParameters(std::string_view& text) {
  constexpr std::string_view kDelimiters = " \t,;=";
  bool is_next = false;
  for (SkipAny(text, " \t"); text.starts_with(';'); SkipAny(text, " \t")) {
    SkipAny(text, "; \t");
    const std::string name = go::ToLower(TakeHeaderWord(text, kDelimiters));
    SkipAny(text, "= \t");
    const std::string value = go::ToLower(TakeHeaderWord(text, kDelimiters));
    if (name != "rel") continue;
    for (std::string_view relations = value; !relations.empty(); SkipAny(relations, " ")) {
      if (TakeHeaderWord(relations, " ") == "next") is_next = true;
    }
  }
  return is_next;
}

}  // namespace

base::Result<ImageName> ParseImageName(std::string_view image) {
  const auto invalid = [&] {
    return base::Error(base::ErrorCode::kInvalid,
                       "could not parse reference: " + std::string(image));
  };
  functions::ImageReference parts;
  if (!functions::ParseImageReference(image, parts)) return invalid();
  ImageName out{go::ToLower(parts.registry),
                (parts.implied_namespace ? "library/" : "") + std::string(parts.repository),
                std::string(parts.tag), std::string(parts.digest)};
  // Reject path segments such as "..". The registry would resolve them, and answer for a different
  // repository than the policy matched.
  if (out.repository.starts_with('.') || out.repository.starts_with('/') ||
      out.repository.contains("/.") || out.repository.contains("//") || out.tag.starts_with('.') ||
      out.host.find_first_of("@?#%\\ ") != std::string::npos ||
      (!out.digest.empty() && !IsDigest(out.digest))) {
    return invalid();
  }
  return out;
}

bool IsDigest(std::string_view text) {
  constexpr std::string_view kPrefix = "sha256:";
  return text.size() == kPrefix.size() + 64 && text.starts_with(kPrefix) &&
         std::ranges::all_of(text.substr(kPrefix.size()), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
         });
}

std::string DigestOf(std::string_view content) {
  return std::string("sha256:").append(functions::Sha256(content).view());
}

Challenge ParseChallenge(std::string_view headers) {
  Challenge out;
  for (SkipAny(headers, " \t,"); !headers.empty(); SkipAny(headers, " \t,")) {
    const std::string name = go::ToLower(TakeHeaderWord(headers));
    SkipAny(headers, " \t");
    if (!headers.starts_with('=')) {
      if (out.is_bearer) break;
      out.is_bearer = name == "bearer";
      continue;
    }
    SkipAny(headers, "= \t");
    const std::string value = TakeHeaderWord(headers);
    if (out.is_bearer && name == "realm") out.realm = value;
    if (out.is_bearer && name == "service") out.service = value;
    if (out.is_bearer && name == "scope") out.scope = value;
  }
  return out;
}

std::string NextLink(std::string_view headers) {
  for (std::size_t open = headers.find('<'); open != headers.npos; open = headers.find('<')) {
    const std::size_t close = headers.find('>', open);
    if (close == headers.npos) break;
    const std::string_view url = headers.substr(open + 1, close - open - 1);
    headers.remove_prefix(close + 1);
    if (TakeLinkParameters(headers)) return std::string(url);
  }
  return {};
}

std::string DescribeFailure(int status, std::string_view body) {
  constexpr std::size_t kMaxErrorBody = 16 << 10;
  constexpr std::string_view kCodes[] = {"BLOB_UNKNOWN",     "DENIED",           "DIGEST_INVALID",
                                         "MANIFEST_INVALID", "MANIFEST_UNKNOWN", "NAME_INVALID",
                                         "NAME_UNKNOWN",     "TOOMANYREQUESTS",  "UNAUTHORIZED",
                                         "UNAVAILABLE",      "UNSUPPORTED"};
  base::Arena arena;
  const auto errors =
      doc::Items(json::Parse(body.substr(0, kMaxErrorBody), arena).value_or({}), "errors");
  const std::string code(errors.empty() ? "" : errors.front().StringAt("code"));
  if (std::ranges::count(kCodes, code) == 0)
    return "unexpected status code " + std::to_string(status);
  std::string words = go::ToLower(code);
  std::ranges::replace(words, '_', ' ');
  return code + ": " + words;
}

}  // namespace portcullis::registry
