#ifndef PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_
#define PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_

// Sends and caches the access reviews on which the status of policies depends, and queues a policy
// again when the answers may have changed. Use this class only on the event loop's thread.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "controllers/permissions.h"
#include "controllers/work_queue.h"
#include "kube/api_client.h"

namespace portcullis::controllers {

class PermissionWatch {
 public:
  struct Decision {
    bool is_known = false;  // false while the review is pending, or if it failed
    bool is_denied = false;
    std::string reason = {};
  };
  // The access reviews of one reconciliation. A round keeps its own copy of the answers, so that it
  // finishes even if the cache is cleared meanwhile.
  struct Round {
    std::map<std::string, Decision> decisions;  // by the review's request body
    std::deque<PermissionReview> pending;
    std::uint64_t retry_after = 0;  // The Retry-After of a review that failed, in milliseconds.
  };

  // `client` and `queue` must outlive this object. The keys of `queue` are the URL paths of
  // policies.
  PermissionWatch(kube::ApiClient& client, WorkQueue& queue);

  // Returns the decision for `review` from the round or the cache. If neither has it, the review is
  // added to the round's pending reviews.
  const Decision& Find(const PermissionReview& review, Round& round) const;
  // Sends the pending reviews in order until one fails, and then calls `done`.
  void Send(const std::shared_ptr<Round>& round, const std::function<void()>& done);

  // Arranges for the policy to be queued when its permissions should be checked again. That happens
  // sooner if `has_everything` is false.
  void RecheckLater(const std::string& path, bool has_everything);
  // Call this when RBAC roles have changed, or the settings for what policies may look up.
  void OnInstallationChanged();
  void Forget() { cache_.clear(); }
  // Removes failed reviews from the cache. They are cached so that many policies do not each wait
  // for the same timeout.
  void ForgetFailures();

 private:
  void Recheck(std::set<std::string>& paths);

  kube::ApiClient& client_;
  WorkQueue& queue_;
  std::map<std::string, Decision> cache_;  // by the review's request body
  std::set<std::string> dependents_;       // the paths of policies that have a requirement
  std::set<std::string> lacking_;          // those whose requirements may not be met
  net::Timer dependents_timer_;
  net::Timer lacking_timer_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_
