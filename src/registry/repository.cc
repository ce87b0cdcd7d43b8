#include "registry/repository.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "base/join.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::registry {
namespace {

constexpr std::size_t kMaxManifest = std::size_t{4} << 20;
constexpr std::size_t kMaxBlob = std::size_t{32} << 20;
constexpr std::size_t kMaxTokenResponse = std::size_t{256} << 10;
constexpr int kMaxReferrerPages = 100;
constexpr std::chrono::minutes kRemembered(5);
constexpr const char* kBearer = "Authorization: Bearer ";
constexpr const char* kAcceptManifests =
    "Accept: application/vnd.oci.image.manifest.v1+json,application/vnd.oci.image.index.v1+json,"
    "application/vnd.docker.distribution.manifest.v2+json,"
    "application/vnd.docker.distribution.manifest.list.v2+json,*/*;q=0.1";

base::Error Broken(std::string why) { return {base::ErrorCode::kIo, std::move(why)}; }

bool IsDenied(const net::HttpResponse& response) {
  return response.status == 401 || response.status == 403;
}

bool IsMoved(const net::HttpResponse& response) {
  return response.status / 100 == 3 && !response.location.empty();
}

// The specification asks for 404. Like go-containerregistry, this also accepts 400, 406 and an
// answer that is no index. A redirect is left only if it leads to GHCR's web page.
bool LacksReferrersApi(const net::HttpResponse& response) {
  if (response.status == 200) {
    base::Arena arena;
    return !response.content_type.starts_with("application/vnd.oci.image.index.v1+json") &&
           !json::Parse(response.body, arena, {.max_depth = 200}).value_or({}).is_map();
  }
  return response.status == 404 || response.status == 400 || response.status == 406 ||
         response.status == 501 || IsMoved(response);
}

// Whether the registry says that it will never answer this, whatever the status.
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

bool IsDefinite(int status) { return status / 100 == 4 && !net::IsWorthRepeating(status); }

base::Error StatusError(const std::string& request, const net::HttpResponse& response) {
  const int status = response.status;
  return {!IsDefinite(status) && !IsUnsupported(response) ? base::ErrorCode::kIo
          : status == 404                                 ? base::ErrorCode::kNotFound
                                                          : base::ErrorCode::kForbidden,
          request + ": " + DescribeFailure(status, response.body)};
}

base::Result<std::string> DigestIn(const doc::Value& descriptor) {
  const std::string_view digest = descriptor.StringAt("digest");
  if (IsDigest(digest)) return std::string(digest);
  return base::Error(base::ErrorCode::kInvalid, "a descriptor has no valid sha256 digest");
}

std::string BasicAuthorization(const Login& login) {
  if (login.username.empty() && login.password.empty()) return {};
  return "Authorization: Basic " + go::Base64Encode(login.username + ":" + login.password);
}

std::string SourcesTried(const Credentials& credentials) {
  std::string out;
  for (const std::string& source : credentials.unusable) out.append(", ").append(source);
  for (const Login& login : credentials.logins) out.append(", ").append(login.source);
  return out.substr(2);
}

bool IsDefaultPlatform(const doc::Value& descriptor) {
  const doc::Value platform = ObjectField(descriptor, "platform");
  return platform.StringAt("os", "linux") == "linux" &&
         platform.StringAt("architecture", "amd64") == "amd64";
}

}  // namespace

Repository::Repository(Client& client, ImageName image, Credentials credentials,
                       net::TaskBudget& budget)
    : client_(client),
      image_(std::move(image)),
      credentials_(std::move(credentials)),
      budget_(budget),
      host_(image_.host == kDockerHub ? "registry-1.docker.io" : image_.host),
      cache_key_(image_.Name() + " " + DigestOf(credentials_.Fingerprint())) {
  const auto endpoint = net::ParseEndpoint("https://" + host_);
  guard_ = client.GuardFor(endpoint.ok() ? endpoint->host : "");
  allows_http_ = credentials_.allow_insecure || net::IsLoopbackHost(guard_.origin);
  scheme_ = allows_http_ ? client.schemes.Find(host_).value_or("") : "https";
}

std::string Repository::PathOf(std::string_view kind, const std::string& reference) const {
  return "/v2/" + image_.repository + "/" + std::string(kind) + "/" + reference;
}

base::Error Repository::Failure(const std::string& path, const net::HttpResponse& response) const {
  return StatusError("GET " + Origin() + path.substr(0, path.find('?')), response);
}

