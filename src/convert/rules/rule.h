#ifndef PORTCULLIS_CONVERT_RULES_RULE_H_
#define PORTCULLIS_CONVERT_RULES_RULE_H_

// Describes a classic rule as the converter sees it, and the CEL policies that it becomes.
//
// A rule for Pods and the rules that it implies for their controllers become one policy that lists
// all those resources and reads `variables.pod`. The autogen of CEL policies is not used, for three
// reasons. It leaves out ReplicationControllers. Before Kyverno 1.20 it is off if a policy lists
// `pods/ephemeralcontainers`. In Kyverno it does not rewrite `.?` or JSON patches.

#include <set>
#include <span>
#include <string>
#include <vector>

#include "convert/language/scope.h"
#include "convert/rules/selection.h"
#include "model/policy.h"
#include "policy/common/reads.h"

namespace portcullis::convert {

// The classic policy, and how it is to be converted.
struct Source {
  doc::Value document;
  doc::Value spec;
  model::Settings settings;
  std::string name;
  std::string ns;          // the namespace of a Policy or CleanupPolicy
  policy::Reads reads;     // what the policy's rules and exceptions read
  bool is_native = false;  // true if the result is a native policy
  // If true, updates of objects that already violate a rule stay allowed.
  bool keeps_tolerance = true;
  // If true, a merge is converted even if Kyverno would reorder the init containers.
  bool keeps_init_order = false;
  // If true, it is acceptable to check one attestation of a type, where the classic rule checks
  // all.
  bool checks_one_attestation = false;
  // True if the conversion differed from the original without `reinvocationPolicy: IfNeeded`.
  bool needs_reinvocation = false;
  // The fields that the policy's own CEL reads without a has() test, although they may be missing.
  std::set<std::string> absent_fields;
};

struct Rule {
  doc::Value body;   // the whole rule
  std::string path;  // such as `spec.rules[1]`
  std::string name;  // the rule's name, without an autogen prefix
  // The name suffix, such as `-controllers`, of a generated rule that becomes its own policy.
  std::string suffix;
  Selection selection;
  model::Rule decoded = {};  // the decoded form of `body`
  // True if the rule covers Pod controllers, and reads their own `metadata.namespace`.
  bool reads_namespace = false;
};

// A new CEL policy while it is being built. It gets its name last.
struct Draft {
  std::string kind;    // the kind without the prefix `Namespaced`
  std::string suffix;  // a name suffix that distinguishes the policies of one rule
  std::vector<Rule> rules;
  doc::Value spec;
  std::vector<std::string> notes;  // notes for the user, printed as comments
  bool looks_up = false;  // true if the policy reads other objects, a registry or a service
  std::string name;
  // True if the classic rule pins its skipped images to a digest, and this policy does not.
  bool leaves_unpinned = false;
  // True if the policy needs the annotation autogen::kSparesControllers.
  bool spares_controllers = false;
};
using Drafts = std::vector<Draft>;

// Returns the rules of a policy, each with all operations for which Kyverno would evaluate it.
std::vector<Rule> RulesOf(const Source& source, Job& job);

// Says which state of the object a rule is translated for.
enum class View : std::uint8_t {
  kRequest,
  kOldObject,      // the stored object of an UPDATE, as if it were created
  kFromTarget,     // `object` is the target of a mutation
  kWithoutImages,  // the request, with `images` missing as in a deletion
};

// Returns CEL for the object of the request. For a DELETE, that is the old object.
Expr SubjectOf(const Selection& selection, View view);
// Returns a CEL variable, such as `variables.pod`, that holds the Pod or the Pod template of its
// controller.
Expr PodOf(const Expr& object, const std::string& name, int stage = 0);
// Returns `object` with the Shape that the schemas of these resources give it.
Cases ObjectOf(const Expr& object, const std::vector<Resource>& resources, const Job& job);

// Returns the variables that the rule can read, including its context entries.
Scope ScopeOf(const Rule& rule, const Source& source, Job& job, View view = View::kRequest,
              int stage = 0);
BlockReading ReadingOf(const Rule& rule, const Scope& scope, View view = View::kRequest);

// The conditions that decide whether a rule applies to a request for its resources.
struct Applicability {
  Expr matches;
  Expr is_excluded;
  Verdict preconditions;

  Expr selected() const { return And(matches, Not(is_excluded)); }
};
// Translates the rule's `match`, `exclude` and `preconditions`. `has_constraints` says that the
// policy's matchConstraints come from this rule alone.
Applicability ApplicabilityOf(const Rule& rule, const Source& source, const Scope& scope,
                              View view = View::kRequest, bool has_constraints = true);

// Returns the rule without the operations for which it never applies, or for which `acts` returns
// false.
Rule Narrowed(Rule rule, const Source& source, Job& job,
              const std::function<bool(const Rule&, const Scope&)>& acts = {});

// These functions each convert one kind of rule, and append the new policies to `out`. Rules that
// mutate the same objects share one policy, which keeps their order.
void ConvertValidate(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertMutate(const std::vector<Rule>& rules, const Source& source, Job& job, Drafts& out);
void ConvertMutateExisting(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertGenerate(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertVerifyImages(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertCleanup(const Source& source, Job& job, Drafts& out);

// Returns numbered steps and commands that transfer the generated objects of synchronized rules to
// the new policies. Returns nothing if there is no such rule. The drafts must already have names,
// and `exceptions` are the converted exceptions.
std::vector<std::string> HandOverSteps(const Drafts& drafts, std::span<const doc::Value> exceptions,
                                       const Source& source);

// Returns the names of the synchronized rules whose objects lose data when Kyverno deletes and
// recreates them, as it does every hour for a GeneratingPolicy.
std::vector<std::string> RulesUnsafeInKyverno(const Drafts& drafts, const Source& source);

// Converts a classic exception into PolicyExceptions that give the same exemptions from the new
// policies.
std::vector<doc::Value> ConvertException(const doc::Value& exception, const Source& source,
                                         const Drafts& drafts, Job& job);

// Returns the metadata of `document` under another name, without the fields that a server or tool
// has added.
doc::Value MetadataFor(const doc::Value& document, std::string_view name, bool keeps_namespace,
                       base::Arena& arena);

// Names the new policies. If all come from one rule, they are named after the classic policy.
// Otherwise the rule's name is appended.
void NameDrafts(Drafts& drafts, const Source& source);
// Returns the new policy's kind, such as `ValidatingPolicy` or `NamespacedValidatingPolicy`.
std::string KindOf(const Draft& draft, const Source& source);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_RULE_H_
