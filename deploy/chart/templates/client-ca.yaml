{{- with .Values.clientCA }}
# The replicas reload the file, so a new CA restarts no Pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: portcullis-client-ca
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "portcullis.labels" $ | nindent 4 }}
data:
  ca.crt: {{ toJson . }}
{{- end }}
