#include "housekeeping_check.h"

#include <string_view>

#include "engine/evaluate.h"
#include "engine/review.h"
#include "json/json.h"

namespace portcullis::chain {
namespace {

using Server = SimulatedCluster::Server;

std::string CheckUp(SimulatedCluster& cluster, const engine::Snapshot& offline,
                    const match::AdmissionRequest& request, std::string_view expected,
                    HousekeepingTotals& totals, base::Arena& arena) {
  if (expected == "any") return {};
  engine::Options as_apply;
  as_apply.rows = as_apply.places = true;
  const engine::Answer judged = engine::Evaluate(offline, request, as_apply, arena);
  for (const Server server : {Server::kOutdated, Server::kCurrent}) {
    const Outcome got = cluster.Send(request, server, arena);
    if (expected == "admitted") {
      if (!got.allowed) return "it is denied: " + got.message;
      if (!doc::DataEqual(got.object, request.object)) return "it is mutated";
    } else if (got.allowed && !judged.allowed) {
      return "it is exempt: " + std::string(judged.status.message);
    } else if (!got.allowed && judged.allowed && !IsAnnounced(got, judged)) {
      return "the cluster denies what apply admits: " + got.message;
    }
  }
  if (!judged.allowed) ++(expected == "admitted" ? totals.spared : totals.denied);
  return {};
}

std::string CheckDown(SimulatedCluster& cluster, const match::AdmissionRequest& request,
                      std::string_view expected, HousekeepingTotals& totals, base::Arena& arena) {
  if (expected == "any") return {};
  match::AdmissionRequest of_user = request;
  of_user.user_info =
      *json::Parse(R"({"username":"user","groups":["system:authenticated"]})", arena);
  const bool blocks_user = !cluster.Send(of_user, Server::kDown, arena).allowed;
  const Outcome got = cluster.Send(request, Server::kDown, arena);
  if (blocks_user) ++(expected == "admitted" ? totals.passed : totals.blocked);
  if (expected != "admitted")
    return got.allowed == blocks_user ? "an outage treats it unlike a user's request" : "";
  if (!got.allowed) return "an outage blocks it: " + got.message;
  const Outcome silent = cluster.Send(request, Server::kSilent, arena);
  return silent.allowed ? "" : "a silent server blocks it: " + silent.message;
}

}  // namespace

std::string CheckHousekeeping(SimulatedCluster& cluster, const engine::Snapshot& offline,
                              const doc::Value& written, HousekeepingTotals& totals) {
  base::Arena arena;
  const match::AdmissionRequest request = *engine::ReadRequest(written);
  ++totals.requests;
  std::string problem = CheckUp(cluster, offline, request, written.StringAt("up"), totals, arena);
  if (problem.empty())
    problem = CheckDown(cluster, request, written.StringAt("down"), totals, arena);
  return problem.empty() ? problem : std::string(written.StringAt("what")) + ": " + problem;
}

}  // namespace portcullis::chain
