#include "background/triggers/clone_sources.h"

#include <algorithm>
#include <string>

#include "background/cluster/objects.h"
#include "background/triggers/downstream.h"
#include "base/text.h"

namespace portcullis::background {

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

base::Result<bool> LacksSource(const Writer& writer, const ObjectRef& ref,
                               const doc::Value& clone) {
  const std::string_view ns = GenerateLabel(clone, "source-namespace");
  PC_ASSIGN(const std::string name,
            FindByUid(writer.client, *ref.resource, ns.empty() ? writer.tenant : ns,
                      GenerateLabel(clone, "source-uid")));
  return name.empty();
}

}  // namespace portcullis::background
