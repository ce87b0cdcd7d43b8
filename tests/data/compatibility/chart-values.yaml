image: registry.example.com/portcullis
imagePullSecrets: []
replicas: 4
maxReplicas: 7
autoscaling: {enabled: true}
podDisruptionBudget: {enabled: true}
crds: {install: true}
policies: {mine.yaml: '# my policies'}
lookUp: [apps/statefulsets, secrets@shop]
cachedLookUps: false
parameters: [example.com/quotas]
triggerReads: [example.com/tenants]
native: true
exceptionNamespaces: []
selfServiceExceptions: true
kyvernoCompat: true
kyvernoConfig: sec/settings
kyvernoSettings: {resourceFilters: '[Event,*,*]'}
predictKyverno: false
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
allowKMS: ['awskms:///alias/ci']
allowHTTP: []
allowHTTPInNamespacedPolicies: false
protectGenerationLabels: false
controllers:
  reports:
    enabled: true
    rules: []
  events: {enabled: false}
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
  nativePolicies: {enabled: false}
  deletionGracePeriod: 30m
  updateRequestsFrom: sec
  paused: true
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
extraBindings:
- name: mine
  roleRef: {kind: ClusterRole, name: my-role}
  accounts: [portcullis]
excludeNamespaces: []
excludeOpenShiftNamespaces: false
excludeGroups: []
excludeUsernames: []
excludeRoles: []
excludeClusterRoles: []
resourceFilters: []
arguments: [--exception-namespace=exceptions]
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
tlsSecret: my-certificate
clientCA: "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
clientName: front-proxy
resources:
  requests: {cpu: 100m, memory: 64Mi}
  limits: {memory: 256Mi}
threads: 2
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: system-cluster-critical
resourceQuota: {enabled: true}
flowSchema: {enabled: true}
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
  apiServerPorts: [443, 6443, 8443]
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
  disabledAlerts: [PortcullisDown, PortcullisWebhooksOff, PortcullisRegistrationFailing, PortcullisBrokenPolicies, PortcullisPoliciesStale,
    PortcullisUnreadableResources, PortcullisUnansweredRequests, PortcullisContestedObjects, PortcullisSlowAdmission, PortcullisCertificateExpiring,
    PortcullisControllersFailing, PortcullisBackgroundWorkDropped, PortcullisControllersPaused, PortcullisJournalFilling,
    PortcullisTriggersFailing, PortcullisDeletionPending, PortcullisRunawayWrites, PortcullisReplicaSetsMutated]
  extraRules: []
grafanaDashboard:
  enabled: true
  namespace: my-monitoring
  labels: {my-label: '1'}
  annotations: {my-annotation: shop}
extraArgs: [--resync-interval=10m]
acceptSecretExposure: false
