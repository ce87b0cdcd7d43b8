#ifndef PORTCULLIS_PIPELINE_INPUTS_INPUTS_H_
#define PORTCULLIS_PIPELINE_INPUTS_INPUTS_H_

// The input files of a command line on their way into a world: reads them, hands their documents to
// a world::Builder and every problem to the sink. Keeps what is about requests and not about the
// world: old objects and the user. One thread.

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/arena.h"
#include "doc/value.h"
#include "engine/snapshot.h"
#include "input/document_stream.h"
#include "lookup/blocking_runner.h"
#include "lookup/remote_providers.h"
#include "pipeline/inputs/built_in_namespaces.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/privileged_namespaces.h"
#include "pipeline/inputs/test_source.h"
#include "pipeline/inputs/undeployed_policies.h"
#include "project/files/search.h"
#include "project/git/revisions.h"
#include "project/repository_reader.h"
#include "testfile/test_file.h"
#include "world/builder.h"
#include "world/secret_watch.h"

namespace portcullis::pipeline {

// The whole text of one file, or of standard input for `-`, as UTF-8 without a byte order mark.
base::Result<std::string> ReadText(const std::string& path);
base::Result<std::string> ReadText(const input::InputFile& file);

// The world as one thread sees it that evaluates objects of one file after the other: what shares a
// name with objects of other files is the one that is nearest. Each thread has its own.
class Outlook {
 public:
  // All is borrowed. `secrets` learns which Secrets policies read, and may be null.
  Outlook(const world::Builder& builder, std::shared_ptr<const engine::Snapshot> world,
          input::SecretMask* secrets, const lookup::BlockingRunner* remote = nullptr);

  // From no file in particular at first. The answer before this one is used no more.
  const provider::Providers& From(const input::Document& document);
  const provider::Providers& providers() const { return seen_; }
  // As in world::View. From ends the preference, and returns to the current rules.
  std::vector<std::string_view> TakeRivals() {
    return view_ != nullptr ? view_->TakeRivals() : std::vector<std::string_view>();
  }
  void Prefer(std::string_view file) {
    if (view_ != nullptr) view_->Prefer(file);
  }
  void UseRules(world::EnvironmentRules rules) {
    if (view_ != nullptr) view_->UseRules(rules);
  }
  // Look-ups since the last call that could not tell which object is meant.
  std::vector<base::Error> TakeDoubts();
  // Null unless registries or services may be contacted.
  lookup::TaskRunner* runner() const { return runner_.get(); }
  // BlockingRunner::Prefetch, if registries or services may be contacted.
  void Prefetch(const doc::Value& resource, absl::FunctionRef<void()> evaluate) {
    if (runner_ != nullptr) runner_->Prefetch(resource, evaluate);
  }

 private:
  void Watch(provider::Providers providers);

  const world::Builder& builder_;
  std::shared_ptr<const engine::Snapshot> world_;
  input::SecretMask* secrets_;
  std::unique_ptr<world::View> view_;
  BuiltInNamespaces namespaces_;
  std::string viewer_;  // the file of the view
  std::unique_ptr<lookup::BlockingRunner> runner_;
  std::optional<lookup::RemoteProviders> remote_;
  std::optional<world::SecretWatch> watch_;
  provider::Providers seen_;
};

class Inputs {
 public:
  // `options.read_file` is set here. `sink` is borrowed. `search` says what a search of folders
  // passes over.
  Inputs(world::Options options, DiagnosticSink& sink, const project::SearchOptions& search = {});

  ~Inputs() { sink_.SetPlacer({}); }
  Inputs(const Inputs&) = delete;
  Inputs& operator=(const Inputs&) = delete;

