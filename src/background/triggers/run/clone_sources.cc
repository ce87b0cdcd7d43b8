#include "background/triggers/run/clone_sources.h"

#include <algorithm>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"

namespace portcullis::background {

using doc::Value;

Value SourceOf(const Catalog& catalog, const TriggerRule& rule,
               const std::vector<ObservedLookups::Read>& reads, const ObjectRef& target,
               const Value& produced) {
  for (const auto& [resource, object, is_by_name] : reads) {
    if (rule.is_cel() ? resource->name() == target.resource->name() &&
                            MetadataField(object, "name") == target.name &&
                            MetadataField(object, "namespace") != target.ns &&
                            (is_by_name || Owner::Of(object, catalog).rule != rule.id)
                      : MetadataField(object, "uid") == GenerateLabel(produced, "source-uid"))
      return object;
  }
  return {};
}

bool IsOwnSource(const Catalog& catalog, const TriggerRule& rule,
                 const std::vector<ObservedLookups::Read>& reads, const ObjectRef& target,
                 const Value& produced) {
  base::Arena arena;
  const auto payload = [&](const Value& object) {
    return doc::WithoutEntry(arena, ContentOf(object, arena), "metadata");
  };
  return rule.is_cel() && std::ranges::any_of(reads, [&](const ObservedLookups::Read& read) {
           if (MetadataField(read.object, "name") != target.name ||
               ObjectRef::Of(read.resource, read.object).Key() != target.Key())
             return false;
           // A rule's inline data cannot have the label policy-name, so a result with that label is
           // a copy of the object that was read.
           if (Owner::Of(read.object, catalog).rule == rule.id)
             return !GenerateLabel(produced, "policy-name").empty();
           return read.is_by_name || doc::DataEqual(payload(read.object), payload(produced));
         });
}

}  // namespace portcullis::background
