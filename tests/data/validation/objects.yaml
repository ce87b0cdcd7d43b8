apiVersion: v1
kind: Pod
metadata:
  name: containers
  labels: {app: web, example.com/tier: front}
  annotations: {Example.com/Note: text, controller.kubernetes.io/pod-deletion-cost: "5"}
spec:
  restartPolicy: OnFailure
  terminationGracePeriodSeconds: 30
  activeDeadlineSeconds: 100
  resourceClaims: [{name: gpu, resourceClaimName: gpu}, {name: nic, resourceClaimTemplateName: nic}]
  volumes: [{name: tmp, emptyDir: {sizeLimit: 1Gi}}, {name: disk, persistentVolumeClaim: {claimName: disk}}]
  initContainers:
  - {name: setup, image: busybox, ports: [{containerPort: 81, hostPort: 81}]}
  - {name: proxy, image: envoy, restartPolicy: Always, startupProbe: {grpc: {port: 9000}, failureThreshold: 3}}
  containers:
  - name: web
    image: nginx
    imagePullPolicy: Always
    terminationMessagePolicy: File
    restartPolicy: Never
    restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
    resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]
    ports: [{name: http, containerPort: 80, hostPort: 8080, protocol: TCP}]
    envFrom: [{prefix: A_, configMapRef: {name: config}}, {secretRef: {name: secret}}]
    env:
    - {name: A, value: a}
    - {name: B, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: "metadata.labels['app']"}}}
    - {name: C, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
    - {name: D, valueFrom: {secretKeyRef: {name: secret, key: token}}}
    - {name: E, valueFrom: {fileKeyRef: {volumeName: tmp, path: env, key: E}}}
    - {name: F, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    resources:
      requests: {cpu: 100m, memory: 64Mi, example.com/gpu: "1"}
      limits: {cpu: "1", memory: 64Mi, example.com/gpu: "1", hugepages-2Mi: 4Mi}
      claims: [{name: gpu, request: one}, {name: nic}]
    volumeMounts:
    - {name: tmp, mountPath: /tmp, subPath: a, mountPropagation: HostToContainer}
    - {name: tmp, mountPath: /ro, subPathExpr: $(A), readOnly: true, recursiveReadOnly: Enabled}
    volumeDevices: [{name: disk, devicePath: /dev/disk}]
    livenessProbe:
      httpGet: {port: http, scheme: HTTP, httpHeaders: [{name: X-Probe, value: "1"}]}
      successThreshold: 1
      terminationGracePeriodSeconds: 5
    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 5}
    lifecycle: {postStart: {exec: {command: [date]}}, preStop: {sleep: {seconds: 30}}}
---
apiVersion: v1
kind: Pod
metadata: {name: scheduling, labels: {rev: a, team: b}}
spec:
  containers: [{name: web, image: nginx, resources: {requests: {cpu: "1"}, limits: {cpu: "2"}}}]
  resources: {requests: {cpu: "1"}, limits: {cpu: "2"}}
  hostname: web
  subdomain: shop
  hostnameOverride: web.example
  nodeSelector: {disk: ssd}
  schedulingGates: [{name: example.com/quota}]
  readinessGates: [{conditionType: example.com/ready}]
  hostAliases: [{ip: 10.1.1.1, hostnames: [db.local]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [10.1.1.2], searches: [svc.local.], options: [{name: ndots, value: "2"}]}
  tolerations: [{key: a, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 5}, {operator: Exists}]
  topologySpreadConstraints:
  - {maxSkew: 1, minDomains: 2, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchExpressions: [{key: cores, operator: Gt, values: ["4"]}, {key: ssd, operator: Exists}]
          matchFields: [{key: metadata.name, operator: In, values: [node]}]
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 100, preference: {matchExpressions: [{key: zone, operator: In, values: [a]}]}}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, podAffinityTerm: {topologyKey: zone, namespaces: [shop], namespaceSelector: {matchLabels: {a: b}}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: security
  annotations:
    container.apparmor.security.beta.kubernetes.io/web: localhost/web
    seccomp.security.alpha.kubernetes.io/pod: runtime/default
spec:
  os: {name: linux}
  hostUsers: false
  hostPID: false
  hostIPC: false
  hostNetwork: false
  shareProcessNamespace: true
  securityContext:
    runAsUser: 1
    fsGroup: 2
    supplementalGroups: [3]
    fsGroupChangePolicy: Always
    supplementalGroupsPolicy: Strict
    seLinuxChangePolicy: MountOption
    seccompProfile: {type: RuntimeDefault}
    sysctls: [{name: net.core.somaxconn, value: "1"}, {name: kernel.shmmax, value: "1"}]
  containers:
  - name: web
    image: nginx
    securityContext:
      privileged: false
      allowPrivilegeEscalation: false
      procMount: Unmasked
      seccompProfile: {type: Localhost, localhostProfile: web.json}
      appArmorProfile: {type: Localhost, localhostProfile: web}
---
apiVersion: v1
kind: Pod
metadata: {name: windows}
spec:
  os: {name: windows}
  hostNetwork: true
  securityContext: {windowsOptions: {hostProcess: true, runAsUserName: 'CORP\web', gmsaCredentialSpecName: web, gmsaCredentialSpec: x}}
  containers:
  - {name: web, image: iis, ports: [{containerPort: 80, hostPort: 80}], securityContext: {windowsOptions: {hostProcess: true}}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: volumes}
template:
  spec:
    containers: [{name: web, image: nginx, volumeMounts: [{name: host, mountPath: /a}, {name: all, mountPath: /b}]}]
    volumes:
    - {name: host, hostPath: {path: /var, type: Directory}}
    - {name: secret, secret: {secretName: s, defaultMode: 511, items: [{key: a, path: a, mode: 256}]}}
    - {name: config, configMap: {name: c}}
    - {name: image, image: {reference: data, pullPolicy: Never}}
    - {name: csi, csi: {driver: csi.example.com, nodePublishSecretRef: {name: s}}}
    - name: down
      downwardAPI:
        items:
        - {path: a, fieldRef: {fieldPath: metadata.labels}}
        - {path: b, resourceFieldRef: {containerName: web, resource: limits.cpu, divisor: 1m}}
    - name: all
      projected:
        sources:
        - secret: {name: s, items: [{key: a, path: a}]}
        - downwardAPI: {items: [{path: b, fieldRef: {fieldPath: metadata.name}}]}
        - serviceAccountToken: {path: token, expirationSeconds: 600}
        - clusterTrustBundle: {signerName: example.com/ca, labelSelector: {}, path: ca}
        - clusterTrustBundle: {name: ca, path: ca2}
        - podCertificate: {signerName: example.com/ca, keyType: ED25519, keyPath: key, maxExpirationSeconds: 3600}
    - name: scratch
      ephemeral:
        volumeClaimTemplate: {metadata: {labels: {a: b}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
    - {name: nfs, nfs: {server: nfs, path: /a}}
    - {name: git, gitRepo: {repository: r, directory: d}}
    - {name: iscsi, iscsi: {targetPortal: p, iqn: "iqn.2001-04.com.example:a", lun: 1, initiatorName: eui.0123456789abcdef, chapAuthSession: true, secretRef: {name: s}}}
    - {name: fc, fc: {targetWWNs: [a], lun: 255}}
    - {name: gce, gcePersistentDisk: {pdName: a, partition: 1}}
    - {name: aws, awsElasticBlockStore: {volumeID: a}}
    - {name: rbd, rbd: {monitors: [a], image: a}}
    - {name: ceph, cephfs: {monitors: [a]}}
    - {name: flex, flexVolume: {driver: a}}
    - {name: flocker, flocker: {datasetName: a}}
    - {name: quobyte, quobyte: {registry: "a:1", volume: a, tenant: a}}
    - {name: azure, azureDisk: {diskName: a, diskURI: /subscriptions/a, kind: Managed, cachingMode: None}}
    - {name: storageos, storageos: {volumeName: a, secretRef: {name: s}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  minReadySeconds: 5
  progressDeadlineSeconds: 6
  revisionHistoryLimit: 1
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 25%}}
  selector: {matchLabels: {app: web}, matchExpressions: [{key: tier, operator: NotIn, values: [db]}]}
  template:
    metadata: {labels: {app: web}, annotations: {note: a}}
    spec:
      serviceAccountName: web
      priorityClassName: high
      runtimeClassName: kata
      preemptionPolicy: Never
      overhead: {cpu: 10m}
      containers: [{name: web, image: nginx}]
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: zone, labelSelector: {matchLabels: {app: db}}, matchLabelKeys: [rev], mismatchLabelKeys: [rev2]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: "1", controller: true}]}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {restartPolicy: Always, containers: [{name: web, image: nginx}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: web}
spec:
  replicas: 1
  selector: {app: web}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}}
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  podManagementPolicy: Parallel
  ordinals: {start: 1}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 1, maxUnavailable: 1}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      hostname: db
      volumes: [{name: config, configMap: {name: db}}]
      containers: [{name: db, image: postgres, volumeMounts: [{name: data, mountPath: /data}]}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: indexed}
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 2
  backoffLimitPerIndex: 1
  maxFailedIndexes: 5
  managedBy: example.com/queue
  podReplacementPolicy: Failed
  successPolicy: {rules: [{succeededIndexes: "0,2-4", succeededCount: 4}]}
  podFailurePolicy:
    rules:
    - {action: FailIndex, onExitCodes: {containerName: job, operator: In, values: [1, 2]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: suspended}
spec:
  suspend: true
  manualSelector: true
  selector: {matchLabels: {app: job}}
  template:
    metadata: {labels: {app: job}}
    spec: {restartPolicy: OnFailure, nodeSelector: {a: b}, containers: [{name: job, image: job, resources: {limits: {cpu: "1"}}}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: "*/5 1-3,7 ? jan mon-5"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 1
  jobTemplate: {spec: {manualSelector: false, template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: often}
spec: {schedule: "@every 1h", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: job, image: job}]}}}}}
---
apiVersion: v1
kind: Service
metadata: {name: balanced, annotations: {service.kubernetes.io/topology-mode: Auto, service.kubernetes.io/topology-aware-hints: Auto}}
spec:
  type: LoadBalancer
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: http, appProtocol: http}, {name: dns, port: 81, protocol: UDP, nodePort: 30000}]
  externalTrafficPolicy: Local
  healthCheckNodePort: 30050
  allocateLoadBalancerNodePorts: true
  loadBalancerClass: example.com/lb
  loadBalancerSourceRanges: [10.0.0.0/8]
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 60}}
---
apiVersion: v1
kind: Service
metadata: {name: fixed}
spec:
  type: ClusterIP
  clusterIP: 10.0.0.12
  clusterIPs: [10.0.0.12]
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  externalIPs: [192.0.2.1]
  internalTrafficPolicy: Local
  trafficDistribution: PreferSameZone
  ports: [{port: 80, targetPort: 8080}]
