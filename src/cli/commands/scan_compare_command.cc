// `scan --compare-reports` lists the results in which Portcullis's reports controller would
// disagree with the reports stored in a cluster (docs/scan.md).

#include <unistd.h>
#include <functional>
#include <string>

#include "base/join.h"
#include "cli/commands/commands.h"
#include "cli/output/item_output.h"
#include "doc/literals.h"
#include "pipeline/cluster/compare_reports.h"
#include "pipeline/inputs/registry_notice.h"
#include "pipeline/session/session.h"
#include "report/output.h"

namespace portcullis::cli {
namespace {

void PrintReportDifference(const Args& args,
                           const migrate::ReportComparison::Difference& difference,
                           ItemOutput& output) {
  const migrate::ReportComparison::Check& check = difference.check;
  const std::string reported =
      difference.reported.empty() ? "none" : base::Join(difference.reported, ",");
  const std::string ours = difference.ours.empty() ? "none" : base::Join(difference.ours, ",");
  std::string text = difference.subject.Describe() + "  " + check.policy +
                     (check.rule.empty() ? "" : "/" + check.rule) + "  report: " + reported +
                     ", portcullis: " + ours + "\n";
  if (!args.quiet && !difference.message.empty())
    text += "    " + report::PrintableLine(difference.message) + "\n";
  base::Arena arena;
  output.Add(text, doc::MapWithoutUnset(arena, {{"resource", difference.subject.ToValue(arena)},
                                                {"source", check.source},
                                                {"policy", check.policy},
                                                {"rule", check.rule},
                                                {"report", reported},
                                                {"portcullis", ours},
                                                {"message", difference.message}}));
}

}  // namespace

int RunScanCompare(const Args& args) {
  DiagnosticSink sink(nullptr, ConsoleOf(args));
  if (args.quiet) sink.ShowErrorsOnly();
  sink.ShowDetails(args.verbose);
  Session session(args, sink);
  session.Load();
  if (session.cluster() == nullptr) return kExitInput;
  pipeline::LiveCluster& cluster = *session.cluster();
  ItemOutput output(args.format, "portcullis/report-comparison/v1", "differences");
  pipeline::RegistryNotice registry;
  migrate::ReportComparison comparison(
      *cluster.view().catalog,
      {.has_all_policies = args.scan.cluster_policies,
       .selects = std::bind_front(&pipeline::LiveCluster::Selects, &cluster),
       .differs = [&](const migrate::ReportComparison::Difference& difference) {
         registry.Add(difference.message);
         PrintReportDifference(args, difference, output);
         return true;
       }});
  const pipeline::StoredReports reports = ReadReports(cluster, comparison);
  if (reports == pipeline::StoredReports::kNotServed)
    sink.Error({base::ErrorCode::kNotFound, "the cluster has no PolicyReport or OpenReports CRD"});
  if (reports == pipeline::StoredReports::kRead) pipeline::CompareObjects(cluster, comparison);

  RunOutcome outcome;
  outcome.failures = output.size();
  outcome.nothing_evaluated =
      comparison.equal() + output.size() == 0 && !cluster.is_one_of_shards();
  if (outcome.nothing_evaluated && !args.allow_empty && sink.errors() == 0)
    sink.Warning({base::ErrorCode::kNotFound,
                  "there are no results to compare (--allow-empty makes this exit 0)"});
  registry.Finish(sink);
  outcome.input_errors = sink.errors();
  outcome.warnings = sink.warnings();
  output.Finish({{"equal", comparison.equal()},
                 {"different", output.size()},
                 {"ignored", comparison.ignored()},
                 {"errors", sink.errors()}});
  return ExitStatus(outcome, args);
}

}  // namespace portcullis::cli
