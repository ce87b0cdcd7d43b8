apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: clone-pull-secret}
spec:
  rules:
    - name: registry-login
      match: {any: [{resources: {kinds: [Namespace], selector: {matchLabels: {team: "?*"}}}}]}
      generate:
        apiVersion: v1
        kind: Secret
        name: registry-login
        namespace: "{{ request.object.metadata.name }}"
        clone: {namespace: platform, name: registry-login}
        synchronize: true       # the clones follow their source
        generateExisting: true  # existing Namespaces get one too
