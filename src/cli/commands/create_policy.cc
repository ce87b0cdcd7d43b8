// `create policy` writes a working example policy with its test, as a starting point for the user.

#include <cstdio>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/join.h"
#include "base/output_file.h"
#include "cli/commands/create_parts.h"
#include "go/text.h"
#include "report/output.h"
#include "schema/names.h"

namespace portcullis::cli {
namespace {

// The YAML texts of one example. In `results`, NAME stands for the policy's name.
struct ExamplePolicy {
  std::string_view name;
  std::string_view kind;
  std::string_view spec;
  std::string_view resources;
  std::string_view results;
  std::string_view other_file = {};
  std::string_view other_text = {};
  std::string_view annotations = {};
};

constexpr ExamplePolicy kExamplePolicies[] = {
    {"require-label", "ValidatingPolicy", R"yaml(  validationActions: [Deny]
  # A policy for Pods also checks the Pod templates of Deployments, Jobs and the like.
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}
  validations:
    # `.?` and `[?]` read a field that may be absent.
    - expression: object.metadata.?labels[?'team'].orValue('') != ''
      message: the team label is required
)yaml",
     R"yaml(apiVersion: v1
kind: Pod
metadata: {name: with-team, labels: {team: shop}}
spec:
  containers: [{name: web, image: "registry.example.com/web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: without-team}
spec:
  containers: [{name: web, image: "registry.example.com/web:1"}]
)yaml",
     R"yaml(  - {policy: NAME, isValidatingPolicy: true, kind: Pod, resources: [with-team], result: pass}
  - {policy: NAME, isValidatingPolicy: true, kind: Pod, resources: [without-team], result: fail}
)yaml"},

    {"check-containers",
     "ValidatingPolicy",
     R"yaml(  validationActions: [Deny]
  matchConstraints:
    resourceRules:
      # `kubectl debug` and in-place resizes change a Pod through its subresources.
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [pods, pods/ephemeralcontainers, pods/resize, replicationcontrollers]
      # A policy that names more than `pods` must name their controllers itself.
      - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments, replicasets, statefulsets, daemonsets]}
      - {apiGroups: [batch], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [jobs, cronjobs]}
  variables:
    # The Pod, or the Pod template of a controller.
    - name: pod
      expression: object.spec.?jobTemplate.orValue(object).spec.?template.orValue(object)
    - name: containers
      expression: variables.pod.spec.containers + variables.pod.spec.?initContainers.orValue([])
    - name: foreign
      expression: >-
        (variables.containers + variables.pod.spec.?ephemeralContainers.orValue([]))
          .filter(c, !c.image.startsWith('registry.example.com/'))
  validations:
    - expression: size(variables.foreign) == 0
      messageExpression: >-
        'images must come from registry.example.com: ' + variables.foreign.map(c, string(c.image)).join(', ')
    # Quantities are strings, so parse them before you compare them.
    - expression: >-
        variables.containers.all(c, c.?resources.?limits.?memory.hasValue() &&
          quantity(string(c.resources.limits.memory)).compareTo(quantity('4Gi')) <= 0)
      message: each container needs a memory limit of at most 4Gi
)yaml",
     R"yaml(apiVersion: v1
