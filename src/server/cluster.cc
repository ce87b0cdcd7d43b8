#include "server/cluster.h"

#include <algorithm>
#include <utility>

#include "doc/path.h"
#include "go/encoding.h"
#include "json/json.h"
#include "lookup/role_look_ups.h"
#include "policy/kyverno/crds/outdated.h"
#include "world/api_path.h"

namespace portcullis::server {
namespace {

// An API server that has just started does not know all of its kinds for a moment.
constexpr std::uint64_t kGoneAfter = 60'000;
// How long a kind that has never been readable holds up a start or a catch-up.
constexpr std::uint64_t kKindPatience = 30'000;
constexpr std::uint64_t kEpochInterval = 500;
constexpr const char* kCrds = "customresourcedefinitions.apiextensions.k8s.io";

std::string DataKey(const lookup::ClusterResource& resource) {
  return resource.path + (resource.is_probe ? " probe" : "");
}

// The account is not meant to read it, or there is no such resource.
bool IsUnavailable(const kube::Reflector& informer) {
  return informer.problem_status() == 403 || informer.problem_status() == 404;
}

// Returns why the CRD is outdated, and logs each change of that.
std::string CheckInstalledCrd(const doc::Value& crd, const StoredDocument* previous,
                              telemetry::Log& log) {
  std::string why = policy::kyverno::WhyCrdIsOutdated(crd);
  if (previous == nullptr ? why.empty() : why == previous->why_outdated) return why;
  const std::string_view name = kube::MetadataField(crd, "name");
  if (why.empty()) {
    log.Write(telemetry::Level::kInfo, "a CRD is up to date again", {{"crd", name}});
  } else {
    log.Write(telemetry::Level::kWarning, "a CRD is outdated",
              {{"crd", name}, {"problem", why}, {"hint", policy::kyverno::kUpdateCrdsAdvice}});
  }
  return why;
}

}  // namespace

ClusterWatch::ClusterWatch(kube::ApiClient& client, telemetry::Log& log,
                           telemetry::Troubles& troubles, ClusterOptions options)
    : client_(client),
      log_(log),
      options_(std::move(options)),
      cache_budget_(std::make_shared<base::ByteBudget>(options_.cache_bytes)),
      complaints_(log, troubles, "a read from the API server failed",
                  "a read from the API server succeeded again"),
      discovery_(client, complaints_, options_.native, [this] { OnDiscovered(); }),
      wakeup_(client.loop(), [this] { OnWakeup(); }),
      next_epoch_(client.loop(), [this] { BeginEpoch(); }) {
  if (!options_.lease_path.empty()) account_.Ask();  // only a server with webhooks has a Lease
  if (!options_.kyverno_config) return;
  const auto data_of = [](const doc::Value& object, const std::string*) {
    const doc::Value* data = doc::Member(object, "data");
    return data == nullptr ? std::string() : json::ToString(*data);
  };
  config_.emplace(client, complaints_,
                  kube::WatchTarget{kube::CollectionPath("", "v1", "configmaps",
                                                         options_.kyverno_config_namespace),
                                    options_.kyverno_config_name},
                  data_of, [this] { OnConfig(); });
}

std::string ClusterWatch::ConfigName() const {
  return options_.kyverno_config_namespace + "/" + options_.kyverno_config_name;
}

// Without its filters, requests would be denied and changed that were exempt a moment ago.
void ClusterWatch::OnConfig() {
  constexpr std::size_t kLargestCopy = 128 << 10;  // half of what all annotations may have
  const std::string name = ConfigName();
  const bool exists = !config_->entries().empty();
  if (exists) {
    last_config_ = config_->entries().begin()->second.stored;
    const std::string packed = go::Base64Encode(go::GzipCompress(*last_config_));
    config_copy_ = name + ":" + (packed.size() <= kLargestCopy ? packed : "");
  }
  const bool is_missing = !exists && (config_->is_synced() || IsUnavailable(*config_));
  if (is_missing && !last_config_ && !options_.lease_path.empty() &&
      copy_read_ != CopyRead::kDone) {
    if (copy_read_ == CopyRead::kNotStarted) ReadConfigCopy();
    return;
  }
  if (std::exchange(lacks_config_, is_missing) != is_missing) {
    const bool is_needed = !config_copy_.empty() || name != "kyverno/kyverno";
    log_.Write(is_missing && is_needed ? telemetry::Level::kWarning : telemetry::Level::kInfo,
               exists         ? "Kyverno's ConfigMap exists now"
               : last_config_ ? "Kyverno's ConfigMap is gone; its last settings stay in force"
                              : "Kyverno's ConfigMap does not exist; none of its settings apply",
               {{"configMap", name}});
    if (options_.config_missing) options_.config_missing(is_missing && is_needed);
  }
  Publish();
}

void ClusterWatch::ReadConfigCopy() {
  copy_read_ = CopyRead::kUnderWay;
  client_.Send({.target = options_.lease_path}, [this](const kube::ApiAnswer& answer) {
    const bool is_final = answer.ok() || answer.is_absent() || answer.status == 403;
    complaints_.Tell(options_.lease_path, is_final ? "" : answer.problem);
    if (!is_final) return copy_retry_.Start(std::max<std::uint64_t>(1000, answer.retry_after));
    copy_read_ = CopyRead::kDone;
    const doc::Value* copy =
        doc::LookupKeys(answer.object, {"metadata", "annotations", kConfigCopyAnnotation});
    const std::string prefix = ConfigName() + ":";
    if (!last_config_ && copy != nullptr && copy->is_string() &&
        copy->as_string().starts_with(prefix)) {
      constexpr std::size_t kLargestConfig = 8 << 20;
      config_copy_ = copy->as_string();
      const std::string packed = go::Base64Decode(config_copy_.substr(prefix.size())).value_or("");
      if (auto text = go::GzipDecompress(packed, kLargestConfig); text.ok())
        last_config_ = std::move(*text);
    }
    OnConfig();
  });
}

std::optional<ClusterPolicies> ClusterWatch::Policies() {
  const std::lock_guard lock(mutex_);
  return policies_;
}

lookup::Cache ClusterWatch::Objects(const lookup::WantedObjects& wanted) {
  const std::lock_guard lock(mutex_);
  std::map<std::string, lookup::ClusterResource> read;
  const auto cached = [&](const std::string& key, const lookup::ClusterResource& resource) {
    auto& kind = cached_[key];
    if (kind == nullptr) kind = CachedKindOf(resource, nullptr);
    return kind;
  };
  const auto want = [&](const lookup::ClusterResource& resource) {
    return cached(DataKey(resource), read[DataKey(resource)] = resource);
  };
  lookup::Cache out;
  for (const auto& item : wanted.params) out.params.push_back(want(item.resource));
  for (const auto& item : wanted.look_ups) out.look_ups.push_back(want(item.resource));
  for (const auto& [key, resource] : always_) out.look_ups.push_back(cached(key, resource));
  if (read != std::exchange(read_, read)) wakeup_.Send();
  return out;
}

std::uint64_t ClusterWatch::CatchUp() {
  const std::lock_guard lock(mutex_);
  if (!std::exchange(wants_epoch_, true)) wakeup_.Send();
  return epoch_ + 1;
}

controllers::StoredPolicy ClusterWatch::Find(const std::string& path) const {
  world::ApiName name;
  if (!world::ReadApiPath(path, &name)) return {};
  const auto kind =
      documents_.find(std::string(name.resource.resource).append(".").append(name.resource.group));
  if (kind == documents_.end()) return {};
  const DocumentInformer::Entries& entries = kind->second.informer->entries();
  const auto entry = entries.find(DocumentInformer::Key(name.ns, name.name));
  if (entry == entries.end()) return {};
  return {entry->second.stored.object, entry->second.stored.status, entry->second.version};
}

void ClusterWatch::OnDiscovered() {
  version_.Ask(discovery_.epoch());
  for (const auto& [name, resource] : discovery_.resources()) {
    if (resource.is_data) {
      const std::lock_guard lock(mutex_);
      always_[name] = resource;
      continue;
    }
    DocumentKind& kind = documents_[name];
    kind.resource = resource;
    kind.missing_since = 0;
    if (kind.informer != nullptr) {
      if (kind.informer->target().path != resource.path) kind.informer->Move(resource.path);
      continue;
    }
    const auto store = [this, &kind](const doc::Value& object, const StoredDocument* previous) {
      StoredDocument stored = StoreDocument(kind.resource, object, previous);
      if (kind.resource.kind == "CustomResourceDefinition")
        stored.why_outdated = CheckInstalledCrd(object, previous, log_);
      if (stored.object != nullptr) kind.changed.insert(stored.object->path);
      return stored;
    };
    // The informer has the objects of a list only after its last page.
    const auto changed = [this, &kind] {
      for (const std::string& path : std::exchange(kind.changed, {})) options_.policy_changed(path);
      Publish();
    };
    kind.added = Now();
    // Small pages, because a CRD can take a megabyte.
    kind.informer = std::make_unique<DocumentInformer>(
        client_, complaints_, kube::WatchTarget{resource.path, {}, name == kCrds ? 10 : 100}, store,
        changed);
    kind.informer->Relist(epoch_);
  }
  std::erase_if(documents_, [this](const auto& item) {
    const DocumentKind& kind = item.second;
    if (discovery_.resources().contains(item.first)) return false;
    if (kind.informer->entries().empty()) return true;
    // After an outage, too, the kind gets its time to come back.
    if (kind.missing_since == 0) documents_[item.first].missing_since = Now();
    return Now() - kind.missing_since >= kGoneAfter;
  });
  WatchData();
  Publish();
}

void ClusterWatch::OnWakeup() {
  for (const std::string& key : too_large_) {
    if (std::exchange(data_.at(key), nullptr) == nullptr) continue;
    log_.Write(telemetry::Level::kWarning,
               "a resource is too large to cache and is read from the API server for each request",
               {{"resource", key}, {"hint", "raise the memory limit"}});
  }
  WatchData();
  const std::lock_guard lock(mutex_);
  if (wants_epoch_)
    next_epoch_.StartWithin(kEpochInterval - std::min(kEpochInterval, Now() - epoch_began_));
}

void ClusterWatch::WatchData() {
  const std::lock_guard lock(mutex_);
  const auto is_unwanted = [this](const auto& item) {
    return !always_.contains(item.first) && !read_.contains(item.first);
  };
  std::erase_if(data_, is_unwanted);
  std::erase_if(cached_, is_unwanted);
  std::erase_if(too_large_, [this](const std::string& key) { return !data_.contains(key); });
  for (const auto* wanted : {&always_, &read_}) {
    for (const auto& item : *wanted) {
      const std::string& key = item.first;
      const lookup::ClusterResource& resource = item.second;
      if (data_.contains(key)) continue;
      if (wanted == &always_ && resource.kind != "Namespace") {
        rbac_.try_emplace(key, client_, complaints_, resource, rbac_index_,
                          std::bind_front(&ClusterWatch::OnKind, this, key));
        continue;
      }
      const auto budget = wanted == &read_ ? cache_budget_ : nullptr;
      using Stored = std::shared_ptr<const lookup::CachedObject>;
      const auto store = [this, key, resource, budget](const doc::Value& object,
                                                       const Stored* previous) {
        if (too_large_.contains(key)) return Stored();
        Stored stored = StoreData(resource, /*whole=*/true, budget, object, previous);
        if (stored == nullptr) {
          too_large_.insert(key);
          OnData(key, resource);
          wakeup_.Send();  // an informer cannot be destroyed from its own callback
        }
        return stored;
      };
      kube::WatchTarget target{resource.path,
                               resource.is_probe ? "portcullis-permission-check" : ""};
      if (budget != nullptr) target.page_size = 50;  // an object can take a megabyte
      data_[key] = std::make_unique<DataInformer>(client_, complaints_, std::move(target), store,
                                                  [this, key, resource] { OnData(key, resource); });
    }
  }
}

void ClusterWatch::OnData(const std::string& key, const lookup::ClusterResource& resource) {
  const bool is_too_large = too_large_.contains(key);
  const auto made = CachedKindOf(resource, is_too_large ? nullptr : data_[key].get());
  made->is_too_large = is_too_large;
  OnKind(key, made);
}

void ClusterWatch::OnKind(const std::string& key, std::shared_ptr<const lookup::CachedKind> kind) {
  bool has_new_look_ups = false;
  if (options_.kyverno_config && always_.contains(key) && kind->kind == "ClusterRole") {
    std::vector<lookup::AllowedLookUp> named = lookup::LookUpsOfRoles(*kind);
    has_new_look_ups = named != role_look_ups_;
    role_look_ups_ = std::move(named);
  }
  {
    const std::lock_guard lock(mutex_);
    cached_[key].swap(kind);
  }
  policies_ && !has_new_look_ups ? options_.changed() : Publish();
}

void ClusterWatch::BeginEpoch() {
  {
    const std::lock_guard lock(mutex_);
    wants_epoch_ = false;
    ++epoch_;
  }
  epoch_began_ = Now();
  discovery_.Refresh(epoch_);
  for (auto& [name, kind] : documents_) {
    if (kind.resource.required) kind.informer->Relist(epoch_);
  }
}

// Whether CRDs and discovery disagree about the policy kinds.
bool ClusterWatch::AwaitsKinds() {
  const auto crds = documents_.find(kCrds);
  const auto is_new = [this](const auto& crd) {
    return crd.second.stored.defines_policies && !discovery_.resources().contains(crd.first.second);
  };
  const auto is_removed = [](const auto& kind) {
    return kind.second.informer->problem_status() == 404;
  };
  const bool has_new =
      crds != documents_.end() && std::ranges::any_of(crds->second.informer->entries(), is_new);
  if (!has_new && std::ranges::none_of(documents_, is_removed)) {
    awaiting_since_ = 0;
    return false;
  }
  if (awaiting_since_ == 0) awaiting_since_ = Now();
  if (Now() - awaiting_since_ >= kKindPatience) return false;
  discovery_.Hurry();
  return true;
}

// Without RBAC objects, CRDs or the ConfigMap the server can work; without policies it cannot.
bool ClusterWatch::IsComplete() const {
  const auto is_settled = [](const kube::Reflector& informer, bool required) {
    return informer.is_synced() || (!required && IsUnavailable(informer));
  };
  return !always_.empty() && (!config_ || last_config_ || lacks_config_) &&
         std::ranges::all_of(documents_,
                             [&](const auto& kind) {
                               return is_settled(*kind.second.informer,
                                                 kind.second.resource.required);
                             }) &&
         std::ranges::all_of(always_, [&](const auto& kind) {
           const auto& [key, resource] = kind;
           return rbac_.contains(key) ? is_settled(rbac_.at(key).reflector(), resource.required)
                                      : is_settled(*data_.at(key), resource.required);
         });
}

// A CRD says more about its kind than discovery does, and says it sooner.
void ClusterWatch::AddServedKinds(ClusterPolicies& out) {
  std::set<std::string> groups;
  for (const auto& [name, definition] : discovery_.served()) {
    if (Find(definition->path).object != nullptr) continue;
    out.objects.push_back(definition);
    groups.insert(name.substr(name.find('.') + 1));
  }
  schemas_.SetUnknownGroups(std::move(groups));
}

void ClusterWatch::Publish() {
  const bool awaits_kinds = AwaitsKinds();
  if (!policies_ && (awaits_kinds || !IsComplete())) return;
  ClusterPolicies out;
  out.epoch = awaits_kinds ? policies_->epoch : discovery_.epoch();
  for (const auto& [name, kind] : documents_) {
    const DocumentInformer& informer = *kind.informer;
    for (const auto& [key, entry] : informer.entries()) {
      if (entry.stored.object != nullptr) out.objects.push_back(entry.stored.object);
    }
    const bool is_given_up =
        !informer.is_synced() && IsUnavailable(informer) && Now() - kind.added >= kKindPatience;
    if (kind.resource.required && !is_given_up) out.epoch = std::min(out.epoch, informer.epoch());
  }
  AddServedKinds(out);
  if (policies_) out.epoch = std::max(out.epoch, policies_->epoch);
  out.kyverno_config = last_config_.value_or("");
  out.role_look_ups = role_look_ups_;
  out.account = account_.name();
  {
    const std::lock_guard lock(mutex_);
    policies_ = std::move(out);
  }
  options_.changed();
}

}  // namespace portcullis::server
