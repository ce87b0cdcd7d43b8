apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: public-hosts}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: public-hosts, rule: listed, kind: Ingress, resources: [web], result: pass}
  - {policy: public-hosts, rule: listed, kind: Ingress, resources: [catch-all], result: fail}
  - {policy: public-hosts, rule: listed, kind: Ingress, resources: [admin], result: skip}
