#include "apiserver/defaulting/defaulting.h"

#include <span>

#include "apiserver/decode.h"
#include "apiserver/defaulting/rules.h"
#include "apiserver/defaulting/steps.h"
#include "apiserver/plugins.h"

namespace portcullis::apiserver {

namespace {

bool IsPod(const schema::Kind& kind) { return kind.group.empty() && kind.kind == "Pod"; }

// Does it name a namespace just when its kind has one?
bool HasItsNamespace(const doc::Value& metadata, const schema::Kind& kind) {
  return kind.namespaced ? !metadata.StringAt("namespace").empty()
                         : metadata.Find("namespace") == nullptr;
}

// The namespace of the request becomes the object's; what has no namespace loses it.
void SettleNamespace(Fields& metadata, const schema::Kind& kind, std::string_view name) {
  if (kind.plural.empty()) return;
  if (!kind.namespaced) {
    metadata.Remove("namespace");
  } else if (metadata.GetString("namespace").empty() && !name.empty()) {
    metadata.SetString("namespace", name);
  }
}

}  // namespace

doc::Value Default(const doc::Value& object, const schema::TypeTable& types, base::Arena& arena,
                   const DefaultOptions& options) {
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->schema == nullptr) return object;
  thread_local Workspace workspace;
  workspace.Reset(arena);
  workspace.root = kind;
  workspace.is_pod = IsPod(*kind);
  workspace.rules = options.defaults;
  workspace.stored = options.stored;
  workspace.now = options.now;
  workspace.warnings = options.warnings;
  doc::Value out = kind->custom ? DefaultCustom(workspace, object, *kind->schema)
                                : Normalise(workspace, object, *kind->schema);
  const doc::Value* metadata = out.Find("metadata");
  if (metadata != nullptr && metadata->is_map() && !HasItsNamespace(*metadata, *kind)) {
    Fields fields(workspace, out);
    fields.Edit("metadata", false, [&](Fields& edited) {
      SettleNamespace(edited, *kind, arena.CopyString(options.namespace_name));
    });
    if (fields.changed()) out = fields.Build();
  }
  if (!options.plugins || kind->custom || kind->plural.empty()) return out;
  match::AdmissionRequest request;
  request.resource = {kind->group, kind->version, kind->plural};
  request.object = out;
  PluginObjects cluster;
  cluster.service_accounts = options.service_accounts;
  return RunMutatingPlugins(request, cluster, arena).object;
}