kind: Pod
metadata: {name: good}
spec:
  containers: [{name: web, image: "registry.example.com/web:1", resources: {limits: {memory: 512Mi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: foreign-image}
spec:
  containers: [{name: web, image: "nginx:1.27", resources: {limits: {memory: 512Mi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: too-large}
spec:
  containers: [{name: web, image: "registry.example.com/web:1", resources: {limits: {memory: 16Gi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: unlimited}
spec:
  containers: [{name: web, image: "registry.example.com/web:1"}]
)yaml",
     R"yaml(  - {policy: NAME, isValidatingPolicy: true, kind: Pod, resources: [good], result: pass}
  - {policy: NAME, isValidatingPolicy: true, kind: Pod, resources: [foreign-image, too-large, unlimited], result: fail}
)yaml",
     {},
     {},
     R"yaml(  # A workload that violates the policy can still be scaled down and deleted.
  annotations: {portcullis/spare-controllers: "true"}
)yaml"},

    {"immutable-label", "ValidatingPolicy", R"yaml(  validationActions: [Deny]
  # Only an update has an `oldObject`.
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [namespaces]}
  variables:
    - name: before
      expression: oldObject.metadata.?labels[?'team'].orValue('')
  validations:
    - expression: variables.before == '' || object.metadata.?labels[?'team'].orValue('') == variables.before
      message: the team label cannot be changed once it is set
)yaml",
     R"yaml(apiVersion: v1
kind: Namespace
metadata: {name: kept, labels: {team: shop, tier: web}}
---
apiVersion: v1
kind: Namespace
metadata: {name: changed, labels: {team: billing}}
---
apiVersion: v1
kind: Namespace
metadata: {name: removed}
)yaml",
     R"yaml(  # Kyverno's CLI does not know oldResources.
  - {policy: NAME, kind: Namespace, resources: [kept], oldResources: old.yaml, result: pass}
  - {policy: NAME, kind: Namespace, resources: [changed, removed], oldResources: old.yaml, result: fail}
)yaml",
     "old.yaml", R"yaml(apiVersion: v1
kind: Namespace
metadata: {name: kept, labels: {team: shop}}
---
apiVersion: v1
kind: Namespace
metadata: {name: changed, labels: {team: shop}}
---
apiVersion: v1
kind: Namespace
metadata: {name: removed, labels: {team: shop}}
)yaml"},

    {"add-defaults", "MutatingPolicy", R"yaml(  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  mutations:
    # An apply configuration is merged into the object. Each type is named after its path.
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{metadata: Object.metadata{labels: {
            'example.com/spot': object.metadata.?labels[?'example.com/spot'].orValue('true')
          }}}
    # Lists such as tolerations and args cannot be merged, and need a JSON Patch.
    # In its path, a `/` inside a key is written `~1`.
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          object.spec.?tolerations.orValue([]).exists(t, t.?key.orValue('') == 'spot') ? [] : [JSONPatch{
            op: 'add',
            path: '/spec/tolerations',
            value: object.spec.?tolerations.orValue([]) + [{'key': 'spot', 'operator': 'Exists'}]
          }]
)yaml",
     R"yaml(apiVersion: v1
kind: Pod
metadata: {name: plain}
spec:
  containers: [{name: web, image: "registry.example.com/web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: own-settings, labels: {example.com/spot: "false"}}
spec:
  tolerations: [{key: gpu, operator: Exists}]
  containers: [{name: web, image: "registry.example.com/web:1"}]
)yaml",
     R"yaml(  - {policy: NAME, isMutatingPolicy: true, kind: Pod, resources: [plain, own-settings], patchedResources: patched.yaml, result: pass}
)yaml",
     "patched.yaml", R"yaml(apiVersion: v1
kind: Pod
metadata: {name: plain, labels: {example.com/spot: "true"}}
spec:
  tolerations: [{key: spot, operator: Exists}]
  containers: [{name: web, image: "registry.example.com/web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {name: own-settings, labels: {example.com/spot: "false"}}
spec:
  tolerations: [{key: gpu, operator: Exists}, {key: spot, operator: Exists}]
  containers: [{name: web, image: "registry.example.com/web:1"}]
)yaml"},
};

std::vector<std::pair<std::string, std::string>> FilesOfExample(const ExamplePolicy& example,
                                                                const std::string& policy) {
  const std::string name = go::GoQuote(policy);
  const std::string metadata = "metadata:\n  name: " + name + "\n";
  std::string results;
  std::string_view rest = example.results;
  for (std::size_t at = rest.find("NAME"); at != std::string_view::npos; at = rest.find("NAME")) {
    results.append(rest.substr(0, at)).append(name);
    rest.remove_prefix(at + std::string_view("NAME").size());
  }
  std::vector<std::pair<std::string, std::string>> files = {
      {"policy.yaml", "apiVersion: policies.kyverno.io/v1\nkind: " + std::string(example.kind) +
                          "\n" + metadata + std::string(example.annotations) + "spec:\n" +
                          std::string(example.spec)},
      {"resources.yaml", std::string(example.resources)},
      {"kyverno-test.yaml", "apiVersion: cli.kyverno.io/v1alpha1\nkind: Test\n" + metadata +
                                "policies: [policy.yaml]\nresources: [resources.yaml]\nresults:\n" +
                                results.append(rest)}};
  if (!example.other_file.empty()) files.emplace_back(example.other_file, example.other_text);
  return files;
}

}  // namespace

base::Result<void> WriteExamplePolicy(const CreateArgs& args) {
  namespace fs = std::filesystem;
  const std::string& name = args.options.at("name").back();
  if (!schema::IsDns1123Label(name)) {
    return base::Error(
        base::ErrorCode::kInvalid,
        "the name must have at most 63 lower-case letters, digits and dashes: " + name);
  }
  const std::vector<std::string>& chosen = args.options.at("example");
  const ExamplePolicy* example =
      chosen.empty() ? std::begin(kExamplePolicies)
                     : std::ranges::find(kExamplePolicies, chosen.back(), &ExamplePolicy::name);
  if (example == std::end(kExamplePolicies)) {
    return base::Error(
        base::ErrorCode::kInvalid,
        "--example: expected one of " + base::Join(kExamplePolicies, ", ", &ExamplePolicy::name));
  }
  const fs::path folder = args.output.empty() ? name : args.output;
  const auto files = FilesOfExample(*example, name);
  std::error_code ignored;  // an error here shows up when the files are written
  // Create the directory before checking for existing files, because a path such as "new/../old"
  // does not resolve until "new" exists.
  fs::create_directories(folder, ignored);
  for (const auto& [file, text] : files) {
    if (fs::exists(fs::symlink_status(folder / file, ignored)))
      return base::OutputError((folder / file).string(), "the file exists already");
  }
  for (const auto& [file, text] : files) {
    PC_TRY(base::WriteWhole((folder / file).string(), text));
    report::PrintLine("wrote " + (folder / file).string(), stdout);
  }
  return {};
}

}  // namespace portcullis::cli
