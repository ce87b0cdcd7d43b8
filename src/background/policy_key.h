#ifndef PORTCULLIS_BACKGROUND_POLICY_KEY_H_
#define PORTCULLIS_BACKGROUND_POLICY_KEY_H_

// Identifies a policy by its kind, namespace and name, also after the policy is gone.

#include <compare>
#include <string>
#include <string_view>

#include "background/catalog.h"

namespace portcullis::background {

struct PolicyKey {
  std::string kind;
  std::string ns;
  std::string name;

  static PolicyKey Of(const PolicyEntry& policy);
  // Sets `rule`, if it is given, to the name of the rule.
  static PolicyKey OfRule(std::string_view id, std::string* rule = nullptr);
  std::string Describe() const { return kind + " " + ns + (ns.empty() ? "" : "/") + name; }
  auto operator<=>(const PolicyKey&) const = default;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_POLICY_KEY_H_
