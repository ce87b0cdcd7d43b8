apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: pull-latest}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: pull-latest, rule: always, kind: Pod, resources: [fresh], result: pass}
  - {policy: pull-latest, rule: always, kind: Pod, resources: [stale], result: fail}
  - {policy: pull-latest, rule: always, kind: Pod, resources: [web], result: skip}
