#ifndef PORTCULLIS_PIPELINE_INPUTS_DIAGNOSTICS_H_
#define PORTCULLIS_PIPELINE_INPUTS_DIAGNOSTICS_H_

// Where every problem of a run goes: the console for people, the `diagnostics` of machine
// formats, and the counts that decide the exit status. One thread.

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/error.h"
#include "input/document.h"
#include "input/secrets.h"
#include "pipeline/inputs/console.h"
#include "pipeline/inputs/found_notes.h"
#include "report/output.h"
#include "report/results.h"

namespace portcullis::pipeline {

// `place: message` as the last lines of a run show it.
std::string ExampleLine(const base::Error& error, bool is_whole);

// A warning that people may see only as part of a count.
struct FoldableWarning {
  base::Error warning;
  // The words after the count, such as "PolicyExceptions exempted nothing". If they are empty, the
  // warning is always shown.
  std::string_view group;
};

class DiagnosticSink {
 public:
  // Whether a baseline covers a problem, which may be about an object. It is asked once for each.
  using Excuse = std::function<bool(const input::Diagnostic&, const input::Document*)>;
  // For an input that the user cannot edit, such as a remote chart's template: the place to show.
  using Origin = std::function<std::optional<base::SourceSpan>(const std::string& input)>;

  // `writer` and `secrets` may be null. They are borrowed.
  DiagnosticSink(report::Writer* writer, const Console& console,
                 input::SecretMask* secrets = nullptr)
      : writer_(writer), console_(console), secrets_(secrets) {}
  ~DiagnosticSink() { Finish(); }
  DiagnosticSink(const DiagnosticSink&) = delete;
  DiagnosticSink& operator=(const DiagnosticSink&) = delete;

  // Everything is shown, however much it is, and errors in expressions as API servers word them,
  // not as people read them best.
  void ShowDetails(bool is_on) { details_ = is_on; }

  // Keeps the warnings that do not fail the run until the end, behind those that do.
  void PutCausesFirst(bool is_strict) {
    holds_back_ = true;
    is_strict_ = is_strict;
  }
  // Starts a run in another environment. What an earlier one has told is not told again.
  void Start(Excuse excuse, Origin origin = {});
  // Sets a function that may move each problem to a place that the user can open. The baseline is
  // asked before that.
  void SetPlacer(std::function<void(base::Error&)> placer) { placer_ = std::move(placer); }
  // The object that problems are about from now on; null: none. It is borrowed.
  void About(const input::Document* object) { object_ = object; }
  // Whether an error about that object is excused. Warnings are asked about by Add.
  bool IsExcused(const input::Diagnostic& diagnostic);

  // What is said of this file is summed up at the end if it is much: nobody named it, it was found.
  void SumUp(const std::string& file) { found_files_.insert(file); }

  // From now on no text shows what Secrets in this object hold.
  void HideValuesOf(const doc::Value& object) {
    if (secrets_ != nullptr) secrets_->Learn(object);
  }
  // The same when everything about the resources before was told.
  void HideValuesOfNext(const doc::Value& object) {
    if (secrets_ != nullptr) secrets_->Forget();
    HideValuesOf(object);
  }
  const Console& console() const { return console_; }
  // May be null.
  input::SecretMask* secrets() { return secrets_; }

  void Error(const base::Error& error) { Add(error, input::Severity::kError); }
  void Warning(const base::Error& error) { Add(error, input::Severity::kWarning); }
  // Reports an error that a baseline can accept, under the entry that a warning would have.
  void ErrorUnlessAccepted(const base::Error& error) {
    if (!IsExcused({input::Severity::kWarning, error})) Error(error);
  }
  // Works like Warning for each item. But if a group has more than `most` warnings, people see only
  // their count, unless ShowDetails is on.
  void FoldWarnings(std::span<const FoldableWarning> warnings, std::size_t most);
  // Shows people a line about how the run works, once. It is no diagnostic, so it fails nothing,
  // and no writer gets it.
  void Explain(const std::string& line);
  // Keeps a use of something deprecated for `test --warnings-as-errors`, without showing it.
  void AddDeprecation(const base::Error& error) { deprecations_.push_back(error); }
  base::ErrorList TakeDeprecations() { return std::exchange(deprecations_, {}); }
  // A warning that says nothing about the run: it does not count.
  void Advice(const base::Error& error);
  // The same, once for each place: the caller counts what it is about as unchecked.
  void Notice(const base::Error& error) {
    if (IsNew(error)) Advice(error);
  }
  // Advice that is shown once, even after ShowErrorsOnly. Use it if something that the user asked
  // for was not done.
  void Announce(const base::Error& error);
  // Shows what was kept for the end, and leaves room for `last_lines`. A sink that goes away does
  // it, too.
  void Finish(std::size_t last_lines = 0);
  // Warnings are counted and given to the writer, and nobody is shown them.
  void ShowErrorsOnly() { errors_only_ = true; }
  bool shows_errors_only() const { return errors_only_; }
  // The same problem at the same place is shown once. People see a warning of one text for the
  // first places only; Finish tells how many more there were.
  void Add(const base::Error& error, input::Severity severity);
  // What was added to `list` since the last call; `*seen` is where to go on.
  void Take(const input::Diagnostics& list, std::size_t* seen);

  // Grows with everything that the sink is given, also with what it does not show again.
  std::size_t calls() const { return calls_; }
  std::size_t errors() const { return errors_; }
  // Whether one of the errors says that something could not be read, written or downloaded.
  bool has_io_error() const { return has_io_error_; }
  std::size_t warnings() const { return warnings_; }
  // The first errors, and the first warning of each kind; all of them with ShowDetails.
  const std::vector<std::string>& error_examples() const { return error_examples_; }
  std::vector<std::string> WarningExamples() const;

 private:
  bool IsNew(const base::Error& error);
  bool IsFound(const std::string& file) const;
  // Whether warnings with this text were shown often enough.
  bool IsKnown(const std::string& text);
  void Give(input::Diagnostic diagnostic, bool counts, bool is_shown = true);
  void KeepExample(const input::Diagnostic& diagnostic);
  void Show(const input::Diagnostic& diagnostic, bool is_cause);
  void Print(const std::string& text);

  report::Writer* writer_;
  Console console_;
  input::SecretMask* secrets_;
  base::ErrorList deprecations_;
  bool errors_only_ = false;
  bool details_ = false;
  bool holds_back_ = false;
  bool is_strict_ = false;
  bool has_io_error_ = false;
  Excuse excuse_;
  Origin origin_;
  std::function<void(base::Error&)> placer_;
  const input::Document* object_ = nullptr;
  report::Spool held_;
  std::vector<std::string> error_examples_;
  std::vector<std::string> warning_examples_;
  std::vector<std::string> repeated_examples_;  // of kinds that have one already
  std::set<std::string> example_kinds_;
  std::set<std::size_t> given_;    // hashes of what this environment has told
  std::set<std::size_t> earlier_;  // and the ones before it
  std::size_t calls_ = 0;
  std::size_t errors_ = 0;
  std::size_t warnings_ = 0;
  std::set<std::size_t> shown_;              // hashes
  std::map<std::string, std::size_t> told_;  // how often the text of a warning was there
  std::set<std::string> explained_;          // the lines that Explain has shown
  std::size_t untold_ = 0;
  std::unordered_set<std::string> found_files_;
  FoundNotes found_notes_;
  std::size_t lines_ = 0;  // that were printed
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_DIAGNOSTICS_H_
