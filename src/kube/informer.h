#ifndef PORTCULLIS_KUBE_INFORMER_H_
#define PORTCULLIS_KUBE_INFORMER_H_

// A cache of one API collection, kept current by a Reflector. Thread of the loop only.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "kube/reflector.h"

namespace portcullis::kube {

template <typename Stored>
class Informer final : public Reflector {
 public:
  struct Entry {
    std::string version;  // metadata.resourceVersion
    Stored stored;
  };
  using Key = std::pair<std::string, std::string>;  // namespace, name
  using Entries = std::map<Key, Entry>;
  // Keeps the fields that are needed. `previous` is what was kept of an earlier version, or null.
  using Transform = std::function<Stored(const doc::Value& object, const Stored* previous)>;

  Informer(ApiClient& client, telemetry::Complaints& complaints, WatchTarget target,
           Transform transform, std::function<void()> changed)
      : Reflector(client, complaints, std::move(target), std::move(changed)),
        transform_(std::move(transform)) {}

  const Entries& entries() const { return entries_; }

  // Tells `observer` of each object that is added (`before` is null), changed or deleted (`after`
  // is null), once entries() has the change. During the first list, is_synced() is false.
  using Observer = std::function<void(const Key& key, const Stored* before, const Stored* after)>;
  void Observe(Observer observer) { observer_ = std::move(observer); }

  // While the observer is told of a deletion: the last state of the object, or null after a list.
  const doc::Value& deleted() const { return deleted_; }

  // Also takes the response to a write, ahead of its event. Older events are then ignored.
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

  void BeginList() override { listed_.clear(); }
  void AddListed(const doc::Value& object) override {
    const Key key = KeyOf(object);
    if (!key.second.empty()) listed_.insert_or_assign(key, EntryOf(key, object));
  }
  void EndList() override {
    const Entries old = std::exchange(entries_, std::exchange(listed_, {}));
    if (!observer_) return;
    for (const auto& [key, entry] : old) {
      if (!entries_.contains(key)) observer_(key, &entry.stored, nullptr);
    }
    for (const auto& [key, entry] : entries_) {
      const auto before = old.find(key);
      if (before == old.end()) {
        observer_(key, nullptr, &entry.stored);
      } else if (before->second.version != entry.version) {
        observer_(key, &before->second.stored, &entry.stored);
      }
    }
  }

  const Transform transform_;
  Observer observer_;
  doc::Value deleted_;
  Entries entries_;
  Entries listed_;  // the pages so far
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_INFORMER_H_
