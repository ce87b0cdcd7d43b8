# The server without any right in the cluster: its certificate comes from make-certificate, and webhooks.yaml makes API servers ask it. That is
# what `portcullis webhooks generate deploy/server/policies --service portcullis/portcullis` writes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../server, webhooks.yaml]
generatorOptions: {disableNameSuffixHash: true}
secretGenerator:
  - name: portcullis-tls
    namespace: portcullis
    type: kubernetes.io/tls
    files: [tls/tls.crt, tls/tls.key, tls/ca.crt]
    options: {labels: {app.kubernetes.io/name: portcullis, app.kubernetes.io/part-of: portcullis}}
patches:
  - target: {kind: Deployment, name: portcullis}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --cert=/tls/tls.crt}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --key=/tls/tls.key}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: tls, mountPath: /tls, readOnly: true}}
      - {op: add, path: /spec/template/spec/volumes/-, value: {name: tls, secret: {secretName: portcullis-tls, defaultMode: 0440}}}
replacements: # whom API servers trust
  - source: {kind: Secret, name: portcullis-tls, fieldPath: "data.[ca.crt]"}
    targets:
      - select: {kind: ValidatingWebhookConfiguration}
        fieldPaths: ["webhooks.*.clientConfig.caBundle"]
        options: {create: true}
      - select: {kind: MutatingWebhookConfiguration}
        fieldPaths: ["webhooks.*.clientConfig.caBundle"]
        options: {create: true}
