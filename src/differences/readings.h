#ifndef PORTCULLIS_DIFFERENCES_READINGS_H_
#define PORTCULLIS_DIFFERENCES_READINGS_H_

// Finds the parts of a classic rule or exception that Portcullis reads by their plain meaning,
// where Kyverno does not. It asks the code that the engine itself uses. The function is pure.

#include "analysis/analysis.h"

namespace portcullis::differences {

// Returns the names for `rule.readings`, which table/README.md explains.
analysis::Texts ReadingsOf(const analysis::Rule& rule);

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_READINGS_H_
