#ifndef PORTCULLIS_NET_CURL_TRANSFER_H_
#define PORTCULLIS_NET_CURL_TRANSFER_H_

// Runs one HTTP request on a libcurl handle. HttpClient drives the transfer from an event loop, and
// ConnectionPool drives it on the calling thread. Only one thread at a time may use a transfer.

#include <curl/curl.h>

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "net/http_client.h"
#include "net/name_cache.h"

namespace portcullis::net {

using CurlEasy = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;
using CurlList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

inline constexpr const char* kIdleTimeoutError = "timed out waiting for the server";

// Sets up libcurl, OpenSSL and the system's resolver, once. Thread-safe.
void InitializeCurl();

struct Peer {
  std::string host;  // without brackets; empty if the URL is invalid
  std::string port;

  // Returns false for IP addresses and for `localhost`, which libcurl resolves by itself.
  bool needs_dns() const;
};

// Returns the host and port to which the request connects: its proxy, its `connect_to`, or else the
// URL's host.
Peer FirstHop(const HttpRequest& request);

// Makes libcurl connect to one of `addresses` in place of `peer`, and try them all within `time`.
void UseAddresses(const Peer& peer, const Addresses& addresses, std::chrono::milliseconds time,
                  HttpRequest& request);

// Returns the name by which messages refer to the DNS lookup of `host`.
inline std::string DnsOf(const std::string& host) { return "DNS (for " + host + ")"; }
// Returns " (through the proxy HOST:PORT)" for error messages, or an empty string if the request
// uses no proxy.
std::string ProxyNote(const HttpRequest& request);

class CurlTransfer {
 public:
  // Adds `easy` to `multi`, or sets the response's error if the request is invalid. `multi`, `easy`
  // and `request` must outlive the transfer. `on_progress` is called from inside libcurl whenever
  // bytes arrive.
  CurlTransfer(CURLM* multi, CURL* easy, const HttpRequest& request,
               std::function<void()> on_progress);
  // Leaves the handle ready for another transfer.
  ~CurlTransfer();
  CurlTransfer(const CurlTransfer&) = delete;
  CurlTransfer& operator=(const CurlTransfer&) = delete;

  // Returns the part of the response that has arrived so far.
  HttpResponse& Response();
  // These record why the transfer ended. The first error is kept.
  void End(CURLcode code);
  void Fail(std::string error);
  bool has_failed() const { return !response_.error.empty(); }

 private:
  static std::size_t OnHeader(char* data, std::size_t one, std::size_t size, void* transfer);
  static std::size_t OnBody(char* data, std::size_t one, std::size_t size, void* transfer);
  void Configure();
  std::string ErrorOf(CURLcode code) const;

  CURLM* const multi_;
  CURL* const easy_;
  const HttpRequest& request_;
  const std::function<void()> on_progress_;
  CurlList headers_{nullptr, curl_slist_free_all};
  CurlList connect_to_{nullptr, curl_slist_free_all};
  CurlList resolve_{nullptr, curl_slist_free_all};
  std::array<char, CURL_ERROR_SIZE> details_{};
  std::size_t header_bytes_ = 0;
  HttpResponse response_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_CURL_TRANSFER_H_
