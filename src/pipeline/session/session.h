#ifndef PORTCULLIS_PIPELINE_SESSION_SESSION_H_
#define PORTCULLIS_PIPELINE_SESSION_SESSION_H_

// What `apply` and `explain` share: the inputs of a run loaded in the right order, and one
// manifest after the other handed to the engine. It belongs to one thread. That reads, tells what
// was found and calls back; others help it to evaluate, and no output depends on how many they are.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "apiserver/warning.h"
#include "base/arena.h"
#include "base/error.h"
#include "engine/manifest.h"
#include "engine/snapshot.h"
#include "input/document_stream.h"
#include "input/payloads.h"
#include "input/secrets.h"
#include "pipeline/inputs/diagnostics.h"
#include "pipeline/inputs/inputs.h"
#include "pipeline/inputs/options.h"
#include "pipeline/inputs/parallel_read.h"
#include "pipeline/inputs/values_input.h"
#include "pipeline/session/mutated_namespaces.h"
#include "pipeline/session/narrowing.h"
#include "pipeline/session/silence_log.h"
#include "policy/common/context.h"
#include "project/findings/rule_terms.h"

namespace portcullis::pipeline {

// What is said once of violations in a Namespace that enforces `privileged`.
base::Error PrivilegedWarning();

struct ClusterCrd;
class LiveCluster;
class ObjectCheck;
struct NextPodObserver;

class Session {
 public:
  using Take = std::function<void(const input::Document&, const engine::ManifestResult&)>;

  // `options` and `sink` are borrowed.
  // For `also_renders_charts_alone`, see project::SearchOptions.
  Session(const Options& options, DiagnosticSink& sink, bool also_renders_charts_alone = false);

  // Loads policies and everything that evaluation may look up.
  void Load();
  // After Load: shows each Secret among the resources, and each that was given for lookups.
  void ForEachSecret(const std::function<void(const doc::Value&, bool is_resource)>& take);
  // Evaluates every resource and payload that can be; values given to `take` live until it returns.
  // `silences` learns why policies say nothing. With an observer one thread does it all.
  void EvaluateAll(const Take& take, policy::ExpressionObserver* observer = nullptr,
                   policy::SilenceObserver* silences = nullptr);

  // Returns true if the current document is a payload, and not a manifest. Call it only from the
  // callback of EvaluateAll.
  bool is_at_payload() const { return payload_form_.has_value(); }

  // Before EvaluateAll: makes a scan also try the next Pods of the stored workloads. `observer` is
  // borrowed.
  void WatchNextPods(const NextPodObserver& observer) { next_pod_observer_ = &observer; }

  // Whether the run has so far had nothing to say about this input but results, and those depend
  // on no other file than the policies and the objects that are kept for lookups.
  bool HasOnlyResults(const std::string& input);
  // Before EvaluateAll: the caller has the results of this input, so it is not read.
  void Skip(const std::string& input);

  // An extra evaluation of a changed form of the current resource. It reports nothing.
  struct Trial {
    std::function<bool(const policy::PolicyInfo&)> only;
    std::size_t first_validation = 0;    // see engine::Options
    int round = 0;                       // each round moves the clock forward
    bool for_output = false;             // the mutated object is printed or saved
    bool needs_only_rows = false;        // the mutated object is not read at all
    std::string_view default_namespace;  // of an object that names none; empty: as in the run
    std::string_view definitions;        // see Visit
    world::EnvironmentRules environment_rules = world::EnvironmentRules::kCurrent;
    // "Pod" or "Job": the rows are about that object of the workload. Empty: about the resource.
    std::string_view created_kind;
    // It is shown the object's Namespace, and each object that a policy looks up.
    std::function<void(const doc::Value&)> on_lookup;
  };
  // One policy, and those that may mutate the object before it.
  Trial TrialOf(const policy::PolicyInfo& policy);
  // The same with the definitions that gave this result, and for the object that it is about.
  Trial TrialOf(const policy::ResultRow& row);
  engine::ManifestResult Try(const input::Document& document, const Trial& trial,
                             base::Arena& arena);
  const project::RuleTerms& TermsOf(const policy::PolicyInfo& policy, std::string_view rule);

