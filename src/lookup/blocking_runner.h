#ifndef PORTCULLIS_LOOKUP_BLOCKING_RUNNER_H_
#define PORTCULLIS_LOOKUP_BLOCKING_RUNNER_H_

// Runs registry and service tasks for a CLI command, which blocks until each one finishes. Results
// are kept for the whole run, so a tag resolves to the same digest in all resources.

#include <memory>
#include <string>
#include <vector>

#include "lookup/task_runner.h"
#include "registry/options.h"

namespace portcullis::lookup {

// Creates the registry and HTTP service for a command's flags. Returns null if the flags allow no
// network access.
base::Result<std::shared_ptr<registry::Service>> NewCommandService(
    const registry::Options& options);

class BlockingRunner final : public TaskRunner {
 public:
  explicit BlockingRunner(std::shared_ptr<registry::Service> service);
  // Returns a runner for another thread. Both runners share their results.
  std::unique_ptr<BlockingRunner> Fork() const;

  // Tells the service about the images of a resource that will be evaluated later.
  void Expect(const doc::Value& resource) const;
  // Calls `evaluate` with lookups that do not block, so that the tasks it needs run in parallel.
  // The caller must discard the result of `evaluate`. Since this costs extra evaluations, nothing
  // is done unless `resource` names several images.
  void Prefetch(const doc::Value& resource, absl::FunctionRef<void()> evaluate);

  registry::Service* service() const override { return service_.get(); }
  base::Arena& arena() const override { return arena_; }
  bool is_waiting() const override { return is_prefetching_; }
  std::optional<TaskAnswer> FindTask(const std::string& key) override;
  TaskAnswer StartTask(const std::string& key, net::Task task) override;

 private:
  struct Results;

  std::shared_ptr<registry::Service> service_;
  std::shared_ptr<Results> results_;
  mutable base::Arena arena_;
  bool is_prefetching_ = false;
  std::vector<std::string> pending_;  // the keys of tasks that Prefetch() has to wait for
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_BLOCKING_RUNNER_H_
