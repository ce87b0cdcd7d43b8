// The API server's validation rules for ConfigMaps, Secrets and Namespaces. No message shows the
// value of a Secret. Most functions are named after what they check, and the rule table below (see
// rules.h) applies them to fields.

#include "go/encoding.h"
#include "json/json.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

constexpr std::size_t kMaxDataBytes = 1'048'576;

void DataKey(const Node& entry) { ConfigKey(entry.With(entry.name())); }

// Returns the total size of a map's base64 values after decoding.
std::size_t DecodedBytes(const Node& data) {
  std::size_t size = 0;
  for (const Node& entry : data.Each()) size += (entry.Text().find_last_not_of('=') + 1) * 3 / 4;
  return size;
}

void ConfigMap(const Node& object) {
  const Node binary = object["binaryData"];
  std::size_t size = DecodedBytes(binary);
  for (const Node& entry : object["data"].Each()) {
    size += entry.Text().size();
    if (binary[entry.name()])
      entry.With(entry.name()).Invalid("duplicate of key present in binaryData");
  }
  if (size > kMaxDataBytes) object.Key("").TooLong(kMaxDataBytes);
}

void DockerConfig(const Node& entry) {
  if (!entry) return entry.Required();
  const auto text = go::Base64Decode(entry.Text());
  // Invalid base64 is reported elsewhere, as an error in decoding the object.
  if (!text.ok()) return;
  const auto parsed = json::Parse(*text, entry.context().arena);
  const Node redacted = entry.With("<secret contents redacted>");
  if (!parsed.ok()) return redacted.Invalid(parsed.error().message);
  if (parsed->is_map() || parsed->is_null()) return;
  redacted.Invalid(Cat("json: cannot unmarshal ",
                       parsed->is_bool()     ? "bool"
                       : parsed->is_number() ? "number"
                                             : JsonTypeName(*parsed),
                       " into Go value of type map[string]interface {}"));
}

void Secret(const Node& secret) {
  const Node data = secret["data"];
  const Node type = secret["type"];
  const auto has = [&](std::string_view key) { return data.value().Find(key) != nullptr; };
  if (DecodedBytes(data) > kMaxDataBytes) data.TooLong(kMaxDataBytes);
  if (type == "kubernetes.io/dockercfg") DockerConfig(data.Key(".dockercfg"));
  if (type == "kubernetes.io/dockerconfigjson") DockerConfig(data.Key(".dockerconfigjson"));
  if (type == "kubernetes.io/ssh-auth") NotEmpty(data.Key("ssh-privatekey"));
  if (type == "kubernetes.io/service-account-token")
    NotEmpty(secret["metadata"]["annotations"].Key("kubernetes.io/service-account.name"));
  if (type == "kubernetes.io/basic-auth" && !has("username") && !has("password")) {
    data.Key("username").Required();
    data.Key("password").Required();
  }
  for (const std::string_view key : {"tls.crt", "tls.key"}) {
    if (type == "kubernetes.io/tls" && !has(key)) data.Key(key).Required();
  }
}

void NamespaceFinalizer(const Node& finalizer) {
  QualifiedName(finalizer.Unnamed());
  FinalizerDomain(finalizer.Unnamed());
}

// Checks a Namespace's pod-security.kubernetes.io labels. In a cluster, Pod Security admission does
// this, and it is on by default.
void PodSecurityLabels(const Node& object) {
  constexpr std::string_view kPrefix = "pod-security.kubernetes.io/";
  for (const Node& label : object["metadata"]["labels"].Each()) {
    if (!label.name().starts_with(kPrefix) || label.IsUnchanged()) continue;
    const std::string_view mode = label.name().substr(kPrefix.size());
    if (IsOneOf(mode, "enforce audit warn") &&
        !IsOneOf(label.Text(), "privileged baseline restricted"))
      label.Invalid("must be one of privileged, baseline, restricted");
    if (IsOneOf(mode, "enforce-version audit-version warn-version") &&
        !MatchesPattern(label.Text(), R"(latest|v1\.(0|[1-9]\d*))"))
      label.Invalid(R"(must be "latest" or "v1.x")");
  }
}

constexpr Rule kConfigRows[] = {
    {"Namespace", PodSecurityLabels},
    {"ConfigMap", "data binaryData", kEach, DataKey},
    {"ConfigMap", ConfigMap},
    {"Secret", "data", kEach, DataKey},
    {"Secret", Secret},
    {"NamespaceSpec", "finalizers", kEach, NamespaceFinalizer},
};

}  // namespace

constinit const RuleTable kConfigRules{"core.v1", kConfigRows};

}  // namespace portcullis::validation
