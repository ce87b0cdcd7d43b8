#ifndef PORTCULLIS_KUBE_WATCH_LIMIT_H_
#define PORTCULLIS_KUBE_WATCH_LIMIT_H_

// Bounds the connections of a group of reflectors. Each watch holds one, with its TLS buffers, so
// one watch for each of thousands of resources would exceed the memory limit.
//
// Lists take turns, so that a burst of them cannot delay the renewal of a Lease. After its list, a
// reflector claims a watch. One that gets none is polled: it lists its objects again whenever its
// turn comes. Its user sees the same changes as after a broken watch, only later. Thread of the
// loop only.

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
  // What the limit needs of a reflector.
  class Member {
   public:
    // A member takes the watch of one with a lower rank.
    virtual int rank() const = 0;
    // Members with the same value share an API server, and may all hang together.
    virtual std::string api_group() const = 0;
    // It has lost its watch, and must call Poll.
    virtual void YieldWatch() = 0;
    // Its turn has come. Afterwards it must call Claim, Poll or Remove.
    virtual void StartList() = 0;

   protected:
    ~Member() = default;
  };

  static constexpr std::size_t kListsAtOnce = 32;
  static constexpr std::size_t kListsOfGroup = 4;
  static constexpr std::uint64_t kPollSpacing = 50;  // milliseconds between two polls, at least

  // `watches` is lowered to a quarter of the limit of open files. A member is polled once in
  // `period` milliseconds, or as often as kPollSpacing allows. This must outlive its members.
  WatchLimit(uv_loop_t* loop, std::size_t watches, std::uint64_t period);

  std::size_t watches() const { return watches_; }
  std::size_t polled() const { return polled_.size(); }

  // Whether the member may watch. If not, it must call Poll.
  bool Claim(Member& member);
  // The member gives up its watch. It lists in the next round, or as soon as possible if `is_due`.
  void Poll(Member& member, bool is_due);
  // It gives up its watch, its turn or its place in the round.
  void Remove(Member& member);

 private:
  void Dequeue(Member& member);
  void MakeDue(Member& member);
  void Tick();
  void StartLists();
  std::uint64_t Spacing() const;

  const std::size_t watches_;
  const std::uint64_t period_;
  // Each member is in at most one of these four.
  std::vector<Member*> watching_;
  std::deque<Member*> waiting_;
  std::map<std::string, std::deque<Member*>> due_;  // by API group
  std::map<Member*, std::string> listing_;          // with its API group
  std::set<Member*> polled_;                        // those that have been refused a watch
  std::string last_group_;  // whose list has started last; the groups take turns
  net::Timer tick_;
  net::Timer start_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_WATCH_LIMIT_H_
