#ifndef PORTCULLIS_NET_HTTP_CLIENT_H_
#define PORTCULLIS_NET_HTTP_CLIENT_H_

// An asynchronous HTTP client with pooled connections, which runs libcurl's multi interface on a
// libuv event loop.
//
// It uses HTTP/1.1, so that a call that times out closes only its own connection. libcurl's multi
// interface cannot ping an HTTP/2 connection to check it. Redirects are not followed. Use the
// client only on the event loop's thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "net/event_loop.h"

namespace portcullis::transport {
class TrustStore;
}

namespace portcullis::net {

class NameCache;

// The certificates and the key for a TLS connection, all as PEM text.
struct TlsOptions {
  std::string ca;  // if this is empty, the server's certificate is not verified
  std::string certificate;
  std::string key;
};

struct HttpRequest {
  std::string url;
  std::string method = "GET";
  std::vector<std::string> headers;  // each has the form "Name: value"
  std::string body;
  std::shared_ptr<const TlsOptions> tls;  // if null, the system's CAs are used
  // The proxy's URL. If it is empty, no proxy is used, whatever the environment variables say.
  std::string proxy;
  std::string connect_to;  // A HOST:PORT to connect to instead of the URL's host and port.
  std::uint64_t idle_timeout = 10'000;  // milliseconds without a byte from the server
  // If true, the request does not use a pooled connection, which may be dead.
  bool new_connection = false;
  std::size_t max_buffered = std::size_t{256} << 20;  // the size limit of the response body
  // The CAs to trust instead of the system's. All requests of one client must use the same store.
  std::shared_ptr<transport::TrustStore> trust = {};
  std::uint64_t connect_timeout = 0;  // in milliseconds; if 0, only `idle_timeout` applies
  // True if the response is not urgent. The event loop collects such responses in batches, every 20
  // ms, or every 250 ms for a quiet stream. Waking up for each one would cost more CPU time than
  // handling it.
  bool is_bulk = false;
  // If true, GuardedClient does not follow a redirect to another origin, but returns it with an
  // absolute `location`.
  bool stays_at_origin = false;
  bool accepts_gzip = false;  // `max_buffered` counts the bytes after decompression
  // Addresses to use instead of DNS, as HOST:PORT:ADDRESS,... The HTTP clients set this field
  // themselves. The host `*` stands for any host.
  std::string resolve = {};
};

struct HttpResponse {
  int status = 0;                 // 0 if there was no response
  std::uint64_t retry_after = 0;  // milliseconds
  std::string body;
  std::string error;            // why the response is missing or incomplete
  bool is_unreachable = false;  // no connection was made, so nothing was sent
  // The next six fields hold response headers. Repeated headers are joined by commas.
  std::string location = {};
  std::string challenges = {};  // WWW-Authenticate
  std::string links = {};
  std::string content_type = {};
  std::string content_digest = {};  // Docker-Content-Digest
  std::string date = {};            // the server's time, as in "Sat, 09 Jan 2027 00:41:18 GMT"
  bool has_retry_after = false;
  bool is_cut_off = false;    // the connection was closed or reset before the response was complete
  bool is_too_large = false;  // the body exceeded HttpRequest::max_buffered
  bool hit_own_limit = false;  // True if one of our own limits caused `error`, not the server.
  std::string address = {};    // the IP address of the server or proxy that responded
};

struct HttpCallbacks {
  // This optional callback runs when the headers or more of the body have arrived. It should erase
  // from the body what it has consumed.
  std::function<void(HttpResponse&)> on_data;
  std::function<void(HttpResponse&)> on_end;
};

// The interface for sending HTTP calls. The simulation of the controllers implements it without a
// network.
class HttpTransport {
 public:
  using CallId = std::uint64_t;  // never 0

  virtual ~HttpTransport() = default;
  // Starts a call. The callbacks never run before this returns. They may start and cancel calls,
  // including their own.
  virtual CallId Start(HttpRequest request, HttpCallbacks callbacks) = 0;
  // Cancels a call, so that none of its callbacks runs afterwards. Does nothing if the call has
  // ended.
  virtual void Cancel(CallId id) = 0;
};

class HttpClient final : public HttpTransport {
 public:
  explicit HttpClient(uv_loop_t* loop);
  // Cancels all calls.
  ~HttpClient() override;
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  CallId Start(HttpRequest request, HttpCallbacks callbacks) override;
  void Cancel(CallId id) override;

 private:
  struct Transfer;
  class Handles;

  // Hands the transfer to libcurl, unless it must wait for DNS.
  void Connect(Transfer& transfer);
  void ConnectResolved();
  void WatchSocket(int socket, int what);
  void Drive(int socket, int events);
  void DriveBulk();
  void Deliver(void* multi);
  void Finish(CallId id, std::string error);

  uv_loop_t* loop_;
  void* multi_;  // a CURLM handle
  void* bulk_;   // a CURLM handle for bulk requests, whose sockets are polled by a timer
  Timer timer_;
  Timer bulk_timer_;
  Timer dns_timer_;
  const std::unique_ptr<NameCache> names_;
  CallId last_id_ = 0;
  const std::unique_ptr<Handles> handles_;
  std::map<CallId, std::shared_ptr<Transfer>> transfers_;
  std::set<CallId> with_data_;
  std::map<int, OwnedHandle<uv_poll_t>> sockets_;
};

}  // namespace portcullis::net

#endif  // PORTCULLIS_NET_HTTP_CLIENT_H_
