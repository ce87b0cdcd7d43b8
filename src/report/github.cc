// GitHub Actions workflow commands. GitHub shows ten annotations of each kind in a step, so that
// the worst findings get them, one of each policy before the others of it. The rest are plain lines
// of the log. Findings that refuse nothing are warnings, and what is wrong with inputs comes last.

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "policy/common/verdict.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

using policy::Outcome;

constexpr std::size_t kMostOfKind = 10;

// Workflow commands end at a line break; properties end at `,` and `:` too.
std::string Escape(std::string_view text, bool property) {
  std::string out;
  for (const char c : PrintableText(text)) {
    switch (c) {
      case '%':
        out += "%25";
        break;
      case '\n':
        out += "%0A";
        break;
      case ':':
        out += property ? "%3A" : ":";
        break;
      case ',':
        out += property ? "%2C" : ",";
        break;
      default:
        out += c;
    }
  }
  return out;
}

// The annotations of one kind: those of the lowest order, and lines for the others.
class Annotations {
 public:
  explicit Annotations(std::string_view word) : word_(word) {}

  void Add(int order, const base::SourceSpan& at, std::string_view title,
           std::string_view message) {
    Item item{order, "::" + std::string(word_) + " ", at.ToString()};
    if (!at.file.empty() && at.file != "-") {
      item.annotation += "file=" + Escape(at.file, true) + ",";
      if (at.line != 0) item.annotation += "line=" + std::to_string(at.line) + ",";
      if (at.column != 0) item.annotation += "col=" + std::to_string(at.column) + ",";
    }
    item.annotation += "title=" + Escape(title, true) + "::" + Escape(message, false) + "\n";
    item.line += (item.line.empty() ? "" : ": ") + std::string(title) + ": " + std::string(message);
    std::ranges::replace(item.line, '\n', ' ');
    item.line = PrintableLine(item.line) + "\n";
    const auto behind = std::ranges::upper_bound(best_, order, {}, &Item::order);
    best_.insert(behind, std::move(item));
    if (best_.size() > kMostOfKind) Drop();
  }
  void Drop() {
    rest_.Append(best_.back().line);
    best_.pop_back();
  }

  struct Item {
    int order = 0;
    std::string annotation;
    std::string line;
  };
  const std::vector<Item>& best() const { return best_; }
  Spool& rest() { return rest_; }

 private:
  std::string_view word_;
  std::vector<Item> best_;
  Spool rest_;
};

class GithubWriter : public FileWriter {
 public:
  explicit GithubWriter(const WriterOptions& options) : FileWriter(options), options_(options) {}

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!Wants(result.outcome)) continue;
      const bool is_warning = result.outcome == Outcome::kWarn || !policy::Refuses(result.action);
      Annotations& kind = !IsFinding(result.outcome) ? notices_ : is_warning ? warnings_ : errors_;
      // Another finding of a policy says less than the first one of the next.
      const bool is_first = seen_.insert(RuleName(result)).second;
      base::SourceSpan at = result.place;
      if (at.file.empty()) at.file = results.file;
      at = paths_.Existing(at);
      kind.Add(2 * Rank(result) + (is_first ? 0 : 1), at,
               RuleName(result) + " " + std::string(policy::OutcomeName(result.outcome)),
               MessageWithResource(results, result));
    }
  }

  void Add(const Diagnostic& diagnostic) override {
    const bool error = diagnostic.severity == Severity::kError;
    base::SourceSpan at = diagnostic.error.span;
    at = paths_.Existing(at);
    (error ? input_errors_ : input_warnings_)
        .Add(0, at, error ? "portcullis: input" : "portcullis",
             DiagnosticMessage(diagnostic.error));
  }

  bool Wants(Outcome outcome) const override { return options_.show_passes || IsFinding(outcome); }

  bool ShowsSource(const policy::ResultRow&) override { return true; }

  void Finish(const Summary& summary) override {
    // A file that could not be read must not be lost behind ten findings.
    constexpr std::size_t kInputErrors = 2;
    // Nor must a run fail without any error.
    if (summary.ending && summary.ending->has_other_causes() && input_errors_.best().empty()) {
      std::string causes = ClosingLines(*summary.ending);
      causes.pop_back();
      input_errors_.Add(0, {}, "portcullis", causes);
    }
    const std::size_t reserved = std::min(kInputErrors, input_errors_.best().size());
    while (errors_.best().size() + reserved > kMostOfKind) errors_.Drop();
    const std::size_t errors = PrintBest(errors_, kMostOfKind);
    const std::size_t warnings = PrintBest(warnings_, kMostOfKind);
    PrintBest(notices_, kMostOfKind);
    for (Annotations* kind : {&errors_, &warnings_, &notices_}) {
      if (kind->rest().empty()) continue;
      Print("\n");
      kind->rest().Drain(out());
    }
    // Those without room stand in the log already, on standard error.
    PrintBest(input_errors_, kMostOfKind - errors);
    PrintBest(input_warnings_, kMostOfKind - warnings);
    std::string last = SummaryText(summary);
    if (const std::optional<Ending>& ending = summary.ending) {
      if (!ending->has_other_causes()) last += ", exit status: " + std::to_string(ending->status());
      last += " (" + CoverageText(*ending) + ")";
    }
    Print(last + "\n");
  }

 private:
  std::size_t PrintBest(const Annotations& kind, std::size_t most) const {
    const std::size_t count = std::min(most, kind.best().size());
    for (std::size_t i = 0; i < count; ++i) Print(kind.best()[i].annotation);
    return count;
  }

  WriterOptions options_;
  RepositoryPaths paths_;
  Annotations errors_{"error"};
  Annotations warnings_{"warning"};
  Annotations notices_{"notice"};
  Annotations input_errors_{"error"};
  Annotations input_warnings_{"warning"};
  std::set<std::string> seen_;
};

}  // namespace

std::unique_ptr<Writer> MakeGithubWriter(const WriterOptions& options) {
  return std::make_unique<GithubWriter>(options);
}

}  // namespace portcullis::report
