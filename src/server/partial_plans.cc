#include "server/partial_plans.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace portcullis::server {

std::shared_ptr<const controllers::PartialPlanner> PlannerFor(
    const Routing& routing, world::Builder& builder,
    std::shared_ptr<const engine::Snapshot> snapshot,
    std::vector<webhooks::PolicyNeed> recordings) {
  if (routing.target() == nullptr) return nullptr;
  const auto document_of = [&builder](const policy::PolicyInfo& policy) -> const doc::Value* {
    const world::PolicySource* source = builder.policies().Find(policy.span);
    return source == nullptr ? nullptr : &source->document.root;
  };
  input::Diagnostics told_by_routing;
  std::vector<webhooks::PolicyNeed> needs =
      webhooks::NeedsOf(*snapshot, document_of, builder.policies().Attached(), told_by_routing,
                        /*notes_idle=*/false);
  for (webhooks::PolicyNeed& need : needs) {
    const auto native = routing.native().find(need.policy->span.file);
    need.alone = native != routing.native().end() && native->second.problem.empty();
  }
  std::ranges::move(recordings, std::back_inserter(needs));
  controllers::PartialPlanner::FullPlan full_plan;
  for (const auto& [revision, hook] : routing.hooks()) {
    for (const policy::PolicyInfo* policy : hook.policies)
      full_plan[revision].insert(controllers::PartialPlanner::NameOf(*policy));
  }
  return std::make_shared<controllers::PartialPlanner>(std::move(snapshot), *routing.target(),
                                                       std::move(needs), std::move(full_plan));
}

}  // namespace portcullis::server
