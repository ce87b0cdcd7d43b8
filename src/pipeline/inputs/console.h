#ifndef PORTCULLIS_PIPELINE_INPUTS_CONSOLE_H_
#define PORTCULLIS_PIPELINE_INPUTS_CONSOLE_H_

// The streams to which a run writes text for the user. The Console does not own them, and skips any
// stream that is null.

#include <cstdio>
#include <string_view>

#include "report/output.h"

namespace portcullis::pipeline {

struct Console {
  std::FILE* problems = nullptr;  // errors and warnings
  std::FILE* progress = nullptr;  // explanations, counts and the log of the Kubernetes client
  std::FILE* results = nullptr;   // only flushed, so that a terminal shows all streams in order
  bool color = false;

  void FlushResults() const {
    if (results != nullptr) std::fflush(results);
  }
  void ShowProgress(std::string_view text) const {
    if (progress != nullptr) report::PrintText(text, progress);
  }
  int log_descriptor() const { return progress != nullptr ? fileno(progress) : -1; }
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_CONSOLE_H_
