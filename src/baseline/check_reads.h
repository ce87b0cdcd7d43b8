#ifndef PORTCULLIS_BASELINE_CHECK_READS_H_
#define PORTCULLIS_BASELINE_CHECK_READS_H_

// What one check of a policy reads, from the analysis of its expressions. A check is what fails on
// its own: one validation of a CEL policy, or else one rule. Where the analysis cannot tell, the
// check reads the whole object. Pure functions.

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
  // Whether the fields that select objects count too. They do if an evaluation error may be theirs.
  bool with_conditions = false;

  auto operator<=>(const Check&) const = default;
};

struct CheckReads {
  ReadFields object;
  ReadFields lookups;                  // of each parameter, Namespace or other object it is given
  std::vector<std::string> constants;  // of its expressions and patterns
  bool calls_outside = false;          // a registry or a service, which must get no made-up object
};

CheckReads ReadsOf(const doc::Value& policy, const Check& check);

}  // namespace portcullis::baseline

#endif  // PORTCULLIS_BASELINE_CHECK_READS_H_
