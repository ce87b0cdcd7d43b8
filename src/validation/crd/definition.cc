// Validates a CustomResourceDefinition as the API server does: its names, versions, subresources,
// printer columns and conversion. The checks of its schemas start in schema_keywords.cc.

#include "validation/crd/definition.h"

#include <utility>

#include "apiserver/webhook_client.h"
#include "base/join.h"
#include "base/text.h"
#include "go/text.h"
#include "go/url.h"
#include "schema/names.h"
#include "validation/values.h"

namespace portcullis::validation {
namespace {

void CrdDns1035Name(const Node& name) {
  const schema::Messages messages = schema::ValidateDns1035Label(name.Text());
  if (!messages.empty()) name.Invalid(base::Join(messages, ","));
}

void DefinedNames(const Node& names) {
  for (const std::string_view field : {"plural", "singular", "kind", "listKind"}) {
    const Node name = names[field];
    if (name.IsEmpty()) {
      name.Required();
    } else if (field == "kind" || field == "listKind") {
      KindName(name);
    } else {
      CrdDns1035Name(name);
    }
  }
  for (const std::string_view list : {"shortNames", "categories"}) {
    for (const Node& name : names[list].Each()) CrdDns1035Name(name);
  }
  if (!names["kind"].IsEmpty() && names["listKind"] == names["kind"].Text())
    names["listKind"].Invalid("kind and listKind may not be the same");
}

void DefinedGroup(const Node& group) {
  if (group.IsEmpty()) return group.Required();
  const schema::Messages messages = schema::ValidateDns1123Subdomain(group.Text());
  if (!messages.empty()) return group.Invalid(base::Join(messages, ","));
  if (!group.Text().contains(".")) group.Invalid("should be a domain with at least one dot");
}

// Checks that a CRD in a k8s.io or kubernetes.io group has the annotation that says who approved
// the API.
void ApiApproval(const Node& definition) {
  constexpr std::string_view kAnnotation = "api-approved.kubernetes.io";
  const std::string group = Cat(".", definition["spec"]["group"].Text());
  if (!group.ends_with(".k8s.io") && !group.ends_with(".kubernetes.io")) return;
  const Node approval = definition["metadata"]["annotations"].Key(kAnnotation);
  if (approval.IsUnchanged() || approval.Text().starts_with("unapproved")) return;
  const std::string must =
      Cat("protected groups must have approval annotation \"", kAnnotation, "\"");
  constexpr std::string_view kSee = ", see https://github.com/kubernetes/enhancements/pull/1111";
  if (approval.IsEmpty()) return approval.Required(Cat(must, kSee));
  const auto url = go::ParseRequestUri(approval.Text());
  if (!url.ok() || url->host.empty() || url->scheme.empty())
    approval.Invalid(
        Cat(must, R"( with either a URL or a reason starting with "unapproved")", kSee));
}

void DeprecationWarning(const Node& version) {
  const Node warning = version["deprecationWarning"];
  if (!warning) return;
  if (!version["deprecated"].IsTrue())
    return warning.Invalid("can only be set for deprecated versions");
  const std::string_view text = warning.Text();
  if (text.size() > 256) warning.Invalid("must be <= 256 characters long");
  if (text.empty()) warning.Invalid("must not be an empty string");
  for (std::size_t at = 0; at < text.size();) {
    const base::Rune rune = base::DecodeRune(text, at);
    if (!go::IsPrintable(rune.code))
      return warning.Invalid(Cat(
          "must only contain printable UTF-8 characters; non-printable character found at index ",
          at));
    at += rune.size;
  }
}

// Returns true if the JSON path starts with a dot, and otherwise reports an error.
bool DottedPath(const Node& path) {
  if (path.IsEmpty()) {
    path.Required();
  } else if (!path.Text().starts_with('.')) {
    path.Invalid("must be a simple json path starting with .");
  }
  return path.Text().starts_with('.');
}

void ScalePaths(const Node& scale) {
  if (!scale) return;
  for (const std::string_view part : {"spec", "status"}) {
    const Node path = scale[part == "spec" ? "specReplicasPath" : "statusReplicasPath"];
    if (DottedPath(path) && !path.Text().starts_with(Cat(".", part, ".")))
      path.Invalid(Cat("should be a json path under .", part));
  }
  const Node selector = scale["labelSelectorPath"];
  if (!selector.IsEmpty() && DottedPath(selector) && !selector.Text().starts_with(".spec.") &&
      !selector.Text().starts_with(".status."))
    selector.Invalid("should be a json path under either .spec or .status");
}

void PrinterColumn(const Node& column) {
  NotEmpty(column["name"]);
  constexpr std::string_view kTypes = "must be one of boolean,date,integer,number,string";
  const Node type = column["type"];
  if (type.IsEmpty()) {
    type.Required(kTypes);
  } else if (!IsOneOf(type.Text(), "boolean date integer number string")) {
    type.Invalid(kTypes);
  }
  const Node format = column["format"];
  if (format && !IsOneOf(format.Text(), "byte date date-time double float int32 int64 password"))
    format.Invalid("must be one of byte,date,date-time,double,float,int32,int64,password");
  DottedPath(column["jsonPath"].Named("JSONPath"));
}

void SelectableFields(const Node& fields, const doc::Value& schema) {
  constexpr std::size_t kMost = 8;
  if (fields.IsEmpty()) return;
  if (!schema.is_map())
    return fields.With("").Invalid("may only be set when validations.schema is included");
  NameSet seen;
  for (const Node& field : fields.Each()) {
    const Node path = field["jsonPath"];
    if (path.IsEmpty()) {
      path.Required();
      continue;
    }
    const SchemaField found = FindSchemaField(schema, path.Text(), false);
    if (!found.error.empty()) {
      path.Invalid("is an invalid path: " + found.error);
      continue;
    }
    if (Cat(path.Text(), ".").starts_with(".metadata."))
      path.Invalid("must not point to fields in metadata");
    if (!IsOneOf(path.With(found.schema)["type"].Text(), "string boolean integer"))
      path.Invalid(
          "must point to a field of type string, boolean or integer. Enum string fields and "
          "strings with formats are allowed.");
    if (!seen.insert(path.Text()).second) path.Duplicate();
  }
  if (seen.size() > kMost && !fields.IsUnchanged())
    fields.Report(Reason::kTooMany, Cat(seen.size()), Cat("must have at most ", kMost, " items"));
}

// Calls `check` for each version of a CRD, with the version's `field` and the version itself. If
// all versions have the same value, `check` is called only once, and errors use the path
// `spec.<shared>`.
template <typename Visit>
void ForEachVersion(const Node& versions, std::string_view field, std::string_view shared,
                    const Visit& check) {
  const Node first = versions.Unnamed().Item(0).Unnamed();
  bool identical = true;
  for (const Node& version : versions.Each())
    identical = identical && doc::DataEqual(version[field].value(), first[field].value());
  if (identical) return check(first[field].Named(shared), first);
  for (const Node& version : versions.Each()) check(version[field], version);
}

bool HasStatus(const Node& version) { return static_cast<bool>(version["subresources"]["status"]); }

void VersionSchemas(const Node& versions) {
  bool any_status = false;
  for (const Node& version : versions.Each()) {
    any_status = any_status || HasStatus(version);
    const Node schema = version["schema"]["openAPIV3Schema"];
    if (!schema) schema.Required();
  }
  ForEachVersion(versions, "schema", "validation", [&](const Node& wrapper, const Node& version) {
    bool unchanged = false;
    for (const Node& old : versions.Old()["spec"]["versions"].Each()) {
      unchanged = unchanged || (old["name"] == version["name"].Text() &&
                                doc::DataEqual(old["schema"].value(), wrapper.value()));
    }
    const bool is_shared = wrapper.name() == "validation";
    if (const Node schema = wrapper["openAPIV3Schema"])
      ValidateSchema(schema, is_shared ? any_status : HasStatus(version), unchanged);
  });
}

void DefinedVersions(const Node& versions) {
  NameSet names;
  int stored = 0;
  for (const Node& version : versions.Each()) {
    names.insert(version["name"].Text());
    stored += version["storage"].IsTrue() ? 1 : 0;
    CrdDns1035Name(version["name"]);
    DeprecationWarning(version);
  }
  const Node first = versions.Unnamed().Item(0).Unnamed()["name"].Named("version");
  if (!first.IsEmpty()) CrdDns1035Name(first);
  // These two errors omit the value. The API server prints all versions with their whole schemas
  // here.
  if (names.size() != versions.Count())
    versions.Report(Reason::kInvalid, {}, "must contain unique version names");
  if (stored != 1)
    versions.Report(Reason::kInvalid, {},
                    "must have exactly one version marked as storage version");
  const Node in_storage = versions.Root()["status"]["storedVersions"].With(
      versions.Old()["status"]["storedVersions"].value());
  if (stored == 0 && in_storage.IsEmpty())
    in_storage.Report(Reason::kInvalid, "null", "must have at least one stored version");
  // For a new CRD, the API server records only the first storage version in status.storedVersions.
  bool is_first = in_storage.IsEmpty();
  for (const Node& version : versions.Each()) {
    if (stored < 2 || !version["storage"].IsTrue() || std::exchange(is_first, false)) continue;
    in_storage.Report(Reason::kInvalid, {},
                      Cat("must have the storage version ", version["name"].Text()));
  }
  for (const Node& old : in_storage.Each()) {
    if (names.contains(old.Text())) continue;
    old.Invalid(Cat("missing from spec.versions; ", old.Text(),
                    " was previously a storage version, and must remain in spec.versions until a "
                    "storage migration ensures no data remains persisted in ",
                    old.Text(), " and removes ", old.Text(), " from status.storedVersions"));
  }
}

void Conversion(const Node& conversion) {
  const Node strategy = conversion["strategy"];
  if (strategy.IsEmpty()) {
    strategy.Required();
  } else if (!IsOneOf(strategy.Text(), "None Webhook")) {
    strategy.NotSupported("None Webhook");
  }
  const Node webhook = conversion["webhook"].Unnamed();
  const Node client = webhook["clientConfig"].Named("webhookClientConfig");
  const Node versions = webhook["conversionReviewVersions"];
  if (strategy != "Webhook") {
    constexpr std::string_view kUnused = "should not be set when strategy is not set to Webhook";
    if (client) client.Forbidden(kUnused);
    if (!versions.IsEmpty()) versions.Forbidden(kUnused);
    return;
  }
  if (client) {
    client.Adopt(apiserver::CheckWebhookClient(client.value()));
  } else {
    client.Required("required when strategy is set to Webhook");
  }
  if (versions.IsEmpty()) return versions.Required();
  versions.Adopt(apiserver::CheckReviewVersions(versions.value()));
}

bool HasSchemaDefault(const Node& schema) {
  if (schema["default"]) return true;
  for (const Node& property : schema["properties"].Each()) {
    if (HasSchemaDefault(property)) return true;
  }
  return (schema["items"] && HasSchemaDefault(schema["items"])) ||
         (schema["additionalProperties"] && HasSchemaDefault(schema["additionalProperties"]));
}

void PreservedFields(const Node& spec) {
  const Node preserves = spec["preserveUnknownFields"];
  if (!preserves.IsTrue()) return;
  if (!preserves.IsUnchanged())
    preserves.Invalid(
        "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
        "spec.versions[*].schema instead");
  if (const Node strategy = spec["conversion"]["strategy"]; strategy != "None")
    strategy.Invalid("must be None if spec.preserveUnknownFields is true");
  for (const Node& version : spec["versions"].Each()) {
    const Node schema = version["schema"]["openAPIV3Schema"];
    if (!schema.HasErrors() && HasSchemaDefault(schema))
      preserves.Invalid("must be false in order to use defaults in the schema");
  }
}

}  // namespace

void ValidateDefinition(const Node& definition) {
  const Node spec = definition["spec"];
  const std::string wanted = Cat(spec["names"]["plural"].Text(), ".", spec["group"].Text());
  for (const std::string_view field : {"generateName", "name"}) {
    const Node name = definition["metadata"][field];
    if (!definition.Old() && !name.IsEmpty() && name != wanted)
      name.Invalid(R"(must be spec.names.plural+"."+spec.group)");
  }
  DefinedGroup(spec["group"]);
  if (spec["scope"].IsEmpty()) {
    spec["scope"].Required();
  } else if (!IsOneOf(spec["scope"].Text(), "Cluster Namespaced")) {
    spec["scope"].NotSupported("Cluster Namespaced");
  }
  DefinedNames(spec["names"]);
  const Node versions = spec["versions"];
  DefinedVersions(versions);
  VersionSchemas(versions);
  ForEachVersion(versions, "subresources", "subresources",
                 [](const Node& subresources, const Node&) { ScalePaths(subresources["scale"]); });
  ForEachVersion(versions, "additionalPrinterColumns", "additionalPrinterColumns",
                 [](const Node& columns, const Node&) {
                   for (const Node& column : columns.Each()) PrinterColumn(column);
                 });
  ForEachVersion(versions, "selectableFields", "selectableFields",
                 [](const Node& fields, const Node& version) {
                   SelectableFields(fields, version["schema"]["openAPIV3Schema"].value());
                 });
  Conversion(spec["conversion"]);
  PreservedFields(spec);
  ApiApproval(definition);
}

}  // namespace portcullis::validation