  // Files of this program, which a search of folders passes over. Before any input is added.
  void PassOver(std::vector<std::string> files) { own_files_ = std::move(files); }
  // Allows the network access that the flags ask for. Before Build.
  void UseRegistry(const registry::Options& options);
  // Tells the registry client which images the first resources name. Rewinds the stream.
  void ExpectImages(input::DocumentStream& resources) const;
  // Files and folders with policies, bindings and exceptions. A folder among `exceptions` may be
  // empty.
  void AddPolicies(std::span<const std::string> paths,
                   std::span<const std::string> exceptions = {});
  // Makes AddPolicies keep only the validations of what no build includes, and nothing of the files
  // in `left_out`. Without this call it only warns.
  void JudgeAsDeployed(std::set<std::string> left_out) { left_out_ = std::move(left_out); }
  const std::vector<input::Document>& undeployed() const { return undeployed_.documents(); }
  // All that AddPolicies has read, whether or not it is a policy.
  const std::vector<std::pair<input::Document, world::Given>>& policy_documents() const {
    return policy_documents_;
  }
  // Whether a test among the policies names the document's file as its data.
  bool IsTestData(const input::Document& document) const {
    return test_data_.contains(std::string(document.input));
  }
  // Policies of the program itself, which stand in no file.
  void AddPolicyText(std::string text);
  // A policy or CRD of a cluster, under the name `name`. A local policy of the same name replaces
  // it.
  void AddClusterText(std::string name, std::string text);
  // Definitions of kinds; Namespaces; any objects that policies may look up. What is of another
  // kind than the option is for is told.
  void AddCrds(std::span<const std::string> paths);
  void AddNamespaces(std::span<const std::string> paths);
  void AddObjects(std::span<const std::string> paths);
  void AddContexts(std::span<const std::string> paths);
  // Objects under test, also more than fit into memory. The stream stands at its start.
  input::DocumentStream& AddResources(std::span<const std::string> paths, std::size_t threads = 1);

  // Tells what a stream found wrong, unless it is about files that were found in a folder and are
  // no manifests, or that are not among the `changed` ones.
  void TakeProblems(const input::Diagnostics& problems,
                    const project::ChangedFiles* changed = nullptr,
                    project::InputUse use = project::InputUse::kResources);
  // Those that were read so far.
  std::vector<input::InputFile> FilesBesideResources() const;
  // The files of the policies and lookup data that use Flux variables, and those that define them.
  const std::set<std::string>& substituted_files() const { return substituted_files_; }
  // Records what became of a document among the resources. The caller tells why it is unchecked.
  void RecordResource(const input::Document& document, project::InputState state,
                      std::string_view reason = {});
  project::RepositoryReader& reader() { return reader_; }
  project::InputRecord& record() { return reader_.found().record(); }
  // Tells how many files were no manifests, and which with `lists`. Call it when all was read.
  void ReportFound(bool lists, bool enforces_policies = true);

  // All documents of the files, which live as long as this. What cannot be read is told.
  std::vector<input::Document> Read(std::span<const std::string> paths);

  const world::CrdDefinitions& crds() const { return builder_.crds(); }
  // Where the CRD of the object's kind is written; nowhere if it has none. See CrdDefinitions.
  base::SourceSpan PlaceOfCrd(const input::Document& object, std::string_view preferred) const;
  // Those that are given beside the resources, and the namespaces of other such objects.
  const std::set<std::string>& given_namespaces() const { return given_namespaces_; }
  const PrivilegedNamespaces& privileged() const { return privileged_; }
  // For what no file of its own holds.
  world::Builder& builder() { return builder_; }
  // Evaluate it with the providers of an outlook, which tell the sink which Secrets policies read.
  std::shared_ptr<const engine::Snapshot> Build();
  // After Build: the outlook of this thread, which has the look-ups of that world, and those of
  // others, which tell `secrets`.
  Outlook& outlook() { return *outlook_; }
  const Outlook& outlook() const { return *outlook_; }
  Outlook NewOutlook(input::SecretMask* secrets) const {
    return {builder_, world_, secrets, remote_.get()};
  }
  // The same, but it contacts no registry or service, whatever the flags allow.
  Outlook NewOfflineOutlook(input::SecretMask* secrets) const {
    return {builder_, world_, secrets};
  }
  // Warns of doubts that an outlook had, of each once.
  void ReportDoubts(const std::vector<base::Error>& doubts);
  // Hands the problems that the builder found since the last call to the sink.
  void Report();

