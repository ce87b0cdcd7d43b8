#ifndef PORTCULLIS_PIPELINE_INPUTS_REGISTRY_NOTICE_H_
#define PORTCULLIS_PIPELINE_INPUTS_REGISTRY_NOTICE_H_

// Suggests `--registry` once per run if a result needed registry access. The results cannot suggest
// it themselves, because the engine that writes them knows no command-line flags. It is not
// thread-safe.

#include <string_view>

#include "base/error.h"
#include "pipeline/inputs/diagnostics.h"
#include "provider/no_registry.h"

namespace portcullis::pipeline {

class RegistryNotice {
 public:
  // Notes whether a result's message says that registry access was missing.
  void Add(std::string_view message) {
    is_needed_ = is_needed_ || message.contains(provider::kNoRegistry);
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
