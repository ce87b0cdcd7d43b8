// `scan --compare-reports`: where the reports controller would disagree with the reports in a
// cluster (docs/scan.md).

#include <unistd.h>
#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "background/cluster/objects.h"
#include "background/reports/report_sync.h"
#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/run/registry_notice.h"
#include "cli/run/session.h"
#include "cli/scan/item_output.h"
#include "cli/scan/live_cluster.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

using doc::Value;

bool IsOwnedReplicaSet(const Value& object) {
  return object.StringAt("kind") == "ReplicaSet" &&
         std::ranges::any_of(doc::Items(background::MapAt(object, "metadata"), "ownerReferences"),
                             [](const Value& owner) {
                               const Value controls = background::FieldAt(owner, {"controller"});
                               return controls.is_bool() && controls.as_bool();
                             });
}

class ReportComparison {
 public:
  ReportComparison(const Args& args, LiveCluster& cluster, DiagnosticSink& sink)
      : args_(args), cluster_(cluster), sink_(sink), catalog_(*cluster.view().catalog) {}

  int Run() {
    if (ReadReports()) CompareObjects();
    RunOutcome outcome;
    outcome.failures = output_.size();
    outcome.nothing_evaluated = equal_ + output_.size() == 0 && !cluster_.is_one_of_shards();
    if (outcome.nothing_evaluated && !args_.allow_empty && sink_.errors() == 0)
      sink_.Warning({base::ErrorCode::kNotFound,
                     "there are no results to compare (--allow-empty makes this exit 0)"});
    registry_.Finish(sink_);
    outcome.input_errors = sink_.errors();
    outcome.warnings = sink_.warnings();
    output_.Finish({{"equal", equal_},
                    {"different", output_.size()},
                    {"ignored", ignored_},
                    {"errors", sink_.errors()}});
    return ExitStatus(outcome, args_);
  }

 private:
  struct Check {
    std::string source;
    std::string policy;
    std::string rule;
    auto operator<=>(const Check&) const = default;
  };
  using StoredResult = std::pair<Check, std::string>;  // with its outcome
  struct StoredReport {
    background::Subject subject;
    std::vector<const StoredResult*> results;  // in distinct_
  };

  // False: the stored results are incomplete, so differences would be misleading.
  bool ReadReports() {
    bool is_served = false;
    bool is_complete = true;
    for (const bool open_reports : {false, true}) {
      controllers::Tuning tuning;
      tuning.open_reports = open_reports;
      for (const bool namespaced : {true, false}) {
        const auto resource =
            background::ReportResource(*cluster_.client().resources(), tuning, namespaced);
        if (resource == nullptr) continue;
        is_served = true;
        is_complete = cluster_.List(*resource, [this](const auto&, const Value& report) {
          ReadReport(report);
        }) && is_complete;
      }
    }
    if (!is_served)
      sink_.Error(
          {base::ErrorCode::kNotFound, "the cluster has no PolicyReport or OpenReports CRD"});
    return is_served && is_complete;
  }

  void ReadReport(const Value& report) {
    const Value scope = background::MapAt(report, "scope");
    for (const Value& result : doc::Items(report, "results")) {
      // Reports of a whole namespace name the objects in each result.
      for (const Value& object :
           scope.size() != 0 ? std::span(&scope, 1) : doc::Items(result, "resources")) {
        const auto field = [&](std::string_view name) {
          return std::string(object.StringAt(name));
        };
        const background::Subject subject{field("apiVersion"), field("kind"), field("namespace"),
                                          field("name"), field("uid")};
        if (!cluster_.Selects(subject.ns, subject.name)) continue;
        const std::optional<Check> check = ComparableCheck(result);
        if (!check) {
          ++ignored_;
          continue;
        }
        StoredReport& stored = stored_[subject.uid.empty() ? subject.Describe() : subject.uid];
        stored.subject = subject;
        stored.results.push_back(&*distinct_.emplace(*check, result.StringAt("result")).first);
      }
    }
  }

  // Nothing for results of other tools, and for those that only a request produces.
  std::optional<Check> ComparableCheck(const Value& result) const {
    Check check{std::string(result.StringAt("source", "kyverno")),
                std::string(result.StringAt("policy")), std::string(result.StringAt("rule"))};
    const background::PolicyEntry* policy = catalog_.FindReported(check.source, check.policy);
    if (policy == nullptr) {
      const bool is_ours =
          std::ranges::count(policy::PolicyKinds(), check.source, &policy::PolicyKind::source) != 0;
      return is_ours && args_.scan.cluster_policies ? std::optional(check) : std::nullopt;
    }
    if (const auto type = policy->TypeOf(check.rule);
        type && !(policy->Scans(*type) && IsReported(*policy, *type, tuning_)))
      return std::nullopt;
    if (!policy->info->type->has_rules) check.rule.clear();
    return check;
  }

