#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_

// Finds the source of a clone, and tells whether an object is a source, which no rule may
// overwrite. The answers come from the policies and the cluster, not from the leader's memory.
// Functions that take a client or writer block.

#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"
#include "background/triggers/model/rule_lookups.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The object that the rule has read and copies to `target` as `produced`, or null.
doc::Value SourceOf(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
                    const ObjectRef& target, const doc::Value& produced);
// Whether a GeneratingPolicy copies `live` onto itself, as one does that copies a Secret to every
// namespace. `produced` is what the policy has made, without our labels.
bool IsOwnSource(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
                 const doc::Value& live, const doc::Value& produced);

// The clone without the kTrackingAnnotation of its source.
doc::Value WithoutTracking(const doc::Value& clone, const doc::Value& source, base::Arena& arena);
// Kyverno and earlier releases copied kTrackingAnnotation to clones. This returns `wanted` with
// that annotation if leaving it out would by itself update `live`, or begin or end a hold.
doc::Value WithEarlierTracking(const RuleTask& task, const Decision& decision,
                               const doc::Value& live, const doc::Value& wanted,
                               const doc::Value& source, base::Arena& arena);

// Whether the `clone` or `cloneList` of a rule other than `asking` can select the object, or a
// clone was made from it. `former_uid` is that of the deleted object whose name it has taken;
// clones of that one count too.
base::Result<bool> IsCloneSource(ClusterClient& client, const Catalog& catalog,
                                 const TriggerRule& asking, const ObjectRef& ref,
                                 const doc::Value& live, std::string_view former_uid);

// Whether the source that the labels of a clone name is gone.
base::Result<bool> LacksSource(const Writer& writer, const ObjectRef& ref, const doc::Value& clone);

// Whether an object that could be the clone's source has been written since the lookups.
base::Result<bool> HasSourceReturned(ClusterClient& client, const RuleLookups& lookups,
                                     const ObjectRef& clone);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
