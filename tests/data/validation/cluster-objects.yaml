# Webhooks and policies match a group that does not exist, so that storing them affects nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: checks, labels: {app: checks}}
webhooks:
- name: one.checks.example.com
  admissionReviewVersions: [v1, v1beta1]
  sideEffects: None
  failurePolicy: Ignore
  matchPolicy: Exact
  timeoutSeconds: 30
  clientConfig: {service: {namespace: hooks, name: checks, path: /check/all, port: 443}}
  rules: [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things, things/status], scope: Cluster}]
  namespaceSelector: {matchExpressions: [{key: team, operator: In, values: [a]}]}
  matchConditions: [{name: named, expression: "request.name != ''"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: edits}
webhooks:
- name: one.edits.example.com
  admissionReviewVersions: [v1]
  sideEffects: NoneOnDryRun
  reinvocationPolicy: IfNeeded
  clientConfig: {url: "https://127.0.0.1:1/edit"}
  objectSelector: {matchLabels: {edit: "yes"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: small}
spec:
  failurePolicy: Fail
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints: {resourceRules: [{apiGroups: [none.example.com], apiVersions: ["*"], operations: [UPDATE], resources: [things]}]}
  variables: [{name: most, expression: int(params.data.most)}]
  validations: [{expression: object.spec.size <= variables.most, message: too large, reason: Invalid}]
  auditAnnotations: [{key: size, valueExpression: string(object.spec.size)}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: small}
spec:
  policyName: small
  validationActions: [Deny, Audit]
  paramRef: {name: limits, parameterNotFoundAction: Allow}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: sized}
spec:
  reinvocationPolicy: Never
  matchConstraints: {resourceRules: [{apiGroups: [none.example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]}
  mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{spec: Object.spec{size: 1}}"}}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, metadata: {name: sized}, spec: {policyName: sized}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tools.workshop.example.com}
spec:
  group: workshop.example.com
  scope: Namespaced
  names: {kind: Tool, plural: tools, singular: tool, listKind: ToolList, shortNames: [tl], categories: [all]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}, scale: {specReplicasPath: .spec.count, statusReplicasPath: .status.count, labelSelectorPath: .status.selector}}
    additionalPrinterColumns: [{name: Count, type: integer, format: int32, jsonPath: .spec.count}]
    selectableFields: [{jsonPath: .spec.mode}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          apiVersion: {type: string}
          metadata: {type: object, properties: {name: {type: string, maxLength: 20}}}
          spec:
            type: object
            required: [count]
            x-kubernetes-validations:
            - {rule: self.count < 9, message: too many, reason: FieldValueForbidden, fieldPath: .count}
            - {rule: "self.parts.all(p, p.name != self.mode)", messageExpression: "'a part is named ' + self.mode"}
            properties:
              count: {type: integer, minimum: 1, default: 1}
              mode: {type: string, enum: [fast, slow], default: slow}
              code: {type: string, maxLength: 40, pattern: "^[a-z]+$", x-kubernetes-validations: [{rule: self == oldSelf}]}
              note: {type: string}
              port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
              timeout: {type: string, format: duration}
              words: {type: array, items: {type: string}}
              tags: {type: array, maxItems: 50, x-kubernetes-list-type: set, items: {type: string, maxLength: 63}}
              labels: {type: object, maxProperties: 30, x-kubernetes-map-type: atomic, additionalProperties: {type: string}}
              parts:
                type: array
                maxItems: 100
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items: {type: object, required: [name], properties: {name: {type: string, maxLength: 30}, size: {type: integer}}}
              retry:
                type: object
                default: {times: 2}
                properties: {times: {type: integer, x-kubernetes-validations: [{rule: self > 0}]}}
              template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
        x-kubernetes-validations: [{rule: "self.metadata.name.startsWith('t')"}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: benches.workshop.k8s.io
  annotations: {api-approved.kubernetes.io: "https://example.com/review/1"}
spec:
  group: workshop.k8s.io
  scope: Cluster
  preserveUnknownFields: false
  names: {kind: Bench, plural: benches}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: hooks, name: convert, path: /convert}}}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns: [{name: Age, type: date, jsonPath: .metadata.creationTimestamp}]
    schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}, oneOf: [{properties: {size: {minimum: 1}}}]}}
  - name: v1beta1
    served: false
    storage: false
    deprecated: true
    deprecationWarning: use v1
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.meters.example.com}
spec:
  group: meters.example.com
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 1000
  insecureSkipTLSVerify: true
  service: {namespace: meters, name: api, port: 443}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.gauges.example.com, finalizers: [cleanup]}
