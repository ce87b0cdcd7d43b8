// This part of Session evaluates the objects stored in a cluster in place of manifests, for `scan`
// and `apply --cluster`.

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "pipeline/cluster/object_check.h"
#include "pipeline/session/session.h"
#include "pipeline/session/stored_rollouts.h"
#include "report/findings.h"

namespace portcullis::pipeline {
namespace {

void NoteUnscannedPolicies(const LiveCluster& cluster, bool lists, DiagnosticSink& sink) {
  std::vector<std::string> names;
  for (const background::PolicyEntry& policy : cluster.view().catalog->policies()) {
    if (!cluster.Evaluates(policy)) names.push_back(policy.Describe());
  }
  if (names.empty()) return;
  base::Error note(base::ErrorCode::kUnsupported,
                   base::CountText(names.size(), "policy was", "policies were") +
                       " not evaluated: " + base::JoinSome(names, lists ? names.size() : 3));
  note.hint =
      "they have background scanning turned off, or only generate, update or delete objects (see "
      "--plan)";
  sink.Advice(note);
}

}  // namespace

void Session::EvaluateCluster(const Take& take, policy::ExpressionObserver* observer,
                              policy::SilenceObserver* silences) {
  if (cluster_ == nullptr) return;
  NoteUnscannedPolicies(*cluster_, options_.verbose, sink_);
  const engine::RequestFacts facts = OptionsFor(nullptr).facts;
  ObjectCheck check(options_, *cluster_, facts);
  cluster_trials_ = std::make_shared<ObjectCheck>(options_, *cluster_, facts);
  std::optional<StoredRollouts> rollouts;
  if (next_pod_observer_ != nullptr) rollouts.emplace(options_, *cluster_, *next_pod_observer_);
  engine::Options options;
  options.observer = observer;
  options.silences = silences;
  const auto visit = [&](const background::ApiResource& resource, const doc::Value& object) {
    check.set_resource(resource);
    cluster_trials_->set_resource(resource);
    const auto result = check.Run(object, options, sink_.secrets());
    if (!result) return;
    // Findings point into the object's YAML, as they do into a file.
    const std::string text = StoredYaml(object);
    const report::ResourceId id = report::IdOf(object);
    const std::string name = StoredPath(resource, id.ns, id.name);
    input::DocumentStream stream({input::TextInput(name, text)}, {.shape = input::Shape::kValues});
    input::Document document;
    if (!stream.Next(&document)) {
      cluster_->ReportFailure(
          object, {base::ErrorCode::kResourceLimit, "it exceeds the limits of the YAML reader"});
      return;
    }
    document.root = object;
    document.api_version = id.api_version;
    document.kind = id.kind;
    ++resources_;
    take(document, *result);
    if (rollouts) rollouts->Try(resource, object, result->answer.rows);
  };
  const std::vector<background::ResourcePtr> kinds =
      cluster_->KindsOf(std::bind_front(&LiveCluster::Evaluates, cluster_));
  cluster_->ForEachObjectOf(kinds, visit);
  if (rollouts) rollouts->TryOtherKinds(kinds);
}

}  // namespace portcullis::pipeline
