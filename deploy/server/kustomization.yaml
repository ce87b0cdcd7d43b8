# What every installation has: the server with the policies of policies/. It is installed with ../cluster or with ../webhooks, which also let
# API servers ask it. ../README.md says more.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: portcullis
labels:
  - pairs: {app.kubernetes.io/name: portcullis, app.kubernetes.io/part-of: portcullis}
resources: [namespace.yaml, quota.yaml, deployment.yaml, service.yaml, budget.yaml, scaling.yaml, network.yaml]
# Without hashes in their names: the server notices changes by itself, and need not start again.
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator:
  - name: portcullis-policies
    files: [policies/best-practices.yaml, policies/pod-security.yaml]
