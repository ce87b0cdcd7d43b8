#include "gaps/moves.h"

#include <algorithm>
#include <span>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "gaps/pod_specs.h"

namespace portcullis::gaps {
namespace {

using doc::Value;

constexpr const char* kContainerLists[] = {"containers", "initContainers", "ephemeralContainers"};
// The fields that both the Pod's and a container's securityContext have.
constexpr const char* kSharedSecurityFields[] = {
    "runAsUser",       "runAsGroup",     "runAsNonRoot",  "seccompProfile",
    "appArmorProfile", "seLinuxOptions", "windowsOptions"};

std::vector<Value> AllContainers(const Value& object) {
  const Value spec = PodSpecOf(object);
  std::vector<Value> out;
  for (const char* list : kContainerLists) {
    for (const Value& container : doc::Items(spec, list)) {
      if (container.is_map()) out.push_back(container);
    }
  }
  return out;
}

bool HasItemNamed(std::span<const Value> items, std::string_view name) {
  return std::ranges::any_of(items,
                             [&](const Value& item) { return item.StringAt("name") == name; });
}

// Builds the suspects of one failing and one passing object.
class Mover {
 public:
  Mover(const Value& failing, const Value& passing, const schema::TypeTable& types,
        base::Arena& arena)
      : failing_(failing), passing_(passing), types_(types), arena_(arena) {}

  std::vector<Suspect> Containers(Move move) const {
    if (!HaveContainers()) return {};
    const bool debugs = move == Move::kDebugContainer;
    const char* list = debugs ? "ephemeralContainers" : "initContainers";
    const std::vector<Value> bases = BasesWithGoodContainers(/*as_pods=*/debugs);
    const Value good = WithUnusedName(Movable(AllContainers(passing_).front(), debugs));
    std::vector<Suspect> out;
    for (const Value& container : AllContainers(failing_)) {
      const Value part = WithUnusedName(Movable(container, debugs));
      const std::string_view name = part.StringAt("name");
      out.push_back(
          {.part = part,
           .bases = bases,
           .in_tested_place = AppendTo("containers"),
           .in_new_place = AppendTo(list),
           .read = [=](const Value& variant) { return ContainerNamed(variant, list, name); },
           .good_part = good,
           .subresource = debugs ? "ephemeralcontainers" : "",
           .name = "the container",
           .place = debugs ? "as a debug container" : "as an init container"});
    }
    return out;
  }

  std::vector<Suspect> SecurityContexts() const {
    if (!HaveContainers()) return {};
    std::vector<Suspect> out;
    for (const char* field : kSharedSecurityFields) {
      const auto value_in = [field](const Value& holder) {
        return doc::FieldAt(holder, {"securityContext", field});
      };
      const Suspect::Place in_pod = SetInPod(field);
      const Suspect::Place in_containers = SetInContainers(field);
      const auto add = [&](Suspect suspect) {
        // This base replaces only the one field. So it keeps other fields that the violation needs
        // to be valid, such as `hostNetwork`.
        const Value repaired =
            in_containers(in_pod(AsNewObject(failing_, arena_), value_in(PodSpecOf(passing_))),
                          value_in(AllContainers(passing_).front()));
        suspect.bases = BasesWithGoodContainers(/*as_pods=*/false);
        suspect.bases.insert(suspect.bases.begin(), repaired);
        out.push_back(std::move(suspect));
      };
      if (const Value of_pod = value_in(PodSpecOf(failing_)); !of_pod.is_null()) {
        add({.part = of_pod,
             .bases = {},
             .in_tested_place = in_pod,
             .in_new_place = in_containers,
             .read =
                 [=](const Value& variant) {
                   const std::vector<Value> containers = AllContainers(variant);
                   return containers.empty() ? Value() : value_in(containers.front());
                 },
             .name = std::string("the Pod's ") + field,
             .place = "in the securityContext of a container"});
      }
      for (const Value& container : AllContainers(failing_)) {
        if (value_in(container).is_null()) continue;
        add({.part = value_in(container),
             .bases = {},
             .in_tested_place = in_containers,
             // The Pod's value counts only for containers that have none of their own.
             .in_new_place =
                 [=](const Value& object, const Value& part) {
                   return in_pod(in_containers(object, {}), part);
                 },
             .read = [=](const Value& variant) { return value_in(PodSpecOf(variant)); },
             .name = std::string("the container's ") + field,
             .place = "in the securityContext of the Pod"});
      }
    }
    return out;
  }

