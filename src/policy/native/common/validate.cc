#include "policy/native/common/validate.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/shorten.h"
#include "base/strings.h"
#include "go/text.h"
#include "json/json.h"
#include "schema/generated_names.h"
#include "schema/names.h"
#include "schema/schema.h"
#include "schema/version_table.h"

namespace portcullis::policy::native {

namespace {

void AddAll(const schema::Messages& messages, const std::string& path, std::string_view value,
            FieldErrors& errors) {
  for (const std::string& message : messages) errors.Invalid(path, value, message);
}

}  // namespace

void ValidateFailurePolicy(const doc::Value& spec, FieldErrors& errors) {
  const std::string_view policy = spec.StringAt("failurePolicy");
  if (policy.empty() && doc::Member(spec, "failurePolicy") == nullptr) {
    errors.Required("spec.failurePolicy");
  } else if (policy != "Fail" && policy != "Ignore") {
    errors.Unsupported("spec.failurePolicy", policy, {"Fail", "Ignore"});
  }
}

void ValidateParamKind(const doc::Value& param_kind, std::string_view path, FieldErrors& errors) {
  const std::string_view api_version = param_kind.StringAt("apiVersion");
  const std::string version_path = Child(path, "apiVersion");
  if (api_version.empty()) {
    errors.Required(version_path);
  } else if (std::count(api_version.begin(), api_version.end(), '/') > 1) {
    errors.Invalid(version_path, api_version,
                   "unexpected GroupVersion string: " + std::string(api_version));
  } else {
    const auto [group, version] = schema::ParseApiVersion(api_version);
    if (!group.empty()) {
      if (const auto messages = schema::ValidateDns1123Subdomain(group); !messages.empty()) {
        errors.Invalid(version_path, group, base::Join(messages, ","));
      }
    }
    if (version.empty()) {
      errors.Invalid(version_path, api_version, "version must be specified");
    } else if (const auto messages = schema::ValidateDns1035Label(version); !messages.empty()) {
      errors.Invalid(version_path, version, base::Join(messages, ","));
    }
  }

  const std::string_view kind = param_kind.StringAt("kind");
  if (kind.empty()) {
    errors.Required(Child(path, "kind"));
    return;
  }
  const std::string lower = base::Lower(kind);
  if (const auto messages = schema::ValidateDns1035Label(lower); !messages.empty()) {
    errors.Invalid(Child(path, "kind"), kind,
                   "may have mixed case, but should otherwise match: " + base::Join(messages, ","));
  }
}

void ValidateLabelSelector(const doc::Value& selector, std::string_view path, FieldErrors& errors) {
  if (const doc::Value* labels = doc::Member(selector, "matchLabels"); labels != nullptr) {
    const std::string labels_path = Child(path, "matchLabels");
    for (const doc::MapEntry& entry : labels->as_map()) {
      AddAll(schema::ValidateQualifiedName(entry.key.as_string()), labels_path,
             entry.key.as_string(), errors);
      if (!entry.value.is_string()) continue;
      AddAll(schema::ValidateLabelValue(entry.value.as_string()), labels_path,
             entry.value.as_string(), errors);
    }
  }
  const auto expressions = doc::Items(selector, "matchExpressions");
  for (std::size_t i = 0; i < expressions.size(); ++i) {
    const doc::Value& item = expressions[i];
    const std::string item_path = Index(Child(path, "matchExpressions"), i);
    const std::string_view op = item.StringAt("operator");
    const auto values = doc::Items(item, "values");
    if (op == "In" || op == "NotIn") {
      if (values.empty()) {
        errors.Required(Child(item_path, "values"),
                        "must be specified when `operator` is 'In' or 'NotIn'");
      }
    } else if (op == "Exists" || op == "DoesNotExist") {
      if (!values.empty()) {
        errors.Forbidden(Child(item_path, "values"),
                         "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
      }
    } else {
      std::string shown;
      go::AppendGoJsonString(shown, op);
      errors.InvalidJson(Child(item_path, "operator"), shown, "not a valid selector operator");
    }
    AddAll(schema::ValidateQualifiedName(item.StringAt("key")), Child(item_path, "key"),
           item.StringAt("key"), errors);
    for (std::size_t k = 0; k < values.size(); ++k) {
      if (!values[k].is_string()) continue;
      AddAll(schema::ValidateLabelValue(values[k].as_string()),
             Index(Child(item_path, "values"), k), values[k].as_string(), errors);
    }
  }
}

void ValidatePolicyName(const doc::Value& spec, FieldErrors& errors) {
  const std::string_view name = spec.StringAt("policyName");
  if (name.empty()) {
    errors.Required("spec.policyName");
    return;
  }
  AddAll(schema::ValidateDns1123Subdomain(name), "spec.policyName", name, errors);
}

void ValidateParamRef(const doc::Value& param_ref, std::string_view path, FieldErrors& errors) {
  const std::string_view name = param_ref.StringAt("name");
  const doc::Value* selector = doc::Member(param_ref, "selector");
  constexpr std::string_view kExclusive = "name and selector are mutually exclusive";
  if (!name.empty()) {
    AddAll(schema::ValidatePathSegment(name), Child(path, "name"), name, errors);
    if (selector != nullptr) errors.Forbidden(Child(path, "name"), kExclusive);
  }
  if (selector != nullptr) {
    ValidateLabelSelector(*selector, Child(path, "selector"), errors);
    if (!name.empty()) errors.Forbidden(Child(path, "selector"), kExclusive);
  }
  if (name.empty() && selector == nullptr) {
    errors.Required(std::string(path), "one of name or selector must be specified");
  }
  const std::string_view action = param_ref.StringAt("parameterNotFoundAction");
  if (action.empty()) {
    errors.Required(Child(path, "parameterNotFoundAction"));
  } else if (action != "Deny" && action != "Allow") {
    errors.Unsupported(Child(path, "parameterNotFoundAction"), action, {"Deny", "Allow"});
  }
}

namespace {

using doc::Value;
using Entries = std::vector<std::pair<std::string_view, std::string_view>>;

constexpr std::size_t kAnnotationBytes = std::size_t{256} * 1024;
constexpr std::string_view kGeneratedSuffix = "abcde";

// A map of strings, in the order of its keys (the server's is random).
Entries Sorted(const Value& metadata, std::string_view member) {
  Entries out;
  const Value* map = doc::Member(metadata, member);
  if (map == nullptr || !map->is_map()) return out;
  for (const doc::MapEntry& entry : map->as_map()) {
    out.emplace_back(entry.key.as_string(),
                     entry.value.is_string() ? entry.value.as_string() : std::string_view());
  }
  std::sort(out.begin(), out.end());
  return out;
}

void ValidateLabels(const Value& metadata, FieldErrors& errors) {
  const std::string path = "metadata.labels";
  for (const auto& [key, value] : Sorted(metadata, "labels")) {
    AddAll(schema::ValidateQualifiedName(key), path, key, errors);
    AddAll(schema::ValidateLabelValue(value), path, value, errors);
  }
}

void ValidateAnnotations(const Value& metadata, FieldErrors& errors) {
  const std::string path = "metadata.annotations";
  std::size_t bytes = 0;
  for (const auto& [key, value] : Sorted(metadata, "annotations")) {
    AddAll(schema::ValidateQualifiedName(base::Lower(key)), path, key, errors);
    bytes += key.size() + value.size();
  }
  if (bytes > kAnnotationBytes) errors.TooLong(path, kAnnotationBytes);
}

// A reference as the API server's error shows it.
std::string OwnerText(const Value& owner) {
  std::string out = "{";
  for (const std::string_view member : {"apiVersion", "kind", "name", "uid"}) {
    if (out.size() > 1) out += ',';
    go::AppendGoJsonString(out, member);
    out += ':';
    go::AppendGoJsonString(out, owner.StringAt(member));
  }
  for (const std::string_view member : {"controller", "blockOwnerDeletion"}) {
    const Value* flag = doc::Member(owner, member);
    if (flag == nullptr || !flag->is_bool()) continue;
    out += ",\"" + std::string(member) + "\":" + (flag->as_bool() ? "true" : "false");
  }
  return out + "}";
}

void ValidateOwner(const Value& owner, const std::string& path, FieldErrors& errors) {
  const std::string_view api_version = owner.StringAt("apiVersion");
  if (api_version.empty()) {
    errors.Required(Child(path, "apiVersion"));
  } else if (std::count(api_version.begin(), api_version.end(), '/') > 1 ||
             api_version.ends_with('/')) {
    errors.Invalid(Child(path, "apiVersion"), api_version,
                   "must be <group>/<version> or <version>");
  }
  for (const std::string_view member : {"kind", "name", "uid"}) {
    if (owner.StringAt(member).empty()) errors.Required(Child(path, member));
  }
  if (api_version == "v1" && owner.StringAt("kind") == "Event") {
    errors.InvalidJson(path, OwnerText(owner), "/v1, Kind=Event is disallowed from being an owner");
  }
}

void ValidateOwners(const Value& metadata, FieldErrors& errors) {
  const std::string path = "metadata.ownerReferences";
  const auto owners = doc::Items(metadata, "ownerReferences");
  std::string all = "[";
  for (const Value& owner : owners) all += (all.size() > 1 ? "," : "") + OwnerText(owner);
  all += ']';
  std::string first;
  for (std::size_t i = 0; i < owners.size(); ++i) {
    ValidateOwner(owners[i], Index(path, i), errors);
    const Value* controller = doc::Member(owners[i], "controller");
    if (controller == nullptr || !controller->is_bool() || !controller->as_bool()) continue;
    const std::string name =
        std::string(owners[i].StringAt("kind")) + "/" + std::string(owners[i].StringAt("name"));
    if (first.empty()) {
      first = name;
    } else {
      std::string detail = "Only one reference can have Controller set to true. Found \"true\" in ";
      detail += "references for " + first;
      detail += " and " + name;
      errors.InvalidJson(path, all, detail);
    }
  }
}

void ValidateFinalizers(const Value& metadata, FieldErrors& errors) {
  const std::string path = "metadata.finalizers";
  bool orphan = false;
  bool foreground = false;
  for (const Value& item : doc::Items(metadata, "finalizers")) {
    const std::string_view name = item.is_string() ? item.as_string() : std::string_view();
    AddAll(schema::ValidateQualifiedName(name), path, name, errors);
    orphan = orphan || name == "orphan";
    foreground = foreground || name == "foregroundDeletion";
  }
  if (orphan && foreground) {
    errors.InvalidJson(path,
                       json::Excerpt(*doc::Member(metadata, "finalizers"), base::kLongestText),
                       "finalizer orphan and foregroundDeletion cannot be both set");
  }
}

}  // namespace

std::string NameOf(const Value& object) {
  const Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr) return {};
  const std::string_view name = metadata->StringAt("name");
  const std::string_view generate = metadata->StringAt("generateName");
  if (!name.empty() || generate.empty()) return std::string(name);
  return std::string(schema::GeneratedNamePrefix(generate)) + std::string(kGeneratedSuffix);
}

void ValidateMetadata(const Value& object, FieldErrors& errors) {
  const Value* member = doc::Member(object, "metadata");
  const Value metadata = member == nullptr ? Value::EmptyMap() : *member;
  const std::string_view generate = metadata.StringAt("generateName");
  if (!generate.empty()) {
    AddAll(schema::ValidateDns1123Subdomain(schema::MaskTrailingDash(generate)),
           "metadata.generateName", generate, errors);
  }
  const std::string name = NameOf(object);
  if (name.empty()) {
    errors.Required("metadata.name", "name or generateName is required");
  } else {
    AddAll(schema::ValidateDns1123Subdomain(name), "metadata.name", name, errors);
  }
  ValidateLabels(metadata, errors);
  ValidateAnnotations(metadata, errors);
  ValidateOwners(metadata, errors);
  ValidateFinalizers(metadata, errors);
}

void ValidateReservedName(const Value& object, FieldErrors& errors) {
  constexpr std::string_view kReserved = ".static.k8s.io";
  const std::string name = NameOf(object);
  if (!name.ends_with(kReserved) || schema::TargetLacks("ManifestBasedAdmissionControlConfig"))
    return;
  errors.Invalid("metadata.name", name,
                 "names ending with \"" + std::string(kReserved) +
                     "\" are reserved for static manifest-based configurations and cannot be "
                     "managed via the API");
}

namespace {

using StringViews = std::vector<std::string_view>;

StringViews ReadStrings(const doc::Value& object, std::string_view field) {
  StringViews out;
  for (const doc::Value& item : doc::Items(object, field)) {
    out.push_back(item.is_string() ? item.as_string() : std::string_view());
  }
  return out;
}

bool HasStar(const StringViews& list) {
  return std::find(list.begin(), list.end(), "*") != list.end();
}

std::string ListText(const doc::Value& rule, std::string_view field) {
  return json::Excerpt(*doc::Member(rule, field), base::kLongestText);
}

// A list that must not be empty and may hold `*` only alone.
StringViews RequiredList(const doc::Value& rule, std::string_view path, std::string_view field,
                         std::string_view what, FieldErrors& errors) {
  const StringViews list = ReadStrings(rule, field);
  if (list.empty()) errors.Required(Child(path, field));
  if (list.size() > 1 && HasStar(list)) {
    errors.InvalidJson(Child(path, field), ListText(rule, field),
                       "if '*' is present, must not specify other " + std::string(what));
  }
  return list;
}

void ValidateResources(const doc::Value& rule, std::string_view rule_path, FieldErrors& errors) {
  const StringViews resources = ReadStrings(rule, "resources");
  const std::string path = Child(rule_path, "resources");
  if (resources.empty()) errors.Required(path);
  std::set<std::string_view> any_sub;       // `res/*` seen
  std::set<std::string_view> any_resource;  // `*/sub` seen
  bool double_star = false;
  bool single_star = false;
  bool plain = false;  // as the API server: of the last entry without a slash
  for (std::size_t i = 0; i < resources.size(); ++i) {
    const std::string_view entry = resources[i];
    if (entry.empty()) {
      errors.Required(Index(path, i));
      continue;
    }
    if (entry == "*/*") double_star = true;
    if (entry == "*") single_star = true;
    const std::size_t slash = entry.find('/');
    if (slash == std::string_view::npos) {
      plain = entry != "*";
      continue;
    }
    const std::string_view resource = entry.substr(0, slash);
    const std::string_view sub = entry.substr(slash + 1);
    if (any_sub.contains(resource)) {
      errors.Invalid(Index(path, i), entry,
                     "if '" + std::string(resource) + "/*' is present, must not specify " +
                         std::string(entry));
    }
    if (any_resource.contains(sub)) {
      errors.Invalid(
          Index(path, i), entry,
          "if '*/" + std::string(sub) + "' is present, must not specify " + std::string(entry));
    }
    if (sub == "*") any_sub.insert(resource);
    if (resource == "*") any_resource.insert(sub);
  }
  if (resources.size() > 1 && double_star) {
    errors.InvalidJson(path, ListText(rule, "resources"),
                       "if '*/*' is present, must not specify other resources");
  }
  if (single_star && plain) {
    errors.InvalidJson(path, ListText(rule, "resources"),
                       "if '*' is present, must not specify other resources without subresources");
  }
}

}  // namespace

void ValidateRule(const doc::Value& rule, std::string_view path, FieldErrors& errors) {
  const StringViews names = ReadStrings(rule, "resourceNames");
  std::set<std::string_view> seen;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string name_path = Index(Child(path, "resourceNames"), i);
    for (const std::string& message : schema::ValidatePathSegment(names[i])) {
      errors.Invalid(name_path, names[i], message);
    }
    if (!seen.insert(names[i]).second) errors.Duplicate(name_path, names[i]);
  }

