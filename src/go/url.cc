#include "go/url.h"

#include <algorithm>

#include "base/strings.h"
#include "base/text.h"
#include "go/netip.h"
#include "go/text.h"

namespace portcullis::go {
namespace {

constexpr std::size_t kUrlNone = std::string_view::npos;

base::Error Fail(std::string message) {
  return base::Error(base::ErrorCode::kInvalid, std::move(message));
}

bool IsOptionalPort(std::string_view port) {
  return port.empty() ||
         (port[0] == ':' && std::all_of(port.begin() + 1, port.end(), base::IsDigit));
}

// Splits "scheme:rest"; an empty scheme when there is none.
base::Result<void> TakeScheme(std::string_view& rest, std::string& scheme) {
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const char c = rest[i];
    if (base::IsLetter(c)) continue;
    if (base::IsDigit(c) || c == '+' || c == '-' || c == '.') {
      if (i == 0) return {};
      continue;
    }
    if (c != ':') return {};
    if (i == 0) return Fail("missing protocol scheme");
    scheme = base::Lower(rest.substr(0, i));
    rest.remove_prefix(i + 1);
    return {};
  }
  return {};
}

base::Result<std::string> ParseBracketHost(std::string_view host) {
  const std::size_t close = host.rfind(']');
  if (close == kUrlNone) return Fail("missing ']' in host");
  const std::string_view port = host.substr(close + 1);
  if (!IsOptionalPort(port)) return Fail("invalid port " + GoQuote(port) + " after host");
  const std::string_view inner = host.substr(1, close - 1);
  const std::size_t zone = inner.find("%25");
  PC_ASSIGN(std::string name, UrlUnescape(inner.substr(0, zone), UrlPart::kHost));
  if (zone != kUrlNone) {
    PC_ASSIGN(const std::string rest, UrlUnescape(inner.substr(zone), UrlPart::kZone));
    name += rest;
  }
  const base::Result<IpAddress> address = ParseIpAddress(name);
  if (!address.ok()) return Fail("invalid host: " + address.error().message);
  if (!address->v6) return Fail("invalid IP-literal");
  return "[" + name + "]" + std::string(port);
}

base::Result<std::string> ParseHost(std::string_view scheme, std::string_view host) {
  const std::size_t bracket = host.rfind('[');
  if (bracket == 0) return ParseBracketHost(host);
  if (bracket != kUrlNone) return Fail("invalid IP-literal");
  // Other schemes than HTTP have always been allowed several colons.
  const bool strict = scheme == "http" || scheme == "https";
  const std::size_t colon = strict ? host.find(':') : host.rfind(':');
  if (colon != kUrlNone && !IsOptionalPort(host.substr(colon))) {
    return Fail("invalid port " + GoQuote(host.substr(colon)) + " after host");
  }
  return UrlUnescape(host, UrlPart::kHost);
}

bool IsUserinfo(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) {
    return base::IsLetter(c) || base::IsDigit(c) ||
           std::string_view("-._:~!$&'()*+,;=%@").find(c) != kUrlNone;
  });
}

base::Result<void> ParseAuthority(std::string_view authority, Url& url) {
  const std::size_t at = authority.rfind('@');
  PC_ASSIGN(url.host, ParseHost(url.scheme, at == kUrlNone ? authority : authority.substr(at + 1)));
  if (at == kUrlNone) return {};
  const std::string_view user = authority.substr(0, at);
  if (!IsUserinfo(user)) return Fail("net/url: invalid userinfo");
  const std::size_t colon = user.find(':');
  url.has_user = true;
  PC_ASSIGN(url.username, UrlUnescape(user.substr(0, colon), UrlPart::kUserPassword));
  if (colon == kUrlNone) return {};
  url.has_password = true;
  PC_ASSIGN(url.password, UrlUnescape(user.substr(colon + 1), UrlPart::kUserPassword));
  return {};
}

