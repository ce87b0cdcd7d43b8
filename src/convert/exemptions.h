#ifndef PORTCULLIS_CONVERT_EXEMPTIONS_H_
#define PORTCULLIS_CONVERT_EXEMPTIONS_H_

// A webhook never sees the requests that its installation exempts. The API server shows a native
// policy all of them, so that must carry the exemptions itself. Pure.

#include <span>
#include <string>
#include <vector>

#include "convert/convert.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// What a native policy needs for the exemptions that concern it. Values live in the arena.
struct KeptExemptions {
  doc::Value match_resources;          // of the binding; an empty map if there are none
  std::vector<doc::Value> conditions;  // of the policy
  bool is_complete = true;
};

// `resources` are those that the policy matches, and `ns` is that of a Policy.
KeptExemptions KeepExemptions(const Exemptions& exemptions, std::span<const Resource> resources,
                              const std::string& ns, base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_EXEMPTIONS_H_