  std::vector<Suspect> Resizes() const {
    const schema::Kind* pod = types_.FindKind("v1", "Pod");
    if (!HaveContainers() || pod == nullptr || pod->FindSubresource("resize") == nullptr) return {};
    std::vector<Value> bases = BasesWithGoodContainers(/*as_pods=*/true);
    std::erase_if(bases, [](const Value& base) {
      return doc::MapAt(base, {"spec", "os"}).StringAt("name") == "windows";
    });
    const std::string_view name = AllContainers(passing_).front().StringAt("name");
    std::vector<Suspect> out;
    for (const Value& container : AllContainers(failing_)) {
      const Value part = CpuAndMemoryOf(container, arena_);
      if (part.size() == 0) continue;
      out.push_back({.part = part,
                     .bases = bases,
                     .in_tested_place = Resize(name),
                     .in_new_place = Resize(name),
                     .read =
                         [name, &arena = arena_](const Value& variant) {
                           return CpuAndMemoryOf(ContainerNamed(variant, "containers", name),
                                                 arena);
                         },
                     .subresource = "resize",
                     .name = "the CPU or memory",
                     .place = "through a resize"});
    }
    return out;
  }

  std::vector<Suspect> Scalings() const {
    const doc::Path path = ReplicasPath(failing_, types_);
    if (path.empty() || !doc::ValueAt(failing_, path).is_int()) return {};
    const doc::Path of_passing = ReplicasPath(passing_, types_);
    if (of_passing.empty()) return {};
    const auto with_replicas = [path, &arena = arena_](const Value& object, const Value& part) {
      return WithMember(object, path, part, arena);
    };
    std::vector<Value> bases = {
        with_replicas(AsNewObject(failing_, arena_), doc::ValueAt(passing_, of_passing))};
    if (types_.FindKindOf(passing_) == types_.FindKindOf(failing_))
      bases.push_back(AsNewObject(passing_, arena_));
    return {{.part = doc::ValueAt(failing_, path),
             .bases = bases,
             .in_tested_place = with_replicas,
             .in_new_place = with_replicas,
             .read =
                 [](const Value& scale) {
                   return Value::Int(doc::IntegerAt(scale, {"spec", "replicas"}));
                 },
             .subresource = "scale",
             .name = "the number of replicas",
             .place = "through scaling"}};
  }

 private:
  bool HaveContainers() const {
    return !AllContainers(failing_).empty() && !AllContainers(passing_).empty();
  }

  // Returns two bases: the failing object with the containers of the passing object, and the
  // passing object itself.
  std::vector<Value> BasesWithGoodContainers(bool as_pods) const {
    const Value good = PodSpecOf(passing_);
    const Value bad = PodSpecOf(failing_);
    Value repaired = WithInPodSpec(AsNewObject(failing_, arena_), {"initContainers"}, {}, arena_);
    repaired = WithInPodSpec(repaired, {"containers"}, doc::FieldAt(good, "containers"), arena_);
    for (const Value& volume : doc::Items(good, "volumes")) {
      if (!HasItemNamed(doc::Items(bad, "volumes"), volume.StringAt("name")))
        repaired = AppendTo("volumes")(repaired, volume);
    }
    std::vector<Value> out = {repaired, AsNewObject(passing_, arena_)};
    for (Value& base : out) base = as_pods ? PodOf(base, arena_) : base;
    return out;
  }

  // Returns the container without the fields that an init container or a debug container may not
  // have.
  Value Movable(const Value& container, bool debugs) const {
    doc::MapBuilder out(container);
    for (const char* field :
         {"lifecycle", "livenessProbe", "readinessProbe", "startupProbe", "resizePolicy",
          "restartPolicy", "restartPolicyRules", "targetContainerName"})
      out.Remove(field);
    if (!debugs) return out.Build(arena_);
    out.Remove("ports");
    out.Remove("resources");
    if (Value* mounts = out.Find("volumeMounts"); mounts != nullptr && mounts->is_list()) {
      doc::ListBuilder whole(*mounts);
      for (Value& mount : whole.items()) {
        for (const char* field : {"subPath", "subPathExpr"})
          mount = WithMember(mount, {field}, {}, arena_);
      }
      *mounts = whole.Build(arena_);
    }
    return out.Build(arena_);
  }

