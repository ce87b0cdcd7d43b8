apiVersion: kyverno.io/v2
kind: ClusterCleanupPolicy
metadata: {name: idle-previews}
spec:
  schedule: "0 3 * * *"
  match: {any: [{resources: {kinds: [Deployment], namespaces: ["preview-*"]}}]}
  conditions:
    all:
      - {key: "{{ target.spec.replicas }}", operator: Equals, value: 0}
