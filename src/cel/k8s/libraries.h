#ifndef PORTCULLIS_CEL_K8S_LIBRARIES_H_
#define PORTCULLIS_CEL_K8S_LIBRARIES_H_

// The function libraries of Kubernetes (docs/spec/cel.md 16), and the value of the variable
// `authorizer`.
//
//   env.AddLibrary(KubernetesQuantityLibrary());
//
// Each is a constant table that lives forever. The templates at the end are for the files of this
// folder: they make and read the values of types such as quantity and url.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "cel/check/env.h"
#include "cel/eval/program.h"
#include "cel/eval/value_ops.h"
#include "cel/lib/call_support.h"
#include "doc/value.h"
#include "doc/wrong_tag.h"

namespace portcullis::cel {

// version 0: isSorted, sum, min, max, indexOf, lastIndexOf; 1 adds includes (1.37).
const Library& KubernetesListsLibrary(int version);
const Library& KubernetesRegexLibrary();
const Library& KubernetesUrlsLibrary();
const Library& KubernetesIpLibrary();
const Library& KubernetesCidrLibrary();
const Library& KubernetesQuantityLibrary();
const Library& KubernetesSemverLibrary();
const Library& KubernetesFormatLibrary();
const Library& KubernetesAuthzLibrary();
const Library& KubernetesAuthzSelectorsLibrary();
const Library& KubernetesJsonPatchLibrary();  // jsonpatch.escapeKey

// The variable `authorizer`: asks EvalHost::authorizer() about EvalHost::user().
doc::Value MakeAuthorizer(base::Arena& arena);

// The variable `authorizer.requestResource`. The texts are copied into `arena`.
doc::Value MakeRequestResource(base::Arena& arena, std::string_view group,
                               std::string_view resource, std::string_view subresource,
                               std::string_view ns, std::string_view name);

}  // namespace portcullis::cel

namespace portcullis::cel::k8s {

// The description of a kind of host object whose CEL type is `type`.
constexpr CelHostType MakeHostType(const Type& type,
                                   doc::Value (*equal)(CallContext&, const doc::Value&,
                                                       const doc::Value&) = nullptr,
                                   std::string (*text)(const doc::Value&) = nullptr,
                                   std::uint64_t (*size)(const doc::Value&) = nullptr) {
  CelHostType host;
  host.name = type.name;
  host.equal = equal;
  host.text = text;
  host.size = size;
  host.type_value = &type;
  return host;
}

// A host object in the arena; Rep derives from doc::HostRep and is trivially destructible.
template <typename Rep, typename... Fields>
doc::Value NewHost(base::Arena& arena, const CelHostType& type, Fields&&... fields) {
  return doc::Value::Host(arena.New<Rep>(doc::HostRep{&type}, std::forward<Fields>(fields)...));
}

// Requires that `value` is a host object of the kind that Rep belongs to.
template <typename Rep>
const Rep& RepOf(const doc::Value& value) {
  static_assert(sizeof(Rep) <= doc::kEmptyPayloadBytes);
  return *static_cast<const Rep*>(value.host());
}

// ceil(0.1 * size of the first operand).
inline std::uint64_t TenthOfFirst(Args args, const doc::Value&) noexcept {
  return CostTenth(CostSize(args[0]));
}
// ceil(0.2 * size of the first operand).
inline std::uint64_t FifthOfFirst(Args args, const doc::Value&) noexcept {
  return (CostSize(args[0]) * 2 + 9) / 10;
}

}  // namespace portcullis::cel::k8s

#endif  // PORTCULLIS_CEL_K8S_LIBRARIES_H_
