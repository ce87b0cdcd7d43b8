#ifndef PORTCULLIS_KUBE_API_CLIENT_H_
#define PORTCULLIS_KUBE_API_CLIENT_H_

// Calls of the Kubernetes API, with the credentials of a kubeconfig or a service account:
//
//   client.Send({.method = "POST", .target = "/apis/...", .body = json}, [](const ApiAnswer&
//   answer) {
//     if (answer.ok()) ...
//   });
//
// Thread of the loop only.

#include <uv.h>

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/byte_budget.h"
#include "base/error.h"
#include "doc/value.h"
#include "kube/config.h"
#include "kube/server_clock.h"
#include "net/http_client.h"

namespace portcullis::kube {

// Values of Accept for responses that have only the metadata of objects.
inline constexpr std::string_view kMetadataOnly =
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";
inline constexpr std::string_view kMetadataListOnly =
    "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
// The same for aggregated discovery. Kubernetes before 1.30 knows only the second form.
inline constexpr std::string_view kDiscoveryForm =
    "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,"
    "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList";

struct ApiRequest {
  std::string_view target;  // path and query
  std::string_view method = "GET";
  std::string_view accept = "application/json";
  std::string_view content_type = "application/json";
  std::string_view body = {};
  std::uint64_t silence = 10'000;  // the call fails after this many milliseconds without a byte
  bool new_connection = false;
  bool is_bulk = false;  // see net::HttpRequest
  // Of a page of a list: it fails beyond this size, or when the pages under way fill the budget.
  std::size_t page_bytes = 0;
  // True if the response's `Date` header corrects ApiClient::clock. Set it only for a path that the
  // API server answers itself: it passes on the header of an aggregated API or a proxied Service.
  bool sets_clock = false;
};

// "/apis/apps/v1/namespaces/shop/deployments"; without `ns`, of all namespaces. Parts are escaped.
std::string CollectionPath(std::string_view group, std::string_view version,
                           std::string_view resource, std::string_view ns = {});

// Good during the callback.
struct ApiAnswer {
  int status = 0;       // of HTTP; 0: there is none
  std::string problem;  // why there is no answer, or what the server says against the request
  doc::Value object;    // a map, which is empty when the answer is none

  std::uint64_t retry_after = 0;  // milliseconds
  std::size_t bytes = 0;          // of the response
  bool is_too_large = false;      // see ApiRequest::page_bytes

  bool ok() const { return status >= 200 && status < 300 && problem.empty(); }
  bool is_absent() const { return status == 404; }    // the object, or the place for it
  bool is_conflict() const { return status == 409; }  // somebody else has written meanwhile
  // The server does not want that, and will not want it the next time.
  bool is_refused() const {
    return status >= 400 && status < 500 && !is_conflict() && status != 429;
  }
};

// The object lives in `arena` and in the response.
ApiAnswer ReadAnswer(const net::HttpResponse& response, base::Arena& arena);

// The milliseconds after which a request should be sent again, as in client-go: after a 429, a 5xx
// with Retry-After, or a GET whose connection broke. Empty: it should not.
std::optional<std::uint64_t> RetryDelay(const ApiRequest& request,
                                        const net::HttpResponse& response);
inline constexpr int kMaxRetries = 10;

class Reflector;

// The reflectors of one client that are watching; see reflector.h.
struct OpenWatches {
  std::vector<Reflector*> all;     // in the order in which they began
  Reflector* heartbeat = nullptr;  // one of `all`, or one that has left it to list again

  // They all list again, on new connections.
  void Distrust() const;
};

class ApiClient {
 public:
  using CallId = std::uint64_t;  // never 0
  using Done = std::function<void(const ApiAnswer& answer)>;

  static constexpr std::size_t kDefaultListBytes = std::size_t{256} << 20;

  // `loop` is borrowed. `list_bytes` bounds all pages of lists that are under way. Without a
  // `transport`, calls go over the network.
  ApiClient(uv_loop_t* loop, ApiServer server, std::size_t list_bytes = kDefaultListBytes,
            std::unique_ptr<net::HttpTransport> transport = nullptr);
  // Nobody is told how calls end that are under way.
  ~ApiClient();
  ApiClient(const ApiClient&) = delete;
  ApiClient& operator=(const ApiClient&) = delete;

  // `done` is called once, never from here, and may send the next request.
  CallId Send(const ApiRequest& request, Done done);
  // The same with the response as it arrives, for watches.
  CallId Stream(const ApiRequest& request, net::HttpCallbacks callbacks);
  // No callback of the call runs afterwards. 0 and calls that have ended are ignored.
  void Cancel(CallId id);

  uv_loop_t* loop() const { return loop_; }
  // Returns the API server's clock. Any thread may use it.
  ServerClock& clock() { return clock_; }
  OpenWatches& watches() { return watches_; }
  std::size_t list_bytes() const { return lists_.limit(); }  // any thread

 private:
  struct Pending;

  void Authenticate(CallId id, const base::Result<Credential>& credential);
  std::shared_ptr<const net::TlsOptions> TrustFor(const Credential& credential);
  void ChargePage(CallId id, net::HttpResponse& response);
  void End(CallId id, net::HttpResponse& response);

  uv_loop_t* loop_;
  ApiServer server_;
  std::uint64_t reload_trust_at_ = 0;  // by the loop's clock
  const std::unique_ptr<net::HttpTransport> http_;
  OpenWatches watches_;
  ServerClock clock_;
  base::ByteBudget lists_;
  CallId last_id_ = 0;
  std::map<CallId, std::unique_ptr<Pending>> pending_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_API_CLIENT_H_
