#include "podsecurity/policies.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/arena.h"
#include "base/text.h"
#include "doc/edit.h"
#include "go/text.h"
#include "podsecurity/controls.h"
#include "yaml/yaml.h"

namespace portcullis::podsecurity {
namespace {

using doc::Value;

constexpr std::string_view kPrefix = "pss-";

constexpr std::string_view kConstraints = R"(
resourceRules:
- apiGroups: [""]
  apiVersions: [v1]
  operations: [CREATE, UPDATE]
  resources: [pods, pods/ephemeralcontainers, podtemplates, replicationcontrollers]
- apiGroups: [apps]
  apiVersions: [v1]
  operations: [CREATE, UPDATE]
  resources: [daemonsets, deployments, replicasets, statefulsets]
- apiGroups: [batch]
  apiVersions: [v1]
  operations: [CREATE, UPDATE]
  resources: [cronjobs, jobs]
)";

// A cluster needs its own parts to start, and they need much of what the controls forbid.
constexpr std::string_view kWorkloadNamespaces = R"(
namespaceSelector:
  matchExpressions:
  - key: kubernetes.io/metadata.name
    operator: NotIn
    values: [kube-node-lease, kube-public, kube-system]
)";

// What expressions may name; each may use those before it. `dyn` keeps the API server from checking
// the expression against each kind, of which only one has the member.
struct Variable {
  std::string_view name;
  std::string_view expression;
};
constexpr std::array<Variable, 7> kVariables{{
    {"spec", R"(object.kind == "Pod" ? dyn(object).spec :
object.kind == "CronJob" ? dyn(object).?spec.?jobTemplate.?spec.?template.?spec.orValue({}) :
object.kind == "PodTemplate" ? dyn(object).?template.?spec.orValue({}) :
dyn(object).?spec.?template.?spec.orValue({}))"},
    {"annotations", R"(object.kind == "Pod" ? dyn(object).?metadata.?annotations.orValue({}) :
object.kind == "CronJob" ?
  dyn(object).?spec.?jobTemplate.?spec.?template.?metadata.?annotations.orValue({}) :
object.kind == "PodTemplate" ? dyn(object).?template.?metadata.?annotations.orValue({}) :
dyn(object).?spec.?template.?metadata.?annotations.orValue({}))"},
    {"volumes", "variables.spec.?volumes.orValue([])"},
    {"isWindows", R"(variables.spec.?os.?name.orValue("") == "windows")"},
    {"hasUserNamespace", "!variables.spec.?hostUsers.orValue(true)"},
    // Servers write `containers: null` for a Pod without any, and refuse it behind the policies.
    {"containers",
     R"((variables.spec.?containers.orValue(null) == null ? [] : variables.spec.containers) +
variables.spec.?initContainers.orValue([]) + variables.spec.?ephemeralContainers.orValue([]))"},
    {"settings", "[variables.spec] + variables.containers"},
}};

// What a rule ranges over.
std::string_view ItemsOf(Scope scope) {
  switch (scope) {
    case Scope::kPod:
      return {};
    case Scope::kContainer:
      return "variables.containers";
    case Scope::kSettings:
      return "variables.settings";
    case Scope::kVolume:
      return "variables.volumes";
  }
  return {};
}

std::string ForVersion(std::string_view text, int version) {
  std::string out;
  for (;;) {
    const std::size_t open = text.find("{{");
    out += text.substr(0, open);
    if (open == std::string_view::npos) return out;
    const std::size_t blank = text.find(' ', open);
    const std::size_t close = text.find("}}", open);
    std::int64_t since = 0;
    go::ParseInt(text.substr(open + 2, blank - open - 2), since);
    if (version >= since) out += text.substr(blank + 1, close - blank - 1);
    text.remove_prefix(close + 2);
  }
}

class PolicyMaker {
 public:
  PolicyMaker(const PolicyQuestion& question, std::string* out) : question_(question), out_(*out) {}

