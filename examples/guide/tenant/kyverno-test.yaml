apiVersion: cli.kyverno.io/v1alpha1
kind: Test
# The warning is for new Deployments. Their owners may scale them down later.
metadata: {name: tenant, annotations: {portcullis/intended-gaps: "two-replicas/scale"}}
policies: [two-replicas.yaml, short-history.yaml, disruption-budget.yaml, finished-pods.yaml, debug-pods.yaml, ingress-class.yaml]
resources: [resources.yaml]
results:
  - {policy: two-replicas, kind: Deployment, resources: [web], result: pass}
  - {policy: two-replicas, kind: Deployment, resources: [cart], result: fail}
  - {policy: two-replicas, kind: Deployment, resources: [chess], result: skip}
  - {policy: short-history, kind: Deployment, resources: [web], patchedResources: patched.yaml, result: pass}
  - {policy: disruption-budget, kind: Deployment, resources: [web], generatedResource: generated.yaml, result: pass}
  - {policy: finished-pods, kind: Pod, resources: [import], result: pass}
  - {policy: finished-pods, kind: Pod, resources: [debug-1], result: fail}
  - {policy: debug-pods, kind: Pod, resources: [debug-1], result: pass}
  - {policy: debug-pods, kind: Pod, resources: [import], result: fail}
  - {policy: ingress-class, rule: known, kind: Ingress, resources: [store], result: pass}
  - {policy: ingress-class, rule: known, kind: Ingress, resources: [admin], result: fail}
