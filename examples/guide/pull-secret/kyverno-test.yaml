apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: pull-secret}
policies: [policy.yaml, classic.yaml]
resources: [resources.yaml]
results:
  - {policy: pull-secret, kind: Namespace, resources: [shop], generatedResource: generated.yaml, result: pass}
  - {policy: pull-secret, kind: Namespace, resources: [scratch], result: skip}
  - {policy: clone-pull-secret, rule: registry-login, kind: Namespace, resources: [shop], generatedResource: generated.yaml, result: pass}
  - {policy: clone-pull-secret, rule: registry-login, kind: Namespace, resources: [scratch], result: skip}
