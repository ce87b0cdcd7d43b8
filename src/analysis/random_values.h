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

// Returns the parts of a generate rule whose editing makes the rule generate new random values. For
// a CEL policy, `rule` is its spec, and the result holds `variables` and `generate`. For a classic
// rule, the result is the rule without settings such as `synchronize`.
doc::Value PartsBehindValues(const doc::Value& rule, bool is_classic, base::Arena& arena);

// Returns true if deleting a generated object of this core kind loses data that generating it again
// would not bring back, such as a volume's contents. Pass true for `has_password` if the object may
// hold a random value: it is not a clone, and its rule may call `random`.
inline bool IsIrreplaceableKind(std::string_view kind, bool has_password) {
  return kind == "PersistentVolumeClaim" || kind == "PersistentVolume" || kind == "Namespace" ||
         (kind == "Secret" && has_password);
}

// Returns `rule` without `synchronize`, `generateExisting` and `orphanDownstreamOnPolicyDelete`. Do
// not change the form of the result, because the controllers' saved state (their checkpoints) holds
// a hash of it.
doc::Value WithoutSyncSettings(const doc::Value& rule, bool is_classic, base::Arena& arena);

// Returns true if `path` is read in one of the rule's top-level `fields`.
bool IsReadIn(const Rule& rule, std::string_view path,
              std::initializer_list<std::string_view> fields);

// Returns whether the generated objects depend on who has sent the request.
bool GeneratesRequester(const Rule& rule);

}  // namespace portcullis::analysis

#endif  // PORTCULLIS_ANALYSIS_RANDOM_VALUES_H_
