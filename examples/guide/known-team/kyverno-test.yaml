apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: known-team}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: known-team, kind: Namespace, resources: [shop], result: pass}
  - {policy: known-team, kind: Namespace, resources: [games, scratch], result: fail}
