#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_

// Watches the objects that have the labels of a generate rule. The watches only say when to look:
// each job reads its objects again. Use the class only on the thread of the event loop.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/model/generate_records.h"
#include "kube/informer.h"

namespace portcullis::background {

// What the informer keeps of a generated object.
struct GeneratedObject {
  Owner holder;
  std::string uid;
  std::uint64_t content = 0;
  // The creationTimestamp, in Unix seconds.
  std::int64_t created = 0;
  bool is_access = false;
  bool is_terminating = false;
  // The TriggerKeyOf of a possession's trigger, and otherwise empty.
  std::string possessor = {};
  // For a clone, a hash of its rule and the UID of its source. Otherwise 0.
  std::size_t source = 0;
};

class GeneratedObjects {
 public:
  struct Callbacks {
    // `before` is null for a new object. `after` is null if it is gone, or has lost its labels.
    std::function<void(const ObjectRef&, const GeneratedObject* before,
                       const GeneratedObject* after)>
        changed;
    // Is called when is_synced() may have become true.
    std::function<void()> synced;
  };

  // It notes the possessions of triggers in `records`, which must outlive it.
  GeneratedObjects(Environment& env, GenerateRecords& records, Callbacks callbacks);

  // Finds the resources that have generated objects, and watches them.
  void Search();
  void Watch(const ResourcePtr& resource, bool has_old_objects);
  // Call it after discovery has changed.
  void FollowVersions();

  // Returns true once each watch has listed its objects, or has failed to.
  bool is_synced() const;
  // Returns true if each watch shows all its objects, apart from those that we may not list.
  bool is_complete() const;
  // Returns true if each watch shows all its objects, or its resource is not served.
  bool has_listed_all() const;
  // Works like is_complete, but only for the kinds that loaded rules can generate.
  bool KnowsKindsOfRules() const;
  // The next two take an ApiResource::name.
  //
  // Returns true if the resource's watch is listed and running.
  bool IsCurrent(const std::string& resource) const;
  // Returns why the resource cannot be listed, or "".
  std::string ProblemOf(const std::string& resource) const;

  const GeneratedObject* Find(const ObjectRef& ref) const;
  // `ref` must be a result of HeldBy.
  const GeneratedObject& At(const ObjectRef& ref) const {
    return watched_.at(ref.resource->name()).informer->entries().at({ref.ns, ref.name}).stored;
  }
  bool Contains(const std::string& uid) const { return uids_.contains(uid); }
  // Returns true if the object's rule has cloned it.
  bool IsSource(const GeneratedObject& object) const;
  // Returns the objects of this holder. An empty trigger UID stands for all triggers of the rule.
  std::vector<ObjectRef> HeldBy(const Owner& holder) const;
  bool HoldsAny(const Owner& holder) const;
  // Returns the IDs of all rules that hold an object.
  std::vector<std::string> Rules() const;

 private:
  using Informer = kube::Informer<GeneratedObject>;
  struct Watched {
    ResourcePtr resource;
    std::optional<Informer> informer;
    // False if the resource is watched only for the objects that this leader has generated.
    bool has_old_objects = false;

    bool is_complete() const;
  };

  void OnEvent(const Watched& watched, const Informer::Key& key, const GeneratedObject* before,
               const GeneratedObject* after);

  Environment& env_;
  GenerateRecords& records_;
  const Callbacks callbacks_;
  // The key is an ApiResource::name.
  std::map<std::string, Watched> watched_;
  std::map<Owner, std::vector<std::pair<const Watched*, Informer::Key>>> by_holder_;
  std::unordered_multiset<std::string> uids_;
  // How many objects have each GeneratedObject::source.
  std::unordered_map<std::size_t, std::size_t> clones_;
  bool is_searching_ = false;
  bool has_searched_ = false;
  net::Timer retry_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_GENERATED_OBJECTS_H_
