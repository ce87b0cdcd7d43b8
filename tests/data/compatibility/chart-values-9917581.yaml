registry:
  enabled: true
  hosts: []
  pullSecrets: []
  secrets: []
  secretNamespace: ''
  providers: []
  allowInsecure: false
  cacheTTL: ''
  tufMirror: ''
  ca: ''
  trustedRoot: ''
  tufRoot: ''
allowHTTP: []
allowHTTPInNamespacedPolicies: false
controllers:
  reports:
    enabled: false
    rules: []
  events: {enabled: false}
  generate:
    enabled: false
    rules: []
  mutateExisting:
    enabled: false
    rules: []
  cleanup:
    enabled: false
    rules: []
  ttl:
    enabled: false
    rules: []
  nativePolicies: {enabled: false}
  deployment:
    enabled: false
    replicas: 1
    resources: {}
scan:
  enabled: false
  schedule: ''
  shards: 4
  parallelism: 0
  arguments: []
  rules: []
  resources: {}
userRoles: false
