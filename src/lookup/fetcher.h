#ifndef PORTCULLIS_LOOKUP_FETCHER_H_
#define PORTCULLIS_LOOKUP_FETCHER_H_

// Makes the API calls and starts the tasks that admission requests wait for. After a 429, a call
// is repeated until its deadline. After another transient failure, a GET is tried twice more and a
// POST is not. A response that does not fit into the memory for lookups waits for its turn.
//
// Fetches of one list share a call, but only one that is sent after they were submitted. So each
// sees every write that had completed by then.
//
// Thread of the client's loop, except for Submit.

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

  // Charges the call and a response of this size to the budget. False: it does not fit.
  bool Reserve(std::size_t bytes) {
    return memory.Resize(2 * (sizeof(Fetch) + target.size() + body.size()) + bytes);
  }
  // The response as an object, with typed items if it is a list. It lives in `arena` and in this.
  kube::ApiAnswer Read(base::Arena& arena) const;

  std::string target;
  std::string body;  // not empty: a POST
  std::string lane;  // calls of one lane queue behind each other, and behind no others
  std::chrono::steady_clock::time_point deadline;
  // If set, `task` runs there in place of an API call. Its result is a response with the status
  // 200, 403 for a refusal, or an error.
  net::TaskPool* pool = nullptr;
  net::Task task;
  bool waits_for_memory = true;  // otherwise it fails at once if the response does not fit

  std::atomic<bool> done{false};
  net::HttpResponse response;              // immutable once `done`
  std::shared_ptr<const ParsedList> list;  // of a large list, in place of the response's body
  base::ByteBudget::Share memory;
};

class Fetcher {
 public:
  // `client` is borrowed. `finished` runs on its loop whenever a fetch is done.
  Fetcher(kube::ApiClient& client, std::function<void()> finished);
  // For tasks only.
  Fetcher(uv_loop_t* loop, std::function<void()> finished);
  ~Fetcher();
  Fetcher(const Fetcher&) = delete;
  Fetcher& operator=(const Fetcher&) = delete;

  // Any thread. The fetch is done by its deadline.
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
  // Lets the waiter join a call, or starts one. False: the lane is full.
  bool Assign(Waiter& waiter, Lane& lane);
  void Send(Call& call);
  // Charges what has arrived. False: it did not fit, and the attempt is over.
  bool Charge(Call& call, const net::HttpResponse& response);
  void WaitForMemory(Call& call, std::size_t bytes);
  bool IsReceivingMuch(const base::ByteBudget& budget) const;
  void OnResponse(Call& call, net::HttpResponse& response);
  void Deliver(Call& call, const net::HttpResponse& response,
               const std::shared_ptr<const ParsedList>& list);
  void OnDeadline(Waiter& waiter);
  // A call ends with its last waiter.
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

// Whether the response says nothing about what was asked, so that another attempt may succeed.
bool IsTransient(const net::HttpResponse& response);
// Whether the API server has turned the call away or has kept it waiting until its deadline, or
// there was no memory for the response.
bool IsOverloaded(const net::HttpResponse& response);

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_FETCHER_H_
