#ifndef PORTCULLIS_AUTOGEN_GENERATE_H_
#define PORTCULLIS_AUTOGEN_GENERATE_H_

// A Kyverno policy about Pods holds for the workloads that make Pods, too: `autogen` writes a rule
// for Deployments and the like from the rule for Pods (docs/spec/kyverno-cel-policies.md 9). In it,
// `object.spec.containers` has become `object.spec.template.spec.containers`.
//
// How a family uses it, for ValidatingPolicy, MutatingPolicy, ImageValidatingPolicy and their
// namespaced kinds:
//   1. Generate(policy, arena), unless the evaluation mode is JSON.
//   2. Compile the `spec` of each variant as that of a policy with the same name, actions,
//      failurePolicy and exceptions. A request matches the Pod rule or one variant. A variant
//      without matchConstraints matches nothing.
//   3. The variant `extract` is for workloads of kinds that are not built in. It has the Pod rule's
//      own spec, to be evaluated on each Pod template that the object holds (9.10).
//   4. The conditions of exceptions are evaluated as RewriteExpression(text, group,
//      AuthorOfException()) gives them, and in no other form (9.7). An exception with a condition
//      that cannot be moved exempts no workload.
//   5. With `move_patch_paths`, pass `path` and `from` of every JSONPatch operation through
//      MovePointer() after evaluation: before it, some of them are not known.
//
// Pure functions, thread-safe. The `spec` of a variant shares values with the policy, and the rest
// of it lives in `arena`.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"

namespace portcullis::autogen {

// Where the workloads of a variant keep their Pod template.
enum class Group : std::uint8_t {
  kDefaults,  // spec.template
  kCronJobs,  // spec.jobTemplate.spec.template
  kExtract,   // found at evaluation
};

// A kind of workload.
struct Target {
  std::string group;
  std::string version;
  std::string resource;
  std::string kind;

  bool operator==(const Target&) const = default;
};

// What became of one expression of the policy.
struct Note {
  enum class Outcome : std::uint8_t { kMoved, kKept, kRefused };
  Outcome outcome = Outcome::kKept;
  std::string path;  // `spec.validations[0].expression`
  std::string before;
  std::string after;
  std::string reason;
};

struct Variant {
  Group group = Group::kDefaults;
  std::string key;     // `defaults`, `cronjobs`, `extract`
  std::string prefix;  // of the names of generated rules: `autogen-defaults-`
  std::vector<Target> targets;
  doc::Value spec;
  bool move_patch_paths = false;
  std::vector<Note> notes;
  bool is_beside_debugging = false;  // the rule for Pods also lists `pods/ephemeralcontainers`
};

// Workloads to which the policy does not apply, because some expression cannot be moved without
// changing its meaning. The rule for Pods applies all the same.
struct Refusal {
  std::string key;
  std::vector<Target> targets;
  std::vector<Note> notes;  // at least one kRefused
};

struct Generated {
  bool eligible = false;
  std::string reason;  // why not eligible
  std::vector<Variant> variants;
  std::vector<Refusal> refusals;
  std::vector<std::string> warnings;  // about controllers that mean nothing
};

// `policy` is the whole object, with apiVersion, kind and metadata.
Generated Generate(const doc::Value& policy, base::Arena& arena);

// Who wrote an expression. It decides what the expression means on a workload.
enum class Author : std::uint8_t {
  // A rule about Pods: `object.spec` and the labels and annotations are those of the Pod template.
  kPolicy,
  // The same; what its Object{} and JSONPatch{} literals construct is moved to the template too.
  kMutatingPolicy,
  // A PolicyException speaks of the resource that is exempt, so `object.metadata` is always that of
  // the workload. An expression that reads `object.kind`, `object.spec.template` or
  // `object.spec.jobTemplate` was written for workloads and stays as it is; in any other,
  // `object.spec` is that of the Pod template.
  kException,
};

// What an expression about a Pod says on a workload of `group`: `object.spec.containers` becomes
// `object.spec.template.spec.containers`. The error kUnsupported says why it cannot be moved. Text
// that is no CEL is returned as it is.
base::Result<std::string> RewriteExpression(std::string_view text, Group group,
                                            Author author = Author::kPolicy);

// Turns a JSON pointer into a Pod into one into the workload: `/spec/x` becomes
// `/spec/template/spec/x`. Pointers that lead into the template already stay as they are, and so do
// those to members that a workload has itself, such as `/metadata/name`.
std::string MovePointer(std::string_view pointer, Group group);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_GENERATE_H_
