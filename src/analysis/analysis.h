#ifndef PORTCULLIS_ANALYSIS_ANALYSIS_H_
#define PORTCULLIS_ANALYSIS_ANALYSIS_H_

// Works out what a policy reads, writes and calls, without running it. The analysis follows values
// through the policy's syntax trees, so it does not depend on how the policy is spelled.
//
//   for (const analysis::Rule& rule : analysis::RulesOf(policy))
//     if (rule.reads.contains("object/spec/hostPID")) ...
//
// A *path* is a JSON pointer without its first slash and without list indexes, such as
// "object/spec/containers/image". It starts at `object`, `oldObject`, `namespaceObject`, `request`,
// `params`, `lookup` (any object that is looked up) or another variable of the rule. A *place* is a
// field of the rule itself, such as "preconditions/any/key". The functions are pure, and a document
// must outlive its Rules.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/addresses.h"
#include "doc/value.h"
#include "policy/common/kinds.h"

namespace portcullis::analysis {

// This marker replaces the part of a string that is known only at run time. For example, the
// analysis records "team-{{ request.namespace }}" as "team-" followed by kUnknown.
inline constexpr std::string_view kUnknown = "\U0010FFFF";
// This marker replaces a step of a path that is known only at run time, such as the computed key of
// a label.
inline constexpr std::string_view kAnyStep = "*";

// Returns the member `name` of `map`, or a null value if it is missing.
inline doc::Value FieldOf(const doc::Value& map, std::string_view name) {
  const doc::Value* found = map.Find(name);
  return found == nullptr ? doc::Value() : *found;
}

inline bool IsKnown(std::string_view text) { return text.find(kUnknown) == text.npos; }

using Texts = std::set<std::string, std::less<>>;

// Describes how a rule uses one field of its input, such as "object/spec/hostPID".
struct Read {
  // The parts of the rule that read this field, such as "preconditions/any/key".
  Texts places;
  // The constants that the field is compared with. Numbers and booleans are stored as text.
  Texts constants;
  // The sum of the hashes of the expressions that read the field, apart from messages. It changes
  // when one of them is edited.
  std::size_t fingerprint = 0;
  bool is_list = false;
  // True if the rule reads the field's size.
  bool is_counted = false;
  // True if the rule converts the field to upper or lower case.
  bool is_folded = false;
  // True if the rule selects a member of the field by a computed key.
  bool is_indexed = false;
  // True if the field is an image that the rule reads in parts, through the variable `images`.
  bool is_image = false;
  // True if the field is an operand of a JMESPath function or comparison.
  bool is_operand = false;
  bool is_compared_with_null = false;
  // True if the rule does more with the field than test that it equals or starts with one of
  // `constants`. Trying those constants then does not reach every outcome of the rule. Uses in
  // messages do not count.
  bool has_other_tests = false;