// The part before '#'.
base::Result<void> ParseInto(std::string_view text, bool request, Url& url) {
  const bool control = std::any_of(text.begin(), text.end(), [](char c) {
    return static_cast<unsigned char>(c) < 0x20 || c == 0x7F;
  });
  if (control) return Fail("net/url: invalid control character in URL");
  if (text.empty() && request) return Fail("empty url");
  if (text == "*") {
    url.path = "*";
    return {};
  }
  std::string_view rest = text;
  PC_TRY(TakeScheme(rest, url.scheme));
  const std::size_t question = rest.find('?');
  if (question != kUrlNone) {
    url.raw_query = rest.substr(question + 1);
    url.force_query = url.raw_query.empty();
    rest = rest.substr(0, question);
  }
  if (!rest.starts_with('/')) {
    if (!url.scheme.empty()) {
      url.opaque = rest;
      return {};
    }
    if (request) return Fail("invalid URI for request");
    if (rest.substr(0, rest.find('/')).find(':') != kUrlNone) {
      return Fail("first path segment in URL cannot contain colon");
    }
  }
  const bool may_have_authority = !url.scheme.empty() || (!request && !rest.starts_with("///"));
  if (may_have_authority && rest.starts_with("//")) {
    rest.remove_prefix(2);
    const std::size_t slash = std::min(rest.find('/'), rest.size());
    PC_TRY(ParseAuthority(rest.substr(0, slash), url));
    rest = rest.substr(slash);
  } else if (!url.scheme.empty() && rest.starts_with('/')) {
    url.omit_host = true;
  }
  PC_ASSIGN(url.path, UrlUnescape(rest, UrlPart::kPath));
  if (UrlEscape(url.path, UrlPart::kPath) != rest) url.raw_path = rest;
  return {};
}

base::Error Wrap(std::string_view text, const base::Error& error) {
  return Fail("parse " + GoQuote(text) + ": " + error.message);
}

// A given encoding counts when it is valid for its part and still decodes to the decoded form.
bool KeepsEncoding(std::string_view raw, std::string_view decoded, UrlPart part) {
  if (raw.empty()) return false;
  const bool valid = std::all_of(raw.begin(), raw.end(), [part](char c) {
    return std::string_view("!$&'()*+,;=:@[]%").find(c) != kUrlNone || !UrlMustEscape(c, part);
  });
  if (!valid) return false;
  const base::Result<std::string> again = UrlUnescape(raw, part);
  return again.ok() && *again == decoded;
}

// Splits a trailing valid port off.
std::pair<std::string_view, std::string_view> SplitPort(std::string_view host) {
  std::string_view port;
  const std::size_t colon = host.rfind(':');
  if (colon != kUrlNone && IsOptionalPort(host.substr(colon))) {
    port = host.substr(colon + 1);
    host = host.substr(0, colon);
  }
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return {host, port};
}

}  // namespace

base::Result<Url> ParseUrl(std::string_view text) {
  const std::size_t hash = text.find('#');
  const std::string_view main = text.substr(0, hash);
  Url url;
  if (auto result = ParseInto(main, false, url); !result.ok()) return Wrap(main, result.error());
  if (hash == kUrlNone || hash + 1 == text.size()) return url;
  const std::string_view fragment = text.substr(hash + 1);
  base::Result<std::string> decoded = UrlUnescape(fragment, UrlPart::kFragment);
  if (!decoded.ok()) return Wrap(text, decoded.error());
  url.fragment = std::move(*decoded);
  if (UrlEscape(url.fragment, UrlPart::kFragment) != fragment) url.raw_fragment = fragment;
  return url;
}

base::Result<Url> ParseRequestUri(std::string_view text) {
  Url url;
  if (auto result = ParseInto(text, true, url); !result.ok()) return Wrap(text, result.error());
  return url;
}

std::string Url::Hostname() const { return std::string(SplitPort(host).first); }
std::string Url::Port() const { return std::string(SplitPort(host).second); }

std::string Url::EscapedPath() const {
  if (KeepsEncoding(raw_path, path, UrlPart::kPath)) return raw_path;
  return path == "*" ? path : UrlEscape(path, UrlPart::kPath);
}

std::string Url::EscapedFragment() const {
  if (KeepsEncoding(raw_fragment, fragment, UrlPart::kFragment)) return raw_fragment;
  return UrlEscape(fragment, UrlPart::kFragment);
}

std::string Url::ToString() const {
  std::string out;
  if (!scheme.empty()) out += scheme + ":";
  if (!opaque.empty()) {
    out += opaque;
  } else {
    const bool authority = !host.empty() || has_user;
    if (authority || (!scheme.empty() && !omit_host)) {
      if (authority || !path.empty()) out += "//";
      if (has_user) {
        out += UrlEscape(username, UrlPart::kUserPassword);
        if (has_password) out += ":" + UrlEscape(password, UrlPart::kUserPassword);
        out += '@';
      }
      out += UrlEscape(host, UrlPart::kHost);
    }
    const std::string escaped = EscapedPath();
    if (!escaped.empty() && escaped[0] != '/' && !host.empty()) out += '/';
    if (out.empty() && escaped.substr(0, escaped.find('/')).find(':') != kUrlNone) out += "./";
    out += escaped;
  }
  if (force_query || !raw_query.empty()) out += "?" + raw_query;
  if (!fragment.empty()) out += "#" + EscapedFragment();
  return out;
}

