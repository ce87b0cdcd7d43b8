# A reference (REPOSITORY, REPOSITORY:TAG or REPOSITORY@DIGEST), or a map with any of registry, repository, tag, digest and pullPolicy.
# A released chart defaults to its own image. In a checkout, the repository defaults to `portcullis` and the tag to the chart's appVersion.
image:
# Secrets for pulling the image, as [{name: NAME}].
imagePullSecrets: []

# The number of webhook replicas, or their minimum with autoscaling.
replicas: 3
# The maximum number of replicas with autoscaling.
maxReplicas: 10
autoscaling:
  # Create a HorizontalPodAutoscaler.
  enabled: true
podDisruptionBudget:
  # Create a PodDisruptionBudget.
  enabled: true

crds:
  # Create missing policy CRDs. With controllers.reports, also create missing report CRDs. The chart never changes or deletes a CRD.
  install: true

# Policy files, in addition to the policies in the cluster. Each name ends in .yaml, .yml or .json: `--set-file 'policies.mine\.yaml=mine.yaml'`.
policies: {}
# Resources that policies may look up, such as [configmaps, apps/deployments, secrets@NAMESPACE]. The chart grants the RBAC.
lookUp: []
# Let policies look up Secrets although any client that learns a key of the webhook can then see them.
# Without this value, clientCA or networkPolicy.ingressFrom, the chart refuses Secrets in lookUp, parameters and --look-up, and the argument --secret-parameters.
acceptSecretExposure: false
# Answer lookups from a watch cache. This is faster, but can miss recent writes.
cachedLookUps: false
# Resources that policies use as parameters: [configmaps, example.com/limits].
parameters: []
# If a cluster-wide rule reads the requesting user, list the resources that it matches: [configmaps, apps/deployments].
# Without clientCA, the webhook reads those objects to detect forged requests. The chart grants only `get`, and only to the webhook.
triggerReads: []
# Also evaluate the cluster's ValidatingAdmissionPolicies and MutatingAdmissionPolicies.
native: false
# Namespaces whose PolicyExceptions apply; ["*"] for all.
exceptionNamespaces: []
# Let a PolicyException outside exceptionNamespaces exempt objects in its own namespace from policies annotated with portcullis/self-service-exceptions.
selfServiceExceptions: false
# Take over a Kyverno installation: read the ConfigMap kyverno/kyverno, use Kyverno's webhook names, and bind the ClusterRole `view`.
kyvernoCompat: false
# Kyverno's ConfigMap, as NAMESPACE/NAME. If empty, kyverno/kyverno. The controllers of Portcullis wait while Kyverno's controllers run in that namespace.
kyvernoConfig: ""
# Settings in the format of Kyverno's ConfigMap. If not empty, Portcullis reads them from a ConfigMap of its own, and ignores Kyverno's.
kyvernoSettings: {}
# Mutate an existing object only if Kyverno would, and delete the clones of a cloneList or GeneratingPolicy with their policy (docs/holds.md). If null, it follows kyvernoCompat.
# The last step of a migration sets it to false. Objects that are already held stay held.
predictKyverno: null
# Log and count what would be denied or changed, but admit every request unchanged. No controller may be enabled.
observe: false

registry:
  # Contact registries, for image verification and image metadata. The NetworkPolicy opens port 443, and the ports that `hosts` names.
  enabled: true
  hosts: [] # if not empty, the only hosts that may be contacted: [registry.example.com, "*.example.net"]
  pullSecrets: [] # pull secrets for all policies, as NAME in the release namespace or NAMESPACE/NAME
  secrets: [] # pull secrets and public keys that policies name. The chart lets Portcullis read these Secrets and `pullSecrets`
  secretNamespace: "" # the namespace of Secrets that are named without one; if empty, the release namespace
  providers: [] # cloud identities to log in with: amazon, azure, github, google
  allowInsecure: false # fall back to plain HTTP
  cacheTTL: "" # how long a verified digest is remembered; if empty, 60m
  tufMirror: "" # the URL of the TUF repository
  ca: "" # more CAs, in PEM: `--set-file registry.ca=ca.pem`
  trustedRoot: "" # the content of a Sigstore trusted_root.json, to use instead of TUF
  tufRoot: "" # the content of the initial root.json of the TUF repository