  // While `take` runs: if `result` is about a workload, evaluates the Job and the Pod that its
  // controllers would create (rollout.h). `chosen` may have `only`, `observer` and `silences`.
  using TakeCreation = std::function<void(const input::Document&, const engine::ManifestResult&,
                                          std::span<const policy::ResultRow> rejections)>;
  void FollowWorkload(const engine::ManifestResult& result, engine::Options chosen,
                      const TakeCreation& take);
  // While `take` runs, with Evaluation::warns_of_pods: why that Job or Pod would be rejected. With
  // --check-pods the result has those rows itself, and these are the rows of all policies.
  const std::vector<policy::ResultRow>& rollout_rows() const { return current_->rollout_rows; }

  // While `take` runs, with --check-pods: the Job and the Pod that were tried, with their
  // mutations.
  const std::vector<doc::Value>& creations() const { return current_->creations; }

  // While `take` runs: the Flux variables of the resource, and the resource before substitution.
  const project::Substituted& variables() const { return current_->variables; }
  input::Document Unsubstituted(input::Document document) const;
  // Whether its results may be incomplete; and whether its Namespace made warnings of its failures.
  bool is_unchecked() const { return current_->IsUnchecked(); }
  bool is_privileged() const { return current_->is_privileged; }
  // Whether a registry or a service gave one of its policies no answer.
  bool has_outage() const { return current_->has_outage; }
  // How many of the unchecked entries of the record are objects, and how many objects have an error
  // that kept them from being evaluated.
  std::size_t unchecked_objects() const { return unchecked_objects_; }
  std::size_t rejected_objects() const { return rejected_objects_; }
  Inputs& inputs() { return inputs_; }
  project::InputRecord& record() { return inputs_.record(); }
  project::RepositoryReader& reader() { return inputs_.reader(); }

  // The request about every resource that can be one, for those who answer it themselves. What it
  // points at lives until `take` returns.
  using TakeRequest = std::function<void(const input::Document&, const match::AdmissionRequest&)>;
  void MakeRequests(const TakeRequest& take);

  const engine::Snapshot& snapshot() const { return *snapshot_; }
  // Lookups as seen from the file of the last request.
  const provider::Providers& providers() const { return inputs_.outlook().providers(); }
  lookup::TaskRunner* runner() const { return inputs_.outlook().runner(); }
  // Where the policies are written.
  world::PolicySources& policies() { return inputs_.builder().policies(); }
  const engine::PolicySet& set() const { return *snapshot_->policies; }
  ValidateMode validate_mode() const { return options_.apply.validate; }
  std::size_t resources() const { return resources_; }
  // The files with the objects under test.
  const std::vector<input::InputFile>& resource_files() const { return stream_->files(); }
  // Whether only files that have changed are evaluated (--changed-since).
  bool is_narrowed() const { return narrowing_.has_value(); }
  const schema::TypeTable& types() const { return *snapshot_->types; }
  // Somebody is named who sends the requests, or values may stand for them.
  bool has_user() const {
    return !options_.userinfo.empty() || !options_.values_file.empty() ||
           !options_.set_values.empty();
  }

  // After Load: the operation and the requester that the command line gives.
  engine::RequestFacts request_facts() const { return OptionsFor(nullptr).facts; }

  // After Load: the cluster of a scan; null if there is none, or it cannot be reached.
  LiveCluster* cluster() { return cluster_.get(); }

  // While `take` runs: the CRD that gave this validation result; nowhere if there is none.
  base::SourceSpan PlaceOfCrd(const policy::ResultRow& row) const;
  const std::set<std::string>& given_namespaces() const { return inputs_.given_namespaces(); }
  // Whether the object is namespaced, and neither it nor the command line says where it goes.
  bool AssumesNamespace(const input::Document& document) const {
    return options_.default_namespace.empty() && document.namespace_name().empty() &&
           !NamespaceOf(document).empty();
  }
  // The namespace that a request about the object has.
  std::string NamespaceOf(const input::Document& document) const;
  // As results name the object.
  report::ResourceId IdOf(const input::Document& document) const;

 private:
  void EvaluateCluster(const Take& take, policy::ExpressionObserver* observer,
                       policy::SilenceObserver* silences);

