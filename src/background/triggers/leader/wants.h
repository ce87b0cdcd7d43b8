#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WANTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WANTS_H_

// What each synchronized rule has wanted for each trigger when it last ran, and who wants each
// name. It is only in memory, and a new leader builds it again. It says where to look, and never
// decides a deletion.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

class Wants {
 public:
  struct Entry {
    ObjectRef trigger;
    // The digest of the rule's version that has run.
    std::int64_t digest = 0;
    SyncResult result;

    // Returns null if the object is not wanted.
    const WantedObject* Find(const ObjectRef& ref) const;
  };

  // Each of these two returns the entry that it has replaced, which is empty if there was none.
  Entry Set(const Owner& owner, Entry entry);
  Entry Remove(const Owner& owner);

  const Entry* Find(const Owner& owner) const;
  const std::map<Owner, Entry>& all() const { return entries_; }
  // Returns the rules and triggers that want the object.
  std::vector<Owner> WantersOf(const ObjectRef& ref, std::size_t limit) const;

 private:
  std::map<Owner, Entry> entries_;
  // Each pair has a hash of an ObjectRef::Key, and a key of `entries_`.
  struct Less {
    bool operator()(const std::pair<std::size_t, const Owner*>& a,
                    const std::pair<std::size_t, const Owner*>& b) const;
  };
  std::set<std::pair<std::size_t, const Owner*>, Less> wanters_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_WANTS_H_
