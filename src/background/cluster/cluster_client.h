#ifndef PORTCULLIS_BACKGROUND_CLUSTER_CLUSTER_CLIENT_H_
#define PORTCULLIS_BACKGROUND_CLUSTER_CLUSTER_CLIENT_H_

// Blocking calls to the API server, made by an event loop on its own thread. It shares no
// connection and no memory budget with admission.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "background/cluster/api_resources.h"
#include "background/cluster/scheduler.h"
#include "base/error.h"
#include "kube/api_client.h"
#include "kube/page_size.h"
#include "lookup/fetcher.h"
#include "lookup/session.h"
#include "provider/providers.h"

namespace portcullis::background {

// A failure that may go away by itself. It says nothing about the state of the cluster.
inline base::Error Transient(std::string text) { return {base::ErrorCode::kIo, std::move(text)}; }
inline bool IsTransient(const base::Error& error) { return error.code == base::ErrorCode::kIo; }
// Returns the error of a failed call. It is transient, or has the code kForbidden, kNotFound or
// kInvalid.
base::Error ErrorOf(std::string_view action, const kube::ApiAnswer& answer);
// Returns true if the API server says that the object does not exist. Returns false if the whole
// resource is missing.
bool IsMissing(const kube::ApiAnswer& answer);

struct ListOptions {
  std::string_view ns = {};
  std::string_view label_selector = {};
  bool metadata_only = false;
  int page_size = 100;         // the largest page; see kube/page_size.h
  std::string_view name = {};  // only the object with this name
  // How often a page is asked for again after a Retry-After.
  int retries = kube::kMaxRetries;
};

class ClusterClient final : private provider::Clock {
 public:
  // `log` is borrowed. `lookup_bytes` bounds the responses that evaluations hold, and
  // `list_bytes` the pages of lists.
  ClusterClient(kube::ApiServer server, telemetry::Log& log, std::size_t lookup_bytes,
                std::size_t list_bytes = kube::ApiClient::kDefaultListBytes);
  // For a simulation: it starts no thread, and `scheduler`, which is borrowed, runs the loop.
  ClusterClient(Scheduler& scheduler, std::unique_ptr<net::HttpTransport> transport,
                telemetry::Log& log, std::size_t lookup_bytes);
  ~ClusterClient() override;
  ClusterClient(const ClusterClient&) = delete;
  ClusterClient& operator=(const ClusterClient&) = delete;

  // Runs `task` on the event loop, in the order of the calls. Any thread may call it.
  void Post(std::function<void()> task);
  // Only the event loop's thread may use this client.
  kube::ApiClient& api() { return *api_; }
  // Returns the API server's time, which the controllers use instead of this machine's clock. It is
  // known after the first discovery. Any thread may call these two.
  kube::ServerClock::Time Now() const { return server_clock_->Now(); }
  std::int64_t NowSeconds() const { return server_clock_->NowSeconds(); }
  // Makes policies see that time too, instead of the clock with which they were loaded. Call it
  // before the first evaluation.
  void GiveTimeToPolicies() { policy_clock_ = this; }
  // Returns the clock for an Evaluator, or null if the policies keep their own.
  const provider::Clock* policy_clock() const { return policy_clock_; }
  // Null unless this is a simulation.
  Scheduler* scheduler() const { return scheduler_; }
  // Returns the settings for lookups. Configure them before the first evaluation.
  lookup::ClusterAccess& access() { return access_; }
  // Makes all blocking calls fail, now and later.
  void Interrupt();
  // Ends the thread of the loop after what has been posted. The caller may then destroy what lives
  // on it.
  void Stop();
  const std::atomic<bool>& interrupted() const { return interrupted_; }

  // The following methods block, so the event loop's thread must not call them. The returned values
  // live in `arena`.

