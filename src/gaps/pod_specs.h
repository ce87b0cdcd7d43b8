#ifndef PORTCULLIS_GAPS_POD_SPECS_H_
#define PORTCULLIS_GAPS_POD_SPECS_H_

// Reads and replaces the Pod spec of a Pod or a workload. Pure functions; results live in the
// arena, and share their unchanged parts with the arguments.

#include <string_view>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::gaps {

bool IsPod(const doc::Value& object);

// Empty if the object is no Pod, and has no Pod template either.
doc::Path PodSpecPath(const doc::Value& object);
// Null if the object has none.
doc::Value PodSpecOf(const doc::Value& object);

// Sets the member at `path`, and adds its missing parents. A null `value` removes the member.
doc::Value WithMember(const doc::Value& root, const doc::Path& path, const doc::Value& value,
                      base::Arena& arena);
// The same for a path inside the Pod spec.
doc::Value WithInPodSpec(const doc::Value& object, const doc::Path& path, const doc::Value& value,
                         base::Arena& arena);

// A Pod with the workload's name and template. A Pod is returned as it is.
doc::Value PodOf(const doc::Value& object, base::Arena& arena);

// The object without what a creation cannot have: a status, ephemeral containers, and the metadata
// that the API server sets.
doc::Value AsNewObject(const doc::Value& object, base::Arena& arena);

// The container of this name in one list of the Pod spec, or null.
doc::Value ContainerNamed(const doc::Value& object, std::string_view list, std::string_view name);

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_POD_SPECS_H_
