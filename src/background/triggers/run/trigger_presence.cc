#include "background/triggers/run/trigger_presence.h"

#include "background/cluster/objects.h"
#include "engine/review.h"
#include "go/url.h"
#include "json/json.h"

namespace portcullis::background {

base::Result<Presence> PresenceOf(ClusterClient& client, const std::string& request,
                                  const ObjectRef& trigger, const std::string& uid,
                                  std::int64_t queued) {
  base::Arena arena;
  PC_ASSIGN(const doc::Value parsed, json::Parse(request, arena));
  PC_ASSIGN(const match::AdmissionRequest recorded, engine::ReadRequest(parsed));
  const bool is_deletion =
      recorded.operation == match::Operation::kDelete || recorded.sub_resource == "eviction";
  const bool is_namespace = trigger.resource->name() == "namespaces";
  Presence out = Presence::kNotStored;
  if ((!is_deletion || is_namespace) && !uid.empty() && trigger.resource->is_stored &&
      trigger.is_valid()) {
    const base::Result<doc::Value> live = client.Get(trigger.Path(), arena);
    // kNotFound means that the trigger's kind is not served, which may be so for only a moment.
    if (!live.ok() && live.error().code != base::ErrorCode::kNotFound) return live.error();
    if (live.ok() && live->is_null()) {
      out = Presence::kGone;
    } else if (live.ok()) {
      if (MetadataField(*live, "uid") != uid) return Presence::kReplaced;
      return is_deletion ? Presence::kNotStored : Presence::kExists;
    }
  }
  if (is_namespace || recorded.ns.empty()) return out;
  PC_ASSIGN(const doc::Value space,
            client.Get("/api/v1/namespaces/" + go::PathEscape(recorded.ns), arena));
  if (space.is_null()) return Presence::kGone;
  // A request does not have the UID of its namespace, but no object is older than its namespace.
  const Moment object =
      CreationOf(recorded.old_object.is_null() ? recorded.object : recorded.old_object);
  const std::int64_t younger_by =
      CreationOf(space).seconds - (object.seconds != 0 ? object.seconds : queued);
  // The clocks of API servers differ, so a namespace that seems slightly younger still counts as
  // the object's own if its resourceVersion is older.
  constexpr std::int64_t kMaxSkew = 5;
  const bool is_skew = younger_by <= kMaxSkew && CreationOf(space).version < object.version;
  return younger_by > 0 && !is_skew ? Presence::kReplaced : out;
}

}  // namespace portcullis::background
