#include "background/triggers/model/rule_lookups.h"

#include <algorithm>
#include <span>
#include <string>

#include "background/cluster/objects.h"
#include "go/url.h"
#include "json/json.h"
#include "match/selector_text.h"
#include "world/api_path.h"

namespace portcullis::background {
namespace {

using doc::Value;

// Returns true if `answer` has an object that the policy with this name has generated. `answer` is
// an object, a list of them, or the items that a GlobalContextEntry holds.
bool HasOutputOf(const Value& answer, std::string_view policy) {
  const auto is_output = [policy](const Value& object) {
    return object.is_map() && LabelsOf(object).StringAt(kPolicyNameLabel) == policy;
  };
  if (answer.is_list()) return std::ranges::any_of(answer.as_list(), is_output);
  return is_output(answer) || std::ranges::any_of(doc::Items(answer, "items"), is_output);
}

// Returns the equality terms in the `labelSelector` of a list request, as JSON for
// SourceRef::selector.
std::string EqualitiesOf(const std::string& target, base::Arena& arena) {
  const std::size_t mark = target.find('?');
  if (mark == std::string::npos) return {};
  for (const auto& [option, text] : go::ParseQuery(target.substr(mark + 1))) {
    if (option != "labelSelector") continue;
    // The API server reads only the first `labelSelector` parameter.
    const Value selector = match::ParseLabelSelector(text, arena).value_or(Value::EmptyMap());
    const Value labels = doc::MapAt(selector, "matchLabels");
    if (labels.size() == 0) break;
    return json::ToString(MapWithoutUnset(arena, {{"matchLabels", labels}}));
  }
  return {};
}

}  // namespace

RuleLookups RuleLookups::Of(const lookup::Memo& memo, const TriggerRule& rule, std::string_view ns,
                            const ApiResources& served, base::Arena& arena) {
  RuleLookups out;
  out.has_any = !memo.polled.empty();
  for (const auto& [key, fetch] : memo.fetches) {
    const std::string_view path =
        std::string_view(fetch->target).substr(0, fetch->target.find('?'));
    if (path == "/api/v1/namespaces/" + std::string(ns)) continue;
    out.has_any = true;
    world::ApiName name;
    if (!rule.has_sources || !world::ReadApiPath(path, &name)) continue;
    const ResourcePtr resource =
        served.Find(name.resource.group, name.resource.version, name.resource.resource);
    const base::Result<std::string> object = go::PathUnescape(name.name);
    if (resource == nullptr || !resource->is_stored || !object.ok()) continue;
    out.sources.push_back({{resource, std::string(name.ns), *object}});
    if (object->empty())
      out.sources.back().selector =
          rule.source_selector.empty() ? EqualitiesOf(fetch->target, arena) : rule.source_selector;
    out.misses_object = out.misses_object || fetch->response.status == 404;
    if (fetch->response.status != 200) continue;
    const Value read = fetch->Read(arena).object;
    out.sources.back().version = CreationOf(read).version;
    for (const Value& item : name.name.empty() ? doc::Items(read, "items") : std::span(&read, 1))
      out.objects.push_back({resource, item, !name.name.empty()});
  }
  return out;
}

bool RuleLookups::HasReadByName(const Value& object) const {
  return std::ranges::any_of(objects, [&](const Read& read) {
    return read.is_by_name && MetadataField(read.object, "uid") == MetadataField(object, "uid");
  });
}

std::int64_t RuleLookups::NewestVersion() const {
  std::int64_t out = 0;
  for (const Read& read : objects) out = std::max(out, CreationOf(read.object).version);
  return out;
}

bool ShowsOutputOf(const lookup::Memo& memo, std::string_view policy) {
  for (const auto& [key, fetch] : memo.fetches) {
    base::Arena arena;
    if (HasOutputOf(fetch->Read(arena).object, policy)) return true;
  }
  return std::ranges::any_of(memo.polled, [policy](const auto& entry) {
    return entry.second != nullptr && HasOutputOf(entry.second->answer.object, policy);
  });
}

}  // namespace portcullis::background
