#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_CLONE_SOURCES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_CLONE_SOURCES_H_

// Questions about the sources of clones. They go to the policies and the cluster, so the answers
// depend neither on `synchronize` nor on what this leader has run. Blocks.

#include <string_view>

#include "background/catalog.h"
#include "background/cluster/writer.h"

namespace portcullis::background {

// True if the `clone` or `cloneList` of a rule other than `asking` can name the object, or if a
// clone was made from it or from its predecessor, which had the UID `former_uid`.
base::Result<bool> IsCloneSource(ClusterClient& client, const Catalog& catalog,
                                 const TriggerRule& asking, const ObjectRef& ref,
                                 const doc::Value& live, std::string_view former_uid);

// Whether the source that the labels of a clone name is gone.
base::Result<bool> LacksSource(const Writer& writer, const ObjectRef& ref, const doc::Value& clone);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_CLONE_SOURCES_H_
