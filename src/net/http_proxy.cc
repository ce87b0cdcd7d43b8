#include "net/http_proxy.h"

#include <charconv>
#include <cstdlib>
#include <utility>

#include "go/netip.h"
#include "go/text.h"
#include "go/url.h"

namespace portcullis::net {
namespace {

std::string FromEnvironment(const char* upper, const char* lower) {
  for (const char* name : {upper, lower}) {
    const char* value = std::getenv(name);
    if (value != nullptr && *value != '\0') return value;
  }
  return {};
}

bool IsLocal(const std::string& host) {
  if (host == "localhost") return true;
  const auto address = go::ParseIpAddress(host);
  return address.ok() && address->IsLoopback();
}

}  // namespace

base::Result<std::uint16_t> ReadPort(const std::string& text, std::uint16_t otherwise) {
  if (text.empty()) return otherwise;
  std::uint16_t port = 0;
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, port);
  if (parsed.ec == std::errc() && parsed.ptr == end && port != 0) return port;
  return base::Error(base::ErrorCode::kInvalid, "the port " + text + " does not exist");
}

base::Result<std::string> ParseProxy(std::string_view text) {
  // Errors reach the author of a Pod, so they quote nothing that could be a part of a password.
  const base::Error malformed(
      base::ErrorCode::kInvalid,
      "the proxy's URL is invalid: write http://[USER:PASSWORD@]HOST[:PORT], and percent-encode "
      "special characters in the user name and the password");
  // The environment may leave out the scheme.
  const std::string whole = (text.find("://") == text.npos ? "http://" : "") + std::string(text);
  const std::size_t host_end = whole.find_first_of("/?#", whole.find("://") + 3);
  // A password with one of those characters would pass for the port.
  if (whole.find('@', host_end) != whole.npos) return malformed;
  base::Result<go::Url> parsed = go::ParseUrl(whole.substr(0, host_end));
  if (!parsed.ok() || parsed->Hostname().empty() || !ReadPort(parsed->Port(), 0).ok())
    return malformed;
  go::Url& url = *parsed;
  // Go has the proxy resolve names with either scheme, and libcurl only with this one.
  if (url.scheme == "socks5") url.scheme = "socks5h";
  if (url.scheme != "http" && url.scheme != "https" && url.scheme != "socks5h") {
    return base::Error(base::ErrorCode::kUnsupported,
                       "unsupported proxy scheme " + url.scheme + ": use http, https or socks5");
  }
  // libcurl would use port 1080.
  if (url.scheme == "http" && url.Port().empty()) url.host += ":80";
  return url.ToString();
}

bool IsExcepted(std::string_view no_proxy, const std::string& host, std::uint16_t port) {
  const std::string name = go::ToLower(host);
  const auto address = go::ParseIpAddress(name);
  while (!no_proxy.empty()) {
    const std::size_t comma = no_proxy.find(',');
    std::string item = go::ToLower(go::TrimSpace(no_proxy.substr(0, comma)));
    no_proxy = comma == std::string_view::npos ? std::string_view() : no_proxy.substr(comma + 1);
    if (item.empty()) continue;
    if (item == "*") return true;
    if (const auto network = go::ParseIpPrefix(item); network.ok()) {
      if (address.ok() && network->Contains(*address)) return true;
      continue;
    }
    // A port, unless the colon is that of an address.
    const std::size_t colon = item.rfind(':');
    const bool has_port =
        colon != std::string::npos && (item.find(':') == colon || item[colon - 1] == ']');
    if (has_port) {
      if (item.substr(colon + 1) != std::to_string(port)) continue;
      item.resize(colon);
    }
    if (item.starts_with('[') && item.ends_with(']')) item = item.substr(1, item.size() - 2);
    if (const auto one = go::ParseIpAddress(item); one.ok()) {
      if (address.ok() && *one == *address) return true;
      continue;
    }
    if (item.starts_with("*.")) item.erase(0, 1);
    if (item.starts_with('.') ? name.ends_with(item) : name == item || name.ends_with("." + item)) {
      return true;
    }
  }
  return false;
}

base::Result<std::string> ProxyFromEnvironment(const std::string& host, std::uint16_t port,
                                               bool is_tls) {
  const char* variable = is_tls ? "HTTPS_PROXY" : "HTTP_PROXY";
  const std::string url = FromEnvironment(variable, is_tls ? "https_proxy" : "http_proxy");
  if (url.empty() || IsLocal(host) ||
      IsExcepted(FromEnvironment("NO_PROXY", "no_proxy"), host, port)) {
    return std::string();
  }
  auto proxy = ParseProxy(url);
  if (proxy.ok()) return proxy;
  base::Error error = proxy.TakeError();
  error.message = std::string(variable) + ": " + error.message;
  return error;
}

}  // namespace portcullis::net
