#include "migrate/observed_fate.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "kube/content_digest.h"

namespace portcullis::migrate {
namespace {

// What the cluster shows about one object that a request has named by its UID.
struct Evidence {
  bool is_read = false;  // False if its resource could not be listed.
  bool exists = false;
  bool is_terminating = false;
  std::string resource_version;
  std::string digest;
  // The policies for which Kyverno has recorded an Event that says that they blocked the object.
  std::set<std::string> blockers;
};
using EvidenceByUid = std::map<std::string, Evidence, std::less<>>;

constexpr int kObservedPageSize = 500;

bool CanBeProven(const ObservedRequest& request) {
  return request.outcome == "deny" && !request.object_uid.empty();
}

base::Result<void> ReadKyvernoEvents(background::ClusterClient& client, EvidenceByUid& evidence) {
  return ListAll(client, "events.k8s.io", "events", {.page_size = kObservedPageSize},
                 [&](const Value& event) {
                   const auto found = evidence.find(MapAt(event, "related").StringAt("uid"));
                   if (found == evidence.end() || event.StringAt("action") != "Resource Blocked" ||
                       event.StringAt("reportingController") != "kyverno-admission")
                     return;
                   const Value policy = MapAt(event, "regarding");
                   const std::string ns(policy.StringAt("namespace"));
                   found->second.blockers.insert(std::string(policy.StringAt("kind")) + " " + ns +
                                                 (ns.empty() ? "" : "/") +
                                                 std::string(policy.StringAt("name")));
                 });
}

// Reads the objects of `requests`, which are all for one version of one resource.
base::Result<void> ReadObservedObjects(background::ClusterClient& client,
                                       std::span<const ObservedRequest* const> requests,
                                       EvidenceByUid& evidence) {
  const ObservedRequest& first = *requests.front();
  const background::ResourcePtr resource =
      client.resources()->Find(first.group, first.version, first.resource);
  if (resource == nullptr || !resource->is_listable) return {};
  const bool has_one_namespace =
      resource->namespaced &&
      std::ranges::all_of(requests, [&](const auto* one) { return one->ns == first.ns; });
  const bool needs_content =
      std::ranges::any_of(requests, [](const auto* one) { return !one->new_digest.empty(); });
  const background::ListOptions options{.ns = has_one_namespace ? first.ns : std::string_view(),
                                        .metadata_only = !needs_content,
                                        .page_size = kObservedPageSize};
  PC_TRY(client.List(*resource, options, [&](const Value& object) {
    const auto found = evidence.find(MetadataField(object, "uid"));
    if (found == evidence.end()) return true;
    Evidence& one = found->second;
    one.exists = true;
    one.is_terminating = !MetadataField(object, "deletionTimestamp").empty();
    one.resource_version = MetadataField(object, "resourceVersion");
    if (needs_content) one.digest = kube::ContentDigest(object);
    return true;
  }));
  for (const ObservedRequest* request : requests) evidence[request->object_uid].is_read = true;
  return {};
}

// Returns true if an Event proves that Kyverno has denied a request for the object. For a
// ValidatingPolicy, Kyverno also says "Resource Blocked" of an admitted request: if the policy only
// audits, or if its failurePolicy ignores an error. So only the Event of a policy counts that
// denies, and that does not ignore errors. The Events of classic policies are exact.
bool KyvernoHasDenied(const ObservedRequest& request, const Evidence& evidence) {
  return std::ranges::any_of(evidence.blockers, [&](const std::string& policy) {
    const bool is_classic = policy.starts_with("ClusterPolicy ") || policy.starts_with("Policy ");
    return request.policies.contains(policy) &&
           (is_classic || !request.failing_open.contains(policy));
  });
}

Fate Undecided(std::string_view reason, std::string_view message) {
  return {Fate::Verdict::kUndecided, reason, message};
}

Fate FateOf(const ObservedRequest& request, const Evidence& evidence, std::int64_t now_seconds) {
  constexpr Fate kDifference{Fate::Verdict::kDifference};
  constexpr Fate kAgreement{Fate::Verdict::kAgreement};
  if (request.outcome == "mutate")
    return Undecided("mutate", "Portcullis would have changed what Kyverno had already mutated");
  if (request.outcome != "deny") return Undecided("unknown", "a policy could not be evaluated");
  if (request.object_uid.empty())
    return Undecided("no-uid", "the request had no stored or finished object to identify it by");
  const bool creates = request.operation == "CREATE";
  if (creates && evidence.exists) return kDifference;
  if (!evidence.is_read) return Undecided("unread", "the resource could not be listed");
  if (creates && KyvernoHasDenied(request, evidence)) return kAgreement;
  if (request.is_dry_run) return Undecided("dry-run", "a dry run stores nothing");
  if (creates)
    return Undecided("gone",
                     "the object does not exist, and no Event shows that Kyverno denied it");
  const bool deletes = request.operation == "DELETE";
  if (!evidence.exists || (deletes && evidence.is_terminating))
    return Undecided("deleted", "the object has been deleted, by this request or a later one");
  if (!deletes) {
    if (request.old_resource_version.empty())
      return Undecided("no-change", "the update might have left the object as it was");
    if (evidence.resource_version != request.old_resource_version) {
      // If Kyverno has denied the update, somebody else may have made the same change.
      if (!request.new_digest.empty() && evidence.digest == request.new_digest &&
          !KyvernoHasDenied(request, evidence))
        return kDifference;
      return Undecided("changed", "the object has been changed, by this request or a later one");
    }
  }
  // The API server gives up a request after a minute. Until then it can still store it.
  constexpr std::int64_t kSecondsOfRequest = 60;
  if (now_seconds - request.time_seconds <= kSecondsOfRequest)
    return Undecided("recent", "the request may still be under way; ask again in a minute");
  return kAgreement;
}

}  // namespace

std::vector<Fate> FindFates(background::ClusterClient& client,
                            std::span<const ObservedRequest> requests, std::int64_t now_seconds,
                            const std::function<void(const base::Error&)>& on_error) {
  EvidenceByUid evidence;
  using ResourceKey = std::tuple<std::string_view, std::string_view, std::string_view>;
  std::map<ResourceKey, std::vector<const ObservedRequest*>> by_resource;
  for (const ObservedRequest& request : requests) {
    if (!CanBeProven(request)) continue;
    evidence.try_emplace(request.object_uid);
    by_resource[{request.group, request.version, request.resource}].push_back(&request);
  }
  const auto check = [&on_error](const base::Result<void>& result) {
    if (!result.ok()) on_error(result.error());
  };
  for (const auto& [key, some] : by_resource) check(ReadObservedObjects(client, some, evidence));
  if (!evidence.empty()) check(ReadKyvernoEvents(client, evidence));
  std::vector<Fate> out;
  out.reserve(requests.size());
  for (const ObservedRequest& request : requests)
    out.push_back(FateOf(request, evidence[request.object_uid], now_seconds));
  return out;
}

}  // namespace portcullis::migrate
