#include "registry/trusted_roots.h"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <utility>

#include "base/small_file.h"
#include "doc/accessors.h"
#include "go/encoding.h"
#include "signature/tuf.h"

namespace portcullis::registry {
namespace {

constexpr std::int64_t kTufRefreshSeconds = 3600;
constexpr std::int64_t kTufRetrySeconds = 60;
// The estimated memory that one parsed trusted root takes in a cache.
constexpr std::size_t kTrustedRootBytes = std::size_t{64} << 10;
constexpr std::chrono::years kUntilEvicted(10);

// Returns the error for an invalid field of a policy. Its code is kRefused: no retry can fix the
// policy, so the failurePolicy must not decide.
base::Error InvalidAttestorField(std::string_view field, const base::Error& error) {
  return {base::ErrorCode::kRefused, std::string(field) + ": " + error.message};
}

template <typename T>
base::Result<T> WithAttestorField(std::string_view field, base::Result<T> result) {
  if (result.ok()) return result;
  return InvalidAttestorField(field, result.error());
}

bool IsUrl(std::string_view path) {
  return path.starts_with("https://") || path.starts_with("http://");
}

}  // namespace

// What is known about one TUF mirror: its verified metadata, its trusted root, and when to refresh.
struct TrustedRoots::Mirror {
  std::string url;
  // The URL from which the initial TUF root is downloaded while `state` has no root.
  std::string root_url;
  bool is_set_by_policy = false;
  net::Guard guard;
  signature::TufState state;
  Root root;
  std::int64_t expires_unix_seconds = 0;
  std::int64_t refresh_at_unix_seconds = 0;
  bool is_updating = false;
  base::Error problem;  // why the last update failed
  std::condition_variable updated;
};

base::Result<TrustedRoots::Root> TrustedRoots::Find(const doc::Value& cosign,
                                                    net::TaskBudget& budget) {
  const doc::Value given = doc::MapAt(cosign, "trustedRoot");
  // A `trustedRoot` whose expression yields an empty value is an error. It must not fall back to
  // Sigstore's public root.
  if (given.size() != 0)
    return WithAttestorField("trustedRoot", FromText(std::string(given.StringAt("value"))));
  const doc::Value tuf = doc::MapAt(cosign, "tuf");
  if (tuf.size() == 0 && !options_.trusted_root.empty()) return FromFile(options_.trusted_root);
  return FromTuf(tuf, budget);
}

base::Result<TrustedRoots::Root> TrustedRoots::FromFile(const std::string& path) {
  PC_ASSIGN(const std::string text, base::ReadSmallFile(path));
  return FromText(text);
}

std::string TrustedRoots::FileVersion() const { return base::FileVersion(options_.trusted_root); }

base::Result<TrustedRoots::Root> TrustedRoots::FromText(const std::string& text) {
  if (const auto known = parsed_.Find(text)) return *known;
  PC_ASSIGN(Root root, signature::ParseTrustedRoot(text));
  parsed_.Put(text, root, kUntilEvicted, kTrustedRootBytes);
  return root;
}

base::Result<std::string> TrustedRoots::InitialTufRoot(const doc::Value& given) const {
  if (const std::string_view data = given.StringAt("data"); !data.empty())
    return WithAttestorField("tuf.root.data", go::Base64Decode(data));
  if (const std::string path(given.StringAt("path")); !path.empty())
    return IsUrl(path) ? std::string()
                       : WithAttestorField("tuf.root.path", base::ReadSmallFile(path));
  if (!options_.tuf_root.empty()) return base::ReadSmallFile(options_.tuf_root);
  return std::string(signature::SigstoreTufRoot());
}

base::Result<std::string> TrustedRoots::DownloadTufRoot(const std::string& url,
                                                        net::TaskBudget& budget) {
  PC_ASSIGN(const net::Endpoint endpoint, net::ParseEndpoint(url));
  // The initial TUF root is not signed by any key that is already trusted, so only TLS protects it.
  if (!endpoint.is_tls() && !options_.allow_insecure && !net::IsLoopbackHost(endpoint.host))
    return base::Error(base::ErrorCode::kInvalid, "the URL of the root must use HTTPS");
  PC_ASSIGN(signature::FetchResponse response,
            client_.Fetcher(client_.GuardFor(endpoint.host), budget)({.url = url}));
  if (response.status == 200) return std::move(response.body);
  return base::Error(
      net::IsWorthRepeating(response.status) ? base::ErrorCode::kIo : base::ErrorCode::kNotFound,
      "GET " + endpoint.Shown() + ": status " + std::to_string(response.status));
}

base::Result<TrustedRoots::Root> TrustedRoots::FromTuf(const doc::Value& tuf,
                                                       net::TaskBudget& budget) {
  std::string url(tuf.StringAt("mirror"));
  if (url.empty()) url = options_.tuf_mirror;
  if (url.empty()) url = signature::kSigstoreMirror;
  PC_ASSIGN(const net::Endpoint endpoint, WithAttestorField("tuf.mirror", net::ParseEndpoint(url)));
  const doc::Value first_root = doc::MapAt(tuf, "root");
  PC_ASSIGN(const std::string initial, InitialTufRoot(first_root));
  const std::string path(first_root.StringAt("path"));
  const bool is_set_by_policy =
      !tuf.StringAt("mirror").empty() || !first_root.StringAt("data").empty() || !path.empty();
  const std::string key = DigestOf(initial) + DigestOf(path) + (is_set_by_policy ? "+" : "-") + url;

  std::unique_lock lock(mutex_);
  std::shared_ptr<Mirror> mirror = mirrors_.Find(key).value_or(nullptr);
  if (mirror == nullptr) {
    mirror = std::make_shared<Mirror>();
    mirror->url = url;
    if (IsUrl(path)) mirror->root_url = path;
    mirror->is_set_by_policy = is_set_by_policy;
    mirror->guard = client_.GuardFor(endpoint.host);
    mirror->state.root = initial;
    mirrors_.Put(key, mirror, kUntilEvicted, kTrustedRootBytes + initial.size());
  }
  const std::int64_t now = UnixTime();
  if (now >= mirror->expires_unix_seconds) {
    lock.unlock();
    return Update(*mirror, budget);
  }
  if (now >= mirror->refresh_at_unix_seconds) {
    mirror->refresh_at_unix_seconds = now + kTufRetrySeconds;
    const auto refresh = [this, mirror](net::TaskBudget& own) -> net::TaskResult {
      PC_TRY(Update(*mirror, own));
      return std::string();
    };
    // If the background refresh fails, the current root stays in use until its metadata expires.
    pool_.Submit({{}, endpoint.host, refresh},
                 net::Deadline::clock::now() + std::chrono::seconds(30),
                 [](const net::TaskResult&) {});
  }
  return mirror->root;
}

base::Result<signature::TufTarget> TrustedRoots::Download(const Mirror& mirror,
                                                          net::TaskBudget& budget) {
  signature::TufState state = mirror.state;
  if (state.root.empty() && !mirror.root_url.empty()) {
    PC_ASSIGN(state.root, DownloadTufRoot(mirror.root_url, budget));
  }
  return signature::FetchTufTarget(mirror.url, state, signature::kTrustedRootTarget, UnixTime(),
                                   client_.Fetcher(mirror.guard, budget));
}

base::Result<TrustedRoots::Root> TrustedRoots::Update(Mirror& mirror, net::TaskBudget& budget) {
  std::unique_lock lock(mutex_);
  if (std::exchange(mirror.is_updating, true)) {
    budget.WaitFor("the TUF mirror " + mirror.guard.origin);
    mirror.updated.wait_until(lock, budget.deadline.load(), [&] { return !mirror.is_updating; });
  } else {
    mirror.problem = {base::ErrorCode::kIo, mirror.guard.origin + " did not respond in time"};
    lock.unlock();
    auto target = Download(mirror, budget);
    const base::Result<Root> root = [&]() -> base::Result<Root> {
      if (!target.ok()) return target.error();
      if (target->pem) return signature::TrustedRootFromPem(*target->pem);
      return FromText(target->content);
    }();
    lock.lock();
    if (root.ok()) {
      mirror.root = *root;
      mirror.state = std::move(target->state);
      mirror.expires_unix_seconds = target->expires_unix_seconds;
      mirror.refresh_at_unix_seconds = UnixTime() + kTufRefreshSeconds;
    } else {
      mirror.problem = root.error();
    }
    mirror.is_updating = false;
    mirror.updated.notify_all();
  }
  if (UnixTime() < mirror.expires_unix_seconds) return mirror.root;
  const base::ErrorCode code = mirror.problem.code;
  if (mirror.is_set_by_policy && code != base::ErrorCode::kIo)
    return InvalidAttestorField("tuf", mirror.problem);
  // kForbidden means that the mirror's host is not allowed. That is not an outage, so it becomes
  // kRefused.
  return base::Error(
      code == base::ErrorCode::kForbidden ? base::ErrorCode::kRefused : base::ErrorCode::kIo,
      "no trusted root from the TUF mirror: " + mirror.problem.message +
          " (see --trusted-root and --tuf-mirror)");
}

}  // namespace portcullis::registry
