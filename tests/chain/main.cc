// Checks the rules of README.md on the sets that `run` writes to standard input.

#include <algorithm>
#include <cstdio>
#include <deque>
#include <iostream>
#include <set>
#include <string>
#include <vector>

#include "doc/edit.h"
#include "doc/path.h"
#include "engine/review.h"
#include "housekeeping_check.h"
#include "json/json.h"
#include "simulated_cluster.h"
#include "tenants_check.h"
#include "webhooks/reach.h"

namespace portcullis::chain {
namespace {

using doc::Value;
using Server = SimulatedCluster::Server;
using Documents = std::vector<Value>;

Documents ItemsOf(const Value& map, std::string_view key) {
  const auto items = doc::Items(map, key);
  return {items.begin(), items.end()};
}

Documents With(Documents documents, const Documents& more) {
  documents.insert(documents.end(), more.begin(), more.end());
  return documents;
}

std::string_view Metadata(const Value& object, std::string_view field) {
  return object.Find("metadata")->StringAt(field);
}

bool Mutates(const Value& policy) {
  const Value& spec = *policy.Find("spec");
  return spec.Find("mutations") != nullptr ||
         std::ranges::any_of(doc::Items(spec, "rules"),
                             [](const Value& rule) { return rule.Find("mutate") != nullptr; });
}

// What the mutations of a set change.
std::string Marks(const Value& object) {
  const Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr) return {};
  return json::ToString(*metadata->Find("labels"), {.sort_keys = true}) +
         json::ToString(*metadata->Find("annotations"), {.sort_keys = true});
}

struct Totals {
  long requests = 0, denied = 0, mutated = 0, blocked = 0, unreachable = 0, announced = 0;
  long exempt = 0;
  long mutating_calls = 0, validating_calls = 0;
  HousekeepingTotals housekeeping;
};

class SetCheck {
 public:
  SetCheck(const Value& common, const Value& set, engine::KnownDocuments& known, Totals& totals)
      : set_(set), totals_(totals), policies_(ItemsOf(set, "policies")) {
    webhooks::ReadService("portcullis/portcullis", target_);
    target_.kyverno_names = set.Find("compat")->as_bool();
    const Documents crowd = set.Find("crowd")->as_bool() ? ItemsOf(common, "crowd") : Documents();
    has_crowd_ = !crowd.empty();
    const Documents given = With(ItemsOf(common, "objects"), ItemsOf(set, "trusted"));
    const Documents objects = With(given, {*common.Find("converted")});
    cluster_.emplace(objects, With(policies_, crowd), target_, known);
    if (const Documents exceptions = ItemsOf(set, "exceptions"); !exceptions.empty())
      with_exceptions_.emplace(objects, With(With(policies_, crowd), exceptions), target_, known);
    // The simulated conversion webhook changes nothing but the version.
    offline_.emplace(With(With(given, {*common.Find("unconverted")}), policies_), world::Options());
    Documents cluster_wide;
    for (const Value& policy : policies_) {
      alone_.emplace_back(objects, Documents{policy}, target_, known);
      if (Metadata(policy, "namespace").empty()) cluster_wide.push_back(policy);
    }
    if (has_crowd_ || cluster_wide.size() != policies_.size())
      without_tenants_.emplace(objects, cluster_wide, target_, known);
    for (const Value& policy : With(policies_, crowd)) {
      if (Mutates(policy)) mutating_tenants_.emplace(Metadata(policy, "namespace"));
    }
  }