spec: {group: gauges.example.com, version: v1, groupPriorityMinimum: 20000, versionPriority: 1, caBundle: YQ==, service: {namespace: meters, name: api}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: four, finalizers: [example.com/cleanup]}
addressType: IPv4
ports: [{name: http, port: 80, protocol: TCP, appProtocol: example.com/web}, {port: 81}]
endpoints:
- {addresses: [10.1.2.3], hostname: one, nodeName: node.example, hints: {forZones: [{name: a}]}}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: six}, addressType: IPv6, endpoints: [{addresses: ["fd00::a"]}]}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: named}, addressType: FQDN, endpoints: [{addresses: [db.example.com.]}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: db}
subsets:
- addresses: [{ip: 10.1.2.3, hostname: one, nodeName: node}]
  notReadyAddresses: [{ip: "fd00::b"}]
  ports: [{name: sql, port: 5432, protocol: TCP, appProtocol: sql}, {name: stats, port: 9187}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: public}
spec:
  controller: example.com/ingress
  parameters: {apiGroup: example.com, kind: Settings, name: public, scope: Namespace, namespace: ingress}
---
{apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: more}, spec: {cidrs: [10.9.0.0/24, "fd00:9::/112"]}}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox, finalizers: [cleanup]}
handler: runsc
overhead: {podFixed: {cpu: 100m, memory: 64Mi}}
scheduling: {nodeSelector: {sandbox: "yes"}, tolerations: [{key: sandbox, operator: Exists, effect: NoSchedule}]}
---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: leader, finalizers: [cleanup]}, spec: {leaseDurationSeconds: 15, leaseTransitions: 0}}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disks.example.com}
spec:
  attachRequired: false
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: vault, expirationSeconds: 600}]
---
{apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: fast}, driverName: disks.example.com, parameters: {iops: "500"}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: robots}
spec:
  matchingPrecedence: 500
  distinguisherMethod: {type: ByUser}
  priorityLevelConfiguration: {name: robots}
  rules:
  - subjects:
    - {kind: ServiceAccount, serviceAccount: {namespace: robots, name: "*"}}
    - {kind: User, user: {name: robot}}
    - {kind: Group, group: {name: robots}}
    resourceRules: [{verbs: [get, list], apiGroups: ["*"], resources: [pods], namespaces: [shop]}]
    nonResourceRules: [{verbs: ["*"], nonResourceURLs: [/healthz/*]}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: robots}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 10
    lendablePercent: 100
    borrowingLimitPercent: 50
    limitResponse: {type: Queue, queuing: {queues: 64, handSize: 10, queueLengthLimit: 50}}
---
apiVersion: v1
kind: Event
metadata: {name: "pod:started", finalizers: [cleanup]}
involvedObject: {kind: Pod, name: web, namespace: default}
eventTime: "2026-01-01T00:00:00.000000Z"
reportingComponent: example.com/robot
reportingInstance: one
action: Start
reason: Started
message: started
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: stopped}
regarding: {kind: Pod, name: web, namespace: default}
eventTime: "2026-01-01T00:00:00.000000Z"
reportingController: example.com/robot
reportingInstance: one
action: Stop
reason: Stopped
type: Normal
note: stopped
series: {count: 2, lastObservedTime: "2026-01-01T00:00:01.000000Z"}
