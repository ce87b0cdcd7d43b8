#ifndef PORTCULLIS_TESTS_CHAIN_HOUSEKEEPING_CHECK_H_
#define PORTCULLIS_TESTS_CHAIN_HOUSEKEEPING_CHECK_H_

// The rule of README.md about the requests of kubelets, the scheduler and controllers. One thread.

#include <string>

#include "simulated_cluster.h"

namespace portcullis::chain {

struct HousekeepingTotals {
  long requests = 0;
  long spared = 0;   // admitted, although `apply` denies them
  long passed = 0;   // admitted in an outage that blocks the same request of a user
  long denied = 0;   // not exempt, and denied
  long blocked = 0;  // not exempt, and blocked by an outage
};

// Sends a request of housekeeping.py, which says what must happen while a replica is `up` and while
// all are `down`. `offline` has the cluster's policies. Returns what is wrong, or an empty text.
std::string CheckHousekeeping(SimulatedCluster& cluster, const engine::Snapshot& offline,
                              const doc::Value& written, HousekeepingTotals& totals);

}  // namespace portcullis::chain

#endif  // PORTCULLIS_TESTS_CHAIN_HOUSEKEEPING_CHECK_H_
