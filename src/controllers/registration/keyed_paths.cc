#include "controllers/registration/keyed_paths.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "controllers/registration/own_webhooks.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "functions/crypto.h"
#include "go/url.h"
#include "json/json.h"
#include "kube/path_key.h"
#include "webhooks/endpoint.h"

namespace portcullis::controllers {

std::string PathOfWebhook(const doc::Value& webhook) {
  const doc::Value client = doc::MapAt(webhook, "clientConfig");
  if (const doc::Value* service = doc::Member(client, "service"))
    return std::string(service->StringAt("path"));
  const base::Result<go::Url> url = go::ParseUrl(client.StringAt("url"));
  return url.ok() ? url->path : std::string();
}

// The key follows the revision of a route, or else ends the path. Replicas of release 0.10 accept
// it in both places, which an upgrade and a rollback need.
std::string KeyedPath(std::string_view plain, std::string_view secret) {
  const std::string key =
      std::string(kube::kPathKeyWord) +
      absl::BytesToHexString(functions::HmacSha256(secret, plain)).substr(0, kube::kPathKeyDigits);
  const auto endpoint = webhooks::Endpoint::Parse(plain);
  if (!endpoint || !endpoint->route()) return std::string(plain) + "/" + key;
  const std::string_view revision = endpoint->route()->revision;
  const auto end = static_cast<std::size_t>(revision.data() - plain.data()) + revision.size();
  return std::string(plain).insert(end, "-" + key);
}

std::string WithKeys(const std::string& wanted, const std::string& stored,
                     std::string_view secret) {
  if (wanted.empty()) return {};
  base::Arena arena;
  const doc::Value earlier = json::Parse(stored, arena).value_or(doc::Value::EmptyMap());
  std::map<std::string, std::string> stored_paths;  // by the path without its key
  for (const doc::Value& webhook : doc::Items(earlier, "webhooks")) {
    const std::string path = PathOfWebhook(webhook);
    stored_paths.emplace(kube::SplitPathKey(path).plain, path);
  }
  const doc::Value configuration = *json::Parse(wanted, arena);
  doc::ListBuilder keyed;
  for (const doc::Value& webhook : doc::Items(configuration, "webhooks")) {
    const std::string plain = PathOfWebhook(webhook);
    const auto kept = stored_paths.find(plain);
    const std::string path = kept == stored_paths.end() ? KeyedPath(plain, secret) : kept->second;
    const doc::Value client = doc::MapAt(webhook, "clientConfig");
    const doc::Value service =
        doc::WithEntry(arena, doc::MapAt(client, "service"), "path", doc::MakeString(arena, path));
    keyed.Add(doc::WithEntry(arena, webhook, "clientConfig",
                             doc::WithEntry(arena, client, "service", service)));
  }
  return json::ToString(doc::WithEntry(arena, configuration, "webhooks", keyed.Build(arena)));
}

std::vector<std::string> CalledPaths(const doc::Value& configuration, std::string_view service) {
  const bool is_ours = IsOurs(configuration, service);
  std::vector<std::string> out;
  for (const doc::Value& webhook : doc::Items(configuration, "webhooks")) {
    if (is_ours || CallsService(webhook, service)) out.push_back(PathOfWebhook(webhook));
  }
  const auto has_key = [](const std::string& path) {
    return !kube::SplitPathKey(path).key.empty();
  };
  if (is_ours && !out.empty() && std::ranges::none_of(out, has_key))
    return {std::string(kEveryKeylessPath)};
  return out;
}

}  // namespace portcullis::controllers