  void Add(const Control& control) {
    arena_.Reset();
    doc::MapBuilder spec;
    spec.Set("failurePolicy", Value::String("Fail"));
    spec.Set("matchConstraints", Parsed(kConstraints));
    const Value validations = Validations(control);
    spec.Set("variables", Variables(yaml::ToString(validations)));
    spec.Set("validations", validations);
    Write("ValidatingAdmissionPolicy", Metadata(control), spec.Build(arena_));

    const std::string name = std::string(kPrefix).append(control.name);
    doc::MapBuilder binding;
    binding.Set("policyName", Text(name));
    binding.Set("validationActions", Parsed("[Deny]"));
    if (question_.binding == Binding::kWorkloads) {
      binding.Set("matchResources", Parsed(kWorkloadNamespaces));
    }
    doc::MapBuilder metadata;
    metadata.Set("name", Text(name));
    Write("ValidatingAdmissionPolicyBinding", metadata.Build(arena_), binding.Build(arena_));
  }

 private:
  Value Text(std::string_view text) { return doc::MakeString(arena_, text); }

  // Of texts that stand above.
  Value Parsed(std::string_view text) {
    auto value = yaml::Parse(text, arena_);
    PC_CHECK(value.ok());
    return *value;
  }

  Value Metadata(const Control& control) {
    const bool restricted = question_.level == Level::kRestricted &&
                            !HasCheck(control.check, Level::kBaseline, question_.version);
    doc::MapBuilder annotations;
    const auto annotate = [&](std::string_view key, std::string_view text) {
      annotations.Set(Text(std::string("policies.kyverno.io/").append(key)), Text(text));
    };
    annotate("title", control.title);
    annotate("category", restricted ? "Pod Security Standards (Restricted)"
                                    : "Pod Security Standards (Baseline)");
    annotate("severity", control.severity);
    annotate("description", control.description);
    doc::MapBuilder metadata;
    metadata.Set("name", Text(std::string(kPrefix).append(control.name)));
    metadata.Set("annotations", annotations.Build(arena_));
    return metadata.Build(arena_);
  }

  Value Validations(const Control& control) {
    std::vector<Value> out;
    for (const ControlRule& rule : control.rules) {
      if (question_.version < rule.since || question_.version > rule.until) continue;
      std::string expression = ForVersion(rule.expression, question_.version);
      if (const std::string_view items = ItemsOf(rule.about); !items.empty()) {
        expression = std::string(items).append(".all(it, ").append(expression).append(")");
      }
      if (const std::string exempt = ForVersion(rule.exempt, question_.version); !exempt.empty()) {
        expression = exempt + " ||\n" + expression;
      }
      // No messageExpression: servers evaluate those of validations that pass, too.
      doc::MapBuilder validation;
      validation.Set("expression", Text(expression));
      validation.Set("message", Text(rule.message));
      // After the default, Invalid, `kubectl apply --force` would delete the object.
      validation.Set("reason", Text("Forbidden"));
      out.push_back(validation.Build(arena_));
    }
    return doc::MakeList(arena_, out);
  }

  // Those that `text` names, and those that they name.
  Value Variables(std::string text) {
    std::vector<Value> out;
    for (auto variable = kVariables.rbegin(); variable != kVariables.rend(); ++variable) {
      if (text.find(std::string("variables.").append(variable->name)) == std::string::npos)
        continue;
      text += variable->expression;
      doc::MapBuilder item;
      item.Set("name", Text(variable->name));
      item.Set("expression", Text(variable->expression));
      out.push_back(item.Build(arena_));
    }
    std::ranges::reverse(out);
    return doc::MakeList(arena_, out);
  }

  void Write(std::string_view kind, const Value& metadata, const Value& spec) {
    doc::MapBuilder object;
    object.Set("apiVersion", Value::String("admissionregistration.k8s.io/v1"));
    object.Set("kind", Value::String(kind));
    object.Set("metadata", metadata);
    object.Set("spec", spec);
    if (!out_.empty()) out_ += "---\n";
    yaml::Write(object.Build(arena_), &out_);
  }

  const PolicyQuestion& question_;
  std::string& out_;
  base::Arena arena_;
};

}  // namespace

std::string PolicyText(const PolicyQuestion& question) {
  std::string out;
  PolicyMaker maker(question, &out);
  for (const Control& control : Controls()) {
    if (HasCheck(control.check, question.level, question.version)) maker.Add(control);
  }
  return out;
}

std::string PolicyNameOf(std::string_view check) {
  const std::span<const Control> controls = Controls();
  const auto found = std::ranges::find(controls, check, &Control::check);
  return found == controls.end() ? std::string() : std::string(kPrefix).append(found->name);
}

}  // namespace portcullis::podsecurity
