#ifndef PORTCULLIS_SERVER_CLUSTER_H_
#define PORTCULLIS_SERVER_CLUSTER_H_

// The policies of a cluster and what they are evaluated with, one informer for each kind: policies
// and exceptions, CRDs, Namespaces, RBAC, and what the policies read (lookup/look_ups.h).
//
// Only the first load waits for lists. After it, a kind that cannot be read holds up no other, and
// what is known stays. Thread of the loop, except where it says otherwise.

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "controllers/status/status_controller.h"
#include "server/cluster_source.h"
#include "server/discovery.h"
#include "server/own_account.h"
#include "server/published_schemas.h"
#include "server/rbac_watch.h"
#include "server/server_version.h"
#include "server/stored_objects.h"

namespace portcullis::server {

// The leader keeps the content of Kyverno's ConfigMap in this annotation of the Lease, for replicas
// that start when it is gone. The value is NAMESPACE/NAME, a colon, and JSON in gzip in base64.
inline constexpr std::string_view kConfigCopyAnnotation = "portcullis/kyverno-config";

struct ClusterOptions {
  bool native = false;          // also native policies, which the API server evaluates itself
  bool kyverno_config = false;  // also Kyverno's ConfigMap
  std::function<void()> changed;
  std::function<void(const std::string& path)> policy_changed;        // also for its status alone
  std::size_t cache_bytes = std::numeric_limits<std::size_t>::max();  // Budgets::cache
  std::string kyverno_config_namespace = "kyverno";
  std::string kyverno_config_name = "kyverno";
  // Told whether that ConfigMap is missing: it was there, or has another name than the default.
  std::function<void(bool)> config_missing = {};
  std::string lease_path = {};  // of the Lease with kConfigCopyAnnotation; empty: there is none
};

class ClusterWatch final : public ClusterSource {
 public:
  // All references are borrowed; `troubles` always knows what cannot be read.
  ClusterWatch(kube::ApiClient& client, telemetry::Log& log, telemetry::Troubles& troubles,
               ClusterOptions options);

  // Any thread.
  std::optional<ClusterPolicies> Policies() override;
  lookup::Cache Objects(const lookup::WantedObjects& wanted) override;
  // The thread that loads policies.
  schema::ClusterSchemaSource Schemas(const std::set<std::string>& merged) override {
    return schemas_.Follow(merged);
  }
  // Any thread. Policies of the returned epoch include every write that preceded this call, however
  // far the watches lag. Calls are combined, so that policies are listed at most twice a second.
  std::uint64_t CatchUp();

  controllers::StoredPolicy Find(const std::string& path) const;
  // The value for kConfigCopyAnnotation; empty if this replica has not seen the ConfigMap.
  const std::string& config_copy() const { return config_copy_; }

 private:
  struct DocumentKind {
    lookup::ClusterResource resource;
    std::uint64_t added = 0;
    std::uint64_t missing_since = 0;  // from discovery
    std::set<std::string> changed;    // the paths that `policy_changed` has yet to get
    std::unique_ptr<DocumentInformer> informer;
  };

  void OnDiscovered();
  std::string ConfigName() const;
  void OnConfig();
  void ReadConfigCopy();
  void OnWakeup();
  void WatchData();
  void OnData(const std::string& key, const lookup::ClusterResource& resource);
  void OnKind(const std::string& key, std::shared_ptr<const lookup::CachedKind> kind);
  void BeginEpoch();
  bool AwaitsKinds();
  bool IsComplete() const;
  void AddServedKinds(ClusterPolicies& out);
  void Publish();
  std::uint64_t Now() const { return uv_now(client_.loop()); }

  kube::ApiClient& client_;
  telemetry::Log& log_;
  const ClusterOptions options_;
  const std::shared_ptr<base::ByteBudget> cache_budget_;
  telemetry::Complaints complaints_;
  Discovery discovery_;
  PublishedSchemas schemas_{client_, log_, cache_budget_};
  ServerVersion version_{client_, log_, [this] { Publish(); }};
  OwnAccount account_{client_, [this] { Publish(); }};
  net::Wakeup wakeup_;
  net::Timer next_epoch_;
  std::uint64_t epoch_began_ = 0;
  std::uint64_t awaiting_since_ = 0;
  std::map<std::string, DocumentKind> documents_;  // by QualifiedName
  std::map<std::string, std::unique_ptr<DataInformer>> data_;
  const std::shared_ptr<lookup::RbacIndex> rbac_index_ = std::make_shared<lookup::RbacIndex>();
  std::map<std::string, RbacWatch> rbac_;  // by the keys of always_
  std::set<std::string>
      too_large_;  // keys of data_ that outgrew the budget and lose their informer
  std::optional<kube::Informer<std::string>> config_;
  std::optional<std::string> last_config_;  // it outlives the ConfigMap
  std::string config_copy_;
  enum class CopyRead : std::uint8_t { kNotStarted, kUnderWay, kDone };
  CopyRead copy_read_ = CopyRead::kNotStarted;
  net::Timer copy_retry_{client_.loop(), [this] { ReadConfigCopy(); }};
  bool lacks_config_ = false;
  std::vector<lookup::AllowedLookUp> role_look_ups_;

  std::mutex mutex_;  // for all below; the loop's thread reads what it alone writes without it
  std::optional<ClusterPolicies> policies_;
  std::map<std::string, std::shared_ptr<const lookup::CachedKind>> cached_;
  std::map<std::string, lookup::ClusterResource> always_;  // Namespaces and RBAC
  std::map<std::string, lookup::ClusterResource> read_;    // for the current policies
  std::uint64_t epoch_ = 0;
  bool wants_epoch_ = false;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_CLUSTER_H_
