#ifndef PORTCULLIS_KUBE_REFLECTOR_H_
#define PORTCULLIS_KUBE_REFLECTOR_H_

// The list-and-watch protocol behind Informer (informer.h).
//
// - No error discards what is known: only a complete list or an event changes it.
// - A watch is resumed only if the server has ended it on time. Any other end is followed by a
// list:
//   etcd may have been restored meanwhile, and a watch from a version of the lost history gets no
//   error.
// - A list whose token expires goes on with the one that the server offers. Its later pages are
// then
//   newer than the first, so the watch starts at the first page's version, or fails and lists
//   again.
// - Every failure is followed by backoff with jitter, and by Retry-After if that is longer.
// - A watch lasts at least eight minutes, and TCP keep-alive notices a peer that is gone.
// - A server or proxy that hangs still answers keep-alive probes. So one watch of each client, the
//   heartbeat, asks to be ended within 36 s. If it is silent for 40 s, all reflectors list again.
// - A watch that has had a bookmark gets one every minute, and fails if they stop.
// - Beyond a WatchLimit, it lists periodically instead of watching.
//
// Thread of the loop only.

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
  std::string path;       // of a collection
  std::string name = {};  // only this object, for which RBAC on its name is enough
  int page_size = 500;    // at most; see page_size.h
  std::string label_selector = {};
  bool is_bulk = false;  // events may arrive a moment later; see net::HttpRequest
  bool metadata_only = false;
  WatchLimit* limit = nullptr;  // borrowed; null: it is always watched
  bool is_urgent = false;       // users wait for its changes, so the limit prefers it

  std::string Describe() const {
    return (name.empty() ? path : path + "/" + name) +
           (label_selector.empty() ? "" : " with " + label_selector);
  }
};

class Reflector : private WatchLimit::Member {
 public:
  // `client` and `complaints` are borrowed. `changed` runs when objects or any of the states below
  // have changed, never from a call of this class; it must not destroy the reflector.
  Reflector(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
            std::function<void()> changed);
  virtual ~Reflector();
  Reflector(const Reflector&) = delete;
  Reflector& operator=(const Reflector&) = delete;

  const WatchTarget& target() const { return target_; }
  // Whether a list has ever succeeded.
  bool is_synced() const { return is_synced_; }
  // False after a list whose token expired, until the watch has caught up with its last page. Until
  // then, a known change does not imply that all earlier ones are known.
  bool is_consistent() const { return last_page_version_.empty(); }
  // Whether the watch has got beyond this resourceVersion. False while it is to start afresh.
  bool HasPassed(std::string_view version) const;
  // Why the last call failed, and its HTTP status; empty and 0 after a success.
  const std::string& problem() const { return problem_; }
  int problem_status() const { return problem_status_; }

  // Lists again on a new connection. Once epoch() has reached `epoch`, everything written before
  // this call is known. A pause after a failure is not cut short.
  void Relist(std::uint64_t epoch);
  void Relist() { Relist(wanted_epoch_ + 1); }
  std::uint64_t epoch() const { return epoch_; }
  // Follows the same objects at the path of another API version.
  void Move(std::string path);

 protected:
  virtual void BeginList() = 0;
  virtual void AddListed(const doc::Value& object) = 0;
  virtual void EndList() = 0;
  // Returns whether that changed anything.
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
  bool has_bookmarks_ = false;  // on this watch
  bool new_connection_ = false;
  std::string version_;      // where the next watch starts; empty: list first
  std::size_t scanned_ = 0;  // bytes of an incomplete event
  std::string first_page_version_;
  std::string last_page_version_;  // empty unless it is ahead of the watch
  std::uint64_t watch_began_ = 0;
  std::uint64_t watch_ends_ = 0;  // as the server was asked to
  bool is_answered_ = false;      // this watch
  unsigned failures_ = 0;
  std::uint64_t wanted_epoch_ = 0;
  std::uint64_t listing_epoch_ = 0;
  std::uint64_t epoch_ = 0;
  bool is_synced_ = false;
  bool is_polled_ = false;  // the limit has no watch for it
  bool has_had_objects_ = false;
  std::string problem_;
  int problem_status_ = 0;
};

// A string in the metadata of an object; empty if it is missing.
std::string_view MetadataField(const doc::Value& object, std::string_view name);
// An empty map if it has none.
doc::Value LabelsOf(const doc::Value& object);
// Compares resourceVersions. Those that are not numbers have no order.
bool IsOlder(std::string_view a, std::string_view b);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_REFLECTOR_H_
