#include "search/values.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "absl/strings/str_replace.h"
#include "doc/edit.h"
#include "functions/random_text.h"
#include "go/encoding.h"
#include "go/netip.h"
#include "go/text.h"
#include "go/time.h"
#include "schema/quantity.h"
#include "yaml/yaml.h"

namespace portcullis::search {
namespace {

using doc::Value;
using schema::NodeKind;

// Small valid example values. `types` and `choices` are keyed by the last part of a type's OpenAPI
// name, `starts` by kind, and `fields` by field name.
constexpr std::string_view kExamples = R"(
types:
  Container: [&container {name: a, image: "app:1"}]
  EphemeralContainer: [{name: debug, image: "app:1"}]
  PodSpec: [&pod {containers: [*container]}]
  PodTemplateSpec: [&template {metadata: {labels: &labels {example: a}}, spec: *pod}]
  DeploymentSpec: [&workload {selector: {matchLabels: *labels}, template: *template}]
  ReplicaSetSpec: [*workload]
  DaemonSetSpec: [*workload]
  StatefulSetSpec: [*workload]
  ReplicationControllerSpec: [{selector: *labels, template: *template}]
  JobSpec: [&job {template: {spec: {restartPolicy: Never, containers: [*container]}}}]
  CronJobSpec: [{schedule: "0 * * * *", jobTemplate: {spec: *job}}]
  ServiceSpec:
  - {ports: &ports [{name: a, port: 80}]}
  - {type: ExternalName, externalName: a.example.com}
  - {type: NodePort, ports: *ports}
  - {type: LoadBalancer, ports: *ports}
  - {clusterIP: None}
  IngressSpec:
  - {rules: [{host: a.example.com}]}
  - {defaultBackend: &backend {service: {name: a, port: {number: 80}}}}
  IngressBackend: [*backend]
  HTTPIngressPath: [{path: /, pathType: ImplementationSpecific, backend: *backend}]
  PolicyRule: [{apiGroups: [""], resources: [pods], verbs: [get]}, {nonResourceURLs: [/a], verbs: [get]}]
  RoleRef: [{apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: a}]
  Subject: [{kind: User, name: a}, {kind: Group, name: a}, {kind: ServiceAccount, name: a, namespace: a}]
  PersistentVolumeClaimSpec: [&claim {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}]
  PersistentVolumeClaim: [{metadata: {name: claim}, spec: *claim}]
  PersistentVolumeSpec: [{accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /a}}]
  HorizontalPodAutoscalerSpec: [{maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}]
  OwnerReference: [{apiVersion: apps/v1, kind: ReplicaSet, name: a, uid: a}]
  Toleration: [{key: a}, {operator: Exists}]
  TopologySpreadConstraint: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule}]
  SecretKeySelector: [{name: a, key: a}]
  ConfigMapKeySelector: [{name: a, key: a}]
  ObjectFieldSelector: [{fieldPath: metadata.name}]
  ExecAction: [{command: [a]}]
choices:
  Probe: {tcpSocket: {port: 80}}
  LifecycleHandler: {exec: {command: [a]}}
  EnvVarSource: {fieldRef: {fieldPath: metadata.name}}
  EnvFromSource: {configMapRef: {name: a}}
  NetworkPolicyPeer: {podSelector: {}}
starts:
  Pod:
  - apiVersion: v1
    kind: Pod
    metadata: {name: example}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: a
        image: "app:1"
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
fields: {image: "app:1", path: /a, mountPath: /a, devicePath: /b, host: a.example.com, ip: 10.0.0.1,
  externalIPs: 192.0.2.1, cidr: 10.0.0.0/8, accessModes: ReadWriteOnce}
)";

const Value* FindExample(std::string_view section, std::string_view name) {
  static base::Arena arena;
  static const Value kTable = yaml::Parse(kExamples, arena).value();
  return doc::LookupKeys(kTable, {section, name.substr(name.rfind('.') + 1)});
}

// Splits a text into its leading integer and the rest. Returns false if it does not start with a
// 32-bit integer.
bool SplitNumber(std::string_view text, std::int64_t& number, std::string_view& rest) {
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  rest = std::string_view(end, text.end());
  return error == std::errc() && number > INT32_MIN && number < INT32_MAX;
}

// If the text is a CIDR range, adds its first and last address. Addresses outside it are tried only
// if the other version of the policies has a wider range.
void AddAddresses(std::string_view text, std::vector<std::string>& out) {
  const auto range = go::ParseIpPrefix(text);
  if (!range.ok()) return;
  go::IpAddress address = range->Masked().address;
  out.push_back(address.ToString());
  for (int bit = range->bits; bit < address.bit_length(); ++bit)
    address.bytes[static_cast<std::size_t>(bit / 8)] |=
        static_cast<std::uint8_t>(0x80U >> (bit % 8));
  out.push_back(address.ToString());
}

