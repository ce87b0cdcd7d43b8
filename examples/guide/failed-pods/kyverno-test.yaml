apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: failed-pods}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: failed-pods, kind: Pod, resources: [import], result: pass}
  - {policy: failed-pods, kind: Pod, resources: [web], result: fail}
