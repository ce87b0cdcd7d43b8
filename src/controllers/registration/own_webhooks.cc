#include "controllers/registration/own_webhooks.h"

#include <algorithm>
#include <span>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/encoding.h"
#include "json/json.h"
#include "webhooks/hook.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using Deed = WebhookChange::Deed;

constexpr std::string_view kPartOf = "app.kubernetes.io/part-of";
constexpr std::string_view kServiceAnnotation = "portcullis/service";

// The bundle that the webhook of this name has now.
std::string_view BundleOf(const Value& configuration, std::string_view name) {
  for (const Value& hook : doc::Items(configuration, "webhooks")) {
    const Value* client = doc::Member(hook, "clientConfig");
    if (client != nullptr && hook.StringAt("name") == name) return client->StringAt("caBundle");
  }
  return {};
}

// `wanted` with whom to trust.
Value WithTrust(const Value& wanted, const Value& found, std::string_view authorities,
                base::Arena& arena) {
  const Value bundle = doc::MakeString(arena, go::Base64Encode(authorities));
  std::vector<Value> hooks;
  for (const Value& hook : doc::Items(wanted, "webhooks")) {
    const Value trusted =
        authorities.empty() ? Value::String(BundleOf(found, hook.StringAt("name"))) : bundle;
    const Value* client = doc::Member(hook, "clientConfig");
    if (client == nullptr || trusted.as_string().empty()) {
      hooks.push_back(hook);
      continue;
    }
    hooks.push_back(doc::WithEntry(arena, hook, "clientConfig",
                                   doc::WithEntry(arena, *client, "caBundle", trusted)));
  }
  return doc::WithEntry(arena, wanted, "webhooks", doc::MakeList(arena, hooks));
}

// What an API server would make of its webhooks, so that equal ones have equal texts.
std::string StoredWebhooks(const Value& configuration, base::Arena& arena) {
  policy::SourceDocument source;
  source.value = configuration;
  policy::LoadReport report;
  webhooks::LoadConfiguration(source, policy::LoadMode::kApiServer, arena, report);
  const Value* hooks =
      doc::Member(report.stored.is_map() ? report.stored : configuration, "webhooks");
  return hooks == nullptr ? std::string() : json::ToString(*hooks, {.sort_keys = true});
}

Value WithText(const Value& map, std::string_view name, std::string_view key, std::string_view text,
               base::Arena& arena) {
  const Value* inner = doc::Member(map, name);
  return doc::WithEntry(arena, map, name,
                        doc::WithEntry(arena, inner == nullptr ? Value::EmptyMap() : *inner, key,
                                       Value::String(text)));
}

// References to other objects stay.
Value WithOwners(const Value& metadata, const OwnerReferences& references, base::Arena& arena) {
  if (references.owners.empty()) return metadata;
  const std::span<const Value> stored = doc::Items(metadata, "ownerReferences");
  std::vector<Value> all(stored.begin(), stored.end());
  for (const OwnerReferences::Owner& owner : references.owners) {
    doc::MapBuilder reference;
    reference.Set("apiVersion", Value::String("rbac.authorization.k8s.io/v1"));
    reference.Set("kind", Value::String(owner.kind));
    reference.Set("name", Value::String(owner.name));
    reference.Set("uid", Value::String(owner.uid));
    const auto known = std::ranges::find_if(all, [&](const Value& one) {
      return one.StringAt("kind") == owner.kind && one.StringAt("name") == owner.name;
    });
    if (known == all.end()) {
      all.push_back(reference.Build(arena));
    } else if (known->StringAt("uid") != owner.uid) {
      *known = reference.Build(arena);
    }
  }
  return doc::WithEntry(arena, metadata, "ownerReferences", doc::MakeList(arena, all));
}

}  // namespace

bool CallsService(const Value& webhook, std::string_view service) {
  const Value called = doc::MapAt(webhook, {"clientConfig", "service"});
  return std::string(called.StringAt("namespace")).append("/").append(called.StringAt("name")) ==
         service;
}

