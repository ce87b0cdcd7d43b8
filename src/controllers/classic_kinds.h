#ifndef PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_
#define PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_

// Maps the kinds that classic policies name to API resources. The functions have no side effects.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/kyverno/status/status.h"
#include "schema/schema.h"

namespace portcullis::controllers {

using KindResource = policy::kyverno::ReportedResource;

// Returns the `match` or `exclude` block itself, followed by the items of its `any` and `all`
// lists.
std::vector<doc::Value> FiltersOf(const doc::Value& block);

// Returns the resource for `kind` (such as `Pod/exec` or `apps/v1/Deployment`) in each API group
// that has the kind. The result is empty if the kind is unknown or has a wildcard.
std::vector<KindResource> ResourcesOfKind(std::string_view kind, const schema::TypeTable& types);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_
