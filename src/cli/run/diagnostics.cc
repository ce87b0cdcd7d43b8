#include "cli/run/diagnostics.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "input/syntax_error.h"
#include "project/render/render.h"
#include "report/expression_error.h"

namespace portcullis::cli {

bool DiagnosticSink::IsNew(const base::Error& error) {
  const std::string key = error.span.ToString() + '\n' + error.path + '\n' + error.message;
  return shown_.insert(std::hash<std::string>()(key)).second;
}

void DiagnosticSink::Print(const std::string& text) {
  std::fflush(stdout);  // keep the order on a terminal that shows both streams
  std::fwrite(text.data(), 1, text.size(), stream_);
  lines_ += static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

bool DiagnosticSink::IsFound(const std::string& file) const {
  return found_files_.contains(file) || project::IsRendered(file);
}

void DiagnosticSink::Show(const input::Diagnostic& diagnostic) {
  if (stream_ == nullptr) return;
  const bool is_warning = diagnostic.severity == input::Severity::kWarning;
  if (errors_only_ && is_warning) return;
  const bool is_summarized = !details_ && IsFound(diagnostic.error.span.file);
  if (is_summarized && found_notes_.CountRepeat(diagnostic)) return;
  const input::Diagnostic printable = report::Printable(diagnostic);
  std::string text;
  if (!details_) text = report::ExpressionErrorText(printable, color_);
  if (!details_ && text.empty() && printable.error.message.starts_with("yaml: ")) {
    std::string line = input::ShownLine(diagnostic.error.span);
    if (secrets_ != nullptr) secrets_->Mask(&line);
    text = report::SyntaxErrorText(printable, line, color_);
  }
  if (text.empty()) text = report::DiagnosticText(printable, color_);
  if (is_summarized) {
    found_notes_.Add(printable, std::move(text));
  } else if (!details_ && is_warning && IsKnown(diagnostic.error.message)) {
    ++untold_;
  } else {
    Print(text);
  }
}

void DiagnosticSink::Add(const base::Error& error, input::Severity severity) {
  if (!IsNew(error)) return;
  ++(severity == input::Severity::kError ? errors_ : warnings_);
  Give({severity, error});
}

// Masked now: a writer may show it when the values are forgotten.
void DiagnosticSink::Give(input::Diagnostic diagnostic) {
  if (secrets_ != nullptr) diagnostic = report::Masked(std::move(diagnostic), *secrets_);
  Show(diagnostic);
  if (writer_ != nullptr) writer_->Add(diagnostic);
}

bool DiagnosticSink::IsKnown(const std::string& text) {
  constexpr std::size_t kMaxTexts = 1000;  // that are told apart
  constexpr std::size_t kMaxShown = 3;     // of each
  const auto known = told_.find(text);
  if (known != told_.end()) return ++known->second > kMaxShown;
  if (told_.size() == kMaxTexts) return true;
  told_.emplace(text, 1);
  return false;
}

void DiagnosticSink::Finish() {
  constexpr std::size_t kMostLines = 8;    // that people read, and the last one of a run
  constexpr std::size_t kFewestLines = 2;  // for what was found, whatever else there is
  if (untold_ != 0) {
    input::Diagnostic diagnostic;
    diagnostic.severity = input::Severity::kWarning;
    diagnostic.error.message =
        std::to_string(untold_) +
        (untold_ == 1 ? " duplicate warning hidden" : " duplicate warnings hidden") +
        " (-v lists them)";
    Print(report::DiagnosticText(diagnostic, color_));
    untold_ = 0;
  }
  const std::size_t left = kMostLines - std::min(kMostLines - kFewestLines, lines_);
  const std::string text = found_notes_.Take(left, color_);
  if (!text.empty()) Print(text);
}

void DiagnosticSink::Take(const input::Diagnostics& list, std::size_t* seen) {
  for (; *seen < list.size(); ++*seen) {
    Add(list[*seen].error, list[*seen].severity);
  }
}

}  // namespace portcullis::cli
