// Runs Kyverno CLI tests for `convert` without printing anything. It compares the results before
// and after the conversion, to find the test cases that the converted policies have broken.

#include "cli/commands/convert_test_runs.h"

#include <algorithm>

#include "base/output_file.h"
#include "cli/commands/test_command.h"
#include "convert/repository/inputs.h"
#include "doc/edit.h"
#include "project/system/temporary_directory.h"
#include "yaml/yaml.h"

namespace portcullis::cli {
namespace {

struct QuietTestRun {
  std::vector<testfile::Row> rows;
  std::vector<std::string> errors;  // errors in the test's inputs
};

QuietTestRun RunTestFileQuietly(const Args& args, const std::string& path) {
  input::SecretMask secrets(true);
  DiagnosticSink sink(nullptr, {}, &secrets);
  const pipeline::TestSource source(path, sink);
  QuietTestRun out;
  for (const pipeline::TestSource::Document& document : source.documents()) {
    const SuiteOutcome outcome = RunTestDocument(args, source, document, {}, sink);
    out.rows.insert(out.rows.end(), outcome.report.rows.begin(), outcome.report.rows.end());
  }
  out.errors = sink.error_examples();
  return out;
}

std::string_view WithoutNamespacePart(std::string_view policy) {
  return policy.substr(policy.rfind('/') + 1);
}

// Returns true if `after` is the converted form of the test case `before`.
bool IsSameTestCase(const testfile::Row& before, const testfile::Row& after,
                    const ConvertedTestFile& file) {
  if (before.resource != after.resource) return false;
  const auto is_successor = [&](const convert::NewPolicy& made) {
    return made.name == WithoutNamespacePart(after.policy) &&
           (before.rule.empty() || std::ranges::count(made.rules, before.rule) != 0);
  };
  for (const auto& [name, conversion] : file.policies) {
    if (WithoutNamespacePart(name) == WithoutNamespacePart(before.policy))
      return std::ranges::any_of(conversion->policies, is_successor);
  }
  return before.policy == after.policy;
}

}  // namespace

base::Result<std::vector<testfile::Row>> RunDraftTest(const Args& args,
                                                      const input::Document& source,
                                                      const convert::ConvertedTest& draft,
                                                      const NewTextOf& new_text_of) {
  project::TemporaryDirectory temporary;
  PC_ASSIGN(const std::string directory, temporary.Path());
  base::Arena arena;
  std::size_t count = 0;
  bool is_written = true;
  const auto write = [&](const std::string& text) {
    const std::string path =
        convert::ResolvedPath(directory).string() + "/" + std::to_string(++count) + ".yaml";
    is_written = is_written && base::WriteWhole(path, text).ok();
    return doc::MakeString(arena, path);
  };
  doc::MapBuilder test(draft.test);
  std::set<std::filesystem::path> seen;
  for (const std::string_view field : {"policies", "exceptions"}) {
    doc::ListBuilder paths;
    for (const doc::Value& name : doc::Items(draft.test, field)) {
      for (const std::filesystem::path& file : convert::FilesOf(source, name)) {
        const std::optional<std::string> text = new_text_of(file);
        if (text == "" || !seen.insert(convert::ResolvedPath(file)).second) continue;
        paths.Add(text ? write(*text)
                       : doc::MakeString(arena, convert::ResolvedPath(file).string()));
      }
    }
    test.Set(field, paths.Build(arena));
  }
  if (!draft.context.is_null()) test.Set("context", write(yaml::ToString(draft.context)));
  if (!is_written) return base::Error(base::ErrorCode::kIo, "cannot write to " + directory);
  DiagnosticSink sink(nullptr, {});
  const pipeline::TestSource file(std::string(source.input), sink);
  pipeline::TestSource::Document document(source);
  document.root = test.Build(arena);
  return RunTestDocument(args, file, document, {}, sink).report.rows;
}

TestComparison CompareTests(const Args& args, const ConvertedTestFile& file) {
  const QuietTestRun before = RunTestFileQuietly(args, file.original);
  const QuietTestRun after = RunTestFileQuietly(args, file.converted);
  TestComparison out;
  if (before.errors.empty()) out.regressions = after.errors;
  // Several cases can be about the same resource, so each failure of the original test accounts for
  // only one failure of the converted test.
  std::vector<testfile::Row> excuses = before.rows;
  std::erase_if(excuses, [](const testfile::Row& row) { return row.ok && !row.vacuous; });
  for (const testfile::Row& row : after.rows) {
    if (row.ok && !row.vacuous) {
      ++out.passed;
      continue;
    }
    const auto excuse = std::ranges::find_if(
        excuses, [&](const testfile::Row& old) { return IsSameTestCase(old, row, file); });
    if (excuse != excuses.end()) {
      ++(excuse->ok ? out.checked_nothing : out.failed_before);
      excuses.erase(excuse);
    } else if (before.rows.empty()) {
      ++out.failed_before;
    } else {
      out.regressions.push_back(row.place.ToString() + ": " + row.policy + " on " + row.resource +
                                ": " + row.reason);
    }
  }
  return out;
}

}  // namespace portcullis::cli
