#ifndef PORTCULLIS_POLICY_COMMON_FACTS_H_
#define PORTCULLIS_POLICY_COMMON_FACTS_H_

// Summarizes a Kyverno policy for the controllers, so that they never have to read its fields. The
// loader of each policy family fills in these structs. Values borrow from the document and from the
// arena that it was loaded with.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "doc/value.h"
#include "policy/common/index_entry.h"
#include "policy/common/reads.h"

namespace portcullis::policy {

enum class RuleType : std::uint8_t {
  kValidate,
  kVerifyImages,
  kMutate,
  kMutateExisting,
  kGenerate,
  kDelete
};

// Describes a generate or mutate-existing rule, which runs in the background after a triggering
// request. A CEL policy counts as one rule without a name.
struct FollowUpRule {
  std::string name;
  bool generates = false;
  bool synchronizes = false;
  bool orphans = false;      // generated objects outlive the rule
  bool applies = false;      // `useServerSideApply` is set
  bool has_sources = false;  // the rule may clone objects that it reads
  bool clones_list = false;
  bool mutates_trigger = false;  // true for a MutatingPolicy without targets
  bool on_existing = false;      // the rule also runs for triggers older than itself
  bool on_requests = true;
  bool on_create = true;
  bool on_delete = false;
  bool skips_own_requests = true;
  bool reads_requester = false;
  bool reads_old_object = false;
  // If false, the rule reads at most the resourceVersion of the old object.
  bool reads_old_content = true;
  bool is_volatile = false;  // the rule uses the time or random values
  // True if the rule's `context` has random values. All targets share those, so they must be
  // evaluated together.
  bool has_random_context = false;
  // If false, the rule gives the same result for every trigger that it matches.
  bool reads_trigger = true;

  void SetReads(const Reads& reads) {
    reads_requester = reads.requester;
    reads_old_object = reads_old_content = reads.old_object;
    is_volatile = reads.clock || reads.random;
    reads_trigger = reads.request;
  }
};

struct FollowUp {
  FollowUpRule rule;
  // `definition` holds everything that decides what the rule does, and `match` decides which
  // objects trigger it. Checkpoints store digests of both, so their form must not change.
  doc::Value definition;
  doc::Value match;
  // These two are set only for a classic rule. They hold the rule as written, and the requests that
  // it matches.
  doc::Value written;
  std::optional<IndexEntry> index;
};

struct PolicyFacts {
  // Maps the name of each rule written in a classic policy to its type.
  std::map<std::string, RuleType, std::less<>> rules;
  std::vector<doc::Value> matchers;  // the parts of a classic policy that have a `match` block
  std::optional<IndexEntry> index;   // the objects that a cleanup policy may delete
  bool has_targets = false;          // true for a MutatingPolicy with targets
  bool allows_scans = true;
  std::string schedule;     // a cleanup policy's cron schedule
  std::string propagation;  // a cleanup policy's `deletionPropagationPolicy`
  std::vector<FollowUp> follow_ups;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_FACTS_H_
