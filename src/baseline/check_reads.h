#ifndef PORTCULLIS_BASELINE_CHECK_READS_H_
#define PORTCULLIS_BASELINE_CHECK_READS_H_

// Finds the fields that one check of a policy reads, by analysing its expressions. A check is one
// validation of a CEL policy, or one rule of a Kyverno ClusterPolicy or Policy. For example, the
// check `object.spec.replicas <= 5` reads only `spec.replicas`.
//
// With this, a baseline (the committed file of accepted findings) can keep accepting a failure when
// an unrelated field of the object changes.

#include <compare>
#include <cstddef>
#include <string>
#include <vector>

#include "baseline/read_fields.h"
#include "doc/value.h"

namespace portcullis::baseline {

// Selects one check of a policy.
struct Check {
  // The rule's name as results show it, including any `autogen-` prefix.
  std::string rule;
  // The position of the CEL validation in its list, counted from 1. It is 0 for a rule without CEL
  // validations.
  std::size_t validation = 0;
  // The kind of the checked object, such as "Deployment".
  std::string kind = {};
  // If true, the fields that match conditions and preconditions read are included. Set this for an
  // evaluation error, which may come from one of those conditions.
  bool with_conditions = false;

  auto operator<=>(const Check&) const = default;
};

struct CheckReads {
  // The fields that the check reads in the checked object.
  ReadFields object;
  // The fields that the check reads in parameters, Namespaces and other objects that it looks up.
  ReadFields lookups;
  // The literals in the check's expressions and patterns.
  std::vector<std::string> constants;
  // True if the check calls an image registry or an HTTP service. Callers must then not evaluate it
  // on experimental copies of the object.
  bool calls_outside = false;
};

// Returns what `check` reads. If the analysis cannot tell, the result says that the check reads the
// whole object. This is a pure function.
CheckReads ReadsOf(const doc::Value& policy, const Check& check);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_CHECK_READS_H_