base::Result<void> Repository::FindScheme() {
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
  client_.schemes.Put(host_, scheme_, kRemembered);
  if (const Challenge challenge = ParseChallenge(response->challenges);
      IsDenied(*response) && challenge.is_bearer)
    Remember(challenge);
  if (response->status == 200) client_.open_hosts.Put(Origin(), true, kRemembered);
  return {};
}

base::Result<net::HttpResponse> Repository::SendTo(const Read& read, std::string url,
                                                   const std::string& authorization) {
  net::HttpRequest request;
  request.headers = {kAcceptManifests};
  request.max_buffered = read.max_bytes;
  request.url = std::move(url);
  request.stays_at_origin = true;
  if (!authorization.empty()) request.headers.push_back(authorization);
  if (read.kind != Read::Kind::kHead)
    return client_.http.SendWithRetries(std::move(request), guard_, budget_);
  request.method = "HEAD";  // its retry is a GET
  return client_.http.Send(std::move(request), guard_, budget_);
}

base::Result<net::HttpResponse> Repository::SendElsewhere(const Read& read,
                                                          const net::Endpoint& to) {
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

base::Result<net::HttpResponse> Repository::Send(const Read& read,
                                                 const std::string& authorization) {
  constexpr int kMaxHosts = 5;
  PC_ASSIGN(net::HttpResponse response, SendTo(read, Origin() + read.path, authorization));
  for (int hosts = 0; IsMoved(response); ++hosts) {
    if (hosts == kMaxHosts) return Broken("GET " + Origin() + read.path + ": too many redirects");
    PC_ASSIGN(const net::Endpoint to, net::ParseEndpoint(response.location));
    // GHCR has no referrers API, and redirects to a rate-limited web page with such a path.
    if (read.kind == Read::Kind::kReferrers && to.url.path.starts_with("/-/")) break;
    PC_ASSIGN(net::HttpResponse next, SendElsewhere(read, to));
    response = std::move(next);
    response.challenges.clear();  // the registry's logins must not answer them
  }
  return response;
}

base::Result<Authorization> Repository::Authorize(const Challenge& challenge, const Login& login,
                                                  const std::vector<std::string>& others) {
  if (!login.registry_token.empty()) return Authorization{kBearer + login.registry_token};
  if (!challenge.is_bearer) return Authorization{BasicAuthorization(login)};
  std::vector<std::string> scopes = {PullScope(image_.repository)};
  // Some token services read only the first scope.
  if (!challenge.scope.empty() && challenge.scope != scopes.front())
    scopes.insert(scopes.begin(), challenge.scope);
  for (const std::string& other : others) scopes.push_back(PullScope(other));
  PC_ASSIGN(const Authorization out, RequestToken(challenge, login, scopes));
  for (const std::string& other : others)
    client_.shared_tokens.Put(SharedTokenKey(other, login), out, out.life(), out.header.size());
  return out;
}

base::Result<Authorization> Repository::RequestToken(const Challenge& challenge, const Login& login,
                                                     const std::vector<std::string>& scopes) {
  const std::string basic = BasicAuthorization(login);
  const auto realm = net::ParseEndpoint(challenge.realm);
  if (!realm.ok() || (!realm->is_tls() && !credentials_.allow_insecure &&
                      !(allows_http_ && net::IsLoopbackHost(realm->host)))) {
    return Broken("the token service of " + host_ + " has no valid HTTPS URL");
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
    request.url += request.url.find('?') == std::string::npos ? "?" : "&";
    for (const std::string& scope : scopes) request.url += "scope=" + go::QueryEscape(scope) + "&";
    request.url += service;
    if (!basic.empty()) request.headers = {basic};
    PC_ASSIGN(response, client_.http.SendWithRetries(request, guard_, budget_));
  }
  if (response.status != 200) return StatusError(request.method + " " + realm->Shown(), response);
  const doc::Value answer = Parse(response.body, "the token").value_or({});
  std::string token(answer.StringAt("token"));
  if (token.empty()) token = answer.StringAt("access_token");
  if (token.empty()) return Broken(realm->Shown() + " returned no token");
  Authorization out{kBearer + token};
  if (const doc::Value* life = answer.Find("expires_in"); life != nullptr && life->is_int()) {
    out.expires = std::chrono::steady_clock::now() +
                  std::chrono::seconds(std::clamp<std::int64_t>(life->as_int(), 60, 3600) - 10);
  }
  return out;
}

std::string Repository::SharedTokenKey(const std::string& repository, const Login& login) const {
  return Origin() + "/" + repository + " " + login.Fingerprint();
}

void Repository::Remember(Challenge challenge) {
  challenge.scope.clear();  // the host's other repositories share the rest
  client_.challenges.Put(Origin(), challenge, kRemembered,
                         challenge.realm.size() + challenge.service.size());
}

void Repository::Remember(const Challenge& challenge, const Authorization& authorization) {
  Remember(challenge);
  client_.authorizations.Put(cache_key_, authorization.header, authorization.life(),
                             authorization.header.size());
}

std::optional<Authorization> Repository::SharedToken(const Challenge& challenge,
                                                     const Login& login) {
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

base::Result<net::HttpResponse> Repository::SendAs(const Read& read, const Login& login,
                                                   Challenge challenge) {
  for (bool may_repeat = true;; may_repeat = false) {
    auto authorization = Authorize(challenge, login);
    if (!authorization.ok()) {
      client_.challenges.Erase(Origin());  // it may be outdated
      return authorization.TakeError();
    }
    PC_ASSIGN(net::HttpResponse response, Send(read, authorization->header));
    if (!IsDenied(response)) {
      Remember(challenge, *authorization);
      return response;
    }
    client_.challenges.Erase(Origin());
    // Behind a proxy that adds a path prefix, the scope is not the image's repository.
    const std::string scope = ParseChallenge(response.challenges).scope;
    if (!may_repeat || scope.empty() || scope == challenge.scope ||
        scope == PullScope(image_.repository))
      return response;
    challenge.scope = scope;
  }
}

base::Result<net::HttpResponse> Repository::Get(const Read& read) {
  if (scheme_.empty()) PC_TRY(FindScheme());
  const std::optional<std::string> known = client_.authorizations.Find(cache_key_);
  std::optional<Challenge> challenge = client_.challenges.Find(Origin());
  if (known || !challenge) {
    PC_ASSIGN(net::HttpResponse response, Send(read, known.value_or("")));
    // Some registries ask for a login only at their root, and hide repositories from strangers.
    if (response.status == 404 && !known && !client_.open_hosts.Find(Origin())) {
      auto root = SendTo({"/v2/", kMaxManifest}, Origin() + "/v2/", "");
      if (root.ok() && IsDenied(*root) && !root->challenges.empty()) {
        response = std::move(*root);
      } else {
        client_.open_hosts.Put(Origin(), true, kRemembered);
      }
    }
    if (!IsDenied(response)) return response;
    if (!challenge || !response.challenges.empty()) challenge = ParseChallenge(response.challenges);
  }
  Credentials all = credentials_;
  client_.AddAmbientLogins(image_, all, budget_);
  all.logins.push_back({"anonymous access"});
  std::string denial;
  for (const Login& login : all.logins) {
    // A token may have fewer scopes than were requested, so a refusal of it proves nothing.
    if (const std::optional<Authorization> shared = SharedToken(*challenge, login)) {
      PC_ASSIGN(net::HttpResponse response, Send(read, shared->header));
      if (response.status == 200) Remember(*challenge, *shared);
      if (!IsDefinite(response.status)) return response;
      if (response.status != 404) client_.expected.Forget(image_.host);
    }
    auto response = SendAs(read, login, *challenge);
    if (response.ok() ? !IsDenied(*response) : response.error().code == base::ErrorCode::kIo)
      return response;
    denial = response.ok() ? Failure(read.path, *response).message : response.error().message;
  }
  return base::Error(base::ErrorCode::kForbidden, denial + "; tried " + SourcesTried(all));
}

base::Result<std::string> Repository::GetContent(std::string_view kind,
                                                 const std::string& reference) {
  const std::string key = cache_key_ + std::string(kind);
  if (auto known = client_.contents.Find(key + reference)) {
    PC_TRY(budget_.Charge(known->size()));
    return std::move(*known);
  }
  const std::string path = PathOf(kind, reference);
  PC_ASSIGN(net::HttpResponse response, Get({path, kind == "blobs" ? kMaxBlob : kMaxManifest}));
  if (response.status != 200) return Failure(path, response);
  const std::string digest = DigestOf(response.body);
  if (IsDigest(reference) && digest != reference)
    return Broken("GET " + Origin() + path + ": the content has the digest " + digest);
  client_.contents.Put(key + digest, response.body, kRemembered, response.body.size());
  return std::move(response.body);
}

base::Result<doc::Value> Repository::Parse(std::string_view text, std::string_view what) {
  // Charged in advance: each value follows one of these characters.
  const auto values =
      std::ranges::count_if(text, [](char c) { return c == ',' || c == ':' || c == '['; });
  PC_TRY(budget_.Charge(text.size() + static_cast<std::size_t>(values) * sizeof(doc::Value)));
  const auto parsed = json::Parse(text, arena_, {.max_depth = 200});
  if (parsed.ok() && parsed->is_map()) return *parsed;
  return Broken(std::string(what) + " from " + image_.Name() + " is not a JSON object");
}

base::Result<Manifest> Repository::GetManifest(const std::string& reference) {
  PC_ASSIGN(const std::string text,
            GetContent("manifests", IsDigest(reference) ? reference : go::PathEscape(reference)));
  PC_ASSIGN(const doc::Value document, Parse(text, "the manifest"));
  return Manifest{document, DigestOf(text), text.size()};
}

base::Result<std::string> Repository::Resolve(const std::string& reference) {
  if (!IsDigest(reference)) {
    if (scheme_.empty()) PC_TRY(FindScheme());
    // HEAD has no body that could explain a failure, and some registries do not answer it.
    const auto head = Get({PathOf("manifests", go::PathEscape(reference)), 0, Read::Kind::kHead});
    if (head.ok() && head->status == 200 && IsDigest(head->content_digest))
      return head->content_digest;
    if (budget_.is_late() && !head.ok()) return head.error();
  }
  PC_ASSIGN(const Manifest manifest, GetManifest(reference));
  return manifest.digest;
}

base::Result<Manifest> Repository::GetChild(const doc::Value& descriptor) {
  PC_ASSIGN(const std::string digest, DigestIn(descriptor));
  return GetManifest(digest);
}

base::Result<std::string> Repository::GetBlob(const doc::Value& descriptor) {
  PC_ASSIGN(const std::string digest, DigestIn(descriptor));
  return GetContent("blobs", digest);
}

base::Result<std::vector<doc::Value>> Repository::GetReferrers(const std::string& digest) {
  std::vector<doc::Value> out;
  std::string path = PathOf("referrers", digest);
  for (int page = 0; page < kMaxReferrerPages; ++page) {
    auto response = Get({path, kMaxManifest, Read::Kind::kReferrers});
    if (page == 0 && response.ok() && LacksReferrersApi(*response)) return out;
    if (response.ok() && response->status != 200) response = Failure(path, *response);
    if (!response.ok()) return response.TakeError();
    PC_ASSIGN(const doc::Value index, Parse(response->body, "the list of referrers"));
    for (const doc::Value& descriptor : doc::Items(index, "manifests")) out.push_back(descriptor);
    const std::string link = NextLink(response->links);
    if (link.empty()) return out;
    PC_ASSIGN(const net::Endpoint current, net::ParseEndpoint(Origin() + path));
    const auto next = net::ResolveLocation(current, link);
    if (!next.ok() || next->host != current.host)
      return Broken("the list of referrers continues on another host");
    path = next->url.EscapedPath() + "?" + next->url.raw_query;
  }
  return base::Error(base::ErrorCode::kTooMany, "the list of referrers has more than " +
                                                    std::to_string(kMaxReferrerPages) + " pages");
}

base::Result<std::string> Repository::GetMetadata(std::string_view written) {
  PC_ASSIGN(const ImageName given, ParseImageName(written));
  PC_ASSIGN(Manifest manifest, GetManifest(image_.digest));
  doc::MapBuilder out;
  const auto set = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) out.Set(name, doc::MakeString(arena_, text));
  };
  set("image", written);
  set("resolvedImage",
      given.Name() + (given.tag.empty() ? "" : ":" + given.tag) + "@" + image_.digest);
  set("registry", given.host);
  set("repository", given.repository);
  set("identifier", given.reference());
  set("tag", given.tag);
  set("digest", image_.digest);
  constexpr int kMaxIndexDepth = 4;
  for (int depth = 0; depth < kMaxIndexDepth && manifest.document.Find("manifests") != nullptr;
       ++depth) {
    if (depth == 0) out.Set("imageIndex", manifest.document);
    const auto children = doc::Items(manifest.document, "manifests");
    const auto child = std::ranges::find_if(children, IsDefaultPlatform);
    if (child == children.end()) {
      return base::Error(base::ErrorCode::kNotFound,
                         "no child with platform linux/amd64 in index " + std::string(written));
    }
    PC_ASSIGN(manifest, GetChild(*child));
  }
  PC_ASSIGN(const std::string text, GetBlob(ObjectField(manifest.document, "config")));
  PC_ASSIGN(const doc::Value config, Parse(text, "the image configuration"));
  out.Set("manifest", manifest.document);
  out.Set("config", config);
  return json::ToString(out.Build(arena_));
}

}  // namespace portcullis::registry
