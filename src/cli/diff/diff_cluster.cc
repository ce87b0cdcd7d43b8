// Implements `diff --cluster`. The cluster is listed once, and both the old and the new policies
// evaluate each object, so changes in a busy cluster do not show up as differences.

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/diff/diff_side.h"
#include "kube/reflector.h"
#include "pipeline/cluster/live_cluster.h"
#include "pipeline/cluster/next_pods.h"
#include "pipeline/cluster/workloads.h"
#include "report/findings.h"

namespace portcullis::cli {
namespace {

using doc::Value;

// Evaluates requests with either the old or the new policies, and answers their lookups from the
// cluster.
class ClusterSide {
 public:
  explicit ClusterSide(DiffSide& side)
      : side_(side),
        cluster_(*side.session().cluster()),
        evaluator_(cluster_.client(), cluster_.view(), background::Evaluator::Use::kReport) {}

  // Returns an answer that is valid until the next call. If the evaluation fails, it reports the
  // error and returns nullopt.
  std::optional<engine::Answer> Evaluate(const match::AdmissionRequest& request,
                                         engine::Part part = engine::Part::kAll) {
    engine::Options options;
    options.part = part;
    options.purpose = policy::Purpose::kReport;
    options.places = true;
    options.manifest = request.object;
    options.only = side_.only();
    auto answer = evaluator_.Evaluate(request, options);
    cluster_.ReportDeniedLookups(evaluator_);
    if (answer.ok()) return *answer;
    cluster_.ReportFailure(request.object, answer.TakeError());
    return std::nullopt;
  }

  // Returns this side's admission decision. If `creator` is set, the object is treated as new.
  std::optional<search::Decision> Decide(match::AdmissionRequest request,
                                         const pipeline::NextPods* creator) {
    base::Arena arena;
    const auto answer =
        creator == nullptr
            ? Evaluate(request)
            : creator->Admit(request, std::bind_front(&ClusterSide::Evaluate, this), arena);
    if (!answer) return std::nullopt;
    search::Decision decision = search::DecisionOf(*answer, request.object, answer->object);
    MaskDecision(secrets(), decision);
    return decision;
  }

  // Evaluates the request and records the results. Returns true if the object is denied.
  bool Record(const background::ApiResource& resource, const match::AdmissionRequest& request) {
    auto answer = Evaluate(request);
    if (!answer) return false;
    search::Decision decision = search::DecisionOf(*answer, request.object, answer->object);
    if (!decision.effects.empty()) {
      const search::Decision first = std::move(decision);
      answer = Evaluate(request);
      if (!answer) return false;
      decision = search::DecisionOf(*answer, request.object, answer->object);
      search::IgnoreRandomValues(decision, first);
    }
    const bool is_denied = decision.admission == search::Admission::kDenied;
    const report::ResourceId id = report::IdOf(request.object);
    const std::string path = pipeline::StoredPath(resource, id.ns, id.name);
    side_.Record(side_.ResultsOf(
        path, id.ToString(), *answer, std::move(decision),
        [&](std::string_view) { return base::SourceSpan{resource.name(), 0, 0}; }, secrets()));
    return is_denied;
  }

  std::vector<background::ResourcePtr> Kinds() {
    return cluster_.KindsOf([](const background::PolicyEntry&) { return true; });
  }

 private:
  input::SecretMask& secrets() { return side_.args().show_secrets ? shown_ : evaluator_.secrets(); }

  DiffSide& side_;
  pipeline::LiveCluster& cluster_;
  background::Evaluator evaluator_;
  input::SecretMask shown_{false};
};

class ClusterComparison {
 public:
  ClusterComparison(DiffSide& before, DiffSide& after)
      : session_(after.session()),
        before_(before),
        after_(after),
        facts_(session_.request_facts()),
        next_pods_(*session_.cluster(), RunTime(after.args())) {}

