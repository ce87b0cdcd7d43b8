#ifndef PORTCULLIS_POLICY_KYVERNO_CRDS_OUTDATED_H_
#define PORTCULLIS_POLICY_KYVERNO_CRDS_OUTDATED_H_

// Compares an installed CRD of a policy kind with our own (docs/deploy.md, "CRDs"). The API server
// prunes and validates a policy before any webhook sees it, so only the CRD shows which fields are
// lost. The function is pure and thread-safe.

#include <string>
#include <string_view>

#include "doc/value.h"

namespace portcullis::policy::kyverno {

inline constexpr std::string_view kUpdateCrdsAdvice =
    "once Kyverno is uninstalled, update the CRDs with: portcullis crds | kubectl apply "
    "--server-side --force-conflicts -f -";

// Returns what the installed CRD drops or refuses, such as "it drops spec.validations". Returns an
// empty string if it stores every field that Portcullis knows, or is not for a Kyverno kind.
std::string WhyCrdIsOutdated(const doc::Value& installed);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CRDS_OUTDATED_H_
