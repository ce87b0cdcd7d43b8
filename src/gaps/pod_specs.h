#ifndef PORTCULLIS_GAPS_POD_SPECS_H_
#define PORTCULLIS_GAPS_POD_SPECS_H_

// Reads and replaces the Pod spec of a Pod or a workload. The functions are pure. Their results
// live in the arena, and share their unchanged parts with the arguments.

#include <string_view>

#include "base/arena.h"
#include "doc/path.h"
#include "doc/value.h"

namespace portcullis::gaps {

bool IsPod(const doc::Value& object);

// Returns the path of the Pod spec. It is empty if the object is neither a Pod nor a workload, or
// has no containers.
doc::Path PodSpecPath(const doc::Value& object);
// Returns the Pod spec, or null if the object has none.
doc::Value PodSpecOf(const doc::Value& object);

// Sets the member at `path`, and adds its missing parents. A null `value` removes the member.
doc::Value WithMember(const doc::Value& root, const doc::Path& path, const doc::Value& value,
                      base::Arena& arena);
// Works like WithMember, but `path` starts at the object's Pod spec.
doc::Value WithInPodSpec(const doc::Value& object, const doc::Path& path, const doc::Value& value,
                         base::Arena& arena);

// Returns a Pod with the workload's name and template. A Pod is returned as it is.
doc::Value PodOf(const doc::Value& object, base::Arena& arena);

// Returns the object without the parts that a CREATE request cannot have: a status, ephemeral
// containers, and the metadata that the API server sets.
doc::Value AsNewObject(const doc::Value& object, base::Arena& arena);

// Returns the container with this name from one list of the Pod spec, or null.
doc::Value ContainerNamed(const doc::Value& object, std::string_view list, std::string_view name);

}  // namespace portcullis::gaps

#endif  // PORTCULLIS_GAPS_POD_SPECS_H_
