#ifndef PORTCULLIS_DIFFERENCES_FACTS_H_
#define PORTCULLIS_DIFFERENCES_FACTS_H_

// Describes each rule as a document of facts, which the CEL expressions in the table of differences
// read (table/README.md). The functions are pure.

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::differences {

// Returns a document's kind and name for messages, such as "Policy shop/labels".
std::string SubjectOf(const doc::Value& document);
// Returns the resource of a kind: "deployments" for "apps/v1/Deployment", and "pods/status" for
// "Pod/status". A resource name is returned unchanged.
std::string ResourceOfKind(std::string_view kind);

// The kinds that a cluster serves in only one version, in the form "argoproj.io/Workflow".
using SingleVersionKinds = std::set<std::string>;

// Returns a list with the facts of each rule in `documents`. The list borrows from the documents
// and from `arena`.
doc::Value FactsOf(std::span<const doc::Value> documents, base::Arena& arena,
                   const SingleVersionKinds& single = {});

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_FACTS_H_
