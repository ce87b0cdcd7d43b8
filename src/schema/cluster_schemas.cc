#include "schema/cluster_schemas.h"

#include <atomic>
#include <cstddef>
#include <mutex>
#include <utility>

namespace portcullis::schema {
namespace {

struct TargetCluster {
  std::mutex mutex;
  std::shared_ptr<const ClusterSchemaSource> source;
  std::atomic<bool> is_newer = false;
};

TargetCluster& TheTargetCluster() {
  static TargetCluster cluster;
  return cluster;
}

// Returns true for a schema that accepts anything. Kinds that are discovered in a cluster are added
// to the table of kinds with such a placeholder.
bool IsPlaceholder(const Schema& root) {
  constexpr std::size_t kFieldsOfEveryObject = 3;  // apiVersion, kind and metadata
  return root.has(Schema::kPreserveUnknown) && root.fields().size() <= kFieldsOfEveryObject;
}

}  // namespace

void SetClusterSchemas(ClusterSchemaSource source) {
  auto shared = source ? std::make_shared<const ClusterSchemaSource>(std::move(source)) : nullptr;
  const std::lock_guard lock(TheTargetCluster().mutex);
  TheTargetCluster().source.swap(shared);
}

ClusterSchema FindClusterSchema(const Schema* known, GroupVersion version, std::string_view kind) {
  const bool is_complete =
      known != nullptr &&
      (known->origin == Origin::kBuiltin ? !IsTargetNewer() : !IsPlaceholder(*known));
  if (is_complete) return {};
  std::unique_lock lock(TheTargetCluster().mutex);
  const std::shared_ptr<const ClusterSchemaSource> source = TheTargetCluster().source;
  lock.unlock();
  return source == nullptr ? ClusterSchema() : (*source)(version, kind);
}

bool IsTargetNewer() { return TheTargetCluster().is_newer; }

void SetTargetNewer(bool is_newer) { TheTargetCluster().is_newer = is_newer; }

}  // namespace portcullis::schema