namespace {

bool Contains(std::string_view set, char c) { return set.find(c) != std::string_view::npos; }

base::Error EscapeError(std::string_view escape) {
  return base::Error(base::ErrorCode::kInvalid, "invalid URL escape " + GoQuote(escape));
}

// May this well-formed escape stand in `part`? Hosts encode only bytes outside of ASCII and '%'.
bool EscapeFits(std::string_view escape, UrlPart part) {
  if (escape == "%25") return true;
  if (part == UrlPart::kHost) return base::HexValue(escape[1]) >= 8;
  if (part != UrlPart::kZone) return true;
  const char value = static_cast<char>(base::HexValue(escape[1]) << 4 | base::HexValue(escape[2]));
  return value == ' ' || !UrlMustEscape(value, UrlPart::kHost);
}

}  // namespace

bool UrlMustEscape(char c, UrlPart part) {
  if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')) return false;
  const bool host = part == UrlPart::kHost || part == UrlPart::kZone;
  if (host && Contains("!$&'()*+,;=:[]<>\"", c)) return false;
  if (Contains("-_.~", c)) return false;
  if (Contains("$&+,/:;=?@", c)) {
    switch (part) {
      case UrlPart::kPath:
        return c == '?';
      case UrlPart::kPathSegment:
        return Contains("/;,?", c);
      case UrlPart::kUserPassword:
        return Contains("@/?:", c);
      case UrlPart::kFragment:
        return false;
      default:
        return true;
    }
  }
  return part != UrlPart::kFragment || !Contains("!()*", c);
}

std::string UrlEscape(std::string_view text, UrlPart part) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    if (c == ' ' && part == UrlPart::kQueryComponent) {
      out += '+';
    } else if (UrlMustEscape(c, part)) {
      base::AppendPercentEscape(out, c);
    } else {
      out += c;
    }
  }
  return out;
}

base::Result<std::string> UrlUnescape(std::string_view text, UrlPart part) {
  const bool host = part == UrlPart::kHost || part == UrlPart::kZone;
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size();) {
    const char c = text[i];
    if (c == '%') {
      const std::string_view escape = text.substr(i, 3);
      if (escape.size() < 3 || base::HexValue(escape[1]) < 0 || base::HexValue(escape[2]) < 0 ||
          !EscapeFits(escape, part)) {
        return EscapeError(escape);
      }
      out += static_cast<char>(base::HexValue(escape[1]) << 4 | base::HexValue(escape[2]));
      i += 3;
      continue;
    }
    if (host && static_cast<unsigned char>(c) < 0x80 && UrlMustEscape(c, part)) {
      return base::Error(base::ErrorCode::kInvalid,
                         "invalid character " + GoQuote(text.substr(i, 1)) + " in host name");
    }
    out += c == '+' && part == UrlPart::kQueryComponent ? ' ' : c;
    ++i;
  }
  return out;
}

std::string PathEscape(std::string_view text) { return UrlEscape(text, UrlPart::kPathSegment); }
std::string QueryEscape(std::string_view text) { return UrlEscape(text, UrlPart::kQueryComponent); }
base::Result<std::string> PathUnescape(std::string_view text) {
  return UrlUnescape(text, UrlPart::kPathSegment);
}
base::Result<std::string> QueryUnescape(std::string_view text) {
  return UrlUnescape(text, UrlPart::kQueryComponent);
}

std::vector<std::pair<std::string, std::string>> ParseQuery(std::string_view query) {
  std::vector<std::pair<std::string, std::string>> out;
  while (!query.empty()) {
    const std::size_t end = query.find('&');
    const std::string_view pair = query.substr(0, end);
    query = end == std::string_view::npos ? std::string_view{} : query.substr(end + 1);
    if (pair.empty() || pair.find(';') != std::string_view::npos) continue;
    const std::size_t equals = pair.find('=');
    base::Result<std::string> key = QueryUnescape(pair.substr(0, equals));
    base::Result<std::string> value = QueryUnescape(
        equals == std::string_view::npos ? std::string_view{} : pair.substr(equals + 1));
    if (key.ok() && value.ok()) out.emplace_back(std::move(*key), std::move(*value));
  }
  return out;
}

}  // namespace portcullis::go
