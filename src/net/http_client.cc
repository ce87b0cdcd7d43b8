// The asynchronous HTTP client behind calls to the API server. It runs libcurl on a libuv event
// loop. "Bulk" requests are not urgent, so their sockets are polled by a timer.

#include "net/http_client.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "net/curl_transfer.h"
#include "net/name_cache.h"

namespace portcullis::net {
namespace {

constexpr std::uint64_t kConnectPollMilliseconds = 10;

// When an address has failed, libcurl 7.88 sets no timer to try the next one. Only this deprecated
// function advances a transfer that waits for neither a timer nor a socket.
void AdvanceAll(CURLM* multi) {
  int running = 0;
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  curl_multi_socket_all(multi, &running);
#pragma GCC diagnostic pop
}

CURLM* NewMulti() {
  InitializeCurl();
  return curl_multi_init();
}

}  // namespace

// A pool of libcurl easy handles from finished transfers. Creating a new handle takes dozens of
// allocations.
class HttpClient::Handles {
 public:
  std::shared_ptr<CURL> Lend() {
    constexpr std::size_t kMaxIdle = 8;
    if (idle_.empty()) idle_.emplace_back(curl_easy_init(), curl_easy_cleanup);
    CURL* easy = idle_.back().release();
    idle_.pop_back();
    return {easy, [this](CURL* used) {
              idle_.emplace_back(used, curl_easy_cleanup);
              if (idle_.size() > kMaxIdle) idle_.pop_back();
            }};
  }

 private:
  std::vector<CurlEasy> idle_;
};

struct HttpClient::Transfer {
  Transfer(HttpClient& owner, CallId call, HttpRequest what, HttpCallbacks handlers)
      : client(owner),
        id(call),
        request(std::move(what)),
        callbacks(std::move(handlers)),
        idle(owner.loop_, [this] { client.Finish(id, curl ? kIdleTimeoutError : dns_error); }) {}

  bool IsTryingAddresses() const {
    long sent = 0;
    curl_easy_getinfo(easy.get(), CURLINFO_REQUEST_SIZE, &sent);
    return has_several_addresses && sent == 0;
  }

  void OnProgress() {
    idle.Start(request.idle_timeout);
    if (callbacks.on_data) client.with_data_.insert(id);
  }

