#ifndef PORTCULLIS_CONVERT_EXEMPTIONS_H_
#define PORTCULLIS_CONVERT_EXEMPTIONS_H_

// Adds the installation's exemptions, such as excluded namespaces, to a native policy. A webhook
// never evaluates exempt requests, but the API server passes all requests to a native policy. The
// function is pure.

#include <span>
#include <string>
#include <vector>

#include "convert/convert.h"
#include "convert/rules/selection.h"

namespace portcullis::convert {

// The fields that give one native policy the exemptions that concern it. The values live in the
// arena.
struct KeptExemptions {
  doc::Value match_resources;  // The binding's `matchResources`, or an empty map if it needs none.
  std::vector<doc::Value> conditions;  // match conditions to add to the policy
  bool is_complete = true;
};

// Returns the exemptions for a policy that matches `resources`. `ns` is the namespace of a
// namespaced Policy, and otherwise empty.
KeptExemptions KeepExemptions(const Exemptions& exemptions, std::span<const Resource> resources,
                              const std::string& ns, base::Arena& arena);

}  // namespace portcullis::convert

#endif  // PORTCULLIS_CONVERT_EXEMPTIONS_H_
