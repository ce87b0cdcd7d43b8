# Deletes forgotten debug Pods every night.
apiVersion: kyverno.io/v2
kind: CleanupPolicy
metadata: {name: debug-pods, namespace: shop}
spec:
  schedule: "0 3 * * *"
  match: {any: [{resources: {kinds: [Pod], names: ["debug-*"]}}]}
