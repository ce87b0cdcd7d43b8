// One line for each result, in columns.
//
// The table that `kyverno test` prints, one per test document, and its line of summary.

#include <algorithm>
#include <cstdio>

#include "base/count_text.h"
#include "report/findings.h"
#include "report/output.h"
#include "report/test_report.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

class ResourceTableWriter : public FileWriter {
 public:
  explicit ResourceTableWriter(const WriterOptions& options)
      : FileWriter(options), options_(options), style_(options.color) {
    std::vector<std::string> header = {"POLICY", "RULE", "RESOURCE", "RESULT", "PLACE"};
    if (options.detailed) header.emplace_back("MESSAGE");
    table_ = Table(header);
  }

  void Add(const ResourceResults& results) override {
    for (const Result& result : results.results) {
      std::vector<std::string> row = {
          result.info().name, result.rule.empty() ? "-" : std::string(result.rule),
          ObjectText(results, result), std::string(policy::OutcomeName(result.outcome)),
          result.place.ToString()};
      if (options_.detailed) row.emplace_back(result.message.substr(0, result.message.find('\n')));
      table_.Add(std::move(row));
    }
    // Columns are aligned in batches, so that memory stays bounded.
    constexpr std::size_t kBatch = 2000;
    if (table_.size() >= kBatch) Flush();
  }
  void Add(const Diagnostic&) override {}

  void Finish(const Summary& summary) override {
    Flush();
    Print("\n" + SummaryText(summary) + "\n");
    if (options_.is_file && summary.ending) Print(EndingText(*summary.ending) + "\n");
  }

 private:
  void Print(std::string_view text) const { PrintText(text, out()); }

  void Flush() {
    if (table_.size() == 0) return;
    Print(table_.Render(style_));
    std::vector<std::string> header = {"POLICY", "RULE", "RESOURCE", "RESULT", "PLACE"};
    if (options_.detailed) header.emplace_back("MESSAGE");
    table_ = Table(header);
  }

  WriterOptions options_;
  Style style_;
  Table table_{{}};
};

}  // namespace

std::unique_ptr<Writer> MakeTableWriter(const WriterOptions& options) {
  return std::make_unique<ResourceTableWriter>(options);
}

