#ifndef PORTCULLIS_PIPELINE_GATE_CHANGE_WRITER_H_
#define PORTCULLIS_PIPELINE_GATE_CHANGE_WRITER_H_

// Writes mutated objects back into their files for --fix, or into the stream of --post-renderer.

#include <set>
#include <string>

#include "base/arena.h"
#include "pipeline/changes/file_changes.h"
#include "pipeline/gate/result_sink.h"
#include "pipeline/inputs/options.h"
#include "pipeline/session/session.h"

namespace portcullis::pipeline {

class ChangeWriter {
 public:
  // All arguments are borrowed.
  ChangeWriter(const Options& options, Session& session, ResultSink& output)
      : options_(options), session_(session), output_(output), sink_(output.diagnostics()) {}

  // Takes a document that policies have changed.
  void Add(const input::Document& document, const engine::ManifestResult& result,
           base::Arena& arena);
  // Is called once, after the last document.
  void Write();

  // After Write: what --post-renderer gives back.
  const std::string& stream() const { return stream_; }

 private:
  void Told(const base::Result<void>& done);

  const Options& options_;
  Session& session_;
  ResultSink& output_;
  DiagnosticSink& sink_;
  FileChanges changes_;
  std::string stream_;
  std::set<std::string> unfixed_;  // sources of rendered objects that --fix would change
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_GATE_CHANGE_WRITER_H_
