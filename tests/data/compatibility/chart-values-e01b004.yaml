image:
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
kyvernoCompat: false
excludeNamespaces: []
excludeGroups: []
excludeUsernames: []
excludeRoles: []
excludeClusterRoles: []
resourceFilters: [] # ["[Event,*,*]", "[Secret,default,token-*]"]
arguments: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
tlsSecret: ""
resources:
  requests: {cpu: 100m, memory: 64Mi}
  limits: {memory: 256Mi}
threads: 2
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: [] # if empty, replicas prefer different nodes and zones
priorityClassName: system-cluster-critical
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
  ipFamilyPolicy: "" # SingleStack, PreferDualStack or RequireDualStack
  ipFamilies: []
networkPolicy:
  enabled: true
  apiServerPorts: [443, 6443, 8443]
  ingressFrom: [] # peers that may connect; if empty, all
  extraEgress: []
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
  tlsConfig: {} # if empty, Prometheus trusts ca.crt of the server's Secret
  relabelings: []
  metricRelabelings: []
prometheusRule:
  enabled: false
  labels: {}
  disabledAlerts: []
  extraRules: []