  const StringViews operations = RequiredList(rule, path, "operations", "operations", errors);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    static const std::vector<std::string_view> kOperations = {"*", "CONNECT", "CREATE", "DELETE",
                                                              "UPDATE"};
    if (std::find(kOperations.begin(), kOperations.end(), operations[i]) == kOperations.end()) {
      errors.Unsupported(Index(Child(path, "operations"), i), operations[i], kOperations);
    }
  }
  RequiredList(rule, path, "apiGroups", "API groups", errors);
  const StringViews versions = RequiredList(rule, path, "apiVersions", "API versions", errors);
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (versions[i].empty()) errors.Required(Index(Child(path, "apiVersions"), i));
  }
  ValidateResources(rule, path, errors);
  if (doc::Member(rule, "scope") != nullptr) {
    const std::string_view scope = rule.StringAt("scope");
    if (scope != "*" && scope != "Cluster" && scope != "Namespaced") {
      errors.Unsupported(Child(path, "scope"), scope, {"*", "Cluster", "Namespaced"});
    }
  }
}

namespace {

void ValidateSelector(const doc::Value& value, std::string_view path, std::string_view field,
                      FieldErrors& errors) {
  const doc::Value* selector = doc::Member(value, field);
  if (selector == nullptr) {
    errors.Required(Child(path, field));
  } else {
    ValidateLabelSelector(*selector, Child(path, field), errors);
  }
}

}  // namespace

