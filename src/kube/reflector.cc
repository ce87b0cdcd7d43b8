#include "kube/reflector.h"

#include <algorithm>
#include <utility>

#include "doc/path.h"
#include "go/url.h"
#include "json/json.h"
#include "net/backoff.h"

namespace portcullis::kube {
namespace {

constexpr std::uint64_t kWatchSeconds = 480;     // plus jitter
constexpr std::uint64_t kHeartbeatSeconds = 24;  // plus jitter
constexpr std::uint64_t kBookmarksMissedAfter = 150'000;
constexpr std::uint64_t kDeadAfter = 40'000;
constexpr std::uint64_t kStableWatch = 5'000;  // a watch this long resets the backoff
constexpr int kGone = 410;

std::int64_t IntegerOr(const doc::Value* value, std::int64_t otherwise) {
  return value != nullptr && value->is_int() ? value->as_int() : otherwise;
}

// The failure in the Status of an ERROR event.
ApiAnswer FailureOf(const doc::Value& status) {
  ApiAnswer out;
  out.status = static_cast<int>(IntegerOr(status.Find("code"), 500));
  out.problem = status.StringAt("message", "the watch sent an invalid event");
  const std::int64_t seconds =
      IntegerOr(doc::LookupKeys(status, {"details", "retryAfterSeconds"}), 0);
  out.retry_after = static_cast<std::uint64_t>(std::clamp<std::int64_t>(seconds, 0, 300)) * 1000;
  return out;
}

}  // namespace

std::string_view MetadataField(const doc::Value& object, std::string_view name) {
  const doc::Value* metadata = doc::Member(object, "metadata");
  return metadata == nullptr ? std::string_view() : metadata->StringAt(name);
}

Reflector::Reflector(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
                     std::function<void()> changed)
    : client_(client),
      complaints_(complaints),
      target_(std::move(target)),
      changed_(std::move(changed)),
      timer_(client.loop(), [this] { Next(); }),
      silence_(client.loop(), [this] { OnSilence(); }) {
  timer_.Start(0);
}

Reflector::~Reflector() {
  client_.Cancel(call_);
  StopWatching();
  complaints_.Forget(target_.Describe());
}

void Reflector::Relist(std::uint64_t epoch) {
  if (epoch <= wanted_epoch_) return;
  wanted_epoch_ = epoch;
  new_connection_ = true;
  if (client_.watches().all.contains(this)) Next();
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
  if (!version_.empty() && epoch_ == wanted_epoch_) return Watch();
  StopWatching();
  listing_epoch_ = wanted_epoch_;
  BeginList();
  List({});
}

std::string Reflector::Query() const {
  std::string out = target_.path + "?";
  if (!target_.label_selector.empty())
    out += "labelSelector=" + go::QueryEscape(target_.label_selector) + "&";
  if (target_.name.empty()) return out;
  return out + "fieldSelector=" + go::QueryEscape("metadata.name=" + target_.name) + "&";
}

void Reflector::List(const std::string& page) {
  std::string target = Query() + "limit=" + std::to_string(target_.page_size);
  if (!page.empty()) target += "&continue=" + go::QueryEscape(page);
  call_ = client_.Send({.target = target,
                        .accept = target_.metadata_only ? kMetadataListOnly : "application/json",
                        .silence = kDeadAfter,
                        .new_connection = std::exchange(new_connection_, false)},
                       [this](const ApiAnswer& answer) { OnPage(answer); });
}

void Reflector::OnPage(const ApiAnswer& answer) {
  if (!answer.ok()) return Retry(answer);
  const std::string_view version = MetadataField(answer.object, "resourceVersion");
  if (version.empty()) return Retry({answer.status, "the list has no resourceVersion", {}});
  for (const doc::Value& item : doc::Items(answer.object, "items")) AddListed(item);
  const std::string page(MetadataField(answer.object, "continue"));
  if (!page.empty()) return List(page);
  EndList();
  version_ = version;
  epoch_ = listing_epoch_;
  is_synced_ = true;
  SetProblem({}, 0);
  Next();
  changed_();
}

void Reflector::Watch() {
  OpenWatches& watches = client_.watches();
  watches.all.insert(this);
  if (watches.heartbeat == nullptr) watches.heartbeat = this;
  const std::uint64_t seconds =
      net::Jitter(watches.heartbeat == this ? kHeartbeatSeconds : kWatchSeconds);
  const std::string target =
      Query() + "watch=1&allowWatchBookmarks=true&resourceVersion=" + go::QueryEscape(version_) +
      "&timeoutSeconds=" + std::to_string(seconds);
  has_bookmarks_ = false;
  silence_.Start(kDeadAfter);  // until the response begins
  scanned_ = 0;
  watch_began_ = uv_now(client_.loop());
  call_ = client_.Stream({.target = target,
                          .accept = target_.metadata_only ? kMetadataOnly : "application/json",
                          .silence = seconds * 1000 + kDeadAfter,
                          .new_connection = std::exchange(new_connection_, false),
                          .is_bulk = target_.is_bulk},
                         {[this](net::HttpResponse& response) { OnEvents(response); },
                          [this](net::HttpResponse& response) { OnWatchEnd(response); }});
}

// One event on each line; the last line may be incomplete.
void Reflector::OnEvents(net::HttpResponse& response) {
  if (response.status != 200) return;
  if (uv_now(client_.loop()) - watch_began_ >= kStableWatch) failures_ = 0;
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
      version_.clear();
      Retry(FailureOf(object == nullptr ? doc::Value::EmptyMap() : *object));
      break;
    }
    version_ = MetadataField(*object, "resourceVersion");
    const std::string_view type = event->StringAt("type");
    has_bookmarks_ = has_bookmarks_ || type == "BOOKMARK";
    if (type != "BOOKMARK") changed = Apply(*object, type == "DELETED") || changed;
  }
  if (client_.watches().heartbeat == this) {
    silence_.Start(kDeadAfter);
  } else if (has_bookmarks_) {
    silence_.Start(kBookmarksMissedAfter);
  }
  response.body.erase(0, at);
  if (response.body.empty()) response.body.shrink_to_fit();
  scanned_ = response.body.size();
  if (changed) changed_();
}

