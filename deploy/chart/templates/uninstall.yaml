{{- /*
Only Helm runs this Job at the right time. `kubectl apply` would run it at once, and Argo CD also when an Application is deleted
without its resources. With those tools, the webhook configurations are deleted through their owner references.
*/}}
{{- if include "portcullis.connected" . }}
# Before anything else is removed, nobody may ask the server any more.
# The Job must not outlive its release: if it ran later, it would remove the webhooks of the next one.
apiVersion: batch/v1
kind: Job
metadata:
  name: portcullis-uninstall
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  backoffLimit: 3
  activeDeadlineSeconds: 240 # also if Helm is interrupted; it waits for five minutes
  template:
    metadata:
      {{- /* Without the name label, or the Service would send requests to this Pod. */}}
      labels: {{- omit (include "portcullis.labelsWith" (list . .Values.podLabels) | fromYaml) "app.kubernetes.io/name" | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: portcullis
      {{- include "portcullis.pod" . | nindent 6 }}
      priorityClassName: {{ .Values.priorityClassName | quote }}
      restartPolicy: Never
      {{- with (.Values.affinity).nodeAffinity }}
      affinity:
        nodeAffinity: {{- toYaml . | nindent 10 }}
      {{- end }}
      containers:
        - name: portcullis
          {{- include "portcullis.container" . | nindent 10 }}
          args: [webhooks, remove, --in-cluster, --service={{ .Release.Namespace }}/portcullis]
          resources:
            requests: {cpu: 10m, memory: 32Mi}
            limits: {memory: 64Mi}
{{- end }}
