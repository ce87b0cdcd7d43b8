// Sends HTTP requests to an image registry and authenticates them. Like the kubelet, it tries one
// login after another. It also tells a refusal from an outage, which `failurePolicy: Ignore` may
// admit. A "task" is one operation, such as resolving a tag or verifying a signature.

#include "registry/access.h"

#include <algorithm>
#include <utility>

#include "base/join.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::registry {
namespace {

constexpr std::size_t kMaxTokenResponse = std::size_t{256} << 10;
constexpr int kTooManyRequests = 429;
constexpr const char* kBearer = "Authorization: Bearer ";
constexpr const char* kAcceptManifests =
    "Accept: application/vnd.oci.image.manifest.v1+json,application/vnd.oci.image.index.v1+json,"
    "application/vnd.docker.distribution.manifest.v2+json,"
    "application/vnd.docker.distribution.manifest.list.v2+json,*/*;q=0.1";

bool IsDenied(const net::HttpResponse& response) {
  return response.status == 401 || response.status == 403;
}

// Returns true if the response has the error code UNSUPPORTED. Whatever the HTTP status, that code
// means that the registry will never serve this request.
bool IsUnsupported(const net::HttpResponse& response) {
  base::Arena arena;
  const doc::Value body = json::Parse(response.body, arena, {.max_depth = 200}).value_or({});
  return body.is_map() &&
         std::ranges::any_of(doc::Items(body, "errors"), [](const doc::Value& error) {
           return error.is_map() && error.StringAt("code") == "UNSUPPORTED";
         });
}

std::string PullScope(const std::string& repository) {
  return "repository:" + repository + ":pull";
}

// Returns true for a 4xx status that a retry would not change.
bool IsDefinite(int status) { return status / 100 == 4 && !net::IsWorthRepeating(status); }

base::Error StatusError(const std::string& request, const net::HttpResponse& response) {
  const int status = response.status;
  const std::string message = request + ": " + DescribeFailure(status, response.body);
  if (!IsDefinite(status) && !IsUnsupported(response)) return {base::ErrorCode::kIo, message};
  return {status == 404 ? base::ErrorCode::kNotFound : base::ErrorCode::kForbidden, message};
}

std::string BasicAuthorization(const Login& login) {
  if (login.username.empty() && login.password.empty()) return {};
  return "Authorization: Basic " + go::Base64Encode(login.username + ":" + login.password);
}

}  // namespace

bool IsRedirectResponse(const net::HttpResponse& response) {
  return response.status / 100 == 3 && !response.location.empty();
}

Access::Access(Client& client, const ImageName& image, Credentials credentials,
               net::TaskBudget& budget)
    : client_(client),
      image_(image),
      budget_(budget),
      allows_insecure_(credentials.allow_insecure),
      host_(image.host == kDockerHub ? "registry-1.docker.io" : image.host),
      time_for_others_(budget.TimeLeft() / 4),
      logins_(client, image, std::move(credentials), budget) {
  const auto endpoint = net::ParseEndpoint("https://" + host_);
  guard_ = client.GuardFor(endpoint.ok() ? endpoint->host : "");
  allows_http_ = allows_insecure_ || net::IsLoopbackHost(guard_.origin);
  scheme_ = allows_http_ ? client.schemes.Find(host_).value_or("") : "https";
}

net::TaskResult Access::TryLogins(absl::FunctionRef<net::TaskResult()> task) {
  std::vector<FailedAttempt> failures;
  bool is_renewed = false;
  do {
    attempt_ = {};
    net::TaskResult result = task();
    if (attempt_.lacks_login) continue;
    if (!attempt_.owner && failures.empty()) return result;
    const bool is_undecided = !result.ok() && result.error().code == base::ErrorCode::kIo;
    const bool is_forbidden = !result.ok() && result.error().code == base::ErrorCode::kForbidden;
    if (!result.ok() && !is_undecided) CheckThatImageIsVisible();
    budget_.reserved = std::chrono::milliseconds(0);
    if (result.ok() || (attempt_.has_read && !is_undecided && !is_forbidden)) {
      logins_.Prefer();
      return result;
    }
    if (is_undecided) logins_.NoteFailure(result.error().message);
    failures.push_back({attempt_, result.TakeError()});
    is_renewed = is_forbidden && logins_.Renew();
  } while (std::exchange(is_renewed, false) || logins_.Advance());
  return MostInformativeError(std::move(failures));
}

