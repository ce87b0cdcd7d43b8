#ifndef PORTCULLIS_MISTAKES_REPLACED_FALSE_H_
#define PORTCULLIS_MISTAKES_REPLACED_FALSE_H_

// Finds classic conditions that compare `FIELD || DEFAULT` with a boolean, and give another result
// for the default than for `false`. JMESPath's `||` also replaces `false`, so such a condition
// treats `runAsNonRoot: false` like an absent field (docs/variables.md). It also finds `||` between
// two fields with the same last key, where the second replaces the `false` of the first. The
// function is pure.

#include "base/error.h"
#include "doc/path.h"
#include "guide/members.h"
#include "input/document.h"

namespace portcullis::mistakes {

// Returns a warning for each such condition below `part`. That is the path of a rule, or of the
// spec of a cleanup policy or an exception. `object` describes the objects that it matches.
base::ErrorList FindReplacedFalse(const input::Document& document, const doc::Path& part,
                                  const guide::Members& object);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_REPLACED_FALSE_H_