  // A document on its way through a run, with all that is to be told about it.
  struct Visit {
    input::Document document;
    std::shared_ptr<const void> memory;  // keeps the document
    input::Diagnostics before;           // what reading told before it
    project::Substituted variables;
    doc::Value unsubstituted;
    std::shared_ptr<base::Arena> variable_memory;
    bool is_server_side = false;
    bool has_distant_namespace = false;  // privileged, but perhaps in another cluster
    bool is_unchecked = false;           // a result may depend on an unresolved variable
    bool is_privileged = false;
    bool has_foreign_pods = false;  // that policies for Pods do not see
    bool has_outage = false;
    bool is_excused = false;  // it is invalid, and the baseline says so

    base::Arena arena;
    bool is_usable = false;  // an object under test
    input::Diagnostics problems;
    std::vector<apiserver::Warning> server_warnings;
    std::optional<engine::ManifestResult> result;  // none: it cannot be evaluated
    std::vector<policy::ResultRow> rollout_rows;
    std::vector<doc::Value> creations;
    std::vector<base::Error> doubts;
    base::ErrorList flux_refusals;  // only the first variant of a document has them
    input::SecretMask secrets;
    SilenceLog silences;
    const engine::Snapshot* snapshot = nullptr;  // with the nearest CRD
    const engine::Snapshot* schemas = nullptr;   // the same, or that of --schemas
    std::string repairer;                        // an unbuilt overlay that may repair it

    // Where equally near files define what the object reads differently: the file whose definitions
    // count in this visit, all those files, and the visits with the others, which are merged into
    // it.
    std::string_view definitions;
    std::vector<std::string_view> rivals;
    std::vector<std::unique_ptr<Visit>> others;
    // The generated limits that this visit leaves out. Such a visit is only compared with another.
    std::vector<const GeneratedLimit*> hidden_limits;

    // A policy among the resources is listed at the end of the run.
    bool IsOrdinary() const {
      return is_usable && result && !IsUnchecked() && doubts.empty() &&
             !input::IsPolicyRole(document.role);
    }
    bool IsUnconverted() const { return result && !result->answer.unconverted.empty(); }
    bool IsUnchecked() const {
      return is_unchecked || IsUnconverted() || is_excused || has_foreign_pods || !repairer.empty();
    }
  };

  // What each thread that evaluates has for itself.
  struct Worker {
    Worker(const Inputs& inputs, bool hides);
    input::SecretMask secrets;  // of the current visit
    Outlook outlook;
    Outlook offline;   // for advice, which must not contact anything
    PolicyUses known;  // what its visits have told of policies
  };

  using Work = std::function<void(Visit&, Worker&)>;

