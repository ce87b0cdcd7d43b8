// JUnit XML: one suite per file of resources, one test case per result. The totals stand in the
// head, so everything is spooled. Problems of the inputs are a suite of their own: a reader of
// JUnit sees nothing else.
//
// JUnit XML: one suite per test document, one test case per row. The totals stand in the head, so
// the suites wait in memory.

#include <cstdio>
#include <string>

#include "report/findings.h"
#include "report/output.h"
#include "report/test_report.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

using policy::Outcome;

class ResourceJunitWriter : public FileWriter {
 public:
  explicit ResourceJunitWriter(const WriterOptions& options) : FileWriter(options) {}

  void Add(const ResourceResults& results) override {
    if (results.file != file_) {
      CloseSuite();
      file_ = results.file;
    }
    for (const Result& result : results.results) AddCase(results, result);
    for (const Produced& produced : results.produced)
      notes_ += PrintableLine(ProducedText(produced)) + "\n";
    if (results.patched) notes_ += "mutated " + results.resource.ToString() + "\n";
  }

  void Add(const Diagnostic& diagnostic) override {
    const bool error = diagnostic.severity == Severity::kError;
    const std::string text = DiagnosticText(diagnostic, false);
    if (!error) {
      warnings_ += text;
      return;
    }
    const std::string place = diagnostic.error.span.ToString();
    AddError(place.empty() ? diagnostic.error.message : place, diagnostic.error.message, text);
  }

  void Finish(const Summary& summary) override {
    CloseSuite();
    const Ending* ending = summary.ending ? &*summary.ending : nullptr;
    // A reader of JUnit takes a report without a failure or an error for a success.
    if (ending != nullptr && ending->has_other_causes() && input_errors_ == 0)
      AddError("exit status", Headline(*ending), ClosingLines(*ending));
    if (input_errors_ != 0 || !warnings_.empty()) {
      suites_.Append(" <testsuite name=\"inputs\"" + Counts({input_errors_, 0, input_errors_, 0}) +
                     ">\n");
      inputs_.DrainInto(suites_);
      if (!warnings_.empty()) {
        suites_.Append("  <system-err>" + XmlText(warnings_) + "</system-err>\n");
      }
      suites_.Append(" </testsuite>\n");
      total_.tests += input_errors_;
      total_.errors += input_errors_;
    }
    Print("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"portcullis\"" +
          Counts(total_) + ">\n");
    if (ending != nullptr) {
      Print(" <properties>\n");
      for (const auto& [name, count] : ending->Counts())
        Print("  <property name=\"" + std::string(name) + "\" value=\"" + std::to_string(count) +
              "\"/>\n");
      Print(" </properties>\n");
    }
    suites_.Drain(out());
    Print("</testsuites>\n");
  }

 private:
  struct Totals {
    std::size_t tests = 0, failures = 0, errors = 0, skipped = 0;
  };

  static std::string Counts(const Totals& totals) {
    return " tests=\"" + std::to_string(totals.tests) + "\" failures=\"" +
           std::to_string(totals.failures) + "\" errors=\"" + std::to_string(totals.errors) +
           "\" skipped=\"" + std::to_string(totals.skipped) + "\"";
  }

  void AddError(std::string_view name, std::string_view message, std::string_view text) {
    inputs_.Append("  <testcase classname=\"inputs\" name=\"" + XmlText(name) +
                   "\"><error message=\"" + XmlText(message) + "\">" + XmlText(text) +
                   "</error></testcase>\n");
    ++input_errors_;
  }

  void AddCase(const ResourceResults& results, const Result& result) {
    ++suite_.tests;
    std::string out = "  <testcase classname=\"" + XmlText(RuleName(result)) + "\" name=\"" +
                      XmlText(ObjectText(results, result)) + "\"";
    const base::SourceSpan& at = result.place;
    const std::string& file = at.file.empty() ? results.file : at.file;
    if (!file.empty()) out += " file=\"" + XmlText(file) + "\"";
    if (at.line != 0) out += " line=\"" + std::to_string(at.line) + "\"";
    const std::string message = XmlText(FullMessage(result));
    const std::string place = XmlText(at.ToString());
    switch (result.outcome) {
      case Outcome::kPass:
        out += "/>\n";
        break;
      case Outcome::kSkip:
        ++suite_.skipped;
        out += "><skipped message=\"" + message + "\"/></testcase>\n";
        break;
      case Outcome::kWarn:
        // No failure by the user's own choice (--audit-warn, unscored policies).
        out += "><system-out>warning: " + place + "&#10;" + message + "</system-out></testcase>\n";
        break;
      case Outcome::kFail:
        ++suite_.failures;
        out += "><failure type=\"fail\" message=\"" + message + "\">" + place + "&#10;" + message +
               "</failure></testcase>\n";
        break;
      case Outcome::kError:
        ++suite_.errors;
        out += "><error type=\"error\" message=\"" + message + "\">" + place + "&#10;" + message +
               "</error></testcase>\n";
        break;
    }
    cases_.Append(out);
  }

  void CloseSuite() {
    if (suite_.tests == 0 && notes_.empty()) return;
    suites_.Append(" <testsuite name=\"" + XmlText(file_ == "-" ? "standard input" : file_) + "\"" +
                   Counts(suite_) + ">\n");
    cases_.DrainInto(suites_);
    if (!notes_.empty()) suites_.Append("  <system-out>" + XmlText(notes_) + "</system-out>\n");
    suites_.Append(" </testsuite>\n");
    notes_.clear();
    total_.tests += suite_.tests;
    total_.failures += suite_.failures;
    total_.errors += suite_.errors;
    total_.skipped += suite_.skipped;
    suite_ = {};
  }

