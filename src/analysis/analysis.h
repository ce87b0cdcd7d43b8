#ifndef PORTCULLIS_ANALYSIS_ANALYSIS_H_
#define PORTCULLIS_ANALYSIS_ANALYSIS_H_

// What a policy reads, writes and calls. The analysis follows values through the syntax trees that
// the policy's family compiles, so it does not depend on how the policy is spelled.
//
//   for (const analysis::Rule& rule : analysis::RulesOf(policy))
//     if (rule.reads.contains("object/spec/hostPID")) ...
//
// A path is a JSON pointer without its first slash and without list indexes. It starts at `object`,
// `oldObject`, `namespaceObject`, `request`, `params`, `lookup` (any object that is looked up) or
// another variable of the rule. Pure functions; a Rule borrows from its document.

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

// Stands in a text for a part that only a request tells.
inline constexpr std::string_view kUnknown = "\U0010FFFF";
// Stands in a path for such a step.
inline constexpr std::string_view kAnyStep = "*";

// Null if it is missing.
inline doc::Value FieldOf(const doc::Value& map, std::string_view name) {
  const doc::Value* found = map.Find(name);
  return found == nullptr ? doc::Value() : *found;
}

inline bool IsKnown(std::string_view text) { return text.find(kUnknown) == text.npos; }

using Texts = std::set<std::string, std::less<>>;

struct Read {
  Texts places;     // the fields of the rule that lead here: "preconditions/any/key"
  Texts constants;  // that it is compared with; numbers and booleans as their text
  // A sum over the expressions that lead here, other than messages. It changes with them.
  std::size_t fingerprint = 0;
  bool is_list = false;
  bool is_counted = false;  // its size is read
  bool is_folded = false;   // to upper or lower case
  bool is_indexed = false;  // by a key that is computed
  bool is_image = false;    // read through `images`, whose members are parts of this text
  bool is_operand = false;  // of a function or comparison of JMESPath
  bool is_compared_with_null = false;
  // Outside of messages, it decides something other than by being equal to one of `constants`, or
  // by starting with one. So no list of values reaches all that the rule may do with it.
  bool has_other_tests = false;

  // How much of a map or list may decide a result, besides its members that have a path of their
  // own.
  bool is_whole = false;       // all of it: it is compared, or passed to a function
  bool is_enumerated = false;  // it is counted or iterated: the keys of a map, the length of a list
  bool is_ordered = false;     // an item is picked by its position
  Texts tested_keys;           // whose presence `in` asks about
};

// A list item that a write leads through.
struct Item {
  std::string list;         // its path
  std::string name;         // or kAnyStep
  bool may_be_new = false;  // a merge names it without an anchor, and so adds it if it is missing
};

struct Write {
  std::string path;
  std::string op;  // "merge", or the operation of a JSON Patch
  std::vector<Item> items;
  std::optional<std::string> value = {};    // as JSON, if it is a constant
  std::vector<std::string> constants = {};  // in the value of a merge
  bool is_by_position = false;  // `path` is a list, and the patch ends in `-` or an index
  bool is_default = false;      // `+( )`: only where the field is missing
};

// Any part may be kUnknown.
struct Resource {
  std::string api_version;
  std::string name;  // "deployments"
  auto operator<=>(const Resource&) const = default;
};

// Objects that CEL spells out or looks up. Any part may be kUnknown.
struct Objects {
  std::string api_version;
  std::string kind = {};      // if they are spelled out
  std::string resource = {};  // if they are looked up
  std::string ns = {};        // empty: all, or none
  std::string name = {};      // empty: all
  auto operator<=>(const Objects&) const = default;
};

// What a policy uses outside the cluster's API.
struct Outside {
  bool images = false;              // it verifies images, or reads them from a registry
  bool http = false;                // it calls services
  bool has_unknown_host = false;    // of such a call
  std::set<std::string> hosts;      // HOST or HOST:PORT
  std::set<std::string> secrets;    // pull secrets and keys, as NAME or NAMESPACE/NAME
  std::set<std::string> providers;  // of registry logins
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

// A rule of a classic policy. Any other document is one rule without a name.
struct Rule {
  doc::Value document;
  doc::Value spec;  // the rule as written, or the document's spec
  std::string_view name;
  policy::Family family = policy::Family::kNative;
  Type type = Type::kOther;

  std::map<std::string, Read, std::less<>> reads;  // with each path, all that lead to it
  std::vector<Write> writes;
  Texts calls;      // "semver_compare", "resource.get"
  Texts constants;  // all strings of its fields and expressions, other than messages
  Texts products;   // the kinds or resources that it generates, or changes as targets
  bool checks_pod_security = false;
  bool has_unknown_reads = false;  // it may read fields of the object that `reads` lacks

  std::set<Resource> resources;  // that it looks up by name
  Texts api_paths;               // that it gets
  Texts posts;                   // the API paths or resources that it posts to
  std::set<std::pair<std::string, std::string>> config_maps;  // namespace and name
  std::set<Objects> looked_up;                                // where it reads `resources`
  std::set<Objects> written;      // what CEL generates, or computes as targets
  std::set<Objects> bound_roles;  // the `roleRef` of each binding that it spells out
  Texts global_entries;           // the GlobalContextEntries that it reads
  Outside outside;

  // Whether the rule uses the value at `path` itself, and not only members of it.
  bool ReadsWhole(std::string_view path) const;
  bool ReadsClock() const;
  bool IsRandom() const;
};

// `document` is a policy, binding, exception or GlobalContextEntry. Parts that are invalid read
// nothing.
std::vector<Rule> RulesOf(const doc::Value& document);
// One rule of a classic policy, which need not be among those of `document`.
Rule ClassicRule(const doc::Value& document, const doc::Value& rule);

// What one expression reads.
std::vector<std::string> PathsOfCel(std::string_view expression);

// The names of the `variables` that one expression uses.
Texts VariablesOfCel(std::string_view expression);

Outside OutsideOf(const doc::Value& document);
// Whether some constant of the document has this text in it.
bool HasConstantWith(const doc::Value& document, std::string_view part);

// Whether `path` is `parent` or leads below it. kAnyStep equals every step.
bool IsWithin(std::string_view path, std::string_view parent);
// Whether a place is a message, which decides nothing.
bool IsMessage(std::string_view place);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_ANALYSIS_H_