namespace {

constexpr std::size_t kMaxCell = 300;  // code points

// One line of at most kMaxCell columns.
std::string Cell(std::string_view text) {
  std::string out;
  std::size_t columns = 0;
  for (const char c : text) {
    const bool starts = (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
    if (starts && ++columns > kMaxCell) break;
    out += c == '\n' || c == '\r' || c == '\t' ? ' ' : c;
  }
  return out;
}

class TestTableWriter final : public TestWriter {
 public:
  explicit TestTableWriter(const TestWriterOptions& options)
      : options_(options), style_(options.color) {}

  void Add(const TestSuite& suite) override {
    if (options_.fail_only) {
      for (const testfile::Row& row : suite.rows) {
        if (!row.ok) failures_.push_back(row);
      }
      total_ += suite.rows.size();
      return;
    }
    std::string title = suite.file;
    if (!suite.name.empty()) title += " (" + suite.name + ")";
    Print("Test " + style_.Bold(title) + "\n");
    if (!suite.rows.empty()) {
      Print("\n");
      PrintTable(suite.rows);
      Print("\n");
    }
  }

  void Finish(const TestSummary& summary, const std::vector<Diagnostic>&) override {
    std::string line = "\nTest Summary: ";
    const std::string failed = std::to_string(summary.failed);
    if (options_.fail_only) {
      line += failed + " out of " + std::to_string(total_) + " tests failed\n";
    } else {
      line += std::to_string(summary.passed) + " tests passed and " + failed + " tests failed\n";
    }
    Print(line);
    if (summary.broken != 0) {
      Print(base::CountText(summary.broken, "test document", "test documents") +
            " could not run\n");
    }
    if (summary.warnings != 0)
      Print(base::CountText(summary.warnings, "warning", "warnings") + "\n");
    Print("\n");
    if (!failures_.empty()) {
      Print("Aggregated Failed Test Cases : \n");
      PrintTable(failures_);
    }
    if (summary.gaps) PrintGaps(*summary.gaps);
  }

 private:
  using Cells = std::vector<std::string>;

  void Print(std::string_view text) const { PrintText(text, options_.out); }

  void PrintTable(const std::vector<testfile::Row>& rows) const {
    std::vector<Cells> table = {{"ID", "POLICY", "RULE", "RESOURCE", "RESULT", "REASON"}};
    if (options_.detailed) table.front().emplace_back("MESSAGE");
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const testfile::Row& row = rows[i];
      Cells cells = {std::to_string(i + 1), Cell(row.policy),         Cell(row.rule),
                     Cell(row.resource),    row.ok ? "Pass" : "Fail", Cell(row.reason)};
      if (options_.detailed) cells.push_back(Cell(row.message));
      table.push_back(std::move(cells));
    }
    std::vector<std::size_t> widths(table.front().size());
    for (const Cells& cells : table) {
      for (std::size_t i = 0; i < cells.size(); ++i) {
        widths[i] = std::max(widths[i], DisplayWidth(cells[i]));
      }
    }
    std::string out = Ruler(widths);
    for (std::size_t i = 0; i < table.size(); ++i) {
      AppendLine(table[i], widths, i == 0, out);
      if (i == 0) out += Ruler(widths);
    }
    Print(out + Ruler(widths));
    for (std::size_t i = 0; i < rows.size() && !options_.detailed; ++i) {
      if (ExplainsFailure(rows[i]))
        Print(Indent("ID " + std::to_string(i + 1) + ": " + rows[i].message, 2, 0));
    }
  }

  void PrintGaps(const TestGaps& gaps) const {
    for (const TestGap& gap : gaps.found)
      Print(style_.Bold(GapHeadline(gap)) + "\n" + GapDetails(gap) + "\n");
    for (const UntriedPolicy& untried : gaps.not_tried) {
      if (gaps.lists_not_tried) Print(NotTriedLine(untried) + "\n");
    }
    Print(GapsSummary(gaps) + "\n");
  }

  static std::string Ruler(const std::vector<std::size_t>& widths) {
    std::string out = "\xE2\x94\x82";
    for (const std::size_t width : widths) {
      for (std::size_t i = 0; i < width + 2; ++i) out += "\xE2\x94\x80";
      out += "\xE2\x94\x82";
    }
    return out + "\n";
  }

  void AppendLine(const Cells& cells, const std::vector<std::size_t>& widths, bool header,
                  std::string& out) const {
    out += "\xE2\x94\x82";
    for (std::size_t i = 0; i < cells.size(); ++i) {
      std::string text = cells[i];
      text.append(widths[i] - DisplayWidth(cells[i]), ' ');
      if (header) text = style_.Bold(text);
      if (!header && i == 4) text = cells[i] == "Pass" ? style_.Green(text) : style_.Red(text);
      out += " " + text + " \xE2\x94\x82";
    }
    out += "\n";
  }

  TestWriterOptions options_;
  Style style_;
  std::vector<testfile::Row> failures_;
  std::size_t total_ = 0;
};

}  // namespace

std::unique_ptr<TestWriter> MakeTestTableWriter(const TestWriterOptions& options) {
  return std::make_unique<TestTableWriter>(options);
}

std::unique_ptr<TestWriter> MakeTestWriter(std::string_view format,
                                           const TestWriterOptions& options) {
  if (format == "table" || format == "text") return MakeTestTableWriter(options);
  if (format == "json") return MakeTestMachineWriter(options, false);
  if (format == "yaml") return MakeTestMachineWriter(options, true);
  if (format == "markdown") return MakeTestMarkdownWriter(options);
  if (format == "junit") return MakeTestJunitWriter(options);
  return nullptr;
}

}  // namespace portcullis::report
