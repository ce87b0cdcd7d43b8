# The report kinds of the Kubernetes Policy Working Group and of OpenReports. Other tools write them too, so no field is pruned.
apiVersion: v1
kind: List
items:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata:
      name: policyreports.wgpolicyk8s.io
      annotations: &keep
        helm.sh/resource-policy: keep
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        argocd.argoproj.io/compare-options: IgnoreExtraneous
        kustomize.toolkit.fluxcd.io/prune: disabled
        kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
    spec:
      group: wgpolicyk8s.io
      names: {kind: PolicyReport, listKind: PolicyReportList, plural: policyreports, singular: policyreport, shortNames: [polr]}
      scope: Namespaced
      versions:
        - &v1alpha2
          name: v1alpha2
          served: true
          storage: true
          additionalPrinterColumns:
            - {name: Kind, type: string, jsonPath: .scope.kind}
            - {name: Name, type: string, jsonPath: .scope.name}
            - {name: Pass, type: integer, jsonPath: .summary.pass}
            - {name: Fail, type: integer, jsonPath: .summary.fail}
            - {name: Warn, type: integer, jsonPath: .summary.warn}
            - {name: Error, type: integer, jsonPath: .summary.error}
            - {name: Skip, type: integer, jsonPath: .summary.skip}
            - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
          schema:
            openAPIV3Schema:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                scope: {type: object, additionalProperties: {type: string}, x-kubernetes-map-type: atomic}
                summary: {type: object, additionalProperties: {type: integer}}
                results:
                  type: array
                  items:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    required: [policy]
                    properties:
                      policy: {type: string}
                      rule: {type: string}
                      result: {type: string, enum: [pass, fail, warn, error, skip]}
                      message: {type: string}
                      source: {type: string}
                      category: {type: string}
                      severity: {type: string, enum: [critical, high, medium, low, info]}
                      scored: {type: boolean}
                      properties: {type: object, additionalProperties: {type: string}}
                      timestamp: {type: object, required: [seconds, nanos], properties: {seconds: {type: integer}, nanos: {type: integer}}}
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: clusterpolicyreports.wgpolicyk8s.io, annotations: *keep}
    spec:
      group: wgpolicyk8s.io
      names: {kind: ClusterPolicyReport, listKind: ClusterPolicyReportList, plural: clusterpolicyreports, singular: clusterpolicyreport, shortNames: [cpolr]}
      scope: Cluster
      versions: [*v1alpha2]
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: reports.openreports.io, annotations: *keep}
    spec:
      group: openreports.io
      names: {kind: Report, listKind: ReportList, plural: reports, singular: report, shortNames: [reps]}
      scope: Namespaced
      versions: [{<<: *v1alpha2, name: v1alpha1}]
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: clusterreports.openreports.io, annotations: *keep}
    spec:
      group: openreports.io
      names: {kind: ClusterReport, listKind: ClusterReportList, plural: clusterreports, singular: clusterreport, shortNames: [creps]}
      scope: Cluster
      versions: [{<<: *v1alpha2, name: v1alpha1}]
