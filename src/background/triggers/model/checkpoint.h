#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_

// The checkpoint records how far the leader has come with generate and mutate-existing rules. It is
// kept in the journal (the Secrets in which the controllers store their state). For example, it
// tells the next leader which Namespaces a rule has already run for, so that none is missed or
// repeated.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/cluster/api_resources.h"
#include "background/cluster/objects.h"
#include "base/error.h"

namespace portcullis::background {

// What the checkpoint says about one rule. It stays for a while after the rule has been removed.
struct RuleRecord {
  // The apiVersion of the rule's policy, or empty if the policy was loaded from a file.
  std::string api_version;
  std::string policy_uid;
  // When the rule got its present `match`. Older triggers run only if the rule asks for that, as
  // with `generateExisting`.
  Moment since;
  // The policy's resourceVersion when a leader last read it, or 0.
  std::int64_t version = 0;
  // The generation of the policy from which the settings below come, or 0 if that is unknown.
  std::int64_t generation = 0;
  // The digest of the last version of the rule that has run for all its triggers, or 0.
  std::int64_t digest = 0;
  // The digest of what the rule matches. If that changes, `since` starts again.
  std::int64_t match_digest = 0;
  // The rule learns of its triggers from admission requests that the webhook records, and not from
  // a watch.
  bool is_recorded = false;

  // The next fields say what becomes of the generated objects once the rule is removed.
  //
  // They are deleted, as far as the table of deletions allows.
  bool deletes = false;
  // Only access is deleted, because the rule's last version is unknown.
  bool ends_access = false;
  // `portcullis triggers list` shows those that remain.
  bool lists_objects = false;
  bool clones_list = false;
  bool is_for_create_alone = false;
  bool is_random = false;
  // The removal of the rule is confirmed, so this record has the rule's final settings.
  bool is_removed = false;

  // The ApiResource::name of each resource in which the rule has objects.
  std::set<std::string> resources = {};

  // A rule counts as unchanged while it has this digest and Portcullis has this version. A leader
  // stores both once it has run that rule in that version for a grace period.
  std::int64_t steady_digest = 0;
  std::string steady_release = {};

  // The UIDs of the objects whose mutation by a mutate-existing rule is held.
  std::set<std::string> held_targets = {};
  // When `held_targets` cannot list every held object, this is a time in Unix seconds, and the
  // mutation of every target created up to that time counts as held. It is 0 if `held_targets` is
  // complete.
  std::int64_t holds_targets_until = 0;

  // Copies the settings that say what becomes of the generated objects.
  void TakeSettingsOf(const TriggerRule& rule);
  bool IsSteady(const TriggerRule& rule) const;
  void NoteSteady(const TriggerRule& rule);
  bool operator==(const RuleRecord&) const = default;
};

// The rules whose removal is confirmed, by ID.
using RemovedRuleSet = std::map<std::string, RuleRecord>;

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
  // After a takeover, the objects that were created up to this second are compared with their rules
  // once. It is 0 when that is done. It is nullopt until it begins, as in a checkpoint that is new
  // or that release 0.9 wrote last.
  std::optional<std::int64_t> compares_until;

  static base::Result<Checkpoint> Parse(std::string_view text);
  std::string ToJson() const;
  // Returns the resource's entry in `handled`, or else that of another API version, or null.
  const Moment* HandledUpTo(const ApiResource& resource) const;
  bool operator==(const Checkpoint&) const = default;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_CHECKPOINT_H_
