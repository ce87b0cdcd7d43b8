image: null
imagePullSecrets: []
replicas: 3
maxReplicas: 10
autoscaling:
  enabled: true
podDisruptionBudget:
  enabled: true
crds:
  install: true
policies: {}
lookUp: []
cachedLookUps: false
parameters: []
native: false
exceptionNamespaces: []
kyvernoCompat: true
kyvernoConfig: sec/settings
observe: false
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
  events:
    enabled: false
  generate:
    enabled: true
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
  nativePolicies:
    enabled: false
  deletionGracePeriod: 30m
  updateRequestsFrom: sec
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
excludeNamespaces: []
excludeOpenShiftNamespaces: false
excludeGroups: []
excludeUsernames: []
excludeRoles: []
excludeClusterRoles: []
resourceFilters: []
arguments: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
tlsSecret: ''
resources:
  requests:
    cpu: 100m
    memory: 64Mi
  limits:
    memory: 256Mi
threads: 2
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: system-cluster-critical
resourceQuota:
  enabled: true
podSecurityContext: {}
securityContext: {}
commonLabels: {}
podLabels: {}
podAnnotations: {}
serviceAccount:
  annotations: {}
hostNetwork: false
containerPort: 9443
service:
  annotations: {}
  ipFamilyPolicy: ''
  ipFamilies: []
networkPolicy:
  enabled: true
  apiServerPorts:
  - 443
  - 6443
  - 8443
  ingressFrom: []
  extraEgress: []
serviceMonitor:
  enabled: true
  labels: {}
  interval: 30s
  tlsConfig: {}
  relabelings: []
  metricRelabelings: []
prometheusRule:
  enabled: true
  labels: {}
  disabledAlerts:
  - PortcullisDown
  - PortcullisWebhooksOff
  - PortcullisRegistrationFailing
  - PortcullisBrokenPolicies
  - PortcullisPoliciesStale
  - PortcullisUnreadableResources
  - PortcullisUnansweredRequests
  - PortcullisContestedObjects
  - PortcullisSlowAdmission
  - PortcullisCertificateExpiring
  - PortcullisControllersFailing
  - PortcullisBackgroundWorkDropped
  - PortcullisControllersPaused
  - PortcullisJournalFilling
  - PortcullisTriggersFailing
  - PortcullisDeletionPending
  - PortcullisRunawayWrites
  - PortcullisReplicaSetsMutated
  extraRules: []
