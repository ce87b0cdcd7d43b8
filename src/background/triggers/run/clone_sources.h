#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_

// A generate rule can clone an object, for example copy a registry Secret into each new Namespace.
// The original is the clone's *source*. These functions find the source of a clone, and recognize
// sources so that a rule does not overwrite one by mistake.
//
// `reads` has the objects that the rule read while it was evaluated. `produced` is an object that
// it has output, without the labels of a GeneratingPolicy, and `target` says where that will be
// written.

#include <vector>

#include "background/triggers/run/observed_lookups.h"

namespace portcullis::background {

// Returns the object in `reads` of which `produced` is a copy, or null if it is no clone.
doc::Value SourceOf(const Catalog& catalog, const TriggerRule& rule,
                    const std::vector<ObservedLookups::Read>& reads, const ObjectRef& target,
                    const doc::Value& produced);
// Returns whether a GeneratingPolicy would copy an object onto itself. That happens if it copies a
// Secret to every namespace, including the Secret's own.
bool IsOwnSource(const Catalog& catalog, const TriggerRule& rule,
                 const std::vector<ObservedLookups::Read>& reads, const ObjectRef& target,
                 const doc::Value& produced);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_CLONE_SOURCES_H_
