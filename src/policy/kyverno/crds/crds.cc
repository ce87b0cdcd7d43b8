#include "policy/kyverno/crds/crds.h"

#include <span>
#include <string>
#include <string_view>

#include "base/strings.h"
#include "doc/edit.h"
#include "doc/fields.h"
#include "json/json.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/fields.h"
#include "policy/kyverno/classic/fields.h"
#include "policy/kyverno/common/literals.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

struct PrinterColumn {
  std::string_view name;
  std::string_view type;
  std::string_view path;
  bool wide = false;  // shown only by `kubectl get -o wide`
};

constexpr PrinterColumn kAgeColumn = {"Age", "date", ".metadata.creationTimestamp"};
constexpr PrinterColumn kClassicColumns[] = {
    {"Admission", "boolean", ".spec.admission"},
    {"Background", "boolean", ".spec.background"},
    {"Ready", "string", R"(.status.conditions[?(@.type == "Ready")].status)"},
    kAgeColumn,
    {"Failure policy", "string", ".spec.failurePolicy", true},
    {"Validate", "integer", ".status.rulecount.validate", true},
    {"Mutate", "integer", ".status.rulecount.mutate", true},
    {"Generate", "integer", ".status.rulecount.generate", true},
    {"Verify images", "integer", ".status.rulecount.verifyimages", true},
    // A column shows only the first value that its path finds, and a rule's action overrides the
    // policy's. The next column tells if a later rule enforces.
    {"Action", "string",
     ".spec['rules.*.validate.failureAction','rules.*.verifyImages.*.failureAction',"
     "'validationFailureAction']"},
    {"Enforced rule", "string", R"(.spec.rules[?(@.validate.failureAction == "Enforce")].name)"},
    {"Message", "string", R"(.status.conditions[?(@.type == "Ready")].message)"},
};
constexpr PrinterColumn kCelReadyColumn = {"Ready", "string", ".status.conditionStatus.ready"};
constexpr PrinterColumn kCelMessageColumn = {"Message", "string", ".status.conditionStatus.message",
                                             true};
constexpr PrinterColumn kCelColumns[] = {kAgeColumn, kCelReadyColumn, kCelMessageColumn};
constexpr PrinterColumn kValidatingColumns[] = {
    kAgeColumn,
    kCelReadyColumn,
    {"Action", "string", ".spec.validationActions"},
    kCelMessageColumn,
};
constexpr PrinterColumn kScheduleColumns[] = {{"Schedule", "string", ".spec.schedule"}, kAgeColumn};
constexpr PrinterColumn kGlobalEntryColumns[] = {
    kAgeColumn,
    {"Refresh interval", "string", ".spec.apiCall.refreshInterval"},
    {"Last refresh", "date", ".status.lastRefreshTime"},
};
constexpr PrinterColumn kTtlColumn = {"TTL", "string",
                                      R"(.metadata.labels.cleanup\.kyverno\.io/ttl)"};
constexpr PrinterColumn kClassicExceptionColumns[] = {kAgeColumn, kTtlColumn};
constexpr PrinterColumn kExceptionColumns[] = {
    kAgeColumn, {"Expires", "string", ".spec.expiresAt"}, kTtlColumn};

// A default that the CRDs declare for a field. The loaders assume the same values. Stored objects
// need them for printer columns, and for policies and tools that read policies.
struct SchemaDefault {
  std::string_view path_suffix;  // the end of a path such as `KIND.spec.rules.name`
  std::string_view json;
};

constexpr SchemaDefault kSchemaDefaults[] = {
    {"Policy.spec.admission", "true"},
    {"Policy.spec.background", "true"},
    {".spec.emitWarning", "false"},
    {".spec.validationFailureAction", R"("Audit")"},
    {".spec.reportResult", R"("skip")"},
    {".spec.validationConfigurations", "{}"},
    {".skipBackgroundRequests", "true"},
    {".validate.allowExistingViolations", "true"},
    {".cel.generate", "false"},
    {".signatureAlgorithm", R"("sha256")"},
    {".mutateDigest", "true"},
    {".verifyDigest", "true"},
    {".required", "true"},
    {".useCache", "true"},
    {".apiCall.method", R"("GET")"},
    {".apiCall.refreshInterval", R"("10m")"},
    {".apiCall.retryLimit", "3"},
    {".admission.enabled", "true"},
    {".background.enabled", "true"},
    {".generateExisting.enabled", "false"},
    {".mutateExisting.enabled", "false"},
    {".orphanDownstreamOnPolicyDelete.enabled", "false"},
    {".synchronize.enabled", "false"},
    {".template.interpolate", R"("none")"},
    {".PullSecrets.name", R"("")"},
};

