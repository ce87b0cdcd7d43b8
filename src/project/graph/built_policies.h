#ifndef PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_
#define PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_

// Finds the policy and the source file behind a problem in the output of Helm or Kustomize. Users
// cannot open that output, so messages and baseline entries name the source. Not thread-safe.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/error.h"
#include "doc/path.h"
#include "input/document.h"
#include "project/graph/origins.h"

namespace portcullis::project {

// Returns the path of the innermost field that begins at or before the given line and column.
doc::Path FieldAtPlace(const input::Document& object, const base::SourceSpan& place);

class BuiltPolicies {
 public:
  struct Policy {
    input::Document document;
    // The policy as it would be without its release. It is `document` if there is no such policy.
    input::Document plain;
  };

  explicit BuiltPolicies(Origins& origins) : origins_(origins) {}

  // Registers a document among the policies. One that no tool has built is ignored.
  void Add(const input::Document& document, const input::Document& plain);

  // Returns the built policy, binding or exception that the problem is about, or null.
  const Policy* Find(const base::Error& problem) const;
  // Returns the policy's source file, or for a chart the name of its rendered template.
  std::string SourceOf(const Policy& policy);
  // Moves a problem about a built policy to the field's source, and names the policy in its hint.
  void PointToSource(base::Error& problem);

 private:
  Origins& origins_;
  // The key is the name of the output, and the document's first line in it.
  std::map<std::pair<std::string, std::uint32_t>, Policy> policies_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_
