#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_CHECKS_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_CHECKS_H_

// The checks that ValidatePolicy is made of, by subject (docs/spec/kyverno-classic.md 17). Internal
// to the checks of classic objects. Pure functions.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/classic.h"
#include "doc/value.h"
#include "model/policy.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/validate_policy.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {

// Where something stands in a policy, and how Kyverno's texts call that place.
struct Place {
  std::string path;
  std::string said;

  static Place At(std::string path) { return {path, path}; }
  Place Child(std::string_view name) const;
  Place Item(std::size_t index) const;
  // A member that Kyverno leaves out when it says where something is.
  Place Unsaid(std::string_view name) const;
};

// The text of a patch with a word in the place of each variable, so that it can be read as YAML.
inline constexpr std::string_view kVariableWord = "kyvernojsonpatchvariable";
std::string WithoutVariables(std::string_view text, base::Arena& arena);

// What is known of the kinds of a cluster.
class KnownKinds {
 public:
  enum class Scope : std::uint8_t { kUnknown, kNamespaced, kCluster };

  explicit KnownKinds(const Surroundings& surroundings)
      : types_(surroundings.kinds == nullptr ? schema::TypeTable::Builtin() : *surroundings.kinds),
        complete_(surroundings.in_cluster) {}

  // "Namespace", "v1/Namespace". What a variable names is unknown, and so are kinds that are not
  // there when others may be.
  Scope ScopeOf(std::string_view kind) const;

  // Whether the table has all kinds that exist.
  bool complete() const { return complete_; }
  const schema::TypeTable& types() const { return types_; }

 private:
  const schema::TypeTable& types_;
  bool complete_;
};

// A policy that is being checked.
struct CheckedPolicy {
  const doc::Value& document;
  const doc::Value& spec;
  bool namespaced = false;
  std::string_view ns;  // of a Policy
  KnownKinds kinds;
  bool background = true;
  model::Policy decoded = {};
};

// A member that Kyverno's code would find filled: an object with members, a list with items.
bool IsFilled(const doc::Value& object, std::string_view name);

// A block of a rule, or an empty map; the `kinds` of a filter.
doc::Value BlockOf(const doc::Value& rule, std::string_view name);
std::span<const doc::Value> KindsOf(const doc::Value& filter);

// What of a cluster a pattern of `kinds` is about.
enum class FoundKind : std::uint8_t { kNothing, kKind, kSubresource };
FoundKind FindKind(const KindPattern& pattern, const schema::TypeTable& types);

// The field path below `part` of a text that a template names: "/validate/foreach/0/list".
std::string FieldPath(const doc::Value& part, std::string_view path);
// Whether a variable is `element` or `elementIndex`, with or without the number of a loop.
bool IsOfElement(std::string_view name);
// Whether the variable at this Hole::path is in a condition about what an attestation says. Its
// members can have any name.
bool ReadsAttestation(std::string_view path);
// The names of the context entries and the attestations anywhere in a rule.
std::vector<std::string_view> NamesDefinedBy(const model::Rule& rule);

// Where a rule uses a variable that tells who sends the request; empty: none does.
std::string UserVariablePath(const doc::Value& policy, base::Arena& arena);

// Variables that the policy may not use, or that nobody defines.
void CheckVariables(const CheckedPolicy& policy, base::Arena& arena, FieldErrors& errors);

// Adds what is wrong with the fields of the spec, one by one.
void CheckStructure(const CheckedPolicy& policy, FieldErrors& errors);

// `match` and `exclude`.
void CheckBlock(const doc::Value& block, const Place& place, const CheckedPolicy& policy,
                FieldErrors& errors);
// Forbids to name users in the filters of a block.
void ForbidUsers(const doc::Value& block, const Place& place, FieldErrors& errors);
// `generate`: what is made, and where.
void CheckGenerated(const model::Generation& generate, const Place& place,
                    const CheckedPolicy& policy, FieldErrors& errors);
// An excluded control of Pod Security.
void CheckControl(const doc::Value& control, const Place& place, FieldErrors& errors);

// The checks of one rule, the author's or a computed one. Each stops at the first problem.
struct CheckedRule {
  const CheckedPolicy& policy;
  const autogen::ComputedRule& computed;
  std::size_t number;  // among the computed rules: Kyverno's texts say it

  const doc::Value& rule() const { return computed.rule; }
  const model::Rule& decoded() const { return computed.decoded; }
  // "spec.rules[3]", as Kyverno says it.
  std::string said() const { return Index("spec.rules", number); }
  // Where the same text stands in the author's policy.
  std::string PathOf(std::string_view member) const;
};

// Kinds in filters. False: a kind does not exist, which Kyverno only warns about, and checks no
// further.
bool CheckKinds(const CheckedRule& rule, FieldErrors& errors, std::vector<std::string>& warnings);
void CheckRule(const CheckedRule& rule, FieldErrors& errors, std::vector<std::string>& warnings);
// Preconditions, and those of `deny` and of loops. True if something is wrong.
bool CheckConditions(const CheckedRule& rule, FieldErrors& errors);
// Variables of loops outside of loops, and context entries. True if something is wrong.
bool CheckElements(const CheckedRule& rule, FieldErrors& errors);
bool CheckContext(const CheckedRule& rule, FieldErrors& errors);
// `validate`, `mutate` and `generate`.
void CheckBodies(const CheckedRule& rule, FieldErrors& errors);
void CheckImages(const CheckedRule& rule, FieldErrors& errors);
// `imageExtractors`. True if something is wrong.
bool CheckExtractors(const CheckedRule& rule, FieldErrors& errors);
// What the author of a rule that is accepted should know.
void WarnOfRule(const CheckedRule& rule, std::vector<std::string>& warnings);
// Expressions in CEL that do not fit the schema of the kinds that they are about.
void WarnOfTypes(const CheckedPolicy& policy, std::vector<std::string>& warnings);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_POLICY_CHECKS_H_