  // `work` for every object under test, on any of the threads, and `tell` in their order on this
  // one.
  void ForEachResource(std::size_t threads, const Work& work,
                       const std::function<void(Visit&)>& tell, bool checks_rivals = false);
  // Reads all resources but the skipped ones. Returns the problems after the last document.
  input::Diagnostics ReadResources(std::size_t threads, const TakeDocument& take);
  // Whether the document is a usable object under test.
  bool Check(Visit& visit, Worker& worker) const;
  // Evaluates the document of `visit` into the new visit `other`, with the `definitions` of a file.
  void EvaluateAgain(const Visit& visit, std::string_view definitions, Visit& other, Worker& worker,
                     const Work& work) const;
  void CheckWithRivals(Visit& visit, Worker& worker, const Work& work) const;
  static void MergeOthers(Visit& visit);
  void AddDocumentErrors(Visit& visit) const;
  void AddValidation(Visit& visit, const Worker& worker) const;
  // Evaluates a manifest. With --check-pods, the verdict is about the object that a cluster makes.
  base::Result<engine::ManifestResult> Judge(
      const engine::Snapshot& snapshot, const input::Document& document,
      const doc::Value& old_object, const engine::ManifestOptions& options, base::Arena& arena,
      std::span<const GeneratedLimit* const> hidden_limits = {}) const;
  // The same, but a CRD that an earlier run has found valid is not validated again.
  base::Result<engine::ManifestResult> JudgeOnce(Visit& visit, const doc::Value& old_object,
                                                 const engine::ManifestOptions& options) const;
  // Returns false for a policy that only validates.
  static bool MayMutate(const policy::PolicyInfo& policy);
  void EvaluateNamespaces();
  // Adds the name of the generating policy to each finding that rests on a generated limit.
  void NameGeneratingPolicies(Visit& visit, Worker& worker, const Work& work) const;
  // Where the manifest describes a Pod that --check-pods judges; nothing if it has none.
  std::optional<doc::Path> CheckedPodPath(Visit& visit) const;
  void AddRefusalsOfPod(Visit& visit, const provider::Providers& providers) const;
  bool StartsRollout(const Visit& visit, const engine::Answer& answer) const;
  void AddRollout(Visit& visit, Worker& worker) const;
  std::span<const policy::ResultRow> TryRollout(const input::Document& document,
                                                const doc::Value& mutated, const Trial& trial,
                                                const provider::Providers& providers,
                                                base::Arena& arena) const;
  void LoadResources(const std::vector<std::string>& paths, const std::vector<ClusterCrd>& crds);
  void ChooseSchemas(Visit& visit) const;
  void ValidateWithCatalog(Visit& visit, const doc::Value& old_object,
                           engine::ManifestOptions options) const;
  void DropRepairableWarning(Visit& visit);
  void AccountForRepairs(Visit& visit);
  void ReportRepairable();
  void WarnOfMissingNamespace(const Visit& visit);
  void NoteForeignWorkload(Visit& visit);
  void NoteUnconverted(const Visit& visit);
  void AddGap(const Visit& visit, project::UncheckedReason reason);
  void NoteDistantNamespace(const Visit& visit);
  void NoteCatalogErrors(const Visit& visit);
  static void AddError(base::Error error, Visit& visit);
  void TellProblems(Visit& visit);
  void CountResource(const Visit& visit);
  void Record(const Visit& visit);
  void ReportVariables(Visit& visit);
  // False only if no check can read the object, whatever the values of its variables are.
  bool MayBeRead(Visit& visit);
  // What the rules that were skipped for an unknown variable read of the object, as text.
  std::string ReadBySkippedRules(Visit& visit);
  void AccountForVariables(Visit& visit);
  doc::Value OldObject(const input::Document& document, input::Diagnostics& problems) const;
  engine::ManifestOptions OptionsFor(std::vector<apiserver::Warning>* warnings) const;
  void EvaluatePayloads(const Take& take, policy::ExpressionObserver* observer);

  const Options& options_;
  DiagnosticSink& sink_;
  Inputs inputs_;
  ValuesInput values_;
  input::DocumentStream* stream_ = nullptr;
  std::map<policy::DocumentForm, input::Payloads> payloads_;
  std::shared_ptr<const engine::Snapshot> snapshot_;  // its kinds and policies
  std::unique_ptr<const engine::Snapshot> catalog_;   // with the kinds of --schemas
  std::vector<std::string> repairable_;  // a line about each object that an overlay may repair
  std::shared_ptr<LiveCluster> cluster_;
  std::shared_ptr<ObjectCheck> cluster_trials_;  // for Try
  const NextPodObserver* next_pod_observer_ = nullptr;
  std::optional<Narrowing> narrowing_;
  std::set<std::string> skipped_;
  std::optional<input::DocumentStream> rest_;  // of the files that are not skipped
  std::set<std::string> remarked_;  // inputs about which there was more to say than results
  MutatedNamespaces namespaces_;    // empty without --check-pods
  base::Arena arena_;               // of payloads
  std::size_t resources_ = 0;
  std::size_t unchecked_objects_ = 0;
  std::size_t rejected_objects_ = 0;
  Visit idle_;  // current_ outside of `take`
  const Visit* current_ = &idle_;
  std::optional<policy::DocumentForm> payload_form_;  // while payloads are evaluated
  std::map<std::pair<const policy::PolicyInfo*, std::string>, project::RuleTerms> terms_;
  // Says of each classic policy that a trial has met whether it has a mutating rule.
  std::unordered_map<const policy::PolicyInfo*, bool> has_mutations_;
  std::unordered_set<const policy::PolicyInfo*> rollout_policies_;  // may deny or mutate Pods
  bool any_rows_ = false;  // some policy had something to say
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_SESSION_H_
