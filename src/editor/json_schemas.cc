#include "editor/json_schemas.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "editor/schema_nodes.h"
#include "editor/test_fields.h"
#include "json/json.h"
#include "policy/kyverno/crds/crds.h"
#include "project/config/config.h"

namespace portcullis::editor {
namespace {

using doc::Value;

constexpr std::string_view kFileSorts[] = {"policy", "exception", "test",
                                           "values", "user-info", "config"};
constexpr std::string_view kNativeGroup = "admissionregistration.k8s.io";

std::string ApiVersionOf(const schema::Kind& kind) {
  return std::string(kind.group) + "/" + std::string(kind.version);
}

// Lists every version of the native and Kyverno policy kinds, bindings and exceptions.
class PolicyKinds {
 public:
  explicit PolicyKinds(base::Arena& arena) {
    for (const Value& crd : policy::kyverno::PolicyCrds(arena))
      PC_CHECK(types_.AddCrd(crd).empty());
    for (const schema::Kind* kind : types_.All()) {
      const bool is_native = kind->group == kNativeGroup && kind->version == "v1" &&
                             kind->kind.contains("AdmissionPolicy");
      if (is_native) {
        all_.push_back(*kind);
        if (!kind->kind.starts_with("Mutating")) continue;
        // The loader reads these versions as v1.
        for (const char* version : {"v1beta1", "v1alpha1"})
          all_.emplace_back(*kind).version = version;
      } else if (kind->custom) {
        all_.push_back(*kind);
      }
    }
  }

  const std::vector<schema::Kind>& all() const { return all_; }

 private:
  schema::TypeTable types_;
  std::vector<schema::Kind> all_;
};

class FileSchemas : SchemaNodes {
 public:
  explicit FileSchemas(base::Arena& arena) : SchemaNodes(arena, /*ignores_case=*/false) {}

  // Returns the schema for a file of policies. With `allows_others`, the file may also hold other
  // objects, such as parameters and RBAC roles. Those are not checked, but an unknown kind in a
  // policy's API group is an error.
  Value Policies(std::span<const schema::Kind> kinds, bool allows_others) {
    std::map<std::string, std::vector<std::string_view>> by_version;
    std::set<std::string_view> names;
    doc::ListBuilder cases;
    for (const schema::Kind& kind : kinds) {
      by_version[ApiVersionOf(kind)].push_back(kind.kind);
      names.insert(kind.kind);
      cases.Add(Case({{"apiVersion", Text(ApiVersionOf(kind))}, {"kind", Text(kind.kind)}},
                     Definition(kind)));
    }
    std::vector<std::string_view> versions;
    for (const auto& [version, served] : by_version) {
      versions.push_back(version);
      // Allow other kinds in admissionregistration.k8s.io, which also has the webhook
      // configurations.
      if (allows_others && version.starts_with(kNativeGroup)) continue;
      const Value kind = Object({{"kind", Object({{"enum", Texts(served)}})}});
      cases.Add(Case({{"apiVersion", Text(version)}}, Object({{"properties", kind}})));
    }
    const std::vector<std::string_view> sorted(names.begin(), names.end());
    return Object({
        {"type", List({Text("object"), Text("null")})},
        {"required", List({Text("apiVersion"), Text("kind")})},
        {"properties", Object({{"apiVersion", Choice(versions, allows_others, ".apiVersion")},
                               {"kind", Choice(sorted, allows_others, ".kind")}})},
        {"allOf", cases.Build(arena())},
        {"definitions", definitions_.Build(arena())},
    });
  }

  // Returns the schema for a table of test-file fields. As in Go's JSON decoder, their names may
  // have any letter case.
  Value Table(std::span<const doc::Field> fields, const std::string& name) const {
    return SchemaNodes(arena(), /*ignores_case=*/true)
        .Node(doc::Field{"", doc::FieldType::kObject, fields}, name);
  }

  Value Config(std::span<const project::ConfigKey> keys, bool is_environment = false) const {
    doc::MapBuilder properties;
    for (const project::ConfigKey& key : keys) {
      if (is_environment && !key.is_per_environment) continue;
      const Value node = key.type != project::ConfigType::kEnvironments
                             ? Node(project::FieldOf(key), "")
                             : Object({{"type", List({Text("object"), Text("null")})},
                                       {"additionalProperties", Config(keys, true)}});
      properties.Set(key.name, doc::WithEntry(arena(), node, "description", Text(key.description)));
    }
    return Object({{"type", List({Text("object"), Text("null")})},
                   {"additionalProperties", Value::Bool(false)},
                   {"properties", properties.Build(arena())}});
  }