void Reflector::OnSilence() {
  if (client_.watches().heartbeat == this) {
    for (Reflector* other : client_.watches().all) {
      other->new_connection_ = true;
      other->timer_.Start(0);
    }
  }
  Retry({0, "timed out waiting for the server", {}});
}

void Reflector::StopWatching() {
  silence_.Stop();
  has_bookmarks_ = false;
  OpenWatches& watches = client_.watches();
  watches.all.erase(this);
  if (watches.heartbeat == this) watches.heartbeat = nullptr;
  // Whichever watch starts next becomes the heartbeat.
  if (watches.heartbeat == nullptr && !watches.all.empty()) (*watches.all.begin())->timer_.Start(0);
}

void Reflector::OnWatchEnd(const net::HttpResponse& response) {
  if (response.status == 200) {
    const bool was_stable = uv_now(client_.loop()) - watch_began_ >= kStableWatch;
    if (was_stable) failures_ = 0;
    if (was_stable && response.error.empty()) return Next();
    return Retry({0, response.error, {}});
  }
  // Any other rejection may be about the resourceVersion.
  if (response.status != 0 && response.status != 429) version_.clear();
  base::Arena arena;
  Retry(ReadAnswer(response, arena));
}

void Reflector::Retry(const ApiAnswer& failure) {
  client_.Cancel(call_);
  StopWatching();
  new_connection_ = new_connection_ || failure.status == 0;
  timer_.Start(std::max(net::Backoff(failures_++), failure.retry_after));
  // An expired resourceVersion is routine, unless it keeps happening.
  const bool is_routine = failure.status == kGone && failures_ < 3;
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
