#include "functions/image_reference.h"

#include <algorithm>
#include <cstddef>

#include "base/strings.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "go/url.h"

namespace portcullis::functions {

namespace {

constexpr std::size_t kWorkOfImage = 32;

constexpr std::size_t kMaxRepositoryName = 255;
constexpr std::size_t kMaxTag = 128;

bool IsLowerAlnum(char c) { return base::IsDigit(c) || base::IsLower(c); }
bool IsHex(char c) { return base::IsDigit(c) || (c >= 'a' && c <= 'f'); }

bool IsOneOf(char c, std::string_view set) { return set.find(c) != std::string_view::npos; }

bool HasUpper(std::string_view text) {
  return std::any_of(text.begin(), text.end(), base::IsUpper);
}

bool ImageReferenceIsDomain(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (text.starts_with('[')) {
    const std::size_t close = text.find(']');
    if (close == std::string_view::npos || close == 1) return false;
    const bool hex =
        std::all_of(text.begin() + 1, text.begin() + static_cast<std::ptrdiff_t>(close),
                    [](char c) { return c == ':' || base::IsAlnum(c); });
    text = text.substr(close + 1);
    return hex && (text.empty() || (text.size() > 1 && text[0] == ':' &&
                                    std::all_of(text.begin() + 1, text.end(), base::IsDigit)));
  }
  if (colon != std::string_view::npos) {
    const std::string_view port = text.substr(colon + 1);
    if (port.empty() || !std::all_of(port.begin(), port.end(), base::IsDigit)) return false;
    text = text.substr(0, colon);
  }
  while (true) {
    const std::size_t dot = text.find('.');
    const std::string_view part = text.substr(0, dot);
    if (part.empty() || !base::IsAlnum(part.front()) || !base::IsAlnum(part.back())) return false;
    if (!std::all_of(part.begin(), part.end(),
                     [](char c) { return base::IsAlnum(c) || c == '-'; })) {
      return false;
    }
    if (dot == std::string_view::npos) return true;
    text = text.substr(dot + 1);
  }
}

// Lower-case words separated by one of ".", "_", "__" or any number of "-".
bool IsPathComponent(std::string_view text) {
  if (text.empty() || !IsLowerAlnum(text.front()) || !IsLowerAlnum(text.back())) return false;
  for (std::size_t i = 0; i < text.size();) {
    if (IsLowerAlnum(text[i])) {
      ++i;
      continue;
    }
    const char separator = text[i];
    std::size_t end = i;
    while (end < text.size() && text[end] == separator) ++end;
    const std::size_t run = end - i;
    const bool valid =
        (separator == '.' && run == 1) || (separator == '_' && run <= 2) || separator == '-';
    if (!valid || end == text.size() || !IsLowerAlnum(text[end])) return false;
    i = end;
  }
  return true;
}

bool IsPath(std::string_view text) {
  while (true) {
    const std::size_t slash = text.find('/');
    if (!IsPathComponent(text.substr(0, slash))) return false;
    if (slash == std::string_view::npos) return true;
    text = text.substr(slash + 1);
  }
}

bool IsTag(std::string_view text) {
  if (text.empty() || text.size() > kMaxTag) return false;
  const auto word = [](char c) { return base::IsWordCharacter(c); };
  return word(text[0]) && std::all_of(text.begin(), text.end(),
                                      [&](char c) { return word(c) || c == '.' || c == '-'; });
}

// `algorithm:hex` of any algorithm, with at least 32 digits.
bool HasFormOfDigest(std::string_view text) {
  constexpr std::size_t kLeast = 32;
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) return false;
  const std::string_view hex = text.substr(colon + 1);
  bool begins = true;  // a word of the algorithm's name
  for (const char c : text.substr(0, colon)) {
    if (begins ? !base::IsLetter(c) : !base::IsAlnum(c) && !IsOneOf(c, "-_+.")) return false;
    begins = !base::IsAlnum(c);
  }
  return !begins && hex.size() >= kLeast && std::all_of(hex.begin(), hex.end(), base::IsHexDigit);
}

// Why a digest of the right form is none; empty if it is one.
std::string_view DigestProblem(std::string_view text) {
  const std::size_t colon = text.find(':');
  const std::string_view algorithm = text.substr(0, colon);
  const std::string_view hex = text.substr(colon + 1);
  const std::size_t size = algorithm == "sha256"   ? 64
                           : algorithm == "sha384" ? 96
                           : algorithm == "sha512" ? 128
                                                   : 0;
  if (size == 0) return "unsupported digest algorithm";
  if (hex.size() != size) return "invalid checksum digest length";
  return std::all_of(hex.begin(), hex.end(), IsHex) ? "" : "invalid checksum digest format";
}

// `[domain/]path[:tag][@digest]`. The first part is a domain if it cannot be the name of a path.
struct ImageParts {
  std::string_view domain, path, tag, digest;
};

// `odd_registry`: a registry may have underscores in its name, which no host can have.
bool SplitImage(std::string_view image, ImageParts& out, bool odd_registry = false) {
  std::string_view rest = image;
  const std::size_t slash = image.find('/');
  if (slash != std::string_view::npos) {
    const std::string_view first = image.substr(0, slash);
    if (first.find_first_of(".:") != std::string_view::npos || first == "localhost" ||
        HasUpper(first)) {
      out.domain = first;
      rest = image.substr(slash + 1);
      std::string host(out.domain);
      if (odd_registry) std::replace(host.begin(), host.end(), '_', 'x');
      if (!ImageReferenceIsDomain(host)) return false;
    }
  }
  const std::size_t at = rest.find('@');
  if (at != std::string_view::npos) {
    out.digest = rest.substr(at + 1);
    rest = rest.substr(0, at);
    if (!HasFormOfDigest(out.digest)) return false;
  }
  const std::size_t colon = rest.find(':');
  if (colon != std::string_view::npos) {
    out.tag = rest.substr(colon + 1);
    rest = rest.substr(0, colon);
    if (!IsTag(out.tag)) return false;
  }
  out.path = rest;
  return IsPath(rest) &&
         rest.size() + (out.domain.empty() ? 0 : out.domain.size() + 1) <= kMaxRepositoryName;
}

}  // namespace

