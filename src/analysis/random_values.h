#ifndef PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_
#define PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_

// Says which parts of a generate rule put random values, or the requesting user, into the generated
// objects. The controllers and the warnings share these pure functions, so that they agree.

#include <initializer_list>
#include <string_view>

#include "analysis/analysis.h"
#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::analysis {

// Returns the parts of a generate rule that, when edited, cause its random values to be generated
// again. These are `variables` and `generate` of a CEL policy, or a classic rule without settings
// such as `synchronize`. `rule` is the classic rule, or the spec of the CEL policy.
doc::Value PartsBehindValues(const doc::Value& rule, bool is_classic, base::Arena& arena);

// Returns true if a generated object of this core kind has data that no rule can generate again.
// `has_password` says that the object is not a clone, and that its rule may call `random`.
inline bool IsIrreplaceableKind(std::string_view kind, bool has_password) {
  return kind == "PersistentVolumeClaim" || kind == "PersistentVolume" || kind == "Namespace" ||
         (kind == "Secret" && has_password);
}

// Returns `rule` without `synchronize`, `generateExisting` and `orphanDownstreamOnPolicyDelete`.
// Checkpoints store a digest of the result, so its form must not change.
doc::Value WithoutSyncSettings(const doc::Value& rule, bool is_classic, base::Arena& arena);

// Returns true if `path` is read in one of the rule's top-level `fields`.
bool IsReadIn(const Rule& rule, std::string_view path,
              std::initializer_list<std::string_view> fields);

// Returns whether the generated objects depend on who has sent the request.
bool GeneratesRequester(const Rule& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_
