#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_

// The API calls that update, delete and find generated objects. They block.

#include <string>
#include <string_view>

#include "background/cluster/writer.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

struct SyncOptions {
  bool applies = false;  // server-side apply
  // Nothing is known to have changed. A difference is then probably the work of the API server,
  // which normalizes values and calls mutating webhooks, so a dry run comes first.
  bool is_resync = false;
  // Fields that Kyverno has applied become ours first, so that they go if the rule has dropped
  // them.
  bool takes_kyverno_fields = false;
  bool only_compares = false;  // nothing is written
  // Why the object is updated, for the log.
  std::string_view reason = {};
};
struct Synchronized {
  bool has_differed = false;
  doc::Value stored = {};
};
// Updates `live` in place if it differs from `wanted`.
base::Result<Synchronized> Synchronize(const Writer& writer, const ObjectRef& ref,
                                       const doc::Value& live, const doc::Value& wanted,
                                       const SyncOptions& options, base::Arena& arena);

// Deletes a generated object and, in the background, its dependents.
base::Result<void> DeleteDownstream(const Writer& writer, const ObjectRef& ref,
                                    const doc::Value& live, Reason reason);

// The name of the object with this UID; empty: there is none.
base::Result<std::string> FindByUid(ClusterClient& client, const ApiResource& resource,
                                    std::string_view ns, std::string_view uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_DOWNSTREAM_CALLS_H_
