#ifndef PORTCULLIS_DOC_GO_TEXT_H_
#define PORTCULLIS_DOC_GO_TEXT_H_

// Documents as Go's fmt prints them with %v: `map[a:1 b:[x <nil>]]`. Messages of Kubernetes and
// Kyverno show values so, and conditions of classic policies compare such texts. Strings stand as
// they are, keys are sorted. Pure, thread-safe.

#include <string>

#include "doc/value.h"

namespace portcullis::doc {

// Appends at most `limit` bytes. A longer text is cut, and ends in "...".
void AppendGoText(std::string& out, const Value& value, std::size_t limit);

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_GO_TEXT_H_
