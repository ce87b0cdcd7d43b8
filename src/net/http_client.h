#ifndef PORTCULLIS_NET_HTTP_CLIENT_H_
#define PORTCULLIS_NET_HTTP_CLIENT_H_

// An asynchronous HTTP client: libcurl's multi interface on a libuv loop, with pooled connections.
//
// It speaks HTTP/1.1, so that a call that times out takes only its own connection with it:
// libcurl's multi interface cannot ping an HTTP/2 connection. Redirects are not followed. Thread of
// the loop only.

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

// PEM texts.
struct TlsOptions {
  std::string ca;  // empty: the server's certificate is not verified
  std::string certificate;
  std::string key;
};

struct HttpRequest {
  std::string url;
  std::string method = "GET";
  std::vector<std::string> headers;  // "Name: value"
  std::string body;
  std::shared_ptr<const TlsOptions> tls;  // null: the system's CAs
  std::string proxy;                      // a URL; empty: none, whatever the environment says
  std::string connect_to;                 // HOST:PORT to connect to instead of that of the URL
  std::uint64_t idle_timeout = 10'000;    // milliseconds without a byte from the server
  bool new_connection = false;            // do not use a pooled one, which may be dead
  std::size_t max_buffered = std::size_t{256} << 20;  // of the response body
  std::shared_ptr<transport::TrustStore> trust =
      {};                             // in place of the system's CAs; one per client
  std::uint64_t connect_timeout = 0;  // milliseconds; 0: only `idle_timeout` applies
  // Nobody is waiting for it, so the loop collects such responses in batches: every 20 ms, or every
  // 250 ms from a quiet stream. Waking up for each one costs more CPU time than handling it.
  bool is_bulk = false;
  // GuardedClient returns a redirect to another origin, with an absolute `location`.
  bool stays_at_origin = false;
  bool accepts_gzip = false;  // `max_buffered` counts the bytes after decompression
  // HOST:PORT:ADDRESS,... in place of DNS, which the clients set. The host `*` stands for any.
  std::string resolve = {};
};

struct HttpResponse {
  int status = 0;                 // 0: no response
  std::uint64_t retry_after = 0;  // milliseconds
  std::string body;
  std::string error;            // why the response is missing or incomplete
  bool is_unreachable = false;  // no connection was made, so nothing was sent
  // Headers; repeated ones are joined by commas.
  std::string location = {};
  std::string challenges = {};  // WWW-Authenticate
  std::string links = {};
  std::string content_type = {};
  std::string content_digest = {};  // Docker-Content-Digest
  bool has_retry_after = false;
  bool is_cut_off = false;    // the connection was closed or reset before the response was complete
  bool is_too_large = false;  // for HttpRequest::max_buffered
  bool hit_own_limit = false;  // `error` is due to a limit of ours, and not to the server
  std::string address = {};    // of the server or proxy that has sent the response
};

struct HttpCallbacks {
  // The headers or more of the body have arrived; erase what was consumed. Optional.
  std::function<void(HttpResponse&)> on_data;
  std::function<void(HttpResponse&)> on_end;
};

// Carries HTTP calls. The simulation of the controllers has one without a network.
class HttpTransport {
 public:
  using CallId = std::uint64_t;  // never 0

  virtual ~HttpTransport() = default;
  // Callbacks never run from here. They may start and cancel calls, including their own.
  virtual CallId Start(HttpRequest request, HttpCallbacks callbacks) = 0;
  // No callback of the call runs afterwards. A call that has ended is ignored.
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
  void* multi_;  // CURLM
  void* bulk_;   // CURLM, whose sockets are not watched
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
