#include "kube/api_client.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/arena.h"
#include "go/url.h"
#include "json/json.h"
#include "kube/path_key.h"

namespace portcullis::kube {
namespace {

std::string HostAndPort(const std::string& host, std::uint16_t port) {
  return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" +
         std::to_string(port);
}

}  // namespace

std::string CollectionPath(std::string_view group, std::string_view version,
                           std::string_view resource, std::string_view ns) {
  std::string out = group.empty() ? "/api/" : "/apis/" + go::PathEscape(group) + "/";
  out += go::PathEscape(version);
  if (!ns.empty()) out += "/namespaces/" + go::PathEscape(ns);
  return out + "/" + go::PathEscape(resource);
}

ApiAnswer ReadAnswer(const net::HttpResponse& response, base::Arena& arena) {
  ApiAnswer out{response.status, response.error, doc::Value::EmptyMap(), response.retry_after};
  out.bytes = response.body.size();
  out.is_too_large = response.is_too_large;
  if (!out.problem.empty()) return out;
  const base::Result<doc::Value> object =
      json::Parse(response.body, arena, {.input_outlives = true});
  if (object.ok() && object->is_map()) {
    out.object = *object;
    if (out.ok()) return out;
  }
  out.problem = out.ok() ? "the API server's response is not a JSON object"
                         : WithoutPathKeys(out.object.StringAt("message"));
  if (out.problem.empty())
    out.problem = "the API server returned status " + std::to_string(out.status);
  if (out.status == 401) out.problem += ": the credentials were rejected";
  return out;
}

std::optional<std::uint64_t> RetryDelay(const ApiRequest& request,
                                        const net::HttpResponse& response) {
  if (response.status == 429 || (response.status >= 500 && response.has_retry_after))
    return std::max<std::uint64_t>(response.retry_after, 100);
  if (response.is_cut_off && request.method == "GET") return 1000;
  return std::nullopt;
}

struct ApiClient::Pending {
  net::HttpRequest request;
  net::HttpCallbacks callbacks;
  net::HttpClient::CallId sent = 0;
  std::optional<net::Timer> failure;  // reports missing credentials from the loop
  std::optional<base::ByteBudget::Share> page;
  // When the call began. It is set only if the response may correct the clock.
  std::optional<ServerClock::Monotonic::time_point> began;
};

ApiClient::ApiClient(uv_loop_t* loop, ApiServer server, std::size_t list_bytes,
                     std::unique_ptr<net::HttpTransport> transport)
    : loop_(loop),
      server_(std::move(server)),
      http_(transport != nullptr ? std::move(transport) : std::make_unique<net::HttpClient>(loop)),
      lists_(list_bytes) {}

ApiClient::~ApiClient() {
  pending_.clear();
  if (server_.plugin != nullptr) server_.plugin->Stop();
}

ApiClient::CallId ApiClient::Send(const ApiRequest& request, Done done) {
  return Stream(request, {nullptr, [done = std::move(done)](net::HttpResponse& response) {
                            base::Arena arena;
                            done(ReadAnswer(response, arena));
                          }});
}

ApiClient::CallId ApiClient::Stream(const ApiRequest& request, net::HttpCallbacks callbacks) {
  const CallId id = ++last_id_;
  Pending& call = *(pending_[id] = std::make_unique<Pending>());
  call.callbacks = std::move(callbacks);
  if (request.sets_clock) call.began = ServerClock::Monotonic::now();
  net::HttpRequest& http = call.request;
  http.url = (server_.is_tls ? "https://" : "http://") +
             HostAndPort(server_.certificate_name, server_.port) + server_.path;
  http.url += request.target;
  http.method = request.method;
  http.headers = server_.headers;
  if (server_.certificate_name != server_.host) {
    http.connect_to = HostAndPort(server_.host, server_.port);
    http.headers.push_back("Host: " + http.connect_to);
  }
  http.headers.emplace_back("Accept: ").append(request.accept);
  if (!request.body.empty())
    http.headers.emplace_back("Content-Type: ").append(request.content_type);
  http.body = request.body;
  http.proxy = server_.proxy;
  http.idle_timeout = request.silence;
  http.new_connection = request.new_connection;
  http.is_bulk = request.is_bulk;
  if (request.page_bytes != 0) {
    http.max_buffered = request.page_bytes;
    http.accepts_gzip = server_.compresses_lists;
    call.page.emplace(lists_);
    call.callbacks.on_data = std::bind_front(&ApiClient::ChargePage, this, id);
  }
  if (server_.plugin != nullptr) {
    server_.plugin->Get(loop_, [this, id](const base::Result<Credential>& credential) {
      Authenticate(id, credential);
    });
  } else if (base::Result<std::string> token = server_.Token(); token.ok()) {
    Authenticate(id, Credential{std::move(*token), nullptr, 0});
  } else {
    Authenticate(id, token.TakeError());
  }
  return id;
}

void ApiClient::Authenticate(CallId id, const base::Result<Credential>& credential) {
  if (!pending_.contains(id)) return;
  Pending& call = *pending_[id];
  if (!credential.ok()) {
    call.failure.emplace(loop_, [this, id, error = credential.error().message] {
      net::HttpResponse response;
      response.error = error;
      End(id, response);
    });
    call.failure->Start(1);
    return;
  }
  call.request.tls = TrustFor(*credential);
  if (!credential->token.empty())
    call.request.headers.push_back("Authorization: Bearer " + credential->token);
  call.sent = http_->Start(std::move(call.request),
                           {std::move(call.callbacks.on_data),
                            [this, id](net::HttpResponse& response) { End(id, response); }});
}

std::shared_ptr<const net::TlsOptions> ApiClient::TrustFor(const Credential& credential) {
  constexpr std::uint64_t kReloadEvery = 1'000;
  if (uv_now(loop_) >= reload_trust_at_) {
    reload_trust_at_ = uv_now(loop_) + kReloadEvery;
    server_.ReloadTrust();
  }
  if (credential.trust == nullptr) return server_.trust;
  if (server_.trust == nullptr || server_.trust->ca == credential.trust->ca)
    return credential.trust;
  return std::make_shared<const net::TlsOptions>(
      net::TlsOptions{server_.trust->ca, credential.trust->certificate, credential.trust->key});
}

void ApiClient::ChargePage(CallId id, net::HttpResponse& response) {
  Pending& call = *pending_.at(id);
  if (call.page->Resize(response.body.size())) return;
  net::HttpResponse failure;
  failure.is_too_large = true;
  http_->Cancel(call.sent);
  End(id, failure);
}

void ApiClient::End(CallId id, net::HttpResponse& response) {
  if (response.is_too_large && pending_.at(id)->page) {
    response.error = "the response does not fit into the " + std::to_string(list_bytes() >> 20) +
                     " MiB of memory for lists";
  }
  // Any other error may come from a proxy, which has its own clock.
  const bool is_of_server = response.status / 100 == 2 || response.status == 404;
  if (const auto& began = pending_.at(id)->began; began && is_of_server)
    clock_.Observe(response.date, *began, ServerClock::Monotonic::now());
  if (response.status == 401 && server_.plugin != nullptr) server_.plugin->Forget();
  pending_.extract(id).mapped()->callbacks.on_end(response);
}

void ApiClient::Cancel(CallId id) {
  if (const auto call = pending_.extract(id)) http_->Cancel(call.mapped()->sent);
}

}  // namespace portcullis::kube
