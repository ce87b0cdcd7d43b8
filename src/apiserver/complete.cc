#include "apiserver/complete.h"

#include <cstdint>
#include <cstdio>
#include <set>
#include <string>
#include <vector>

#include "apiserver/defaulting/rules.h"
#include "apiserver/defaulting/steps.h"
#include "doc/accessors.h"
#include "doc/edit.h"

namespace portcullis::apiserver {
namespace {

constexpr std::string_view kNamelessNamespace = "default";

// FNV-1a, whose results are the same in every process.
std::uint64_t StableHash(std::uint64_t state, std::string_view text) {
  for (const char c : text) {
    state = (state ^ static_cast<unsigned char>(c)) * 0x100000001B3ULL;
  }
  return (state ^ 0xFF) * 0x100000001B3ULL;  // ends the text
}

bool SameMember(const doc::Value& a, const doc::Value& b, std::string_view name) {
  return doc::DataEqual(doc::FieldAt(a, name), doc::FieldAt(b, name));
}

bool HasNodePorts(const doc::Value& spec) {
  const std::string_view type = spec.StringAt("type");
  return type == "NodePort" ||
         (type == "LoadBalancer" && doc::BoolAt(spec, "allocateLoadBalancerNodePorts", true));
}

bool HasHealthPort(const doc::Value& spec) {
  return spec.StringAt("type") == "LoadBalancer" &&
         spec.StringAt("externalTrafficPolicy") == "Local";
}

std::int64_t NodePort(const doc::Value& port) {
  const doc::Value number = doc::FieldAt(port, "nodePort");
  return number.is_int() ? number.as_int() : 0;
}

// What the server does to the object of an UPDATE after the mutating phase.
class Update {
 public:
  Update(const doc::Value& object, const doc::Value& old, const schema::Kind& kind,
         base::Arena& arena)
      : object_(object), old_(old), kind_(kind), arena_(arena) {}

  // PUT or PATCH of the object itself.
  doc::Value Whole(const ServerFacts& facts) {
    KeepMetadata();
    if (kind_.FindSubresource("status") != nullptr) Restore("status");
    if (kind_.group.empty() && kind_.kind == "Service") KeepService(facts);
    if (kind_.group.empty() && kind_.kind == "Namespace") {
      const doc::Value finalizers = doc::FieldAt(doc::FieldAt(old_, "spec"), "finalizers");
      if (!finalizers.is_null())
        Set("spec", With(doc::FieldAt(object_, "spec"), "finalizers", finalizers));
    }
    CountGeneration();
    return object_;
  }

  // `status` may only change the status; of a custom resource not even labels.
  doc::Value Status() {
    KeepMetadata();
    if (kind_.custom) {
      const doc::Value status = doc::FieldAt(object_, "status");
      object_ = old_;
      if (status.is_null()) {
        object_ = doc::WithoutEntry(arena_, object_, "status");
      } else {
        Set("status", status);
      }
    } else {
      Restore("spec");
    }
    const doc::Value quality = doc::FieldAt(doc::FieldAt(old_, "status"), "qosClass");
    const doc::Value status = doc::FieldAt(object_, "status");
    if (!quality.is_null() && doc::FieldAt(status, "qosClass").is_null()) {
      Set("status", With(status, "qosClass", quality));
    }
    return object_;
  }

  // `scale` is made anew from what it belongs to: only the number is the client's.
  doc::Value Scale() {
    const doc::Value spec = doc::FieldAt(object_, "spec");
    object_ = old_;
    Set("spec", spec);
    return object_;
  }

  // `ephemeralcontainers` of a Pod.
  doc::Value EphemeralContainers() {
    const doc::Value containers =
        doc::FieldAt(doc::FieldAt(object_, "spec"), "ephemeralContainers");
    object_ = old_;
    const doc::Value spec = doc::FieldAt(old_, "spec");
    Set("spec", containers.is_null() ? doc::WithoutEntry(arena_, spec, "ephemeralContainers")
                                     : With(spec, "ephemeralContainers", containers));
    CountGeneration();
    return object_;
  }

 private:
  doc::Value With(const doc::Value& map, std::string_view name, const doc::Value& value) {
    return doc::WithEntry(arena_, map.is_map() ? map : doc::Value::EmptyMap(), name, value);
  }
  void Set(std::string_view name, const doc::Value& value) { object_ = With(object_, name, value); }

