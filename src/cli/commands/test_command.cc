// `test`: runs test files as `kyverno test` does (docs/spec/cli-and-server.md 2). One broken file
// never hides the results of another.

#include "cli/commands/test_command.h"

#include <unistd.h>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <tuple>

#include "base/count_text.h"
#include "cli/commands/commands.h"
#include "cli/commands/test_inputs.h"
#include "cli/output/result_outputs.h"
#include "input/source_names.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/ordered_work.h"
#include "pipeline/inputs/registry_notice.h"
#include "pipeline/inputs/test_source.h"
#include "report/output.h"
#include "report/test_report.h"
#include "testfile/match.h"
#include "testfile/test_file.h"

namespace portcullis::cli {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxFolderDepth = 256;

// Collects what goes through a DiagnosticSink.
class TestCollector final : public report::Writer {
 public:
  void Add(const report::ResourceResults&) override {}
  void Add(const input::Diagnostic& diagnostic) override { diagnostics_.push_back(diagnostic); }
  void Finish(const report::Summary&) override {}

  std::vector<input::Diagnostic> Take() { return std::exchange(diagnostics_, {}); }

 private:
  std::vector<input::Diagnostic> diagnostics_;
};

class TestRun {
 public:
  explicit TestRun(const Args& args)
      : args_(args),
        secrets_(!args.show_secrets),
        writer_(WriterFor(args.format, stdout)),
        sink_(&collector_, ConsoleOf(args), &secrets_) {
    sink_.ShowDetails(args.verbose);
  }

  int Run() {
    OpenReports();
    std::vector<std::string> messages;
    selector_ = testfile::CaseSelector::Parse(args_.test.case_selector, messages);
    for (const std::string& text : messages) {
      sink_.Error({base::ErrorCode::kInvalid, text});
    }
    std::vector<std::string> paths = args_.test.paths;
    if (paths.empty()) paths.emplace_back(".");
    for (const std::string& path : paths) Find(path);
    for (const std::string& path : misnamed_) ReportMisnamed(path);
    general_ = collector_.Take();
    RunFiles();
    if (documents_ == 0) ReportNoTests();
    registry_.Finish(sink_);
    std::vector<input::Diagnostic> late = collector_.Take();
    general_.insert(general_.end(), late.begin(), late.end());
    summary_.warnings = sink_.warnings();
    if (args_.test.coverage) {
      summary_.coverage.emplace();
      for (const auto& [key, validation] : validations_) summary_.coverage->push_back(validation);
    }
    if (args_.test.gaps) {
      summary_.gaps = gaps_.Report();
      summary_.gaps->are_failures = args_.strict;
      summary_.gaps->lists_not_tried = args_.verbose;
    }
    FinishReports();
    writer_->Finish(summary_, general_);
    if (args_.test.coverage && args_.format != "json" && args_.format != "yaml") PrintCoverage();
    return Status();
  }

 private:
  // One `-o FORMAT=FILE`.
  struct Report {
    std::unique_ptr<base::OutputFile> file;
    std::unique_ptr<report::TestWriter> writer;
  };

  std::unique_ptr<report::TestWriter> WriterFor(std::string_view format, std::FILE* out) const {
    const bool color = out == stdout && UseColor(args_, STDOUT_FILENO);
    return report::MakeGuardedTestWriter(
        report::MakeTestWriter(format, {color, args_.detailed_results, args_.test.fail_only, out}),
        secrets_);
  }

  void OpenReports() {
    for (const ResultFile& wanted : args_.result_files) {
      auto file = OpenReportFile(wanted.path, args_);
      if (!file.ok()) {
        sink_.Error(file.error());
        continue;
      }
      auto writer = WriterFor(wanted.format, (*file)->stream());
      reports_.push_back({std::move(file).value(), std::move(writer)});
    }
  }

  void FinishReports() {
    for (const Report& one : reports_) {
      one.writer->Finish(summary_, general_);
      if (const auto done = one.file->Commit(); !done.ok()) sink_.Error(done.error());
      std::ranges::move(collector_.Take(), std::back_inserter(general_));
    }
  }

  void Fail(const std::string& path, base::ErrorCode code, std::string message,
            std::string hint = {}) {
    base::Error error(code, std::move(message));
    error.span.file = path;
    error.hint = std::move(hint);
    sink_.Error(error);
  }

  void Find(const std::string& path) {
    std::error_code error;
    const fs::file_status status = fs::status(path, error);
    if (fs::is_directory(status)) {
      FindBelow(path, 0);
    } else if (fs::exists(status)) {
      AddFile(path);
    } else {
      Fail(path, base::ErrorCode::kNotFound, "no such file or directory");
    }
  }

