#ifndef PORTCULLIS_MODEL_POLICY_H_
#define PORTCULLIS_MODEL_POLICY_H_

// Decodes a ClusterPolicy or Policy into plain structs. Only this decoder decides which fields are
// set, and what an empty field means. It follows Kyverno's Go types, in which an empty list often
// differs from a missing one (docs/classic.md, "Empty fields").
//
//   const model::Rule rule = model::DecodeRule(written);
//   if (rule.type == model::RuleType::kMutate && rule.mutate.merge) Use(rule.mutate.merge.value);
//
// Decoding never fails, because an invalid policy also needs webhooks and a placeholder in the
// policy set. So a rule keeps every body (`validate`, `mutate`, ...) and form (`pattern`, `deny`,
// ...) that it has, and `type` and `form` say which one is used. Patterns, patches, conditions and
// match blocks are not decoded, and are borrowed from the document. All functions are pure.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::model {

// A field or a list item of a policy, together with its path.
struct Field {
  doc::Value value;  // null if the field is not set
  // The path from the rule, such as "validate.foreach[0].deny". For a policy-wide setting, it
  // starts at the spec.
  std::string path;

  explicit operator bool() const { return !value.is_null(); }
  // Returns the last step of the path, such as "deny" or "foreach[0]".
  std::string name() const { return path.substr(path.rfind('.') + 1); }
  // These two accessors return an empty result if the value has another type.
  std::string_view text() const { return value.is_string() ? value.as_string() : ""; }
  std::span<const doc::Value> items() const {
    return value.is_list() ? value.as_list() : std::span<const doc::Value>();
  }
};

enum class Action : std::uint8_t { kAudit, kEnforce };
// Parses a failure action. Every text other than "Enforce" and "enforce" means Audit.
Action ParseAction(std::string_view text);

// The failure action (Audit or Enforce) that a policy, a `validate` block or an entry of
// `verifyImages` declares, with its overrides.
struct Actions {
  Field declared;
  Field overrides;  // a list of actions for some namespaces

  Action action() const { return ParseAction(declared.text()); }
};

// A rule's `validate` block, or one of its `foreach` entries.
struct Check : Field {
  enum class Form : std::uint8_t {
    kNone,
    kManifests,
    kPodSecurity,
    kCel,
    kDeny,
    kPattern,
    kAnyPattern,
    kLoops,
  };
  Form form = Form::kNone;  // the form that is evaluated
  int forms = 0;            // the number of forms written; Kyverno requires exactly one
  Field manifests, pod_security, cel, deny, pattern, any_pattern, foreach;
  Field assertion;  // `assert`, which Kyverno no longer evaluates
  std::vector<Check> loops;

  bool is_pattern() const { return form == Form::kPattern || form == Form::kAnyPattern; }
};

// A rule's `mutate` block, or one of its `foreach` entries.
struct Change : Field {
  enum class Form : std::uint8_t { kNone, kLoops, kMerge, kJsonPatch };
  Form form = Form::kNone;  // the form that is applied
  Field merge, json_patch;
  std::vector<Change> loops;
  bool descends = false;  // true if this `foreach` entry starts at the last element
};

// A rule's `generate` block, or one of its `foreach` entries.
struct Generation : Field {
  Field data, clone, clone_list;
  bool synchronizes = false;
  bool orphans = false;    // true if the generated objects stay when the rule is removed
  bool has_loops = false;  // true even if `foreach` is empty; the rule then generates nothing
  std::vector<Generation> loops;

  // Returns the parts that describe generated objects: the `foreach` entries, or this block itself
  // if it has no `foreach`.
  std::span<const Generation> parts() const {
    return has_loops ? std::span<const Generation>(loops) : std::span(this, 1);
  }
};

// An entry of `verifyImages`.
struct ImageCheck : Field {
  Actions actions;
};

enum class RuleType : std::uint8_t {
  kValidate,  // also a rule without a body
  kVerifyImages,
  kMutate,
  kMutateExisting,
  kGenerate,
};

struct Rule {
  doc::Value written;
  std::string_view name;
  RuleType type = RuleType::kValidate;
  // The rule's `preconditions`. They count as set even if they are empty, because a rule that has
  // them tolerates no existing violation.
  Field preconditions;
  Check validate;
  Change mutate;
  std::vector<Field> targets;
  Generation generate;
  std::vector<ImageCheck> images;
  // The actions of `validate`, or of the strictest entry of `images` that declares an action.
  Actions actions;
  // An empty field, such as `targets: []`, that leaves the rule with nothing to do.
  Field switched_off_by;
  bool skips_background_requests = true;

  // Returns how many of `validate`, `mutate`, `generate` and `verifyImages` the rule has. Kyverno
  // requires exactly one.
  int bodies() const;
  // Returns true if the rule validates requests or verifies their images.
  bool validates() const { return validate || !images.empty(); }
  // Returns true if the rule writes other objects after the request has been admitted.
  bool runs_later() const {
    return type == RuleType::kGenerate || type == RuleType::kMutateExisting;
  }
  // Returns the parts that can have a `context`: the rule, its `foreach` entries at any depth, and
  // its targets.
  std::vector<doc::Value> Scopes() const;
};

struct Settings {
  Actions actions;
  bool ignores_errors = false;  // failurePolicy: Ignore
  bool on_admission = true;
  bool in_background = true;
  bool uses_server_side_apply = false;
  // A rule can override `generates_existing` and `mutates_existing`, so ask RunsOnExisting().
  bool generates_existing = false;
  bool mutates_existing = false;
  // `webhook` is the `webhookConfiguration`, or an empty map. `request_conditions` are its
  // `matchConditions`.
  doc::Value webhook;
  Field request_conditions;
  std::optional<std::int64_t> timeout_seconds;

  // Returns the action that the rule declares, or else that of its policy. Namespace overrides are
  // ignored.
  Action DeclaredAction(const Actions& of_rule) const {
    return (of_rule.declared ? of_rule : actions).action();
  }
  // Returns false if the rule only audits in every namespace.
  bool MayEnforce(const Actions& of_rule) const;
  // Returns true if a generate or mutate-existing rule also runs for the triggers that exist
  // already.
  bool RunsOnExisting(const Rule& rule) const;
};

struct Policy {
  Settings settings;
  std::vector<Rule> rules;
};

Policy DecodePolicy(const doc::Value& spec);
Settings DecodeSettings(const doc::Value& spec);
Rule DecodeRule(const doc::Value& rule);

// Returns "namespaces" or "names" if a filter of `match` has that list without any name in it, and
// otherwise "". In a cleanup policy, such a filter matches nothing.
std::string_view EmptiedListOf(const doc::Value& filter);

// Returns the `cloneList` of a `generate` block whose variables have been substituted, or an empty
// map if it has none.
doc::Value CloneListOf(const doc::Value& generation);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_POLICY_H_