# The KMS keys that policies may use, written as in the policies: ["awskms:///alias/ci"]. If an address includes a host, Portcullis sends its cloud credentials there.
allowKMS: []
# Hosts that apiCall.service and CEL http may call: [inventory.tools.svc:8443].
allowHTTP: []
# Let namespaced policies call the hosts in allowHTTP.
allowHTTPInNamespacedPolicies: false

# Let a user set generate.kyverno.io labels on an object only if the user may edit the policy that they name. Needs controllers.generate.
protectGenerationLabels: true

# Each controller is off, and has no RBAC, unless it is enabled here. `rules` are RBAC rules for the resources that your policies touch.
# controller-rbac.yaml lists each controller's other permissions.
controllers:
  reports: {enabled: false, rules: []} # scan in the background and write reports. Verbs: get, list, watch
  events: {enabled: false} # write Events
  generate: {enabled: false, rules: []} # run generate rules. Verbs: get, list, watch, create, update, patch, delete
  mutateExisting: {enabled: false, rules: []} # mutate existing objects. Verbs: get, list, watch, update, patch
  cleanup: {enabled: false, rules: []} # run cleanup and deleting policies. Verbs: list, delete
  ttl: {enabled: false, rules: []} # delete objects by the label cleanup.kyverno.io/ttl. Verbs: list, watch, delete
  nativePolicies: {enabled: false} # generate Kubernetes' own admission policies from Kyverno policies
  # How long a generated object stays after a change of its rule or of a lookup, such as a deleted clone source (docs/synchronize.md). If empty, 10m.
  deletionGracePeriod: ""
  # Kyverno's namespace. The UpdateRequests that it has left pending there are run and deleted.
  updateRequestsFrom: ""
  # Pause the controllers, so that their work waits, as during a cut-over from Kyverno. A change restarts the Pods.
  paused: false
  deployment:
    # Run the controllers in a Deployment and service account of their own, so that the webhook's Pods cannot change your resources.
    enabled: false
    replicas: 1 # the number of controller replicas; one of them leads
    resources: {} # the controllers' requests and limits; if empty, the top-level `resources`

scan:
  # Create the template of an Indexed Job that runs `portcullis scan` in shards: `kubectl create job --from=cronjob/portcullis-scan NAME`.
  enabled: false
  schedule: "" # a schedule in cron format; if empty, it runs only on request
  shards: 4 # the number of parts, each with its own Pod
  parallelism: 0 # how many shards run at once; if 0, all
  arguments: [] # more flags for `portcullis scan`
  rules: [] # RBAC for resources that the ClusterRole `view` does not cover
  resources: {} # each shard's requests and limits; if empty, the top-level `resources`

# Let the ClusterRole `view` read reports, policies and CEL exceptions, and `admin` write namespaced policies.
userRoles: false
# Bind your own roles to the release's accounts. With `namespace`, an entry is a RoleBinding.
extraBindings: [] # Example: [{name: admin, roleRef: {kind: ClusterRole, name: admin}, accounts: [portcullis-controllers]}]

# Namespaces whose requests are admitted without evaluation. kube-system, kube-node-lease and the release namespace are always excluded.
excludeNamespaces: []
# On OpenShift, also exclude the namespaces of its networking, DNS and control plane, which must be able to start while Portcullis is down.
excludeOpenShiftNamespaces: true
excludeGroups: [] # groups whose requests are admitted without evaluation; wildcards are allowed
excludeUsernames: [] # like excludeGroups, for users
excludeRoles: [] # like excludeGroups, for holders of Roles, as NAMESPACE:NAME
excludeClusterRoles: [] # like excludeGroups, for holders of ClusterRoles
resourceFilters: [] # objects that are admitted without evaluation, as [kind,namespace,name]: ["[Event,*,*]", "[Secret,default,token-*]"]

