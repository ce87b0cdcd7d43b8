apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: claim-size}
policies: [policy.yaml]
paramResources: [params.yaml]
resources: [resources.yaml, ../../shop/namespace.yaml]
results:
  - {policy: claim-size, kind: PersistentVolumeClaim, resources: [cache], result: pass}
  - {policy: claim-size, kind: PersistentVolumeClaim, resources: [orders], result: fail}
  - {policy: claim-size, kind: PersistentVolumeClaim, resources: [archive], result: skip}
