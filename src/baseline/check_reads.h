#ifndef PORTCULLIS_BASELINE_CHECK_READS_H_
#define PORTCULLIS_BASELINE_CHECK_READS_H_

// Finds the fields that one check of a policy reads, by analysing its expressions. A check is one
// validation of a CEL policy, or one rule of a classic policy. If the analysis cannot tell, the
// check counts as reading the whole object. Pure functions.

#include <compare>
#include <cstddef>
#include <string>
#include <vector>

#include "baseline/read_fields.h"
#include "doc/value.h"

namespace portcullis::baseline {

struct Check {
  std::string rule;            // as results name it, also with the prefix `autogen-`
  std::size_t validation = 0;  // its number, from 1; 0 if the rule has no validations
  std::string kind = {};       // of the object
  // Whether to include the fields that match conditions and preconditions read. Set this for an
  // evaluation error, which may come from one of those conditions.
  bool with_conditions = false;

  auto operator<=>(const Check&) const = default;
};

struct CheckReads {
  ReadFields object;
  // The fields that it reads in parameters, Namespaces and other objects that it looks up.
  ReadFields lookups;
  std::vector<std::string> constants;  // of its expressions and patterns
  // The check calls a registry or a service, so it must not be tried on made-up objects.
  bool calls_outside = false;
};

CheckReads ReadsOf(const doc::Value& policy, const Check& check);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_CHECK_READS_H_
