# One classic and one CEL policy for each kind of work that needs a setting. Each uses a resource of its own, so no grant hides the lack of another.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: generate}
spec:
  rules:
    - name: isolate
      match: {any: [{resources: {kinds: [Namespace], names: [shop]}}]}
      generate:
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        name: closed
        namespace: "{{request.object.metadata.name}}"
        synchronize: true
        data: {spec: {podSelector: {}}}
---
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: cel-generate}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [namespaces], resourceNames: [shop]}]
  variables:
    - name: quota
      expression: >-
        {"apiVersion": dyn("v1"), "kind": dyn("ResourceQuota"), "metadata": dyn({"name": "quota"}), "spec": dyn({"hard": {"requests.storage": "1Gi"}})}
  generate:
    - expression: generator.Apply(object.metadata.name, [variables.quota])
---
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: clone}
spec:
  rules:
    - name: login
      match: {any: [{resources: {kinds: [Namespace], names: [shop]}}]}
      generate:
        apiVersion: v1
        kind: Secret
        name: login
        namespace: "{{request.object.metadata.name}}"
        clone: {namespace: default, name: login}
---
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: cel-clone}
spec:
  evaluation: {synchronize: {enabled: true}}
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [namespaces], resourceNames: [shop]}]
  generate:
    - expression: generator.Apply(object.metadata.name, [resource.Get("v1", "podtemplates", "default", "worker")])
---
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: mutate}
spec:
  rules:
    - name: mark
      match: {any: [{resources: {kinds: [Namespace], names: [shop]}}]}
      context: [{name: drivers, apiCall: {urlPath: /apis/storage.k8s.io/v1/csidrivers, jmesPath: "length(items)"}}]
      mutate:
        targets: [{apiVersion: storage.k8s.io/v1, kind: StorageClass, name: fast}]
        patchStrategicMerge: {metadata: {labels: {marked: "drivers-{{drivers}}"}}}
---
apiVersion: policies.kyverno.io/v1
kind: MutatingPolicy
metadata: {name: cel-mutate}
spec:
  evaluation: {mutateExisting: {enabled: true}}
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [namespaces], resourceNames: [shop]}]
  targetMatchConstraints:
    resourceRules: [{apiGroups: [node.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [runtimeclasses]}]
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration: {expression: 'Object{metadata: Object.metadata{labels: {"marked": "yes"}}}'}
---
apiVersion: kyverno.io/v2
kind: ClusterCleanupPolicy
metadata: {name: cleanup}
spec:
  schedule: "* * * * *"
  match: {any: [{resources: {kinds: [LimitRange], names: [stale]}}]}
---
apiVersion: policies.kyverno.io/v1
kind: DeletingPolicy
metadata: {name: cel-cleanup}
spec:
  schedule: "* * * * *"
  matchConstraints:
    resourceRules: [{apiGroups: [policy], apiVersions: [v1], operations: ["*"], resources: [poddisruptionbudgets]}]
  conditions: [{name: stale, expression: object.metadata.name == "stale"}]
---
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: lookup}
spec:
  rules:
    - name: known-team
      match: {any: [{resources: {kinds: [ServiceAccount], names: [classic-*], operations: [CREATE]}}]}
      context: [{name: teams, configMap: {namespace: default, name: teams}}]
      validate:
        failureAction: Enforce
        message: the name is not known
        pattern: {metadata: {name: "classic-{{teams.data.team}}"}}
---
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: cel-lookup}
spec:
  validationActions: [Deny]
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [serviceaccounts]}]
  matchConditions: [{name: ours, expression: object.metadata.name.startsWith("cel-")}]
  validations:
    - expression: dyn(resource.List("networking.k8s.io/v1", "ingressclasses", "").items).exists(c, "cel-" + c.metadata.name == object.metadata.name)
      message: the name is not known
---
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: ttl}
spec:
  rules:
    - name: expire
      match: {any: [{resources: {kinds: [ServiceAccount], names: [temporary]}}]}
      mutate:
        patchStrategicMerge: {metadata: {labels: {cleanup.kyverno.io/ttl: 1s}}}
