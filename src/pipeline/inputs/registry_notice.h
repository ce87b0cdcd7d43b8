#ifndef PORTCULLIS_PIPELINE_INPUTS_REGISTRY_NOTICE_H_
#define PORTCULLIS_PIPELINE_INPUTS_REGISTRY_NOTICE_H_

// Names `--registry` once per run if a result needed it. The results cannot say so themselves,
// because the engine that words them has no flags. One thread.

#include <string_view>

#include "base/error.h"
#include "pipeline/inputs/diagnostics.h"
#include "provider/no_registry.h"

namespace portcullis::pipeline {

class RegistryNotice {
 public:
  // The message of a result.
  void Add(std::string_view message) {
    is_needed_ = is_needed_ || message.find(provider::kNoRegistry) != std::string_view::npos;
  }

  void Finish(DiagnosticSink& sink) const {
    if (!is_needed_) return;
    base::Error note(base::ErrorCode::kNotFound, "some results need data from an image registry");
    note.hint = "pass --registry to allow registry access";
    sink.Advice(note);
  }

 private:
  bool is_needed_ = false;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_REGISTRY_NOTICE_H_