// Returns texts to try in a field: the policy's constants, values next to them, and combinations of
// both.
std::vector<std::string> TextsNear(const std::set<std::string>& constants, Random& random) {
  std::vector<std::string> out;
  for (const std::string& constant : constants) {
    AddAddresses(constant, out);
    for (const std::string& text : InstancesOf(constant, random)) {
      std::int64_t number = 0;
      std::string_view unit;
      // The constant itself is tried most often.
      out.insert(out.end(), 3, text);
      if (SplitNumber(text, number, unit) && unit.size() <= 2) {
        out.push_back(std::to_string(number - 1).append(unit));
        out.push_back(std::to_string(number + 1).append(unit));
      } else if (!text.empty()) {
        out.push_back(text + "a");
        out.push_back("a" + text + (Below(random, 2) == 0 ? "a" : ""));
        if (text == "*") out.emplace_back("*.example.com");
      }
    }
  }
  // Also combine the texts, because policies split values such as `registry/name:tag` and `50%`
  // into parts.
  for (std::size_t i = 0, count = out.size(); i < count / 4; ++i) {
    constexpr const char* kJoints[] = {"", "", ":", "/", "/a:"};
    const std::string front = Below(random, 2) == 0 ? "a" : out[Below(random, count)];
    const char* joint = kJoints[Below(random, std::size(kJoints))];
    out.push_back(front + joint + out[Below(random, count)]);
  }
  return out;
}

// Guesses the type of a field without a schema, from the constants that policies compare it with.
NodeKind KindOfConstants(const std::set<std::string>& constants) {
  if (constants.contains("true") || constants.contains("false")) return NodeKind::kBoolean;
  const auto is_number = [](const std::string& text) {
    return !text.empty() && text.find_first_not_of("<>=-0123456789") == std::string::npos;
  };
  return std::ranges::any_of(constants, is_number) ? NodeKind::kInteger : NodeKind::kString;
}

}  // namespace

std::vector<std::string> InstancesOf(const std::string& constant, Random& random) {
  std::vector<std::string> out;
  if (constant.find_first_of("^$[(\\") != std::string::npos || constant.contains(".*")) {
    constexpr std::pair<const char*, const char*> kSimpler[] = {
        {"(?s)", ""}, {"(?i)", ""}, {"\\d", "[0-9]"}, {"\\w", "[a-z]"},
        {"\\s", " "}, {"\\b", ""},  {".*", "a?"},     {"]+", "]{1,2}"}};
    std::string plain = constant;
    for (const auto& [from, to] : kSimpler)
      plain = absl::StrReplaceAll(plain, {{std::string(from), std::string(to)}});
    const auto pattern = functions::RandomPattern::Parse(plain);
    for (int i = 0; i < 4 && pattern.ok(); ++i) {
      if (std::string text; pattern->Generate(random, 200, text)) out.push_back(text);
    }
  }
  for (std::size_t at = 0; at <= constant.size();) {
    const std::size_t end = std::min(constant.find_first_of("|&", at), constant.size());
    std::string part = constant.substr(at, end - at);
    at = end + 1;
    part.erase(0, part.find_first_not_of(" !<>="));
    part.erase(part.find_last_not_of(' ') + 1);
    const std::size_t dash = part.find('-', 1);
    if (dash != std::string::npos && part[0] >= '0' && part[0] <= '9') {
      out.push_back(part.substr(0, part.find_first_of("!-")));
      out.push_back(part.substr(dash + 1));
    }
    if (part.find_first_of("*?") != std::string::npos) {
      out.push_back(absl::StrReplaceAll(part, {{"?", "a"}, {"*", "a"}}));
      out.push_back(absl::StrReplaceAll(part, {{"?", "1"}, {"*", ""}}));
      if (part != "*") continue;
    }
    out.push_back(part);
  }
  return out;
}

std::vector<Value> ValuesFor(const schema::Schema* schema, std::string_view name,
                             const std::set<std::string>& constants, Random& random,
                             base::Arena& arena) {
  const NodeKind kind = schema == nullptr ? KindOfConstants(constants) : schema->kind;
  if (kind == NodeKind::kBoolean) return {Value::Bool(true), Value::Bool(false)};
  std::vector<Value> out;
  if (schema != nullptr && schema->constraints != nullptr) {
    const auto allowed = doc::Items(*schema->constraints, "enum");
    if (!allowed.empty()) return {allowed.begin(), allowed.end()};
  }
  std::vector<std::string> texts = TextsNear(constants, random);
  const bool is_number = kind == NodeKind::kInteger || kind == NodeKind::kNumber;
  if (is_number || kind == NodeKind::kIntOrString)
    texts.insert(texts.end(), {"0", "1", "2", "1000"});
  if (kind == NodeKind::kIntOrString) texts.insert(texts.end(), {"0%", "50%", "100%"});
  if (kind == NodeKind::kQuantity) texts.insert(texts.end(), {"0", "1", "1", "100m", "1Gi"});
  if (name == "image") texts.insert(texts.end(), {"app", "app:latest", "example.com/app:1"});
  if (kind == NodeKind::kString || kind == NodeKind::kBytes) {
    // Try `*` too, because classic operators treat it as a wildcard even when it comes from the
    // object.
    texts.insert(texts.end(), {"", "b", "*"});
  }
  for (const std::string& text : texts) {
    std::int64_t number = 0;
    std::string_view rest;
    if ((is_number || kind == NodeKind::kIntOrString) && SplitNumber(text, number, rest) &&
        rest.empty()) {
      out.push_back(Value::Int(number));
    } else if (kind == NodeKind::kBytes) {
      out.push_back(doc::MakeString(arena, go::Base64Encode(text)));
    } else if (kind == NodeKind::kString || kind == NodeKind::kIntOrString ||
               (kind == NodeKind::kTime && go::ParseRfc3339(text, go::TimeRules::kStrict)) ||
               (kind == NodeKind::kQuantity && schema::Quantity::IsValid(text))) {
      out.push_back(doc::MakeString(arena, text));
    }
  }
  if (schema != nullptr || kind == NodeKind::kString)
    out.insert(out.end(), 1 + (out.size() / 8), Sample(schema, name, arena));
  return out;
}

