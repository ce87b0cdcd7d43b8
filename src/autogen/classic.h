#ifndef PORTCULLIS_AUTOGEN_CLASSIC_H_
#define PORTCULLIS_AUTOGEN_CLASSIC_H_

// Rules for Pod controllers in policies of kyverno.io (docs/spec/kyverno-classic.md 11): from a
// rule `r` about Pods come `autogen-r` for Deployments and the like and `autogen-cronjob-r`.
//
//   const ComputedRules computed = autogen::ClassicRules(policy, arena);
//   for (const ComputedRule& rule : computed.rules) Compile(rule.rule);      // once, at load
//   ...
//   if (rule.IsFor(request.kind)) Evaluate(rule);                            // on each request
//
// Kyverno asks so before it validates. Before it mutates it takes all rules that are IsForAll(): a
// generated rule whose filters match other kinds too then changes objects of those kinds.
//
// Where a finding about a rule stands in the author's text:
//
//   spec.rules[rule.source] and below it rule.SourcePath({"validate", "pattern", "spec", ...})
//
// Pure functions, thread-safe. A generated rule shares values with the policy, and the rest of it
// lives in `arena`.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "autogen/generate.h"
#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"
#include "model/policy.h"

namespace portcullis::autogen {

// Names the Pod controllers for which a policy gets rules.
inline constexpr std::string_view kControllersAnnotation =
    "pod-policies.kyverno.io/autogen-controllers";

// What a compiled rule keeps of a ComputedRule.
struct RuleOrigin {
  doc::Value rule;
  std::size_t source = 0;  // the number of the author's rule that this one is, or is made of
  bool generated = false;
  Group group = Group::kDefaults;  // of a generated rule: where the workloads keep their template
  // A generated rule is for these kinds only, named as the policy's annotation names them; a rule
  // of the author's is for all but these.
  std::vector<std::string> kinds;
  bool has_targets = false;  // it mutates existing objects
  // True if a generated rule reads the workload's `metadata.namespace`. Kyverno reads that of the
  // Pod template, which has none.
  bool reads_namespace = false;
  // True if its CEL reads the Pod template where Kyverno reads the workload, as for `object.?spec`.
  bool has_missed_selection = false;

  // Whether the rule is evaluated for objects of this kind.
  bool IsFor(std::string_view kind) const;
  // Whether it is one of the rules of the policy when nobody names a kind.
  bool IsForAll() const { return generated || kinds.empty(); }
  // From a place in this rule to the place of the same text in the author's rule.
  doc::Path SourcePath(doc::PathView path) const;
};

struct ComputedRule : RuleOrigin {
  model::Rule decoded = {};  // of `rule`
};

struct ComputedRules {
  // The author's in their order, then for each the generated ones.
  std::vector<ComputedRule> rules;
  std::string reason;  // why none was generated; empty if some were
  // Rules that would have others for `missing_kinds`, did they not stand beside the one of
  // `reason`.
  std::vector<std::string> left_out;
  std::vector<std::string> missing_kinds;
  std::vector<std::string> warnings;  // about what the author may have meant otherwise
};

// `policy` is a whole ClusterPolicy or Policy; members of other types than theirs count as absent.
ComputedRules ClassicRules(const doc::Value& policy, base::Arena& arena);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_CLASSIC_H_
