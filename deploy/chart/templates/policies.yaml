{{- /*
While Kyverno is stopped, the guard of a migration refuses a Deployment that only observes. But before they reach the Deployment, Helm and
Argo CD have taken the controllers' permissions away, and Argo CD has pruned the journal. So the guard also refuses the annotation
portcullis/mode, which each tool meets before it changes anything: Argo CD in an early wave, and Helm in a hook.
*/}}
{{- $arguments := include "portcullis.arguments" . | fromYamlArray }}
{{- $observes := or (has "--observe" $arguments) (has "--observe=true" $arguments) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-policies
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  {{- if $observes }}
  annotations:
    portcullis/mode: observe
    argocd.argoproj.io/sync-wave: "-1"
  {{- end }}
data: {{- toYaml .Values.policies | nindent 2 }}
{{- if and $observes (include "portcullis.connected" .) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-observe
  namespace: {{ .Release.Namespace }}
  labels: {{- include "portcullis.labels" . | nindent 4 }}
  annotations:
    portcullis/mode: observe
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
