#include "controllers/registration/path_keeper.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "controllers/registration/keyed_paths.h"
#include "doc/accessors.h"
#include "functions/random_text.h"
#include "json/json.h"
#include "schema/kubernetes_version.h"

namespace portcullis::controllers {
namespace {

constexpr std::uint64_t kMillisecondsBetweenReads = 1'000;
// A new secret is in the Lease for this many seconds before it is used. Each replica has read it by
// then, so a rotation delays no request.
constexpr std::int64_t kSecondsOfNotice = 10;

// Before Kubernetes 1.36, an API server keeps about 11 KB for each path that it has ever called.
std::chrono::seconds DefaultRotation() {
  return schema::TargetKubernetes() < 36 ? std::chrono::seconds(std::chrono::days(1))
                                         : std::chrono::minutes(10);
}

}  // namespace

PathKeeper::PathKeeper(Manager& manager, const std::string& ns, const std::string& name,
                       std::optional<std::chrono::seconds> rotation)
    : client_(manager.client()),
      election_(manager.election()),
      service_(ns + "/" + name),
      rotation_(rotation),
      timer_(client_.loop(), [this] { Read(); }),
      wakeup_(client_.loop(), [this] { ScheduleRead(); }) {
  for (const WebhookKind& kind : kWebhookKinds)
    objects_.push_back(std::string(kind.folder) + "/" + name);
  // The Lease comes last, because the leader records a path there before it replaces that path.
  objects_.push_back(kube::CollectionPath("coordination.k8s.io", "v1", "leases", ns) + "/" + name);
  election_.Share(KnownPaths::kAnnotation, std::bind_front(&PathKeeper::OnLease, this));
}

void PathKeeper::OnStored(std::size_t kind, const std::string& configuration) {
  base::Arena arena;
  stored_[kind] =
      CalledPaths(json::Parse(configuration, arena).value_or(doc::Value::EmptyMap()), service_);
  known_.See(stored_[kind]);
  Publish();
}

std::string PathKeeper::OnLease(std::string_view annotation) {
  const std::int64_t now = client_.clock().NowSeconds();
  known_.Merge(annotation, now);
  known_.Age(now);
  for (const std::vector<std::string>& paths : stored_) known_.See(paths);
  Publish();
  return election_.leads() || !known_.IsRecordedIn(annotation) ? known_.Annotation()
                                                               : std::string(annotation);
}

std::string PathKeeper::Secret() {
  const std::int64_t now = client_.clock().NowSeconds();
  const std::int64_t interval = rotation_.value_or(DefaultRotation()).count();
  if (std::string secret; known_.NeedsSecret(interval, now) &&
                          functions::RandomPattern::Parse("[0-9a-f]{64}")->Draw(64, secret)) {
    known_.AddSecret(secret, now);
    Publish();
    election_.Hurry();
  }
  return known_.SecretAt(now - std::min(kSecondsOfNotice, interval));
}

void PathKeeper::Publish() {
  auto copy = std::make_shared<const KnownPaths>(known_);
  const std::lock_guard lock(mutex_);
  published_.swap(copy);
}

bool PathKeeper::IsKnown(std::string_view path) const {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const KnownPaths> known = published_;
  lock.unlock();
  return known->Includes(path);
}

// ---- rounds -------------------------------------------------------------------------------------

std::uint64_t PathKeeper::AskForRound() {
  const std::lock_guard lock(mutex_);
  if (std::exchange(wanted_round_, begun_round_ + 1) <= begun_round_) wakeup_.Send();
  return wanted_round_;
}

bool PathKeeper::HasFinished(std::uint64_t round) const {
  const std::lock_guard lock(mutex_);
  return finished_round_ >= round;
}

void PathKeeper::ScheduleRead() {
  const std::lock_guard lock(mutex_);
  if (call_ == 0 && finished_round_ < wanted_round_)
    timer_.StartWithin(next_read_at_ - std::min(next_read_at_, uv_now(client_.loop())));
}

void PathKeeper::Read() {
  if (next_object_ == 0) {
    const std::lock_guard lock(mutex_);
    begun_round_ = wanted_round_;
  }
  next_read_at_ = uv_now(client_.loop()) + kMillisecondsBetweenReads;
  call_ =
      client_.Send({.target = objects_[next_object_]}, std::bind_front(&PathKeeper::OnRead, this));
}

void PathKeeper::OnRead(const kube::ApiAnswer& answer) {
  call_ = 0;
  // After an error, the same object is read again.
  next_read_at_ += answer.retry_after;
  if (!answer.ok() && !answer.is_absent()) return ScheduleRead();
  const bool is_lease = ++next_object_ == objects_.size();
  if (is_lease) {
    known_.Merge(
        doc::MapAt(answer.object, {"metadata", "annotations"}).StringAt(KnownPaths::kAnnotation),
        client_.clock().NowSeconds());
  } else {
    known_.See(CalledPaths(answer.object, service_));
  }
  Publish();
  if (is_lease) {
    next_object_ = 0;
    const std::lock_guard lock(mutex_);
    finished_round_ = begun_round_;
  }
  ScheduleRead();
}

}  // namespace portcullis::controllers
