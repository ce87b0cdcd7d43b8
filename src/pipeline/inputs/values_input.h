#ifndef PORTCULLIS_PIPELINE_INPUTS_VALUES_INPUT_H_
#define PORTCULLIS_PIPELINE_INPUTS_VALUES_INPUT_H_

// What a Values file says about a run (docs/spec/cli-and-server.md 2.5): namespaces, subresources,
// and the operation of requests, which may differ by policy and resource. One thread.

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "engine/manifest.h"
#include "engine/snapshot.h"
#include "input/document.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/test_source.h"
#include "testfile/test_file.h"
#include "world/builder.h"

namespace portcullis::pipeline {

class ValuesInput {
 public:
  // The first document of the file.
  void LoadFile(const std::string& path, DiagnosticSink& sink);
  // `values` of a test, which stands in `document`.
  void LoadInline(const doc::Value& values, const TestSource::Document& document,
                  DiagnosticSink& sink);
  // `k=v` texts of the command line; they win over nothing: files and they exclude each other.
  void Set(const std::vector<std::string>& assignments, DiagnosticSink& sink);
  // Policies that the values name and the set does not hold: nothing of them is used.
  void WarnUnknownPolicies(const engine::PolicySet& set, DiagnosticSink& sink) const;
  // Says that a manifest of this name was evaluated; after the last, the resources that the file
  // names and nobody met are told, for their values are not used either.
  void Meet(std::string_view resource);
  void WarnUnmetResources(DiagnosticSink& sink) const;
  // Hands the namespaces and the variables on.
  // `replaces_calls`: the values win over what calls of the API find among the objects.
  void Fill(world::Builder& builder, bool replaces_calls = false) const;

  const testfile::Values& values() const { return values_; }

  // Evaluates one manifest with the resource and the operations that the values give it. `options`
  // holds the operation of all other policies; `old_object` is that of the run, null for none.
  // Without `own_operations` all policies get the operation of `options`.
  base::Result<engine::ManifestResult> Evaluate(const engine::Snapshot& snapshot,
                                                const input::Document& document,
                                                const doc::Value& old_object, base::Arena& arena,
                                                engine::ManifestOptions options,
                                                bool own_operations = true) const;

 private:
  match::Operation OperationOf(std::string_view policy, std::string_view resource,
                               match::Operation fallback) const;
  // The resource that serves the document, if the values say so.
  engine::RequestFacts::Resource ResourceOf(const input::Document& document) const;

  base::Arena arena_;
  std::unique_ptr<TestSource> source_;
  testfile::Values values_;
  std::set<std::string, std::less<>> unmet_;  // names of a values file
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_VALUES_INPUT_H_