const Login& Access::UseLogin() {
  const Login& login = logins_.current();
  // Reserve time for the other logins. Otherwise a Pod's logins could use up the task's time, which
  // would look like an outage.
  if (!attempt_.owner && !attempt_.has_read && login.owner == Login::Owner::kPod)
    budget_.reserved = std::max(time_for_others_, budget_.TimeLeft() / 2);
  attempt_.owner = login.owner;
  return login;
}

void Access::NoteRead() {
  attempt_.has_read = true;
  budget_.reserved = std::chrono::milliseconds(0);
}

void Access::CheckThatImageIsVisible() {
  if (attempt_.has_read || attempt_.owner == Login::Owner::kNobody || image_.digest.empty()) return;
  static_cast<void>(Get({PathOf("manifests", image_.digest), 0, Read::Kind::kHead}));
}

base::Error Access::MostInformativeError(std::vector<FailedAttempt> failures) {
  // The kinds of failure, ordered from the least to the most informative.
  enum class Weight : std::uint8_t { kRejected, kOutage, kNothingFound, kOutageOfReader, kAnswer };
  const auto weigh = [this](const Attempt& attempt, base::ErrorCode code) {
    if (code == base::ErrorCode::kIo) {
      if (!IsOutage(attempt)) return Weight::kRejected;
      return attempt.has_read ? Weight::kOutageOfReader : Weight::kOutage;
    }
    if (attempt.has_read) return Weight::kAnswer;
    // Registries also hide a private repository from anonymous callers with 404.
    return code == base::ErrorCode::kForbidden || attempt.owner == Login::Owner::kNobody
               ? Weight::kRejected
               : Weight::kNothingFound;
  };
  const bool needs_other_login = std::ranges::all_of(failures, NeedsOtherLogin);
  Weight most = Weight::kRejected;
  base::Error out;
  for (auto& [attempt, error] : failures) {
    const Weight weight = weigh(attempt, error.code);
    if (weight < most) continue;
    most = weight;
    out = std::move(error);
  }
  if (most != Weight::kRejected && most != Weight::kNothingFound) return out;
  if (needs_other_login && logins_.outage()) return *logins_.outage();
  if (out.code == base::ErrorCode::kIo) out.code = base::ErrorCode::kForbidden;
  if (out.code == base::ErrorCode::kForbidden || !logins_.is_only_anonymous())
    out.message += "; tried " + logins_.Tried();
  return out;
}

// Only a refusal shows that another login is needed. A missing image or signature is a definite
// answer. A timeout does not count either, because a Pod's login may have used up the time that a
// cloud provider needed.
bool Access::NeedsOtherLogin(const FailedAttempt& failure) {
  return failure.error.code == base::ErrorCode::kForbidden;
}

// Returns true if an attempt that ended with kIo shows that the registry is down, and not that the
// login is bad. Registries answer 429 both for a locked account and for an exhausted quota. A Pod's
// author can supply such an account, or a login that makes the registry fail, or a login that a
// gateway redirects to a web page. None of these may pass for an outage.
bool Access::IsOutage(const Attempt& attempt) {
  const auto works = [&] { return attempt.has_read || IsAccepted(attempt.authorization); };
  if (attempt.owner == Login::Owner::kPod)
    return !attempt.is_throttled && !attempt.is_malformed_response && works();
  if (attempt.owner == Login::Owner::kAdministrator) return !attempt.is_throttled || works();
  return true;
}

bool Access::IsAccepted(const std::string& authorization) {
  if (authorization.empty()) return false;
  const auto without = SendToRoot("");
  if (!without.ok() || !IsDenied(*without)) return false;
  budget_.reserved = budget_.TimeLeft() / 2;
  const auto with = SendToRoot(authorization);
  budget_.reserved = std::chrono::milliseconds(0);
  return with.ok() && with->status == 200;
}

std::string Access::PathOf(std::string_view kind, const std::string& reference) const {
  return "/v2/" + image_.repository + "/" + std::string(kind) + "/" + reference;
}

