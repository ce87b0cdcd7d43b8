# The server with the policies that stand in the cluster, besides those of ../server/policies. It makes its certificate and registers its
# webhooks itself: apply this, and that is all. docs/deploy.md says more.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# No `namespace` here: kustomize would give one to the cluster-scoped objects of fairness.yaml too.
labels:
  - pairs: {app.kubernetes.io/name: portcullis, app.kubernetes.io/part-of: portcullis}
resources: [../server, registration.yaml, rights.yaml, fairness.yaml]
patches:
  - target: {kind: ServiceAccount, name: portcullis}
    patch: |-
      - {op: replace, path: /automountServiceAccountToken, value: true}
  - target: {kind: Deployment, name: portcullis}
    patch: |-
      - {op: replace, path: /spec/template/spec/automountServiceAccountToken, value: true}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --in-cluster}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --register=portcullis/portcullis}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --webhook-owner=portcullis}
  - target: {kind: NetworkPolicy, name: portcullis} # API servers have no Pods that a selector could name
    patch: |-
      - op: add
        path: /spec/egress
        value:
          - ports: [{port: 443}, {port: 6443}, {port: 8443}] # the API server
          - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}] # OpenShift's DNS Pods use 5353
          - ports: [{port: 443}] # registries, TUF and Rekor
          - ports: [{port: 80}] # OCSP and CRLs, but no metadata service
            to:
              - ipBlock: {cidr: 0.0.0.0/0, except: [169.254.0.0/16, 168.63.129.16/32, 100.100.100.200/32]}
              - ipBlock: {cidr: "2000::/3"}
          - ports: [{port: 8053, protocol: UDP}, {port: 8053, protocol: TCP}, {port: 1053, protocol: UDP}, {port: 1053, protocol: TCP}] # the DNS Pods of Gardener and vcluster
            to: [{namespaceSelector: {}}]
