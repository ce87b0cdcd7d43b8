#ifndef PORTCULLIS_PIPELINE_SESSION_NARROWING_H_
#define PORTCULLIS_PIPELINE_SESSION_NARROWING_H_

// Decides which manifests --changed-since may skip (docs/internals/shortcuts.md). A manifest is
// skipped only if Git says that neither the manifest nor anything that affects its result has
// changed. It is not thread-safe.

#include <optional>
#include <string>
#include <utility>

#include "input/document_stream.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"
#include "pipeline/inputs/options.h"
#include "project/git/revisions.h"

namespace portcullis::pipeline {

class Narrowing {
 public:
  // Returns nullopt if all manifests must be evaluated, and then tells `sink` why. `inputs` must
  // already be built, and must outlive the result. Rewinds `resources`.
  static std::optional<Narrowing> Of(const Options& options, Inputs& inputs,
                                     input::DocumentStream& resources, DiagnosticSink& sink);

  // Returns true if the document need not be evaluated. `scope` has the Flux variables of this
  // variant of the document, and may be null.
  bool Skips(const input::Document& document, const project::VariableScope* scope);
  // Returns the changed files, plus the files that changed kustomizations and releases include.
  const project::ChangedFiles& changed() const { return changed_; }

 private:
  Narrowing(project::RepositoryReader& reader, project::ChangedFiles changed)
      : reader_(&reader), changed_(std::move(changed)) {}

  bool IsUnchanged(std::string_view file);

  project::RepositoryReader* reader_;
  project::ChangedFiles changed_;
  // Files that count as changed only because a release that deploys them changed.
  project::PathSet redeployed_;
  bool may_lack_variables_ = false;  // a changed file had a ConfigMap or Secret
  std::string asked_file_;           // IsUnchanged caches its last argument and answer here.
  bool is_unchanged_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_NARROWING_H_