base::Error Access::Failure(const std::string& path, const net::HttpResponse& response) {
  base::Error error = StatusError("GET " + Origin() + path.substr(0, path.find('?')), response);
  if (response.status < 400) attempt_.is_malformed_response = true;
  return error;
}

base::Error Access::MalformedResponse(std::string why) {
  attempt_.is_malformed_response = true;
  return {base::ErrorCode::kIo, std::move(why)};
}

base::Result<void> Access::FindScheme() {
  if (!scheme_.empty()) return {};
  net::HttpRequest request;
  request.max_buffered = kMaxManifest;
  request.url = "https://" + host_ + "/v2/";
  auto response = client_.http.Send(request, guard_, budget_);
  const bool is_secure = response.ok();
  if (!is_secure) {
    request.url = "http://" + host_ + "/v2/";
    auto plain = client_.http.SendWithRetries(request, guard_, budget_);
    // A TLS server answers plain HTTP with 400.
    if (!plain.ok() || plain->status == 400) return response.TakeError();
    response = std::move(plain);
  }
  scheme_ = is_secure ? "https" : "http";
  client_.schemes.Put(host_, scheme_, kRegistryCacheTtl);
  if (const Challenge challenge = ParseChallenge(response->challenges);
      IsDenied(*response) && challenge.is_bearer)
    Remember(challenge);
  if (response->status == 200) client_.open_hosts.Put(Origin(), true, kRegistryCacheTtl);
  return {};
}

base::Result<net::HttpResponse> Access::SendTo(const Read& read, std::string url,
                                               const std::string& authorization) {
  net::HttpRequest request;
  request.headers = {kAcceptManifests};
  request.max_buffered = read.max_bytes;
  request.url = std::move(url);
  request.stays_at_origin = true;
  if (!authorization.empty()) request.headers.push_back(authorization);
  if (read.kind != Read::Kind::kHead)
    return client_.http.SendWithRetries(std::move(request), guard_, budget_);
  request.method = "HEAD";  // A HEAD request is not retried, because the task falls back to GET.
  return client_.http.Send(std::move(request), guard_, budget_);
}

base::Result<net::HttpResponse> Access::SendElsewhere(const Read& read, const net::Endpoint& to) {
  const std::string key = "via " + image_.Name() + " " + to.Origin();
  PC_ASSIGN(net::HttpResponse response,
            SendTo(read, to.url.ToString(), client_.authorizations.Find(key).value_or("")));
  const Challenge challenge = ParseChallenge(response.challenges);
  if (!IsDenied(response) || !challenge.is_bearer) return response;
  const auto token = RequestToken(
      challenge, {}, {challenge.scope.empty() ? PullScope(image_.repository) : challenge.scope});
  if (!token.ok() && token.error().code == base::ErrorCode::kIo) return token.error();
  if (!token.ok()) return response;
  client_.authorizations.Put(key, token->header, token->life(), token->header.size());
  return SendTo(read, to.url.ToString(), token->header);
}

base::Result<net::HttpResponse> Access::Send(const Read& read, const std::string& authorization) {
  constexpr int kMaxHosts = 5;
  attempt_.authorization = authorization;
  PC_ASSIGN(net::HttpResponse response, SendTo(read, Origin() + read.path, authorization));
  for (int hosts = 0; IsRedirectResponse(response); ++hosts) {
    if (hosts == kMaxHosts)
      return MalformedResponse("GET " + Origin() + read.path + ": too many redirects");
    PC_ASSIGN(const net::Endpoint to, net::ParseEndpoint(response.location));
    // GHCR has no referrers API. It redirects such requests to a rate-limited web page under "/-/",
    // so that redirect is not followed.
    if (read.kind == Read::Kind::kReferrers && to.url.path.starts_with("/-/")) break;
    PC_ASSIGN(net::HttpResponse next, SendElsewhere(read, to));
    response = std::move(next);
    // Drop the other host's challenges, so that it never gets the registry's logins.
    response.challenges.clear();
  }
  return response;
}

