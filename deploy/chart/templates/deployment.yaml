{{- $deployments := list "portcullis" (include "portcullis.worker" .) | compact | uniq }}
{{- range $name := $deployments }}
{{- with $ }}
{{- $worker := and (ne $name "portcullis") .Values.controllers.deployment | default dict }}
{{- $hostNetwork := and .Values.hostNetwork (not $worker) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  {{- with and (not $worker) (include "portcullis.warnings" . | trim) }}
  annotations: {{- dict "portcullis/warnings" . | toYaml | nindent 4 }}
  {{- end }}
spec:
  {{- if $worker }}
  replicas: {{ $worker.replicas | default 1 }}
  {{- else if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicas }}
  {{- end }}
  selector: {matchLabels: {app.kubernetes.io/name: {{ $name }}}}
  {{- /* On the host network, a new Pod may have to wait for the port of an old one. */}}
  strategy: {rollingUpdate: {maxUnavailable: {{ if $hostNetwork }}1{{ else }}0{{ end }}, maxSurge: 1}}
  template:
    metadata: {{- include "portcullis.podMetadata" (list . $name) | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "portcullis.pod" . | nindent 6 }}
      automountServiceAccountToken: true
      priorityClassName: {{ .Values.priorityClassName | quote }}
      terminationGracePeriodSeconds: 30 # 5 s until clients have gone elsewhere, at most 10 s for what is under way
      {{- if $hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- include "portcullis.spreading" (list . $name) | trim | nindent 6 }}
      containers:
        - name: portcullis
          {{- include "portcullis.container" . | nindent 10 }}
          args: {{- include "portcullis.arguments" . | nindent 12 }}
            {{- if gt (len $deployments) 1 }}
            - --controllers-role={{ if $worker }}worker{{ else }}webhook{{ end }}
            - --controllers-account=system:serviceaccount:{{ .Release.Namespace }}:portcullis-controllers
            {{- end }}
          ports: [{name: webhook, containerPort: {{ .Values.containerPort }}}]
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
          resources: {{- include "portcullis.resources" ($worker.resources | default .Values.resources) | nindent 12 }}
          volumeMounts:
            - {name: policies, mountPath: /policies, readOnly: true}
            {{- if include "portcullis.registryFiles" . }}
            - {name: portcullis-registry, mountPath: /registry, readOnly: true}
            {{- end }}
            {{- if .Values.tlsSecret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- if .Values.clientCA }}
            - {name: portcullis-client-ca, mountPath: /client-ca, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - {name: policies, configMap: {name: portcullis-policies}}
        {{- if include "portcullis.registryFiles" . }}
        - {name: portcullis-registry, configMap: {name: portcullis-registry}}
        {{- end }}
        {{- if .Values.tlsSecret }}
        - {name: tls, secret: {secretName: {{ .Values.tlsSecret }}, defaultMode: 0440}}
        {{- end }}
        {{- if .Values.clientCA }}
        - {name: portcullis-client-ca, configMap: {name: portcullis-client-ca}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
