#include "server/settings.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "doc/path.h"
#include "go/netip.h"
#include "go/parse_bool.h"
#include "go/text.h"
#include "json/json.h"
#include "schema/names.h"
#include "schema/quantity.h"

namespace portcullis::server {

Settings::Settings(webhooks::RequestFilter flags, std::string_view config,
                   input::Diagnostics& problems)
    : filter_(std::move(flags)) {
  const base::Result<doc::Value> data = json::Parse(config, arena_);
  if (!data.ok() || !data->is_map()) return;
  filter_.AddConfig(*data);
  for (const auto& [key, value] : data->as_map()) {
    if (!value.is_string() || value.size() == 0 || Read(key.as_string(), value.as_string()))
      continue;
    base::Error error(base::ErrorCode::kInvalid, "the setting is invalid and is ignored",
                      "data." + std::string(key.as_string()));
    error.span.file = "Kyverno's ConfigMap";
    problems.push_back({input::Severity::kWarning, std::move(error)});
  }
}

bool Settings::Read(std::string_view key, std::string_view text) {
  const base::Result<doc::Value> parsed = json::Parse(text, arena_);
  doc::Value value = parsed.ok() ? *parsed : doc::Value();
  if (key == "defaultRegistry") {
    const std::string host = go::ToLower(text.substr(0, text.find('/')));
    if (!schema::IsDns1123Subdomain(host) || go::ParseIpAddress(host).ok()) return false;
    kyverno_.default_registry = text;
  } else if (key == "successEventActions") {
    success_actions_ = text;
  } else if (key == "enableDefaultRegistryMutation" || key == "generateSuccessEvents") {
    const std::optional<bool> is_on = go::ParseBool(text);
    if (!is_on) return false;
    (key == "generateSuccessEvents" ? success_events_ : kyverno_.default_registry_mutation) =
        *is_on;
  } else if (key == "maxContextSize") {
    schema::Quantity size;
    if (!schema::Quantity::Parse(text, size) || size.Value() < 0) return false;
    kyverno_.max_context_size = static_cast<std::size_t>(size.Value());
  } else if (key == "webhookLabels" || key == "webhookAnnotations") {
    const bool is_labels = key == "webhookLabels";
    const auto is_valid = [is_labels](const doc::MapEntry& entry) {
      return schema::IsQualifiedName(entry.key.as_string()) && entry.value.is_string() &&
             (!is_labels || schema::IsLabelValue(entry.value.as_string()));
    };
    if (!value.is_map() || !std::ranges::all_of(value.as_map(), is_valid)) return false;
    (is_labels ? labels_ : annotations_) = value;
  } else if (key == "matchConditions") {
    if (!value.is_list() || !webhooks::IsValidFilter({{}, {}, value})) return false;
    hooks_.conditions = value;
  } else if (key == "webhooks") {
    // Older charts write a list.
    if (value.is_list() && value.size() != 0) value = value.as_list().front();
    webhooks::HookFilter filter = hooks_;
    if (const doc::Value* selector = doc::Member(value, "namespaceSelector"))
      filter.namespace_selector = *selector;
    if (const doc::Value* selector = doc::Member(value, "objectSelector"))
      filter.object_selector = *selector;
    if (!value.is_map() || !webhooks::IsValidFilter(filter)) return false;
    hooks_ = filter;
  }
  return true;
}

webhooks::WebhookTarget Settings::Completed(webhooks::WebhookTarget target) const {
  target.filter = hooks_;
  target.labels = labels_;
  target.annotations = annotations_;
  return target;
}

}  // namespace portcullis::server
