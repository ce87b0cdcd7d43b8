// Markdown for pull requests and job summaries: the counters, a table of findings, what was mutated
// or produced, and the diagnostics.
//
// GitHub's tables, for job summaries and comments.

#include <algorithm>
#include <cstdio>
#include <string>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/tally.h"
#include "report/test_report.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

using policy::Outcome;

// Lines of a section. GitHub drops a summary above 1 MiB as a whole, so that what does not fit is
// counted.
class Section {
 public:
  explicit Section(std::size_t most_bytes) : left_(most_bytes) {}

  void Add(std::string line) {
    if (line.size() > left_) {
      ++omitted_;
      return;
    }
    left_ -= line.size();
    lines_.push_back(std::move(line));
  }
  const std::vector<std::string>& lines() const { return lines_; }
  std::size_t omitted() const { return omitted_; }

 private:
  std::size_t left_;
  std::vector<std::string> lines_;
  std::size_t omitted_ = 0;
};

constexpr std::size_t kMostResults = 700'000;
constexpr std::size_t kMostOthers = 100'000;

class ResourceMarkdownWriter : public FileWriter {
 public:
  explicit ResourceMarkdownWriter(const WriterOptions& options)
      : FileWriter(options), options_(options) {}

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      if (!Wants(result.outcome)) continue;
      const bool is_finding = IsFinding(result.outcome);
      if (is_finding) tally_.Add(results.file, result);
      base::SourceSpan at = result.place;
      if (at.file.empty()) at.file = results.file;
      at.file = paths_.Of(at.file);
      results_[is_finding ? static_cast<std::size_t>(Rank(result)) : kRanks].Add(
          "| " + std::string(policy::OutcomeName(result.outcome)) + " | " +
          MarkdownCell(RuleName(result)) + " | " +
          MarkdownCell(ObjectText(results, result) +
                       (result.rendered.empty() ? "" : " in " + result.rendered)) +
          " | " + MarkdownCell(at.ToString()) + " | " + MarkdownCell(FullMessage(result)) + " |\n");
    }
    if (results.patched) {
      changes_.Add("- mutated " + MarkdownCell(results.resource.ToString()) + "\n");
    }
    for (const Produced& produced : results.produced) {
      changes_.Add("- " + MarkdownCell(PrintableLine(ProducedText(produced))) + "\n");
    }
  }

  void Add(const Diagnostic& diagnostic) override {
    std::string text = DiagnosticText(diagnostic, false);
    while (!text.empty() && text.back() == '\n') text.pop_back();
    (diagnostic.severity == Severity::kError ? errors_ : diagnostics_)
        .Add("- " + MarkdownCell(text) + "\n");
  }

  bool Wants(Outcome outcome) const override { return options_.show_passes || IsFinding(outcome); }

  void Finish(const Summary& summary) override {
    Print("## Portcullis: " + Title(summary) + "\n\n");
    if (summary.ending) PrintEnding(*summary.ending);
    Print("| pass | fail | warn | error | skip | mutated |\n|---|---|---|---|---|---|\n| " +
          std::to_string(summary.pass) + " | " + std::to_string(summary.fail) + " | " +
          std::to_string(summary.warn) + " | " + std::to_string(summary.error) + " | " +
          std::to_string(summary.skip) + " | " + std::to_string(summary.patched) + " |\n\n" +
          SummaryText(summary) + "\n");
    PrintPolicies();
    PrintResults();
    PrintSection("\n### Changes\n\n", changes_);
    if (!summary.ending) PrintSection("\n### Errors\n\n", errors_);
    PrintSection("\n### Diagnostics\n\n", diagnostics_);
  }

 private:
  static std::string Title(const Summary& summary) {
    const Ending ending = summary.ending.value_or(Ending());
    const bool is_idle = summary.pass + summary.fail + summary.warn + summary.error + summary.skip +
                             summary.patched ==
                         0;
    if (ending.errors != 0)
      return is_idle ? "input errors, and nothing was evaluated" : "input errors";
    if (summary.fail + summary.error != 0) return "failures found";
    if (ending.status() != 0 && (is_idle || ending.causes.front().name == "nothing-checked"))
      return "nothing was evaluated";
    if (is_idle && ending.checked_objects == 0) return "nothing was evaluated";
    if (ending.status() != 0) return "the run failed";
    return ending.has_unchecked() ? "no failures in what was checked" : "no failures";
  }

  void PrintEnding(const Ending& ending) const {
    constexpr std::size_t kMostExamples = 10;
    Print("**Exit status " + std::to_string(ending.status()) + ".** " + CoverageText(ending) +
          ".\n\n");
    for (const Cause& cause : ending.causes) {
      Print("- " + MarkdownCell(cause.text) + "\n");
      const std::size_t examples = std::min(cause.examples.size(), kMostExamples);
      if (cause.name == "errors") {
        for (const std::string& line : errors_.lines()) Print("  " + line);
        continue;
      }
      for (std::size_t i = 0; i < examples; ++i)
        Print("  - " + MarkdownCell(cause.examples[i]) + "\n");
      if (examples != 0 && examples < cause.count)
        Print("  - " + std::to_string(cause.count - examples) + " more\n");
    }
    if (!ending.causes.empty()) Print("\n");
  }

  void PrintPolicies() const {
    constexpr std::size_t kWorthCounting = 10;  // findings
    constexpr std::size_t kMostPolicies = 100;
    if (tally_.findings() < kWorthCounting) return;
    Print("\n### Policies\n\n| findings | files | severity | policy |\n|--:|--:|---|---|\n");
    const std::vector<const Tally::Row*> rows = tally_.Sorted();
    for (std::size_t i = 0; i < std::min(rows.size(), kMostPolicies); ++i) {
      const Tally::Row& row = *rows[i];
      Print("| " + std::to_string(row.findings) + " | " + std::to_string(row.files) + " | " +
            MarkdownCell(row.severity) + " | " + MarkdownCell(row.policy) + " |\n");
    }
    if (rows.size() > kMostPolicies) {
      Print("\n" + std::to_string(rows.size() - kMostPolicies) + " more policies have findings.\n");
    }
  }

  // The worst first.
  void PrintResults() const {
    std::size_t left = kMostResults;
    std::size_t omitted = 0;
    bool any = false;
    for (const Section& section : results_) {
      omitted += section.omitted();
      for (const std::string& line : section.lines()) {
        if (line.size() > left) {
          left = 0;
          ++omitted;
          continue;
        }
        if (!any) {
          Print(
              "\n### Results\n\n| result | policy | resource | location | message "
              "|\n|---|---|---|---|---|\n");
        }
        any = true;
        left -= line.size();
        Print(line);
      }
    }
    if (omitted == 0) return;
    Print("\n" + std::to_string(omitted) +
          " more results are omitted because of GitHub's size limit. The other formats list them "
          "all.\n");
  }

  void PrintSection(std::string_view head, const Section& section) const {
    if (section.lines().empty()) return;
    Print(head);
    for (const std::string& line : section.lines()) Print(line);
    if (section.omitted() != 0) Print("- " + std::to_string(section.omitted()) + " more\n");
  }

  WriterOptions options_;
  RepositoryPaths paths_;
  Tally tally_;
  std::vector<Section> results_{kRanks + 1, Section(kMostResults)};  // by rank, then the rest
  Section changes_{kMostOthers};
  Section errors_{kMostOthers / 2};
  Section diagnostics_{kMostOthers / 2};
};

}  // namespace