  // The member as it was, also if it was not there.
  static doc::Value Restored(base::Arena& arena, const doc::Value& map, const doc::Value& old,
                             std::string_view name) {
    const doc::Value* value = doc::Member(old, name);
    if (value != nullptr) return doc::WithEntry(arena, map, name, *value);
    return doc::Member(map, name) == nullptr ? map : doc::WithoutEntry(arena, map, name);
  }
  void Restore(std::string_view name) { object_ = Restored(arena_, object_, old_, name); }

  void KeepMetadata() {
    const doc::Value old = doc::FieldAt(old_, "metadata");
    doc::Value metadata = doc::FieldAt(object_, "metadata");
    if (!metadata.is_map()) metadata = doc::Value::EmptyMap();
    for (const std::string_view name : {"generation", "creationTimestamp", "deletionTimestamp"}) {
      metadata = Restored(arena_, metadata, old, name);
    }
    for (const std::string_view name : {"uid", "resourceVersion", "deletionGracePeriodSeconds"}) {
      const doc::Value* value = doc::Member(old, name);
      if (value != nullptr && doc::Member(metadata, name) == nullptr) {
        metadata = With(metadata, name, *value);
      }
    }
    Set("metadata", metadata);
  }

  // Does the update ask for something else than before? Metadata does not count, except the
  // annotations of a Deployment, which its ReplicaSets copy.
  bool AsksForChange() const {
    for (const doc::Value* side : {&object_, &old_}) {
      for (const doc::MapEntry& entry : side->as_map()) {
        const std::string_view name = entry.key.as_string();
        if (name == "metadata" || (name == "status" && !kind_.custom)) continue;
        if (!SameMember(object_, old_, name)) return true;
      }
    }
    return kind_.group == "apps" && kind_.kind == "Deployment" &&
           !SameMember(doc::FieldAt(object_, "metadata"), doc::FieldAt(old_, "metadata"),
                       "annotations");
  }

  void CountGeneration() {
    const doc::Value generation = doc::FieldAt(doc::FieldAt(old_, "metadata"), "generation");
    // A CSIDriver gets its first generation when it is updated.
    if ((!generation.is_int() && kind_.kind != "CSIDriver") || !AsksForChange()) return;
    Set("metadata", With(doc::FieldAt(object_, "metadata"), "generation",
                         doc::Value::Int(generation.is_int() ? generation.as_int() + 1 : 1)));
  }

  // What a Service was given stays with it, as far as its type still needs it.
  void KeepService(const ServerFacts& facts) {
    const doc::Value old = doc::FieldAt(old_, "spec");
    doc::Value spec = doc::FieldAt(object_, "spec");
    if (!old.is_map() || !spec.is_map()) return;
    const auto keep = [&](std::string_view name) {
      const doc::Value value = doc::FieldAt(old, name);
      if (!value.is_null() && doc::FieldAt(spec, name).is_null()) spec = With(spec, name, value);
    };
    if (old.StringAt("type") != "ExternalName" && spec.StringAt("type") != "ExternalName") {
      for (const std::string_view name :
           {"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"}) {
        keep(name);
      }
    }
    if (const doc::Value address = doc::FieldAt(spec, "clusterIP");
        address.is_string() && !SameMember(spec, old, "clusterIP") &&
        SameMember(spec, old, "clusterIPs")) {
      spec = With(spec, "clusterIPs", doc::MakeList(arena_, {&address, 1}));
    }
    spec = WithoutObsoleteFields(old, spec);
    if (HasNodePorts(old) && HasNodePorts(spec)) spec = KeepNodePorts(old, spec);
    if (HasHealthPort(old) && HasHealthPort(spec)) keep("healthCheckNodePort");
    thread_local Workspace workspace;
    workspace.Reset(arena_);
    Fields fields(workspace, spec);
    AllocateService(fields, facts);
    Set("spec", fields.changed() ? fields.Build() : spec);
  }

