apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: portcullis
  labels:
    app.kubernetes.io/part-of: portcullis
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
- name: validate-ignore.portcullis.svc
  clientConfig:
    service:
      namespace: portcullis
      name: portcullis
      path: /admit/validate/ignore
      port: 443
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    resources:
    - pods/ephemeralcontainers
    operations:
    - UPDATE
    scope: Namespaced
  - apiGroups:
    - ""
    apiVersions:
    - v1
    resources:
    - pods
    - replicationcontrollers
    operations:
    - CREATE
    - UPDATE
    scope: Namespaced
  - apiGroups:
    - apps
    apiVersions:
    - v1
    resources:
    - daemonsets
    - deployments
    - replicasets
    - statefulsets
    operations:
    - CREATE
    - UPDATE
    scope: Namespaced
  - apiGroups:
    - batch
    apiVersions:
    - v1
    resources:
    - cronjobs
    - jobs
    operations:
    - CREATE
    - UPDATE
    scope: Namespaced
  matchPolicy: Equivalent
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-node-lease
      - kube-system
      - portcullis
  failurePolicy: Ignore
  timeoutSeconds: 10
  sideEffects: None
  admissionReviewVersions:
  - v1