  // Renames the container only if its name is taken, because policies and exceptions may read the
  // name.
  Value WithUnusedName(const Value& container) const {
    const std::vector<Value> taken = AllContainers(passing_);
    std::string name(container.StringAt("name"));
    for (int number = 1; HasItemNamed(taken, name); ++number)
      name = number == 1 ? "moved" : "moved-" + std::to_string(number);
    return doc::WithEntry(arena_, container, "name", doc::MakeString(arena_, name));
  }

  Suspect::Place AppendTo(const char* list) const {
    return [list, &arena = arena_](const Value& object, const Value& item) {
      const Value spec = PodSpecOf(object);
      const Value items = Value::List(doc::Items(spec, list));
      return WithInPodSpec(object, {list}, doc::WithInserted(arena, items, items.size(), item),
                           arena);
    };
  }

  Suspect::Place SetInPod(const char* field) const {
    return [field, &arena = arena_](const Value& object, const Value& value) {
      return WithInPodSpec(object, {"securityContext", field}, value, arena);
    };
  }

  // Returns a function that sets the field in all containers, because the API server requires them
  // to agree on `hostProcess`.
  Suspect::Place SetInContainers(const char* field) const {
    return [field, &arena = arena_](const Value& object, const Value& value) {
      const Value spec = PodSpecOf(object);
      Value out = object;
      for (const char* list : kContainerLists) {
        doc::ListBuilder containers(Value::List(doc::Items(spec, list)));
        for (Value& container : containers.items())
          container = WithMember(container, {"securityContext", field}, value, arena);
        if (containers.size() != 0)
          out = WithInPodSpec(out, {list}, containers.Build(arena), arena);
      }
      return out;
    };
  }

  // Returns the container's CPU and memory limits and requests. A missing request gets the limit's
  // value, as it does when the container is created.
  static Value CpuAndMemoryOf(const Value& container, base::Arena& arena) {
    Value out = Value::EmptyMap();
    for (const char* resource : {"cpu", "memory"}) {
      const Value limit = doc::FieldAt(container, {"resources", "limits", resource});
      const Value request = doc::FieldAt(container, {"resources", "requests", resource});
      out = WithMember(out, {"limits", resource}, limit, arena);
      out = WithMember(out, {"requests", resource}, request.is_null() ? limit : request, arena);
    }
    return out;
  }

  // Returns a function that sets the given limits and requests of the named container. It keeps all
  // others, because a resize cannot remove one.
  Suspect::Place Resize(std::string_view name) const {
    return [name, &arena = arena_](const Value& pod, const Value& resources) {
      const Value spec = PodSpecOf(pod);
      doc::ListBuilder containers(Value::List(doc::Items(spec, "containers")));
      for (Value& container : containers.items()) {
        if (container.StringAt("name") != name) continue;
        for (const char* bound : {"limits", "requests"}) {
          for (const char* resource : {"cpu", "memory"}) {
            if (const Value value = doc::FieldAt(resources, {bound, resource}); !value.is_null())
              container = WithMember(container, {"resources", bound, resource}, value, arena);
          }
        }
      }
      return WithInPodSpec(pod, {"containers"}, containers.Build(arena), arena);
    };
  }

  const Value failing_;
  const Value passing_;
  const schema::TypeTable& types_;
  base::Arena& arena_;
};

}  // namespace

doc::Path ReplicasPath(const Value& object, const schema::TypeTable& types) {
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->FindSubresource("scale") == nullptr) return {};
  if (!kind->replicas_path.starts_with('.')) return {"spec", "replicas"};
  return doc::ParsePath(kind->replicas_path.substr(1)).value_or({});
}

std::vector<Suspect> SuspectsOf(Move move, const Value& failing, const Value& passing,
                                const schema::TypeTable& types, base::Arena& arena) {
  const Mover mover(failing, passing, types, arena);
  switch (move) {
    case Move::kInitContainer:
    case Move::kDebugContainer:
      return mover.Containers(move);
    case Move::kSecurityContext:
      return mover.SecurityContexts();
    case Move::kResize:
      return mover.Resizes();
    case Move::kScale:
      return mover.Scalings();
  }
  return {};
}

}  // namespace portcullis::gaps