  // When a Service changes its type, unchanged fields that only the old type allows are dropped.
  doc::Value WithoutObsoleteFields(const doc::Value& old, doc::Value spec) {
    const auto leaves = [&](const auto& has) { return has(old) && !has(spec); };
    const auto drop = [&](std::initializer_list<std::string_view> names) {
      for (const std::string_view name : names) {
        if (SameMember(spec, old, name)) spec = doc::WithoutEntry(arena_, spec, name);
      }
    };
    const auto has_address = [](const doc::Value& s) {
      return s.StringAt("type") != "ExternalName";
    };
    const auto balanced = [](const doc::Value& s) { return s.StringAt("type") == "LoadBalancer"; };
    const auto on_nodes = [&](const doc::Value& s) {
      return balanced(s) || s.StringAt("type") == "NodePort";
    };
    const auto external = [&](const doc::Value& s) {
      return on_nodes(s) || (has_address(s) && !doc::Items(s, "externalIPs").empty());
    };
    if (leaves(has_address)) drop({"clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"});
    if (leaves(HasHealthPort)) drop({"healthCheckNodePort"});
    if (leaves(balanced)) drop({"allocateLoadBalancerNodePorts", "loadBalancerClass"});
    if (leaves(external)) drop({"externalTrafficPolicy"});
    if (!leaves(on_nodes)) return spec;
    std::set<std::int64_t> known = {0};
    for (const doc::Value& port : doc::Items(old, "ports")) known.insert(NodePort(port));
    std::vector<doc::Value> ports;
    for (const doc::Value& port : doc::Items(spec, "ports")) {
      if (!port.is_map() || !known.contains(NodePort(port))) return spec;
      ports.push_back(doc::WithoutEntry(arena_, port, "nodePort"));
    }
    return ports.empty() ? spec : With(spec, "ports", doc::MakeList(arena_, ports));
  }

  // Ports of the same name keep their node port, unless another one took it.
  doc::Value KeepNodePorts(const doc::Value& old, const doc::Value& spec) {
    std::set<std::int64_t> taken;
    for (const doc::Value& port : doc::Items(spec, "ports")) taken.insert(NodePort(port));
    std::vector<doc::Value> ports;
    for (const doc::Value& port : doc::Items(spec, "ports")) {
      ports.push_back(port);
      if (NodePort(port) != 0) continue;
      for (const doc::Value& before : doc::Items(old, "ports")) {
        const std::int64_t number = NodePort(before);
        if (before.StringAt("name") != port.StringAt("name") || taken.contains(number)) continue;
        ports.back() = With(port, "nodePort", doc::Value::Int(number));
      }
    }
    return ports.empty() ? spec : With(spec, "ports", doc::MakeList(arena_, ports));
  }

  doc::Value object_;
  const doc::Value& old_;
  const schema::Kind& kind_;
  base::Arena& arena_;
};

std::string_view OfflineUid(const doc::Value& object, base::Arena& arena) {
  const doc::Value metadata = doc::FieldAt(object, "metadata");
  std::uint64_t halves[2] = {0xCBF29CE484222325ULL, 0x84222325CBF29CE4ULL};
  for (std::uint64_t& half : halves) {
    half = StableHash(half, schema::ParseApiVersion(object.StringAt("apiVersion")).group);
    half = StableHash(half, object.StringAt("kind"));
    half = StableHash(half, metadata.StringAt("namespace", kNamelessNamespace));
    half = StableHash(half, metadata.StringAt("name"));
  }
  char text[37];  // the form of a random UUID (version 4)
  std::snprintf(
      text, sizeof text, "%08x-%04x-4%03x-%04x-%012llx", static_cast<unsigned>(halves[0] >> 32),
      static_cast<unsigned>(halves[0] >> 16 & 0xFFFF), static_cast<unsigned>(halves[0] & 0xFFF),
      static_cast<unsigned>(0x8000 | (halves[1] >> 48 & 0x3FFF)),
      static_cast<unsigned long long>(halves[1] & 0xFFFFFFFFFFFFULL));
  return arena.CopyString(text);
}

// The old Scale; where only the scaled object is known, what a server makes of it.
doc::Value ScaleOf(const doc::Value& old, const doc::Value& object, base::Arena& arena) {
  if (old.StringAt("kind") == "Scale") return old;
  const doc::Value old_metadata = doc::FieldAt(old, "metadata");
  doc::Value metadata = doc::Value::EmptyMap();
  for (const char* name : {"name", "namespace", "uid", "resourceVersion", "creationTimestamp"}) {
    const doc::Value* value = doc::Member(old_metadata, name);
    if (value != nullptr) metadata = doc::WithEntry(arena, metadata, name, *value);
  }
  const doc::Value* replicas = doc::Member(doc::FieldAt(old, "status"), "replicas");
  doc::Value status = doc::WithEntry(arena, doc::Value::EmptyMap(), "replicas",
                                     replicas != nullptr ? *replicas : doc::Value::Int(0));
  std::string selector;
  const doc::Value labels =
      doc::FieldAt(doc::FieldAt(doc::FieldAt(old, "spec"), "selector"), "matchLabels");
  if (labels.is_map()) {
    for (const doc::MapEntry& label : labels.as_map()) {
      if (!selector.empty()) selector += ',';
      selector += label.key.as_string();
      selector += '=';
      if (label.value.is_string()) selector += label.value.as_string();
    }
  }
  if (!selector.empty()) {
    status = doc::WithEntry(arena, status, "selector", doc::MakeString(arena, selector));
  }
  return doc::WithEntry(arena, doc::WithEntry(arena, object, "metadata", metadata), "status",
                        status);
}

// Every write leaves its manager in the object.
doc::Value WithManager(const doc::Value& object, const ServerFacts& facts, base::Arena& arena) {
  const doc::Value metadata = doc::FieldAt(object, "metadata");
  if (facts.manager.empty() || !metadata.is_map()) return object;
  const doc::MapEntry entry[] = {
      {doc::Value::String("manager"), doc::MakeString(arena, facts.manager)},
      {doc::Value::String("operation"), doc::Value::String("Update")},
      {doc::Value::String("apiVersion"), doc::MakeString(arena, object.StringAt("apiVersion"))}};
  const doc::Value fields = doc::MakeMap(arena, entry);
  const doc::Value managers = doc::MakeList(arena, std::span<const doc::Value>(&fields, 1));
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithEntry(arena, metadata, "managedFields", managers));
}

}  // namespace

