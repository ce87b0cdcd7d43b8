{{- $scan := .Values.scan | default dict }}
{{- if $scan.enabled }}
{{- $shards := $scan.shards | default 4 }}
# A Job cannot be changed or run again, so this holds its template: kubectl create job --from=cronjob/portcullis-scan NAME
apiVersion: batch/v1
kind: CronJob
metadata:
  name: portcullis-scan
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
spec:
  schedule: {{ $scan.schedule | default "@yearly" | quote }}
  suspend: {{ not $scan.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: {{ $shards }}
      parallelism: {{ $scan.parallelism | default $shards }}
      # A shard with findings fails without a retry, and the other shards continue.
      backoffLimitPerIndex: 2
      podFailurePolicy:
        rules:
          - {action: FailIndex, onExitCodes: {operator: In, values: [1, 3]}}
      template:
        metadata: {{- include "portcullis.podMetadata" (list . "portcullis-scan") | nindent 10 }}
        spec:
          serviceAccountName: portcullis-scan
          {{- include "portcullis.pod" . | nindent 10 }}
          restartPolicy: Never
          {{- with (.Values.affinity).nodeAffinity }}
          affinity:
            nodeAffinity: {{- toYaml . | nindent 14 }}
          {{- end }}
          containers:
            - name: portcullis
              {{- include "portcullis.container" . | nindent 14 }}
              args:
                - scan
                - --shard=$(JOB_COMPLETION_INDEX)/{{ $shards }}
                {{- if .Values.policies }}
                - /policies
                - --cluster-policies
                {{- end }}
                {{- include "portcullis.scanExceptionArguments" . | indent 16 }}
                {{- if .Values.registry.enabled }}
                - --registry
                - --secret-namespace={{ .Values.registry.secretNamespace | default .Release.Namespace }}
                {{- end }}
                {{- include "portcullis.registryArguments" . | indent 16 }}
                {{- range $scan.arguments }}
                - {{ . | quote }}
                {{- end }}
              resources: {{- include "portcullis.resources" ($scan.resources | default .Values.resources) | nindent 16 }}
              volumeMounts:
                - {name: policies, mountPath: /policies, readOnly: true}
                {{- if include "portcullis.registryFiles" . }}
                - {name: portcullis-registry, mountPath: /registry, readOnly: true}
                {{- end }}
                - {name: scan-output, mountPath: /tmp}
                {{- with .Values.extraVolumeMounts }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
          volumes:
            - {name: policies, configMap: {name: portcullis-policies}}
            {{- if include "portcullis.registryFiles" . }}
            - {name: portcullis-registry, configMap: {name: portcullis-registry}}
            {{- end }}
            - {name: scan-output, emptyDir: {}}
            {{- with .Values.extraVolumes }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
{{- $reports := dict "apiGroups" (list "wgpolicyk8s.io" "openreports.io") "resources" (list "*") "verbs" (list "get" "list") }}
{{- include "portcullis.grant" (list . "portcullis-scan-resources" (dict "rules" (prepend ($scan.rules | default list) $reports)) "portcullis-scan") }}
{{- include "portcullis.binding" (list . "portcullis-scan-view" "view" "portcullis-scan") }}
{{- end }}
