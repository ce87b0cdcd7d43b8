#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_

// The checkpoint records how far the leader has come with generate and mutate-existing rules. It is
// kept in the journal (the Secrets in which the controllers store their state). For example, it
// tells the next leader which Namespaces a rule has already run for, so that none is missed or
// repeated.
//
// Some fields serve a migration from Kyverno. The controllers then *predict* what Kyverno would do,
// and *hold* a change that it would not make: they leave the object alone and list it for the user.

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

// Returns the UIDs in the JSON list `holder[field]`, which may be absent.
std::set<std::string> ReadUids(const doc::Value& holder, std::string_view field);
// Returns the UIDs as a JSON list, or null if there are none.
doc::Value UidsValue(const std::set<std::string>& all, base::Arena& arena);

// What the checkpoint says about one rule. It stays for a while after the rule has been removed.
struct RuleRecord {
  // The apiVersion of the rule's policy, or empty if the policy was loaded from a file.
  std::string api_version;
  // When the rule got its present `match`. Older triggers run only if the rule asks for that, as
  // with `generateExisting`.
  Moment since;
  // A resourceVersion at which the policy contained the rule.
  std::int64_t version = 0;
  // The digest of the last version of the rule that has run for all its triggers, or 0.
  std::int64_t digest = 0;
  // The digest of what the rule matches. If that changes, `since` starts again.
  std::int64_t match_digest = 0;
  // True if the rule's generated objects are deleted when the rule is removed.
  bool deletes = false;
  // True if the rule has a `cloneList`.
  bool clones_list = false;
  std::string policy_uid;
  // The removal of the rule is confirmed, so this record has the rule's final settings.
  bool is_removed = false;
  // For each resource, such as "secrets", the generated objects that a leader has seen while their
  // trigger existed. Only those may be deleted with the trigger.
  std::map<std::string, Pairing> paired = {};
  // A digest of the kind, name and clone source in the rule's `generate`, or 0 if it is unknown.
  std::int64_t target_digest = 0;
  // The rule learns of its triggers from admission requests that the webhook records, and not from
  // a watch. A synchronized rule must meet two more conditions: `deletes` is set, and the rule
  // needs those requests to generate its objects again.
  bool is_recorded = false;
  // The journal may lack some of the rule's holds (SyncMarks), for example because it was full. The
  // next leader must assume that any object of the rule was held.
  bool lacks_marks = false;
  // Since when Portcullis has been in charge of the rule, in Unix seconds, or 0 if that is unknown.
  std::int64_t followed_since = 0;
  // Since `followed_since`, each generated object has been compared with what the rule generates,
  // or the journal notes that its comparison is still due.
  bool is_compared = false;
  // The rule is removed, and its objects were meant to be deleted with it. `portcullis triggers
  // list` shows the objects that remain.
  bool lists_objects = false;
  // The rule is removed, and the wait before deleting its objects is over. The record stays only so
  // that the remaining objects are listed.
  bool has_ended = false;
  // For a rule that generates random values, a digest of its text without settings such as
  // `synchronize`. An edit that leaves this digest unchanged keeps the values. For other rules it
  // is 0.
  std::int64_t content_digest = 0;
  // The UIDs of the objects whose mutation by a mutate-existing rule is held.
  std::set<std::string> held_targets = {};
  // When `held_targets` cannot list every held object, this is a time in Unix seconds, and the
  // mutation of every target created up to that time counts as held. It is 0 if `held_targets` is
  // complete.
  std::int64_t holds_targets_until = 0;
  // `deletes` is false now, but was true for an earlier version of the policy.
  bool has_deleted = false;
  // A leader has predicted Kyverno for this rule. The first leader without the prediction holds the
  // deletions that are due, and then clears this.
  bool was_predicted = false;

  bool operator==(const RuleRecord&) const = default;
};

struct Checkpoint {
  // When the first leader started, in seconds. Earlier changes of triggers start no rule.
  std::int64_t start = 0;
  // The key is the rule's ID, such as "ClusterPolicy//defaults/add-quota".
  std::map<std::string, RuleRecord> rules;
  // Maps an API path, such as "/api/v1/namespaces", to the moment up to which all changes of its
  // objects have been handled.
  std::map<std::string, Moment> handled;
  // Timestamps cannot tell whether a very recent trigger was handled, so the handled ones are
  // listed here, by API path and UID. That keeps rules without `synchronize` from running twice.
  // The value is a hash of the handled content, or 0 if an update of the trigger still waits.
  std::map<std::string, std::map<std::string, std::uint64_t>> recent;
  // When the journal was upgraded from Portcullis 0.2 or earlier, in Unix seconds, or 0 if it never
  // was. It is nullopt if the checkpoint is new, or if such a release wrote it last.
  std::optional<std::int64_t> upgraded_at;

  static base::Result<Checkpoint> Parse(std::string_view text);
  std::string ToJson() const;
  // Returns the resource's entry in `handled`, or else that of another API version, or null.
  const Moment* HandledUpTo(const ApiResource& resource) const;
  bool operator==(const Checkpoint&) const = default;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