  void RunOnLoop(const std::function<void()>& task);
  // Sends the request, and repeats it a few times after a Retry-After, unless `may_repeat` returns
  // false.
  kube::ApiAnswer Call(const kube::ApiRequest& request, base::Arena& arena,
                       const std::function<bool()>& may_repeat = {});
  // Returns null if the object does not exist.
  base::Result<doc::Value> Get(const std::string& path, base::Arena& arena,
                               std::string_view accept = "application/json");
  // Returns a response that is not an object, such as the log of a Pod.
  base::Result<std::string> GetText(const std::string& path);
  // Visits each object, page by page, until `visit` returns false.
  base::Result<void> List(const ApiResource& resource, const ListOptions& options,
                          const std::function<bool(const doc::Value& object)>& visit);
  // Returns the page at `token`, which is empty for the first page. Sets `token` to that of the
  // next page, or clears it after the last page.
  base::Result<std::vector<doc::Value>> ListPage(const ApiResource& resource,
                                                 const ListOptions& options, std::string& token,
                                                 base::Arena& arena);
  // Like Get, for callers that RBAC allows only to list.
  base::Result<doc::Value> ListOne(const ObjectRef& object, base::Arena& arena);
  // Returns the watch events of one object since a resourceVersion, as far as they arrive in a
  // second. Fails with kNotFound if the API server no longer has them.
  base::Result<std::vector<doc::Value>> History(const ObjectRef& object, std::string_view version,
                                                base::Arena& arena);
  // Waits until all lookups in `memo` are answered. Returns false if the client is interrupted.
  bool WaitFor(const lookup::Memo& memo) {
    return WaitUntil([&memo] { return memo.is_complete(); });
  }
  // Waits until `is_done` holds, and returns false if the client is interrupted. Whoever changes
  // the result of `is_done` must then call WakeWaiters.
  bool WaitUntil(const std::function<bool()>& is_done);
  void WakeWaiters();

  // Runs API discovery and updates resources(). That pointer changes only if the resources have
  // changed.
  base::Result<void> Discover();
  // Null before the first discovery. Does not block.
  std::shared_ptr<const ApiResources> resources() const;
  // Returns the resource of a kind. Runs discovery again if the kind is unknown.
  base::Result<ResourcePtr> ResourceOf(std::string_view api_version, std::string_view kind);

 private:
  std::int64_t NowNanoseconds() const override;
  void Connect(kube::ApiServer server, std::size_t list_bytes,
               std::unique_ptr<net::HttpTransport> transport);
  // Every blocking call waits here. `lock` holds `mutex_`, and `changed` is notified when `is_done`
  // may have changed.
  void Wait(std::unique_lock<std::mutex>& lock, std::condition_variable& changed,
            const std::function<bool()>& is_done, std::optional<std::uint64_t> milliseconds = {});
  net::HttpResponse Exchange(const kube::ApiRequest& request);
  // `query` has the parameters other than the limit.
  kube::ApiAnswer CallForPage(const ApiResource& resource, const ListOptions& options,
                              const std::string& query, base::Arena& arena);
  void RunPosted();

  lookup::ClusterAccess access_;
  Scheduler* const scheduler_ = nullptr;
  uv_loop_t loop_{};
  std::optional<kube::ApiClient> api_;
  kube::ServerClock* server_clock_ = nullptr;  // the clock of `api_`
  const provider::Clock* policy_clock_ = nullptr;
  std::optional<lookup::Fetcher> fetcher_;
  std::optional<net::Wakeup> wakeup_;
  std::atomic<bool> interrupted_{false};

  mutable std::mutex mutex_;
  // Is notified when a lookup or a task of RunOnLoop has finished.
  std::condition_variable progress_;
  std::set<std::condition_variable*> callers_;
  std::vector<std::function<void()>> posted_;
  std::shared_ptr<const ApiResources> resources_;
  std::map<std::pair<std::string, bool>, kube::PageSize> page_sizes_;  // by resource, metadata_only
  // Until this time, an unknown kind starts no further discovery.
  std::chrono::steady_clock::time_point discovery_is_fresh_until_;
  std::thread thread_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLUSTER_CLUSTER_CLIENT_H_
