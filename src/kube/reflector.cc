// Lists and watches one API collection to keep an informer's cache up to date, like client-go's
// reflector. One watch of each client, the "heartbeat", has a short timeout, so that a hanging API
// server is noticed.

#include "kube/reflector.h"

#include <algorithm>
#include <utility>

#include "base/shrink.h"
#include "doc/accessors.h"
#include "doc/metadata.h"
#include "doc/path.h"
#include "go/url.h"
#include "json/json.h"
#include "net/backoff.h"

namespace portcullis::kube {
namespace {

constexpr std::uint64_t kWatchSeconds = 480;     // plus jitter
constexpr std::uint64_t kHeartbeatSeconds = 24;  // plus jitter
constexpr std::uint64_t kBookmarkTimeoutMilliseconds = 150'000;
constexpr std::uint64_t kSilenceTimeoutMilliseconds = 40'000;
constexpr std::uint64_t kStableWatchMilliseconds = 5'000;  // a watch this long resets the backoff
// Restoring etcd and starting an API server on it takes at least this many milliseconds, so a
// shorter gap cannot hide a restore.
constexpr std::uint64_t kShortestRestoreMilliseconds = 5'000;
constexpr int kGone = 410;

// Converts the Status object of a watch's ERROR event into a failed response.
ApiAnswer FailureOf(const doc::Value& status) {
  ApiAnswer out;
  out.status = static_cast<int>(doc::IntegerAt(status, "code", 500));
  out.problem = status.StringAt("message", "the watch sent an invalid event");
  const std::int64_t seconds = doc::IntegerAt(status, {"details", "retryAfterSeconds"});
  out.retry_after = static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, 300)) * 1000;
  return out;
}

}  // namespace

std::string_view MetadataField(const doc::Value& object, std::string_view name) {
  return doc::MetadataText(object, name);
}

doc::Value LabelsOf(const doc::Value& object) { return doc::MapAt(object, {"metadata", "labels"}); }

bool IsOlder(std::string_view a, std::string_view b) {
  const auto is_number = [](std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
  };
  return is_number(a) && is_number(b) && std::pair(a.size(), a) < std::pair(b.size(), b);
}

Reflector::Reflector(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
                     std::function<void()> changed)
    : client_(client),
      complaints_(complaints),
      target_(std::move(target)),
      changed_(std::move(changed)),
      page_size_(client.list_bytes()),
      timer_(client.loop(), [this] { Next(); }),
      silence_(client.loop(), [this] { OnSilence(); }) {
  timer_.Start(0);
}

Reflector::~Reflector() {
  client_.Cancel(call_);
  StopWatching();
  HandOverHeartbeat();
  if (target_.limit != nullptr) target_.limit->Remove(*this);
  complaints_.Forget(target_.Describe());
}

// Makes every reflector with an open watch list again, on a new connection.
void OpenWatches::Distrust() const {
  for (Reflector* reflector : all) reflector->ListSoon();
}

bool Reflector::HasPassed(std::string_view version) const { return IsOlder(version, version_); }

void Reflector::ListSoon() {
  client_.Cancel(call_);
  silence_.Stop();
  version_.clear();
  new_connection_ = true;
  timer_.Start(0);
}

void Reflector::Relist(std::uint64_t epoch) {
  if (epoch <= wanted_epoch_) return;
  wanted_epoch_ = epoch;
  new_connection_ = true;
  if (std::ranges::count(client_.watches().all, this) != 0) Next();
}

void Reflector::Move(std::string path) {
  complaints_.Forget(target_.Describe());
  target_.path = std::move(path);
  version_.clear();
  Next();
}

void Reflector::Next() {
  client_.Cancel(call_);
  timer_.Stop();
  WatchLimit* const limit = target_.limit;
  if (version_.empty() || epoch_ != wanted_epoch_) {
    StopWatching();
    return limit == nullptr ? StartList() : limit->Poll(*this, /*is_due=*/true);
  }
  if (limit != nullptr && !limit->Claim(*this)) return YieldWatch();
  is_polled_ = false;
  Watch();
}

void Reflector::StartList() {
  listing_epoch_ = wanted_epoch_;
  BeginList();
  List({});
}

// Returns the priority for getting a watch. Resources that have had objects come first, because
// polling an empty resource costs almost nothing, and rarely delays anything.
int Reflector::rank() const { return (has_had_objects_ ? 2 : 0) + (target_.is_urgent ? 1 : 0); }

