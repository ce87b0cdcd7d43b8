apiVersion: cli.kyverno.io/v1alpha1
kind: Test
# The policy is about the containers that keep running.
metadata: {name: pull-latest, annotations: {portcullis/intended-gaps: "init-container, debug-container"}}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: pull-latest, rule: always, kind: Pod, resources: [fresh], result: pass}
  - {policy: pull-latest, rule: always, kind: Pod, resources: [stale], result: fail}
  - {policy: pull-latest, rule: always, kind: Pod, resources: [web], result: skip}