namespace {

constexpr std::size_t kDefaultingMaxDepth = 400;

bool DefaultingSameHandle(const doc::Value& a, const doc::Value& b) {
  return std::memcmp(&a, &b, sizeof a) == 0;
}

doc::Value Walk(Workspace& workspace, const doc::Value& value, const schema::Schema& schema,
                bool root, bool preserves);

doc::Value WalkBelow(Workspace& workspace, const doc::Value& value, const schema::Schema& schema,
                     std::string_view name, std::size_t index, bool preserves = false) {
  workspace.path.push_back({name, index});
  const doc::Value result = Walk(workspace, value, schema, false, preserves);
  workspace.path.pop_back();
  return result;
}

// For values that the schema says nothing about: every field in them is unknown.
constexpr schema::Schema kNoSchema;

bool AllowsAnyProperty(const schema::Schema& schema) {
  return schema.constraints != nullptr &&
         schema.constraints->Find("additionalProperties") != nullptr;
}

bool IsObjectField(std::string_view name) {
  return name == "apiVersion" || name == "kind" || name == "metadata";
}

doc::Value WalkMetadata(Workspace& workspace, const doc::Value& metadata) {
  static const schema::Schema* const type =
      schema::FindBuiltinType("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta");
  // Normalising would drop `name: []` as empty, and validation would not see the wrong type.
  if (!CheckDecode(*type, metadata).error.empty()) return metadata;
  workspace.path.push_back({"metadata", 0});
  const doc::Value result = Normalise(workspace, metadata, *type);
  workspace.path.pop_back();
  return result;
}

doc::Value WalkObject(Workspace& workspace, const doc::Value& value, const schema::Schema& schema,
                      bool embedded, bool preserves) {
  Fields fields(workspace);
  const std::span<const doc::MapEntry> entries = value.as_map();
  const auto hashes = value.key_hashes();
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const std::string_view name = entries[i].key.as_string();
    doc::Value child = entries[i].value;
    if (embedded && IsObjectField(name)) {
      if (name == "metadata" && child.is_map()) child = WalkMetadata(workspace, child);
    } else if (const schema::Schema* below = schema.Child(name)) {
      if (child.is_null() && !below->nullable() && workspace.rules) {
        if (below->default_value == nullptr) {
          fields.set_changed();
          continue;
        }
        child = *below->default_value;
      }
      child = WalkBelow(workspace, child, *below, name, 0);
    } else if (AllowsAnyProperty(schema)) {
      child = WalkBelow(workspace, child, kNoSchema, name, 0);
    } else if (!preserves) {
      if (workspace.warnings != nullptr) WarnUnknownField(workspace, name);
      fields.set_changed();
      continue;
    }
    if (!DefaultingSameHandle(child, entries[i].value)) fields.set_changed();
    fields.Append(entries[i].key, hashes[i], child);
  }
  for (const schema::Field& field : schema.fields()) {
    if (!workspace.rules) break;
    if (field.schema->default_value == nullptr || fields.Has(field.name)) continue;
    const doc::Value child =
        WalkBelow(workspace, *field.schema->default_value, *field.schema, field.name, 0);
    fields.Set(field.name, child);
  }
  return fields.changed() ? fields.Build() : value;
}

doc::Value WalkList(Workspace& workspace, const doc::Value& value, const schema::Schema& element,
                    bool preserves) {
  const std::size_t mark = workspace.items.size();
  bool changed = false;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const doc::Value item = value.as_list()[i];
    doc::Value child = item;
    if (child.is_null() && !element.nullable() && element.default_value != nullptr &&
        workspace.rules) {
      child = *element.default_value;
    }
    child = WalkBelow(workspace, child, element, {}, i, preserves);
    changed = changed || !DefaultingSameHandle(child, item);
    workspace.items.push_back(child);
  }
  const doc::Value result =
      changed ? doc::MakeList(*workspace.arena,
                              std::span<const doc::Value>(workspace.items.data() + mark,
                                                          workspace.items.size() - mark))
              : value;
  workspace.items.resize(mark);
  return result;
}

doc::Value Walk(Workspace& workspace, const doc::Value& value, const schema::Schema& schema,
                bool root, bool preserves) {
  if (workspace.path.size() > kDefaultingMaxDepth) return value;
  // A list passes this on to its items.
  preserves = preserves || schema.has(schema::Schema::kPreserveUnknown);
  if (value.is_map() &&
      (schema.kind == schema::NodeKind::kObject || schema.kind == schema::NodeKind::kMap ||
       schema.kind == schema::NodeKind::kAny)) {
    // A node without a type and without any rule about its contents keeps them only by the flag.
    return WalkObject(workspace, value, schema, root || schema.has(schema::Schema::kEmbedded),
                      preserves);
  }
  if (value.is_list() && schema.kind == schema::NodeKind::kList && schema.element != nullptr) {
    return WalkList(workspace, value, *schema.element, preserves);
  }
  // The schema accepts a list for a string with a format, so only pruning finds objects in it.
  if (value.is_list() && !preserves) return WalkList(workspace, value, kNoSchema, false);
  return value;
}

}  // namespace

doc::Value DefaultCustom(Workspace& workspace, const doc::Value& object,
                         const schema::Schema& schema) {
  return object.is_map() ? Walk(workspace, object, schema, true, false) : object;
}

}  // namespace portcullis::apiserver
