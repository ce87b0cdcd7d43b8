#ifndef PORTCULLIS_BACKGROUND_GENERATED_KINDS_H_
#define PORTCULLIS_BACKGROUND_GENERATED_KINDS_H_

// The kinds that a generate rule can generate. The webhook protects the rule's labels on these
// kinds, so the controllers believe the labels only there. Pure functions.

#include <compare>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "schema/schema.h"

namespace portcullis::background {

// A kind that a rule can generate. A field is "*" if the rule computes it at run time.
struct GeneratedKind {
  std::string group;
  std::string kind;      // empty if the rule names only the resource, as a CEL lookup does
  std::string resource;  // empty if the rule names only the kind

  bool Matches(std::string_view of_group, std::string_view of_kind) const {
    return (group == "*" || group == of_group) && (kind == "*" || kind == of_kind);
  }
  auto operator<=>(const GeneratedKind&) const = default;
};

// Returns the generated kinds as the policy names them. `classic_rule` is null for a
// GeneratingPolicy.
std::vector<GeneratedKind> ReadGeneratedKinds(const doc::Value& policy,
                                              const doc::Value& classic_rule);

// Returns the `named` kinds with both kind and resource filled in. For a kind that is not installed
// yet, the resource is a guess. A resource that is not installed is left out.
std::vector<GeneratedKind> ResolveGeneratedKinds(const std::vector<GeneratedKind>& named,
                                                 const schema::TypeTable& types);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_GENERATED_KINDS_H_
