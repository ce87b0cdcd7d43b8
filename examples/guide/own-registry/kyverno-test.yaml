apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: own-registry}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: own-registry, kind: Pod, resources: [web], result: pass}
  - {policy: own-registry, kind: Deployment, resources: [cache], result: fail}
  - {policy: own-registry, kind: Pod, resources: [experiment], result: skip}
