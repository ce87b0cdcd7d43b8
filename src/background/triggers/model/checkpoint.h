#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_

// How far the leader has come, so that the next one neither misses nor repeats triggers.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "background/cluster/api_resources.h"
#include "background/cluster/objects.h"
#include "background/triggers/model/timed_decisions.h"
#include "base/error.h"

namespace portcullis::background {

// A set of UIDs in the journal is a list, or null if it is empty.
std::set<std::string> ReadUids(const doc::Value& holder, std::string_view field);
doc::Value UidsValue(const std::set<std::string>& all, base::Arena& arena);

struct RuleRecord {
  std::string api_version;   // of the policy; empty: it is from a file
  Moment since;              // older triggers are existing ones
  std::int64_t version = 0;  // a resourceVersion of the policy that had the rule
  std::int64_t digest = 0;   // of the rule that all existing triggers have seen; 0: none
  std::int64_t match_digest = 0;
  bool deletes = false;  // its downstreams go with it
  bool clones_list = false;
  std::string policy_uid;
  // The API server has confirmed that the rule is gone, and the settings above are its last ones.
  bool is_removed = false;
  std::map<std::string, Pairing> paired = {};  // by ApiResource::name
  std::int64_t target_digest = 0;              // that its downstreams were made with; 0: not known
  // Its triggers come as recorded requests, and not from a watch. A synchronized rule has this only
  // if it `deletes`, and could not generate its objects again without those requests.
  bool is_recorded = false;
  bool lacks_marks = false;  // a leader could not store all SyncMarks of the rule
  // When a leader of this release first had the rule, in seconds. Earlier releases drop the field.
  std::int64_t followed_since = 0;
  // Since then, each of its objects has been compared with the rule or has got a mark.
  bool is_compared = false;
  // It is removed, and its objects were meant to go with it. Those that stay are listed.
  bool lists_objects = false;
  bool has_ended = false;           // its grace period is over, and only that list is left of it
  std::int64_t content_digest = 0;  // of the version that `digest` names; 0: none, or not known
  std::set<std::string> held_targets = {};  // UIDs, for a mutate-existing rule
  // Each target that was created up to this second may be held too. 0: that set is complete.
  std::int64_t holds_targets_until = 0;
  bool has_deleted = false;  // `deletes` was set in an earlier version of this policy
  // A leader has predicted Kyverno for it. The first that does not holds the deletions that are
  // due, and then clears this.
  bool was_predicted = false;

  bool operator==(const RuleRecord&) const = default;
};

struct Checkpoint {
  std::int64_t start = 0;  // of the first leader; earlier requests were not ours to handle
  std::map<std::string, RuleRecord> rules;  // by RuleId
  std::map<std::string, Moment> handled;    // by collection path: all changes up to here
  // By collection path and UID: the triggers that are too recent for their timestamps to tell
  // whether they were handled. Rules without `synchronize` have run for their creation, and for
  // their updates up to this Trigger::content.
  std::map<std::string, std::map<std::string, std::uint64_t>> recent;
  // When a leader took the journal over from version 0.2 or earlier, in seconds; 0: none has.
  // Nullopt: such a version has written it last.
  std::optional<std::int64_t> upgraded_at;

  static base::Result<Checkpoint> Parse(std::string_view text);
  std::string ToJson() const;
  // Null: it has nothing on the resource, in any version.
  const Moment* HandledUpTo(const ApiResource& resource) const;
  bool operator==(const Checkpoint&) const = default;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
