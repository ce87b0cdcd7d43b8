#include "registry/trusted_roots.h"

#include <sys/stat.h>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <utility>

#include "base/platform.h"
#include "base/small_file.h"
#include "go/encoding.h"
#include "signature/tuf.h"

namespace portcullis::registry {
namespace {

constexpr std::int64_t kTufRefreshSeconds = 3600;
constexpr std::int64_t kTufRetrySeconds = 60;
constexpr std::size_t kTrustedRootBytes = std::size_t{64} << 10;  // an estimate
constexpr std::chrono::years kUntilEvicted(10);

}  // namespace

struct TrustedRoots::Mirror {
  std::string url;
  net::Guard guard;
  signature::TufState state;
  Root root;
  std::int64_t expires = 0;
  std::int64_t refresh_at = 0;
  bool is_updating = false;
  std::string problem;  // of the last update
  std::condition_variable updated;
};

base::Result<TrustedRoots::Root> TrustedRoots::Find(const doc::Value& cosign,
                                                    net::TaskBudget& budget) {
  const doc::Value given = ObjectField(cosign, "trustedRoot");
  // An expression that yields nothing must not fall back to the public root.
  if (given.size() != 0) return FromText(std::string(given.StringAt("value")));
  const doc::Value tuf = ObjectField(cosign, "tuf");
  if (tuf.size() == 0 && !options_.trusted_root.empty()) return FromFile(options_.trusted_root);
  return FromTuf(tuf, budget);
}

base::Result<TrustedRoots::Root> TrustedRoots::FromFile(const std::string& path) {
  PC_ASSIGN(const std::string text, base::ReadSmallFile(path));
  return FromText(text);
}

std::string TrustedRoots::FileVersion() const {
  struct stat file = {};
  if (options_.trusted_root.empty() || ::stat(options_.trusted_root.c_str(), &file) != 0) return {};
  const timespec changed = base::StatusChangeTime(file);
  return std::to_string(file.st_ino) + " " + std::to_string(file.st_size) + " " +
         std::to_string(changed.tv_sec) + " " + std::to_string(changed.tv_nsec);
}

base::Result<TrustedRoots::Root> TrustedRoots::FromText(const std::string& text) {
  if (const auto known = parsed_.Find(text)) return *known;
  PC_ASSIGN(Root root, signature::ParseTrustedRoot(text));
  parsed_.Put(text, root, kUntilEvicted, kTrustedRootBytes);
  return root;
}

base::Result<std::string> TrustedRoots::InitialTufRoot(const doc::Value& given) const {
  if (const std::string_view data = given.StringAt("data"); !data.empty())
    return go::Base64Decode(data);
  std::string path(given.StringAt("path"));
  if (path.empty()) path = options_.tuf_root;
  if (path.empty()) return std::string(signature::SigstoreTufRoot());
  return base::ReadSmallFile(path);
}

base::Result<TrustedRoots::Root> TrustedRoots::FromTuf(const doc::Value& tuf,
                                                       net::TaskBudget& budget) {
  std::string url(tuf.StringAt("mirror"));
  if (url.empty()) url = options_.tuf_mirror;
  if (url.empty()) url = signature::kSigstoreMirror;
  PC_ASSIGN(const net::Endpoint endpoint, net::ParseEndpoint(url));
  PC_ASSIGN(const std::string initial, InitialTufRoot(ObjectField(tuf, "root")));
  const std::string key = DigestOf(initial) + url;

  std::unique_lock lock(mutex_);
  std::shared_ptr<Mirror> mirror = mirrors_.Find(key).value_or(nullptr);
  if (mirror == nullptr) {
    mirror = std::make_shared<Mirror>();
    mirror->url = url;
    mirror->guard = client_.GuardFor(endpoint.host);
    mirror->state.root = initial;
    mirrors_.Put(key, mirror, kUntilEvicted, kTrustedRootBytes + initial.size());
  }
  const std::int64_t now = UnixTime();
  if (now >= mirror->expires) {
    lock.unlock();
    return Update(*mirror, budget);
  }
  if (now >= mirror->refresh_at) {
    mirror->refresh_at = now + kTufRetrySeconds;
    const auto refresh = [this, mirror](net::TaskBudget& own) -> net::TaskResult {
      PC_TRY(Update(*mirror, own));
      return std::string();
    };
    // If it fails, the current root stays in use until its metadata expires.
    pool_.Submit({{}, endpoint.host, refresh},
                 net::Deadline::clock::now() + std::chrono::seconds(30),
                 [](const net::TaskResult&) {});
  }
  return mirror->root;
}

base::Result<TrustedRoots::Root> TrustedRoots::Update(Mirror& mirror, net::TaskBudget& budget) {
  std::unique_lock lock(mutex_);
  if (std::exchange(mirror.is_updating, true)) {
    mirror.updated.wait_until(lock, budget.deadline.load(), [&] { return !mirror.is_updating; });
  } else {
    mirror.problem = "it did not respond in time";
    lock.unlock();
    auto target = signature::FetchTufTarget(mirror.url, mirror.state, signature::kTrustedRootTarget,
                                            UnixTime(), client_.Fetcher(mirror.guard, budget));
    const base::Result<Root> root = !target.ok()  ? target.error()
                                    : target->pem ? signature::TrustedRootFromPem(*target->pem)
                                                  : FromText(target->content);
    lock.lock();
    if (root.ok()) {
      mirror.root = *root;
      mirror.state = std::move(target->state);
      mirror.expires = target->expires;
      mirror.refresh_at = UnixTime() + kTufRefreshSeconds;
    } else {
      mirror.problem = root.error().message;
    }
    mirror.is_updating = false;
    mirror.updated.notify_all();
  }
  if (UnixTime() < mirror.expires) return mirror.root;
  return base::Error(base::ErrorCode::kIo,
                     "no trusted root from the TUF mirror: " + mirror.problem +
                         " (see --trusted-root and --tuf-mirror)");
}

}  // namespace portcullis::registry
