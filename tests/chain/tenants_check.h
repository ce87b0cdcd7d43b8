#ifndef PORTCULLIS_TESTS_CHAIN_TENANTS_CHECK_H_
#define PORTCULLIS_TESTS_CHAIN_TENANTS_CHECK_H_

// The rule of README.md that a tenant's policies change nothing for cluster-wide ones. Each
// function compares a cluster with tenants and one without, and returns what is wrong or an empty
// text. One thread.

#include <set>
#include <string>

#include "simulated_cluster.h"

namespace portcullis::chain {

// Every webhook of the cluster without tenants is also in the other one. It may leave the
// namespaces in `mutating` to webhooks of their own.
std::string CheckSameWebhooks(const SimulatedCluster& with, const SimulatedCluster& without,
                              const std::set<std::string>& mutating);

// No cluster-wide policy has less time for the request, also in the tenant's own namespace.
std::string CheckSameTimeouts(SimulatedCluster& with, SimulatedCluster& without,
                              const match::AdmissionRequest& request, base::Arena& arena);

}  // namespace portcullis::chain

#endif  // PORTCULLIS_TESTS_CHAIN_TENANTS_CHECK_H_
