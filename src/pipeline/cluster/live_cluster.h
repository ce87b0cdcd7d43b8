#ifndef PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_
#define PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_

// The cluster of a scan: its policies, and the objects that the command line selects
// (docs/scan.md). Whatever cannot be read becomes an error of the run. It never writes. One thread.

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

// The object as `kubectl get -o yaml` shows it.
std::string StoredYaml(const doc::Value& object);
// Stands for the object where a file name is expected: RESOURCE/[NAMESPACE/]NAME.
std::string StoredPath(const background::ApiResource& resource, const std::string& ns,
                       const std::string& name);

class LiveCluster : public std::enable_shared_from_this<LiveCluster> {
 public:
  // Both are borrowed. Null after an error.
  static std::shared_ptr<LiveCluster> Connect(const Options& options, DiagnosticSink& sink);
  LiveCluster(const Options& options, DiagnosticSink& sink, kube::ApiServer server);

  // Adds the cluster's CRDs and policies to the local inputs, and builds them.
  std::shared_ptr<const engine::Snapshot> Load(Inputs& inputs);

  background::ClusterClient& client() { return client_; }
  const background::PolicyView& view() const { return view_; }
  // Whether `scan` or `apply --cluster` evaluates the policy.
  bool Evaluates(const background::PolicyEntry& policy) const;
  // Whether there are kinds to scan, and other shards have a part of their objects.
  bool is_one_of_shards() const { return has_kinds_ && options_.scan.shards > 1; }

  using PolicyFilter = std::function<bool(const background::PolicyEntry&)>;
  using Visit = std::function<void(const background::ApiResource&, const doc::Value&)>;
  // Visits the selected objects of the kinds that these policies match. False: a list failed.
  bool ForEachObject(const PolicyFilter& wanted, const Visit& visit);
  // The same in two steps.
  std::vector<background::ResourcePtr> KindsOf(const PolicyFilter& wanted);
  bool ForEachObjectOf(const std::vector<background::ResourcePtr>& kinds, const Visit& visit);
  // Visits the objects of one kind in the selected namespaces. False: a list failed.
  bool List(const background::ApiResource& resource, const Visit& visit);
  // Whether the namespaces, names and shard of the command line include the object.
  bool Selects(std::string_view ns, std::string_view name) const;
  // Counts an object, and shows the progress every few seconds.
  void NoteProgress(std::string_view kind);

  // Report an object without a verdict, and the lookups that RBAC denied to this user.
  void ReportFailure(const doc::Value& object, base::Error error);
  void ReportDeniedLookups(const background::Evaluator& evaluator);

 private:
  using StoredObjects = std::vector<std::shared_ptr<const controllers::ClusterObject>>;
  // Returns the CRDs.
  StoredObjects AddDefinitions(Inputs& inputs);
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
  std::set<std::string> namespaces_;  // to list; the empty name stands for all
  bool has_kinds_ = false;
  std::size_t objects_ = 0;
  std::size_t failures_ = 0;
  std::size_t repeating_errors_ = 0;
  std::chrono::steady_clock::time_point last_progress_ = std::chrono::steady_clock::now();
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_CLUSTER_LIVE_CLUSTER_H_
