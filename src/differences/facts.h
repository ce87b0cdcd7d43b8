#ifndef PORTCULLIS_DIFFERENCES_FACTS_H_
#define PORTCULLIS_DIFFERENCES_FACTS_H_

// The accounts of rules as documents, for the expressions of the table (table/README.md). Pure.

#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::differences {

// "Policy shop/labels".
std::string SubjectOf(const doc::Value& document);
// "deployments" for "apps/v1/Deployment", and "pods/status" for "Pod/status". A resource stays.
std::string ResourceOfKind(std::string_view kind);

// The kinds that a cluster serves in only one version, as "argoproj.io/Workflow".
using SingleVersionKinds = std::set<std::string>;

// A list with one item for each rule of the documents. It borrows from them and from `arena`.
doc::Value FactsOf(std::span<const doc::Value> documents, base::Arena& arena,
                   const SingleVersionKinds& single = {});

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_FACTS_H_
