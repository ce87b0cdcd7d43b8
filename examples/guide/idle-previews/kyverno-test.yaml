apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: idle-previews}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: idle-previews, kind: Deployment, resources: [web], result: pass}
  - {policy: idle-previews, kind: Deployment, resources: [cart, newsletter], result: fail}
