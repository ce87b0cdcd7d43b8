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

#include "doc/value.h"
#include "policy/common/kinds.h"

namespace portcullis::analysis {

// Replaces the part of a string that is known only at run time. For example, the analysis records
// "team-{{ request.namespace }}" as "team-" followed by kUnknown.
inline constexpr std::string_view kUnknown = "\U0010FFFF";
// Replaces a step of a path that is known only at run time, such as the computed key of a label.
inline constexpr std::string_view kAnyStep = "*";

// Returns the member `name` of `map`, or a null value if it is missing.
inline doc::Value FieldOf(const doc::Value& map, std::string_view name) {
  const doc::Value* found = map.Find(name);
  return found == nullptr ? doc::Value() : *found;
}

inline bool IsKnown(std::string_view text) { return text.find(kUnknown) == text.npos; }

using Texts = std::set<std::string, std::less<>>;

// How a rule uses the field at one path.
struct Read {
  // The places of the rule that read this field.
  Texts places;
  // The constants that the field is compared with. Numbers and booleans are stored as text.
  Texts constants;
  // The sum of the hashes of the expressions that read the field, apart from messages. It changes
  // when one of them is edited.
  std::size_t fingerprint = 0;
  bool is_list = false;
  // Whether the rule reads the field's size.
  bool is_counted = false;
  // Whether the rule converts the field to upper or lower case.
  bool is_folded = false;
  // Whether the rule selects a member of the field by a computed key.
  bool is_indexed = false;
  // Whether the field is an image that the rule reads in parts, through the variable `images`.
  bool is_image = false;
  // Whether the field is an operand of a JMESPath function or comparison.
  bool is_operand = false;
  bool is_compared_with_null = false;
  // Whether the result depends on more than the field equalling or starting with one of
  // `constants`. Trying those constants then does not reach every outcome of the rule. Messages do
  // not count.
  bool has_other_tests = false;

  // The remaining members say how much of a map or list can affect the result, besides the fields
  // in it that have a Read of their own.
  //
  // Whether all of it matters, because it is compared or passed to a function.
  bool is_whole = false;
  // Whether it is counted or iterated, so that a map's keys or a list's length matter.
  bool is_enumerated = false;
  // Whether the order matters, because an item is selected by its position.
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
  // Whether a merge names the item without an anchor, and so adds it if it is missing.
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
  // Whether `path` is a list, and the JSON Patch addresses an item by an index or by `-`.
  bool is_by_position = false;
  // Whether the anchor `+( )` sets the field only if it is missing.
  bool is_default = false;
};

// An API resource that a rule looks up. Either member may contain kUnknown.
struct Resource {
  std::string api_version;
  std::string name;  // "deployments"
  auto operator<=>(const Resource&) const = default;
};

// Describes objects that a CEL expression builds or looks up. Any member may contain kUnknown.
struct Objects {
  std::string api_version;
  // It is set if the expression builds the objects.
  std::string kind = {};
  // It is set if the expression looks the objects up.
  std::string resource = {};
  // It is empty for all namespaces, and for cluster-scoped objects.
  std::string ns = {};
  // It is empty for all objects of the resource.
  std::string name = {};
  auto operator<=>(const Objects&) const = default;
};

// What a policy uses outside the cluster's API.
struct Outside {
  // Whether the policy verifies images, or reads their metadata from a registry.
  bool images = false;
  // Whether the policy calls a service.
  bool http = false;
  // Whether the host of such a call is known only at run time.
  bool has_unknown_host = false;
  // The hosts that it calls, as HOST or HOST:PORT.
  std::set<std::string> hosts;
  // Its pull secrets and the Secrets with its keys, as NAME or NAMESPACE/NAME.
  std::set<std::string> secrets;
  // The cloud providers through which it logs in to registries.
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
  // The functions that it calls, such as "semver_compare" or "resource.get".
  Texts calls;
  // All strings in its fields and expressions, apart from messages.
  Texts constants;
  // The kinds or resources that it generates, or mutates as targets.
  Texts products;
  bool checks_pod_security = false;
  // Whether it may read fields of the object that are not in `reads`.
  bool has_unknown_reads = false;

  // The resources that its lookups name, as in `resource.Get('v1', 'configmaps', ...)`.
  std::set<Resource> resources;
  // The API paths to which it sends a GET.
  Texts api_paths;
  // The API paths or resources to which it sends a POST.
  Texts posts;
  // The namespace and name of each ConfigMap that it reads.
  std::set<std::pair<std::string, std::string>> config_maps;
  // The same lookups as in `resources`, with their namespaces and names.
  std::set<Objects> looked_up;
  // The objects that its CEL expressions generate, or compute as targets.
  std::set<Objects> written;
  // The `roleRef` of each RoleBinding or ClusterRoleBinding that it builds.
  std::set<Objects> bound_roles;
  // The names of the GlobalContextEntries that it reads.
  Texts global_entries;
  Outside outside;

  // Whether the rule uses the value at `path` itself, and not only members of it.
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
// Returns whether `place` is a message, which cannot change the rule's result.
bool IsMessage(std::string_view place);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_ANALYSIS_H_
