// The API server's validation rules for the kinds of dynamic resource allocation that users write:
// DeviceClass, ResourceClaim and ResourceClaimTemplate. Most functions are named after what they
// check, and the rule table below (see rules.h) applies them to fields.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/strings.h"
#include "cel/syntax/parser.h"
#include "json/json.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::size_t kLongestDeviceText = std::size_t{10} << 10;

// Reports requests with a duplicate name. Like the API server, it reports the error at the list
// item and not at its `name` field.
void DistinctRequests(const Node& requests) {
  NameSet seen;
  for (const Node& request : requests.Each()) {
    if (!seen.insert(request["name"].Text()).second)
      request.With(request["name"].Text()).Duplicate();
  }
}

void OneKindOfRequest(const Node& request) {
  const bool has_alternatives = request["firstAvailable"].Count() != 0;
  if (static_cast<bool>(request["exactly"]) != has_alternatives) return;
  if (!has_alternatives)
    return request.Required("exactly one of `exactly` or `firstAvailable` is required");
  request["exactly"].DropErrors();
  request["firstAvailable"].DropErrors();
  request.Report(
      Reason::kInvalid, "null",
      "exactly one of `exactly` or `firstAvailable` is required, but multiple fields are set");
}

void DeviceCount(const Node& request) {
  const Node count = request["count"].With(doc::Value::Int(request["count"].Int()));
  if (request["allocationMode"] == "All" && count.Int() != 0)
    count.Invalid("must not be specified when allocationMode is 'All'");
  if (request["allocationMode"] == "ExactCount" && count.Int() <= 0)
    count.Invalid("must be greater than zero");
}

// Checks only the syntax of a device selector's CEL expression, and not its types or cost. So an
// object with a selector counts as partially validated.
void SelectorSyntax(const Node& expression) {
  if (expression.Text().size() > kLongestDeviceText) return expression.TooLong(kLongestDeviceText);
  cel::ParserOptions options;
  options.optional_syntax = true;
  cel::Ast ast;
  cel::Issues issues;
  if (!cel::Parse(expression.Text(), options, ast, issues))
    expression.Invalid("compilation failed: syntax error");
}

void DeviceTolerationValue(const Node& toleration) {
  const Node value = toleration["value"];
  if (toleration["operator"] == "Equal") LabelValue(value);
  if (toleration["operator"] == "Exists" && !value.IsEmpty())
    value.Invalid("must be empty for operator `Exists`");
}

// Checks the name of a device's attribute or capacity, without its domain.
void DeviceIdentifier(const Node& name) {
  constexpr std::size_t kLongestName = 32;
  if (name.Text().size() > kLongestName) name.TooLong(kLongestName);
  if (!MatchesPattern(name.Text(), "[A-Za-z_][A-Za-z0-9_]*"))
    name.Invalid(
        "a valid C identifier must start with alphabetic character or '_', followed by a string of "
        "alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used "
        "for validation is '[A-Za-z_][A-Za-z0-9_]*')");
}

void DeviceAttribute(const Node& attribute) {
  const std::vector<std::string_view> parts = base::Split(attribute.Text(), '/');
  if (parts.size() != 2 || parts[0].empty() || parts[1].empty())
    return attribute.Invalid(
        "a fully qualified name must be a domain and a name separated by a slash");
  CsiDriver(attribute.With(parts[0]));
  DeviceIdentifier(attribute.With(parts[1]));
}

void CapacityRequests(const Node& requests) {
  if (schema::TargetKubernetes() < 38 || requests.IsUnchanged()) return;
  MaxItems<32>(requests);
  for (const Node& amount : requests.Each()) {
    const Check name_rule = amount.name().contains("/") ? DeviceAttribute : DeviceIdentifier;
    name_rule(amount.With(amount.name()));
    NonNegative(amount);
  }
}

void ConstrainedAttribute(const Node& constraint) {
  if (constraint.CountSet("matchAttribute distinctAttribute") != 0) return;
  if (schema::TargetKubernetes() < 36) return constraint["matchAttribute"].Required();
  constraint.Required(
      R"(exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set)");
}

void DriverParameters(const Node& parameters) {
  if (!parameters) return parameters.Required();
  if (json::ToString(parameters.value()).size() > kLongestDeviceText) {
    parameters.TooLong(kLongestDeviceText);
  } else if (!parameters.value().is_map()) {
    parameters.With("<value omitted>").Invalid("must be a valid JSON object");
  }
}

