#ifndef PORTCULLIS_REPORT_CREATED_KIND_H_
#define PORTCULLIS_REPORT_CREATED_KIND_H_

// Marks the results of a workload that are about the Pod or the Job that its controller would
// create (docs/workloads.md). Pure.

#include <string_view>

#include "policy/common/verdict.h"

namespace portcullis::report {

inline constexpr std::string_view kCreatedKindProperty = "portcullis/created-kind";

// "Pod" or "Job"; empty for a result about the manifest itself.
inline std::string_view CreatedKindOf(const policy::ResultRow& row) {
  for (const auto& [name, text] : row.properties) {
    if (name == kCreatedKindProperty) return text;
  }
  return {};
}

}  // namespace portcullis::report

#endif  // PORTCULLIS_REPORT_CREATED_KIND_H_
