#ifndef PORTCULLIS_BACKGROUND_CLEANUP_DELETION_H_
#define PORTCULLIS_BACKGROUND_CLEANUP_DELETION_H_

// Deletes objects for cleanup policies and for the TTL label. Calls block, and only one thread may
// use a Deleter.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "background/cluster/writer.h"
#include "background/evaluator.h"
#include "controllers/permissions.h"

namespace portcullis::background {

class Deleter {
 public:
  // `view` is borrowed. `account` is --cleanup-account.
  Deleter(Writer writer, const PolicyView& view, std::string account)
      : writer_(std::move(writer)), view_(view), account_(std::move(account)) {}

  struct Callbacks {
    // Is called before an object is evaluated. If it returns false, the object is skipped.
    std::function<bool(const doc::Value& object)> includes;
    std::function<void(const doc::Value& object)> deleted;
    // Receives the error because of which an object or a whole resource is kept.
    std::function<void(const base::Error& error)> failed;
  };
  // Deletes what a cleanup policy selects now.
  void RunPolicy(const PolicyEntry& policy, const Callbacks& callbacks);

  // Deletes the object if its TTL has passed.
  base::Result<void> Expire(const ResourcePtr& resource, const doc::Value& object);

  // Returns how many selected objects were kept because of a resource filter or an excluded
  // namespace.
  std::size_t exempted() const { return exempted_; }

 private:
  base::Result<bool> Consider(Evaluator& evaluator, const PolicyEntry& policy,
                              const ResourcePtr& resource, const doc::Value& object);
  // Fails unless the cleanup account has the permission that the deletion of `ref` needs.
  base::Result<void> Authorize(const ObjectRef& ref, const controllers::Permission& needed);

  Writer writer_;
  const PolicyView& view_;
  std::string account_;
  bool knows_account_ = false;
  std::size_t exempted_ = 0;
  std::map<std::pair<std::string, std::string_view>, bool> allowed_;  // by collection path and verb
};

// Returns when the object's TTL ends, or nullopt if it has no valid TTL or is already being
// deleted. For an object without a creationTimestamp, a duration counts from `now`.
std::optional<std::int64_t> ExpiryOf(const doc::Value& object, std::int64_t now);
// Returns the first time after `last` on the policy's schedule, or nullopt if there is none.
std::optional<std::int64_t> NextRun(const PolicyEntry& policy, std::int64_t last);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_CLEANUP_DELETION_H_
