#ifndef PORTCULLIS_CONTROLLERS_STATUS_REQUIREMENT_WATCH_H_
#define PORTCULLIS_CONTROLLERS_STATUS_REQUIREMENT_WATCH_H_

// Tells what keeps a policy from working, for its condition RequirementsMet, and when to ask again.
// Thread of the loop only.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "controllers/requirements/gaps.h"
#include "controllers/work_queue.h"
#include "kube/api_client.h"

namespace portcullis::controllers {

class RequirementWatch {
 public:
  // `client` and `queue` are borrowed. A policy's path is queued when its answer may have changed.
  RequirementWatch(kube::ApiClient& client, WorkQueue& queue, std::function<Installed()> installed);

  // Empty if nothing is missing. Nullopt if access reviews are under way: `again` runs after them.
  std::optional<std::string> Unmet(const std::string& path, const doc::Value& policy,
                                   std::function<void()> again);
  // Roles have changed, or what policies may look up.
  void OnInstallationChanged();
  void ForgetReviews() { denied_.clear(); }

 private:
  struct Round;

  void SendNext(const std::shared_ptr<Round>& round);
  void Recheck();

  kube::ApiClient& client_;
  WorkQueue& queue_;
  const std::function<Installed()> installed_;
  net::Timer timer_;
  std::set<std::string> dependents_;    // the paths of policies that need anything
  std::map<std::string, bool> denied_;  // by the text of the review
};

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_STATUS_REQUIREMENT_WATCH_H_