  // The first rule that is broken, or an empty text.
  std::string Run() {
    if (!cluster_->problem().empty()) return "rejected: " + cluster_->problem();
    if (with_exceptions_ && !with_exceptions_->problem().empty())
      return "rejected: " + with_exceptions_->problem();
    if (with_exceptions_ &&
        with_exceptions_->routing().configurations() != cluster_->routing().configurations())
      return "a tenant's exception changes a webhook configuration";
    if (without_tenants_) {
      std::string problem = CheckSameWebhooks(*cluster_, *without_tenants_, mutating_tenants_);
      if (!problem.empty()) return problem;
    }
    for (const Value& written : doc::Items(set_, "requests")) {
      base::Arena arena;
      const match::AdmissionRequest request = *engine::ReadRequest(written);
      std::string problem = CheckDecision(request, arena);
      if (problem.empty()) problem = CheckOutage(request, ItemsOf(written, "selected"), arena);
      if (problem.empty()) problem = CheckSelfService(request, ItemsOf(written, "exempt"), arena);
      if (problem.empty() && without_tenants_)
        problem = CheckSameTimeouts(*cluster_, *without_tenants_, request, arena);
      if (!problem.empty()) return problem + "\n  " + json::ToString(written);
    }
    for (const Value& written : doc::Items(set_, "housekeeping")) {
      std::string problem =
          CheckHousekeeping(*cluster_, *offline_->snapshot, written, totals_.housekeeping);
      if (!problem.empty()) return problem;
    }
    return set_.Find("unreachable") == nullptr ? "" : CheckReach();
  }

 private:
  std::string CheckDecision(const match::AdmissionRequest& request, base::Arena& arena) {
    engine::Options as_apply;
    as_apply.rows = as_apply.places = true;
    const engine::Answer wanted = engine::Evaluate(*offline_->snapshot, request, as_apply, arena);
    for (const Server server : {Server::kOutdated, Server::kCurrent}) {
      const Outcome got = cluster_->Send(request, server, arena);
      const std::string who = server == Server::kCurrent ? "the cluster" : "an outdated replica";
      if (got.is_unconverted) return who + " cannot convert the object for a policy";
      if (got.lacks_second_run) return {};  // see README.md
      if (!got.allowed && wanted.allowed && IsAnnounced(got, wanted)) {
        ++totals_.announced;
        return {};
      }
      if (got.allowed != wanted.allowed) {
        return who + (got.allowed ? " admits what apply denies: " : " denies what apply admits: ") +
               got.message + std::string(wanted.status.message);
      }
      if (got.allowed && Marks(got.object) != Marks(wanted.object))
        return who + " stores " + Marks(got.object) + ", and apply " + Marks(wanted.object);
      if (server != Server::kCurrent) continue;
      totals_.mutating_calls += got.mutating_calls;
      totals_.validating_calls += got.validating_calls;
    }
    ++totals_.requests;
    totals_.denied += wanted.allowed ? 0 : 1;
    totals_.mutated += wanted.mutated ? 1 : 0;
    match::AdmissionRequest mutated = request;
    mutated.object = wanted.object;
    for (std::size_t i = 0; wanted.allowed && i < policies_.size(); ++i) {
      if (!Mutates(policies_[i]) && !alone_[i].Send(mutated, Server::kCurrent, arena).allowed)
        return std::string(Metadata(policies_[i], "name")) +
               " denies alone, and not beside the others";
    }
    return {};
  }

  std::string CheckSelfService(const match::AdmissionRequest& request, const Documents& exempt,
                               base::Arena& arena) {
    if (!with_exceptions_) return {};
    const Outcome got = with_exceptions_->Send(request, Server::kCurrent, arena);
    const Outcome without = cluster_->Send(request, Server::kCurrent, arena);
    if (without.allowed && (!got.allowed || Marks(got.object) != Marks(without.object)))
      return "a tenant's exception denies a request, or changes its mutations";
    if (without.allowed || !got.allowed || got.lacks_second_run) return {};
    ++totals_.exempt;
    engine::Options others;
    others.only = [&](const policy::PolicyInfo& policy) {
      return std::ranges::count(exempt, policy.name, &Value::as_string) == 0;
    };
    return engine::Evaluate(*offline_->snapshot, request, others, arena).allowed
               ? ""
               : "a tenant's exception exempts what is not the tenant's to exempt";
  }

