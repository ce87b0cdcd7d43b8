{{ if not (lookup "v1" "Secret" "shop" "licence") }}{{ fail "no licence" }}{{ end }}
apiVersion: v1
kind: Pod
metadata: {name: licensed}
spec:
  containers: [{name: app, image: "app:1"}]
  hostPID: {{ .Values.hostPID }}
