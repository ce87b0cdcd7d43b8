#include "net/http_client.h"

#include <curl/curl.h>
#include <nss.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <mutex>
#include <utility>

#include "go/text.h"
#include "transport/tls.h"
#include "transport/trust_store.h"

namespace portcullis::net {
namespace {

using CurlList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

void Append(CurlList& list, const std::string& item) {
  list.reset(curl_slist_append(list.release(), item.c_str()));
}

void SetPem(CURL* easy, CURLoption option, const std::string& pem) {
  if (pem.empty()) return;
  curl_blob blob{const_cast<char*>(pem.data()), pem.size(), CURL_BLOB_NOCOPY};
  curl_easy_setopt(easy, option, &blob);
}

void ClearSystemCas(CURL* easy) {
  for (const CURLoption system :
       {CURLOPT_CAINFO, CURLOPT_CAPATH, CURLOPT_PROXY_CAINFO, CURLOPT_PROXY_CAPATH}) {
    curl_easy_setopt(easy, system, static_cast<const char*>(nullptr));
  }
}

void SetTrust(CURL* easy, transport::TrustStore* trust) {
  ClearSystemCas(easy);
  const curl_ssl_ctx_callback install = [](CURL*, void* context, void* store) {
    return static_cast<transport::TrustStore*>(store)->Install(context) ? CURLE_OK
                                                                        : CURLE_SSL_CACERT_BADFILE;
  };
  curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, install);
  curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, trust);
}

void KeepHeader(std::string_view line, HttpResponse& response) {
  for (const auto& [name, kept] :
       {std::pair<std::string_view, std::string*>{"location:", &response.location},
        {"www-authenticate:", &response.challenges},
        {"link:", &response.links}}) {
    if (!go::EqualFold(line.substr(0, name.size()), name)) continue;
    kept->append(kept->empty() ? "" : ", ").append(go::TrimSpace(line.substr(name.size())));
  }
}

// As in client-go, an HTTPS proxy is verified like the server behind it.
void SetTls(CURL* easy, const TlsOptions& tls) {
  ClearSystemCas(easy);
  SetPem(easy, CURLOPT_CAINFO_BLOB, tls.ca);
  SetPem(easy, CURLOPT_PROXY_CAINFO_BLOB, tls.ca);
  SetPem(easy, CURLOPT_SSLCERT_BLOB, tls.certificate);
  SetPem(easy, CURLOPT_SSLKEY_BLOB, tls.key);
  SetPem(easy, CURLOPT_PROXY_SSLCERT_BLOB, tls.certificate);
  SetPem(easy, CURLOPT_PROXY_SSLKEY_BLOB, tls.key);
  if (!tls.ca.empty()) return;
  for (const CURLoption check : {CURLOPT_SSL_VERIFYPEER, CURLOPT_SSL_VERIFYHOST,
                                 CURLOPT_PROXY_SSL_VERIFYPEER, CURLOPT_PROXY_SSL_VERIFYHOST}) {
    curl_easy_setopt(easy, check, 0L);
  }
}

CURLM* NewMulti() {
  static std::once_flag once;
  std::call_once(once, [] {
  // A static executable must load neither the host's resolver modules nor its OpenSSL providers.
#ifdef __GLIBC__
    __nss_configure_lookup("hosts", "files dns");
#endif
    transport::InitializeTls();
    PC_CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
  });
  return curl_multi_init();
}

}  // namespace

