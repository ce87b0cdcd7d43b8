apiVersion: policies.kyverno.io/v1
kind: ImageValidatingPolicy
metadata: {name: signed-images}
spec:
  validationActions: [Deny]
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods, pods/ephemeralcontainers]}
  matchImageReferences: [{glob: "registry.example.com/*"}]
  attestors:
    - name: ci
      cosign:
        ctlog: {insecureIgnoreTlog: true}  # for signatures that are in no public log
        key:
          data: |  # replace this with your cosign.pub
            -----BEGIN PUBLIC KEY-----
            MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEwLukMfRNI9HXMIfYfGbh175LD3ht
            MVnsIcoRaF0jNnrKnBdIR3YOBse/Oy6aS3YmtkIOCqB+CQ57H1P5nOSCFQ==
            -----END PUBLIC KEY-----
  validations:
    - expression: >-
        (images.containers + images.?initContainers.orValue([]) + images.?ephemeralContainers.orValue([]))
          .all(image, verifyImageSignatures(image, [attestors.ci]) > 0)
      message: the image must be signed by CI
