#include "background/triggers/run/clone_sources.h"

#include <algorithm>
#include <string>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"
#include "base/text.h"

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

base::Result<bool> IsCloneSource(ClusterClient& client, const Catalog& catalog,
                                 const TriggerRule& asking, const ObjectRef& ref,
                                 const doc::Value& live, std::string_view former_uid) {
  const auto names_it = [&](const SourcePattern& source) {
    return base::WildcardMatch(source.kind, ref.resource->kind) &&
           base::WildcardMatch(source.ns, ref.ns) && base::WildcardMatch(source.name, ref.name);
  };
  for (const TriggerRule& rule : catalog.rules()) {
    const std::string& tenant = rule.policy->info->ns;
    if (rule.id != asking.id && (tenant.empty() || tenant == ref.ns) &&
        std::ranges::any_of(rule.source_patterns, names_it))
      return true;
  }
  // Kyverno puts this label on the sources that it has cloned.
  bool has_clone = LabelsOf(live).Find("generate.kyverno.io/clone-source") != nullptr;
  for (const std::string_view uid : {former_uid, MetadataField(live, "uid")}) {
    if (has_clone) break;
    const std::string selector = "generate.kyverno.io/source-uid=" + std::string(uid);
    PC_TRY(client.List(*ref.resource, {.label_selector = selector, .metadata_only = true},
                       [&](const doc::Value&) {
                         has_clone = true;
                         return false;
                       }));
  }
  return has_clone;
}

}  // namespace portcullis::background
