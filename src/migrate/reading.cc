#include "migrate/reading.h"

#include <algorithm>
#include <cstddef>

#include "go/comma_separated.h"
#include "go/text.h"

namespace portcullis::migrate {

std::string NameOf(const Value& object) { return std::string(MetadataField(object, "name")); }

std::string Describe(const Value& object) {
  const std::string ns(MetadataField(object, "namespace"));
  return std::string(object.StringAt("kind")) + " " + (ns.empty() ? "" : ns + "/") + NameOf(object);
}

std::string_view AnnotationOf(const Value& object, std::string_view name) {
  return MapAt(MapAt(object, "metadata"), "annotations").StringAt(name);
}

Value ReadyConditionOf(const Value& object) {
  for (const Value& condition : doc::Items(MapAt(object, "status"), "conditions")) {
    if (condition.StringAt("type") == "Ready") return condition;
  }
  return Value::EmptyMap();
}

std::vector<std::string> CommaItems(std::string_view text) {
  const std::vector<std::string_view> items = go::CommaSeparated(text);
  return {items.begin(), items.end()};
}

bool IsAmong(std::string_view comma_items, std::string_view item) {
  return std::ranges::count(CommaItems(comma_items), item) != 0;
}

void ForEachMember(const Value& value, const MemberVisit& visit, std::string_view key) {
  if (value.is_list()) {
    for (const Value& item : value.as_list()) ForEachMember(item, visit, key);
    return;
  }
  visit(key, value);
  if (!value.is_map()) return;
  for (const auto& [name, member] : value.as_map())
    ForEachMember(member, visit, name.is_string() ? name.as_string() : std::string_view());
}

base::Result<void> ListAll(background::ClusterClient& client, std::string_view group,
                           std::string_view plural, const background::ListOptions& options,
                           const std::function<void(const Value&)>& visit) {
  const background::ResourcePtr resource = client.resources()->Find(group, {}, plural);
  if (resource == nullptr) return {};
  return client.List(*resource, options, [&](const Value& object) {
    visit(object);
    return true;
  });
}

}  // namespace portcullis::migrate