base::Result<Authorization> Access::Authorize(const Challenge& challenge, const Login& login,
                                              const std::vector<std::string>& others) {
  if (!login.registry_token.empty()) return Authorization{kBearer + login.registry_token};
  if (!challenge.is_bearer) return Authorization{BasicAuthorization(login)};
  std::vector<std::string> scopes = {PullScope(image_.repository)};
  // The scope in the challenge goes first, because some token services read only the first scope.
  if (!challenge.scope.empty() && challenge.scope != scopes.front())
    scopes.insert(scopes.begin(), challenge.scope);
  for (const std::string& other : others) scopes.push_back(PullScope(other));
  PC_ASSIGN(const Authorization out, RequestToken(challenge, login, scopes));
  for (const std::string& other : others)
    client_.shared_tokens.Put(SharedTokenKey(other, login), out, out.life(), out.header.size());
  return out;
}

base::Result<Authorization> Access::RequestToken(const Challenge& challenge, const Login& login,
                                                 const std::vector<std::string>& scopes) {
  const std::string basic = BasicAuthorization(login);
  const auto realm = net::ParseEndpoint(challenge.realm);
  if (!realm.ok() || (!realm->is_tls() && !allows_insecure_ &&
                      !(allows_http_ && net::IsLoopbackHost(realm->host)))) {
    return MalformedResponse("the token service of " + host_ + " has no valid HTTPS URL");
  }
  const std::string service = "service=" + go::QueryEscape(challenge.service);
  net::HttpRequest request;
  request.url = challenge.realm;
  request.max_buffered = kMaxTokenResponse;
  net::HttpResponse response;
  if (!login.identity_token.empty()) {
    request.method = "POST";
    request.body = "scope=" + go::QueryEscape(base::Join(scopes, " ")) + "&" + service +
                   "&client_id=portcullis&grant_type=refresh_token&refresh_token=" +
                   go::QueryEscape(login.identity_token);
    PC_ASSIGN(response, client_.http.SendWithRetries(request, guard_, budget_));
  }
  // A token service without OAuth answers the POST with 404.
  if (login.identity_token.empty() || response.status == 404) {
    request.method = "GET";
    request.body.clear();
    request.url += request.url.contains('?') ? "&" : "?";
    for (const std::string& scope : scopes) request.url += "scope=" + go::QueryEscape(scope) + "&";
    request.url += service;
    if (!basic.empty()) request.headers = {basic};
    PC_ASSIGN(response, client_.http.SendWithRetries(request, guard_, budget_));
  }
  if (response.status == kTooManyRequests) attempt_.is_throttled = true;
  if (response.status != 200) {
    base::Error error = StatusError(request.method + " " + realm->Shown(), response);
    // A 404 from the token service must not be mistaken for a missing tag.
    if (error.code == base::ErrorCode::kNotFound) error.code = base::ErrorCode::kForbidden;
    return error;
  }
  base::Arena arena;
  const doc::Value answer = json::Parse(response.body, arena, {.max_depth = 200}).value_or({});
  std::string token(answer.StringAt("token"));
  if (token.empty()) token = answer.StringAt("access_token");
  if (token.empty()) return MalformedResponse(realm->Shown() + " returned no token");
  Authorization out{kBearer + token};
  if (const doc::Value* life = answer.Find("expires_in"); life != nullptr && life->is_int()) {
    out.expires = std::chrono::steady_clock::now() +
                  std::chrono::seconds(std::clamp<std::int64_t>(life->as_int(), 60, 3600) - 10);
  }
  return out;
}

std::string Access::SharedTokenKey(const std::string& repository, const Login& login) const {
  return Origin() + "/" + repository + " " + login.Fingerprint();
}

void Access::Remember(Challenge challenge) {
  // The scope is specific to one repository. The rest of the challenge is cached for the whole
  // host.
  challenge.scope.clear();
  client_.challenges.Put(Origin(), challenge, kRegistryCacheTtl,
                         challenge.realm.size() + challenge.service.size());
}

void Access::Remember(const Challenge& challenge, const Authorization& authorization) {
  Remember(challenge);
  client_.authorizations.Put(CacheKey(), authorization.header, authorization.life(),
                             authorization.header.size());
}

