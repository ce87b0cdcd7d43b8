apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: pod-basics}
spec:
  rules:
    - name: memory
      match: {any: [{resources: {kinds: [Pod]}}]}
      exclude: {any: [{resources: {namespaces: ["sandbox-*"]}}]}
      validate:
        failureAction: Enforce
        message: each container needs a memory limit of at most 2Gi
        pattern:
          spec:
            containers:
              - resources: {limits: {memory: ">0 & <=2Gi"}}
    - name: no-host-path
      match: {any: [{resources: {kinds: [Pod]}}]}
      validate:
        failureAction: Enforce
        message: hostPath volumes are not allowed
        pattern:
          spec:
            =(volumes):
              - X(hostPath): "null"