  std::vector<BlockedWorkload> Run() {
    std::map<std::string, background::ResourcePtr> kinds;
    for (ClusterSide* side : {&before_, &after_}) {
      for (const background::ResourcePtr& kind : side->Kinds()) kinds.emplace(kind->name(), kind);
    }
    std::vector<background::ResourcePtr> listed;
    for (const auto& [name, kind] : kinds) {
      matched_.insert(name);
      listed.push_back(kind);
    }
    // A policy that matches only Pods admits a workload but may deny its Pods, so list the
    // workloads too.
    if (pipeline::HasPodsOrJobs(listed)) {
      std::ranges::move(pipeline::WorkloadKindsBesides(*session_.cluster(), listed),
                        std::back_inserter(listed));
    }
    session_.cluster()->ForEachObjectOf(listed, std::bind_front(&ClusterComparison::Visit, this));
    // For other owners, such as an operator's resources, no Pod template was read. They count as
    // blocked if the new policies would deny one of their running Pods.
    for (auto& [owner, decision] : blocked_owners_) {
      if (!workloads_.contains(owner)) blocked_.try_emplace(owner, std::move(decision));
    }
    std::vector<BlockedWorkload> out;
    out.reserve(blocked_.size());
    for (auto& [resource, decision] : blocked_) out.push_back({resource, std::move(decision)});
    return out;
  }

  // Returns true if the policies were tried on an object that a workload would create, such as its
  // next Pod.
  bool has_previews() const { return has_previews_; }

 private:
  void Visit(const background::ApiResource& resource, const Value& object) {
    arena_.Reset();
    if (matched_.contains(resource.name())) CompareObject(resource, object);
    if (!pipeline::IsWorkload(object)) return;
    const std::string name = report::IdOf(object).ToString();
    workloads_.insert(name);
    for (auto next = pipeline::FirstObjectOf(object, arena_); next;
         next = pipeline::NextObjectOf(next->object, arena_)) {
      const auto request = next_pods_.RequestFor(*next, arena_);
      if (!request) continue;
      has_previews_ = true;
      if (auto denial = NewDenial(*request, &next_pods_))
        blocked_.try_emplace(name, std::move(*denial));
    }
  }

  void CompareObject(const background::ApiResource& resource, const Value& object) {
    match::AdmissionRequest request = background::RequestFor(resource, object, facts_.operation);
    if (const auto user = engine::BuildRequest(object, {}, facts_, session_.types(), arena_);
        user.ok()) {
      request.user_info = user->user_info;
      request.roles = user->roles;
      request.cluster_roles = user->cluster_roles;
    }
    before_.Record(resource, request);
    const bool is_denied = after_.Record(resource, request);
    const std::string owner = pipeline::ControllerOfRunningPod(object);
    if (owner.empty() || blocked_owners_.contains(owner) ||
        (!is_denied && facts_.operation == match::Operation::kCreate))
      return;
    if (auto denial = NewDenial(background::RequestFor(resource, object)))
      blocked_owners_.emplace(owner, std::move(*denial));
  }

  // Returns the decision of the new policies if they deny a request that the old policies admit,
  // and otherwise nullopt.
  std::optional<search::Decision> NewDenial(const match::AdmissionRequest& request,
                                            const pipeline::NextPods* creator = nullptr) {
    std::optional<search::Decision> after = after_.Decide(request, creator);
    if (!after || after->admission != search::Admission::kDenied) return std::nullopt;
    const std::optional<search::Decision> before = before_.Decide(request, creator);
    if (!before || before->admission == search::Admission::kDenied) return std::nullopt;
    return after;
  }

  Session& session_;
  ClusterSide before_;
  ClusterSide after_;
  engine::RequestFacts facts_;
  pipeline::NextPods next_pods_;
  base::Arena arena_;
  std::set<std::string> matched_;    // API resources that the policies match
  std::set<std::string> workloads_;  // workloads whose template was read
  std::map<std::string, search::Decision> blocked_;
  std::map<std::string, search::Decision> blocked_owners_;
  bool has_previews_ = false;
};

}  // namespace

DiffReport CompareInCluster(DiffSide& before, DiffSide& after) {
  if (before.session().cluster() == nullptr || after.session().cluster() == nullptr) return {};
  ClusterComparison comparison(before, after);
  std::vector<BlockedWorkload> workloads = comparison.Run();
  DiffReport out = DiffSide::Compare(before, after);
  out.workloads = std::move(workloads);
  if (comparison.has_previews()) ++out.rows;
  return out;
}

}  // namespace portcullis::cli