bool IsOurs(const Value& object, std::string_view service) {
  const Value* labels = doc::LookupKeys(object, {"metadata", "labels"});
  if (labels == nullptr || labels->StringAt(kPartOf) != "portcullis") return false;
  const Value* annotations = doc::LookupKeys(object, {"metadata", "annotations"});
  if (annotations != nullptr && annotations->Find(kServiceAnnotation) != nullptr) {
    return annotations->StringAt(kServiceAnnotation) == service;
  }
  // Applied by hand: whom it asks tells whose it is.
  return std::ranges::all_of(doc::Items(object, "webhooks"),
                             [service](const Value& hook) { return CallsService(hook, service); });
}

std::set<std::string> BundlesIn(const std::string& found, std::string_view service) {
  std::set<std::string> out;
  base::Arena arena;
  const Value configuration = json::Parse(found, arena).value_or(Value::EmptyMap());
  if (!IsOurs(configuration, service)) return out;
  for (const Value& hook : doc::Items(configuration, "webhooks")) {
    const Value* client = doc::Member(hook, "clientConfig");
    if (client != nullptr) out.insert(go::Base64Decode(client->StringAt("caBundle")).value_or(""));
  }
  out.erase("");
  return out;
}

WebhookChange ChangeOf(const std::string& wanted, const std::string& found,
                       std::string_view service, std::string_view authorities,
                       const OwnerReferences& owners) {
  base::Arena arena;
  const Value old = found.empty() ? Value::EmptyMap() : *json::Parse(found, arena);
  const bool is_ours = !found.empty() && IsOurs(old, service);
  const bool is_terminating = doc::LookupKeys(old, {"metadata", "deletionTimestamp"}) != nullptr;
  if (wanted.empty()) return {is_ours && !is_terminating ? Deed::kDelete : Deed::kNone, {}};
  if (!found.empty() && !is_ours) return {Deed::kForeign, {}};
  Value made = WithTrust(*json::Parse(wanted, arena), old, authorities, arena);
  Deed deed = Deed::kCreate;
  if (is_ours) {
    // What a list has does not say what it is.
    Value known = doc::WithEntry(arena, old, "apiVersion", *made.Find("apiVersion"));
    known = doc::WithEntry(arena, known, "kind", *made.Find("kind"));
    Value metadata = *old.Find("metadata");
    for (const std::string_view field : {"labels", "annotations"}) {
      const Value* pairs = doc::LookupKeys(made, {"metadata", field});
      if (pairs == nullptr) continue;
      for (const auto& [key, text] : pairs->as_map())
        metadata = WithText(metadata, field, key.as_string(), text.as_string(), arena);
    }
    if (owners.all_exist) metadata = WithOwners(metadata, owners, arena);
    const bool is_same = StoredWebhooks(known, arena) == StoredWebhooks(made, arena) &&
                         doc::DataEqual(metadata, *old.Find("metadata"));
    deed = is_same ? Deed::kNone : Deed::kReplace;
    known = doc::WithEntry(arena, known, "metadata", metadata);
    made = doc::WithEntry(arena, known, "webhooks", *made.Find("webhooks"));
  }
  Value metadata =
      WithText(*made.Find("metadata"), "annotations", kServiceAnnotation, service, arena);
  if (!is_ours) metadata = WithOwners(metadata, owners, arena);
  made = doc::WithEntry(arena, made, "metadata", metadata);
  return {deed, json::ToString(made)};
}

std::string ManagedFields(const std::string& found, const std::string& wanted) {
  base::Arena arena;
  const Value stored = *json::Parse(found, arena);
  const Value ours = *json::Parse(wanted, arena);
  std::string out;
  const auto add = [&out](const Value* value) {
    json::Write(value == nullptr ? Value() : *value, &out, {.sort_keys = true});
  };
  add(doc::Member(stored, "webhooks"));
  add(doc::LookupKeys(stored, {"metadata", "ownerReferences"}));
  for (const std::string_view field : {"labels", "annotations"}) {
    const Value* pairs = doc::LookupKeys(ours, {"metadata", field});
    if (pairs == nullptr) continue;
    for (const auto& [key, text] : pairs->as_map())
      add(doc::LookupKeys(stored, {"metadata", field, key.as_string()}));
  }
  return out;
}

}  // namespace portcullis::controllers
