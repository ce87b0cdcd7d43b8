#ifndef PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_
#define PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_

// Sends and caches the access reviews behind the status of policies, and queues a policy again when
// the answers may have changed. Thread of the loop only.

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
    bool is_known = false;  // false: the review is pending, or has failed
    bool is_denied = false;
    std::string reason = {};
  };
  // The reviews of one reconciliation. It keeps their answers itself, so that it ends even if the
  // cached ones are forgotten meanwhile.
  struct Round {
    std::map<std::string, Decision> decisions;  // by the text of the review
    std::deque<PermissionReview> pending;
    std::uint64_t retry_after = 0;  // milliseconds, from the response to a review that failed
  };

  // Both are borrowed. The keys of `queue` are the paths of policies.
  PermissionWatch(kube::ApiClient& client, WorkQueue& queue);

  // A review that is neither in the round nor in the cache becomes pending.
  const Decision& Find(const PermissionReview& review, Round& round) const;
  // Sends the pending reviews in order until one fails, and then calls `done`.
  void Send(const std::shared_ptr<Round>& round, const std::function<void()>& done);

  // Queues the policy when its answers are due again, which is sooner unless it `has_everything`.
  void RecheckLater(const std::string& path, bool has_everything);
  // Roles have changed, or what policies may look up.
  void OnInstallationChanged();
  void Forget() { cache_.clear(); }
  // Failures are cached too, so that many policies do not each wait for the same timeout.
  void ForgetFailures();

 private:
  void Recheck(std::set<std::string>& paths);

  kube::ApiClient& client_;
  WorkQueue& queue_;
  std::map<std::string, Decision> cache_;  // by the text of the review
  std::set<std::string> dependents_;       // the paths of policies that need anything
  std::set<std::string> lacking_;          // those of them that may lack something
  net::Timer dependents_timer_;
  net::Timer lacking_timer_;
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_PERMISSION_WATCH_H_