struct CrdVersion {
  std::string_view name;
  std::span<const Field> spec;
};

struct CrdKind {
  std::string_view group;
  std::string kind;
  std::string short_name;
  std::span<const PrinterColumn> columns;
  std::vector<CrdVersion> versions;  // the storage version is first

  bool is_exception() const { return kind == "PolicyException"; }
  bool is_namespaced() const {
    const PolicyKind* policy = FindPolicyKind(kind);
    return policy == nullptr ? is_exception() : policy->namespaced;
  }
};

std::vector<CrdKind> ClassicCrdKinds() {
  constexpr std::string_view kApiGroup = "kyverno.io";
  const auto v2 = [](std::span<const Field> spec) {
    return std::vector<CrdVersion>{{"v2", spec}, {"v2beta1", spec}};
  };
  const std::vector<CrdVersion> policy = {{"v1", classic::kPolicyFields},
                                          {"v2beta1", classic::kStrictPolicyFields}};
  const std::vector<CrdVersion> entry = {{"v2beta1", classic::kGlobalEntryFields},
                                         {"v2", classic::kGlobalEntryFields},
                                         {"v2alpha1", classic::kGlobalEntryFields}};
  const auto cleanup = v2(classic::kCleanupPolicyFields);
  const auto exception = v2(classic::kPolicyExceptionFields);
  return {
      {kApiGroup, "ClusterPolicy", "cpol", kClassicColumns, policy},
      {kApiGroup, "Policy", "pol", kClassicColumns, policy},
      {kApiGroup, "ClusterCleanupPolicy", "ccleanpol", kScheduleColumns, cleanup},
      {kApiGroup, "CleanupPolicy", "cleanpol", kScheduleColumns, cleanup},
      {kApiGroup, "PolicyException", "polex", kClassicExceptionColumns, exception},
      {kApiGroup, "GlobalContextEntry", "gctxentry", kGlobalEntryColumns, entry},
  };
}

std::vector<CrdKind> CelCrdKinds() {
  std::vector<CrdKind> out;
  const auto add = [&out](const std::string& name, const std::string& short_name,
                          std::span<const PrinterColumn> columns, std::span<const Field> spec) {
    const std::vector<CrdVersion> versions = {{"v1beta1", spec}, {"v1", spec}, {"v1alpha1", spec}};
    CrdKind kind{"policies.kyverno.io", name, short_name, columns, versions};
    out.push_back(kind);
    if (kind.is_exception()) return;
    kind.kind = "Namespaced" + name;
    kind.short_name = 'n' + short_name;
    kind.versions.pop_back();  // the namespaced kinds were never served as v1alpha1
    out.push_back(kind);
  };
  add("ValidatingPolicy", "vpol", kValidatingColumns, kValidatingPolicyFields);
  add("MutatingPolicy", "mpol", kCelColumns, kMutatingPolicyFields);
  add("GeneratingPolicy", "gpol", kCelColumns, kGeneratingPolicyFields);
  add("ImageValidatingPolicy", "ivpol", kValidatingColumns, kImageValidatingPolicyFields);
  add("DeletingPolicy", "dpol", kScheduleColumns, kDeletingPolicyFields);
  add("PolicyException", "", kExceptionColumns, kPolicyExceptionFields);
  return out;
}

class CrdBuilder : DocumentLiterals {
 public:
  using DocumentLiterals::DocumentLiterals;

  Value Build(const CrdKind& kind) const {
    const Value names = Names(kind);
    doc::ListBuilder versions;
    for (const CrdVersion& version : kind.versions) versions.Add(Version(kind, version));
    // Deleting a CRD deletes every policy of its kind, so no deployment tool may prune it.
    const Value annotations = Object({
        {"helm.sh/resource-policy", Text("keep")},
        {"argocd.argoproj.io/sync-options", Text("Prune=false,Delete=false")},
        {"argocd.argoproj.io/compare-options", Text("IgnoreExtraneous")},
        {"kustomize.toolkit.fluxcd.io/prune", Text("disabled")},
        {"kustomize.toolkit.fluxcd.io/ssa", Text("IfNotPresent")},
    });
    const std::string_view name = arena().Join({names.StringAt("plural"), ".", kind.group});
    return Object({
        {"apiVersion", Text("apiextensions.k8s.io/v1")},
        {"kind", Text("CustomResourceDefinition")},
        {"metadata", Object({{"name", Text(name)}, {"annotations", annotations}})},
        {"spec", Object({{"group", Text(kind.group)},
                         {"names", names},
                         {"scope", Text(kind.is_namespaced() ? "Namespaced" : "Cluster")},
                         {"versions", versions.Build(arena())}})},
    });
  }