  // Test files below a folder in the order of their names; hidden folders count.
  void FindBelow(const fs::path& folder, int depth) {
    std::error_code error;
    if (depth > kMaxFolderDepth) {
      Fail(folder.string(), base::ErrorCode::kResourceLimit, "directories are nested too deeply");
      return;
    }
    const fs::path canonical = fs::canonical(folder, error);
    if (!folders_.insert(canonical.string()).second) return;
    std::vector<fs::directory_entry> entries;
    fs::directory_iterator it(folder, error);
    for (; !error && it != fs::directory_iterator(); it.increment(error)) entries.push_back(*it);
    if (error) {
      Fail(folder.string(), base::ErrorCode::kIo, error.message());
      return;
    }
    std::sort(entries.begin(), entries.end());
    for (const fs::directory_entry& entry : entries) {
      const fs::path name = entry.path().filename();
      if (entry.is_directory(error)) {
        // A GitHub workflow that runs the tests is often named like a test file.
        const bool has_workflows = name == "workflows" && canonical.filename() == ".github";
        if (name != ".git" && !has_workflows) FindBelow(entry.path(), depth + 1);
      } else if (name == args_.test.file_name) {
        AddFile(entry.path().lexically_normal().string());
      } else if (name.stem() == fs::path(args_.test.file_name).stem() &&
                 input::HasManifestExtension(name.string())) {
        misnamed_.push_back(entry.path().lexically_normal().string());
      }
    }
  }

  void ReportMisnamed(const std::string& path) {
    const auto is_same = [&](const std::string& file) {
      std::error_code error;
      return fs::equivalent(file, path, error);
    };
    if (std::ranges::any_of(files_, is_same)) return;
    base::Error note(base::ErrorCode::kInvalid, "this file is not run as a test");
    note.span.file = path;
    note.hint = "rename it to " + args_.test.file_name + ", or pass its path";
    if (args_.strict) return sink_.Error(note);
    sink_.Warning(note);
  }

  void AddFile(const std::string& path) {
    if (std::find(files_.begin(), files_.end(), path) == files_.end()) files_.push_back(path);
  }

  // What a document gave. Its diagnostics are told when it is its turn.
  struct Part {
    SuiteOutcome outcome;
    std::vector<input::Diagnostic> told;
    input::SecretMask secrets;
  };

  // A file on its way through a run.
  struct FileRun {
    std::string path;
    std::unique_ptr<pipeline::TestSource> source;
    std::vector<input::Diagnostic> told;  // about reading it
    std::vector<Part> parts;
  };

  void RunFiles() {
    constexpr std::size_t kAlone = 4;  // fewer are not worth a thread
    pipeline::OrderedWork<FileRun> run(
        ThreadCount(args_), kAlone, [this](FileRun& file, std::size_t) { Evaluate(file); },
        [this](FileRun& file) { Tell(file); });
    for (const std::string& path : files_) {
      std::unique_ptr<FileRun> file = run.Spare();
      file->path = path;
      run.Give(std::move(file), 0);
    }
    run.Finish();
  }

  // By any thread.
  void Evaluate(FileRun& file) const {
    input::SecretMask secrets(!args_.show_secrets);
    TestCollector collector;
    DiagnosticSink reading(&collector, {}, &secrets);
    file.source = std::make_unique<pipeline::TestSource>(file.path, reading);
    file.told = collector.Take();
    file.parts.clear();
    for (const pipeline::TestSource::Document& document : file.source->documents()) {
      Part& part = file.parts.emplace_back();
      DiagnosticSink sink(&collector, {}, &secrets);
      part.outcome = RunTestDocument(args_, *file.source, document, selector_, sink);
      part.told = collector.Take();
      part.secrets = secrets.Take();
    }
  }

  void Tell(const std::vector<input::Diagnostic>& told) {
    for (const input::Diagnostic& diagnostic : told) {
      sink_.Add(diagnostic.error, diagnostic.severity);
    }
  }

  void Tell(FileRun& file) {
    const std::size_t errors = sink_.errors();
    Tell(file.told);
    if (sink_.errors() != errors || file.source->documents().empty()) {
      if (sink_.errors() == errors) ReportEmptyFile(file.path);
      report::TestSuite suite;
      suite.file = file.path;
      Finish(suite, errors);
    }
    for (Part& part : file.parts) {
      const std::size_t before = sink_.errors();
      secrets_ = part.secrets.Take();
      Tell(part.told);
      if (!part.outcome.selected) {
        collector_.Take();
        continue;
      }
      ++documents_;
      for (const report::TestedValidation& one : part.outcome.validations) AddCoverage(one);
      for (GapsOfTest& one : part.outcome.gaps) gaps_.Add(std::move(one));
      Finish(part.outcome.report, before);
    }
    file.parts.clear();
    file.source.reset();
  }

