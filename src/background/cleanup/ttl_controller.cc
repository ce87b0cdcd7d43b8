#include "background/cleanup/ttl_controller.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "background/cleanup/deletion.h"
#include "background/cluster/objects.h"
#include "background/cluster/permissions.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::background {

TtlController::TtlController(Environment& env)
    : env_(env),
      survey_(env.loop(), [this] { Survey(); }),
      jobs_(env),
      queue_(
          env.loop(), 2, [this] { return !env_.paused; },
          std::bind_front(&TtlController::Reconcile, this)) {
  Survey();
}

void TtlController::Survey() {
  jobs_.Run([](Environment& env) { return DeletableResources(env.client); },
            [this](const base::Result<std::vector<ResourcePtr>>& found) {
              env_.complaints.Tell("find the resources for TTL labels",
                                   found.ok() ? "" : found.error().message);
              survey_.StartWithin(found.ok() ? 60'000 : 2000);
              if (!found.ok()) return;
              std::erase_if(watched_, [&](const auto& item) {
                return std::ranges::none_of(
                    *found, [&](const ResourcePtr& one) { return *one == *item.second.resource; });
              });
              for (const ResourcePtr& resource : *found) Watch(resource);
            });
}

void TtlController::Watch(const ResourcePtr& resource) {
  using Expiry = std::optional<std::int64_t>;
  Watched& watched = watched_[resource->name()];
  if (watched.expiries) return;
  watched.resource = resource;
  watched.expiries.emplace(
      env_.client.api(), env_.complaints,
      kube::WatchTarget{.path = resource->Path(),
                        .label_selector = std::string(policy::kyverno::kTtlLabel),
                        .metadata_only = true,
                        .limit = env_.watch_limit},
      [this](const doc::Value& object, const Expiry*) {
        return ExpiryOf(object, env_.client.NowSeconds());
      },
      [] {});
  watched.expiries->Observe(
      [this, resource](const auto& key, const Expiry* before, const Expiry* after) {
        const std::string queued = ObjectRef{resource, key.first, key.second}.Key();
        if (after == nullptr || !*after) {
          queue_.Remove(queued);
        } else if (before == nullptr || *before != *after || **after <= env_.client.NowSeconds()) {
          Schedule(queued, **after);
        }
      });
}

// Queues the object for its expiry time. It waits at most ten minutes at once, because the API
// server's clock can jump.
void TtlController::Schedule(const std::string& key, std::int64_t expiry) {
  queue_.Hurry(key, static_cast<std::uint64_t>(
                        std::clamp<std::int64_t>(expiry - env_.client.NowSeconds(), 0, 600)) *
                        1000);
}

void TtlController::Reconcile(const std::string& key, const controllers::WorkQueue::Done& done) {
  const std::size_t ns = key.find('/') + 1;
  const std::size_t name = key.find('/', ns) + 1;
  const auto watched = watched_.find(key.substr(0, ns - 1));
  if (watched == watched_.end()) return done({});
  const ObjectRef ref{watched->second.resource, key.substr(ns, name - ns - 1), key.substr(name)};
  const auto& entries = watched->second.expiries->entries();
  const auto entry = entries.find({ref.ns, ref.name});
  if (entry == entries.end() || !entry->second.stored) return done({});
  if (*entry->second.stored > env_.client.NowSeconds()) {
    done({});
    return Schedule(key, *entry->second.stored);
  }
  jobs_.Run(
      [ref, view = env_.view,
       writer = jobs_.LeaderWriter(Controller::kTtl)](Environment& env) -> base::Result<void> {
        base::Arena arena;
        PC_ASSIGN(const doc::Value object, env.client.ListOne(ref, arena));
        return Deleter(writer, *view, env.tuning.cleanup_account).Expire(ref.resource, object);
      },
      [this, ref, done](const base::Result<void>& expired) {
        if (expired.ok()) return done({});
        env_.Fail(Controller::kTtl, ref.Describe(), expired.error());
        done({true, IsTransient(expired.error()) ? 0U : 60'000U});
      });
}

}  // namespace portcullis::background