std::string Reflector::api_group() const { return target_.path.substr(0, target_.path.rfind('/')); }

void Reflector::YieldWatch() {
  client_.Cancel(call_);
  timer_.Stop();
  StopWatching();
  HandOverHeartbeat();
  is_polled_ = true;
  target_.limit->Poll(*this, /*is_due=*/false);
}

std::string Reflector::Query() const {
  std::string out = target_.path + "?";
  if (!target_.label_selector.empty())
    out += "labelSelector=" + go::QueryEscape(target_.label_selector) + "&";
  if (target_.name.empty()) return out;
  return out + "fieldSelector=" + go::QueryEscape("metadata.name=" + target_.name) + "&";
}

void Reflector::List(const std::string& page) {
  const int limit = page_size_.Limit(target_.page_size);
  std::string target = Query() + "limit=" + std::to_string(limit);
  if (!page.empty()) target += "&continue=" + go::QueryEscape(page);
  call_ = client_.Send({.target = target,
                        .accept = target_.metadata_only ? kMetadataListOnly : "application/json",
                        .silence = kSilenceTimeoutMilliseconds,
                        .new_connection = std::exchange(new_connection_, false),
                        .page_bytes = page_size_.MaxBytes(limit),
                        .sets_clock = target_.sets_clock},
                       std::bind_front(&Reflector::OnPage, this, page, limit));
}

void Reflector::OnPage(const std::string& page, int limit, const ApiAnswer& answer) {
  if (answer.is_too_large && page_size_.Shrink(limit)) return List(page);
  const std::string next(MetadataField(answer.object, "continue"));
  // If the continue token has expired, go on with the one that the server offers. Starting again
  // would never end if every list takes longer than its token lasts.
  if (answer.status == kGone && !page.empty() && !next.empty() && next != page) return List(next);
  if (!answer.ok()) return Retry(answer);
  const std::string_view version = MetadataField(answer.object, "resourceVersion");
  if (version.empty()) return Retry({answer.status, "the list has no resourceVersion", {}});
  if (page.empty()) first_page_version_ = version;
  for (const doc::Value& item : doc::Items(answer.object, "items")) AddListed(item);
  const std::size_t count = doc::Items(answer.object, "items").size();
  page_size_.Learn(count, answer.bytes);
  has_had_objects_ = has_had_objects_ || count != 0;
  if (!next.empty()) return List(next);
  last_page_version_ = IsOlder(first_page_version_, version) ? version : "";
  EndList();
  version_ = first_page_version_;
  epoch_ = listing_epoch_;
  is_synced_ = true;
  SetProblem({}, 0);
  Next();
  changed_();
}

void Reflector::Watch() {
  OpenWatches& watches = client_.watches();
  if (std::ranges::count(watches.all, this) == 0) watches.all.push_back(this);
  if (watches.heartbeat == nullptr) watches.heartbeat = this;
  const std::uint64_t seconds =
      net::Jitter(watches.heartbeat == this ? kHeartbeatSeconds : kWatchSeconds);
  const std::string target =
      Query() + "watch=1&allowWatchBookmarks=true&resourceVersion=" + go::QueryEscape(version_) +
      "&timeoutSeconds=" + std::to_string(seconds);
  has_bookmarks_ = false;
  silence_.Start(kSilenceTimeoutMilliseconds);  // until the response begins
  scanned_ = 0;
  is_answered_ = false;
  watch_began_ = uv_now(client_.loop());
  watch_ends_ = watch_began_ + seconds * 1000;
  call_ = client_.Stream({.target = target,
                          .accept = target_.metadata_only ? kMetadataOnly : "application/json",
                          .silence = seconds * 1000 + kSilenceTimeoutMilliseconds,
                          .new_connection = std::exchange(new_connection_, false),
                          .is_bulk = target_.is_bulk},
                         {[this](net::HttpResponse& response) { OnEvents(response); },
                          [this](net::HttpResponse& response) { OnWatchEnd(response); }});
}