void ValidateMatchResources(const doc::Value& value, std::string_view path,
                            const MatchResourcesRules& rules, FieldErrors& errors) {
  if (doc::Member(value, "matchPolicy") == nullptr) {
    errors.Required(Child(path, "matchPolicy"));
  } else if (const std::string_view policy = value.StringAt("matchPolicy");
             policy != "Exact" && policy != "Equivalent") {
    errors.Unsupported(Child(path, "matchPolicy"), policy, {"Equivalent", "Exact"});
  }
  ValidateSelector(value, path, "namespaceSelector", errors);
  ValidateSelector(value, path, "objectSelector", errors);
  for (const std::string_view field : {"resourceRules", "excludeResourceRules"}) {
    const auto list = doc::Items(value, field);
    for (std::size_t i = 0; i < list.size(); ++i) {
      ValidateRule(list[i], Index(Child(path, field), i), errors);
    }
  }
  const auto list = doc::Items(value, "resourceRules");
  if (rules.rules_required && list.empty()) errors.Required(Child(path, "resourceRules"));
  if (rules.delete_allowed) return;
  for (const doc::Value& rule : list) {
    static const std::vector<std::string_view> kMutable = {"*", "CONNECT", "CREATE", "UPDATE"};
    for (const std::string_view operation : ReadStrings(rule, "operations")) {
      if (std::find(kMutable.begin(), kMutable.end(), operation) != kMutable.end()) continue;
      errors.Unsupported(Child(path, "resourceRules.operations"), operation, kMutable);
    }
  }
}

}  // namespace portcullis::policy::native
