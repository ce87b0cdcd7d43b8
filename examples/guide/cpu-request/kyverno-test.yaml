apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: cpu-request}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: cpu-request, rule: default, kind: Pod, resources: [web], patchedResources: patched.yaml, result: pass}