# More flags for `portcullis serve`.
arguments: []
extraEnv: [] # more environment variables of the container
extraVolumes: [] # more volumes of the Pods
extraVolumeMounts: [] # more mounts of the container

# A Secret with tls.crt, tls.key and ca.crt for the Service, for example from cert-manager. If empty, the server issues and renews its own.
tlsSecret: ""
# The CA of the API server's client certificate, in PEM: `--set-file clientCA=ca.crt`. If it is set, the webhook refuses reviews from other clients.
# Configure the API server first, or it cannot call the webhook.
clientCA: ""
# The common name in the API server's client certificate. If empty, kube-apiserver.
clientName: ""

resources:
  requests: {cpu: 100m, memory: 64Mi} # what each replica requests
  # The server derives its memory budget from the limit. There is no CPU limit, because throttling would delay API requests.
  limits: {memory: 512Mi}
threads: 2 # threads that serve requests in each replica

nodeSelector: {} # the Pods' node selector, besides kubernetes.io/os: linux
tolerations: [] # the Pods' tolerations
affinity: {} # the Pods' affinity
topologySpreadConstraints: [] # if empty, replicas prefer different nodes and zones
priorityClassName: system-cluster-critical # the Pods' priority class
resourceQuota:
  # If priorityClassName is a system class, create the ResourceQuota that GKE requires for such Pods. It limits nothing.
  enabled: true
flowSchema:
  # Create a FlowSchema and a priority level, which reserve API server capacity for the webhook's lookups during a burst of requests.
  enabled: true

# Replaces the Pods' default security context, which meets the restricted Pod Security Standard as user 65532.
podSecurityContext: {}
securityContext: {} # replaces the container's default security context

commonLabels: {} # more labels of the chart's objects
podLabels: {} # more labels of the Pods
podAnnotations: {} # annotations of the Pods
serviceAccount:
  annotations: {} # annotations of the service account, such as for a cloud identity

# Use the host network, if the API server cannot reach the Pod network. Each replica, up to `maxReplicas`, then needs a node of its own.
hostNetwork: false
containerPort: 9443 # the port of the webhook and the metrics
service:
  annotations: {} # annotations of the Service
  ipFamilyPolicy: "" # SingleStack, PreferDualStack or RequireDualStack
  ipFamilies: [] # IPv4, IPv6 or both

networkPolicy:
  # Create a NetworkPolicy. It allows the webhook's port, and egress to the API server, DNS and what `registry`, `allowKMS`, `allowHTTP` and a proxy need.
  enabled: true
  # The ports of the API server's endpoints: `kubectl get endpointslice kubernetes -n default`
  apiServerPorts: [443, 6443, 8443]
  ingressFrom: [] # peers that may connect, including the API server and Prometheus; if empty, all
  extraEgress: [] # more egress rules. To allow a Service, name its targetPort

serviceMonitor:
  enabled: false # create monitors for the Prometheus Operator
  labels: {} # the labels that your Prometheus selects
  interval: 30s # the time between scrapes
  tlsConfig: {} # if empty, Prometheus trusts ca.crt of the server's Secret
  relabelings: [] # relabelings of the monitors' targets
  metricRelabelings: [] # relabelings of the monitors' samples
prometheusRule:
  enabled: false # create a PrometheusRule with alerts.yaml, for the Prometheus Operator
  labels: {} # the labels that your Prometheus selects
  disabledAlerts: [] # names of alerts to leave out
  extraRules: [] # your own rules
grafanaDashboard:
  enabled: false # create a ConfigMap with dashboard.json, for the sidecar of Grafana's chart
  namespace: "" # the ConfigMap's namespace; if empty, the release namespace
  labels: {} # the ConfigMap's labels; if empty, grafana_dashboard: "1"
  annotations: {} # annotations of that ConfigMap
