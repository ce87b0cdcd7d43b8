apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: no-capabilities}
policies: [policy.yaml]
exceptions: [exception.yaml]
resources: [resources.yaml]
results:
  - {policy: no-capabilities, kind: Pod, resources: [allowed], result: pass}
  - {policy: no-capabilities, kind: Pod, resources: [other-image, other-capability, other-namespace], result: fail}
