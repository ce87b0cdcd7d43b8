// `triggers list` shows the controllers' pending and failed work, and `triggers retry` retries the
// failed work (docs/controllers.md). A trigger is an object that sets off a generate or
// mutate-existing rule.

#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdio>
#include <string>
#include <utility>

#include "background/cluster/objects.h"
#include "background/switches.h"
#include "background/triggers/journal/backlog.h"
#include "cli/commands/commands.h"
#include "cli/output/item_output.h"
#include "doc/accessors.h"
#include "doc/literals.h"
#include "json/json.h"
#include "kube/lease.h"
#include "pipeline/cluster/kubeconfig.h"
#include "report/output.h"
#include "webhooks/generate.h"

namespace portcullis::cli {
namespace {

using doc::MapWithoutUnset;

// Prints the controllers' backlog. Returns true if any trigger has failed.
bool PrintBacklog(const Args& args, const background::Backlog& backlog) {
  ItemOutput output(args.format, "portcullis/triggers/v1", "items");
  for (const background::Backlog::Item& item : backlog.items()) {
    base::Arena arena;
    std::string rule;
    const std::string policy = background::PolicyKey::OfRule(item.rule, &rule).Describe();
    const std::string state(background::kBacklogStates[static_cast<std::size_t>(item.state)]);
    output.Add(state + " " + item.object + " (" + policy + (rule.empty() ? "" : ", rule " + rule) +
                   ")" + (item.detail.empty() ? "" : ": " + item.detail) + "\n" +
                   item.remedy.Lines(),
               MapWithoutUnset(arena, {{"state", state},
                                       {"object", item.object},
                                       {"policy", policy},
                                       {"rule", rule},
                                       {"detail", item.detail},
                                       {"keepCommand", item.remedy.keep_command},
                                       {"command", item.remedy.command}}));
  }
  const auto total = [&](background::BacklogState state) {
    const auto index = static_cast<std::size_t>(state);
    return std::pair(background::kBacklogStates[index], backlog.totals()[index]);
  };
  using enum background::BacklogState;
  output.Finish(
      {total(kPending), total(kFailed), total(kDeleting), total(kUnclaimed), total(kHeld)});
  return total(kFailed).second != 0;
}

// Asks the leader to retry the failed triggers, by writing the current time to an annotation of the
// Lease at the API path `lease`.
base::Result<void> RequestRetry(background::ClusterClient& client, const std::string& lease) {
  base::Arena arena;
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const doc::Value annotations =
      MapWithoutUnset(arena, {{background::kRetryAnnotation, std::to_string(now.count())}});
  const std::string patch = json::ToString(MapWithoutUnset(
      arena, {{"metadata", MapWithoutUnset(arena, {{"annotations", annotations}})}}));
  const kube::ApiAnswer answer = client.Call({.target = lease,
                                              .method = "PATCH",
                                              .content_type = "application/merge-patch+json",
                                              .body = patch},
                                             arena);
  if (!answer.ok()) return background::ErrorOf("annotate " + lease, answer);
  std::puts("the leader will try all failed triggers again within a few seconds");
  return {};
}

base::Result<int> RunTriggersIn(const Args& args, const webhooks::WebhookTarget& target,
                                bool retries) {
  const std::string& ns = target.service_namespace;
  PC_ASSIGN(kube::ApiServer server, pipeline::FindApiServer(args.kubeconfig, args.context));
  telemetry::Log log(STDERR_FILENO, telemetry::LogFormat::kText);
  background::ClusterClient client(std::move(server), log, /*lookup_bytes=*/0);
  base::Arena arena;
  const std::string path = background::SwitchesPath(ns, target.service_name);
  PC_ASSIGN(const doc::Value controllers, client.Get(path + "-controllers", arena));
  if (controllers.is_null())
    return base::Error(base::ErrorCode::kNotFound,
                       "there is no Lease " + ns + "/" + target.service_name +
                           "-controllers; enable a controller, or check --service");
  const kube::ApiAnswer lease = client.Call({.target = path, .sets_clock = true}, arena);
  if (!lease.ok() && !background::IsMissing(lease))
    return background::ErrorOf("get " + path, lease);
  const doc::Value controller_annotations =
      doc::MapAt(doc::MapAt(controllers, "metadata"), "annotations");
  if (kube::PausesControllers(lease.object) ||
      controller_annotations.StringAt(background::kPausedAnnotation) == "true")
    std::fputs("warning: the controllers are paused\n", stderr);
  constexpr std::int64_t kMaxLeaseAgeSeconds = 60;
  const std::int64_t renewed_seconds =
      background::SecondsOf(doc::MapAt(controllers, "spec").StringAt("renewTime"));
  if (doc::MapAt(controllers, "spec").StringAt("holderIdentity").empty() ||
      client.NowSeconds() - renewed_seconds > kMaxLeaseAgeSeconds)
    std::fputs("warning: no replica runs the controllers, so the backlog may be out of date\n",
               stderr);
  if (retries) {
    PC_TRY(RequestRetry(client, path));
    return int{kExitClean};
  }
  PC_ASSIGN(const background::Backlog backlog,
            background::Backlog::Read(client, ns, target.service_name));
  return PrintBacklog(args, backlog) ? int{kExitFindings} : int{kExitClean};
}

int RunTriggers(const Args& args, bool retries) {
  webhooks::WebhookTarget target;
  if (!webhooks::ReadService(args.service, target)) {
    std::fputs("error: --service: NAMESPACE/NAME is expected\n", stderr);
    return kExitInput;
  }
  const base::Result<int> status = RunTriggersIn(args, target, retries);
  if (status.ok()) return *status;
  report::PrintLine("error: " + status.error().message, stderr);
  return kExitInput;
}

}  // namespace

int RunTriggersList(const Args& args) { return RunTriggers(args, /*retries=*/false); }
int RunTriggersRetry(const Args& args) { return RunTriggers(args, /*retries=*/true); }

}  // namespace portcullis::cli
