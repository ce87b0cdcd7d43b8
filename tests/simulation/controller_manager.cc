#include "controller_manager.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "doc/accessors.h"
#include "doc/literals.h"
#include "json/json.h"
#include "seeded_scheduler.h"

namespace portcullis::simulation {

using doc::FieldAt;
using doc::MapAt;
using doc::MapWithoutUnset;
using doc::Value;
using kube::MetadataField;

void ControllerManager::EmptyNamespace(const Value& space) {
  const std::string name(MetadataField(space, "name"));
  const auto is_inside = [&](const auto& item) {
    return MetadataField(item.second, "namespace") == name;
  };
  // Another round may finish the work while a deletion waits for admission.
  while (server_.Find("namespaces//" + name).bits() == space.bits()) {
    const auto next = std::ranges::find_if(server_.objects(), is_inside);
    const bool is_empty = next == server_.objects().end();
    if (!is_empty && HasFinalizers(next->second)) return;
    const Request request{
        is_empty ? "PUT" : "DELETE",
        is_empty ? server_.PathOf(space) + "/finalize" : server_.PathOf(next->second),
        {},
        "kube-controller-manager"};
    if (!server_.Handle(request).ok()) return;
  }
}

void ControllerManager::Patch(const Value& object, const std::string& subresource,
                              const Value& metadata) {
  const Value guarded =
      doc::WithEntry(server_.arena(), metadata, "uid", FieldAt(object, {"metadata", "uid"}));
  server_.Handle({"PATCH", server_.PathOf(object) + subresource,
                  json::ToString(MapWithoutUnset(server_.arena(), {{"metadata", guarded}})),
                  "kube-controller-manager"});
}

void ControllerManager::OrphanDependentsOf(const Value& owner) {
  if (orphaned_.emplace(MetadataField(owner, "uid")).second) {
    const std::size_t writes_before = server_.log().size();
    for (const auto& [key, object] : std::map(server_.objects())) {
      const auto owners = doc::Items(MapAt(object, "metadata"), "ownerReferences");
      if (!owners.empty() && owners.front().StringAt("uid") == MetadataField(owner, "uid"))
        Patch(object, "", server_.Parse(R"({"ownerReferences":null})"));
    }
    // Those writes cause another round. Others can act before that removes the finalizer.
    if (server_.log().size() != writes_before) return;
  }
  doc::ListBuilder others;
  for (const Value& one : doc::Items(MapAt(owner, "metadata"), "finalizers")) {
    if (one.as_string() != "orphan") others.Add(one);
  }
  Patch(owner, "",
        MapWithoutUnset(server_.arena(), {{"finalizers", others.Build(server_.arena())}}));
}

void ControllerManager::Reconcile() {
  constexpr std::string_view kRevision = "deployment.kubernetes.io/revision";
  const std::map<std::string, Value> objects = server_.objects();
  std::set<std::string_view> uids;
  for (const auto& [key, object] : objects) uids.insert(MetadataField(object, "uid"));
  for (const auto& [key, object] : objects) {
    // The write that has changed the object meanwhile causes another round.
    if (server_.Find(key).bits() != object.bits()) continue;
    const Value metadata = MapAt(object, "metadata");
    const auto owners = doc::Items(metadata, "ownerReferences");
    if (owners.size() > 1) Abort("the garbage collector does not model several owners");
    const auto is_orphan = [](const Value& one) { return one.as_string() == "orphan"; };
    if (!owners.empty() && !uids.contains(owners.front().StringAt("uid"))) {
      server_.Handle({"DELETE", server_.PathOf(object), {}, "kube-controller-manager"});
    } else if (std::ranges::any_of(doc::Items(metadata, "finalizers"), is_orphan)) {
      OrphanDependentsOf(object);
    } else if (object.StringAt("kind") == "Namespace" && background::IsTerminating(object)) {
      EmptyNamespace(object);
    } else if (object.StringAt("kind") == "Deployment") {
      const Value pods = FieldAt(object, {"spec", "template"});
      if (doc::DataEqual(std::exchange(templates_[std::string(metadata.StringAt("uid"))], pods),
                         pods))
        continue;
      const int last =
          std::stoi(std::string(MapAt(metadata, "annotations").StringAt(kRevision, "0")));
      base::Arena& arena = server_.arena();
      Patch(object, "/status",
            MapWithoutUnset(arena,
                            {{"annotations",
                              MapWithoutUnset(arena, {{kRevision, std::to_string(last + 1)}})}}));
    }
  }
}

}  // namespace portcullis::simulation