  // `selected` says for each policy whether it fails closed, and names the resource and operation.
  std::string CheckOutage(const match::AdmissionRequest& request, const Documents& selected,
                          base::Arena& arena) {
    bool is_needed = false;
    bool may_share = false;  // with a Fail policy of the same or another tenant
    for (std::size_t i = 0; i < policies_.size(); ++i) {
      const bool blocks = !alone_[i].Send(request, Server::kDown, arena).allowed;
      if (blocks && !selected[i].as_bool())
        return std::string(Metadata(policies_[i], "name")) + " blocks what it does not select";
      is_needed = is_needed || blocks;
      const std::string_view ns = Metadata(policies_[i], "namespace");
      may_share =
          may_share || (!ns.empty() && ns == request.ns && (has_crowd_ || Mutates(policies_[i])));
    }
    const Outcome down = cluster_->Send(request, Server::kDown, arena);
    totals_.blocked += down.allowed ? 0 : 1;
    if (is_needed && down.allowed) return "an outage admits what a Fail policy selects";
    if (!is_needed && !down.allowed && !may_share)
      return "an outage blocks what no Fail policy selects: " + down.message;
    const Outcome silent = cluster_->Send(request, Server::kSilent, arena);
    // A tenant's mutations add their own webhooks, and one for the second run of the others.
    const std::int64_t longest =
        mutating_tenants_.contains(std::string(request.ns)) && !request.ns.empty() ? 34'000
                                                                                   : 25'000;
    if (down.allowed && (!silent.allowed || silent.milliseconds > longest))
      return "a silent server delays the request by " + std::to_string(silent.milliseconds) + " ms";
    return {};
  }

  std::string CheckReach() {
    const webhooks::RequestFilter no_filter;
    const webhooks::Installation installation{*cluster_->served().snapshot->types, target_,
                                              no_filter, true};
    for (const Value& policy : policies_) {
      const std::string_view name = Metadata(policy, "name");
      const auto is_in = [&](std::string_view list) {
        return std::ranges::count(doc::Items(set_, list), name, &Value::as_string) != 0;
      };
      const bool is_unreachable = is_in("unreachable");
      totals_.unreachable += is_unreachable ? 1 : 0;
      const webhooks::Reach reach = webhooks::ReachOf(policy, installation);
      if (reach.is_never_asked != is_unreachable)
        return std::string(name) +
               (is_unreachable ? " is unreachable without a word" : " is called unreachable");
      if (reach.problem.empty() == (is_unreachable || is_in("outdated")))
        return std::string(name) + " has a wrong status: " + reach.problem;
    }
    return {};
  }

  const Value& set_;
  Totals& totals_;
  const Documents policies_;
  webhooks::WebhookTarget target_;
  bool has_crowd_ = false;
  std::optional<SimulatedCluster> cluster_, with_exceptions_, without_tenants_;
  std::set<std::string> mutating_tenants_;
  std::optional<World> offline_;
  std::deque<SimulatedCluster> alone_;
};

}  // namespace
}  // namespace portcullis::chain

int main() {
  using namespace portcullis;
  base::Arena lasting;
  std::string line;
  std::getline(std::cin, line);
  const doc::Value common = *json::Parse(line, lasting);
  engine::KnownDocuments known;
  chain::Totals totals;
  long passed = 0, failed = 0;
  while (std::getline(std::cin, line)) {
    base::Arena arena;
    const doc::Value set = *json::Parse(line, arena);
    const std::string problem = chain::SetCheck(common, set, known, totals).Run();
    ++(problem.empty() ? passed : failed);
    if (!problem.empty())
      std::printf("FAIL seed %s: %s\n", json::ToString(*set.Find("seed")).c_str(), problem.c_str());
  }
  std::printf(
      "%ld requests: %ld denied, %ld mutated, %ld blocked by an outage; %ld mutating and %ld "
      "validating calls; %ld unreachable policies; %ld denials by conditions that apply warns of; "
      "%ld exempt\n",
      totals.requests, totals.denied, totals.mutated, totals.blocked, totals.mutating_calls,
      totals.validating_calls, totals.unreachable, totals.announced, totals.exempt);
  const chain::HousekeepingTotals& recorded = totals.housekeeping;
  std::printf(
      "%ld recorded requests and near misses: %ld spared a denial, %ld passed an outage; %ld "
      "stayed "
      "denied, %ld stayed blocked\n%ld passed, %ld failed\n",
      recorded.requests, recorded.spared, recorded.passed, recorded.denied, recorded.blocked,
      passed, failed);
  const bool has_bitten = (totals.requests == 0 || (totals.denied > 0 && totals.mutated > 0)) &&
                          recorded.spared > 0 && recorded.passed > 0 && recorded.denied > 0;
  return failed == 0 && has_bitten ? 0 : 1;
}
