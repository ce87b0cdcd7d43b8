# A reference (REPOSITORY, REPOSITORY:TAG or REPOSITORY@DIGEST), or a map with any of registry, repository, tag, digest and pullPolicy.
# A released chart defaults to its own image. In a checkout, the repository defaults to `portcullis` and the tag to the chart's appVersion.
image:
imagePullSecrets: []

# The HorizontalPodAutoscaler scales between these. Without autoscaling, `replicas` is fixed.
replicas: 3
maxReplicas: 10
autoscaling:
  enabled: true
podDisruptionBudget:
  enabled: true

crds:
  # Create the policy CRDs, and with controllers.reports the report CRDs, that the cluster lacks. The chart never changes or deletes a CRD.
  install: true

# Policy files by name, in addition to the policies in the cluster: --set-file 'policies.mine\.yaml=mine.yaml'.
policies: {}
# Resources that policies may look up. The chart grants the RBAC: [configmaps, apps/deployments, secrets@NAMESPACE].
lookUp: []
# Answer lookups from a watch cache. This is faster, but can miss the previous write.
cachedLookUps: false
# Resources that policies use as parameters: [configmaps, example.com/limits].
parameters: []
# Also evaluate the cluster's ValidatingAdmissionPolicies and MutatingAdmissionPolicies.
native: false
# Namespaces whose PolicyExceptions apply; ["*"] for all.
exceptionNamespaces: []
# Apply a PolicyException in any other namespace to that namespace, for policies that allow it.
selfServiceExceptions: false
# Take over a Kyverno installation: read the ConfigMap kyverno/kyverno, use Kyverno's webhook names, and bind the ClusterRole `view`.
# The controllers then delete and overwrite objects only where Kyverno does (docs/controllers.md).
kyvernoCompat: false
# That ConfigMap as NAMESPACE/NAME. If empty, kyverno/kyverno.
kyvernoConfig: ""
# The data of that ConfigMap. If not empty, the release has a ConfigMap of its own with it, and Kyverno's is not read.
kyvernoSettings: {}
# Log and count what would be denied or changed, but admit every request unchanged. No controller may be enabled.
observe: false

# Image verification and image metadata. The NetworkPolicy opens port 443, and the ports that `hosts` names.
registry:
  enabled: true
  hosts: [] # if not empty, the only hosts that may be contacted: [registry.example.com, "*.example.net"]
  pullSecrets: [] # for all policies, as NAME in the release namespace or NAMESPACE/NAME
  secrets: [] # pull secrets and public keys that policies name. The chart grants the RBAC for both lists
  secretNamespace: "" # of names without a namespace; if empty, the release namespace
  providers: [] # amazon, azure, github, google
  allowInsecure: false
  cacheTTL: "" # if empty, 60m
  tufMirror: ""
  # File contents: --set-file registry.ca=ca.pem
  ca: ""
  trustedRoot: ""
  tufRoot: ""
# Hosts that apiCall.service and CEL http may call: [inventory.tools.svc:8443].
allowHTTP: []
allowHTTPInNamespacedPolicies: false

# Each controller is off, and has no RBAC, unless it is enabled here. `rules` are RBAC rules for the resources that your policies touch.
# controller-rbac.yaml lists what else it is granted.
controllers:
  reports: {enabled: false, rules: []} # get, list, watch
  events: {enabled: false}
  generate: {enabled: false, rules: []} # get, list, watch, create, update, patch, delete
  mutateExisting: {enabled: false, rules: []} # get, list, watch, update, patch
  cleanup: {enabled: false, rules: []} # list, delete
  ttl: {enabled: false, rules: []} # list, watch, delete
  nativePolicies: {enabled: false}
  # How long generated objects stay after their source, rule or policy is missing. If empty, 10m.
  deletionGracePeriod: ""
  # Kyverno's namespace. The UpdateRequests that it has left pending there are run and deleted.
  updateRequestsFrom: ""
  # They only collect triggers, as during a cut-over from Kyverno.
  paused: false
  # Run them in a Deployment and service account of their own, so that the webhook's Pods cannot change your resources.
  deployment:
    enabled: false
    replicas: 1
    resources: {} # if empty, `resources`

# An Indexed Job that runs `portcullis scan` in shards: kubectl create job --from=cronjob/portcullis-scan NAME
scan:
  enabled: false
  schedule: "" # if empty, it runs only on request
  shards: 4
  parallelism: 0 # if 0, all shards at once
  arguments: []
  rules: [] # RBAC for resources that the ClusterRole `view` does not cover
  resources: {} # if empty, `resources`

# Let the ClusterRole `view` read reports and namespaced policies, and `admin` write those policies.
userRoles: false
# Bind your own roles to the release's accounts. With `namespace`, an entry is a RoleBinding.
extraBindings: [] # [{name: admin, roleRef: {kind: ClusterRole, name: admin}, accounts: [portcullis-controllers]}]

# Requests that are admitted without evaluation. kube-system and the release namespace are always excluded.
excludeNamespaces: []
# On OpenShift, also the namespaces of its networking, DNS and control plane, which must be able to start while Portcullis is down.
excludeOpenShiftNamespaces: true
excludeGroups: []
excludeUsernames: []
excludeRoles: []
excludeClusterRoles: []
resourceFilters: [] # ["[Event,*,*]", "[Secret,default,token-*]"]

# More flags for `portcullis serve`. `extraArgs` is another name for it.
arguments: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# A Secret with tls.crt, tls.key and ca.crt for the Service, for example from cert-manager. If empty, the server issues and renews its own.
tlsSecret: ""

# The server derives its memory budget from the limit. There is no CPU limit, because throttling would delay API requests.
resources:
  requests: {cpu: 100m, memory: 64Mi}
  limits: {memory: 256Mi}
threads: 2

nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: [] # if empty, replicas prefer different nodes and zones
priorityClassName: system-cluster-critical
# A ResourceQuota for that class, if it is a system class. Without one, GKE creates no Pods.
resourceQuota:
  enabled: true

# If not empty, these replace the defaults, which meet the restricted Pod Security Standard as user 65532.
podSecurityContext: {}
securityContext: {}

commonLabels: {}
podLabels: {}
podAnnotations: {}
serviceAccount:
  annotations: {}

# For clusters whose API server cannot reach the Pod network.
hostNetwork: false
containerPort: 9443
service:
  annotations: {}
  ipFamilyPolicy: "" # SingleStack, PreferDualStack or RequireDualStack
  ipFamilies: []

networkPolicy:
  enabled: true
  # The ports of the API server's endpoints: kubectl get endpointslice kubernetes -n default
  apiServerPorts: [443, 6443, 8443]
  ingressFrom: [] # peers that may connect; if empty, all
  extraEgress: []

# These two need the CRDs of the Prometheus Operator.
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
# A ConfigMap with dashboard.json, for the sidecar of Grafana's chart.
grafanaDashboard:
  enabled: false
  namespace: "" # if empty, the release namespace
  labels: {} # if empty, grafana_dashboard: "1"
  annotations: {}
