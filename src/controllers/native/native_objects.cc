// Watches the generated ValidatingAdmissionPolicies, MutatingAdmissionPolicies and their bindings,
// and keeps a fingerprint of each spec that ignores the API server's defaults.

#include "controllers/native/native_objects.h"

#include <algorithm>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "json/json.h"
#include "net/backoff.h"
#include "policy/kyverno/cel/load.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

constexpr std::string_view kNativeGroup = "admissionregistration.k8s.io";
constexpr std::string_view kNativeResources[] = {
    "validatingadmissionpolicies", "validatingadmissionpolicybindings", "mutatingadmissionpolicies",
    "mutatingadmissionpolicybindings"};

// Returns true if the field is empty, or has the default that the API server fills in.
bool IsDefaultField(std::string_view name, const Value& value) {
  if (value.is_map() || value.is_list()) return value.size() == 0;
  if (!value.is_string()) return value.is_null();
  const std::string_view text = value.as_string();
  return text.empty() || (name == "scope" && text == "*") ||
         (name == "matchPolicy" && text == "Equivalent");
}

Value WithoutDefaults(const Value& value, base::Arena& arena) {
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) items.Add(WithoutDefaults(item, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder fields;
  for (const auto& [name, field] : value.as_map()) {
    const Value kept = name.as_string() == "matchLabels" ? field : WithoutDefaults(field, arena);
    if (!IsDefaultField(name.as_string(), kept)) fields.Set(name, kept);
  }
  return fields.Build(arena);
}

// Returns the owner reference that names a Kyverno policy, or an empty map.
Value PolicyOwner(const Value& object) {
  for (const Value& owner : doc::Items(doc::MapAt(object, "metadata"), "ownerReferences")) {
    const std::string_view version = owner.StringAt("apiVersion");
    if (version.starts_with("kyverno.io/") || version.starts_with("policies.kyverno.io/"))
      return owner;
  }
  return Value::EmptyMap();
}

}  // namespace

std::string NativeFingerprint(const Value& object) {
  base::Arena arena;
  return std::string(PolicyOwner(object).StringAt("uid")) +
         json::ToString(WithoutDefaults(doc::MapAt(object, "spec"), arena), {.sort_keys = true});
}

NativeObjects::NativeObjects(kube::ApiClient& client, telemetry::Log& log,
                             std::function<void()> changed)
    : client_(client),
      changed_(std::move(changed)),
      complaints_(log, troubles_, "cannot watch generated native policies",
                  "generated native policies are watched again"),
      timer_(client.loop(), [this] { Discover(); }) {
  Discover();
}

bool NativeObjects::is_decided() const {
  return has_asked_ && std::ranges::all_of(caches_, [](const auto& cache) {
           return !cache || cache->is_synced() || !cache->problem().empty();
         });
}

bool NativeObjects::empty() const {
  return std::ranges::all_of(caches_,
                             [](const auto& cache) { return !cache || cache->entries().empty(); });
}

void NativeObjects::Discover() {
  client_.Send({.target = "/apis", .accept = kube::kDiscoveryForm},
               [this](const kube::ApiAnswer& answer) {
                 // The served API versions change only when the cluster is upgraded.
                 constexpr std::uint64_t kPeriodMilliseconds = 300'000;
                 constexpr std::uint64_t kRetryMilliseconds = 5'000;
                 timer_.Start(net::Jitter(answer.ok() ? kPeriodMilliseconds : kRetryMilliseconds));
                 complaints_.Tell("discovery", answer.problem);
                 Watch(kube::ApiDiscovery(answer.object));
                 has_asked_ = true;
                 changed_();
               });
}

void NativeObjects::Watch(const kube::ApiDiscovery& discovery) {
  const auto keep = [this](const Value& object, const NativeObject* previous) {
    const Value owner = PolicyOwner(object);
    NativeObject out{std::string(kube::MetadataField(object, "uid")), "", NativeFingerprint(object),
                     uv_now(client_.loop())};
    if (owner.size() != 0)
      out.owner.append(owner.StringAt("kind")).append(" ").append(owner.StringAt("name"));
    if (previous != nullptr && previous->uid == out.uid && previous->fingerprint == out.fingerprint)
      out.since = previous->since;
    return out;
  };
  for (std::size_t i = 0; i < caches_.size(); ++i) {
    const kube::DiscoveredResource* served = discovery.Find(kNativeGroup, kNativeResources[i]);
    if (served == nullptr) continue;
    const std::string path = served->Path();
    if (!caches_[i]) {
      caches_[i].emplace(
          client_, complaints_,
          kube::WatchTarget{.path = path, .label_selector = "app.kubernetes.io/managed-by=kyverno"},
          keep, changed_);
    } else if (caches_[i]->target().path != path) {
      caches_[i]->Move(path);
    }
  }
}

}  // namespace portcullis::controllers