---
{apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None}}
---
{apiVersion: v1, kind: Service, metadata: {name: alias}, spec: {type: ExternalName, externalName: db.example.com.}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, annotations: {kubernetes.io/ingress.class: nginx}}
spec:
  ingressClassName: nginx
  defaultBackend: {service: {name: web, port: {name: http}}}
  tls: [{hosts: ["*.example.com"], secretName: tls}]
  rules:
  - host: shop.example.com
    http:
      paths:
      - {path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /b, pathType: ImplementationSpecific, backend: {resource: {apiGroup: example.com, kind: Bucket, name: b}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
  policyTypes: [Ingress, Egress]
  ingress: [{from: [{namespaceSelector: {matchLabels: {a: b}}}, {ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}]
  egress: [{to: [{podSelector: {}}], ports: [{port: 80, endPort: 80, protocol: TCP}, {port: dns}]}]
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: frozen}, immutable: true, data: {a.conf: a}, binaryData: {b: YQ==}}
---
{apiVersion: v1, kind: Secret, metadata: {name: tls}, immutable: true, type: kubernetes.io/tls, data: {tls.crt: YQ==}, stringData: {tls.key: a}}
---
{apiVersion: v1, kind: Secret, metadata: {name: pull}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: "{}"}}
---
{apiVersion: v1, kind: Secret, metadata: {name: basic}, type: kubernetes.io/basic-auth, stringData: {username: a}}
---
{apiVersion: v1, kind: Secret, metadata: {name: ssh}, type: kubernetes.io/ssh-auth, stringData: {ssh-privatekey: a}}
---
{apiVersion: v1, kind: Secret, metadata: {name: token, annotations: {kubernetes.io/service-account.name: a}}, type: kubernetes.io/service-account-token}
---
apiVersion: v1
kind: Namespace
metadata: {name: validation, labels: {pod-security.kubernetes.io/warn: baseline, pod-security.kubernetes.io/warn-version: v1.30}}
spec: {finalizers: [example.com/a]}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, generateName: robot-}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, finalizers: [example.com/keep]}
spec:
  accessModes: [ReadWriteOncePod]
  volumeMode: Block
  storageClassName: fast
  selector: {matchLabels: {a: b}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: a}
  resources: {requests: {storage: 10Gi}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: csi}