// Processes the watch events that have arrived. Each line is one event, and the last line may be
// incomplete.
void Reflector::OnEvents(net::HttpResponse& response) {
  if (response.status != 200) return;
  // If the response began late, list again. A proxy may have held the request until a new API
  // server had started, possibly on a restored etcd.
  if (!std::exchange(is_answered_, true) &&
      uv_now(client_.loop()) - watch_began_ > kShortestRestoreMilliseconds)
    return Retry({0, {}, {}});
  if (uv_now(client_.loop()) - watch_began_ >= kStableWatchMilliseconds) failures_ = 0;
  bool changed = SetProblem({}, 0);
  silence_.Stop();
  const std::string_view body = response.body;
  std::size_t at = 0;
  for (std::size_t end = body.find('\n', scanned_); end != std::string_view::npos;
       at = end + 1, end = body.find('\n', at)) {
    if (end == at) continue;
    base::Arena arena;
    const base::Result<doc::Value> event =
        json::Parse(body.substr(at, end - at), arena, {.input_outlives = true});
    const doc::Value* object = event.ok() ? doc::Member(*event, "object") : nullptr;
    if (object == nullptr || !object->is_map() || event->StringAt("type") == "ERROR") {
      Retry(FailureOf(object == nullptr ? doc::Value::EmptyMap() : *object));
      break;
    }
    version_ = MetadataField(*object, "resourceVersion");
    if (!IsOlder(version_, last_page_version_)) last_page_version_.clear();
    const std::string_view type = event->StringAt("type");
    has_bookmarks_ = has_bookmarks_ || type == "BOOKMARK";
    if (type == "BOOKMARK") continue;
    has_had_objects_ = true;
    changed = Apply(*object, type == "DELETED") || changed;
  }
  if (client_.watches().heartbeat == this) {
    silence_.Start(kSilenceTimeoutMilliseconds);
  } else if (has_bookmarks_) {
    silence_.Start(kBookmarkTimeoutMilliseconds);
  }
  response.body.erase(0, at);
  if (response.body.empty()) base::ShrinkToFit(response.body);
  scanned_ = response.body.size();
  if (changed) changed_();
}

void Reflector::OnSilence() { Retry({0, "timed out waiting for the server", {}}); }

void Reflector::StopWatching() {
  silence_.Stop();
  has_bookmarks_ = false;
  std::erase(client_.watches().all, this);
}

// Passes the heartbeat role to another reflector. That reflector lists again, because its watch may
// also have failed without notice.
void Reflector::HandOverHeartbeat() {
  OpenWatches& watches = client_.watches();
  if (watches.heartbeat != this) return;
  watches.heartbeat = watches.all.empty() ? nullptr : *watches.all.begin();
  if (watches.heartbeat != nullptr) watches.heartbeat->ListSoon();
}

void Reflector::OnWatchEnd(const net::HttpResponse& response) {
  if (response.status == 200) {
    const std::uint64_t now = uv_now(client_.loop());
    if (now - watch_began_ >= kStableWatchMilliseconds) failures_ = 0;
    const bool is_on_time = now + kShortestRestoreMilliseconds >= watch_ends_ &&
                            now <= watch_ends_ + kShortestRestoreMilliseconds;
    if (is_on_time && response.error.empty()) return Next();
    return Retry({0, response.error, {}});
  }
  base::Arena arena;
  Retry(ReadAnswer(response, arena));
}

void Reflector::Retry(const ApiAnswer& failure) {
  client_.Cancel(call_);
  StopWatching();
  // If the heartbeat has lost its connection, the other watches may have silently lost theirs too.
  if (client_.watches().heartbeat == this && failure.status == 0 && !failure.problem.empty())
    client_.watches().Distrust();
  HandOverHeartbeat();
  version_.clear();
  new_connection_ = new_connection_ || failure.status == 0;
  if (is_polled_) {
    target_.limit->Poll(*this, /*is_due=*/false);
  } else {
    if (target_.limit != nullptr) target_.limit->Remove(*this);
    timer_.Start(std::max(net::Backoff(failures_++), failure.retry_after));
  }
  // An expired resourceVersion is routine, unless it keeps happening.
  const bool is_routine = failure.status == kGone && failures_ < 3 && !is_polled_;
  if (!is_routine && SetProblem(failure.problem, failure.status)) changed_();
}

bool Reflector::SetProblem(const std::string& problem, int status) {
  problem_status_ = status;
  if (problem == problem_) return false;
  problem_ = problem;
  complaints_.Tell(target_.Describe(), problem);
  return true;
}

}  // namespace portcullis::kube
