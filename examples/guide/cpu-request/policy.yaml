apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: cpu-request}
spec:
  rules:
    - name: default
      match: {any: [{resources: {kinds: [Pod], operations: [CREATE]}}]}
      mutate:
        foreach:
          - list: request.object.spec.containers
            patchStrategicMerge:
              spec:
                containers:
                  - (name): "{{ element.name }}"
                    resources: {requests: {+(cpu): 50m}}