  // The objects that an UPDATE or a DELETE finds. After Build.
  void LoadOldObjects(const std::string& path);
  // The one of the same kind, namespace and name; null if there is none.
  const doc::Value* OldObjectOf(const input::Document& document) const;

  void LoadUser(const std::string& path);
  // Who makes the requests. Roles concern no policy of these families.
  const testfile::UserInfo& user() const { return user_; }

 private:
  using ObjectKey = std::tuple<std::string, std::string, std::string>;  // kind, namespace, name
  ObjectKey KeyOf(const input::Document& document) const;
  std::vector<input::InputFile> Expand(std::span<const std::string> paths, project::InputUse use);
  // Returns the documents as they are written or rendered. Their stream is the last of `streams_`.
  std::vector<input::Document> ReadWritten(std::span<const std::string> paths,
                                           project::InputUse use);
  std::vector<input::Document> ReadPolicies(std::span<const std::string> paths);
  void ReportReleases(const project::PolicyChoice& choice);
  // Adds what Substitute makes of the document to `out`.
  void AddVariants(input::Document document, std::vector<project::Substituted> variants,
                   project::InputUse use, std::vector<input::Document>& out);
  bool IsKnownException(const input::Document& exception) const;
  // Returns the document's Flux `variants` as lookups get them, and records the files that they
  // depend on.
  std::vector<project::Substituted> ForLookups(const input::Document& document,
                                               std::vector<project::Substituted> variants,
                                               base::Arena& arena);
  // Returns the objects that a document beside the resources stands for. Lookup data has one for
  // each name that Flux gives it, and a policy has only its first variant. Warns of the others.
  std::vector<doc::Value> Substitute(const input::Document& document,
                                     std::vector<project::Substituted> variants,
                                     project::InputUse use);
  void RecordPolicies();
  input::DocumentStream& OpenText(std::string name, std::string text);
  void AddAll(std::span<const std::string> paths, input::DocumentRole role, std::string_view name);

  DiagnosticSink& sink_;
  std::vector<std::unique_ptr<const std::string>> texts_;  // under streams
  base::Arena variant_arena_;  // holds the Flux variants of policies and lookup data
  project::RepositoryReader reader_;
  project::PolicyChoice* choice_ = nullptr;  // of the last AddPolicies
  UndeployedPolicies undeployed_{reader_, sink_};
  std::optional<std::set<std::string>> left_out_;  // see JudgeAsDeployed
  bool keeps_exceptions_;
  bool checks_pods_;
  std::set<std::string> substituted_files_;
  std::map<std::pair<std::string, std::string>, base::SourceSpan> given_crds_;  // by group and kind
  std::set<std::string> given_namespaces_;
  std::vector<std::string> own_files_;
  std::set<std::string> test_data_;
  std::vector<std::pair<input::Document, world::Given>> policy_documents_;
  std::set<std::string> policy_names_;          // kind and name of those documents
  std::vector<std::string> unloaded_policies_;  // locations of other policies among the resources
  std::vector<std::unique_ptr<input::DocumentStream>> streams_;
  input::DocumentStream* resources_ = nullptr;
  world::Builder builder_;
  PrivilegedNamespaces privileged_;
  std::shared_ptr<const engine::Snapshot> world_;
  std::unique_ptr<lookup::BlockingRunner> remote_;
  std::optional<Outlook> outlook_;
  std::set<std::string> doubts_;  // that were told, with their places
  std::size_t reported_ = 0;
  std::map<ObjectKey, doc::Value> old_objects_;
  std::unique_ptr<TestSource> user_file_;
  testfile::UserInfo user_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_INPUTS_H_