  // Several tests may load one policy, each by a path of its own.
  void AddCoverage(report::TestedValidation validation) {
    std::error_code error;
    const std::string file = fs::weakly_canonical(validation.place.file, error).string();
    validation.place.file =
        input::WithCloneUrls(fs::path(validation.place.file).lexically_normal().string());
    report::TestedValidation& known =
        validations_
            .try_emplace({file, validation.place.line, validation.policy + validation.path},
                         validation)
            .first->second;
    known.has_failed = known.has_failed || validation.has_failed;
  }

  void PrintCoverage() const {
    std::string lines;
    std::size_t covered = 0;
    for (const auto& [key, one] : validations_) {
      if (one.has_failed) {
        ++covered;
        continue;
      }
      lines += "  " + report::PrintableLine(one.place.ToString() + "  " + one.policy) + "  " +
               one.path + "\n";
    }
    const std::string text = "Coverage: tests make " + std::to_string(covered) + " of " +
                             std::to_string(validations_.size()) + " validations fail" +
                             (lines.empty() ? "\n" : ". No test makes these fail:\n") + lines;
    // Markdown and JUnit are documents that must stay whole.
    report::PrintText(text,
                      args_.format == "markdown" || args_.format == "junit" ? stderr : stdout);
  }

  void ReportEmptyFile(const std::string& path) {
    base::Error note(base::ErrorCode::kRequired, "the test file is empty: nothing is checked");
    note.span.file = path;
    sink_.Warning(note);
    ++documents_;
  }

  // Counts and hands on what one document, or a file that has none, gave.
  void Finish(report::TestSuite& suite, std::size_t errors_before) {
    suite.diagnostics = collector_.Take();
    if (suite.rows.empty() && sink_.errors() != errors_before) ++summary_.broken;
    if (suite.rows.empty() && sink_.errors() == errors_before && args_.strict) {
      testfile::Row row;
      row.resource = suite.file;
      row.reason = "the test checks nothing";
      row.message = row.reason;
      row.place.file = suite.file;
      suite.rows.push_back(std::move(row));
    }
    for (const testfile::Row& row : suite.rows) {
      ++(row.ok ? summary_.passed : summary_.failed);
      if (!row.ok) registry_.Add(row.message);
    }
    writer_->Add(suite);
    for (const Report& one : reports_) one.writer->Add(suite);
    secrets_.Forget();
  }

  void ReportNoTests() {
    if (summary_.broken != 0) return;  // its errors say why
    const std::string text =
        args_.test.require_tests ? "no tests found" : "No test yamls available";
    base::Error note(base::ErrorCode::kNotFound, text);
    note.hint = files_.empty() ? "test files are named " + args_.test.file_name
                               : "no result is selected by --test-case-selector";
    if (args_.test.require_tests) {
      sink_.Error(note);
    } else if (!args_.allow_empty) {
      sink_.Warning(note);
    }
  }

  int Status() const {
    RunOutcome outcome;
    outcome.input_errors = sink_.errors();
    outcome.failures = summary_.failed;  // with --strict also rows that compare nothing
    outcome.nothing_evaluated = summary_.passed == 0;
    outcome.error_examples = sink_.error_examples();
    outcome.failure = "test failed";
    outcome.several_failures = "tests failed";
    outcome.nothing = "no test passed";
    if (const std::size_t count = summary_.gaps ? summary_.gaps->found.size() : 0;
        count != 0 && args_.strict) {
      outcome.unchecked.push_back({kExitFindings, "findings", count,
                                   "--strict fails on " + base::CountText(count, "gap", "gaps")});
    }
    return Conclude(outcome, args_, args_.format == "text" || args_.format == "table");
  }

  const Args& args_;
  input::SecretMask secrets_;
  std::unique_ptr<report::TestWriter> writer_;
  std::vector<Report> reports_;
  TestCollector collector_;
  DiagnosticSink sink_;
  std::vector<std::string> misnamed_;  // like a test file, but for the extension
  testfile::CaseSelector selector_;
  std::vector<std::string> files_;
  std::set<std::string> folders_;  // against links that lead back
  std::size_t documents_ = 0;
  std::vector<input::Diagnostic> general_;
  report::TestSummary summary_;
  pipeline::RegistryNotice registry_;
  GapCollector gaps_;
  // By file, line and name.
  std::map<std::tuple<std::string, std::uint32_t, std::string>, report::TestedValidation>
      validations_;
};

}  // namespace

int RunTest(const Args& args) { return TestRun(args).Run(); }