  // The remaining members say how much of a map or list can affect the rule's result, besides the
  // nested fields that have a Read of their own.
  //
  // True if the whole value matters, because it is compared or passed to a function.
  bool is_whole = false;
  // True if the rule counts or iterates the value, so that a map's keys or a list's length matter.
  bool is_enumerated = false;
  // True if the order of the list matters, because an item is selected by its position.
  bool is_ordered = false;
  // The keys whose presence the rule tests with `in`.
  Texts tested_keys;
};

// A list item on the way to a written field, such as the container whose image a mutation sets.
struct Item {
  // The path of the list.
  std::string list;
  // The item's name, or kAnyStep if it may be any item.
  std::string name;
  // True if a strategic merge patch names the item without an anchor, and so adds it if it is
  // missing.
  bool may_be_new = false;
};

// One field that a mutation sets or removes.
struct Write {
  std::string path;
  std::string op;  // "merge", or the operation of a JSON Patch
  std::vector<Item> items;
  // The written value as JSON, if it is a constant.
  std::optional<std::string> value = {};
  // The constants that occur in the value of a merge.
  std::vector<std::string> constants = {};
  // True if `path` is a list, and the JSON Patch addresses an item by an index or by `-`.
  bool is_by_position = false;
  // True if the patch uses the anchor `+( )`, which sets the field only if it is missing.
  bool is_default = false;
};

// An API resource that a rule looks up. In both strings, kUnknown marks a part that is computed at
// run time.
struct Resource {
  std::string api_version;
  std::string name;  // the plural, such as "deployments"
  auto operator<=>(const Resource&) const = default;
};

// Describes objects that a CEL expression builds or looks up. In each string, kUnknown marks a part
// that is computed at run time.
struct Objects {
  std::string api_version;
  // The kind is set if the expression builds the objects.
  std::string kind = {};
  // The resource is set if the expression looks the objects up.
  std::string resource = {};
  // The namespace is empty for a lookup in all namespaces, and for cluster-scoped objects.
  std::string ns = {};
  // The name is empty if all objects of the resource are meant.
  std::string name = {};
  // These two say how the object's `metadata.name` is built. They are unset in the lists of a Rule.
  NamePattern name_pattern = {};
  bool has_time_in_name = false;
  auto operator<=>(const Objects&) const = default;
};

// Lists the registries, services and credentials that a policy uses to reach outside the cluster's
// API.
struct Outside {
  // True if the policy verifies images, or reads their metadata from a registry.
  bool images = false;
  // True if the policy calls an HTTP service.
  bool http = false;
  // True if the host of an HTTP call is known only at run time.
  bool has_unknown_host = false;
  // The hosts that the policy calls, as HOST or HOST:PORT.
  std::set<std::string> hosts;
  // The policy's pull secrets and the Secrets with its keys, as NAME or NAMESPACE/NAME.
  std::set<std::string> secrets;
  // The cloud providers through which the policy logs in to registries.
  std::set<std::string> providers;
};

enum class Type : std::uint8_t {
  kValidate,
  kVerifyImages,
  kMutate,
  kMutateExisting,
  kGenerate,
  kDelete,
  kException,
  kOther,  // a binding or a GlobalContextEntry
};

// The analysis of one rule of a classic policy. Any other document counts as one rule without a
// name.
struct Rule {
  doc::Value document;
  doc::Value spec;  // the rule as written, or the document's spec
  std::string_view name;
  policy::Family family = policy::Family::kNative;
  Type type = Type::kOther;

  // The fields that the rule reads, by path. The parents of each field have an entry too.
  std::map<std::string, Read, std::less<>> reads;
  std::vector<Write> writes;
  // The functions that the rule calls, such as "semver_compare" or "resource.get".
  Texts calls;
  // All strings in the rule's fields and expressions, apart from messages.
  Texts constants;
  // The kinds or resources that the rule generates, or mutates as targets.
  Texts products;
  bool checks_pod_security = false;
  // True if a CEL expression reads the values that exceptions allow.
  bool reads_exceptions = false;
  // True if the rule may read fields of the object that are not in `reads`.
  bool has_unknown_reads = false;

  // The resources that the rule's lookups name, as in `resource.Get('v1', 'configmaps', ...)`.
  std::set<Resource> resources;
  // The API paths to which the rule sends a GET.
  Texts api_paths;
  // The API paths or resources to which the rule sends a POST.
  Texts posts;
  // The namespace and name of each ConfigMap that the rule reads.
  std::set<std::pair<std::string, std::string>> config_maps;
  // The same lookups as in `resources`, with their namespaces and names.
  std::set<Objects> looked_up;
  // The objects that the rule's CEL expressions generate, or compute as targets.
  std::set<Objects> written;
  // The places in which a generate rule can put objects.
  std::set<Address> addresses;
  // The `roleRef` of each RoleBinding or ClusterRoleBinding that the rule builds.
  std::set<Objects> bound_roles;
  // The names of the GlobalContextEntries that the rule reads.
  Texts global_entries;
  Outside outside;

  // Returns true if the rule uses the value at `path` itself, and not only members of that value.
  bool ReadsWhole(std::string_view path) const;
  bool ReadsClock() const;
  bool IsRandom() const;
};

// Analyses a policy, binding, exception or GlobalContextEntry. An invalid part counts as reading
// nothing.
std::vector<Rule> RulesOf(const doc::Value& document);
// Analyses one rule of a classic policy. The rule does not have to be among those of `document`.
Rule ClassicRule(const doc::Value& document, const doc::Value& rule);

// Returns the paths that one CEL expression reads.
std::vector<std::string> PathsOfCel(std::string_view expression);

// Returns the NAME of each `variables.NAME` in one CEL expression.
Texts VariablesOfCel(std::string_view expression);

Outside OutsideOf(const doc::Value& document);
// Returns whether any constant of the document contains `part`.
bool HasConstantWith(const doc::Value& document, std::string_view part);

// Returns whether `path` is `parent` or a field below it. kAnyStep matches any step.
bool IsWithin(std::string_view path, std::string_view parent);
// Returns true if `place`, the path of a field in a rule, is a message. A message cannot change the
// rule's result.
bool IsMessage(std::string_view place);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_ANALYSIS_H_
