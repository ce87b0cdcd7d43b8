#ifndef PORTCULLIS_BACKGROUND_CLEANUP_CLEANUP_CONTROLLER_H_
#define PORTCULLIS_BACKGROUND_CLEANUP_CLEANUP_CONTROLLER_H_

// Runs cleanup policies on their cron schedules, on the leader. The time of the last run is stored
// in `status.lastExecutionTime`, so it survives a restart. After several missed runs, a policy runs
// once. Use it only on the event loop's thread.

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "background/environment.h"

namespace portcullis::background {

class CleanupController {
 public:
  explicit CleanupController(Environment& env);
  // Call this when the policies may have changed.
  void Update();
  // Call this when a pause of the controllers has ended.
  void Resume() { queue_.Resume(); }

 private:
  struct Schedule {
    std::int64_t digest = 0;
    std::int64_t last = 0;  // the last run of this process, or when it loaded a policy from a file
    // A run stops when this token is replaced, which happens when the policy or any exception
    // changes.
    std::shared_ptr<const bool> token;
    unsigned attempts = 0;  // failed attempts of the run that is due
  };

  void Reconcile(const std::string& key, const controllers::WorkQueue::Done& done);

  Environment& env_;
  std::map<std::string, Schedule> schedules_;  // by PolicyEntry::Describe
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLEANUP_CLEANUP_CONTROLLER_H_