std::optional<Authorization> Access::SharedToken(const Challenge& challenge, const Login& login) {
  if (!challenge.is_bearer || !login.registry_token.empty() || !login.identity_token.empty() ||
      !client_.expected.Has(image_.host))
    return std::nullopt;
  if (auto known = client_.shared_tokens.Find(SharedTokenKey(image_.repository, login)))
    return known;
  const std::vector<std::string> others = client_.expected.TakeOthers(image_);
  if (others.empty()) return std::nullopt;
  if (auto granted = Authorize(challenge, login, others); granted.ok()) return *granted;
  client_.expected.Forget(image_.host);
  return std::nullopt;
}

base::Result<net::HttpResponse> Access::SendAs(const Read& read, const Login& login) {
  for (bool may_repeat = true;; may_repeat = false) {
    auto authorization = Authorize(*challenge_, login);
    if (!authorization.ok()) {
      client_.challenges.Erase(Origin());  // The cached challenge may be outdated.
      attempt_.token_error = authorization.error();
      return authorization.TakeError();
    }
    PC_ASSIGN(net::HttpResponse response, Send(read, authorization->header));
    if (!IsDenied(response)) {
      Remember(*challenge_, *authorization);
      return response;
    }
    client_.challenges.Erase(Origin());
    // Try once more if the registry now asks for another scope or realm. Behind a proxy that adds a
    // path prefix, the scope differs from the image's repository.
    const Challenge next = ParseChallenge(response.challenges);
    const bool has_new_scope = !next.scope.empty() && next.scope != challenge_->scope &&
                               next.scope != PullScope(image_.repository);
    const bool has_new_realm = next.is_bearer && next.realm != challenge_->realm;
    if (!may_repeat || !(has_new_scope || has_new_realm)) return response;
    challenge_ = next;
  }
}

base::Result<net::HttpResponse> Access::SendToRoot(const std::string& authorization) {
  return SendTo({"/v2/", kMaxManifest}, Origin() + "/v2/", authorization);
}

base::Result<net::HttpResponse> Access::SendWithLogin(const Read& read) {
  const std::optional<std::string> known = client_.authorizations.Find(CacheKey());
  if (!challenge_) challenge_ = client_.challenges.Find(Origin());
  if (known) UseLogin();
  if (known || !challenge_) {
    PC_ASSIGN(net::HttpResponse response, Send(read, known.value_or("")));
    // Some registries ask for a login only at /v2/, and answer anonymous requests for a repository
    // with 404.
    if (response.status == 404 && !known && !client_.open_hosts.Find(Origin())) {
      auto root = SendToRoot("");
      if (root.ok() && IsDenied(*root) && !root->challenges.empty()) {
        response = std::move(*root);
      } else {
        client_.open_hosts.Put(Origin(), true, kRegistryCacheTtl);
      }
    }
    if (!IsDenied(response)) return response;
    if (!challenge_ || !response.challenges.empty())
      challenge_ = ParseChallenge(response.challenges);
  }
  const Login& login = UseLogin();
  if (const base::Result<void> fetched = logins_.Fetch(); !fetched.ok()) {
    attempt_.lacks_login = true;
    return attempt_.token_error.emplace(base::ErrorCode::kIo, fetched.error().message);
  }
  // A token that is shared between repositories may have fewer scopes than were requested. So if it
  // is refused, SendAs tries again with a token for this repository alone.
  if (const std::optional<Authorization> shared = SharedToken(*challenge_, login)) {
    PC_ASSIGN(net::HttpResponse response, Send(read, shared->header));
    if (response.status == 200) Remember(*challenge_, *shared);
    if (!IsDefinite(response.status)) return response;
    if (response.status != 404) client_.expected.Forget(image_.host);
  }
  return SendAs(read, login);
}

base::Result<net::HttpResponse> Access::Get(const Read& read) {
  if (attempt_.token_error) return *attempt_.token_error;
  PC_TRY(FindScheme());
  PC_ASSIGN(net::HttpResponse response, SendWithLogin(read));
  if (response.status == kTooManyRequests) attempt_.is_throttled = true;
  // A list of referrers does not prove access, because a hidden repository may return an empty
  // list.
  if (response.status == 200 && read.kind != Read::Kind::kReferrers) NoteRead();
  return response;
}

}  // namespace portcullis::registry
