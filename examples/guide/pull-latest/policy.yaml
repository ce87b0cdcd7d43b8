apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: pull-latest}
spec:
  rules:
    - name: always
      match: {any: [{resources: {kinds: [Pod]}}]}
      validate:
        failureAction: Enforce
        message: a node would keep an old copy of a latest image
        pattern:
          spec:
            containers:
              - (image): "*:latest"
                imagePullPolicy: Always