 private:
  static constexpr std::string_view kPreserve = "x-kubernetes-preserve-unknown-fields";

  Value Names(const CrdKind& kind) const {
    const std::string singular = base::Lower(kind.kind);
    const std::string plural =
        singular.ends_with('y') ? singular.substr(0, singular.size() - 1) + "ies" : singular + "s";
    doc::MapBuilder names(Object({{"kind", Text(kind.kind)},
                                  {"listKind", Text(kind.kind + "List")},
                                  {"plural", Text(plural)},
                                  {"singular", Text(singular)},
                                  {"categories", List({Text("kyverno")})}}));
    if (!kind.short_name.empty()) names.Set("shortNames", List({Text(kind.short_name)}));
    return names.Build(arena());
  }

  Value Version(const CrdKind& kind, const CrdVersion& version) const {
    doc::MapBuilder out(Object({{"name", Text(version.name)},
                                {"served", Value::Bool(true)},
                                {"storage", Value::Bool(version.name == kind.versions[0].name)},
                                {"additionalPrinterColumns", Columns(kind.columns)}}));
    std::vector<Field> root = {{"spec", FieldType::kObject, version.spec, true}};
    if (!kind.is_exception()) {
      root.push_back({"status", FieldType::kObject});
      out.Set("subresources", Object({{"status", Value::EmptyMap()}}));
    }
    out.Set("schema", Object({{"openAPIV3Schema", ObjectSchema(root, kind.kind)}}));
    return out.Build(arena());
  }

  Value Columns(std::span<const PrinterColumn> columns) const {
    doc::ListBuilder out;
    for (const auto& [name, type, path, wide] : columns) {
      const Value column =
          Object({{"name", Text(name)}, {"type", Text(type)}, {"jsonPath", Text(path)}});
      out.Add(wide ? doc::WithEntry(arena(), column, "priority", Value::Int(1)) : column);
    }
    return out.Build(arena());
  }

  Value ObjectSchema(std::span<const Field> fields, std::string_view path) const {
    doc::MapBuilder properties;
    std::vector<std::string_view> required;
    for (const Field& field : fields) {
      const std::string_view field_path = arena().Join({path, ".", field.name});
      properties.Set(field.name, WithDefault(FieldSchema(field, field_path), field_path));
      if (field.required) required.push_back(field.name);
    }
    doc::MapBuilder out(Object({{"type", Text("object")}, {kPreserve, Value::Bool(true)}}));
    if (!required.empty()) out.Set("required", Texts(required));
    if (!fields.empty()) out.Set("properties", properties.Build(arena()));
    return out.Build(arena());
  }

  Value WithDefault(const Value& schema, std::string_view path) const {
    for (const SchemaDefault& known : kSchemaDefaults) {
      if (!path.ends_with(known.path_suffix)) continue;
      return doc::WithEntry(arena(), schema, "default", *json::Parse(known.json, arena()));
    }
    return schema;
  }

  Value FieldSchema(const Field& field, std::string_view path) const {
    switch (field.type) {
      case FieldType::kString:
        return StringSchema(field);
      case FieldType::kBool:
        return Object({{"type", Text("boolean")}});
      case FieldType::kInteger:
        return Object({{"type", Text("integer")}});
      case FieldType::kObject:
        return ObjectSchema(field.members, path);
      case FieldType::kStringMap:
        return Object({{"type", Text("object")}, {"additionalProperties", StringSchema(field)}});
      case FieldType::kStrings:
        return Object({{"type", Text("array")}, {"items", StringSchema(field)}});
      case FieldType::kObjects:
        return ObjectListSchema(field, path);
      case FieldType::kAny:
        break;
    }
    return Object({{kPreserve, Value::Bool(true)}});
  }

  Value StringSchema(const Field& field) const {
    if (field.values.empty()) return Object({{"type", Text("string")}});
    return Object({{"type", Text("string")}, {"enum", Texts(field.values)}});
  }

  Value ObjectListSchema(const Field& field, std::string_view path) const {
    doc::MapBuilder out(Object({{"type", Text("array")}}));
    if (!field.list_key.empty()) {
      out.Set("x-kubernetes-list-type", Text("map"));
      out.Set("x-kubernetes-list-map-keys", List({Text(field.list_key)}));
    }
    out.Set("items", ObjectSchema(field.members, path));
    return out.Build(arena());
  }
};

}  // namespace

std::vector<doc::Value> PolicyCrds(base::Arena& arena) {
  const CrdBuilder builder(arena);
  std::vector<Value> out;
  for (const auto& family : {ClassicCrdKinds(), CelCrdKinds()}) {
    for (const CrdKind& kind : family) out.push_back(builder.Build(kind));
  }
  return out;
}

}  // namespace portcullis::policy::kyverno
