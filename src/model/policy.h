#ifndef PORTCULLIS_MODEL_POLICY_H_
#define PORTCULLIS_MODEL_POLICY_H_

// A ClusterPolicy or Policy as plain structs. The decoder alone says which fields are set, and what
// an empty one means. It follows Kyverno's Go types, in which an empty list is often not a missing
// one (docs/classic.md, "Empty fields").
//
//   const model::Rule rule = model::DecodeRule(written);
//   if (rule.type == model::RuleType::kMutate && rule.mutate.merge) Use(rule.mutate.merge.value);
//
// Decoding never fails, because an invalid policy also needs webhooks and a stand-in. So a rule
// keeps every body and form that it has, and `type` and `form` say which one counts. Patterns,
// patches, conditions and match blocks stay documents, which are borrowed. Pure functions.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::model {

// A field or a list item, and where it is written.
struct Field {
  doc::Value value;  // null if it is not set
  std::string path;  // from the rule, or from the spec for a setting: "validate.foreach[0].deny"

  explicit operator bool() const { return !value.is_null(); }
  // The last step of the path: "deny", or "foreach[0]".
  std::string name() const { return path.substr(path.rfind('.') + 1); }
  // Both are empty if the value has another type.
  std::string_view text() const { return value.is_string() ? value.as_string() : ""; }
  std::span<const doc::Value> items() const {
    return value.is_list() ? value.as_list() : std::span<const doc::Value>();
  }
};

enum class Action : std::uint8_t { kAudit, kEnforce };
// Everything but "Enforce" and "enforce" is Audit.
Action ParseAction(std::string_view text);

// What a policy, a `validate` or an entry of `verifyImages` says about violations.
struct Actions {
  Field declared;
  Field overrides;  // a list of actions for some namespaces

  Action action() const { return ParseAction(declared.text()); }
};

// `validate`, or one of its loops.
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
  Form form = Form::kNone;  // the one that is evaluated
  int forms = 0;            // how many are written; Kyverno accepts exactly one
  Field manifests, pod_security, cel, deny, pattern, any_pattern, foreach;
  Field assertion;  // Kyverno no longer evaluates it
  std::vector<Check> loops;

  bool is_pattern() const { return form == Form::kPattern || form == Form::kAnyPattern; }
};

// `mutate`, or one of its loops.
struct Change : Field {
  enum class Form : std::uint8_t { kNone, kLoops, kMerge, kJsonPatch };
  Form form = Form::kNone;  // the one that is applied
  Field merge, json_patch;
  std::vector<Change> loops;
  bool descends = false;  // as a loop, it starts at the last element
};

// `generate`, or one of its loops.
struct Generation : Field {
  Field data, clone, clone_list;
  bool has_loops = false;  // true even if `foreach` is empty; the rule then generates nothing
  std::vector<Generation> loops;

  // What describes the generated objects: the loops, or else this.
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
  Field preconditions;  // set even if empty: the rule then tolerates no existing violation
  Check validate;
  Change mutate;
  std::vector<Field> targets;
  Generation generate;
  std::vector<ImageCheck> images;
  Actions actions;        // of `validate`, or of the strictest entry of `images` that declares one
  Field switched_off_by;  // an empty field, such as `targets: []`, that leaves it nothing to do

  // Kyverno accepts exactly one.
  int bodies() const;
  // Whether it judges requests.
  bool validates() const { return validate || !images.empty(); }
  // Whether it writes other objects, after the request has been admitted.
  bool runs_later() const {
    return type == RuleType::kGenerate || type == RuleType::kMutateExisting;
  }
  // The parts that can have a `context`: the rule, its loops at any depth, and its targets.
  std::vector<doc::Value> Scopes() const;
};

struct Settings {
  Actions actions;
  bool ignores_errors = false;  // failurePolicy: Ignore

  // The action that a rule or else its policy declares, whatever the overrides say.
  Action DeclaredAction(const Actions& of_rule) const {
    return (of_rule.declared ? of_rule : actions).action();
  }
  // False if the rule only audits, in every namespace.
  bool MayEnforce(const Actions& of_rule) const;
};

struct Policy {
  Settings settings;
  std::vector<Rule> rules;
};

Policy DecodePolicy(const doc::Value& spec);
Settings DecodeSettings(const doc::Value& spec);
Rule DecodeRule(const doc::Value& rule);

// The `cloneList` of a Generation whose variables have been filled in. An empty map if it has none.
doc::Value CloneListOf(const doc::Value& generation);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_POLICY_H_
