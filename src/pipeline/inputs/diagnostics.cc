#include "pipeline/inputs/diagnostics.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "input/syntax_error.h"
#include "project/render/render.h"
#include "report/expression_error.h"

namespace portcullis::pipeline {
namespace {

constexpr std::size_t kMostExamples = 8;

std::size_t HashOfProblem(const base::Error& error) {
  return std::hash<std::string>()(error.span.ToString() + '\n' + error.path + '\n' + error.message);
}

}  // namespace

std::string ExampleLine(const base::Error& error, bool is_whole) {
  const base::Error shown = report::Printable({input::Severity::kWarning, error}).error;
  std::string text = shown.message;
  if (text.find(shown.path) == std::string::npos) text.insert(0, shown.path + ": ");
  const std::string place = shown.span.ToString();
  return (place.empty() ? "" : place + ": ") +
         (is_whole ? report::PrintableLine(text) : JoinedLine(text));
}

bool DiagnosticSink::IsNew(const base::Error& error) {
  ++calls_;
  return shown_.insert(HashOfProblem(error)).second;
}

void DiagnosticSink::Start(Excuse excuse, Origin origin) {
  origin_ = std::move(origin);
  excuse_ = std::move(excuse);
  shown_.clear();
  earlier_.merge(given_);
}

bool DiagnosticSink::IsExcused(const input::Diagnostic& diagnostic) {
  return excuse_ &&
         excuse_(secrets_ == nullptr ? diagnostic : report::Masked(diagnostic, *secrets_), object_);
}

void DiagnosticSink::KeepExample(const input::Diagnostic& diagnostic) {
  const auto keep = [&](std::vector<std::string>& examples) {
    if (details_ || examples.size() < kMostExamples)
      examples.push_back(ExampleLine(diagnostic.error, details_));
  };
  if (diagnostic.severity == input::Severity::kError) return keep(error_examples_);
  if (!is_strict_ || (!details_ && warning_examples_.size() == kMostExamples)) return;
  keep(example_kinds_.insert(SharedText(diagnostic)).second ? warning_examples_
                                                            : repeated_examples_);
}

std::vector<std::string> DiagnosticSink::WarningExamples() const {
  constexpr std::size_t kFewestExamples = 3;
  std::vector<std::string> examples = warning_examples_;
  for (const std::string& example : repeated_examples_) {
    if (details_ || examples.size() < kFewestExamples) examples.push_back(example);
  }
  return examples;
}

void DiagnosticSink::Print(const std::string& text) {
  console_.FlushResults();
  report::PrintText(text, console_.problems);
  lines_ += static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

bool DiagnosticSink::IsFound(const std::string& file) const {
  return found_files_.contains(file) || project::IsRendered(file);
}

void DiagnosticSink::Show(const input::Diagnostic& diagnostic, bool is_cause) {
  if (console_.problems == nullptr) return;
  const bool is_warning = diagnostic.severity == input::Severity::kWarning;
  if (errors_only_ && is_warning) return;
  const bool is_summarized = !details_ && IsFound(diagnostic.error.span.file);
  if (is_summarized && found_notes_.CountRepeat(diagnostic)) return;
  const input::Diagnostic printable = report::Printable(diagnostic);
  std::string text;
  if (!details_) text = report::ExpressionErrorText(printable, console_.color);
  if (!details_ && text.empty() && printable.error.message.starts_with("yaml: ")) {
    std::string line = input::ShownLine(diagnostic.error.span);
    if (secrets_ != nullptr) secrets_->Mask(&line);
    text = report::SyntaxErrorText(printable, line, console_.color);
  }
  if (text.empty()) text = report::DiagnosticText(printable, console_.color);
  if (is_summarized) {
    found_notes_.Add(printable, text, is_cause);
  } else if (!details_ && is_warning && IsKnown(diagnostic.error.message)) {
    ++untold_;
  } else if (holds_back_ && !is_cause) {
    held_.Append(report::TerminalText(text));
    lines_ += static_cast<std::size_t>(std::ranges::count(text, '\n'));
  } else {
    Print(text);
  }
}

void DiagnosticSink::Add(const base::Error& error, input::Severity severity) {
  if (!IsNew(error)) return;
  if (severity == input::Severity::kWarning && IsExcused({severity, error})) return;
  Give({severity, error}, true);
}

void DiagnosticSink::FoldWarnings(std::span<const FoldableWarning> warnings, std::size_t most) {
  std::vector<const FoldableWarning*> counted;
  std::map<std::string_view, std::size_t> sizes;
  for (const FoldableWarning& one : warnings) {
    if (!IsNew(one.warning) || IsExcused({input::Severity::kWarning, one.warning})) continue;
    counted.push_back(&one);
    if (!earlier_.contains(HashOfProblem(one.warning))) ++sizes[one.group];
  }
  std::erase_if(sizes, [&](const auto& group) {
    return details_ || group.first.empty() || group.second <= most;
  });
  for (const FoldableWarning* one : counted) {
    Give({input::Severity::kWarning, one->warning}, /*counts=*/true,
         /*is_shown=*/!sizes.contains(one->group));
  }
  for (const auto& [group, size] : sizes) {
    const base::Error count(base::ErrorCode::kNotFound,
                            std::to_string(size) + " " + std::string(group) + " (-v lists them)");
    Show({input::Severity::kWarning, count}, is_strict_);
  }
}

void DiagnosticSink::Explain(const std::string& line) {
  if (console_.problems != nullptr && !errors_only_ && explained_.insert(line).second)
    Print(report::PrintableLine(line) + "\n");
}

void DiagnosticSink::Advice(const base::Error& error) {
  ++calls_;
  Give({input::Severity::kWarning, error}, false);
}

void DiagnosticSink::Announce(const base::Error& error) {
  const bool errors_only = std::exchange(errors_only_, false);
  Notice(error);
  errors_only_ = errors_only;
}

// Masked now: a writer may show it when the values are forgotten.
void DiagnosticSink::Give(input::Diagnostic diagnostic, bool counts, bool is_shown) {
  if (placer_) placer_(diagnostic.error);
  if (excuse_) {
    const std::size_t hash = HashOfProblem(diagnostic.error);
    if (earlier_.contains(hash)) return;
    // Advice may come for every object of a stream.
    constexpr std::size_t kMostRemembered = 100'000;
    if (counts || given_.size() < kMostRemembered) given_.insert(hash);
  }
  const bool is_error = diagnostic.severity == input::Severity::kError;
  base::Error& error = diagnostic.error;
  if (auto origin = origin_ && project::IsRendered(error.span.file) ? origin_(error.span.file)
                                                                    : std::nullopt) {
    error.hint += (error.hint.empty() ? "in " : "; in ") + error.span.ToString();
    error.span = std::move(*origin);
    SumUp(error.span.file);
  }
  if (is_error && error.code == base::ErrorCode::kIo) has_io_error_ = true;
  if (secrets_ != nullptr) diagnostic = report::Masked(std::move(diagnostic), *secrets_);
  if (counts) {
    ++(is_error ? errors_ : warnings_);
    KeepExample(diagnostic);
  }
  if (is_shown) Show(diagnostic, is_error || (counts && is_strict_));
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

void DiagnosticSink::Finish(std::size_t last_lines) {
  constexpr std::size_t kMostLines = 8;    // that people read, and the last one of a run
  constexpr std::size_t kFewestLines = 2;  // for what was found, whatever else there is
  const std::size_t taken = lines_ + last_lines + (untold_ == 0 ? 0 : 1);
  const std::string found =
      found_notes_.Take(kMostLines - std::min(kMostLines - kFewestLines, taken), console_.color);
  if (holds_back_ && console_.problems != nullptr) {
    Print(found);
    held_.Drain(console_.problems);
  }
  if (untold_ != 0) {
    input::Diagnostic diagnostic;
    diagnostic.severity = input::Severity::kWarning;
    diagnostic.error.message =
        std::to_string(untold_) +
        (untold_ == 1 ? " duplicate warning hidden" : " duplicate warnings hidden") +
        " (-v lists them)";
    Print(report::DiagnosticText(diagnostic, console_.color));
    untold_ = 0;
  }
  if (!holds_back_ && !found.empty()) Print(found);
}

void DiagnosticSink::Take(const input::Diagnostics& list, std::size_t* seen) {
  for (; *seen < list.size(); ++*seen) {
    Add(list[*seen].error, list[*seen].severity);
  }
}

}  // namespace portcullis::pipeline
