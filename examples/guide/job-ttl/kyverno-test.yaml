apiVersion: cli.kyverno.io/v1alpha1
kind: Test
metadata: {name: job-ttl}
policies: [policy.yaml]
resources: [resources.yaml]
results:
  - {policy: job-ttl, kind: Job, resources: [import], patchedResources: patched.yaml, result: pass}
  - {policy: job-ttl, kind: Job, resources: [backup], result: skip}
