#ifndef PORTCULLIS_PIPELINE_INPUTS_UNDEPLOYED_POLICIES_H_
#define PORTCULLIS_PIPELINE_INPUTS_UNDEPLOYED_POLICIES_H_

// Decides what remains of a policy, binding or exception that no Kustomize build or release
// includes (docs/repository.md). Only validations remain: they may be meant for CI alone, and
// cannot make a run pass that the cluster would fail. Not thread-safe.

#include <set>
#include <string>
#include <vector>

#include "base/arena.h"
#include "input/document.h"
#include "pipeline/inputs/diagnostics.h"
#include "project/repository_reader.h"

namespace portcullis::pipeline {

class UndeployedPolicies {
 public:
  // Both arguments are borrowed.
  UndeployedPolicies(project::RepositoryReader& reader, DiagnosticSink& sink)
      : reader_(reader), sink_(sink) {}

  // Sets the choice that the documents come from. It is borrowed.
  void Use(project::PolicyChoice& choice) { choice_ = &choice; }
  // Warns if the document is a policy, binding or exception that no build includes, and returns
  // true in that case.
  bool Report(const input::Document& document);
  // Reports each of the documents, and takes out of them whatever does not count. Of the files in
  // `left_out`, not even the validations count. A run without an environment also keeps only the
  // validations of what belongs to some environments.
  void KeepValidations(std::vector<input::Document>& documents,
                       const std::set<std::string>& left_out);

  // The documents for which Report has returned true.
  const std::vector<input::Document>& documents() const { return documents_; }

 private:
  project::RepositoryReader& reader_;
  DiagnosticSink& sink_;
  project::PolicyChoice* choice_ = nullptr;
  base::Arena arena_;  // holds the policies whose other rules are switched off
  std::vector<input::Document> documents_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_UNDEPLOYED_POLICIES_H_
