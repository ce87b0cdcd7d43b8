#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_PREDECESSORS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_PREDECESSORS_H_

// Decides what a trigger inherits from a *predecessor*, which is a deleted trigger of the same kind
// and name (docs/synchronize.md, "A new trigger with an old name"). Calls block on the API server,
// so make them from a job.

#include <cstdint>
#include <vector>

#include "background/cluster/cluster_client.h"
#include "background/triggers/model/generate_records.h"

namespace portcullis::background {

// Says whether an object may be a predecessor's, so that the trigger must not get it.
enum class Predecessor : std::uint8_t { kNo, kMaybe, kYes };

// Answers for one trigger. Everything that these fields refer to must outlive it.
struct Predecessors {
  ClusterClient& client;
  const Catalog& catalog;
  const GenerateRecords& records;
  const ObjectRef& trigger;
  const doc::Value& object;

  // `live` is the object `ref`, whose holder's trigger is gone. A trigger that has returned
  // unchanged counts as the same trigger, and not as a successor.
  base::Result<Predecessor> HaveLeft(const ObjectRef& ref, const doc::Value& live) const;
  // Returns the data and custom resources of all rules that the trigger must not get.
  base::Result<std::vector<ObjectRef>> LeftObjects() const;
};

// Returns true if a backup tool has written the object of an earlier trigger over the one that a
// rule had made for `trigger`.
bool WasRestoredOverObjectOf(const doc::Value& trigger, const doc::Value& live);

// Returns true if the deleted trigger of this generated object was a Namespace. It is also true if
// the trigger's Namespace is gone, is terminating, or was created after the Unix second `since`.
base::Result<bool> HasLostNamespace(ClusterClient& client, const doc::Value& live,
                                    std::int64_t since);

// Returns true if the trigger is so new that it cannot be using an object yet.
bool IsYoung(const ClusterClient& client, const doc::Value& trigger);
// Returns true if the object is access outside the namespace of its trigger.
bool IsForeignAccess(const ObjectRef& ref, const doc::Value& object, const ObjectRef& trigger);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_PREDECESSORS_H_
