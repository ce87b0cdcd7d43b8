#ifndef PORTCULLIS_CLI_COMMANDS_TEST_INPUTS_H_
#define PORTCULLIS_CLI_COMMANDS_TEST_INPUTS_H_

// The inputs of one Test: policies with exceptions, resources, values, the user, the simulated
// cluster, and the evaluation of all resources against them. One thread.

#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "base/arena.h"
#include "cli/args/args.h"
#include "engine/manifest.h"
#include "engine/snapshot.h"
#include "gaps/search.h"
#include "input/document_stream.h"
#include "input/payloads.h"
#include "pipeline/inputs/inputs.h"
#include "pipeline/inputs/test_source.h"
#include "pipeline/inputs/values_input.h"
#include "report/test_report.h"
#include "testfile/match.h"
#include "testfile/test_file.h"

namespace portcullis::cli {

class TestInputs final : public testfile::ExpectedObjects {
 public:
  // All are borrowed. `document` is where `test` was decoded from.
  TestInputs(const testfile::TestFile& test, const pipeline::TestSource::Document& document,
             std::string folder, const Args& args, DiagnosticSink& sink);

  void UseRegistry(const registry::Options& options) { inputs_.UseRegistry(options); }
  void Load();
  // Evaluates the default run and one for every operation, time and old state that an expectation
  // asks for.
  void Evaluate();

  // After Evaluate: the validations of the loaded policies.
  std::vector<report::TestedValidation> Coverage();
  // After Evaluate: what the policies omit. The objects live in arena().
  std::vector<gaps::PolicyGaps> FindGaps();
  // After Load: the classic policies and exceptions, which Kyverno has deprecated.
  base::ErrorList DeprecatedPolicies();

  const testfile::Runs& runs() const { return runs_; }
  const std::vector<testfile::PolicyFact>& policies() const { return facts_; }
  base::Arena& arena() { return arena_; }
  // The document of a policy, an object; null if there is none.
  const doc::Value* PolicyDocument(const testfile::Response& response) const;

  base::Result<std::vector<doc::Value>> Read(const std::string& file) override;
  base::Result<std::vector<doc::Value>> ReadQuietly(const std::string& file) override;
  base::Result<std::vector<doc::Value>> ReadPayloads(const std::string& file) override;

 private:
  struct Policy {
    const input::Document* document;
    bool records_empty = false;  // answers also for resources that it does not match
  };

  world::Options OptionsOf(const Args& args) const;
  engine::RequestFacts UserFacts() const;
  std::string PathOf(const std::string& file) const;
  std::vector<std::string> PathsOf(const std::vector<std::string>& files) const;
  void LoadPolicies();
  void LoadContext();
  void LoadClusterResources();
  void LoadResources();
  void CollectFacts();
  void EvaluateRun(const testfile::Expectation& about, testfile::Evaluated& out);
  void EvaluateResource(const input::Document& document, const doc::Value& old_object,
                        const std::string& operation, testfile::Evaluated& out);
  void LoadPayloads();
  void EvaluatePayloads(testfile::Evaluated& out);
  void HideValuesOf(const engine::ManifestResult& result);
  void AddEmptyResponses(testfile::Subject& subject) const;
  testfile::Subject SubjectOf(const input::Document& document) const;
  void AddGivenTargets(testfile::Evaluated& out) const;
  base::Result<std::vector<doc::Value>> ReadObjects(const std::string& file,
                                                    input::Diagnostics& problems);

  const testfile::TestFile& test_;
  const pipeline::TestSource::Document& document_;
  std::string folder_;
  DiagnosticSink& sink_;
  // Downloads the bundles that the test names. It is null if the run lacks --registry.
  project::Bundles* bundles_;
  bool lists_all_exceptions_;
  bool is_strict_;
  base::Arena arena_;    // values of all evaluations: the rows refer to them
  std::int64_t now_ns_;  // of the default run
  std::shared_ptr<provider::FixedClock> clock_;  // set for each run
  Inputs inputs_;
  std::shared_ptr<const engine::Snapshot> snapshot_;
  std::vector<std::unique_ptr<pipeline::TestSource>> sources_;
  pipeline::ValuesInput values_;
  std::vector<testfile::PolicyFact> facts_;
  std::vector<Policy> documents_;  // beside facts_
  std::vector<input::Document> resources_;
  std::vector<input::Document> targets_;
  std::map<policy::DocumentForm, input::Payloads> payloads_;
  testfile::Runs runs_;
  std::vector<std::span<const policy::ResultRow>> rows_;  // of all evaluations
  std::vector<gaps::TestCase> cases_;                     // of the default run
  std::map<std::string, std::vector<doc::Value>> expected_;
  std::map<std::string, input::Payloads> expected_payloads_;
  std::map<std::string, std::unique_ptr<input::DocumentStream>> expected_streams_;
};

}  // namespace portcullis::cli

#endif  // PORTCULLIS_CLI_COMMANDS_TEST_INPUTS_H_
