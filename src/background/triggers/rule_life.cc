#include "background/triggers/rule_life.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "schema/names.h"

namespace portcullis::background {
namespace {

using doc::Value;

base::Result<ObjectRef> PolicyOf(ClusterClient& client, std::string_view id,
                                 const RuleRecord& record) {
  const auto take = [&id] {
    std::string part(id.substr(0, id.find('/')));
    id.remove_prefix(std::min(part.size() + 1, id.size()));
    return part;
  };
  PC_ASSIGN(ResourcePtr resource, client.ResourceOf(record.api_version, take()));
  return ObjectRef{std::move(resource), take(), take()};
}

// Takes the settings of the rule from a version of its policy. False: that has no such rule.
bool ReadSettings(const Value& policy, const std::string& id, RuleRecord& record) {
  for (const TriggerRule& rule : ReadTriggerRules(policy)) {
    if (rule.id != id) continue;
    record.deletes = rule.synchronizes && !rule.orphans;
    record.clones_list = rule.clones_list;
    return true;
  }
  return false;
}

}  // namespace

base::Result<Moment> WrittenAt(ClusterClient& client, const std::string& id,
                               const RuleRecord& record) {
  base::Arena arena;
  Value policy;
  if (!record.api_version.empty()) {
    PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
    PC_ASSIGN(policy, client.Get(ref.Path(), arena));
  }
  if (policy.is_null()) return Moment{NowSeconds(), 0};
  Moment out = CreationOf(policy);
  if (IntegerAt(policy, {"metadata", "generation"}) > 1)
    out.seconds = LastWriteOf(policy).by_anyone;
  return out;
}

base::Result<std::int64_t> CurrentVersion(ClusterClient& client, const std::string& id,
                                          const RuleRecord& record) {
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  PC_ASSIGN(const Value list, client.Get(ref.resource->Path() + "?limit=1", arena));
  return CreationOf(list).version;
}

base::Result<bool> RemoveRule(const Writer& writer, const PolicyView& view, const std::string& id,
                              RuleRecord record, std::int64_t recent,
                              std::span<const ResourcePtr> generated,
                              const std::set<std::string>& confirmed) {
  ClusterClient& client = writer.client;
  base::Arena arena;
  PC_ASSIGN(const ObjectRef ref, PolicyOf(client, id, record));
  // The policy may have been set to orphan its downstreams just before it was deleted.
  auto history = client.History(ref, std::to_string(record.version), arena);
  if (!history.ok() && recent > record.version)
    history = client.History(ref, std::to_string(recent), arena);
  PC_ASSIGN(const Value policy, client.Get(ref.Path(), arena));
  if (ReadSettings(policy, id, record)) return false;
  if (!history.ok()) return history.error();
  if (history->empty())
    return base::Error(base::ErrorCode::kInvalid, "the last version of the policy is not known");
  for (const Value& event : *history) ReadSettings(MapAt(event, "object"), id, record);
  if (!record.deletes || !schema::IsLabelValue(ref.name)) return true;

  // Deleting the CRD, as uninstalling Kyverno does, deletes all policies.
  PC_ASSIGN(const Value crd, client.Get("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" +
                                            ref.resource->name(),
                                        arena));
  if (crd.is_null() || IsTerminating(crd) || CreationOf(crd).seconds > record.since.seconds)
    return base::Error(base::ErrorCode::kNotFound, "the policy was deleted with its CRD");

  const std::string selector = std::string(kPolicyNameLabel) + "=" + ref.name;
  const ListOptions options{.ns = ref.ns, .label_selector = selector, .metadata_only = true};
  std::optional<base::Error> failure;
  for (const ResourcePtr& resource : generated) {
    const base::Result<void> listed = client.List(*resource, options, [&](const Value& object) {
      const bool stays = !GenerateLabel(object, "source-uid").empty() &&
                         !(view.kyverno_compat && record.clones_list);
      const bool is_copy = !LastWriteOf(object).by_controllers &&
                           !confirmed.contains(std::string(MetadataField(object, "uid")));
      if (stays || is_copy || Owner::Of(object, *view.catalog).rule != id) return true;
      if (const auto deleted = DeleteDownstream(writer, ObjectRef::Of(resource, object), object);
          !deleted.ok())
        failure = deleted.error();
      return true;
    });
    if (!listed.ok()) failure = listed.error();
  }
  if (failure) return *failure;
  return true;
}

}  // namespace portcullis::background