struct HttpClient::Transfer {
  Transfer(HttpClient& owner, CallId call, HttpRequest what, HttpCallbacks handlers)
      : client(owner),
        id(call),
        request(std::move(what)),
        callbacks(std::move(handlers)),
        idle(owner.loop_,
             [&owner, call] { owner.Finish(call, "timed out waiting for the server"); }) {}
  ~Transfer() {
    curl_multi_remove_handle(client.multi_, easy);
    curl_easy_cleanup(easy);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  void OnProgress() {
    idle.Start(request.idle_timeout);
    if (callbacks.on_data) client.with_data_.insert(id);
  }

  static std::size_t OnHeader(char* data, std::size_t /*one*/, std::size_t size, void* transfer) {
    constexpr std::size_t kMaxHeaderBytes = std::size_t{300} << 10;  // older libcurls have no limit
    auto& self = *static_cast<Transfer*>(transfer);
    self.header_bytes += size;
    if (self.header_bytes > kMaxHeaderBytes) {
      self.response.error = "the response headers are too large";
      return 0;
    }
    KeepHeader({data, size}, self.response);
    self.OnProgress();
    return size;
  }

  static std::size_t OnBody(char* data, std::size_t /*one*/, std::size_t size, void* transfer) {
    auto& self = *static_cast<Transfer*>(transfer);
    if (self.response.body.size() + size > self.request.max_buffered) {
      self.response.error = "the response is too large";
      return 0;
    }
    self.response.body.append(data, size);
    self.OnProgress();
    return size;
  }

  void Configure() {
    constexpr long kMaxIdleSeconds = 20;  // of a pooled connection
    curl_easy_setopt(easy, CURLOPT_PRIVATE, this);
    curl_easy_setopt(easy, CURLOPT_URL, request.url.c_str());
    curl_easy_setopt(easy, CURLOPT_PATH_AS_IS, 1L);
    curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(easy, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "portcullis");
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, details.data());
    curl_easy_setopt(easy, CURLOPT_PROXY, request.proxy.c_str());
    curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
    curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    curl_easy_setopt(easy, CURLOPT_FRESH_CONNECT, request.new_connection ? 1L : 0L);
    curl_easy_setopt(easy, CURLOPT_MAXAGE_CONN, kMaxIdleSeconds);
    curl_easy_setopt(easy, CURLOPT_HEADERFUNCTION, &OnHeader);
    curl_easy_setopt(easy, CURLOPT_HEADERDATA, this);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &OnBody);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, this);
    if (!request.body.empty()) {
      curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request.body.data());
      curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
                       static_cast<curl_off_t>(request.body.size()));
      Append(headers, "Expect:");
    }
    for (const std::string& header : request.headers) Append(headers, header);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
    if (!request.connect_to.empty()) Append(connect_to, "::" + request.connect_to);
    curl_easy_setopt(easy, CURLOPT_CONNECT_TO, connect_to.get());
    if (request.tls != nullptr) SetTls(easy, *request.tls);
    if (request.trust != nullptr) SetTrust(easy, request.trust.get());
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(request.connect_timeout));
  }

  void ReadHead() {
    constexpr curl_off_t kLongestWait = 300;  // seconds
    long status = 0;
    curl_off_t seconds = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &seconds);
    response.status = static_cast<int>(status);
    response.retry_after =
        static_cast<std::uint64_t>(std::clamp<curl_off_t>(seconds, 0, kLongestWait)) * 1000;
  }

  // The same text for the same problem: libcurl's own for a failed connect contains a duration.
  std::string ErrorOf(CURLcode code) const {
    if (code == CURLE_OK) return {};
    if (code != CURLE_COULDNT_CONNECT)
      return details[0] != 0 ? details.data() : curl_easy_strerror(code);
    long number = 0;
    curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &number);
    return number == 0 ? curl_easy_strerror(code)
                       : go::ToLower(std::strerror(static_cast<int>(number)));
  }

  HttpClient& client;
  const CallId id;
  const HttpRequest request;
  const HttpCallbacks callbacks;
  Timer idle;
  CURL* const easy = curl_easy_init();
  CurlList headers{nullptr, curl_slist_free_all};
  CurlList connect_to{nullptr, curl_slist_free_all};
  std::array<char, CURL_ERROR_SIZE> details{};
  std::size_t header_bytes = 0;
  HttpResponse response;
};

HttpClient::HttpClient(uv_loop_t* loop)
    : loop_(loop), multi_(NewMulti()), timer_(loop, [this] { Drive(CURL_SOCKET_TIMEOUT, 0); }) {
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
}

HttpClient::~HttpClient() {
  transfers_.clear();
  curl_multi_cleanup(multi_);
}

HttpClient::CallId HttpClient::Start(HttpRequest request, HttpCallbacks callbacks) {
  const CallId id = ++last_id_;
  Transfer& transfer = *(transfers_[id] = std::make_shared<Transfer>(*this, id, std::move(request),
                                                                     std::move(callbacks)));
  const HttpRequest& sent = transfer.request;
  if (!sent.url.starts_with("https://") && !sent.url.starts_with("http://")) {
    transfer.response.error = "the URL must start with https:// or http://";
  }
  for (const std::string& header : sent.headers) {
    if (header.find_first_of("\r\n") == std::string::npos) continue;
    transfer.response.error =
        "the header " + header.substr(0, header.find(':')) + " contains a line break";
  }
  if (!transfer.response.error.empty()) {
    transfer.idle.Start(0);
    return id;
  }
  transfer.Configure();
  uv_update_time(loop_);
  transfer.idle.Start(sent.idle_timeout);
  curl_multi_add_handle(multi_, transfer.easy);
  return id;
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

// Callbacks run after libcurl has returned, because it must not be re-entered.
void HttpClient::Drive(int socket, int events) {
  int count = 0;
  curl_multi_socket_action(multi_, socket, events, &count);
  for (const CallId id : std::exchange(with_data_, {})) {
    if (!transfers_.contains(id)) continue;
    const std::shared_ptr<Transfer> transfer = transfers_[id];
    transfer->ReadHead();
    transfer->callbacks.on_data(transfer->response);
  }
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count)) {
    Transfer* transfer = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &transfer);
    const CURLcode code = message->data.result;
    long sent = 0;
    curl_easy_getinfo(transfer->easy, CURLINFO_REQUEST_SIZE, &sent);
    transfer->response.is_unreachable =
        sent == 0 && (code == CURLE_COULDNT_CONNECT || code == CURLE_OPERATION_TIMEDOUT);
    Finish(transfer->id, transfer->ErrorOf(code));
  }
  // libuv's clock is coarser than libcurl's, which does not ask again for a timer that fired early.
  long milliseconds = -1;
  curl_multi_timeout(multi_, &milliseconds);
  if (milliseconds >= 0) timer_.StartWithin(static_cast<std::uint64_t>(milliseconds) + 1);
}

void HttpClient::Finish(CallId id, std::string error) {
  const std::shared_ptr<Transfer> transfer = std::move(transfers_.extract(id).mapped());
  transfer->ReadHead();
  if (transfer->response.error.empty()) transfer->response.error = std::move(error);
  transfer->callbacks.on_end(transfer->response);
}

}  // namespace portcullis::net
