#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_LOOKUP_WATCHES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_LOOKUP_WATCHES_H_

// Watches the objects that synchronized rules look up. When a registry Secret changes, for example,
// its rule runs again for each Namespace that has a clone of it. A *reader* is the rule and trigger
// that have made a lookup. Use the class only on the thread of the event loop.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "background/environment.h"
#include "background/triggers/model/rule_task.h"
#include "kube/informer.h"

namespace portcullis::background {

class LookupWatches {
 public:
  using Notify = std::function<void(const Owner& reader)>;

  // `changed` is called for each reader whose lookup may have another answer now.
  LookupWatches(Environment& env, Notify changed) : env_(env), changed_(std::move(changed)) {}

  // Counts the changes that the watches have shown.
  std::uint64_t clock() const { return clock_; }
  // `read_at` is the clock() from before the lookup. `is_required` is true for a clone's source,
  // whose watch must work. Any other lookup is polled if it cannot be watched.
  void Depend(const Owner& reader, const SourceRef& source, std::uint64_t read_at,
              bool is_required);
  // Visits the readers of the resources that cannot be watched.
  void ForEachUnwatched(const Notify& visit) const;
  // Forgets the other readers, and stops the watches that have none left.
  void Retain(const std::function<bool(const Owner&)>& keep);
  // Call it after discovery has changed.
  void FollowVersions();

 private:
  // An object's labels as JSON. They are kept only if a reader's selector needs them.
  struct Labels {
    std::unique_ptr<const std::string> json;

    bool MayMatch(const std::string& selector) const;
  };
  using Key = kube::Informer<Labels>::Key;
  struct Watched {
    ResourcePtr resource;
    std::optional<kube::Informer<Labels>> informer;
    // The readers by the namespace, name and selector of their lookup. An empty part stands for
    // any.
    std::map<std::pair<Key, std::string>, std::set<Owner>> readers;
    std::set<std::string, std::less<>> selected_namespaces;
    // The last changes, each with its clock(). They are complete from `known_since` on.
    std::deque<std::pair<std::uint64_t, Key>> recent;
    std::uint64_t known_since = 0;
  };

  void Start(Watched& watched, bool is_required);
  void OnEvent(Watched& watched, const Key& key, const Labels* before, const Labels* after);

  Environment& env_;
  const Notify changed_;
  // A lookup that cannot be watched is logged, but is no trouble of the controllers.
  telemetry::Troubles unwatched_;
  telemetry::Complaints notices_{env_.log, unwatched_,
                                 "a lookup is polled, because its watch fails",
                                 "a lookup is watched again"};
  // The key is an ApiResource::name.
  std::map<std::string, Watched> watched_;
  std::uint64_t clock_ = 0;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_LOOKUP_WATCHES_H_
