#ifndef PORTCULLIS_MIGRATE_POLICY_USES_H_
#define PORTCULLIS_MIGRATE_POLICY_USES_H_

// What a policy uses outside the cluster's API, as far as its text tells. Pure functions.

#include <set>
#include <string>
#include <vector>

#include "migrate/reading.h"

namespace portcullis::migrate {

struct PolicyUses {
  bool images = false;            // it verifies images, or reads them from a registry
  bool http = false;              // it calls services
  bool has_unknown_host = false;  // of such a call
  std::set<std::string> hosts;    // HOST or HOST:PORT
  std::set<std::string> secrets;  // pull secrets and keys, as NAME or NAMESPACE/NAME
};

// `policy` may be a GlobalContextEntry too.
PolicyUses UsesOf(const Value& policy);

// The rules of a classic policy; of any other document, its spec.
std::vector<Value> RulesOf(const Value& policy);

// Whether some string in the value has this text.
bool Mentions(const Value& value, std::string_view text);

}  // namespace portcullis::migrate

#endif  // PORTCULLIS_MIGRATE_POLICY_USES_H_
