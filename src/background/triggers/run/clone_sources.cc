// Finds and recognizes *sources*, the objects that generate rules clone, such as a registry Secret
// that is copied into each Namespace. It also keeps Argo CD's tracking annotation off new clones.

#include "background/triggers/run/clone_sources.h"

#include <algorithm>
#include <string>

#include "background/cluster/objects.h"
#include "background/triggers/model/downstream.h"
#include "background/triggers/run/downstream_calls.h"
#include "base/text.h"

namespace portcullis::background {

using doc::Value;

namespace {

Value TrackingOf(const Value& object) {
  return FieldAt(object, {"metadata", "annotations", kTrackingAnnotation});
}

}  // namespace

Value SourceOf(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
               const ObjectRef& target, const Value& produced) {
  for (const auto& [resource, object, is_by_name] : lookups.objects) {
    if (rule.is_cel() ? resource->name() == target.resource->name() &&
                            MetadataField(object, "name") == target.name &&
                            MetadataField(object, "namespace") != target.ns &&
                            (is_by_name || Owner::Of(object, catalog).rule != rule.id)
                      : MetadataField(object, "uid") == GenerateLabel(produced, "source-uid"))
      return object;
  }
  return {};
}

bool IsOwnSource(const Catalog& catalog, const TriggerRule& rule, const RuleLookups& lookups,
                 const Value& live, const Value& produced) {
  const auto is_it = [&](const RuleLookups::Read& read) {
    return MetadataField(read.object, "uid") == MetadataField(live, "uid");
  };
  if (!rule.is_cel() || std::ranges::none_of(lookups.objects, is_it)) return false;
  // A rule's inline data cannot have the label policy-name, so a result with that label is a copy
  // of `live`.
  if (Owner::Of(live, catalog).rule == rule.id)
    return !GenerateLabel(produced, "policy-name").empty();
  base::Arena arena;
  const auto payload = [&](const Value& object) {
    return doc::WithoutEntry(arena, ContentOf(object, arena), "metadata");
  };
  return doc::DataEqual(payload(live), payload(produced)) || lookups.HasReadByName(live);
}

Value WithoutTracking(const Value& clone, const Value& source, base::Arena& arena) {
  const bool is_copied =
      !TrackingOf(source).is_null() && doc::DataEqual(TrackingOf(clone), TrackingOf(source));
  return is_copied ? WithAnnotation(clone, kTrackingAnnotation, {}, arena) : clone;
}

Value WithEarlierTracking(const RuleTask& task, const Decision& decision, const Value& live,
                          const Value& wanted, const Value& source, base::Arena& arena) {
  const Value copied = TrackingOf(source);
  if (copied.is_null() || !TrackingOf(wanted).is_null() || IsReleased(live)) return wanted;
  const bool has_it = doc::DataEqual(TrackingOf(live), copied);
  const bool has_cause = task.Has(kSourceChanged | kRuleChanged | kObjectEdited);
  const bool was_held =
      task.state.marks.held_updates.contains(std::string(MetadataField(live, "uid")));
  const bool counts = decision.action == Action::kHoldUpdate ? has_it || (was_held && !has_cause)
                                                             : has_it && !has_cause;
  return counts ? WithAnnotation(wanted, kTrackingAnnotation, copied, arena) : wanted;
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

base::Result<bool> LacksSource(const Writer& writer, const ObjectRef& ref,
                               const doc::Value& clone) {
  const std::string_view ns = GenerateLabel(clone, "source-namespace");
  PC_ASSIGN(const std::string name,
            FindByUid(writer.client, *ref.resource, ns.empty() ? writer.tenant : ns,
                      GenerateLabel(clone, "source-uid")));
  return name.empty();
}

base::Result<bool> HasSourceReturned(ClusterClient& client, const RuleLookups& lookups,
                                     const ObjectRef& clone) {
  bool has_returned = false;
  for (const SourceRef& read : lookups.sources) {
    if (has_returned || read.resource->name() != clone.resource->name()) continue;
    if (read.name.empty() && read.version != 0) {
      const ListOptions namesakes{.ns = read.ns, .metadata_only = true, .name = clone.name};
      PC_TRY(client.List(*read.resource, namesakes, [&](const Value& object) {
        has_returned = MetadataField(object, "namespace") != clone.ns &&
                       CreationOf(object).version > read.version;
        return !has_returned;
      }));
    } else if (read.is_valid() && read.version == 0 && lookups.misses_object) {
      base::Arena arena;
      PC_ASSIGN(const Value object, client.Get(read.Path(), arena));
      has_returned = !object.is_null();
    }
  }
  return has_returned;
}

}  // namespace portcullis::background
