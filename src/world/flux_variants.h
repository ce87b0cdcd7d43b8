#ifndef PORTCULLIS_WORLD_FLUX_VARIANTS_H_
#define PORTCULLIS_WORLD_FLUX_VARIANTS_H_

// Several Flux Kustomizations may deploy one manifest with different variables. Each resulting
// object is a variant. Variants with different names or namespaces are separate objects, and
// lookups find them all. Variants of one name belong to different clusters, and lookups find only
// the first. The functions are pure.

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/arena.h"
#include "base/error.h"
#include "doc/value.h"
#include "input/document.h"

namespace portcullis::world {

// Returns the distinct variants of a document, or an empty list if it has no variables. The
// variants live in the arena.
using VariantSource = std::function<std::vector<doc::Value>(const input::Document&, base::Arena&)>;

// Returns the first element of `variants` that comes before `variant` and has the same name and
// namespace, or null. `variant` must be an element of `variants`.
const doc::Value* EarlierNamesake(std::span<const doc::Value> variants, const doc::Value& variant);

// Returns true if the API server would treat Pods differently with these two variants: they are
// LimitRanges or ResourceQuotas with different specs, or Namespaces with different labels.
bool DifferForPods(const doc::Value& a, const doc::Value& b);

// Returns a warning if the document is a LimitRange or ResourceQuota, and two of its variants have
// the same namespace, but different names and specs. Pods meet both, although the variants may be
// meant for different clusters.
std::optional<base::Error> PooledLimitsWarning(const input::Document& document,
                                               std::span<const doc::Value> variants);

// Returns the warning that only the first variant of the object at `span` is used.
base::Error FirstVariantWarning(base::SourceSpan span);

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_FLUX_VARIANTS_H_
