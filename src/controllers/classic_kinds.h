#ifndef PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_
#define PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_

// From the kinds that classic policies name to API resources. Pure functions.

#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "policy/kyverno/status/status.h"
#include "schema/schema.h"

namespace portcullis::controllers {

using KindResource = policy::kyverno::ReportedResource;

// A match or exclude block itself, followed by the items of its `any` and `all`.
std::vector<doc::Value> FiltersOf(const doc::Value& block);

// One resource for each API group that has the kind: `Pod/exec`, `apps/v1/Deployment`. Empty if the
// kind is unknown or has a wildcard.
std::vector<KindResource> ResourcesOfKind(std::string_view kind, const schema::TypeTable& types);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_CLASSIC_KINDS_H_
