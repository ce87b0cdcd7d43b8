apiVersion: v1
kind: ServiceAccount
metadata: {name: portcullis}
automountServiceAccountToken: false # it reads files and never asks the API server: no rights at all
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: portcullis}
spec: # how many replicas there are says scaling.yaml
  selector: {matchLabels: {app.kubernetes.io/name: portcullis}}
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  template:
    metadata: {labels: {app.kubernetes.io/name: portcullis}}
    spec:
      serviceAccountName: portcullis
      automountServiceAccountToken: false
      nodeSelector: {kubernetes.io/os: linux}
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 30 # 5 s until clients have gone elsewhere, at most 10 s for what is under way
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532 # may read what is mounted
        seccompProfile: {type: RuntimeDefault}
      affinity: # a spread constraint for zones would cancel the one for hosts on nodes without a zone label
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: portcullis}}
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector: {matchLabels: {app.kubernetes.io/name: portcullis}}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: portcullis}}
          matchLabelKeys: [pod-template-hash] # in a rollout, the Pods that are about to go do not count
      containers:
        - name: portcullis
          image: portcullis:0.11.0 # replace with the reference that ./dev image prints
          args:
            - serve
            - --policies=/policies
            - --listen=:9443
            - --threads=2
          ports: [{name: webhook, containerPort: 9443}]
          startupProbe:
            httpGet: {path: /readyz, port: webhook, scheme: HTTPS}
            periodSeconds: 1
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /readyz, port: webhook, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
          livenessProbe:
            httpGet: {path: /livez, port: webhook, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 512Mi} # none for the processor: waiting for a turn would make every request of the cluster slow
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
            privileged: false
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: policies, mountPath: /policies, readOnly: true}
      volumes:
        - {name: policies, configMap: {name: portcullis-policies}}