void AddOtherCases(std::vector<Value>& values, base::Arena& arena) {
  for (std::size_t i = 0, count = values.size(); i < count; i += 2) {
    if (!values[i].is_string()) continue;
    const std::string_view text = values[i].as_string();
    const std::string upper = go::ToUpper(text);
    values.push_back(doc::MakeString(arena, upper == text ? go::ToLower(text) : upper));
  }
}

void AddSizes(const schema::Schema* schema, const std::set<std::string>& constants,
              std::vector<Value>& values, base::Arena& arena) {
  constexpr std::int64_t kLargest = 300;
  const bool is_map = schema != nullptr && schema->kind == NodeKind::kMap;
  if (!is_map && (schema == nullptr || schema->kind != NodeKind::kString)) return;
  for (const std::string& constant : constants) {
    std::int64_t limit = 0;
    std::string_view rest;
    if (!SplitNumber(constant, limit, rest) || !rest.empty() || limit < 1 || limit > kLargest)
      continue;
    for (auto size = static_cast<std::size_t>(limit) - 1; std::cmp_less_equal(size, limit + 1);
         ++size) {
      doc::MapBuilder map;
      for (std::size_t i = 0; is_map && i < size; ++i)
        map.Set(doc::MakeString(arena, "k" + std::to_string(i)),
                Sample(schema->element, {}, arena));
      values.push_back(is_map ? map.Build(arena) : doc::MakeString(arena, std::string(size, 'a')));
    }
  }
}

bool HasNull(const Value& value) {
  const auto is_or_has = [](const Value& part) { return part.is_null() || HasNull(part); };
  if (value.is_list()) return std::ranges::any_of(value.as_list(), is_or_has);
  return value.is_map() && std::ranges::any_of(value.as_map(), is_or_has, &doc::MapEntry::value);
}

std::span<const Value> ExamplesOf(const schema::Schema& schema) {
  const Value* found = FindExample("types", schema.type_name);
  return found == nullptr ? std::span<const Value>() : found->as_list();
}

std::span<const Value> StartsOf(const schema::Kind& kind) {
  const Value* found = kind.group.empty() ? FindExample("starts", kind.kind) : nullptr;
  return found == nullptr ? std::span<const Value>() : found->as_list();
}

Value ChoiceOf(const schema::Schema& schema) {
  const Value* found = FindExample("choices", schema.type_name);
  return found == nullptr ? Value() : *found;
}

Value Sample(const schema::Schema* schema, std::string_view name, base::Arena& arena,
             std::size_t variant, int depth) {
  constexpr int kMaxDepth = 12;
  if (schema != nullptr && schema->constraints != nullptr) {
    const auto allowed = doc::Items(*schema->constraints, "enum");
    if (!allowed.empty()) return allowed.front();
  }
  switch (schema == nullptr ? NodeKind::kString : schema->kind) {
    case NodeKind::kString: {
      const Value* known = FindExample("fields", name);
      return known != nullptr ? *known : Value::String("a");
    }
    case NodeKind::kInteger:
    case NodeKind::kNumber:
    case NodeKind::kIntOrString:
      return Value::Int(1);
    case NodeKind::kBoolean:
      return Value::Bool(true);
    case NodeKind::kQuantity:
      return Value::String("1");
    case NodeKind::kBytes:
      return Value::String("YQ==");
    case NodeKind::kDuration:
      return Value::String("1h");
    case NodeKind::kTime:
      return Value::String("2020-01-01T00:00:00Z");
    case NodeKind::kMicroTime:
      return Value::String("2020-01-01T00:00:00.000000Z");
    case NodeKind::kList: {
      const Value item[] = {Sample(schema->element, name, arena, variant, depth + 1)};
      return doc::MakeList(arena, item);
    }
    default:
      break;
  }
  if (const auto examples = ExamplesOf(*schema); !examples.empty())
    return examples[variant % examples.size()];
  doc::MapBuilder out;
  for (const schema::Field& field : schema->fields()) {
    if (depth < kMaxDepth && (field.required() || (depth == 0 && field.name == "spec")))
      out.Set(field.name, Sample(field.schema, field.name, arena, variant, depth + 1));
  }
  return out.Build(arena);
}

}  // namespace portcullis::search