spec:
  accessModes: [ReadWriteOnce, ReadOnlyMany]
  capacity: {storage: 1Gi}
  persistentVolumeReclaimPolicy: Retain
  volumeAttributesClassName: gold
  csi: {driver: csi.example.com, volumeHandle: a, nodePublishSecretRef: {name: a, namespace: b}}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  volumeMode: Block
  local: {path: /mnt}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: [a]}]}]}}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast}
provisioner: example.com/disk
parameters: {type: ssd}
reclaimPolicy: Retain
volumeBindingMode: WaitForFirstConsumer
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: "a:b"}, rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: validation}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {a: b}}]}
rules: [{nonResourceURLs: [/metrics], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: validation}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: a}
subjects: [{kind: ServiceAccount, name: a}, {kind: User, name: b, apiGroup: rbac.authorization.k8s.io}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: validation}
roleRef: {kind: ClusterRole, name: a}
subjects: [{kind: ServiceAccount, name: a, namespace: b}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 2
  behavior: {scaleUp: {stabilizationWindowSeconds: 1, selectPolicy: Max, tolerance: 50m, policies: [{type: Pods, value: 1, periodSeconds: 1800}]}}
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 50}}}
  - {type: ContainerResource, containerResource: {name: cpu, container: web, target: {type: AverageValue, averageValue: "1"}}}
  - {type: Pods, pods: {metric: {name: a}, target: {type: AverageValue, averageValue: "1"}}}
  - {type: External, external: {metric: {name: a}, target: {type: Value, value: "1"}}}
  - {type: Object, object: {describedObject: {kind: Service, name: a}, metric: {name: a}, target: {type: Value, value: "1"}}}
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: {name: old}
spec: {scaleTargetRef: {kind: ReplicationController, name: web}, minReplicas: 1, maxReplicas: 3, targetCPUUtilizationPercentage: 50}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: most}, spec: {minAvailable: 50%, selector: {matchLabels: {a: b}}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: one}, spec: {maxUnavailable: 1, unhealthyPodEvictionPolicy: AlwaysAllow}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: team}
spec:
  hard: {pods: "5", requests.cpu: "2", count/jobs.batch: "1"}
  scopes: [NotBestEffort, NotTerminating]
  scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}, {scopeName: Terminating, operator: Exists}]}
