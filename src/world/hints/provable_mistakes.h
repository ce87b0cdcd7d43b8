#ifndef PORTCULLIS_WORLD_HINTS_PROVABLE_MISTAKES_H_
#define PORTCULLIS_WORLD_HINTS_PROVABLE_MISTAKES_H_

// Finds the parts of a policy or exception that cannot do what they say, whatever the request is
// (docs/reference/checking-files/check.md, "Provable mistakes"):
//
//   namespaces: []                      was an exemption's only limit, so all namespaces are exempt
//   containers: [{a: b}, {c: d}]        the second item of a pattern's list is never checked
//   =(labels): {=(debug): false}        a label's pattern that is not a string is never checked
//   imageReferences: [example.com/app]  no image matches, because every image has a tag or digest
//   keyless: {issuer: ...}              the attestor names no signer
//
// Such a document is refused when it is written, but it always loads, so that a stored one goes on
// working as before. The function is pure.

#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::world {

struct ProvableMistake {
  // The error has a field path and a hint. Its message names no position, so it stays the same
  // while other parts of the document are edited.
  base::Error error;
  std::string_view rule;  // The name of the rule. It is empty in an exception.
};

// Returns at most 100 mistakes. The document must have loaded, and must outlive the result.
std::vector<ProvableMistake> FindProvableMistakes(const doc::Value& document);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_HINTS_PROVABLE_MISTAKES_H_
