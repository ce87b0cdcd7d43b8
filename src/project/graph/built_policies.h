#ifndef PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_
#define PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_

// Finds the policy and the source file behind a problem in the output of Helm or Kustomize. Users
// cannot open that output, so messages and baseline entries name the source. Not thread-safe.

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "doc/path.h"
#include "input/document.h"
#include "project/graph/origins.h"

namespace portcullis::project {

// Returns the path of the innermost field that begins at or before the given line and column.
doc::Path FieldAtPlace(const input::Document& object, const base::SourceSpan& place);

class BuiltPolicies {
 public:
  explicit BuiltPolicies(Origins& origins) : origins_(origins) {}

  // Registers a document that the run judges with. One that no tool has built is ignored.
  void Add(const input::Document& document);
  // Registers a document as the policy inputs give it without any release.
  void AddPlain(const input::Document& document) { plain_.push_back(document); }

  // Returns the built policy, binding or exception that the problem is about, or null.
  const input::Document* Find(const base::Error& problem) const;
  // Returns the policy's source file, or for a chart the name of its rendered template.
  std::string SourceOf(const input::Document& policy);
  // Returns the plain documents of the policy's kind and name. If its release has renamed it, these
  // are the ones from its source.
  std::vector<input::Document> PlainFormsOf(const input::Document& policy);
  // Moves a problem about a built policy to the field's source, and names the policy in its hint.
  void PointToSource(base::Error& problem);

 private:
  Origins& origins_;
  // The key is the name of the output, and the document's first line in it.
  std::map<std::pair<std::string, std::uint32_t>, input::Document> policies_;
  std::vector<input::Document> plain_;
};

}  // namespace portcullis::project

#endif  // PORTCULLIS_PROJECT_GRAPH_BUILT_POLICIES_H_
