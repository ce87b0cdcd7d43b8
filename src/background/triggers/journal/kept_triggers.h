#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_

// Keeps unfinished work in the journal (the Secrets in which the controllers store their state), so
// that the next leader can resume it. An example is a Namespace whose Secret could not be generated
// for lack of a permission. Work that waits during a pause or a shutdown is kept too. Two Secrets
// are reserved for this. Use it only on the thread of the event loop.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/journal/journal.h"

namespace portcullis::background {

// The unfinished work of one rule for one trigger.
struct KeptTrigger {
  // The rule's ID, such as "ClusterPolicy//defaults/add-quota".
  std::string rule;
  std::string policy_uid;
  // The UID of the trigger.
  std::string uid;
  ObjectRef trigger;
  // Why the rule must run, as a set of Cause bits such as kCreated.
  unsigned causes = 0;
  // The recorded AdmissionRequest as JSON, or empty if a watch has caused the work.
  std::string request = {};
  // When the work was queued, in microseconds. Requests for one object run in this order.
  std::int64_t order = 0;
  // The UIDs of the targets that a mutate-existing rule has already dealt with.
  std::vector<std::string> finished = {};

  static base::Result<KeptTrigger> Parse(std::string_view text);
  std::string ToJson() const;
  // Returns the key in the journal, which is a digest of the rule, policy, trigger and request.
  std::string Key() const;
};

class KeptTriggers {
 public:
  // Starts reading the journal, and retries until that succeeds. `loaded` runs after each attempt,
  // with the entries that were not known before, unless the attempt had a transient error.
  KeptTriggers(Environment& env, std::function<void(std::vector<KeptTrigger>)> loaded);

  // Adds or replaces the entry. Returns false if there is no room. Otherwise `stored` runs later,
  // once the journal has the entry or it has been removed again.
  bool Keep(const KeptTrigger& trigger, std::function<void()> stored);
  // Removes the entry with this KeptTrigger::Key, if there is one.
  void Remove(const std::string& key);
  // Returns whether some change has not reached the journal yet.
  bool IsSaving() const;
  // Returns how full the fuller of the two Secrets is, from 0 to 1.
  double usage() const;

 private:
  struct Entry {
    // The number of the Secret that has the entry.
    std::size_t shard = 0;
    // The compressed value. It is empty while the entry is being removed.
    std::string packed;
    // Identifies the entry's latest write. It is 0 once that write has succeeded.
    std::uint64_t serial = 0;
    // The `stored` callbacks of Keep that have not run yet.
    std::vector<std::function<void()>> waiting;
  };

  void Load();
  void Replace(const std::string& key, Entry& entry, std::string packed);
  void Write(const std::string& key);

  Environment& env_;
  const std::function<void(std::vector<KeptTrigger>)> loaded_;
  JournalWriter journal_;
  std::map<std::string, Entry> entries_;
  // The bytes in use in each Secret.
  std::map<std::size_t, std::size_t> bytes_;
  // The keys whose write has failed. The timer `rewrite_` tries them again.
  std::set<std::string> unwritten_;
  std::uint64_t serial_ = 0;
  net::Timer load_, rewrite_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_
