#ifndef PORTCULLIS_POLICY_COMMON_FACTS_H_
#define PORTCULLIS_POLICY_COMMON_FACTS_H_

// What a family tells the controllers about a Kyverno policy, so that they never read its fields.
// Values borrow from the document and from the arena that it was loaded with.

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

// A generate or mutate-existing rule. A CEL policy is one rule without a name.
struct FollowUpRule {
  std::string name;
  bool generates = false;
  bool synchronizes = false;
  bool orphans = false;      // downstreams outlive the rule
  bool applies = false;      // useServerSideApply
  bool has_sources = false;  // what it reads may be cloned
  bool clones_list = false;
  bool has_one_target = false;
  bool mutates_trigger = false;  // a MutatingPolicy without targets
  bool on_existing = false;      // triggers that are older than the rule
  bool on_requests = true;
  bool on_create = true;
  bool on_delete = false;
  bool skips_own_requests = true;
  bool reads_requester = false;
  bool reads_old_object = false;
  bool reads_old_content = true;    // false: of the old object, it reads at most the version
  bool is_volatile = false;         // it uses the time or random values
  bool has_random_context = false;  // all targets share it, so they need one evaluation
  bool reads_trigger = true;        // false: it does the same for every trigger that it applies to

  void SetReads(const Reads& reads) {
    reads_requester = reads.requester;
    reads_old_object = reads_old_content = reads.old_object;
    is_volatile = reads.clock || reads.random;
    reads_trigger = reads.request;
  }
};

struct FollowUp {
  FollowUpRule rule;
  // Everything that decides what the rule does, and the part that decides which objects trigger it.
  // Checkpoints store digests of both, so their form must not change.
  doc::Value definition;
  doc::Value match;
  // Of a classic rule: the rule as written, and the requests that it matches.
  doc::Value written;
  std::optional<IndexEntry> index;
};

struct PolicyFacts {
  std::map<std::string, RuleType, std::less<>> rules;  // of a classic policy, as written
  std::vector<doc::Value> matchers;  // the parts of a classic policy that have a `match` block
  std::optional<IndexEntry> index;   // of a cleanup policy: the objects that it may delete
  bool has_targets = false;          // of a MutatingPolicy
  bool allows_scans = true;
  std::string schedule;     // of a cleanup policy
  std::string propagation;  // the same
  std::vector<FollowUp> follow_ups;
};

}  // namespace portcullis::policy

#endif  // PORTCULLIS_POLICY_COMMON_FACTS_H_
