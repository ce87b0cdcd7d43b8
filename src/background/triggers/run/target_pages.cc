#include "background/triggers/run/target_pages.h"

#include <utility>

#include "base/join.h"
#include "lookup/api_target.h"
#include "world/kyverno_context.h"

namespace portcullis::background {

base::Result<doc::Value> TargetPages::Read(const provider::ResourceName& name, std::string_view ns,
                                           const doc::Value& labels) {
  PC_ASSIGN(const std::string path, lookup::ResourceTarget({name, ns, {}}, tenant_));
  const ResourcePtr resource = client_.resources()->Find(name.group, name.version, name.resource);
  if (resource == nullptr || (!resource->namespaced && !tenant_.empty()))
    return base::Error(base::ErrorCode::kNotFound, "the API server does not serve " + path);
  const std::string selector = base::Join(labels.as_map(), ",", [](const doc::MapEntry& label) {
    return std::string(label.key.as_string()).append("=").append(label.value.as_string());
  });
  Collection& collection = collections_[path + "?" + selector];
  if (!collection.page.is_null()) return collection.page;
  if (collection.has_ended) return world::ListOf({}, arena_);
  const ListOptions options{.ns = ns, .label_selector = selector};
  PC_ASSIGN(const auto items, client_.ListPage(*resource, options, collection.token, arena_));
  collection.has_ended = collection.token.empty();
  collection.page = world::ListOf(items, arena_);
  return collection.page;
}

provider::Lookup TargetPages::List(const provider::ResourceName& resource, std::string_view ns,
                                   const doc::Value& labels) {
  const base::Result<doc::Value> page = Read(resource, ns, labels);
  if (!page.ok()) {
    error_ = page.error();
    return provider::Lookup::Failed(page.error().message);
  }
  for (const doc::Value& item : doc::Items(*page, "items")) secrets_.Learn(item);
  return provider::Lookup::Found(*page);
}

bool TargetPages::Next() {
  bool has_more = false;
  for (auto& [key, collection] : collections_) {
    const bool was_read = !std::exchange(collection.page, {}).is_null();
    has_more = has_more || (was_read && !collection.has_ended);
  }
  arena_.Reset();
  return has_more;
}

}  // namespace portcullis::background