  HttpClient& client;
  const CallId id;
  HttpRequest request;
  const HttpCallbacks callbacks;
  Timer idle;
  const std::shared_ptr<CURL> easy = client.handles_->Lend();
  bool has_several_addresses = false;
  std::string name;                  // the host name that had to be resolved, if any
  std::string dns_error;             // why the host has no address yet
  std::optional<CurlTransfer> curl;  // set once the host's address is known
};

HttpClient::HttpClient(uv_loop_t* loop)
    : loop_(loop),
      multi_(NewMulti()),
      bulk_(NewMulti()),
      timer_(loop, [this] { Drive(CURL_SOCKET_TIMEOUT, 0); }),
      bulk_timer_(loop, [this] { DriveBulk(); }),
      dns_timer_(loop, [this] { ConnectResolved(); }),
      names_(std::make_unique<NameCache>()),
      handles_(std::make_unique<Handles>()) {
  const curl_socket_callback on_socket = [](CURL*, curl_socket_t socket, int what, void* client,
                                            void*) {
    static_cast<HttpClient*>(client)->WatchSocket(socket, what);
    return 0;
  };
  const curl_multi_timer_callback on_timer = [](CURLM*, long milliseconds, void* client) {
    Timer& timer = static_cast<HttpClient*>(client)->timer_;
    if (milliseconds < 0) {
      timer.Stop();
    } else {
      timer.Start(static_cast<std::uint64_t>(milliseconds));
    }
    return 0;
  };
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
  curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
  // Without this setting, libcurl's pool would shrink to four connections between two bursts.
  constexpr long kBulkConnections = 16;
  curl_multi_setopt(bulk_, CURLMOPT_MAXCONNECTS, kBulkConnections);
}

HttpClient::~HttpClient() {
  transfers_.clear();
  curl_multi_cleanup(multi_);
  curl_multi_cleanup(bulk_);
}

HttpClient::CallId HttpClient::Start(HttpRequest request, HttpCallbacks callbacks) {
  const CallId id = ++last_id_;
  uv_update_time(loop_);
  Transfer& transfer = *(transfers_[id] = std::make_shared<Transfer>(*this, id, std::move(request),
                                                                     std::move(callbacks)));
  transfer.idle.Start(transfer.request.idle_timeout);
  Connect(transfer);
  return id;
}

void HttpClient::Connect(Transfer& transfer) {
  HttpRequest& request = transfer.request;
  if (const Peer peer = FirstHop(request); peer.needs_dns()) {
    transfer.name = peer.host;
    const auto found = names_->Find(peer.host, /*lane=*/{}, /*patience=*/{});
    if (!found) {
      transfer.dns_error = DnsOf(peer.host) + " did not respond in time";
      return dns_timer_.StartWithin(kConnectPollMilliseconds);
    }
    if (!found->ok()) {
      transfer.dns_error = found->error().message;
      return transfer.idle.Start(0);
    }
    UseAddresses(peer, **found, std::chrono::milliseconds(request.idle_timeout), request);
    transfer.has_several_addresses = (*found)->size() > 1;
    if (transfer.has_several_addresses) dns_timer_.StartWithin(kConnectPollMilliseconds);
  }
  transfer.curl.emplace(request.is_bulk ? bulk_ : multi_, transfer.easy.get(), request,
                        [&transfer] { transfer.OnProgress(); });
  curl_easy_setopt(transfer.easy.get(), CURLOPT_PRIVATE, &transfer);
  if (transfer.curl->has_failed()) transfer.idle.Start(0);
  if (request.is_bulk) bulk_timer_.StartWithin(1);
}

void HttpClient::ConnectResolved() {
  for (const auto& [id, transfer] : transfers_) {
    if (!transfer->curl) Connect(*transfer);
  }
  const auto is_trying = [](const auto& item) { return item.second->IsTryingAddresses(); };
  if (std::ranges::none_of(transfers_, is_trying)) return;
  dns_timer_.StartWithin(kConnectPollMilliseconds);
  AdvanceAll(multi_);
  Drive(CURL_SOCKET_TIMEOUT, 0);
}

void HttpClient::Cancel(CallId id) { transfers_.erase(id); }

void HttpClient::WatchSocket(int socket, int what) {
  if (what == CURL_POLL_REMOVE) {
    sockets_.erase(socket);
    return;
  }
  if (!sockets_.contains(socket)) {
    auto poll = std::make_unique<uv_poll_t>();
    if (uv_poll_init_socket(loop_, poll.get(), socket) != 0) return;  // the call will time out
    poll->data = this;
    sockets_[socket].reset(poll.release());
  }
  const int wanted = ((what & CURL_POLL_IN) != 0 ? UV_READABLE : 0) |
                     ((what & CURL_POLL_OUT) != 0 ? UV_WRITABLE : 0);
  uv_poll_start(sockets_[socket].get(), wanted, [](uv_poll_t* poll, int status, int events) {
    int descriptor = -1;
    uv_fileno(reinterpret_cast<uv_handle_t*>(poll), &descriptor);
    const int ready = ((events & UV_READABLE) != 0 ? CURL_CSELECT_IN : 0) |
                      ((events & UV_WRITABLE) != 0 ? CURL_CSELECT_OUT : 0);
    static_cast<HttpClient*>(poll->data)
        ->Drive(descriptor, status < 0 ? CURL_CSELECT_IN | CURL_CSELECT_ERR : ready);
  });
}

void HttpClient::Drive(int socket, int events) {
  int running = 0;
  curl_multi_socket_action(multi_, socket, events, &running);
  Deliver(multi_);
  // Restart the timer. libuv's clock is coarser than libcurl's, so a timer can fire early, and
  // libcurl does not ask for it again.
  long milliseconds = -1;
  curl_multi_timeout(multi_, &milliseconds);
  if (milliseconds >= 0) timer_.StartWithin(static_cast<std::uint64_t>(milliseconds) + 1);
}

void HttpClient::DriveBulk() {
  constexpr std::uint64_t kBusyPeriodMilliseconds = 20;
  constexpr std::uint64_t kQuietPeriodMilliseconds = 250;
  int running = 0;
  curl_multi_perform(bulk_, &running);
  const auto is_busy = [this](const auto& item) {
    Transfer& transfer = *item.second;
    return transfer.request.is_bulk && transfer.curl &&
           (!transfer.callbacks.on_data || with_data_.contains(item.first) ||
            transfer.curl->Response().status == 0);
  };
  if (running != 0)
    bulk_timer_.Start(std::ranges::any_of(transfers_, is_busy) ? kBusyPeriodMilliseconds
                                                               : kQuietPeriodMilliseconds);
  Deliver(bulk_);
}

// Runs the callbacks for new data and finished transfers. Call it after libcurl has returned,
// because libcurl must not be re-entered.
void HttpClient::Deliver(void* multi) {
  int count = 0;
  for (const CallId id : std::exchange(with_data_, {})) {
    if (!transfers_.contains(id)) continue;
    const std::shared_ptr<Transfer> transfer = transfers_[id];
    transfer->callbacks.on_data(transfer->curl->Response());
  }
  while (const CURLMsg* message = curl_multi_info_read(multi, &count)) {
    Transfer* transfer = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
    transfer->curl->End(message->data.result);
    Finish(transfer->id, {});
  }
}

void HttpClient::Finish(CallId id, std::string error) {
  const std::shared_ptr<Transfer> transfer = std::move(transfers_.extract(id).mapped());
  if (!transfer->curl) {
    HttpResponse unresolved{0, 0, {}, std::move(error)};
    return transfer->callbacks.on_end(unresolved);
  }
  transfer->curl->Fail(std::move(error));
  HttpResponse& response = transfer->curl->Response();
  if (!transfer->name.empty()) names_->Prefer(transfer->name, response.address);
  transfer->callbacks.on_end(response);
}

}  // namespace portcullis::net