  std::string file_;
  Totals suite_, total_;
  Spool cases_, suites_, inputs_;
  std::size_t input_errors_ = 0;
  std::string warnings_;
  std::string notes_;
};

}  // namespace

std::unique_ptr<Writer> MakeJunitWriter(const WriterOptions& options) {
  return std::make_unique<ResourceJunitWriter>(options);
}

namespace {

std::string Attribute(std::string_view name, std::string_view value) {
  return " " + std::string(name) + "=\"" + XmlText(value) + "\"";
}

std::string Counts(std::size_t tests, std::size_t failures, std::size_t errors) {
  return Attribute("tests", std::to_string(tests)) +
         Attribute("failures", std::to_string(failures)) +
         Attribute("errors", std::to_string(errors));
}

class TestJunitWriter final : public TestWriter {
 public:
  explicit TestJunitWriter(const TestWriterOptions& options) : options_(options) {}

  void Add(const TestSuite& suite) override {
    std::string cases;
    std::size_t tests = 0;
    std::size_t failures = 0;
    std::size_t errors = 0;
    for (const testfile::Row& row : suite.rows) {
      if (options_.fail_only && row.ok) continue;
      ++tests;
      if (!row.ok) ++failures;
      cases += Case(row);
    }
    std::string warnings;
    for (const Diagnostic& diagnostic : suite.diagnostics) {
      if (diagnostic.severity == Severity::kError) {
        ++tests;
        ++errors;
        cases += ErrorCase(diagnostic);
      } else {
        warnings += DiagnosticText(diagnostic, false);
      }
    }
    const std::string name = suite.name.empty() ? suite.file : suite.file + " (" + suite.name + ")";
    Append(name, cases, warnings, tests, failures, errors);
  }

  void Finish(const TestSummary& summary, const std::vector<Diagnostic>& general) override {
    if (summary.gaps) AddGaps(*summary.gaps);
    if (!general.empty()) {
      TestSuite suite;
      suite.file = "portcullis";
      suite.diagnostics = general;
      Add(suite);
    }
    const std::string text = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites" +
                             Attribute("name", "portcullis test") +
                             Counts(tests_, failures_, errors_) + ">\n" + text_ + "</testsuites>\n";
    std::fwrite(text.data(), 1, text.size(), options_.out);
  }

 private:
  void AddGaps(const TestGaps& gaps) {
    std::string cases;
    for (const TestGap& gap : gaps.found) {
      const std::string text = XmlText(GapHeadline(gap) + "\n" + GapDetails(gap));
      cases += "  <testcase" + Attribute("classname", PrintableLine(gap.policy)) +
               Attribute("name", "gap: " + gap.move) + ">" +
               (gaps.are_failures ? "<failure" + Attribute("message", PrintableLine(gap.message)) +
                                        ">" + text + "</failure>"
                                  : "<system-out>" + text + "</system-out>") +
               "</testcase>\n";
    }
    std::string notes;
    for (const UntriedPolicy& untried : gaps.not_tried) notes += NotTriedLine(untried) + "\n";
    const std::size_t count = gaps.found.size();
    Append("gaps", cases, notes + GapsSummary(gaps) + "\n", count, gaps.are_failures ? count : 0,
           0);
  }

  static std::string Case(const testfile::Row& row) {
    std::string class_name = row.policy;
    if (!row.rule.empty()) class_name += "/" + row.rule;
    std::string out =
        "  <testcase" + Attribute("classname", class_name) + Attribute("name", row.resource) + ">";
    const std::string place = row.place.ToString();
    const std::string detail = (place.empty() ? "" : place + "\n") + "Policy: " + row.policy +
                               "\nRule: " + row.rule + "\nResource: " + row.resource +
                               "\nExpected: " + row.expected + "\nActual: " + row.actual +
                               "\nMessage: " + row.message;
    if (!row.ok) {
      out += "<failure" + Attribute("message", row.reason) + ">" + XmlText(detail) + "</failure>";
    } else {
      out += "<system-out>" + XmlText("Reason: " + row.reason + "\n" + detail) + "</system-out>";
    }
    return out + "</testcase>\n";
  }

  static std::string ErrorCase(const Diagnostic& diagnostic) {
    const std::string place = diagnostic.error.span.ToString();
    return "  <testcase" + Attribute("classname", "inputs") +
           Attribute("name", place.empty() ? diagnostic.error.message : place) + "><error" +
           Attribute("message", diagnostic.error.message) + ">" +
           XmlText(DiagnosticText(diagnostic, false)) + "</error></testcase>\n";
  }

  void Append(const std::string& name, const std::string& cases, const std::string& warnings,
              std::size_t tests, std::size_t failures, std::size_t errors) {
    text_ +=
        " <testsuite" + Attribute("name", name) + Counts(tests, failures, errors) + ">\n" + cases;
    if (!warnings.empty()) text_ += "  <system-err>" + XmlText(warnings) + "</system-err>\n";
    text_ += " </testsuite>\n";
    tests_ += tests;
    failures_ += failures;
    errors_ += errors;
  }

  TestWriterOptions options_;
  std::string text_;
  std::size_t tests_ = 0;
  std::size_t failures_ = 0;
  std::size_t errors_ = 0;
};

}  // namespace

std::unique_ptr<TestWriter> MakeTestJunitWriter(const TestWriterOptions& options) {
  return std::make_unique<TestJunitWriter>(options);
}

}  // namespace portcullis::report
