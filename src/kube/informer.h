#ifndef PORTCULLIS_KUBE_INFORMER_H_
#define PORTCULLIS_KUBE_INFORMER_H_

// A cache of one API collection, which a Reflector keeps up to date. Use it only on the event
// loop's thread.

#include <concepts>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "kube/reflector.h"

namespace portcullis::kube {

template <typename Stored>
class Informer final : public Reflector {
 public:
  struct Entry {
    std::string version;  // metadata.resourceVersion
    Stored stored;
    std::uint32_t last_list = 0;  // the number of the last list that had the object
  };
  using Key = std::pair<std::string, std::string>;  // namespace, name
  using Entries = std::map<Key, Entry>;
  // A function that extracts the fields to cache from an object. `previous` is the cached value of
  // an earlier version, or null.
  using Transform = std::function<Stored(const doc::Value& object, const Stored* previous)>;

  Informer(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
           Transform transform, std::function<void()> changed)
      : Reflector(client, complaints, std::move(target), std::move(changed)),
        transform_(std::move(transform)) {}

  const Entries& entries() const { return entries_; }

  // An observer is called for each object that is added (`before` is null), changed or deleted
  // (`after` is null), after entries() reflects the change. During the first list, is_synced() is
  // false.
  using Observer = std::function<void(const Key& key, const Stored* before, const Stored* after)>;
  void Observe(Observer observer) { observer_ = std::move(observer); }

  // Returns the last state of the deleted object while the observer is being called for a deletion.
  // The value is null if a list, not an event, revealed the deletion.
  const doc::Value& deleted() const { return deleted_; }

  // Applies a watch event to the cache. Callers may also pass the response to a write before its
  // event arrives, and older events are then ignored.
  bool Apply(const doc::Value& object, bool deleted) override {
    const Key key = KeyOf(object);
    const auto known = entries_.find(key);
    if (known != entries_.end() &&
        IsOlder(MetadataField(object, "resourceVersion"), known->second.version))
      return false;
    std::optional<Entry> entry;
    if (!deleted) entry = EntryOf(key, object);
    const auto old = entries_.extract(key);
    if (deleted && old.empty()) return false;
    if (entry && !old.empty()) entry->last_list = old.mapped().last_list;
    const Stored* after =
        entry ? &entries_.emplace(key, std::move(*entry)).first->second.stored : nullptr;
    if (deleted) deleted_ = object;
    if (observer_) observer_(key, old.empty() ? nullptr : &old.mapped().stored, after);
    deleted_ = {};
    return true;
  }

 private:
  static Key KeyOf(const doc::Value& object) {
    return Key(MetadataField(object, "namespace"), MetadataField(object, "name"));
  }

  Entry EntryOf(const Key& key, const doc::Value& object) const {
    const auto known = entries_.find(key);
    return {std::string(MetadataField(object, "resourceVersion")),
            transform_(object, known == entries_.end() ? nullptr : &known->second.stored)};
  }

  // Compares the content as well as the resourceVersion, because after a restore of etcd the same
  // version can have different content.
  static bool IsSame(const Entry& a, const Entry& b) {
    if constexpr (std::equality_comparable<Stored>) {
      if (a.stored != b.stored) return false;
    }
    return a.version == b.version;
  }

  void BeginList() override {
    ++list_number_;
    differing_.clear();
  }

  // Only new and changed objects are set aside until the list ends, so that a list does not double
  // the memory in use.
  void AddListed(const doc::Value& object) override {
    Key key = KeyOf(object);
    if (key.second.empty()) return;
    Entry entry = EntryOf(key, object);
    if (const auto known = entries_.find(key); known != entries_.end()) {
      known->second.last_list = list_number_;
      if (IsSame(known->second, entry)) {
        // The transform may depend on more than the object, such as the version of the API.
        known->second.stored = std::move(entry.stored);
        return;
      }
    }
    differing_.insert_or_assign(std::move(key), std::move(entry));
  }

  void EndList() override {
    using Node = typename Entries::node_type;
    std::vector<Node> gone;
    for (auto next = entries_.begin(); next != entries_.end();) {
      const auto entry = next++;
      if (entry->second.last_list != list_number_ && !differing_.contains(entry->first))
        gone.push_back(entries_.extract(entry));
    }
    std::vector<std::pair<Node, typename Entries::iterator>> changes;  // before and after
    changes.reserve(differing_.size());
    while (!differing_.empty()) {
      Node after = differing_.extract(differing_.begin());
      Node before = entries_.extract(after.key());
      changes.emplace_back(std::move(before), entries_.insert(std::move(after)).position);
    }
    if (!observer_) return;
    for (const Node& before : gone) observer_(before.key(), &before.mapped().stored, nullptr);
    for (const auto& [before, after] : changes) {
      if (before.empty()) {
        observer_(after->first, nullptr, &after->second.stored);
      } else if (!IsSame(before.mapped(), after->second)) {
        observer_(after->first, &before.mapped().stored, &after->second.stored);
      }
    }
  }

  const Transform transform_;
  Observer observer_;
  doc::Value deleted_;
  Entries entries_;
  std::uint32_t list_number_ = 0;
  Entries differing_;  // the new and changed objects of the list that is under way
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_INFORMER_H_
