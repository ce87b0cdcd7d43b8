#ifndef PORTCULLIS_KUBE_REFLECTOR_H_
#define PORTCULLIS_KUBE_REFLECTOR_H_

// Implements the list-and-watch protocol behind Informer (informer.h).
//
// - An error never discards cached objects. Only a complete list or a watch event changes them.
// - A watch is resumed only if the server ended it at the requested time. After any other end, the
//   reflector lists again: etcd may have been restored meanwhile, and a watch from a
//   resourceVersion of the lost history would get no error.
// - If a list's continue token expires, the list goes on with the token that the server offers.
//   Its later pages are then newer than the first, so the watch starts at the first page's version.
//   If that fails, the reflector lists again.
// - After every failure, the reflector backs off with jitter, or for Retry-After if that is longer.
// - A watch lasts at least eight minutes, and TCP keep-alive detects a peer that is gone.
// - A server or proxy that hangs still answers keep-alive probes. So one watch of each client, the
//   heartbeat, has a timeout of at most 36 s. If it is silent for 40 s, all reflectors list again.
// - After its first bookmark, a watch expects one every minute, and fails if they stop.
// - If a WatchLimit has no watch left, the reflector lists periodically instead of watching.
//
// Use a reflector only on the event loop's thread.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "kube/api_client.h"
#include "kube/page_size.h"
#include "kube/watch_limit.h"
#include "net/event_loop.h"
#include "telemetry/complaints.h"

namespace portcullis::kube {

struct WatchTarget {
  std::string path;  // the URL path of a collection
  // If this is set, only the object with this name is watched, which needs RBAC permission only for
  // that name.
  std::string name = {};
  int page_size = 500;  // the most objects per page; see page_size.h
  std::string label_selector = {};
  bool is_bulk = false;  // events may arrive a moment later; see net::HttpRequest
  bool metadata_only = false;
  // Limits the number of watches, and must outlive the reflector. If it is null, the target is
  // always watched.
  WatchLimit* limit = nullptr;
  // True if users wait for the target's changes. `limit` then prefers to give it a watch.
  bool is_urgent = false;
  bool sets_clock = false;  // its lists correct the client's clock; see ApiRequest::sets_clock

  std::string Describe() const {
    return (name.empty() ? path : path + "/" + name) +
           (label_selector.empty() ? "" : " with " + label_selector);
  }
};

class Reflector : private WatchLimit::Member {
 public:
  // `client` and `complaints` must outlive the reflector. `changed` is called when the objects or
  // the reflector's state have changed. It is never called from inside a public method, and it must
  // not destroy the reflector.
  Reflector(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
            std::function<void()> changed);
  virtual ~Reflector();
  Reflector(const Reflector&) = delete;
  Reflector& operator=(const Reflector&) = delete;

  const WatchTarget& target() const { return target_; }
  // Returns true if a list has ever succeeded.
  bool is_synced() const { return is_synced_; }
  // Returns false after a list whose continue token expired, until the watch has caught up with the
  // list's last page. During that time, the cache may have a change but lack earlier ones.
  bool is_consistent() const { return last_page_version_.empty(); }
  // Returns true if the watch has advanced beyond this resourceVersion. Returns false while the
  // reflector has to list again.
  bool HasPassed(std::string_view version) const;
  // These return the error and the HTTP status of the last call, or an empty string and 0 if it
  // succeeded.
  const std::string& problem() const { return problem_; }
  int problem_status() const { return problem_status_; }

  // Lists again on a new connection. Once epoch() has reached `epoch`, the cache has everything
  // that was written before this call. The backoff after a failure is not shortened.
  void Relist(std::uint64_t epoch);
  void Relist() { Relist(wanted_epoch_ + 1); }
  std::uint64_t epoch() const { return epoch_; }
  // Switches to `path`, which serves the same objects in another API version.
  void Move(std::string path);

 protected:
  virtual void BeginList() = 0;
  virtual void AddListed(const doc::Value& object) = 0;
  virtual void EndList() = 0;
  // Applies a watch event. Returns true if it changed the cache.
  virtual bool Apply(const doc::Value& object, bool deleted) = 0;

 private:
  friend struct OpenWatches;

  int rank() const override;
  std::string api_group() const override;
  void YieldWatch() override;
  void StartList() override;

  void Next();
  void ListSoon();
  void List(const std::string& page);
  void OnPage(const std::string& page, int limit, const ApiAnswer& answer);
  void Watch();
  void OnEvents(net::HttpResponse& response);
  void OnSilence();
  void StopWatching();
  void HandOverHeartbeat();
  void OnWatchEnd(const net::HttpResponse& response);
  void Retry(const ApiAnswer& failure);
  bool SetProblem(const std::string& problem, int status);
  std::string Query() const;

  ApiClient& client_;
  telemetry::Complaints& complaints_;
  WatchTarget target_;
  const std::function<void()> changed_;
  PageSize page_size_;
  net::Timer timer_;
  net::Timer silence_;
  ApiClient::CallId call_ = 0;
  bool has_bookmarks_ = false;  // true if the current watch has had a bookmark
  bool new_connection_ = false;
  // The resourceVersion at which the next watch starts. If it is empty, a list is needed first.
  std::string version_;
  std::size_t scanned_ = 0;  // bytes of an incomplete event that were searched for a newline
  std::string first_page_version_;
  // The resourceVersion of the last list's final page while the watch is still behind it. Otherwise
  // it is empty.
  std::string last_page_version_;
  std::uint64_t watch_began_ = 0;
  std::uint64_t watch_ends_ = 0;  // when the server was asked to end the watch
  bool is_answered_ = false;      // true once the current watch's response has begun
  unsigned failures_ = 0;
  std::uint64_t wanted_epoch_ = 0;
  std::uint64_t listing_epoch_ = 0;
  std::uint64_t epoch_ = 0;
  bool is_synced_ = false;
  bool is_polled_ = false;  // true if the WatchLimit has refused this reflector a watch
  bool has_had_objects_ = false;
  std::string problem_;
  int problem_status_ = 0;
};

// Returns a string field of the object's metadata, or an empty string if it is missing.
std::string_view MetadataField(const doc::Value& object, std::string_view name);
// Returns the object's labels, or an empty map if it has none.
doc::Value LabelsOf(const doc::Value& object);
// Returns true if resourceVersion `a` is older than `b`. Returns false if either is not a number.
bool IsOlder(std::string_view a, std::string_view b);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_REFLECTOR_H_
