#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_

// The API calls that update, delete and find generated objects, which Kyverno calls *downstreams*.
// They block on the API server, so call them from a job.

#include <string>
#include <string_view>

#include "background/cluster/writer.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

// Returns `object` with the digest of its name, which a plan does not show.
doc::Value WithDigestUnlessPlanned(const Writer& writer, const doc::Value& object,
                                   base::Arena& arena);

struct SyncOptions {
  // Write with server-side apply instead of a plain update.
  bool applies = false;
  // Nothing is known to have changed. A difference is then probably the work of the API server,
  // which normalizes values and calls mutating webhooks, so a dry run comes first.
  bool is_resync = false;
  // Only find out whether the object differs, and do not update it.
  bool only_compares = false;
  // Why the object is updated, for the log.
  std::string_view reason = {};
};
struct Synchronized {
  // True if the object was changed or, with `only_compares`, would have been.
  bool has_differed = false;
  // The object as it is in the cluster after the call.
  doc::Value stored = {};
};
// Updates `live`, the object in the cluster, if it differs from `wanted`, which the rule generates.
base::Result<Synchronized> Synchronize(const Writer& writer, const ObjectRef& ref, doc::Value live,
                                       const doc::Value& wanted, const SyncOptions& options,
                                       base::Arena& arena);

// Gives `live` the labels of `wanted` that name its holder, and adds the list of its random keys.
// Nothing else is changed. Returns the stored object.
base::Result<doc::Value> Relabel(const Writer& writer, const ObjectRef& ref, const doc::Value& live,
                                 const doc::Value& wanted, base::Arena& arena);

// Deletes a generated object, with background propagation. If it is a role or binding with a
// finalizer, its rules or subjects are removed first, so that the access ends at once.
base::Result<void> DeleteDownstream(const Writer& writer, const ObjectRef& ref,
                                    const doc::Value& live, std::string_view reason);

// Lists `resource` in `ns`, and returns the name of the object with this UID, or "" if there is
// none.
base::Result<std::string> FindByUid(ClusterClient& client, const ApiResource& resource,
                                    std::string_view ns, std::string_view uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_