---
apiVersion: v1
kind: LimitRange
metadata: {name: team, namespace: kube-public}  # away from the Pods, which would get its defaults
spec:
  limits:
  - {type: Container, min: {cpu: "1"}, defaultRequest: {cpu: "2"}, default: {cpu: "3"}, max: {cpu: "4"}, maxLimitRequestRatio: {cpu: "4"}}
  - {type: Pod, max: {memory: 1Gi}}
  - {type: PersistentVolumeClaim, min: {storage: 1Gi}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 1000000000, preemptionPolicy: Never}
---
apiVersion: v1
kind: Pod
metadata: {name: signals}
spec:
  os: {name: linux}
  resources: {limits: {cpu: "2", memory: 1Gi}, requests: {cpu: "1", memory: 1Gi}}
  initContainers: [{name: setup, image: busybox, resources: {limits: {cpu: "2"}, requests: {cpu: 500m}}}]
  containers:
  - name: web
    image: nginx
    lifecycle: {stopSignal: SIGRTMIN+1}
    livenessProbe: {httpGet: {port: 80, scheme: HTTP, protocol: HTTP2}}
    readinessProbe: {grpc: {port: 9000, mode: TLS}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: owners}
template:
  spec:
    containers: [{name: web, image: nginx}]
    volumes:
    - {name: tmp, emptyDir: {mode: 1023}}
    - {name: secret, secret: {secretName: s, defaultUser: 1, items: [{key: a, path: a, user: 2}]}}
    - {name: config, configMap: {name: c, defaultUser: 1}}
    - {name: info, downwardAPI: {defaultUser: 1, items: [{path: a, user: 2, fieldRef: {fieldPath: metadata.name}}]}}
    - name: identity
      projected:
        defaultUser: 1
        sources:
        - serviceAccountToken: {path: token, user: 2}
        - clusterTrustBundle: {name: roots, path: roots, user: 2}
        - podCertificate: {signerName: example.com/a, keyType: ED25519, credentialBundlePath: key, user: 2}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: recreated}
