#ifndef PORTCULLIS_WEBHOOKS_RISKS_H_
#define PORTCULLIS_WEBHOOKS_RISKS_H_

// What webhook configurations may do to a cluster, found without one: people and controllers that
// are locked out while a webhook is down, requests that wait too long, hooks that are never asked,
// changes that depend on the order of names, certificates that nobody will trust.
//
// Lock-outs are found by asking: requests on which a cluster depends, such as the heartbeat of a
// node, are matched against each hook as the API server matches them (dispatch.h). Pure functions.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "schema/schema.h"
#include "webhooks/hook.h"

namespace portcullis::webhooks {

struct Risk {
  // What a program that manages the caBundle would do about the risk.
  enum class Bundle : std::uint8_t {
    kNothing,
    kWrite,  // the bundle has no certificate yet
    kRenew,  // it is about to expire, or differs from that of another hook
  };

  std::size_t hook = 0;   // its number in the list
  bool is_error = false;  // somebody is locked out, or the hook cannot work
  std::string path;       // in the document of its configuration
  std::string text;
  std::string fix;
  Bundle bundle = Bundle::kNothing;
};

// `now` is in seconds since 1970. Risks come in the order of the hooks. For `daemon_sets`, see
// FindLockouts.
std::vector<Risk> FindRisks(std::span<const Hook> hooks, const schema::TypeTable& types,
                            std::int64_t now, std::span<const doc::Value> daemon_sets = {});

// Whether some request may match both rules.
bool Overlap(const match::Rule& a, const match::Rule& b);
// Whether every request that matches `rule` matches `by`, too.
bool IsCovered(const match::Rule& rule, const match::Rule& by);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_RISKS_H_
