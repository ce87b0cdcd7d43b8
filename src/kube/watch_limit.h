#ifndef PORTCULLIS_KUBE_WATCH_LIMIT_H_
#define PORTCULLIS_KUBE_WATCH_LIMIT_H_

// Limits the number of connections of a group of reflectors. Each watch holds a connection with its
// TLS buffers, so watching thousands of resources would exceed the memory limit.
//
// The number of lists that run at a time is limited, so that a burst of them cannot delay the
// renewal of a Lease. After its list, a reflector claims a watch. A reflector that gets no watch is
// polled: it lists its objects again whenever its turn comes. Its user sees the same changes as
// after a broken watch, only later. Use this class only on the event loop's thread.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "net/event_loop.h"

namespace portcullis::kube {

class WatchLimit {
 public:
  // The interface through which the limit controls a reflector.
  class Member {
   public:
    // Returns the member's priority. A member may take over the watch of a member with a lower
    // rank.
    virtual int rank() const = 0;
    // Returns the member's API group and version. Members of one group share an API server, and may
    // all hang together.
    virtual std::string api_group() const = 0;
    // Called when the member has lost its watch. The member must then call Poll().
    virtual void YieldWatch() = 0;
    // Called when it is the member's turn to list. Afterwards the member must call Claim(), Poll()
    // or Remove().
    virtual void StartList() = 0;

   protected:
    ~Member() = default;
  };

  static constexpr std::size_t kListsAtOnce = 32;
  static constexpr std::size_t kListsOfGroup = 4;
  // The minimum time between two polls.
  static constexpr std::uint64_t kPollSpacingMilliseconds = 50;

  // `watches` is the maximum number of watches, and is capped at a quarter of the limit of open
  // files. Each polled member lists once every `period` milliseconds, or as often as
  // kPollSpacingMilliseconds allows. The limit must outlive its members.
  WatchLimit(uv_loop_t* loop, std::size_t watches, std::uint64_t period);

  std::size_t watches() const { return watches_; }
  std::size_t polled() const { return polled_.size(); }

  // Returns true if the member may watch. Otherwise the member must call Poll().
  bool Claim(Member& member);
  // Releases the member's watch and schedules a list, either in the next polling round or, if
  // `is_due`, as soon as possible.
  void Poll(Member& member, bool is_due);
  // Releases the member's watch, and cancels any list that it is running or waiting for.
  void Remove(Member& member);

 private:
  void Dequeue(Member& member);
  void MakeDue(Member& member);
  void Tick();
  void StartLists();
  std::uint64_t Spacing() const;

  const std::size_t watches_;
  const std::uint64_t period_;
  // Each member is in at most one of the next four containers.
  std::vector<Member*> watching_;
  std::deque<Member*> waiting_;
  std::map<std::string, std::deque<Member*>> due_;  // by API group
  std::map<Member*, std::string> listing_;          // with its API group
  std::set<Member*> polled_;                        // the members that were refused a watch
  std::string last_group_;  // The API group whose list started last. The groups take turns.
  net::Timer tick_;
  net::Timer start_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_WATCH_LIMIT_H_
