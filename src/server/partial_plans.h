#ifndef PORTCULLIS_SERVER_PARTIAL_PLANS_H_
#define PORTCULLIS_SERVER_PARTIAL_PLANS_H_

// Gives the registration what it needs to plan webhooks for a part of the loaded policies.

#include <memory>
#include <vector>

#include "controllers/registration/partial_planner.h"
#include "server/routing.h"

namespace portcullis::server {

// The other arguments are those with which `routing` was made. Null if it has no webhooks.
std::shared_ptr<const controllers::PartialPlanner> PlannerFor(
    const Routing& routing, world::Builder& builder,
    std::shared_ptr<const engine::Snapshot> snapshot, std::vector<webhooks::PolicyNeed> recordings);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_PARTIAL_PLANS_H_
