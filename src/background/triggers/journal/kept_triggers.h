#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_

// Stores the triggers that have failed or wait during a pause or shutdown, so that the next leader
// has them. They have Secrets of their own and take no room from new requests. Thread of the loop
// only.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "background/triggers/journal/journal.h"

namespace portcullis::background {

struct KeptTrigger {
  std::string rule;  // RuleId
  std::string policy_uid;
  std::string uid;
  ObjectRef trigger;
  unsigned causes = 0;
  // The recorded AdmissionRequest as JSON, or empty if a watch has caused the work.
  std::string request = {};
  // When it was queued, in microseconds. Requests for one object run in this order.
  std::int64_t order = 0;
  std::vector<std::string> finished = {};  // UIDs of the targets that are mutated already
  // A deleted trigger as the watch last showed it, as JSON, or empty.
  std::string last_state = {};

  static base::Result<KeptTrigger> Parse(std::string_view text);
  std::string ToJson() const;
  std::string Key() const;
};

class KeptTriggers {
 public:
  // `loaded` runs after each attempt to read the journal, with the entries that it has found.
  KeptTriggers(Environment& env, std::function<void(std::vector<KeptTrigger>)> loaded);

  // Adds or replaces the entry. Returns false if there is no room. Otherwise `stored` runs later,
  // once the journal has the entry or it has been removed again.
  bool Keep(const KeptTrigger& trigger, std::function<void()> stored);
  void Remove(const std::string& key);
  // Whether the journal still lacks a change.
  bool IsSaving() const;
  // How full the fuller of the two Secrets is, from 0 to 1.
  double usage() const;

 private:
  struct Entry {
    std::size_t shard = 0;
    std::string packed;        // empty: it is being removed
    std::uint64_t serial = 0;  // of the write that it waits for; 0: none
    std::vector<std::function<void()>> waiting;
  };

  void Load();
  void Replace(const std::string& key, Entry& entry, std::string packed);
  void Write(const std::string& key);

  Environment& env_;
  const std::function<void(std::vector<KeptTrigger>)> loaded_;
  JournalWriter journal_;
  std::map<std::string, Entry> entries_;
  std::map<std::size_t, std::size_t> bytes_;  // by shard
  std::set<std::string> unwritten_;
  std::uint64_t serial_ = 0;
  net::Timer load_, rewrite_;
  Jobs jobs_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_JOURNAL_KEPT_TRIGGERS_H_
