#include "net/curl_transfer.h"

#if __has_include(<nss.h>)
#include <nss.h>
#endif

#include <algorithm>
#include <cstring>
#include <mutex>
#include <utility>

#include "go/text.h"
#include "go/url.h"
#include "transport/tls.h"
#include "transport/trust_store.h"

namespace portcullis::net {
namespace {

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

// Stores a response header line in `response`, if it is one that callers use.
void KeepHeader(std::string_view line, HttpResponse& response) {
  if (go::EqualFold(line.substr(0, line.find(':')), "retry-after")) response.has_retry_after = true;
  for (const auto& [name, kept] :
       {std::pair<std::string_view, std::string*>{"location:", &response.location},
        {"www-authenticate:", &response.challenges},
        {"link:", &response.links},
        {"content-type:", &response.content_type},
        {"date:", &response.date},
        {"docker-content-digest:", &response.content_digest}}) {
    if (!go::EqualFold(line.substr(0, name.size()), name)) continue;
    kept->append(kept->empty() ? "" : ", ").append(go::TrimSpace(line.substr(name.size())));
  }
}

// Sets the CAs and the client certificate. As in client-go, an HTTPS proxy is verified like the
// server behind it. Without a CA, nothing is verified.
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

}  // namespace

void InitializeCurl() {
  static std::once_flag once;
  std::call_once(once, [] {
  // A static executable must load neither the host's resolver modules nor its OpenSSL providers.
#ifdef __GLIBC__
    __nss_configure_lookup("hosts", "files dns");
#endif
    transport::InitializeTls();
    PC_CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
  });
}

bool Peer::needs_dns() const {
  return !host.empty() && host != "localhost" && !host.ends_with(".localhost") &&
         !go::ParseIpAddress(host).ok();
}

Peer FirstHop(const HttpRequest& request) {
  std::string hop = request.proxy;
  if (hop.empty()) hop = request.connect_to.empty() ? request.url : "https://" + request.connect_to;
  const auto url = go::ParseUrl(hop);
  if (!url.ok()) return {};
  Peer out{url->Hostname(), url->Port()};
  if (!out.port.empty()) return out;
  out.port = "1080";  // the default port of a SOCKS proxy
  if (url->scheme == "https") out.port = "443";
  if (url->scheme == "http") out.port = "80";
  return out;
}

void UseAddresses(const Peer& peer, const Addresses& addresses, std::chrono::milliseconds time,
                  HttpRequest& request) {
  request.resolve = peer.host + ":" + peer.port + ":" + AddressList(addresses);
  // libcurl races the two address families. Within one, each address gets half of the time left.
  constexpr std::int64_t kLongestConnectMilliseconds = 10'000;
  if (addresses.size() > 1) {
    request.connect_timeout = static_cast<std::uint64_t>(
        std::clamp<std::int64_t>(time.count(), 1, kLongestConnectMilliseconds));
  }
}

std::string ProxyNote(const HttpRequest& request) {
  if (request.proxy.empty()) return {};
  const Peer proxy = FirstHop(request);
  return " (through the proxy " + proxy.host + ":" + proxy.port + ")";
}

CurlTransfer::CurlTransfer(CURLM* multi, CURL* easy, const HttpRequest& request,
                           std::function<void()> on_progress)
    : multi_(multi), easy_(easy), request_(request), on_progress_(std::move(on_progress)) {
  if (!request.url.starts_with("https://") && !request.url.starts_with("http://"))
    Fail("the URL must start with https:// or http://");
  for (const std::string& header : request.headers) {
    if (header.find('\r') != header.npos || header.find('\n') != header.npos)
      Fail("the header " + header.substr(0, header.find(':')) + " contains a line break");
  }
  if (has_failed()) return;
  Configure();
  curl_multi_add_handle(multi_, easy_);
}

CurlTransfer::~CurlTransfer() {
  curl_multi_remove_handle(multi_, easy_);
  curl_easy_reset(easy_);
}

std::size_t CurlTransfer::OnHeader(char* data, std::size_t /*one*/, std::size_t size,
                                   void* transfer) {
  constexpr std::size_t kMaxHeaderBytes = std::size_t{300} << 10;  // older libcurls have no limit
  auto& self = *static_cast<CurlTransfer*>(transfer);
  self.header_bytes_ += size;
  if (self.header_bytes_ > kMaxHeaderBytes) {
    self.response_.error = "the response headers are too large";
    return 0;
  }
  KeepHeader({data, size}, self.response_);
  self.on_progress_();
  return size;
}

std::size_t CurlTransfer::OnBody(char* data, std::size_t /*one*/, std::size_t size,
                                 void* transfer) {
  auto& self = *static_cast<CurlTransfer*>(transfer);
  if (self.response_.body.size() + size > self.request_.max_buffered) {
    self.response_.error = "the response is too large";
    self.response_.is_too_large = true;
    self.response_.hit_own_limit = true;
    return 0;
  }
  self.response_.body.append(data, size);
  self.on_progress_();
  return size;
}

void CurlTransfer::Configure() {
  constexpr long kMaxIdleSeconds = 20;  // the longest idle time of a pooled connection
  curl_easy_setopt(easy_, CURLOPT_URL, request_.url.c_str());
  curl_easy_setopt(easy_, CURLOPT_PATH_AS_IS, 1L);
  curl_easy_setopt(easy_, CURLOPT_CUSTOMREQUEST, request_.method.c_str());
  if (request_.method == "HEAD") curl_easy_setopt(easy_, CURLOPT_NOBODY, 1L);
  curl_easy_setopt(easy_, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  curl_easy_setopt(easy_, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
  curl_easy_setopt(easy_, CURLOPT_USERAGENT, "portcullis");
  curl_easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy_, CURLOPT_ERRORBUFFER, details_.data());
  curl_easy_setopt(easy_, CURLOPT_PROXY, request_.proxy.c_str());
  curl_easy_setopt(easy_, CURLOPT_NOPROXY, "");
  curl_easy_setopt(easy_, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  curl_easy_setopt(easy_, CURLOPT_FRESH_CONNECT, request_.new_connection ? 1L : 0L);
  curl_easy_setopt(easy_, CURLOPT_MAXAGE_CONN, kMaxIdleSeconds);
  // With the kernel's nine probes, a quiet connection whose peer is gone fails after 38 seconds.
  curl_easy_setopt(easy_, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(easy_, CURLOPT_TCP_KEEPIDLE, 20L);
  curl_easy_setopt(easy_, CURLOPT_TCP_KEEPINTVL, 2L);
  curl_easy_setopt(easy_, CURLOPT_HEADERFUNCTION, &OnHeader);
  curl_easy_setopt(easy_, CURLOPT_HEADERDATA, this);
  curl_easy_setopt(easy_, CURLOPT_WRITEFUNCTION, &OnBody);
  curl_easy_setopt(easy_, CURLOPT_WRITEDATA, this);
  if (!request_.body.empty()) {
    curl_easy_setopt(easy_, CURLOPT_POSTFIELDS, request_.body.data());
    curl_easy_setopt(easy_, CURLOPT_POSTFIELDSIZE_LARGE,
                     static_cast<curl_off_t>(request_.body.size()));
    Append(headers_, "Expect:");
  }
  for (const std::string& header : request_.headers) Append(headers_, header);
  curl_easy_setopt(easy_, CURLOPT_HTTPHEADER, headers_.get());
  if (!request_.connect_to.empty()) Append(connect_to_, "::" + request_.connect_to);
  curl_easy_setopt(easy_, CURLOPT_CONNECT_TO, connect_to_.get());
  if (!request_.resolve.empty()) Append(resolve_, request_.resolve);
  curl_easy_setopt(easy_, CURLOPT_RESOLVE, resolve_.get());
  // If libcurl resolves a name itself, removing the transfer must not wait for the DNS lookup to
  // end.
  curl_easy_setopt(easy_, CURLOPT_QUICK_EXIT, 1L);
  if (request_.accepts_gzip) curl_easy_setopt(easy_, CURLOPT_ACCEPT_ENCODING, "gzip");
  if (request_.tls != nullptr) SetTls(easy_, *request_.tls);
  if (request_.trust != nullptr) SetTrust(easy_, request_.trust.get());
  curl_easy_setopt(easy_, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(request_.connect_timeout));
}

HttpResponse& CurlTransfer::Response() {
  constexpr curl_off_t kLongestRetryAfterSeconds = 300;
  long status = 0;
  curl_off_t seconds = 0;
  curl_easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &status);
  curl_easy_getinfo(easy_, CURLINFO_RETRY_AFTER, &seconds);
  response_.status = static_cast<int>(status);
  response_.retry_after =
      static_cast<std::uint64_t>(std::clamp<curl_off_t>(seconds, 0, kLongestRetryAfterSeconds)) *
      1000;
  return response_;
}

// Returns an error text that is always the same for the same problem. libcurl's own text for a
// failed connection is avoided, because it contains a duration.
std::string CurlTransfer::ErrorOf(CURLcode code) const {
  if (code == CURLE_OK) return {};
  if (code == CURLE_OPERATION_TIMEDOUT) return kIdleTimeoutError;
  // libcurl's detailed message is not used here, because it can quote the proxy's URL with its
  // password.
  if (code == CURLE_COULDNT_RESOLVE_PROXY) return curl_easy_strerror(code);
  if (code != CURLE_COULDNT_CONNECT)
    return details_[0] != 0 ? details_.data() : curl_easy_strerror(code);
  long number = 0;
  curl_easy_getinfo(easy_, CURLINFO_OS_ERRNO, &number);
  return number == 0 ? curl_easy_strerror(code)
                     : go::ToLower(std::strerror(static_cast<int>(number)));
}

void CurlTransfer::End(CURLcode code) {
  long sent = 0;
  curl_easy_getinfo(easy_, CURLINFO_REQUEST_SIZE, &sent);
  response_.is_unreachable =
      sent == 0 && (code == CURLE_COULDNT_CONNECT || code == CURLE_OPERATION_TIMEDOUT);
  // A TLS alert, such as for a rejected client certificate, has the same code as a reset.
  const bool is_reset = (code == CURLE_RECV_ERROR || code == CURLE_SEND_ERROR) &&
                        std::strstr(details_.data(), "alert") == nullptr;
  response_.is_cut_off = is_reset || code == CURLE_GOT_NOTHING || code == CURLE_PARTIAL_FILE;
  const char* address = nullptr;
  curl_easy_getinfo(easy_, CURLINFO_PRIMARY_IP, &address);
  if (!response_.is_unreachable && address != nullptr) response_.address = address;
  Fail(ErrorOf(code));
}

void CurlTransfer::Fail(std::string error) {
  if (!has_failed() && !error.empty()) response_.error = std::move(error) + ProxyNote(request_);
}

}  // namespace portcullis::net
