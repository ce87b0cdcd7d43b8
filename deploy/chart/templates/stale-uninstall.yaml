{{- if lookup "batch/v1" "Job" .Release.Namespace "portcullis-uninstall" }}
# An interrupted `helm uninstall` has left its Job, which would remove the webhooks of this release as soon as it found a node.
# Helm deletes it to make room for this hook of the same name, which needs no Pod to complete.
apiVersion: batch/v1
kind: Job
metadata:
  name: portcullis-uninstall
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
spec:
  completions: 0
  template:
    spec:
      {{- include "portcullis.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: portcullis
          {{- include "portcullis.container" . | nindent 10 }}
{{- end }}
