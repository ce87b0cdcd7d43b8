#ifndef PORTCULLIS_REPORT_CREATED_KIND_H_
#define PORTCULLIS_REPORT_CREATED_KIND_H_

// Defines the property that marks a workload's results about the Pod or Job that its controller
// would create (docs/workloads.md).

#include <string_view>

#include "policy/common/verdict.h"

namespace portcullis::report {

inline constexpr std::string_view kCreatedKindProperty = "portcullis/created-kind";

// Returns "Pod" or "Job" for a result about an object that a workload would create. Returns an
// empty string for a result about the manifest itself.
inline std::string_view CreatedKindOf(const policy::ResultRow& row) {
  for (const auto& [name, text] : row.properties) {
    if (name == kCreatedKindProperty) return text;
  }
  return {};
}

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_CREATED_KIND_H_