  Value Document(std::string_view name, const Value& body) const {
    doc::MapBuilder out(Object({{"$schema", Text("http://json-schema.org/draft-07/schema#")},
                                {"title", Text("Portcullis: " + std::string(name))}}));
    for (const doc::MapEntry& entry : body.as_map()) out.Set(entry.key, entry.value);
    // Copy the schema through JSON, because the body borrows names and defaults from the type
    // table, which is destroyed before the arena.
    return *json::Parse(arena().CopyString(json::ToString(out.Build(arena()))), arena());
  }

 private:
  // Returns a schema for one of `values`. With `allows_others`, the values are only suggestions,
  // and any string is valid.
  Value Choice(std::span<const std::string_view> values, bool allows_others,
               std::string_view path) const {
    const Value known = Object({{"enum", Texts(values)}});
    const Value any = Object({{"anyOf", List({known, Object({{"type", Text("string")}})})}});
    return Described(allows_others ? any : known, path);
  }

  // Returns an `if`/`then` schema that applies `then` to the documents whose fields have these
  // values.
  Value Case(std::initializer_list<std::pair<std::string_view, Value>> values,
             const Value& then) const {
    doc::MapBuilder properties;
    std::vector<std::string_view> names;
    for (const auto& [name, value] : values) {
      properties.Set(name, Object({{"const", value}}));
      names.push_back(name);
    }
    const Value condition =
        Object({{"properties", properties.Build(arena())}, {"required", Texts(names)}});
    return Object({{"if", condition}, {"then", then}});
  }

  // Returns a `$ref` to the kind's schema, and adds that schema to the definitions. Versions and
  // kinds with the same fields share one definition.
  Value Definition(const schema::Kind& kind) {
    const std::string path = std::string(kind.kind) + ".spec";
    const Value spec = Described(Node(*kind.schema->Child("spec"), path, true), path);
    const Value node = Object({
        {"required", List({Text("metadata"), Text("spec")})},
        {"additionalProperties", Value::Bool(false)},
        {"properties", Object({{"apiVersion", Described(Value::EmptyMap(), ".apiVersion")},
                               {"kind", Described(Value::EmptyMap(), ".kind")},
                               {"metadata", Metadata()},
                               {"spec", spec},
                               {"status", Described(Value::EmptyMap(), ".status")}})},
    });
    const std::string_view name = arena().Join({kind.kind, ".", kind.version, ".", kind.group});
    const auto [known, is_new] = names_.try_emplace(json::ToString(node), name);
    if (is_new) definitions_.Set(name, node);
    return Object({{"$ref", Text(arena().Join({"#/definitions/", known->second}))}});
  }

  doc::MapBuilder definitions_;
  // Maps the JSON text of each definition to its name.
  std::map<std::string, std::string_view> names_;
};

}  // namespace

std::vector<std::string> SchemaNames() {
  base::Arena arena;
  const PolicyKinds kinds(arena);
  std::set<std::string_view> sorted;
  for (const schema::Kind& kind : kinds.all()) sorted.insert(kind.kind);
  // The kind `Policy` gets no schema of its own, because its name collides with the file type
  // `policy`, which includes it.
  sorted.erase("Policy");
  std::vector<std::string> out(std::begin(kFileSorts), std::end(kFileSorts));
  out.insert(out.end(), sorted.begin(), sorted.end());
  return out;
}

base::Result<Value> JsonSchema(std::string_view name,
                               std::span<const project::ConfigKey> config_keys,
                               base::Arena& arena) {
  const std::vector<std::string> names = SchemaNames();
  const auto known = std::ranges::find_if(
      names, [name](const std::string& other) { return base::EqualsIgnoringCase(name, other); });
  if (known == names.end()) {
    base::Error error(base::ErrorCode::kNotFound,
                      "there is no schema \"" + std::string(name) + "\"");
    const std::string_view near = base::ClosestName(name, names);
    error.hint = near.empty() ? "expected one of " + base::Join(names)
                              : "did you mean " + std::string(near) + "?";
    return error;
  }
  const std::string& sort = *known;
  FileSchemas schemas(arena);
  if (sort == "config") return schemas.Document(sort, schemas.Config(config_keys));
  if (sort == "test") return schemas.Document(sort, schemas.Table(TestFields(), "Test"));
  if (sort == "values") return schemas.Document(sort, schemas.Table(ValuesFields(), "Values"));
  if (sort == "user-info") return schemas.Document(sort, schemas.Table(UserFields(), "UserInfo"));
  const PolicyKinds kinds(arena);
  const std::string_view wanted = sort == "exception" ? "PolicyException" : std::string_view(sort);
  std::vector<schema::Kind> chosen = kinds.all();
  if (sort != "policy")
    std::erase_if(chosen, [wanted](const schema::Kind& kind) { return kind.kind != wanted; });
  return schemas.Document(sort, schemas.Policies(chosen, sort == "policy"));
}

}  // namespace portcullis::editor