  void CompareObjects() {
    background::Evaluator evaluator(cluster_.client(), cluster_.view(),
                                    background::Evaluator::Use::kReport);
    const auto visit = [&](const background::ApiResource& resource, const Value& object) {
      StoredReport stored{background::Subject::Of(object), {}};
      for (const std::string& key : {stored.subject.Describe(), stored.subject.uid}) {
        if (const auto node = stored_.extract(key))
          stored.results.insert(stored.results.end(), node.mapped().results.begin(),
                                node.mapped().results.end());
      }
      std::vector<background::Finding> findings;
      auto scanned = ScanObject(evaluator, tuning_, resource, object, findings);
      cluster_.ReportDeniedLookups(evaluator);
      if (scanned.ok()) {
        Compare(stored, findings, "the rule gives no result for this object",
                IsOwnedReplicaSet(object));
      } else {
        cluster_.ReportFailure(object, scanned.TakeError());
      }
    };
    if (!cluster_.ForEachObject([this](const auto& policy) { return IsScanned(policy, tuning_); },
                                visit))
      return;
    for (const auto& [key, stored] : stored_)
      Compare(stored, {}, "the object no longer exists, or no policy matches its kind");
  }

  void Compare(const StoredReport& stored, const std::vector<background::Finding>& findings,
               std::string_view why_none, bool skips_autogen = false) {
    struct Sides {
      std::set<std::string> reported;
      std::set<std::string> ours;
      std::string message;
    };
    std::map<Check, Sides> checks;
    for (const StoredResult* result : stored.results)
      checks[result->first].reported.insert(result->second);
    for (const background::Finding& finding : findings) {
      const policy::PolicyKind& kind = *finding.policy->info->type;
      Sides& sides = checks[{std::string(kind.source), finding.policy->Name(),
                             kind.has_rules ? finding.rule : ""}];
      sides.ours.emplace(policy::OutcomeName(finding.outcome));
      sides.message = finding.message;
    }
    for (auto& [check, sides] : checks) {
      if (sides.reported == sides.ours) {
        ++equal_;
        continue;
      }
      // Neither engine applied the rule, or Portcullis applies it to the owner and the Pods
      // instead.
      const bool is_generated = check.rule.empty() || check.rule.starts_with("autogen-");
      if (sides.ours.empty() && catalog_.FindReported(check.source, check.policy) != nullptr &&
          (sides.reported == std::set<std::string>{"skip"} || (skips_autogen && is_generated))) {
        ++ignored_;
        continue;
      }
      if (sides.ours.empty())
        sides.message = catalog_.FindReported(check.source, check.policy) == nullptr
                            ? "the policy is not loaded, or has reporting turned off"
                            : why_none;
      registry_.Add(sides.message);
      const std::string reported =
          sides.reported.empty() ? "none" : base::Join(sides.reported, ",");
      const std::string ours = sides.ours.empty() ? "none" : base::Join(sides.ours, ",");
      std::string text = stored.subject.Describe() + "  " + check.policy +
                         (check.rule.empty() ? "" : "/" + check.rule) + "  report: " + reported +
                         ", portcullis: " + ours + "\n";
      if (!args_.quiet && !sides.message.empty())
        text += "    " + report::PrintableLine(sides.message) + "\n";
      base::Arena arena;
      output_.Add(text, background::MapOf(arena, {{"resource", stored.subject.ToValue(arena)},
                                                  {"source", check.source},
                                                  {"policy", check.policy},
                                                  {"rule", check.rule},
                                                  {"report", reported},
                                                  {"portcullis", ours},
                                                  {"message", sides.message}}));
    }
  }

  const Args& args_;
  LiveCluster& cluster_;
  DiagnosticSink& sink_;
  const background::Catalog& catalog_;
  controllers::Tuning tuning_;
  ItemOutput output_{args_.format, "portcullis/report-comparison/v1", "differences"};
  std::set<StoredResult> distinct_;
  std::map<std::string, StoredReport> stored_;  // by UID, or by name if the report has none
  RegistryNotice registry_;
  std::size_t equal_ = 0;
  std::size_t ignored_ = 0;
};

}  // namespace

int RunScanCompare(const Args& args) {
  DiagnosticSink sink(nullptr, UseColor(args, STDERR_FILENO));
  if (args.quiet) sink.ShowErrorsOnly();
  sink.ShowDetails(args.verbose);
  Session session(args, sink);
  session.Load();
  if (session.cluster() == nullptr) return kExitInput;
  return ReportComparison(args, *session.cluster(), sink).Run();
}

}  // namespace portcullis::cli
