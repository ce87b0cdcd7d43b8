#include "gaps/pod_specs.h"

#include <cstddef>
#include <string>

#include "autogen/controllers.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/literals.h"

namespace portcullis::gaps {

using doc::Value;

bool IsPod(const Value& object) {
  return object.StringAt("apiVersion") == "v1" && object.StringAt("kind") == "Pod";
}

doc::Path PodSpecPath(const Value& object) {
  const auto has_containers = [&](const doc::Path& path) {
    return !doc::Items(doc::ValueAt(object, path), "containers").empty();
  };
  if (IsPod(object)) return has_containers({"spec"}) ? doc::Path{"spec"} : doc::Path();
  for (const autogen::Group group : {autogen::Group::kDefaults, autogen::Group::kCronJobs}) {
    doc::Path path;
    for (const std::string_view step : autogen::TemplateSteps(group))
      path.emplace_back(std::string(step));
    path.emplace_back("spec");
    if (has_containers(path)) return path;
  }
  return {};
}

Value PodSpecOf(const Value& object) {
  const doc::Path path = PodSpecPath(object);
  return path.empty() ? Value() : doc::ValueAt(object, path);
}

Value WithMember(const Value& root, const doc::Path& path, const Value& value, base::Arena& arena) {
  if (value.is_null()) return doc::RemoveAt(arena, root, path).value_or(root);
  // Manifests often have a key such as `resources:` without a value.
  Value out = root;
  for (std::size_t size = 1; size < path.size(); ++size) {
    const doc::PathView parent(path.data(), size);
    if (doc::ValueAt(out, parent).is_null())
      out = doc::SetAt(arena, out, parent, Value::EmptyMap()).value_or(out);
  }
  return doc::SetAt(arena, out, path, value).value_or(root);
}

Value WithInPodSpec(const Value& object, const doc::Path& path, const Value& value,
                    base::Arena& arena) {
  doc::Path whole = PodSpecPath(object);
  if (whole.empty()) return object;
  whole.insert(whole.end(), path.begin(), path.end());
  return WithMember(object, whole, value, arena);
}

Value PodOf(const Value& object, base::Arena& arena) {
  doc::Path path = PodSpecPath(object);
  if (IsPod(object) || path.empty()) return object;
  path.back() = doc::PathStep("metadata");
  const Value own = doc::MapAt(object, "metadata");
  const Value of_template = doc::ValueAt(object, path);
  const Value metadata =
      doc::MapWithoutUnset(arena, {{"name", doc::FieldAt(own, "name")},
                                   {"generateName", doc::FieldAt(own, "generateName")},
                                   {"namespace", doc::FieldAt(own, "namespace")},
                                   {"labels", doc::FieldAt(of_template, "labels")},
                                   {"annotations", doc::FieldAt(of_template, "annotations")}});
  return doc::MapWithAll(arena, {{"apiVersion", Value::String("v1")},
                                 {"kind", Value::String("Pod")},
                                 {"metadata", metadata},
                                 {"spec", PodSpecOf(object)}});
}

Value AsNewObject(const Value& object, base::Arena& arena) {
  Value out = WithMember(object, {"status"}, {}, arena);
  for (const char* field : {"uid", "resourceVersion", "creationTimestamp", "managedFields"})
    out = WithMember(out, {"metadata", field}, {}, arena);
  return WithInPodSpec(out, {"ephemeralContainers"}, {}, arena);
}

Value ContainerNamed(const Value& object, std::string_view list, std::string_view name) {
  const Value spec = PodSpecOf(object);
  for (const Value& container : doc::Items(spec, list)) {
    if (container.StringAt("name") == name) return container;
  }
  return {};
}

}  // namespace portcullis::gaps
