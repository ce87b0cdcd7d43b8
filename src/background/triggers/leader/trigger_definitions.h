#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_DEFINITIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_DEFINITIONS_H_

// Remembers which kinds of triggers have no CRD, because an aggregated API serves them. A trigger
// that goes with its CRD leaves most of its objects behind, and by then a CRD that was deleted
// looks like one that never existed. Use the class only on the thread of the event loop.

#include <memory>
#include <set>
#include <string>

#include "background/environment.h"

namespace portcullis::background {

class TriggerDefinitions {
 public:
  explicit TriggerDefinitions(Environment& env);

  // Call it when the resource begins to be watched, which is while it is served.
  void LookUp(const ApiResource& resource);
  // The ApiResource::name of each resource that was served without a CRD. Built-in resources are
  // left out. Jobs share the set, so it is replaced when it changes.
  const std::shared_ptr<const std::set<std::string>>& aggregated() const { return aggregated_; }

 private:
  void Read(const std::string& name, const controllers::WorkQueue::Done& done);

  std::shared_ptr<const std::set<std::string>> aggregated_ =
      std::make_shared<std::set<std::string>>();
  Jobs jobs_;
  controllers::WorkQueue queue_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_DEFINITIONS_H_
