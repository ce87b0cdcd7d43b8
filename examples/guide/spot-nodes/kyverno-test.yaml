apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: spot-nodes}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: spot-nodes, kind: Pod, resources: [build], patchedResources: patched.yaml, result: pass}
  - {policy: spot-nodes, kind: Pod, resources: [web], result: skip}
