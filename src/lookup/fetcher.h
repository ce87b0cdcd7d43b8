#ifndef PORTCULLIS_LOOKUP_FETCHER_H_
#define PORTCULLIS_LOOKUP_FETCHER_H_

// Makes the API calls and starts the tasks that admission requests wait for. After a 429, a call is
// repeated until its deadline. After another transient failure, a GET is tried twice more, and a
// POST is not repeated. A response that does not fit into the memory for lookups is requested again
// when there is room.
//
// Fetches of the same list share one API call, but only a call that is sent after they were
// submitted. So each fetch sees every write that had completed before it was submitted.
//
// Use the fetcher only on the thread of the client's event loop, except for Submit().

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/byte_budget.h"
#include "kube/api_client.h"
#include "net/event_loop.h"
#include "net/task_pool.h"

namespace portcullis::lookup {

struct ParsedList;

// One API call that an admission request waits for.
struct Fetch {
  explicit Fetch(base::ByteBudget& budget) : memory(budget) {}

  // Charges the call and a response of this size to the memory budget. Returns false if they do not
  // fit.
  bool Reserve(std::size_t bytes) {
    return memory.Resize(2 * (sizeof(Fetch) + target.size() + body.size()) + bytes);
  }
  // Returns the parsed response. The items of a list get their `apiVersion` and `kind`. The result
  // points into both `arena` and this Fetch.
  kube::ApiAnswer Read(base::Arena& arena) const;

  std::string target;
  std::string body;  // if this is not empty, the call is a POST
  // The name of the call's queue. A call waits only for other calls in the same lane.
  std::string lane;
  std::chrono::steady_clock::time_point deadline;
  // If `pool` is set, `task` runs in that pool instead of an API call. The task's result becomes a
  // response with status 200, status 403 for a refusal, or an error.
  net::TaskPool* pool = nullptr;
  net::Task task;
  // If false, the fetch fails at once when its response does not fit into memory.
  bool waits_for_memory = true;

  std::atomic<bool> done{false};
  net::HttpResponse response;  // immutable once `done`
  // A large list is stored here, already parsed, instead of in the response's body.
  std::shared_ptr<const ParsedList> list;
  base::ByteBudget::Share memory;
};

class Fetcher {
 public:
  // `client` must outlive the fetcher. `finished` is called on the client's event loop whenever a
  // fetch is done.
  Fetcher(kube::ApiClient& client, std::function<void()> finished);
  // Creates a fetcher that runs only tasks and makes no API calls.
  Fetcher(uv_loop_t* loop, std::function<void()> finished);
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

  // Starts the fetch, which will be done by its deadline. This may be called from any thread.
  void Submit(std::shared_ptr<Fetch> fetch);

 private:
  struct Waiter;
  struct Call;
  struct Mailbox;
  struct Lane {
    std::vector<std::unique_ptr<Call>> calls;
    std::set<std::uint64_t> queued;  // the waiters that have no call yet
  };

  void TakeSubmitted();
  void StartTask(Waiter& waiter);
  void EndTask(Waiter& waiter, net::HttpResponse response);
  void StartQueued(const std::string& name);
  // Adds the waiter to an existing call, or starts a new call. Returns false if the lane is full.
  bool Assign(Waiter& waiter, Lane& lane);
  void Send(Call& call);
  // Charges the bytes received so far to the memory budget. If they do not fit, this ends the
  // attempt and returns false.
  bool Charge(Call& call, const net::HttpResponse& response);
  void WaitForMemory(Call& call, std::size_t bytes);
  bool IsReceivingMuch(const base::ByteBudget& budget) const;
  void OnResponse(Call& call, net::HttpResponse& response);
  void Deliver(Call& call, const net::HttpResponse& response,
               const std::shared_ptr<const ParsedList>& list);
  void OnDeadline(Waiter& waiter);
  // Completes one fetch. If it was the last one waiting for its API call, the call ends too.
  void Finish(std::uint64_t id, net::HttpResponse response);
  void EndCall(const Call& call, const Fetch& fetch);

  uv_loop_t* const loop_;
  kube::ApiClient* client_ = nullptr;
  const std::function<void()> finished_;
  net::Wakeup wakeup_;
  std::uint64_t last_id_ = 0;
  std::map<std::uint64_t, std::unique_ptr<Waiter>> waiters_;
  std::map<std::string, Lane> lanes_;
  const std::shared_ptr<Mailbox> mailbox_;
};

// Returns true if the call failed for a reason that may be temporary, so that another attempt may
// succeed.
bool IsTransient(const net::HttpResponse& response);
// Returns true if the API server has throttled the call or has not answered by the deadline, or if
// there was no memory for the response.
bool IsOverloaded(const net::HttpResponse& response);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_FETCHER_H_
