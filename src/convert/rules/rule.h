#ifndef PORTCULLIS_CONVERT_RULES_RULE_H_
#define PORTCULLIS_CONVERT_RULES_RULE_H_

// A classic rule as the converter sees it, and the CEL policies that it becomes.
//
// A rule for Pods and the rules that it implies for their controllers become one policy that lists
// all those resources and reads `variables.pod`. The autogen of CEL policies is not used: it leaves
// out ReplicationControllers, is off beside `pods/ephemeralcontainers` before Kyverno 1.20, and in
// Kyverno does not rewrite optional selection or JSON patches.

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
  std::string ns;                       // of a Policy or CleanupPolicy
  policy::Reads reads;                  // by its rules and exceptions
  bool is_native = false;               // the target
  bool keeps_tolerance = true;          // for updates of objects that already violate a rule
  bool keeps_init_order = false;        // also where Kyverno's merge changes it
  bool checks_one_attestation = false;  // of a type, where the classic rule checks all
  bool needs_reinvocation = false;      // the search has found a difference without it
  std::set<std::string> absent_fields;  // that its own CEL reads without a guard
};

struct Rule {
  doc::Value body;     // the whole rule
  std::string path;    // `spec.rules[1]`
  std::string name;    // as its author wrote it
  std::string suffix;  // for a generated rule that stands alone, such as `-controllers`
  Selection selection;
  model::Rule decoded = {};  // of `body`
};

// A CEL policy before it has a name.
struct Draft {
  std::string kind;    // never with `Namespaced`
  std::string suffix;  // tells it from other policies of its rule
  std::vector<Rule> rules;
  doc::Value spec;
  std::vector<std::string> notes;  // what its reader must know
  bool looks_up = false;           // it reads other objects, or a registry
  std::string name;
  bool leaves_unpinned = false;     // the images that the classic rule skips, but pins
  bool spares_controllers = false;  // it needs autogen::kSparesControllers
};
using Drafts = std::vector<Draft>;

// The rules of a policy, each with all operations for which Kyverno would evaluate it.
std::vector<Rule> RulesOf(const Source& source, Job& job);

// Which state of the object a rule is translated for.
enum class View : std::uint8_t {
  kRequest,
  kOldObject,      // the stored object of an UPDATE, as if it were created
  kFromTarget,     // `object` is the target of a mutation
  kWithoutImages,  // the request, with `images` missing as in a deletion
};

// The object of the request, also if that deletes it.
Expr SubjectOf(const Selection& selection, View view);
// `variables.pod`: the Pod, or the Pod template of its controller.
Expr PodOf(const Expr& object, const std::string& name, int stage = 0);
// An object of these resources, with what is known of its fields.
Cases ObjectOf(const Expr& object, const std::vector<Resource>& resources, const Job& job);

// The variables of the rule, with its context.
Scope ScopeOf(const Rule& rule, const Source& source, Job& job, View view = View::kRequest,
              int stage = 0);
BlockReading ReadingOf(const Rule& rule, const Scope& scope, View view = View::kRequest);

// What decides whether a rule applies to a selected request.
struct Applicability {
  Expr matches;
  Expr is_excluded;
  Verdict preconditions;

  Expr selected() const { return And(matches, Not(is_excluded)); }
};
// `has_constraints`: the policy's matchConstraints are those of this rule alone.
Applicability ApplicabilityOf(const Rule& rule, const Source& source, const Scope& scope,
                              View view = View::kRequest, bool has_constraints = true);

// The rule without the operations for which it never applies, or for which `acts` is false.
Rule Narrowed(Rule rule, const Source& source, Job& job,
              const std::function<bool(const Rule&, const Scope&)>& acts = {});

// One function for each kind of rule. Rules that mutate the same objects share a policy, which
// keeps their order.
void ConvertValidate(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertMutate(const std::vector<Rule>& rules, const Source& source, Job& job, Drafts& out);
void ConvertMutateExisting(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertGenerate(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertVerifyImages(const Rule& rule, const Source& source, Job& job, Drafts& out);
void ConvertCleanup(const Source& source, Job& job, Drafts& out);

// How the objects of a policy's synchronized rules become those of its named drafts: lines with
// numbered steps and their commands. Empty if it has no such rule. `exceptions` are the new ones.
std::vector<std::string> HandOverSteps(const Drafts& drafts, std::span<const doc::Value> exceptions,
                                       const Source& source);

// The names of the synchronized rules whose objects lose data when Kyverno deletes and recreates
// them, as it does every hour for a GeneratingPolicy.
std::vector<std::string> RulesUnsafeInKyverno(const Drafts& drafts, const Source& source);

// The PolicyExceptions that give `exception`'s exemptions from these policies.
std::vector<doc::Value> ConvertException(const doc::Value& exception, const Source& source,
                                         const Drafts& drafts, Job& job);

// The metadata of `document` under another name, without what a server or tool has added.
doc::Value MetadataFor(const doc::Value& document, std::string_view name, bool keeps_namespace,
                       base::Arena& arena);

// `ValidatingPolicy` or `NamespacedValidatingPolicy`.
std::string KindOf(const Draft& draft, const Source& source);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_RULES_RULE_H_