spec:
  updateStrategy: {type: Recreate}
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: postgres}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: grouped
  annotations: {scheduling.k8s.io/workload-name: batch, scheduling.k8s.io/group-template-name: workers}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: grouped}
spec:
  schedule: "@daily"
  jobTemplate:
    metadata: {annotations: {scheduling.k8s.io/workload-name: batch, scheduling.k8s.io/group-template-name: workers}}
    spec: {template: {spec: {restartPolicy: Never, containers: [{name: work, image: busybox}]}}}
---
apiVersion: validation.example.com/v1
kind: Shape
metadata: {name: shape}
spec:
  replicas: 2
  mode: fast
  code: abc
  ratio: 0.3
  even: 4
  port: http
  optional: a
  free: {known: 1, other: [a]}
  tags: [a, a2]
  routes: [{host: a, port: 1}, {host: a, port: 2}]
  weights: {a.b: 1, c: 2}
  source: {git: a}
  address: 10.0.0.1
  word: ab
  template: {apiVersion: v1, kind: ConfigMap, metadata: {name: a, labels: {a: b}}}
  formats:
    date-time: "2026-01-02T03:04:05Z"
    date: "2026-01-02"
    duration: 3 days
    byte: YWJj
    uri: https://example.com/a
    email: A <a@example.com>
    hostname: a-b.example.com
    cidr: 10.0.0.0/8
    mac: 00:11:22:aa:bb:cc
    uuid4: 123e4567-e89b-42d3-a456-426614174000
    isbn: 0-306-40615-2
    isbn13: 978-0-306-40615-7
    creditcard: 4111 1111 1111 1111
    ssn: 000-12-3456
    hexcolor: "#abc"
    rgbcolor: rgb(1, 2, 3)
    bsonobjectid: 507f1f77bcf86cd799439011
    k8s-short-name: a
    unknown: a
---
apiVersion: validation.example.com/v1
kind: Rule
metadata: {name: rule}
spec:
  min: 2
  max: 2
  id: a
  namespace: a
  x-y: a
  share: 1
  timeout: 30s
  start: "2026-01-02T03:04:05Z"
  blob: YWJj
  limit: 50%
  stage: new
  zones: [a, b]
  counters: [{name: a, value: 1}, {name: b, value: 5}]
  steps: [{run: a}, {run: b}]
  labels: {a.b: c, d: e}
