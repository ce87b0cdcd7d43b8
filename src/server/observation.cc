#include "server/observation.h"

#include <set>
#include <string>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "kube/content_digest.h"
#include "server/review.h"
#include "webhooks/post.h"

namespace portcullis::server {
namespace {

enum ObservedOutcome : std::uint8_t { kWouldAllow, kWouldDeny, kWouldMutate, kWouldNotKnow };
constexpr std::array<std::string_view, 4> kObservedNames = {"allow", "deny", "mutate", "unknown"};

// What a reader of the log needs to find out from the cluster whether a request was stored.
struct ObservedObject {
  std::string_view name;
  std::string_view uid;
  // The next two are set only for an update that changes the object.
  std::string_view old_version;
  std::string new_digest;
};

bool ChangesStoredObject(const match::AdmissionRequest& request) {
  base::Arena arena;
  const auto stored = [&arena](const doc::Value& object) {
    doc::Value metadata = doc::MapAt(object, "metadata");
    for (const std::string_view name : {"resourceVersion", "managedFields"})
      metadata = doc::WithoutEntry(arena, metadata, name);
    return doc::WithEntry(arena, object, "metadata", metadata);
  };
  return request.object.is_map() && request.old_object.is_map() &&
         !doc::DataEqual(stored(request.object), stored(request.old_object));
}

ObservedObject ObservedObjectOf(const match::AdmissionRequest& request, engine::Part part) {
  const bool is_new = request.operation == match::Operation::kCreate;
  const doc::Value metadata = doc::MapAt(is_new ? request.object : request.old_object, "metadata");
  ObservedObject out;
  out.name = request.name.empty() ? metadata.StringAt("name") : request.name;
  // Only validating webhooks get the object as the API server would store it, with its UID.
  const bool is_final = part == engine::Part::kValidation;
  if (!is_new || (is_final && request.sub_resource.empty())) out.uid = metadata.StringAt("uid");
  if (request.operation != match::Operation::kUpdate || !is_final || !ChangesStoredObject(request))
    return out;
  out.old_version = metadata.StringAt("resourceVersion");
  // A digest of a Secret would let the log's readers test guesses of its data.
  if (request.resource.group.empty() && request.resource.resource == "secrets") return out;
  out.new_digest = kube::ContentDigest(request.object);
  if (out.new_digest == kube::ContentDigest(request.old_object)) out.new_digest.clear();
  return out;
}

}  // namespace

void Observation::Add(const webhooks::Reply& reply, engine::Part part, bool has_verdict,
                      const Review& review, telemetry::Log& log) {
  const ObservedOutcome outcome = [&] {
    if (!has_verdict) return kWouldNotKnow;
    if (!reply.answer.allowed) return kWouldDeny;
    if (reply.answer.mutated) return kWouldMutate;
    return review.undecided.empty() ? kWouldAllow : kWouldNotKnow;
  }();
  counts_[outcome].fetch_add(1, std::memory_order_relaxed);
  if (outcome == kWouldAllow) return;
  // Messages and patches may quote a Secret, so only names are logged.
  std::set<std::string> policies;
  std::set<std::string> causes;
  std::set<std::string> failing_open;
  const auto add_cause = [&](const policy::PolicyInfo& cause) {
    const std::string name =
        cause.kind + " " + cause.ns + (cause.ns.empty() ? "" : "/") + cause.name;
    causes.insert(name);
    if (cause.fails_open) failing_open.insert(name);
  };
  for (const policy::ResultRow& row : reply.answer.rows) {
    const bool objects =
        row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kError;
    if (outcome == kWouldMutate ? row.outcome != policy::Outcome::kPass : !objects) continue;
    policies.insert(row.policy->name);
    if (outcome != kWouldDeny || policy::Refuses(row.action)) add_cause(*row.policy);
  }
  if (outcome == kWouldNotKnow) {
    for (const Review::Undecided& item : review.undecided) add_cause(*item.policy);
  }
  const match::AdmissionRequest& request = reply.request;
  const ObservedObject object = ObservedObjectOf(request, part);
  log.Write(telemetry::Level::kInfo, "observed a request",
            {{"outcome", kObservedNames[outcome]},
             {"policies", base::Join(policies, ",")},
             {"causes", base::Join(causes, ",")},
             {"failingOpen", base::Join(failing_open, ",")},
             {"operation", match::OperationName(request.operation)},
             {"kind", request.kind.kind},
             {"group", request.resource.group},
             {"version", request.resource.version},
             {"resource", request.resource.resource},
             {"subResource", request.sub_resource},
             {"namespace", request.ns},
             {"name", object.name},
             {"objectUID", object.uid},
             {"oldResourceVersion", object.old_version},
             {"newDigest", object.new_digest},
             {"dryRun", request.dry_run},
             {"uid", request.uid}});
}

void Observation::AddMetrics(telemetry::MetricsText& out) const {
  out.Begin("portcullis_observed_requests_total", "counter",
            "Requests that --observe admitted unchanged, by the outcome that they would have had.");
  for (std::size_t i = 0; i < counts_.size(); ++i)
    out.Sample({{"outcome", kObservedNames[i]}}, static_cast<double>(counts_[i].load()));
}

}  // namespace portcullis::server
