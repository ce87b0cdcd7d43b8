#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_

// A generate rule can clone an object, for example copy a registry Secret into each new Namespace.
// The original is the clone's *source*. These functions find the source of a clone, and recognize
// sources so that a rule does not overwrite one by mistake.
//
// `lookups` has the objects that the rule read while it was evaluated, `produced` is an object that
// it has output, and `live` is the object of that name in the cluster. The functions that take a
// client or a writer block on the API server, so call them from a job.

#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"
#include "background/triggers/model/rule_lookups.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns the object in `lookups` of which `produced` is a copy, or null if it is no clone.
// `target` says where the copy will be written.
doc::Value SourceOf(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
                    const ObjectRef& target, const doc::Value& produced);
// Returns whether a GeneratingPolicy would copy `live` onto itself. That happens if it copies a
// Secret to every namespace, including the Secret's own. Pass `produced` before the
// generate.kyverno.io labels are added.
bool IsOwnSource(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
                 const doc::Value& live, const doc::Value& produced);

// Returns `clone` without the Argo CD tracking annotation, if that was copied from `source`. Argo
// CD would otherwise delete the clone with the Application of the source.
doc::Value WithoutTracking(const doc::Value& clone, const doc::Value& source, base::Arena& arena);
// Kyverno and earlier releases copied the Argo CD tracking annotation to clones, so `live` may
// still have it. The annotation alone must not cause an update, nor begin or end a wait for the
// user's approval. Returns `wanted`, the new clone, with the annotation added in those cases.
doc::Value WithEarlierTracking(const RuleTask& task, const Decision& decision,
                               const doc::Value& live, const doc::Value& wanted,
                               const doc::Value& source, base::Arena& arena);

// Returns whether `live` is a source: the `clone` or `cloneList` of a rule other than `asking` can
// select it, or a clone was made from it. `former_uid` identifies a deleted object that had the
// same name, whose clones count too.
base::Result<bool> IsCloneSource(ClusterClient& client, const Catalog& catalog,
                                 const TriggerRule& asking, const ObjectRef& ref,
                                 const doc::Value& live, std::string_view former_uid);

// Returns whether the source that the labels of `clone` name no longer exists.
base::Result<bool> LacksSource(const Writer& writer, const ObjectRef& ref, const doc::Value& clone);

// Returns whether a possible source of `clone` has been written since the rule was evaluated. The
// caller checks this just before it deletes a clone.
base::Result<bool> HasSourceReturned(ClusterClient& client, const RuleLookups& lookups,
                                     const ObjectRef& clone);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
