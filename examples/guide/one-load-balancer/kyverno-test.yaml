apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: one-load-balancer}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: one-load-balancer, rule: count, kind: Service, resources: [web, cart], result: pass}
  - {policy: one-load-balancer, rule: count, kind: Service, resources: [chess, cards], result: fail}