bool IsLatestImage(std::string_view image) {
  if (image.size() == 64 && std::all_of(image.begin(), image.end(), IsHex)) return false;
  ImageParts parts;
  if (!SplitImage(image, parts)) return false;
  if (!parts.digest.empty() && !DigestProblem(parts.digest).empty()) return false;
  return parts.tag.empty() ? parts.digest.empty() : parts.tag == "latest";
}

bool ParseCanonicalImage(std::string_view text, CanonicalImage& out, std::string& error,
                         std::string_view default_registry) {
  base::CountWork(kWorkOfImage + text.size());
  ImageParts parts;
  std::string_view problem;
  if (!SplitImage(text, parts, true)) {
    const std::string lower = base::Lower(text);
    ImageParts ignored;
    problem = SplitImage(lower, ignored) ? "repository name must be lowercase"
                                         : "invalid reference format";
  } else if (!parts.digest.empty()) {
    problem = DigestProblem(parts.digest);
  }
  if (!problem.empty()) {
    error = "bad image: ";
    if (parts.domain.empty()) error += "docker.io/";
    error += text;
    error += ", defaultRegistry: docker.io, enableDefaultRegistryMutation: true: ";
    error += problem;
    return false;
  }
  out.registry = parts.domain.empty() ? default_registry : parts.domain;
  out.path = parts.path;
  out.name = parts.path.substr(parts.path.rfind('/') + 1);
  out.tag = parts.tag.empty() && parts.digest.empty() ? "latest" : parts.tag;
  out.digest = parts.digest;
  return true;
}