void RequestReferences(const Node& claim) {
  absl::flat_hash_set<std::string> names;
  for (const Node& request : claim["requests"].Each()) {
    names.emplace(request["name"].Text());
    for (const Node& alternative : request["firstAvailable"].Each())
      names.insert(Cat(request["name"].Text(), "/", alternative["name"].Text()));
  }
  for (const std::string_view list : {"constraints", "config"}) {
    for (const Node& item : claim[list].Each()) {
      for (const Node& reference : item["requests"].Each()) {
        if (!names.contains(std::string(reference.Text())))
          reference.Invalid(
              "must be the name of a request in the claim or the name of a request and a "
              "subrequest separated by '/'");
      }
    }
  }
}

void MustBeSet(const Node& node) {
  if (!node) node.Required();
}

void ClassResourceName(const Node& name) {
  if (!IsExtendedResource(name.Text())) name.Invalid("must be a valid extended resource name");
}

void ClaimMetadata(const Node& metadata) {
  Labels(metadata["labels"]);
  Annotations(metadata["annotations"]);
  for (const Node& field : metadata.Each()) {
    if (!IsOneOf(field.name(), "labels annotations") && !field.IsEmpty())
      metadata[field.name()].Forbidden("cannot be set");
  }
}

constexpr Rule kDeviceRows[] = {
    {"DeviceClaim", "requests constraints config", kIfSet, MaxItems<32>},
    {"DeviceClaim", "requests", kIfSet, DistinctRequests},
    {"DeviceClaim", RequestReferences},
    {"DeviceRequest DeviceSubRequest", "name", kAlways, DnsLabel},
    {"DeviceRequest", "firstAvailable", kIfSet, MaxItems<8>},
    {"DeviceRequest", "firstAvailable", kIfSet, DistinctRequests},
    {"DeviceRequest", OneKindOfRequest},
    {"ExactDeviceRequest DeviceSubRequest", "deviceClassName", kRequired, Subdomain},
    {"ExactDeviceRequest DeviceSubRequest", "allocationMode", kAlways, "All ExactCount"},
    {"ExactDeviceRequest DeviceSubRequest", DeviceCount},
    {"ExactDeviceRequest DeviceSubRequest DeviceClassSpec", "selectors", kIfSet, MaxItems<32>},
    {"CapacityRequirements", "requests", kIfSet, CapacityRequests},
    {"DeviceSelector", "cel", kAlways, MustBeSet},
    {"CELDeviceSelector", "expression", kAlways, SelectorSyntax},
    {"DeviceToleration", "key", kIfFilled, QualifiedName},
    {"DeviceToleration", "operator", kRequired, "Equal Exists"},
    {"DeviceToleration", "effect", kIfFilled, "NoExecute NoSchedule None"},
    {"DeviceToleration", DeviceTolerationValue},
    {"DeviceConstraint", "matchAttribute distinctAttribute", kIfSet, DeviceAttribute},
    {"DeviceConstraint", ConstrainedAttribute},
    {"DeviceConstraint DeviceClaimConfiguration", "requests", kIfSet, MaxItems<32>},
    {"DeviceConstraint DeviceClaimConfiguration", "requests", kIfSet, UniqueItems},
    {"DeviceClaimConfiguration DeviceClassConfiguration", "opaque", kAlways, MustBeSet},
    {"OpaqueDeviceConfiguration", "driver", kRequired, CsiDriver},
    {"OpaqueDeviceConfiguration", "parameters", kAlways, DriverParameters},
    {"DeviceClassSpec", "config", kIfSet, MaxItems<32>},
    {"DeviceClassSpec", "extendedResourceName", kIfSet, ClassResourceName},
    // The API server drops this field, because its feature gate is off by default.
    {"DeviceClassSpec", "extendedResourceRequest", kIfSet,
     [](const Node& request) { request.DropErrors(); }},
    {"ResourceClaimTemplateSpec", "metadata", kIfSet, ClaimMetadata},
};

}  // namespace

constinit const RuleTable kDeviceRules{"resource.v1", kDeviceRows};

bool HasDeviceExpression(const Node& node) {
  if (node.name() == "opaque") return false;
  if (node.name() == "expression") return true;
  for (const Node& child : node.Each()) {
    if (HasDeviceExpression(child)) return true;
  }
  return false;
}

}  // namespace portcullis::validation
