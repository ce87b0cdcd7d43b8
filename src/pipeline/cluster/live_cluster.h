#ifndef PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_
#define PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_

// Gives a scan access to a cluster's policies, and to the objects that the command line selects
// (docs/scan.md). Anything that cannot be read is reported as an error of the run. It never writes
// to the cluster, and is not thread-safe.

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "background/evaluator.h"
#include "controllers/loaded_state.h"
#include "pipeline/inputs/inputs.h"
#include "pipeline/inputs/options.h"
#include "server/settings.h"
#include "telemetry/log.h"

namespace portcullis::pipeline {

// Returns the object as `kubectl get -o yaml` shows it.
std::string StoredYaml(const doc::Value& object);
// Returns RESOURCE/[NAMESPACE/]NAME, which identifies a stored object where a file name is
// expected.
std::string StoredPath(const background::ApiResource& resource, const std::string& ns,
                       const std::string& name);

class LiveCluster : public std::enable_shared_from_this<LiveCluster> {
 public:
  // Connects to the cluster. On failure, reports the error and returns null. Both arguments must
  // outlive the result.
  static std::shared_ptr<LiveCluster> Connect(const Options& options, DiagnosticSink& sink);
  LiveCluster(const Options& options, DiagnosticSink& sink, kube::ApiServer server);

  // Adds the cluster's CRDs and policies to the local inputs, and compiles all of them into a
  // snapshot.
  std::shared_ptr<const engine::Snapshot> Load(Inputs& inputs);

  background::ClusterClient& client() { return client_; }
  const background::PolicyView& view() const { return view_; }
  // Returns true if `scan` or `apply --cluster` evaluates the policy.
  bool Evaluates(const background::PolicyEntry& policy) const;
  // Returns true if there are kinds to scan, and this run scans only one shard of their objects.
  bool is_one_of_shards() const { return has_kinds_ && options_.scan.shards > 1; }

  using PolicyFilter = std::function<bool(const background::PolicyEntry&)>;
  using Visit = std::function<void(const background::ApiResource&, const doc::Value&)>;
  // Visits the selected objects of the kinds that the `wanted` policies match. Returns false if a
  // list request failed.
  bool ForEachObject(const PolicyFilter& wanted, const Visit& visit);
  // These two functions are the steps of ForEachObject: finding the kinds, and visiting their
  // objects.
  std::vector<background::ResourcePtr> KindsOf(const PolicyFilter& wanted);
  bool ForEachObjectOf(const std::vector<background::ResourcePtr>& kinds, const Visit& visit);
  // Works like KindsOf, but does not report the kinds that the cluster cannot serve.
  std::vector<background::ResourcePtr> MatchedKinds(const PolicyFilter& wanted);
  // Visits the objects of one kind in the selected namespaces. Returns false if a list request
  // failed.
  bool List(const background::ApiResource& resource, const Visit& visit);
  // Works like List for a kind that is needed only to predict the next Pods of workloads. If the
  // user may not list it, that is only a warning.
  void ListForNextPods(const background::ApiResource& resource, const std::string& selector,
                       const Visit& visit);
  // Returns true if the namespaces, names and shard given on the command line include the object.
  bool Selects(std::string_view ns, std::string_view name) const;
  // Counts an object, and shows the progress every few seconds.
  void NoteProgress(std::string_view kind);

  // Reports that the object could not be evaluated.
  void ReportFailure(const doc::Value& object, base::Error error);
  // Reports the policies' lookups that RBAC denied to this user.
  void ReportDeniedLookups(const background::Evaluator& evaluator);

 private:
  using StoredObjects = std::vector<std::shared_ptr<const controllers::ClusterObject>>;
  // Adds the cluster's CRDs, policies and exceptions to `inputs`, and returns the CRDs.
  StoredObjects AddDefinitions(Inputs& inputs);
  // Returns the rules of the `wanted` policies that a stored object can match.
  std::vector<match::Rule> RulesOf(const PolicyFilter& wanted);
  void LoadSettings();
  void ChooseNamespaces();
  bool IsInShard(std::string_view ns, std::string_view name) const;
  // Many objects usually fail for one reason, so only the first errors are shown.
  void ReportRepeating(const base::Error& error);

  const Options& options_;
  DiagnosticSink& sink_;
  telemetry::Log log_;
  background::ClusterClient client_;
  base::Arena arena_;
  std::optional<server::Settings> settings_;
  background::PolicyView view_;
  // The namespaces to list. The empty name stands for all namespaces.
  std::set<std::string> namespaces_;
  bool has_kinds_ = false;
  std::size_t objects_ = 0;
  std::size_t failures_ = 0;
  std::size_t repeating_errors_ = 0;
  std::chrono::steady_clock::time_point last_progress_ = std::chrono::steady_clock::now();
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_