namespace {

constexpr std::string_view kDefaultRegistry = "index.docker.io";
constexpr std::string_view kDefaultRegistryAlias = "docker.io";
constexpr std::string_view kDefaultTag = "latest";
constexpr std::string_view kDigestPrefix = "sha256:";

bool IsRepositoryChar(char c) {
  return base::IsLower(c) || base::IsDigit(c) || c == '_' || c == '-' || c == '.' || c == '/';
}
bool IsTagChar(char c) { return base::IsWordCharacter(c) || c == '-' || c == '.'; }

// What the parser of references takes as a tag; IsTag above is stricter about the first character.
bool IsLooseTag(std::string_view text) {
  return !text.empty() && text.size() <= kMaxTag &&
         std::all_of(text.begin(), text.end(), IsTagChar);
}

// What a URL takes as its host, with a port or without one.
bool IsRegistry(std::string_view text) {
  const auto plain = [](char c) { return base::IsAlnum(c) || c == '.' || c == '-'; };
  const std::size_t colon = std::min(text.find(':'), text.size());
  const std::string_view port = text.substr(colon);
  if (std::all_of(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(colon), plain) &&
      std::all_of(port.begin() + (port.empty() ? 0 : 1), port.end(), base::IsDigit)) {
    return true;
  }
  const auto url = go::ParseUrl("//" + std::string(text));
  return url.ok() && url->host == text;
}

// `[registry/]repository`.
bool ParseRepository(std::string_view text, ImageReference& out) {
  constexpr std::size_t kMin = 2;
  constexpr std::size_t kMax = 255;
  std::string_view registry;
  std::string_view repository = text;
  if (const std::size_t slash = text.find('/'); slash != std::string_view::npos) {
    const std::string_view first = text.substr(0, slash);
    if (first.find_first_of(".:") != std::string_view::npos || first == "localhost") {
      registry = first;
      repository = text.substr(slash + 1);
    }
  }
  if (repository.size() < kMin || repository.size() > kMax ||
      !std::all_of(repository.begin(), repository.end(), IsRepositoryChar)) {
    return false;
  }
  if (!registry.empty() && !IsRegistry(registry)) return false;
  if (registry.empty() || registry == kDefaultRegistryAlias) registry = kDefaultRegistry;
  out.registry = registry;
  out.repository = repository;
  out.implied_namespace =
      registry == kDefaultRegistry && repository.find('/') == std::string_view::npos;
  return true;
}

// `repository[:tag]`. A colon before a slash belongs to the registry's port.
bool ParseTagged(std::string_view text, ImageReference& out) {
  const std::size_t colon = text.rfind(':');
  out.tag = kDefaultTag;
  if (colon == std::string_view::npos || text.find('/', colon) != std::string_view::npos) {
    return ParseRepository(text, out);
  }
  out.tag = text.substr(colon + 1);
  return IsLooseTag(out.tag) && ParseRepository(text.substr(0, colon), out);
}

bool ParseDigested(std::string_view text, ImageReference& out) {
  constexpr std::size_t kHexDigits = 64;
  const std::size_t at = text.find('@');
  if (at == std::string_view::npos || text.find('@', at + 1) != std::string_view::npos) {
    return false;
  }
  const std::string_view base = text.substr(0, at);
  const std::string_view digest = text.substr(at + 1);
  if (!digest.starts_with(kDigestPrefix)) return false;
  const std::string_view hex = digest.substr(kDigestPrefix.size());
  if (hex.size() != kHexDigits || !std::all_of(hex.begin(), hex.end(), IsHex)) return false;
  if (!ParseTagged(base, out)) return false;
  out.digest = digest;
  // A tag counts only where it is written.
  const bool written = out.tag.data() >= base.data() && out.tag.data() < base.data() + base.size();
  if (written) {
    out.tag_and_digest = text.substr(static_cast<std::size_t>(out.tag.data() - text.data()));
  } else {
    out.tag = {};
  }
  return true;
}

}  // namespace

bool ParseImageReference(std::string_view text, ImageReference& out) {
  base::CountWork(kWorkOfImage + text.size());
  out = {};
  out.original = text;
  if (ParseTagged(text, out)) return true;
  return ParseDigested(text, out);
}

}  // namespace portcullis::functions
