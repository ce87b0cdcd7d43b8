#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_

// The leader's record of which rules and which changes of triggers it has handled. The journal
// stores it, so that the next leader neither misses nor repeats a trigger.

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

// What the checkpoint says about one rule. It stays for a while after the rule has been removed.
struct RuleRecord {
  std::string api_version;  // of the policy; empty: it is from a file
  // When the rule began to match its triggers. Older ones run only with `generateExisting`.
  Moment since;
  std::int64_t version = 0;  // a resourceVersion of the policy that had the rule
  // The digest of the last version of the rule that has run for all its triggers, or 0.
  std::int64_t digest = 0;
  std::int64_t match_digest = 0;
  // Whether its generated objects are deleted when the rule is removed.
  bool deletes = false;
  bool clones_list = false;
  std::string policy_uid;
  // The API server has confirmed that the rule is gone, and the settings above are its last ones.
  bool is_removed = false;
  // By ApiResource::name: which of its objects may be deleted with their triggers.
  std::map<std::string, Pairing> paired = {};
  // A digest of the kind, name and source that a classic rule has generated; 0 if unknown.
  std::int64_t target_digest = 0;
  // Its triggers come as recorded requests, and not from a watch. A synchronized rule has this only
  // if it `deletes`, and could not generate its objects again without those requests.
  bool is_recorded = false;
  bool lacks_marks = false;  // a leader could not store all SyncMarks of the rule
  // When Portcullis first had the rule, in seconds. Releases that do not know the field drop it.
  std::int64_t followed_since = 0;
  // Since `followed_since`, each of its objects has been compared with the rule, or has been marked
  // as needing that.
  bool is_compared = false;
  // It is removed, and its objects were meant to go with it. Those that stay are listed.
  bool lists_objects = false;
  // The removed rule's grace period is over. The record stays only to list its remaining objects.
  bool has_ended = false;
  // TriggerRule::content_digest of a version whose random values the objects can keep, or 0.
  std::int64_t content_digest = 0;
  std::set<std::string> held_targets = {};  // UIDs, for a mutate-existing rule
  // If `held_targets` ran out of room, each target that was created up to this second counts as
  // held. Otherwise 0.
  std::int64_t holds_targets_until = 0;
  bool has_deleted = false;  // `deletes` was set in an earlier version of this policy
  // A leader has predicted Kyverno for this rule. The first leader without the prediction holds the
  // deletions that are due, and then clears this.
  bool was_predicted = false;

  bool operator==(const RuleRecord&) const = default;
};

struct Checkpoint {
  // When the first leader started, in seconds. Earlier changes of triggers start no rule.
  std::int64_t start = 0;
  std::map<std::string, RuleRecord> rules;  // by RuleId
  // By the API path of a resource: all changes of its objects up to this moment are handled.
  std::map<std::string, Moment> handled;
  // By collection path and UID: the triggers that are too recent for their timestamps to tell
  // whether they were handled. Rules without `synchronize` have run for their creation, and for
  // their updates up to this Trigger::content.
  std::map<std::string, std::map<std::string, std::uint64_t>> recent;
  // When a leader took the journal over from version 0.2 or earlier, in seconds; 0: none has.
  // Nullopt: such a version has written it last.
  std::optional<std::int64_t> upgraded_at;

  static base::Result<Checkpoint> Parse(std::string_view text);
  std::string ToJson() const;
  // The entry of `handled` for any version of the resource, or null.
  const Moment* HandledUpTo(const ApiResource& resource) const;
  bool operator==(const Checkpoint&) const = default;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
