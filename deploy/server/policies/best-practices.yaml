# On trial: nothing is refused. docs/deploy.md says how they come to refuse.
# These policies do not check the containers that `kubectl debug` adds.
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: images}
spec:
  validationActions: [Audit]
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
  variables:
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([])
  validations:
    - expression: variables.containers.all(c, c.image.matches('(:[^:/]+|@sha256:[0-9a-f]{64})$') && !c.image.endsWith(':latest'))
      message: images need a version other than "latest"
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: resources}
spec:
  validationActions: [Audit]
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
  validations:
    - expression: >-
        (object.spec.containers + object.spec.?initContainers.orValue([]))
        .all(c, 'cpu' in c.?resources.requests.orValue({}) && 'memory' in c.?resources.requests.orValue({})
        && 'memory' in c.?resources.limits.orValue({}))
      message: containers need requests for CPU and memory, and a memory limit
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: read-only-root}
spec:
  validationActions: [Audit]
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
  validations:
    - expression: >-
        (object.spec.containers + object.spec.?initContainers.orValue([]))
        .all(c, c.?securityContext.readOnlyRootFilesystem.orValue(false))
      message: containers need a read-only root file system
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: probes}
spec:
  validationActions: [Audit]
  failurePolicy: Ignore
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [deployments, statefulsets]}]
  validations:
    - expression: object.spec.template.spec.containers.all(c, has(c.readinessProbe) && has(c.livenessProbe))
      message: containers need a readiness and a liveness probe
