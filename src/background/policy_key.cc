#include "background/policy_key.h"

#include <algorithm>

namespace portcullis::background {

PolicyKey PolicyKey::Of(const PolicyEntry& policy) {
  return {policy.info->kind, policy.info->ns, policy.info->name};
}

PolicyKey PolicyKey::OfRule(std::string_view id, std::string* rule) {
  const auto take = [&id] {
    std::string part(id.substr(0, id.find('/')));
    id.remove_prefix(std::min(part.size() + 1, id.size()));
    return part;
  };
  PolicyKey out{take(), take(), take()};
  if (rule != nullptr) *rule = id;
  return out;
}

}  // namespace portcullis::background
