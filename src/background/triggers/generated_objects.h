#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_GENERATED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_GENERATED_OBJECTS_H_

// Watches generated objects and the sources of clones. Thread of the loop only.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/rule_run.h"
#include "kube/informer.h"

namespace portcullis::background {

class GeneratedObjects {
 public:
  // The rule should look at the trigger. `former` is a downstream that is deleted or has lost its
  // labels, or null.
  using Notify = std::function<void(const Owner& owner, Cause cause, const Downstream* former)>;

  // `synced` runs when is_synced() may have changed.
  GeneratedObjects(Environment& env, Notify notify, std::function<void()> synced);

  // Searches the cluster for the resources that have generated objects.
  void Search();
  bool is_synced() const;
  std::vector<ResourcePtr> resources() const;
  std::vector<Downstream> Of(const Owner& owner) const;
  // The UIDs of the triggers that have downstreams of the rule.
  std::vector<std::string> TriggersOf(const std::string& rule) const;

  // Takes note of what a rule has just generated for a trigger, or would have. The trigger is
  // notified when an object that it contests is deleted.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  bool Contests(const Owner& owner) const { return contested_.contains(owner); }
  // The UID of another trigger for which the rule would generate the object; may be empty.
  std::string HeirOf(const Owner& owner, const ObjectRef& object) const;
  // The UIDs of the rule's confirmed downstreams.
  std::set<std::string> Confirmed(const std::string& rule) const;

  // Counts the changes of sources.
  std::uint64_t clock() const { return clock_; }
  // Notifies at each change of the source after `read_at` on that clock.
  void Depend(const Owner& owner, const ObjectRef& source, std::uint64_t read_at);
  // Forgets the dependencies for which `keep` is false, and stops watching what is unused.
  void Retain(const std::function<bool(const Owner&)>& keep);

 private:
  struct Seen {
    Owner owner;
    std::string uid;
    std::uint64_t content = 0;
    std::int64_t version = 0;
  };
  struct Downstreams {
    ResourcePtr resource;
    std::optional<kube::Informer<Seen>> informer;
  };
  using Key = kube::Informer<Seen>::Key;
  struct Sources {
    std::optional<kube::Informer<bool>> informer;
    std::map<Key, std::set<Owner>> dependents;  // an empty name or namespace stands for all
    std::deque<std::pair<std::uint64_t, Key>> recent;
    std::uint64_t known_since = 0;  // `recent` has all later changes
  };

  void Watch(const ResourcePtr& resource);
  void OnDownstream(const ObjectRef& ref, const Seen* before, const Seen* after);
  void OnSource(Sources& sources, const ObjectRef& ref);
  void NotifyOfSource(const Owner& owner, const ObjectRef& source) const;
  const Seen* Find(const ObjectRef& ref) const;
  // Returns the keys of the objects that it has contested.
  std::set<std::string> Withdraw(const Owner& owner);

  Environment& env_;
  const Notify notify_;
  const std::function<void()> synced_;
  bool is_searching_ = false;
  bool has_searched_ = false;
  std::map<std::string, Downstreams> downstreams_;  // by ApiResource::name
  std::map<Owner, std::vector<Downstream>> by_owner_;
  std::map<std::string, std::set<Owner>> contenders_;  // by ObjectRef::Key
  std::map<Owner, std::set<std::string>> contested_;   // its inverse
  std::map<std::string, Sources> sources_;
  std::uint64_t clock_ = 0;
  net::Timer retry_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_GENERATED_OBJECTS_H_
