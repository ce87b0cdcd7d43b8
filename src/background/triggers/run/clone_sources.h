#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_

// Questions about the sources of clones. They go to the policies and the cluster, so the answers
// depend neither on `synchronize` nor on what this leader has run. Blocks.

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
// Kyverno and earlier releases copy that annotation. This puts it back into `wanted` where its
// absence alone would update `live`, or would begin or end a hold.
doc::Value WithEarlierTracking(const RuleTask& task, const Decision& decision,
                               const doc::Value& live, const doc::Value& wanted,
                               const doc::Value& source, base::Arena& arena);

// True if the `clone` or `cloneList` of a rule other than `asking` can name the object, or if a
// clone was made from it or from its predecessor, which had the UID `former_uid`.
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
