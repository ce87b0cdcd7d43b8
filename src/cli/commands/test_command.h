#ifndef PORTCULLIS_CLI_COMMANDS_TEST_COMMAND_H_
#define PORTCULLIS_CLI_COMMANDS_TEST_COMMAND_H_

// `checks` of a test: assertion trees about responses (docs/spec/cli-and-server.md 2.12).
//
// Rows of the engine as the responses that the test command compares: one per policy and rule, with
// Kyverno's names of rules (docs/spec/cli-and-server.md 2.11, 2.16). Pure.
//
// One document of kind Test: its inputs loaded, every resource evaluated, its expectations compared
// (docs/spec/cli-and-server.md 2.5 to 2.11, 2.16). What is wrong with an input is a diagnostic of
// the suite; everything else of it still runs. One thread.

#include <span>
#include <string>
#include <vector>

#include "cli/args/args.h"
#include "cli/commands/test_gaps.h"
#include "cli/commands/test_inputs.h"
#include "engine/manifest.h"
#include "input/document.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/test_source.h"
#include "report/test_report.h"
#include "testfile/match.h"

namespace portcullis::cli {

// Appends one row per check and response that it selects; a check that selects none is a note, and
// a failed row when `strict`.
void RunChecks(std::span<const testfile::Check> checks, TestInputs& inputs, bool strict,
               testfile::Rows& out);

// Policies, not bindings or exceptions.
bool IsPolicyKind(const input::Document& document);
// Whether a policy that does not match a resource still has a response for it (then the expectation
// is `Excluded`), or none (then it is `Not found`).
bool RecordsEmpty(const input::Document& policy);
// The list in `spec` that a validating policy lacks, so that it can only pass; empty if it has it.
std::string_view MissingWork(const input::Document& policy);

class ResponseBuilder {
 public:
  // `result` is borrowed.
  ResponseBuilder(const engine::ManifestResult& result, std::string trigger);

  std::vector<testfile::Response> Take();
  // Objects that policies changed beside the resource itself, with the response that did it.
  void AddTargets(std::vector<testfile::Subject>& targets) const;

 private:
  testfile::Response& ResponseOf(const policy::PolicyInfo& info);
  void AddRow(const policy::ResultRow& row);

  const engine::ManifestResult& result_;
  std::string trigger_;
  std::vector<testfile::Response> responses_;
};

// How a test document went, beside its rows.
struct SuiteOutcome {
  bool selected = true;  // false: the filter leaves none of its results
  report::TestSuite report;
  std::vector<report::TestedValidation> validations;  // with --coverage
  std::vector<GapsOfTest> gaps;                       // with --gaps
};

// Runs one document of `source`. Diagnostics go to `sink`.
SuiteOutcome RunTestDocument(const Args& args, const pipeline::TestSource& source,
                             const pipeline::TestSource::Document& document,
                             const testfile::CaseSelector& selector, DiagnosticSink& sink);

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_TEST_COMMAND_H_
