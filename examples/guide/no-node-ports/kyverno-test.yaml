apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: no-node-ports}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: no-node-ports, kind: Service, resources: [web], result: pass}
  - {policy: no-node-ports, kind: Service, resources: [admin], result: fail}