namespace {

// Keeps the expectations that the filter selects. False: there were some, and none is left.
// `files` gets the files of expected objects that the omitted cases name.
bool Filter(const testfile::CaseSelector& selector, testfile::TestFile& test,
            std::vector<std::string>& files) {
  if (selector.selects_all() || test.results.empty()) return true;
  std::vector<testfile::Expectation> kept;
  for (testfile::Expectation& expectation : test.results) {
    const std::size_t named = expectation.resources.size();
    const bool is_selected = selector.Select(expectation);
    if (!is_selected || expectation.resources.size() != named) {
      files.push_back(expectation.patched_resources);
      files.insert(files.end(), expectation.generated_resources.begin(),
                   expectation.generated_resources.end());
    }
    if (is_selected) kept.push_back(std::move(expectation));
  }
  test.results = std::move(kept);
  return !test.results.empty();
}

// Nothing is expected: the document would pass whatever its policies do.
void ReportEmpty(const Args& args, const pipeline::TestSource& source,
                 const pipeline::TestSource::Document& document, DiagnosticSink& sink,
                 report::TestSuite& out) {
  base::Error note(base::ErrorCode::kRequired, "the test has no results: nothing is checked",
                   "results");
  note.span = document.Locate("");
  sink.Warning(note);
  if (!args.strict) return;
  testfile::Row row;
  row.resource = source.path();
  row.reason = note.message;
  row.message = note.message;
  row.place = note.span;
  out.rows.push_back(std::move(row));
}

// Policies that pass everything fail a strict test, whether or not a result names them.
void AddVacuousPolicies(std::span<const testfile::PolicyFact> policies, report::TestSuite& out) {
  for (const testfile::PolicyFact& policy : policies) {
    if (policy.vacuous.empty()) continue;
    testfile::Row row;
    row.policy = policy.ns.empty() ? policy.name : policy.ns + "/" + policy.name;
    row.reason = policy.vacuous;
    row.message = policy.vacuous;
    row.place = policy.span;
    row.path = policy.vacuous_path;
    out.rows.push_back(std::move(row));
  }
}

void AddDeprecationRows(const base::ErrorList& deprecations, report::TestSuite& out) {
  for (const base::Error& deprecation : deprecations) {
    testfile::Row& row = out.rows.emplace_back();
    row.resource = deprecation.span.file;
    row.reason = deprecation.message;
    row.message = deprecation.message;
    row.place = deprecation.span;
    row.path = deprecation.path;
  }
}

// With --test-case-selector, only the policies of the selected results are reported.
std::vector<GapsOfTest> GapsOf(TestInputs& inputs, const testfile::TestFile& test,
                               const pipeline::TestSource::Document& document,
                               const testfile::CaseSelector& selector, DiagnosticSink& sink) {
  testfile::Problems problems;
  const testfile::IntendedGaps intended(document.root, problems);
  document.Report(problems, sink);
  std::vector<GapsOfTest> out;
  for (const gaps::PolicyGaps& found : inputs.FindGaps()) {
    if (selector.selects_all() || std::ranges::count(test.results, found.policy->name,
                                                     &testfile::Expectation::policy_name) != 0)
      out.push_back(DescribeGaps(found, intended, *sink.secrets()));
  }
  return out;
}

}  // namespace

SuiteOutcome RunTestDocument(const Args& args, const pipeline::TestSource& source,
                             const pipeline::TestSource::Document& document,
                             const testfile::CaseSelector& selector, DiagnosticSink& sink) {
  SuiteOutcome out;
  out.report.file = source.path();
  testfile::Problems problems;
  testfile::TestFile test = testfile::DecodeTest(document.root, problems);
  out.report.name = test.name;
  document.Report(problems, sink);
  if (!problems.errors.empty()) return out;
  std::vector<std::string> partly_used_files;
  if (!Filter(selector, test, partly_used_files)) {
    out.selected = false;
    return out;
  }
  if (test.results.empty() && test.checks.empty()) {
    ReportEmpty(args, source, document, sink, out.report);
    return out;
  }
  const std::string folder = std::filesystem::path(source.path()).parent_path().string();
  TestInputs inputs(test, document, folder, args, sink);
  inputs.UseRegistry(args.registry);
  inputs.Load();
  inputs.Evaluate();
  if (args.test.coverage) out.validations = inputs.Coverage();
  testfile::Rows rows =
      testfile::MatchExpectations({test.results, inputs.runs(), inputs.policies(), inputs,
                                   inputs.arena(), args.strict, partly_used_files});
  RunChecks(test.checks, inputs, args.strict, rows);
  for (base::Error& note : rows.notes) {
    note.span = document.Locate(note.path);
    sink.Warning(note);
  }
  for (testfile::Row& row : rows.rows) {
    if (!row.ok) row.place = document.Locate(row.path);
    out.report.rows.push_back(std::move(row));
  }
  if (args.test.gaps) out.gaps = GapsOf(inputs, test, document, selector, sink);
  if (args.strict) AddVacuousPolicies(inputs.policies(), out.report);
  if (args.test.fails_on_deprecations) {
    AddDeprecationRows(sink.TakeDeprecations(), out.report);
    AddDeprecationRows(inputs.DeprecatedPolicies(), out.report);
  }
  return out;
}

}  // namespace portcullis::cli
