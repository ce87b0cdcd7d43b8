apiVersion: cli.kyverno.io/v1alpha1
kind: Test
# The rule `memory` limits only regular containers, and only as they are created.
metadata: {name: pod-basics, annotations: {portcullis/intended-gaps: "init-container, resize"}}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: pod-basics, rule: memory, kind: Pod, resources: [web], result: pass}
  - {policy: pod-basics, rule: memory, kind: Pod, resources: [search], result: fail}
  - {policy: pod-basics, rule: no-host-path, kind: Pod, resources: [web], result: pass}
  - {policy: pod-basics, rule: autogen-no-host-path, kind: Deployment, resources: [logs], result: fail}
