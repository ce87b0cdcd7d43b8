#ifndef PORTCULLIS_CONVERT_CONVERT_H_
#define PORTCULLIS_CONVERT_CONVERT_H_

// Converts one classic policy, with its exceptions, to CEL (docs/convert.md). The parts are:
//
//   tree       the syntax tree of the CEL that is written, its simplifier and printer
//   language   translates JMESPath, variables, conditions and patterns into such trees
//   rules      translates each kind of rule into a policy
//   repository the files that `convert` reads and writes, and the work that it leaves to its user
//   check.cc   the search for an object on which the result differs from the original
//
// Each call runs on one thread. A result owns all its data.

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "model/exception.h"

namespace portcullis::convert {

// Describes the requests that the installation exempts from all policies. The doc::Values are
// borrowed.
struct Exemptions {
  std::vector<std::string> namespaces;
  doc::Value config = doc::Value::EmptyMap();  // the data of Kyverno's ConfigMap
  // The flags of `serve`, stored under the same keys as in Kyverno's ConfigMap.
  doc::Value flags = doc::Value::EmptyMap();
};

struct Options {
  bool is_native = false;
  // If true, the new policy keeps admitting updates of objects that already violate an enforcing
  // rule.
  bool keeps_tolerance = true;
  // If true, a merge is converted even if Kyverno would then run the init containers in another
  // order.
  bool keeps_init_order = false;
  // If true, set operators such as AnyIn do not treat `*` and `?` in a request's values as
  // wildcards.
  bool takes_values_literally = false;
  // The largest number of objects on which one search compares the original with the conversion. A
  // conversion can run several searches.
  std::size_t max_objects = 1500;
  std::uint64_t seed = 1;
  std::span<const input::Document> crds;
  Exemptions exemptions;  // used only for native policies
  // If true, conditions on attestations are converted, although CEL checks only one attestation of
  // a type.
  bool checks_one_attestation = false;
  // Each function replaces the Flux variables in a YAML text with one set of values. The original
  // and the conversion are compared under each set.
  std::vector<std::function<std::string(const std::string&)>> substitutions = {};
};

// Describes a new policy that was converted from one or more classic rules.
struct NewPolicy {
  std::string kind;
  std::string name;
  // The names of the classic rules, including the generated rules for Pod controllers.
  std::vector<std::string> rules;
  std::vector<std::string> kinds;  // the kinds that the policy matches

  // Returns true if the policy validates objects or images. Other policies write or delete objects.
  bool validates() const;
};

// Describes one way in which a new policy differs from its original. The same text is used for
// every policy with that difference.
struct DifferenceNote {
  std::string text;
  // If the note needs no action, the summary shows this title instead of the text.
  std::string title = {};
  std::string link = {};

  auto operator<=>(const DifferenceNote&) const = default;
};

struct Conversion {
  enum class State : std::uint8_t { kConverted, kDeclined, kInvalid };

  State state = State::kConverted;
  base::ErrorList problems;  // Why the policy is declined or invalid, with file and line.
  std::string text;          // the YAML of the new policies, with their notes as comments
  std::string draft;  // The YAML of the new policies if they were translated, but then declined.
  // The converted YAML of each given exception. An entry may be empty.
  std::vector<std::string> exceptions;
  std::vector<NewPolicy> policies;
  std::vector<std::string> notes;
  // The lines that tell the user how to keep the objects that the classic policy generated.
  std::vector<std::string> hand_over;
  std::set<DifferenceNote> differences;  // how the new policies differ from the original
  // Kinds that the policy names without an API group. After conversion they no longer match unknown
  // kinds of the same name.
  std::set<std::string> kinds_without_group;
  // The number of objects on which the original and the conversion were compared, or 0 if neither
  // applied to any.
  std::size_t objects = 0;
  // Names what the comparison could not exercise, such as "signatures". It is empty if nothing was
  // left out.
  std::string unchecked;
  // The names of the synchronized generate rules whose objects may lose data if they are recreated:
  // PersistentVolumeClaims, PersistentVolumes, Namespaces, Secrets with random values, and objects
  // whose kind is known only at run time.
  std::vector<std::string> unsafe_in_kyverno;

  bool is_converted() const { return state == State::kConverted; }
};

bool IsClassicPolicy(const input::Document& document);
bool IsClassicException(const input::Document& document);
// These two functions return true if one reference of a classic exception, or any of its
// references, names the policy.
bool Names(const model::PolicyReference& reference, const input::Document& policy);
bool RefersTo(const input::Document& exception, const input::Document& policy);

Conversion Convert(const input::Document& policy, std::span<const input::Document> exceptions,
                   const Options& options);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_CONVERT_H_
