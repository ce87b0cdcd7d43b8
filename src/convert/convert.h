#ifndef PORTCULLIS_CONVERT_CONVERT_H_
#define PORTCULLIS_CONVERT_CONVERT_H_

// Converts one classic policy, with its exceptions, to CEL (docs/convert.md).
//
//   tree       the syntax tree of the CEL that is written, its simplifier and printer
//   language   JMESPath, variables, conditions and patterns as such trees
//   rules      each kind of rule as a policy
//   repository the files that `convert` reads and writes, and the work that it leaves to its user
//   check.cc   the search for an object on which the result differs from the original
//
// One thread for each call. A result owns all that it holds.

#include <functional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "model/exception.h"

namespace portcullis::convert {

// The requests that the installation keeps from its policies. The values are borrowed.
struct Exemptions {
  std::vector<std::string> namespaces;
  doc::Value config = doc::Value::EmptyMap();  // the data of Kyverno's ConfigMap
  doc::Value flags = doc::Value::EmptyMap();   // those of `serve`, under the keys of that ConfigMap
};

struct Options {
  bool is_native = false;
  // Keeps admitting updates of objects that already violate an enforcing rule.
  bool keeps_tolerance = true;
  // Converts a merge after which Kyverno runs the init containers in another order.
  bool keeps_init_order = false;
  // `*` and `?` in the values of a request are no wildcards for the set operators.
  bool takes_values_literally = false;
  std::size_t max_objects = 1500;  // of the search
  std::uint64_t seed = 1;
  std::span<const input::Document> crds;
  Exemptions exemptions;  // for native policies
  // Converts conditions on attestations, although CEL checks only one attestation of a type.
  bool checks_one_attestation = false;
  // Each gives the Flux variables in a YAML text one set of values. The search tries all of them.
  std::vector<std::function<std::string(const std::string&)>> substitutions = {};
};

// A policy that one or more classic rules have become.
struct NewPolicy {
  std::string kind;
  std::string name;
  std::vector<std::string> rules;  // their names, also those for Pod controllers
  std::vector<std::string> kinds;  // that it matches

  bool validates() const;  // objects or images; the other kinds write or delete objects
};

// One way in which a new policy differs, in words that policies share.
struct DifferenceNote {
  std::string text;
  // For a note that needs no action: what the summary shows instead of the text.
  std::string title = {};
  std::string link = {};

  auto operator<=>(const DifferenceNote&) const = default;
};

struct Conversion {
  enum class State : std::uint8_t { kConverted, kDeclined, kInvalid };

  State state = State::kConverted;
  base::ErrorList problems;  // why it is declined or invalid, with file and line
  std::string text;          // the YAML of the new policies, with their notes as comments
  std::string draft;         // the same, of a policy that was declined after its translation
  std::vector<std::string> exceptions;  // the YAML for each exception that was given; may be empty
  std::vector<NewPolicy> policies;
  std::vector<std::string> notes;
  std::vector<std::string> hand_over;    // the lines that say how to keep the generated objects
  std::set<DifferenceNote> differences;  // from the original
  std::set<std::string> kinds_without_group;  // which no longer mean unknown kinds of these names
  std::size_t objects = 0;  // on which the search compared both; 0 if neither applied to any
  std::string unchecked;    // what the search could not exercise; empty if nothing
  // The names of the synchronized rules for claims, volumes, Namespaces or passwords.
  std::vector<std::string> unsafe_in_kyverno;

  bool is_converted() const { return state == State::kConverted; }
};

bool IsClassicPolicy(const input::Document& document);
bool IsClassicException(const input::Document& document);
// Whether a classic exception, or one of its references, names the policy.
bool Names(const model::PolicyReference& reference, const input::Document& policy);
bool RefersTo(const input::Document& exception, const input::Document& policy);

Conversion Convert(const input::Document& policy, std::span<const input::Document> exceptions,
                   const Options& options);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_CONVERT_H_