std::unique_ptr<Writer> MakeMarkdownWriter(const WriterOptions& options) {
  return std::make_unique<ResourceMarkdownWriter>(options);
}

namespace {

class TestMarkdownWriter final : public TestWriter {
 public:
  explicit TestMarkdownWriter(const TestWriterOptions& options) : options_(options) {}

  void Add(const TestSuite& suite) override {
    for (const Diagnostic& diagnostic : suite.diagnostics) diagnostics_.push_back(diagnostic);
    std::string messages;
    for (const testfile::Row& row : suite.rows) {
      if (options_.fail_only && row.ok) continue;
      if (file_ != suite.file + "\n" + suite.name) {
        file_ = suite.file + "\n" + suite.name;
        text_ += "\n### " + MarkdownCell(suite.file) +
                 (suite.name.empty() ? "" : " (" + MarkdownCell(suite.name) + ")") + "\n\n";
        text_ += "| ID | POLICY | RULE | RESOURCE | RESULT | REASON |";
        text_ += options_.detailed ? " MESSAGE |\n" : "\n";
        text_ += "|----|--------|------|----------|--------|--------|";
        text_ += options_.detailed ? "---------|\n" : "\n";
        id_ = 0;
      }
      text_ += "| " + std::to_string(++id_) + " | " + MarkdownCell(row.policy) + " | " +
               MarkdownCell(row.rule) + " | " + MarkdownCell(row.resource) + " | " +
               (row.ok ? "Pass" : "Fail") + " | " + MarkdownCell(row.reason) + " |";
      text_ += options_.detailed ? " " + MarkdownCell(row.message) + " |\n" : "\n";
      if (!options_.detailed && ExplainsFailure(row))
        messages += "- ID " + std::to_string(id_) + ": " + MarkdownCell(row.message) + "\n";
    }
    if (messages.empty()) return;
    text_ += "\n" + messages;
    file_.clear();  // further rows need a new table
  }

  void Finish(const TestSummary& summary, const std::vector<Diagnostic>& general) override {
    diagnostics_.insert(diagnostics_.end(), general.begin(), general.end());
    if (!diagnostics_.empty()) text_ += "\n### Diagnostics\n\n";
    for (const Diagnostic& diagnostic : diagnostics_) {
      text_ +=
          std::string("- **") + (diagnostic.severity == Severity::kError ? "error" : "warning") +
          "** " + MarkdownCell(diagnostic.error.span.ToString()) + ": " +
          MarkdownCell(diagnostic.error.message) +
          (diagnostic.error.hint.empty() ? "" : " (" + MarkdownCell(diagnostic.error.hint) + ")") +
          "\n";
    }
    text_ += "\nTest Summary: " + std::to_string(summary.passed) + " tests passed and " +
             std::to_string(summary.failed) + " tests failed\n";
    if (summary.broken != 0) {
      text_ += "\n" + base::CountText(summary.broken, "test document", "test documents") +
               " could not run\n";
    }
    if (summary.gaps) AddGaps(*summary.gaps);
    std::fwrite(text_.data(), 1, text_.size(), options_.out);
  }

 private:
  void AddGaps(const TestGaps& gaps) {
    text_ += "\n### Gaps\n";
    for (const TestGap& gap : gaps.found)
      text_ += "\n**" + MarkdownCell(GapHeadline(gap)) + "**\n\n" + GapDetails(gap);
    for (const UntriedPolicy& untried : gaps.not_tried) {
      if (gaps.lists_not_tried) text_ += "\n- " + MarkdownCell(NotTriedLine(untried)) + "\n";
    }
    text_ += "\n" + GapsSummary(gaps) + "\n";
  }

  TestWriterOptions options_;
  std::string text_;
  std::string file_;
  std::size_t id_ = 0;
  std::vector<Diagnostic> diagnostics_;
};

}  // namespace

std::unique_ptr<TestWriter> MakeTestMarkdownWriter(const TestWriterOptions& options) {
  return std::make_unique<TestMarkdownWriter>(options);
}

}  // namespace portcullis::report
