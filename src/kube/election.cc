#include "kube/election.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "doc/path.h"
#include "functions/random_text.h"
#include "json/json.h"
#include "kube/reflector.h"

namespace portcullis::kube {
namespace {

constexpr std::uint64_t kBeat = 2'000;
constexpr std::uint64_t kLeaseSilence = 5'000;
// Whoever could not renew the Lease for so long stops writing, well before others may take it.
constexpr std::uint64_t kPatience = 10'000;

std::string NewIdentity() {
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  return std::string(host) + "_" + std::to_string(functions::RandomSource()());
}

// Returns the time to write into the Lease. Only people and commands read it, and no replica does.
std::int64_t MicrosNow(ApiClient& client) {
  return client.clock().Now().time_since_epoch().count();
}

}  // namespace

Election::Election(ApiClient& client, telemetry::Complaints& complaints, const std::string& ns,
                   const std::string& name, std::function<void()> beat)
    : client_(client),
      complaints_(complaints),
      folder_("/apis/coordination.k8s.io/v1/namespaces/" + ns + "/leases"),
      path_(folder_ + "/" + name),
      beat_(std::move(beat)),
      lease_(ns, name, NewIdentity()),
      timer_(client.loop(), [this] { Hurry(); }) {
  Hurry();
}

bool Election::leads() const {
  return lease_.is_mine() && !releasing_ && Now() - renewed_ < kPatience;
}

bool Election::is_decided() const { return leads() || lease_.IsKept(Now()) || refused_; }

void Election::Hurry() {
  if (releasing_) return;
  again_ = calling_;
  if (calling_) return;
  calling_ = true;
  retried_ = false;
  timer_.Stop();
  // Whoever leads need not look: if somebody else has written, the API server says so.
  if (lease_.is_mine()) {
    Write();
  } else {
    Read();
  }
}

void Election::Share(std::string_view annotation, Update update) {
  shared_[std::string(annotation)] = std::move(update);
}

std::string Election::Annotated(const std::string& lease) const {
  if (shared_.empty()) return lease;
  base::Arena arena;
  doc::Value found = *json::Parse(lease, arena);
  const doc::Value* annotations = doc::LookupKeys(found, {"metadata", "annotations"});
  bool has_changed = false;
  for (const auto& [name, update] : shared_) {
    const std::string_view value = annotations == nullptr ? "" : annotations->StringAt(name);
    const std::string wanted = update(value);
    if (wanted == value) continue;
    found = WithAnnotation(found, name, arena.CopyString(wanted), arena);
    has_changed = true;
  }
  return has_changed ? json::ToString(found) : lease;
}

void Election::See(const doc::Value& lease) {
  const std::string_view version = MetadataField(lease, "resourceVersion");
  // etcd has been restored, even if no watch has noticed.
  if (IsOlder(version, version_)) client_.watches().Distrust();
  version_ = version;
  lease_.See(lease, Now());
}

void Election::Read() {
  const ApiRequest request{.target = path_, .silence = kLeaseSilence, .sets_clock = true};
  client_.Send(request, [this](const ApiAnswer& answer) {
    if (answer.is_absent()) {
      is_gone_ = is_gone_ || lease_.exists();
      lease_.SeeNone();
    } else if (answer.ok()) {
      is_gone_ = false;
      See(answer.object);
    }
    const bool is_known = answer.ok() || answer.is_absent();
    if (!is_known || is_gone_ || releasing_) return Rest(answer);
    if (lease_.IsFree(Now())) return Write();
    const std::string annotated = Annotated(lease_.text());
    annotated == lease_.text() ? Rest(answer) : Put(annotated);
  });
}

void Election::Write() { Put(Annotated(lease_.Claimed(MicrosNow(client_)))); }

void Election::Put(const std::string& lease) {
  const bool is_new = !lease_.exists();
  const std::uint64_t begin = Now();
  client_.Send({.target = is_new ? folder_ : path_,
                .method = is_new ? "POST" : "PUT",
                .body = lease,
                .silence = kLeaseSilence,
                .sets_clock = true},
               [this, begin](const ApiAnswer& answer) {
                 const bool is_other = answer.is_conflict() || answer.is_absent();
                 if (answer.ok()) {
                   See(answer.object);
                   if (lease_.is_mine()) renewed_ = begin;
                 } else if (is_other && !std::exchange(retried_, true)) {
                   Read();
                   return;
                 }
                 Rest(answer);
               });
}

void Election::Rest(const ApiAnswer& answer) {
  calling_ = false;
  refused_ = !lease_.exists() && answer.is_refused();
  if (is_gone_) {
    complaints_.Tell(path_, "it was deleted: no webhooks are registered until it is recreated");
  } else {
    complaints_.Tell(path_, answer.is_conflict() ? std::string() : answer.problem);
  }
  if (releasing_) {
    GiveBack();
    return;
  }
  // One beat is skipped at most, so that constant changes cannot starve the controllers.
  const bool again = std::exchange(again_, false) && answer.retry_after == 0;
  skipped_beat_ = again && !skipped_beat_;
  if (skipped_beat_) {
    Hurry();
    return;
  }
  // Replicas that wait do not ask all at once.
  const std::uint64_t more = lease_.is_mine() ? 0 : functions::RandomSource()() % (kBeat / 5);
  timer_.Start(again ? 1 : std::max(kBeat + more, answer.retry_after));
  beat_();
}

void Election::Release() {
  if (std::exchange(releasing_, true)) return;
  timer_.Stop();
  retried_ = false;
  if (!calling_) GiveBack();
}

void Election::GiveBack() {
  if (!lease_.is_mine()) {
    released_ = true;
    return;
  }
  client_.Send({.target = path_,
                .method = "PUT",
                .body = lease_.GivenBack(MicrosNow(client_)),
                .silence = kLeaseSilence},
               [this](const ApiAnswer& answer) {
                 // Other replicas write annotations, above all during a rollout.
                 if (answer.is_conflict() && !std::exchange(retried_, true)) return Read();
                 released_ = true;
               });
}

}  // namespace portcullis::kube