ServerFacts OfflineFacts(const match::AdmissionRequest& request, std::string_view now,
                         base::Arena& arena) {
  ServerFacts facts;
  facts.uid = OfflineUid(request.object, arena);
  facts.creation_timestamp = now;
  facts.cluster_ip = "10.0.0.10";
  facts.node_port = 30000;
  const doc::Value& user = request.user_info;
  if (!user.is_map()) return facts;
  facts.username = user.StringAt("username");
  facts.user_uid = user.StringAt("uid");
  if (const doc::Value* groups = user.Find("groups")) facts.groups = *groups;
  if (const doc::Value* extra = user.Find("extra")) facts.user_extra = *extra;
  return facts;
}

PluginResult CompleteForMutation(const match::AdmissionRequest& request,
                                 const schema::TypeTable& types, const PluginObjects& cluster,
                                 base::Arena& arena, std::vector<Warning>* warnings,
                                 std::string_view now) {
  match::AdmissionRequest completed = request;
  if (request.object.is_map()) {
    DefaultOptions options;
    options.plugins = false;
    options.warnings = warnings;
    options.now = now;
    if (!request.ns.empty()) options.namespace_name = request.ns;
    completed.object = Default(request.object, types, arena, options);
    const doc::Value metadata = doc::FieldAt(completed.object, "metadata");
    const doc::Value version =
        doc::FieldAt(doc::FieldAt(request.old_object, "metadata"), "resourceVersion");
    // A client that names no version gets that which is there.
    if (request.operation == match::Operation::kUpdate && !version.is_null() &&
        doc::FieldAt(metadata, "resourceVersion").is_null()) {
      completed.object = doc::WithEntry(
          arena, completed.object, "metadata",
          doc::WithEntry(arena, metadata.is_map() ? metadata : doc::Value::EmptyMap(),
                         "resourceVersion", version));
    }
  }
  return RunMutatingPlugins(completed, cluster, arena);
}

doc::Value CompleteForValidation(const match::AdmissionRequest& request,
                                 const schema::TypeTable& types, base::Arena& arena,
                                 const ServerFacts& facts) {
  const std::string_view subresource = request.sub_resource;
  const schema::Kind* kind = types.FindKindOf(request.object);
  if (kind == nullptr || kind->schema == nullptr) return request.object;
  if (request.operation == match::Operation::kCreate) {
    if (subresource.empty()) {
      return WithManager(ServerFill(request.object, types, arena, facts), facts, arena);
    }
    if (subresource != "token") return request.object;
    doc::Value metadata = doc::FieldAt(request.object, "metadata");
    if (!metadata.is_map()) metadata = doc::Value::EmptyMap();
    metadata = doc::WithEntry(arena, metadata, "uid", doc::MakeString(arena, facts.uid));
    metadata = doc::WithEntry(arena, metadata, "creationTimestamp",
                              doc::MakeString(arena, facts.creation_timestamp));
    return doc::WithEntry(arena, request.object, "metadata", metadata);
  }
  if (request.operation != match::Operation::kUpdate || !request.old_object.is_map()) {
    return request.object;
  }
  if (subresource == "scale") {
    const doc::Value old = ScaleOf(request.old_object, request.object, arena);
    return Update(request.object, old, *kind, arena).Scale();
  }
  Update update(request.object, request.old_object, *kind, arena);
  if (subresource.empty()) return WithManager(update.Whole(facts), facts, arena);
  if (subresource == "status") return update.Status();
  if (subresource == "ephemeralcontainers") return update.EphemeralContainers();
  return request.object;
}

}  // namespace portcullis::apiserver
