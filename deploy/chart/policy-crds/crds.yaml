apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterpolicies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: ClusterPolicy
    listKind: ClusterPolicyList
    plural: clusterpolicies
    singular: clusterpolicy
    categories:
    - kyverno
    shortNames:
    - cpol
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Admission
      type: boolean
      jsonPath: .spec.admission
    - name: Background
      type: boolean
      jsonPath: .spec.background
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Failure policy
      type: string
      jsonPath: .spec.failurePolicy
      priority: 1
    - name: Validate
      type: integer
      jsonPath: .status.rulecount.validate
      priority: 1
    - name: Mutate
      type: integer
      jsonPath: .status.rulecount.mutate
      priority: 1
    - name: Generate
      type: integer
      jsonPath: .status.rulecount.generate
      priority: 1
    - name: Verify images
      type: integer
      jsonPath: .status.rulecount.verifyimages
      priority: 1
    - name: Action
      type: string
      jsonPath: .spec['rules.*.validate.failureAction','rules.*.verifyImages.*.failureAction','validationFailureAction']
    - name: Enforced rule
      type: string
      jsonPath: .spec.rules[?(@.validate.failureAction == "Enforce")].name
    - name: Message
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].message
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              admission:
                type: boolean
                default: true
              applyRules:
                type: string
                enum:
                - All
                - One
              background:
                type: boolean
                default: true
              emitWarning:
                type: boolean
                default: false
              failurePolicy:
                type: string
                enum:
                - Ignore
                - Fail
              generateExisting:
                type: boolean
              generateExistingOnPolicyUpdate:
                type: boolean
              mutateExistingOnPolicyUpdate:
                type: boolean
              rules:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - match
                  - name
                  properties:
                    celPreconditions:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - expression
                        - name
                        properties:
                          expression:
                            type: string
                          name:
                            type: string
                    context:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - name
                        properties:
                          apiCall:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              data:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - key
                                  - value
                                  properties:
                                    key:
                                      type: string
                                    value:
                                      x-kubernetes-preserve-unknown-fields: true
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              method:
                                type: string
                                enum:
                                - GET
                                - POST
                                default: GET
                              service:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - url
                                properties:
                                  caBundle:
                                    type: string
                                  headers:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - value
                                      properties:
                                        key:
                                          type: string
                                        value:
                                          type: string
                                  url:
                                    type: string
                              urlPath:
                                type: string
                          configMap:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              name:
                                type: string
                              namespace:
                                type: string
                          globalReference:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              jmesPath:
                                type: string
                              name:
                                type: string
                          imageRegistry:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - reference
                            properties:
                              imageRegistryCredentials:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  allowInsecureRegistry:
                                    type: boolean
                                  providers:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - default
                                      - amazon
                                      - azure
                                      - google
                                      - github
                                  secrets:
                                    type: array
                                    items:
                                      type: string
                              jmesPath:
                                type: string
                              reference:
                                type: string
                          name:
                            type: string
                          variable:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    exclude:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                    generate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiVersion:
                          type: string
                        clone:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            name:
                              type: string
                            namespace:
                              type: string
                        cloneList:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            kinds:
                              type: array
                              items:
                                type: string
                            namespace:
                              type: string
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        data:
                          x-kubernetes-preserve-unknown-fields: true
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              clone:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    type: string
                              cloneList:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  namespace:
                                    type: string
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              data:
                                x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              list:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              uid:
                                type: string
                        generateExisting:
                          type: boolean
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        orphanDownstreamOnPolicyDelete:
                          type: boolean
                        synchronize:
                          type: boolean
                        uid:
                          type: string
                    imageExtractors:
                      x-kubernetes-preserve-unknown-fields: true
                    match:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                    mutate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              order:
                                type: string
                                enum:
                                - Ascending
                                - Descending
                              patchStrategicMerge:
                                x-kubernetes-preserve-unknown-fields: true
                              patchesJson6902:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        mutateExistingOnPolicyUpdate:
                          type: boolean
                        patchStrategicMerge:
                          x-kubernetes-preserve-unknown-fields: true
                        patchesJson6902:
                          type: string
                        targets:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                x-kubernetes-preserve-unknown-fields: true
                              selector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              uid:
                                type: string
                    name:
                      type: string
                    preconditions:
                      x-kubernetes-preserve-unknown-fields: true
                    reportProperties:
                      type: object
                      additionalProperties:
                        type: string
                    skipBackgroundRequests:
                      type: boolean
                      default: true
                    validate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        allowExistingViolations:
                          type: boolean
                          default: true
                        anyPattern:
                          x-kubernetes-preserve-unknown-fields: true
                        assert:
                          x-kubernetes-preserve-unknown-fields: true
                        cel:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            auditAnnotations:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - valueExpression
                                properties:
                                  key:
                                    type: string
                                  valueExpression:
                                    type: string
                            expressions:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                properties:
                                  expression:
                                    type: string
                                  message:
                                    type: string
                                  messageExpression:
                                    type: string
                                  reason:
                                    type: string
                            generate:
                              type: boolean
                              default: false
                            paramKind:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                apiVersion:
                                  type: string
                                kind:
                                  type: string
                            paramRef:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                name:
                                  type: string
                                namespace:
                                  type: string
                                parameterNotFoundAction:
                                  type: string
                                selector:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    matchExpressions:
                                      type: array
                                      items:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - key
                                        - operator
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            type: array
                                            items:
                                              type: string
                                    matchLabels:
                                      type: object
                                      additionalProperties:
                                        type: string
                            variables:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                - name
                                properties:
                                  expression:
                                    type: string
                                  name:
                                    type: string
                        deny:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            conditions:
                              x-kubernetes-preserve-unknown-fields: true
                        failureAction:
                          type: string
                          enum:
                          - Audit
                          - Enforce
                        failureActionOverrides:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              action:
                                type: string
                                enum:
                                - audit
                                - enforce
                                - Audit
                                - Enforce
                              namespaceSelector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                type: array
                                items:
                                  type: string
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              anyPattern:
                                x-kubernetes-preserve-unknown-fields: true
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              elementScope:
                                type: boolean
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              pattern:
                                x-kubernetes-preserve-unknown-fields: true
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        manifests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotationDomain:
                              type: string
                            attestors:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  count:
                                    type: integer
                                  entries:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        annotations:
                                          type: object
                                          additionalProperties:
                                            type: string
                                        attestor:
                                          x-kubernetes-preserve-unknown-fields: true
                                        certificates:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            cert:
                                              type: string
                                            certChain:
                                              type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                        keyless:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            additionalExtensions:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            issuer:
                                              type: string
                                            issuerRegExp:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            roots:
                                              type: string
                                            subject:
                                              type: string
                                            subjectRegExp:
                                              type: string
                                        keys:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            kms:
                                              type: string
                                            publicKeys:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            secret:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - name
                                              - namespace
                                              properties:
                                                name:
                                                  type: string
                                                namespace:
                                                  type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                        repository:
                                          type: string
                                        signatureAlgorithm:
                                          type: string
                                          default: sha256
                            dryRun:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enable:
                                  type: boolean
                                namespace:
                                  type: string
                            ignoreFields:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  fields:
                                    type: array
                                    items:
                                      type: string
                                  objects:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        group:
                                          type: string
                                        kind:
                                          type: string
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                        version:
                                          type: string
                            repository:
                              type: string
                        message:
                          type: string
                        pattern:
                          x-kubernetes-preserve-unknown-fields: true
                        podSecurity:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            exclude:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - controlName
                                properties:
                                  controlName:
                                    type: string
                                    enum:
                                    - HostProcess
                                    - Host Namespaces
                                    - Privileged Containers
                                    - Capabilities
                                    - HostPath Volumes
                                    - Host Ports
                                    - AppArmor
                                    - SELinux
                                    - /proc Mount Type
                                    - Seccomp
                                    - Sysctls
                                    - Volume Types
                                    - Privilege Escalation
                                    - Running as Non-root
                                    - Running as Non-root user
                                  images:
                                    type: array
                                    items:
                                      type: string
                                  restrictedField:
                                    type: string
                                  values:
                                    type: array
                                    items:
                                      type: string
                            level:
                              type: string
                              enum:
                              - privileged
                              - baseline
                              - restricted
                            version:
                              type: string
                    verifyImages:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          additionalExtensions:
                            type: object
                            additionalProperties:
                              type: string
                          annotations:
                            type: object
                            additionalProperties:
                              type: string
                          attestations:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                attestors:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      count:
                                        type: integer
                                      entries:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            annotations:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            attestor:
                                              x-kubernetes-preserve-unknown-fields: true
                                            certificates:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                cert:
                                                  type: string
                                                certChain:
                                                  type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                            keyless:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                additionalExtensions:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                issuer:
                                                  type: string
                                                issuerRegExp:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                roots:
                                                  type: string
                                                subject:
                                                  type: string
                                                subjectRegExp:
                                                  type: string
                                            keys:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                kms:
                                                  type: string
                                                publicKeys:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                secret:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  required:
                                                  - name
                                                  - namespace
                                                  properties:
                                                    name:
                                                      type: string
                                                    namespace:
                                                      type: string
                                                signatureAlgorithm:
                                                  type: string
                                                  default: sha256
                                            repository:
                                              type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                conditions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      all:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                      any:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                name:
                                  type: string
                                predicateType:
                                  type: string
                                type:
                                  type: string
                          attestors:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                count:
                                  type: integer
                                entries:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      annotations:
                                        type: object
                                        additionalProperties:
                                          type: string
                                      attestor:
                                        x-kubernetes-preserve-unknown-fields: true
                                      certificates:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          cert:
                                            type: string
                                          certChain:
                                            type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                      keyless:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          additionalExtensions:
                                            type: object
                                            additionalProperties:
                                              type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          issuer:
                                            type: string
                                          issuerRegExp:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          roots:
                                            type: string
                                          subject:
                                            type: string
                                          subjectRegExp:
                                            type: string
                                      keys:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          kms:
                                            type: string
                                          publicKeys:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          secret:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - name
                                            - namespace
                                            properties:
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                          signatureAlgorithm:
                                            type: string
                                            default: sha256
                                      repository:
                                        type: string
                                      signatureAlgorithm:
                                        type: string
                                        default: sha256
                          cosignOCI11:
                            type: boolean
                          failureAction:
                            type: string
                            enum:
                            - Audit
                            - Enforce
                          image:
                            type: string
                          imageReferences:
                            type: array
                            items:
                              type: string
                          imageRegistryCredentials:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              allowInsecureRegistry:
                                type: boolean
                              providers:
                                type: array
                                items:
                                  type: string
                                  enum:
                                  - default
                                  - amazon
                                  - azure
                                  - google
                                  - github
                              secrets:
                                type: array
                                items:
                                  type: string
                          issuer:
                            type: string
                          key:
                            type: string
                          mutateDigest:
                            type: boolean
                            default: true
                          repository:
                            type: string
                          required:
                            type: boolean
                            default: true
                          roots:
                            type: string
                          skipImageReferences:
                            type: array
                            items:
                              type: string
                          subject:
                            type: string
                          type:
                            type: string
                            enum:
                            - Cosign
                            - SigstoreBundle
                            - Notary
                          useCache:
                            type: boolean
                            default: true
                          validate:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                          verifyDigest:
                            type: boolean
                            default: true
              schemaValidation:
                type: boolean
              useServerSideApply:
                type: boolean
              validationFailureAction:
                type: string
                enum:
                - audit
                - enforce
                - Audit
                - Enforce
                default: Audit
              validationFailureActionOverrides:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    action:
                      type: string
                      enum:
                      - audit
                      - enforce
                      - Audit
                      - Enforce
                    namespaceSelector:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - operator
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                type: array
                                items:
                                  type: string
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                    namespaces:
                      type: array
                      items:
                        type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  failurePolicy:
                    type: string
                    enum:
                    - Ignore
                    - Fail
                  matchConditions:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - expression
                      - name
                      properties:
                        expression:
                          type: string
                        name:
                          type: string
                  timeoutSeconds:
                    type: integer
              webhookTimeoutSeconds:
                type: integer
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2beta1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Admission
      type: boolean
      jsonPath: .spec.admission
    - name: Background
      type: boolean
      jsonPath: .spec.background
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Failure policy
      type: string
      jsonPath: .spec.failurePolicy
      priority: 1
    - name: Validate
      type: integer
      jsonPath: .status.rulecount.validate
      priority: 1
    - name: Mutate
      type: integer
      jsonPath: .status.rulecount.mutate
      priority: 1
    - name: Generate
      type: integer
      jsonPath: .status.rulecount.generate
      priority: 1
    - name: Verify images
      type: integer
      jsonPath: .status.rulecount.verifyimages
      priority: 1
    - name: Action
      type: string
      jsonPath: .spec['rules.*.validate.failureAction','rules.*.verifyImages.*.failureAction','validationFailureAction']
    - name: Enforced rule
      type: string
      jsonPath: .spec.rules[?(@.validate.failureAction == "Enforce")].name
    - name: Message
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].message
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              admission:
                type: boolean
                default: true
              applyRules:
                type: string
                enum:
                - All
                - One
              background:
                type: boolean
                default: true
              emitWarning:
                type: boolean
                default: false
              failurePolicy:
                type: string
                enum:
                - Ignore
                - Fail
              generateExisting:
                type: boolean
              generateExistingOnPolicyUpdate:
                type: boolean
              mutateExistingOnPolicyUpdate:
                type: boolean
              rules:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - match
                  - name
                  properties:
                    celPreconditions:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - expression
                        - name
                        properties:
                          expression:
                            type: string
                          name:
                            type: string
                    context:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - name
                        properties:
                          apiCall:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              data:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - key
                                  - value
                                  properties:
                                    key:
                                      type: string
                                    value:
                                      x-kubernetes-preserve-unknown-fields: true
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              method:
                                type: string
                                enum:
                                - GET
                                - POST
                                default: GET
                              service:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - url
                                properties:
                                  caBundle:
                                    type: string
                                  headers:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - value
                                      properties:
                                        key:
                                          type: string
                                        value:
                                          type: string
                                  url:
                                    type: string
                              urlPath:
                                type: string
                          configMap:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              name:
                                type: string
                              namespace:
                                type: string
                          globalReference:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              jmesPath:
                                type: string
                              name:
                                type: string
                          imageRegistry:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - reference
                            properties:
                              imageRegistryCredentials:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  allowInsecureRegistry:
                                    type: boolean
                                  providers:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - default
                                      - amazon
                                      - azure
                                      - google
                                      - github
                                  secrets:
                                    type: array
                                    items:
                                      type: string
                              jmesPath:
                                type: string
                              reference:
                                type: string
                          name:
                            type: string
                          variable:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    exclude:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                    generate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiVersion:
                          type: string
                        clone:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            name:
                              type: string
                            namespace:
                              type: string
                        cloneList:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            kinds:
                              type: array
                              items:
                                type: string
                            namespace:
                              type: string
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        data:
                          x-kubernetes-preserve-unknown-fields: true
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              clone:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    type: string
                              cloneList:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  namespace:
                                    type: string
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              data:
                                x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              list:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              uid:
                                type: string
                        generateExisting:
                          type: boolean
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        orphanDownstreamOnPolicyDelete:
                          type: boolean
                        synchronize:
                          type: boolean
                        uid:
                          type: string
                    imageExtractors:
                      x-kubernetes-preserve-unknown-fields: true
                    match:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                    mutate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              order:
                                type: string
                                enum:
                                - Ascending
                                - Descending
                              patchStrategicMerge:
                                x-kubernetes-preserve-unknown-fields: true
                              patchesJson6902:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        mutateExistingOnPolicyUpdate:
                          type: boolean
                        patchStrategicMerge:
                          x-kubernetes-preserve-unknown-fields: true
                        patchesJson6902:
                          type: string
                        targets:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                x-kubernetes-preserve-unknown-fields: true
                              selector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              uid:
                                type: string
                    name:
                      type: string
                    preconditions:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              key:
                                x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                              operator:
                                type: string
                                enum:
                                - Equals
                                - NotEquals
                                - In
                                - AnyIn
                                - AllIn
                                - NotIn
                                - AnyNotIn
                                - AllNotIn
                                - GreaterThanOrEquals
                                - GreaterThan
                                - LessThanOrEquals
                                - LessThan
                                - DurationGreaterThanOrEquals
                                - DurationGreaterThan
                                - DurationLessThanOrEquals
                                - DurationLessThan
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              key:
                                x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                              operator:
                                type: string
                                enum:
                                - Equals
                                - NotEquals
                                - In
                                - AnyIn
                                - AllIn
                                - NotIn
                                - AnyNotIn
                                - AllNotIn
                                - GreaterThanOrEquals
                                - GreaterThan
                                - LessThanOrEquals
                                - LessThan
                                - DurationGreaterThanOrEquals
                                - DurationGreaterThan
                                - DurationLessThanOrEquals
                                - DurationLessThan
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    reportProperties:
                      type: object
                      additionalProperties:
                        type: string
                    skipBackgroundRequests:
                      type: boolean
                      default: true
                    validate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        anyPattern:
                          x-kubernetes-preserve-unknown-fields: true
                        assert:
                          x-kubernetes-preserve-unknown-fields: true
                        cel:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            auditAnnotations:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - valueExpression
                                properties:
                                  key:
                                    type: string
                                  valueExpression:
                                    type: string
                            expressions:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                properties:
                                  expression:
                                    type: string
                                  message:
                                    type: string
                                  messageExpression:
                                    type: string
                                  reason:
                                    type: string
                            generate:
                              type: boolean
                              default: false
                            paramKind:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                apiVersion:
                                  type: string
                                kind:
                                  type: string
                            paramRef:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                name:
                                  type: string
                                namespace:
                                  type: string
                                parameterNotFoundAction:
                                  type: string
                                selector:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    matchExpressions:
                                      type: array
                                      items:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - key
                                        - operator
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            type: array
                                            items:
                                              type: string
                                    matchLabels:
                                      type: object
                                      additionalProperties:
                                        type: string
                            variables:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                - name
                                properties:
                                  expression:
                                    type: string
                                  name:
                                    type: string
                        deny:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            conditions:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                all:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      key:
                                        x-kubernetes-preserve-unknown-fields: true
                                      message:
                                        type: string
                                      operator:
                                        type: string
                                        enum:
                                        - Equals
                                        - NotEquals
                                        - In
                                        - AnyIn
                                        - AllIn
                                        - NotIn
                                        - AnyNotIn
                                        - AllNotIn
                                        - GreaterThanOrEquals
                                        - GreaterThan
                                        - LessThanOrEquals
                                        - LessThan
                                        - DurationGreaterThanOrEquals
                                        - DurationGreaterThan
                                        - DurationLessThanOrEquals
                                        - DurationLessThan
                                      value:
                                        x-kubernetes-preserve-unknown-fields: true
                                any:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      key:
                                        x-kubernetes-preserve-unknown-fields: true
                                      message:
                                        type: string
                                      operator:
                                        type: string
                                        enum:
                                        - Equals
                                        - NotEquals
                                        - In
                                        - AnyIn
                                        - AllIn
                                        - NotIn
                                        - AnyNotIn
                                        - AllNotIn
                                        - GreaterThanOrEquals
                                        - GreaterThan
                                        - LessThanOrEquals
                                        - LessThan
                                        - DurationGreaterThanOrEquals
                                        - DurationGreaterThan
                                        - DurationLessThanOrEquals
                                        - DurationLessThan
                                      value:
                                        x-kubernetes-preserve-unknown-fields: true
                        failureAction:
                          type: string
                          enum:
                          - Audit
                          - Enforce
                        failureActionOverrides:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              action:
                                type: string
                                enum:
                                - audit
                                - enforce
                                - Audit
                                - Enforce
                              namespaceSelector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                type: array
                                items:
                                  type: string
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              anyPattern:
                                x-kubernetes-preserve-unknown-fields: true
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              elementScope:
                                type: boolean
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              pattern:
                                x-kubernetes-preserve-unknown-fields: true
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        manifests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotationDomain:
                              type: string
                            attestors:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  count:
                                    type: integer
                                  entries:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        annotations:
                                          type: object
                                          additionalProperties:
                                            type: string
                                        attestor:
                                          x-kubernetes-preserve-unknown-fields: true
                                        certificates:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            cert:
                                              type: string
                                            certChain:
                                              type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                        keyless:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            additionalExtensions:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            issuer:
                                              type: string
                                            issuerRegExp:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            roots:
                                              type: string
                                            subject:
                                              type: string
                                            subjectRegExp:
                                              type: string
                                        keys:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            kms:
                                              type: string
                                            publicKeys:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            secret:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - name
                                              - namespace
                                              properties:
                                                name:
                                                  type: string
                                                namespace:
                                                  type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                        repository:
                                          type: string
                                        signatureAlgorithm:
                                          type: string
                                          default: sha256
                            dryRun:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enable:
                                  type: boolean
                                namespace:
                                  type: string
                            ignoreFields:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  fields:
                                    type: array
                                    items:
                                      type: string
                                  objects:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        group:
                                          type: string
                                        kind:
                                          type: string
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                        version:
                                          type: string
                            repository:
                              type: string
                        message:
                          type: string
                        pattern:
                          x-kubernetes-preserve-unknown-fields: true
                        podSecurity:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            exclude:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - controlName
                                properties:
                                  controlName:
                                    type: string
                                    enum:
                                    - HostProcess
                                    - Host Namespaces
                                    - Privileged Containers
                                    - Capabilities
                                    - HostPath Volumes
                                    - Host Ports
                                    - AppArmor
                                    - SELinux
                                    - /proc Mount Type
                                    - Seccomp
                                    - Sysctls
                                    - Volume Types
                                    - Privilege Escalation
                                    - Running as Non-root
                                    - Running as Non-root user
                                  images:
                                    type: array
                                    items:
                                      type: string
                                  restrictedField:
                                    type: string
                                  values:
                                    type: array
                                    items:
                                      type: string
                            level:
                              type: string
                              enum:
                              - privileged
                              - baseline
                              - restricted
                            version:
                              type: string
                    verifyImages:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          attestations:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                attestors:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      count:
                                        type: integer
                                      entries:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            annotations:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            attestor:
                                              x-kubernetes-preserve-unknown-fields: true
                                            certificates:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                cert:
                                                  type: string
                                                certChain:
                                                  type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                            keyless:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                additionalExtensions:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                issuer:
                                                  type: string
                                                issuerRegExp:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                roots:
                                                  type: string
                                                subject:
                                                  type: string
                                                subjectRegExp:
                                                  type: string
                                            keys:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                kms:
                                                  type: string
                                                publicKeys:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                secret:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  required:
                                                  - name
                                                  - namespace
                                                  properties:
                                                    name:
                                                      type: string
                                                    namespace:
                                                      type: string
                                                signatureAlgorithm:
                                                  type: string
                                                  default: sha256
                                            repository:
                                              type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                conditions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      all:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                      any:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                name:
                                  type: string
                                predicateType:
                                  type: string
                                type:
                                  type: string
                          attestors:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                count:
                                  type: integer
                                entries:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      annotations:
                                        type: object
                                        additionalProperties:
                                          type: string
                                      attestor:
                                        x-kubernetes-preserve-unknown-fields: true
                                      certificates:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          cert:
                                            type: string
                                          certChain:
                                            type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                      keyless:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          additionalExtensions:
                                            type: object
                                            additionalProperties:
                                              type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          issuer:
                                            type: string
                                          issuerRegExp:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          roots:
                                            type: string
                                          subject:
                                            type: string
                                          subjectRegExp:
                                            type: string
                                      keys:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          kms:
                                            type: string
                                          publicKeys:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          secret:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - name
                                            - namespace
                                            properties:
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                          signatureAlgorithm:
                                            type: string
                                            default: sha256
                                      repository:
                                        type: string
                                      signatureAlgorithm:
                                        type: string
                                        default: sha256
                          failureAction:
                            type: string
                            enum:
                            - Audit
                            - Enforce
                          imageReferences:
                            type: array
                            items:
                              type: string
                          imageRegistryCredentials:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              allowInsecureRegistry:
                                type: boolean
                              providers:
                                type: array
                                items:
                                  type: string
                                  enum:
                                  - default
                                  - amazon
                                  - azure
                                  - google
                                  - github
                              secrets:
                                type: array
                                items:
                                  type: string
                          mutateDigest:
                            type: boolean
                            default: true
                          repository:
                            type: string
                          required:
                            type: boolean
                            default: true
                          skipImageReferences:
                            type: array
                            items:
                              type: string
                          type:
                            type: string
                            enum:
                            - Cosign
                            - SigstoreBundle
                            - Notary
                          useCache:
                            type: boolean
                            default: true
                          validate:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                          verifyDigest:
                            type: boolean
                            default: true
              schemaValidation:
                type: boolean
              useServerSideApply:
                type: boolean
              validationFailureAction:
                type: string
                enum:
                - audit
                - enforce
                - Audit
                - Enforce
                default: Audit
              validationFailureActionOverrides:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    action:
                      type: string
                      enum:
                      - audit
                      - enforce
                      - Audit
                      - Enforce
                    namespaceSelector:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - operator
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                type: array
                                items:
                                  type: string
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                    namespaces:
                      type: array
                      items:
                        type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  failurePolicy:
                    type: string
                    enum:
                    - Ignore
                    - Fail
                  matchConditions:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - expression
                      - name
                      properties:
                        expression:
                          type: string
                        name:
                          type: string
                  timeoutSeconds:
                    type: integer
              webhookTimeoutSeconds:
                type: integer
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: Policy
    listKind: PolicyList
    plural: policies
    singular: policy
    categories:
    - kyverno
    shortNames:
    - pol
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Admission
      type: boolean
      jsonPath: .spec.admission
    - name: Background
      type: boolean
      jsonPath: .spec.background
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Failure policy
      type: string
      jsonPath: .spec.failurePolicy
      priority: 1
    - name: Validate
      type: integer
      jsonPath: .status.rulecount.validate
      priority: 1
    - name: Mutate
      type: integer
      jsonPath: .status.rulecount.mutate
      priority: 1
    - name: Generate
      type: integer
      jsonPath: .status.rulecount.generate
      priority: 1
    - name: Verify images
      type: integer
      jsonPath: .status.rulecount.verifyimages
      priority: 1
    - name: Action
      type: string
      jsonPath: .spec['rules.*.validate.failureAction','rules.*.verifyImages.*.failureAction','validationFailureAction']
    - name: Enforced rule
      type: string
      jsonPath: .spec.rules[?(@.validate.failureAction == "Enforce")].name
    - name: Message
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].message
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              admission:
                type: boolean
                default: true
              applyRules:
                type: string
                enum:
                - All
                - One
              background:
                type: boolean
                default: true
              emitWarning:
                type: boolean
                default: false
              failurePolicy:
                type: string
                enum:
                - Ignore
                - Fail
              generateExisting:
                type: boolean
              generateExistingOnPolicyUpdate:
                type: boolean
              mutateExistingOnPolicyUpdate:
                type: boolean
              rules:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - match
                  - name
                  properties:
                    celPreconditions:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - expression
                        - name
                        properties:
                          expression:
                            type: string
                          name:
                            type: string
                    context:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - name
                        properties:
                          apiCall:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              data:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - key
                                  - value
                                  properties:
                                    key:
                                      type: string
                                    value:
                                      x-kubernetes-preserve-unknown-fields: true
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              method:
                                type: string
                                enum:
                                - GET
                                - POST
                                default: GET
                              service:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - url
                                properties:
                                  caBundle:
                                    type: string
                                  headers:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - value
                                      properties:
                                        key:
                                          type: string
                                        value:
                                          type: string
                                  url:
                                    type: string
                              urlPath:
                                type: string
                          configMap:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              name:
                                type: string
                              namespace:
                                type: string
                          globalReference:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              jmesPath:
                                type: string
                              name:
                                type: string
                          imageRegistry:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - reference
                            properties:
                              imageRegistryCredentials:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  allowInsecureRegistry:
                                    type: boolean
                                  providers:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - default
                                      - amazon
                                      - azure
                                      - google
                                      - github
                                  secrets:
                                    type: array
                                    items:
                                      type: string
                              jmesPath:
                                type: string
                              reference:
                                type: string
                          name:
                            type: string
                          variable:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    exclude:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                    generate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiVersion:
                          type: string
                        clone:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            name:
                              type: string
                            namespace:
                              type: string
                        cloneList:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            kinds:
                              type: array
                              items:
                                type: string
                            namespace:
                              type: string
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        data:
                          x-kubernetes-preserve-unknown-fields: true
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              clone:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    type: string
                              cloneList:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  namespace:
                                    type: string
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              data:
                                x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              list:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              uid:
                                type: string
                        generateExisting:
                          type: boolean
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        orphanDownstreamOnPolicyDelete:
                          type: boolean
                        synchronize:
                          type: boolean
                        uid:
                          type: string
                    imageExtractors:
                      x-kubernetes-preserve-unknown-fields: true
                    match:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                    mutate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              order:
                                type: string
                                enum:
                                - Ascending
                                - Descending
                              patchStrategicMerge:
                                x-kubernetes-preserve-unknown-fields: true
                              patchesJson6902:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        mutateExistingOnPolicyUpdate:
                          type: boolean
                        patchStrategicMerge:
                          x-kubernetes-preserve-unknown-fields: true
                        patchesJson6902:
                          type: string
                        targets:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                x-kubernetes-preserve-unknown-fields: true
                              selector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              uid:
                                type: string
                    name:
                      type: string
                    preconditions:
                      x-kubernetes-preserve-unknown-fields: true
                    reportProperties:
                      type: object
                      additionalProperties:
                        type: string
                    skipBackgroundRequests:
                      type: boolean
                      default: true
                    validate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        allowExistingViolations:
                          type: boolean
                          default: true
                        anyPattern:
                          x-kubernetes-preserve-unknown-fields: true
                        assert:
                          x-kubernetes-preserve-unknown-fields: true
                        cel:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            auditAnnotations:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - valueExpression
                                properties:
                                  key:
                                    type: string
                                  valueExpression:
                                    type: string
                            expressions:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                properties:
                                  expression:
                                    type: string
                                  message:
                                    type: string
                                  messageExpression:
                                    type: string
                                  reason:
                                    type: string
                            generate:
                              type: boolean
                              default: false
                            paramKind:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                apiVersion:
                                  type: string
                                kind:
                                  type: string
                            paramRef:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                name:
                                  type: string
                                namespace:
                                  type: string
                                parameterNotFoundAction:
                                  type: string
                                selector:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    matchExpressions:
                                      type: array
                                      items:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - key
                                        - operator
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            type: array
                                            items:
                                              type: string
                                    matchLabels:
                                      type: object
                                      additionalProperties:
                                        type: string
                            variables:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                - name
                                properties:
                                  expression:
                                    type: string
                                  name:
                                    type: string
                        deny:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            conditions:
                              x-kubernetes-preserve-unknown-fields: true
                        failureAction:
                          type: string
                          enum:
                          - Audit
                          - Enforce
                        failureActionOverrides:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              action:
                                type: string
                                enum:
                                - audit
                                - enforce
                                - Audit
                                - Enforce
                              namespaceSelector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                type: array
                                items:
                                  type: string
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              anyPattern:
                                x-kubernetes-preserve-unknown-fields: true
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              elementScope:
                                type: boolean
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              pattern:
                                x-kubernetes-preserve-unknown-fields: true
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        manifests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotationDomain:
                              type: string
                            attestors:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  count:
                                    type: integer
                                  entries:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        annotations:
                                          type: object
                                          additionalProperties:
                                            type: string
                                        attestor:
                                          x-kubernetes-preserve-unknown-fields: true
                                        certificates:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            cert:
                                              type: string
                                            certChain:
                                              type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                        keyless:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            additionalExtensions:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            issuer:
                                              type: string
                                            issuerRegExp:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            roots:
                                              type: string
                                            subject:
                                              type: string
                                            subjectRegExp:
                                              type: string
                                        keys:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            kms:
                                              type: string
                                            publicKeys:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            secret:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - name
                                              - namespace
                                              properties:
                                                name:
                                                  type: string
                                                namespace:
                                                  type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                        repository:
                                          type: string
                                        signatureAlgorithm:
                                          type: string
                                          default: sha256
                            dryRun:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enable:
                                  type: boolean
                                namespace:
                                  type: string
                            ignoreFields:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  fields:
                                    type: array
                                    items:
                                      type: string
                                  objects:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        group:
                                          type: string
                                        kind:
                                          type: string
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                        version:
                                          type: string
                            repository:
                              type: string
                        message:
                          type: string
                        pattern:
                          x-kubernetes-preserve-unknown-fields: true
                        podSecurity:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            exclude:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - controlName
                                properties:
                                  controlName:
                                    type: string
                                    enum:
                                    - HostProcess
                                    - Host Namespaces
                                    - Privileged Containers
                                    - Capabilities
                                    - HostPath Volumes
                                    - Host Ports
                                    - AppArmor
                                    - SELinux
                                    - /proc Mount Type
                                    - Seccomp
                                    - Sysctls
                                    - Volume Types
                                    - Privilege Escalation
                                    - Running as Non-root
                                    - Running as Non-root user
                                  images:
                                    type: array
                                    items:
                                      type: string
                                  restrictedField:
                                    type: string
                                  values:
                                    type: array
                                    items:
                                      type: string
                            level:
                              type: string
                              enum:
                              - privileged
                              - baseline
                              - restricted
                            version:
                              type: string
                    verifyImages:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          additionalExtensions:
                            type: object
                            additionalProperties:
                              type: string
                          annotations:
                            type: object
                            additionalProperties:
                              type: string
                          attestations:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                attestors:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      count:
                                        type: integer
                                      entries:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            annotations:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            attestor:
                                              x-kubernetes-preserve-unknown-fields: true
                                            certificates:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                cert:
                                                  type: string
                                                certChain:
                                                  type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                            keyless:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                additionalExtensions:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                issuer:
                                                  type: string
                                                issuerRegExp:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                roots:
                                                  type: string
                                                subject:
                                                  type: string
                                                subjectRegExp:
                                                  type: string
                                            keys:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                kms:
                                                  type: string
                                                publicKeys:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                secret:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  required:
                                                  - name
                                                  - namespace
                                                  properties:
                                                    name:
                                                      type: string
                                                    namespace:
                                                      type: string
                                                signatureAlgorithm:
                                                  type: string
                                                  default: sha256
                                            repository:
                                              type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                conditions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      all:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                      any:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                name:
                                  type: string
                                predicateType:
                                  type: string
                                type:
                                  type: string
                          attestors:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                count:
                                  type: integer
                                entries:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      annotations:
                                        type: object
                                        additionalProperties:
                                          type: string
                                      attestor:
                                        x-kubernetes-preserve-unknown-fields: true
                                      certificates:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          cert:
                                            type: string
                                          certChain:
                                            type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                      keyless:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          additionalExtensions:
                                            type: object
                                            additionalProperties:
                                              type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          issuer:
                                            type: string
                                          issuerRegExp:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          roots:
                                            type: string
                                          subject:
                                            type: string
                                          subjectRegExp:
                                            type: string
                                      keys:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          kms:
                                            type: string
                                          publicKeys:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          secret:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - name
                                            - namespace
                                            properties:
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                          signatureAlgorithm:
                                            type: string
                                            default: sha256
                                      repository:
                                        type: string
                                      signatureAlgorithm:
                                        type: string
                                        default: sha256
                          cosignOCI11:
                            type: boolean
                          failureAction:
                            type: string
                            enum:
                            - Audit
                            - Enforce
                          image:
                            type: string
                          imageReferences:
                            type: array
                            items:
                              type: string
                          imageRegistryCredentials:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              allowInsecureRegistry:
                                type: boolean
                              providers:
                                type: array
                                items:
                                  type: string
                                  enum:
                                  - default
                                  - amazon
                                  - azure
                                  - google
                                  - github
                              secrets:
                                type: array
                                items:
                                  type: string
                          issuer:
                            type: string
                          key:
                            type: string
                          mutateDigest:
                            type: boolean
                            default: true
                          repository:
                            type: string
                          required:
                            type: boolean
                            default: true
                          roots:
                            type: string
                          skipImageReferences:
                            type: array
                            items:
                              type: string
                          subject:
                            type: string
                          type:
                            type: string
                            enum:
                            - Cosign
                            - SigstoreBundle
                            - Notary
                          useCache:
                            type: boolean
                            default: true
                          validate:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                          verifyDigest:
                            type: boolean
                            default: true
              schemaValidation:
                type: boolean
              useServerSideApply:
                type: boolean
              validationFailureAction:
                type: string
                enum:
                - audit
                - enforce
                - Audit
                - Enforce
                default: Audit
              validationFailureActionOverrides:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    action:
                      type: string
                      enum:
                      - audit
                      - enforce
                      - Audit
                      - Enforce
                    namespaceSelector:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - operator
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                type: array
                                items:
                                  type: string
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                    namespaces:
                      type: array
                      items:
                        type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  failurePolicy:
                    type: string
                    enum:
                    - Ignore
                    - Fail
                  matchConditions:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - expression
                      - name
                      properties:
                        expression:
                          type: string
                        name:
                          type: string
                  timeoutSeconds:
                    type: integer
              webhookTimeoutSeconds:
                type: integer
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2beta1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Admission
      type: boolean
      jsonPath: .spec.admission
    - name: Background
      type: boolean
      jsonPath: .spec.background
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Failure policy
      type: string
      jsonPath: .spec.failurePolicy
      priority: 1
    - name: Validate
      type: integer
      jsonPath: .status.rulecount.validate
      priority: 1
    - name: Mutate
      type: integer
      jsonPath: .status.rulecount.mutate
      priority: 1
    - name: Generate
      type: integer
      jsonPath: .status.rulecount.generate
      priority: 1
    - name: Verify images
      type: integer
      jsonPath: .status.rulecount.verifyimages
      priority: 1
    - name: Action
      type: string
      jsonPath: .spec['rules.*.validate.failureAction','rules.*.verifyImages.*.failureAction','validationFailureAction']
    - name: Enforced rule
      type: string
      jsonPath: .spec.rules[?(@.validate.failureAction == "Enforce")].name
    - name: Message
      type: string
      jsonPath: .status.conditions[?(@.type == "Ready")].message
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              admission:
                type: boolean
                default: true
              applyRules:
                type: string
                enum:
                - All
                - One
              background:
                type: boolean
                default: true
              emitWarning:
                type: boolean
                default: false
              failurePolicy:
                type: string
                enum:
                - Ignore
                - Fail
              generateExisting:
                type: boolean
              generateExistingOnPolicyUpdate:
                type: boolean
              mutateExistingOnPolicyUpdate:
                type: boolean
              rules:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - match
                  - name
                  properties:
                    celPreconditions:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - expression
                        - name
                        properties:
                          expression:
                            type: string
                          name:
                            type: string
                    context:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        required:
                        - name
                        properties:
                          apiCall:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              data:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - key
                                  - value
                                  properties:
                                    key:
                                      type: string
                                    value:
                                      x-kubernetes-preserve-unknown-fields: true
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              method:
                                type: string
                                enum:
                                - GET
                                - POST
                                default: GET
                              service:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - url
                                properties:
                                  caBundle:
                                    type: string
                                  headers:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - value
                                      properties:
                                        key:
                                          type: string
                                        value:
                                          type: string
                                  url:
                                    type: string
                              urlPath:
                                type: string
                          configMap:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              name:
                                type: string
                              namespace:
                                type: string
                          globalReference:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - name
                            properties:
                              jmesPath:
                                type: string
                              name:
                                type: string
                          imageRegistry:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - reference
                            properties:
                              imageRegistryCredentials:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  allowInsecureRegistry:
                                    type: boolean
                                  providers:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - default
                                      - amazon
                                      - azure
                                      - google
                                      - github
                                  secrets:
                                    type: array
                                    items:
                                      type: string
                              jmesPath:
                                type: string
                              reference:
                                type: string
                          name:
                            type: string
                          variable:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              default:
                                x-kubernetes-preserve-unknown-fields: true
                              jmesPath:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    exclude:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                    generate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiVersion:
                          type: string
                        clone:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            name:
                              type: string
                            namespace:
                              type: string
                        cloneList:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            kinds:
                              type: array
                              items:
                                type: string
                            namespace:
                              type: string
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        data:
                          x-kubernetes-preserve-unknown-fields: true
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              clone:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    type: string
                              cloneList:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  namespace:
                                    type: string
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              data:
                                x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              list:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              uid:
                                type: string
                        generateExisting:
                          type: boolean
                        kind:
                          type: string
                        name:
                          type: string
                        namespace:
                          type: string
                        orphanDownstreamOnPolicyDelete:
                          type: boolean
                        synchronize:
                          type: boolean
                        uid:
                          type: string
                    imageExtractors:
                      x-kubernetes-preserve-unknown-fields: true
                    match:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              clusterRoles:
                                type: array
                                items:
                                  type: string
                              resources:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  annotations:
                                    type: object
                                    additionalProperties:
                                      type: string
                                  kinds:
                                    type: array
                                    items:
                                      type: string
                                  name:
                                    type: string
                                  names:
                                    type: array
                                    items:
                                      type: string
                                  namespaceSelector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                                  namespaces:
                                    type: array
                                    items:
                                      type: string
                                  operations:
                                    type: array
                                    items:
                                      type: string
                                      enum:
                                      - CREATE
                                      - CONNECT
                                      - UPDATE
                                      - DELETE
                                  selector:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      matchExpressions:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - key
                                          - operator
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              type: array
                                              items:
                                                type: string
                                      matchLabels:
                                        type: object
                                        additionalProperties:
                                          type: string
                              roles:
                                type: array
                                items:
                                  type: string
                              subjects:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - kind
                                  - name
                                  properties:
                                    apiGroup:
                                      type: string
                                    kind:
                                      type: string
                                    name:
                                      type: string
                                    namespace:
                                      type: string
                    mutate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              order:
                                type: string
                                enum:
                                - Ascending
                                - Descending
                              patchStrategicMerge:
                                x-kubernetes-preserve-unknown-fields: true
                              patchesJson6902:
                                type: string
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        mutateExistingOnPolicyUpdate:
                          type: boolean
                        patchStrategicMerge:
                          x-kubernetes-preserve-unknown-fields: true
                        patchesJson6902:
                          type: string
                        targets:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              apiVersion:
                                type: string
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                              preconditions:
                                x-kubernetes-preserve-unknown-fields: true
                              selector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              uid:
                                type: string
                    name:
                      type: string
                    preconditions:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        all:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              key:
                                x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                              operator:
                                type: string
                                enum:
                                - Equals
                                - NotEquals
                                - In
                                - AnyIn
                                - AllIn
                                - NotIn
                                - AnyNotIn
                                - AllNotIn
                                - GreaterThanOrEquals
                                - GreaterThan
                                - LessThanOrEquals
                                - LessThan
                                - DurationGreaterThanOrEquals
                                - DurationGreaterThan
                                - DurationLessThanOrEquals
                                - DurationLessThan
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        any:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              key:
                                x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                              operator:
                                type: string
                                enum:
                                - Equals
                                - NotEquals
                                - In
                                - AnyIn
                                - AllIn
                                - NotIn
                                - AnyNotIn
                                - AllNotIn
                                - GreaterThanOrEquals
                                - GreaterThan
                                - LessThanOrEquals
                                - LessThan
                                - DurationGreaterThanOrEquals
                                - DurationGreaterThan
                                - DurationLessThanOrEquals
                                - DurationLessThan
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                    reportProperties:
                      type: object
                      additionalProperties:
                        type: string
                    skipBackgroundRequests:
                      type: boolean
                      default: true
                    validate:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        anyPattern:
                          x-kubernetes-preserve-unknown-fields: true
                        assert:
                          x-kubernetes-preserve-unknown-fields: true
                        cel:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            auditAnnotations:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - valueExpression
                                properties:
                                  key:
                                    type: string
                                  valueExpression:
                                    type: string
                            expressions:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                properties:
                                  expression:
                                    type: string
                                  message:
                                    type: string
                                  messageExpression:
                                    type: string
                                  reason:
                                    type: string
                            generate:
                              type: boolean
                              default: false
                            paramKind:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                apiVersion:
                                  type: string
                                kind:
                                  type: string
                            paramRef:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                name:
                                  type: string
                                namespace:
                                  type: string
                                parameterNotFoundAction:
                                  type: string
                                selector:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    matchExpressions:
                                      type: array
                                      items:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        required:
                                        - key
                                        - operator
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            type: array
                                            items:
                                              type: string
                                    matchLabels:
                                      type: object
                                      additionalProperties:
                                        type: string
                            variables:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - expression
                                - name
                                properties:
                                  expression:
                                    type: string
                                  name:
                                    type: string
                        deny:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            conditions:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                all:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      key:
                                        x-kubernetes-preserve-unknown-fields: true
                                      message:
                                        type: string
                                      operator:
                                        type: string
                                        enum:
                                        - Equals
                                        - NotEquals
                                        - In
                                        - AnyIn
                                        - AllIn
                                        - NotIn
                                        - AnyNotIn
                                        - AllNotIn
                                        - GreaterThanOrEquals
                                        - GreaterThan
                                        - LessThanOrEquals
                                        - LessThan
                                        - DurationGreaterThanOrEquals
                                        - DurationGreaterThan
                                        - DurationLessThanOrEquals
                                        - DurationLessThan
                                      value:
                                        x-kubernetes-preserve-unknown-fields: true
                                any:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      key:
                                        x-kubernetes-preserve-unknown-fields: true
                                      message:
                                        type: string
                                      operator:
                                        type: string
                                        enum:
                                        - Equals
                                        - NotEquals
                                        - In
                                        - AnyIn
                                        - AllIn
                                        - NotIn
                                        - AnyNotIn
                                        - AllNotIn
                                        - GreaterThanOrEquals
                                        - GreaterThan
                                        - LessThanOrEquals
                                        - LessThan
                                        - DurationGreaterThanOrEquals
                                        - DurationGreaterThan
                                        - DurationLessThanOrEquals
                                        - DurationLessThan
                                      value:
                                        x-kubernetes-preserve-unknown-fields: true
                        failureAction:
                          type: string
                          enum:
                          - Audit
                          - Enforce
                        failureActionOverrides:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              action:
                                type: string
                                enum:
                                - audit
                                - enforce
                                - Audit
                                - Enforce
                              namespaceSelector:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  matchExpressions:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - key
                                      - operator
                                      properties:
                                        key:
                                          type: string
                                        operator:
                                          type: string
                                        values:
                                          type: array
                                          items:
                                            type: string
                                  matchLabels:
                                    type: object
                                    additionalProperties:
                                      type: string
                              namespaces:
                                type: array
                                items:
                                  type: string
                        foreach:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              anyPattern:
                                x-kubernetes-preserve-unknown-fields: true
                              context:
                                type: array
                                items:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - name
                                  properties:
                                    apiCall:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        data:
                                          type: array
                                          items:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - key
                                            - value
                                            properties:
                                              key:
                                                type: string
                                              value:
                                                x-kubernetes-preserve-unknown-fields: true
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        method:
                                          type: string
                                          enum:
                                          - GET
                                          - POST
                                          default: GET
                                        service:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          required:
                                          - url
                                          properties:
                                            caBundle:
                                              type: string
                                            headers:
                                              type: array
                                              items:
                                                type: object
                                                x-kubernetes-preserve-unknown-fields: true
                                                required:
                                                - key
                                                - value
                                                properties:
                                                  key:
                                                    type: string
                                                  value:
                                                    type: string
                                            url:
                                              type: string
                                        urlPath:
                                          type: string
                                    configMap:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                    globalReference:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - name
                                      properties:
                                        jmesPath:
                                          type: string
                                        name:
                                          type: string
                                    imageRegistry:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - reference
                                      properties:
                                        imageRegistryCredentials:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            allowInsecureRegistry:
                                              type: boolean
                                            providers:
                                              type: array
                                              items:
                                                type: string
                                                enum:
                                                - default
                                                - amazon
                                                - azure
                                                - google
                                                - github
                                            secrets:
                                              type: array
                                              items:
                                                type: string
                                        jmesPath:
                                          type: string
                                        reference:
                                          type: string
                                    name:
                                      type: string
                                    variable:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        default:
                                          x-kubernetes-preserve-unknown-fields: true
                                        jmesPath:
                                          type: string
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              elementScope:
                                type: boolean
                              foreach:
                                x-kubernetes-preserve-unknown-fields: true
                              list:
                                type: string
                              pattern:
                                x-kubernetes-preserve-unknown-fields: true
                              preconditions:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  all:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                                  any:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        key:
                                          x-kubernetes-preserve-unknown-fields: true
                                        message:
                                          type: string
                                        operator:
                                          type: string
                                          enum:
                                          - Equals
                                          - NotEquals
                                          - In
                                          - AnyIn
                                          - AllIn
                                          - NotIn
                                          - AnyNotIn
                                          - AllNotIn
                                          - GreaterThanOrEquals
                                          - GreaterThan
                                          - LessThanOrEquals
                                          - LessThan
                                          - DurationGreaterThanOrEquals
                                          - DurationGreaterThan
                                          - DurationLessThanOrEquals
                                          - DurationLessThan
                                        value:
                                          x-kubernetes-preserve-unknown-fields: true
                        manifests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotationDomain:
                              type: string
                            attestors:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  count:
                                    type: integer
                                  entries:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        annotations:
                                          type: object
                                          additionalProperties:
                                            type: string
                                        attestor:
                                          x-kubernetes-preserve-unknown-fields: true
                                        certificates:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            cert:
                                              type: string
                                            certChain:
                                              type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                        keyless:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            additionalExtensions:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            issuer:
                                              type: string
                                            issuerRegExp:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            roots:
                                              type: string
                                            subject:
                                              type: string
                                            subjectRegExp:
                                              type: string
                                        keys:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            ctlog:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreSCT:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                tsaCertChain:
                                                  type: string
                                            kms:
                                              type: string
                                            publicKeys:
                                              type: string
                                            rekor:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ignoreTlog:
                                                  type: boolean
                                                pubkey:
                                                  type: string
                                                url:
                                                  type: string
                                            secret:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              required:
                                              - name
                                              - namespace
                                              properties:
                                                name:
                                                  type: string
                                                namespace:
                                                  type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                        repository:
                                          type: string
                                        signatureAlgorithm:
                                          type: string
                                          default: sha256
                            dryRun:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enable:
                                  type: boolean
                                namespace:
                                  type: string
                            ignoreFields:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  fields:
                                    type: array
                                    items:
                                      type: string
                                  objects:
                                    type: array
                                    items:
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        group:
                                          type: string
                                        kind:
                                          type: string
                                        name:
                                          type: string
                                        namespace:
                                          type: string
                                        version:
                                          type: string
                            repository:
                              type: string
                        message:
                          type: string
                        pattern:
                          x-kubernetes-preserve-unknown-fields: true
                        podSecurity:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            exclude:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - controlName
                                properties:
                                  controlName:
                                    type: string
                                    enum:
                                    - HostProcess
                                    - Host Namespaces
                                    - Privileged Containers
                                    - Capabilities
                                    - HostPath Volumes
                                    - Host Ports
                                    - AppArmor
                                    - SELinux
                                    - /proc Mount Type
                                    - Seccomp
                                    - Sysctls
                                    - Volume Types
                                    - Privilege Escalation
                                    - Running as Non-root
                                    - Running as Non-root user
                                  images:
                                    type: array
                                    items:
                                      type: string
                                  restrictedField:
                                    type: string
                                  values:
                                    type: array
                                    items:
                                      type: string
                            level:
                              type: string
                              enum:
                              - privileged
                              - baseline
                              - restricted
                            version:
                              type: string
                    verifyImages:
                      type: array
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          attestations:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                attestors:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      count:
                                        type: integer
                                      entries:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            annotations:
                                              type: object
                                              additionalProperties:
                                                type: string
                                            attestor:
                                              x-kubernetes-preserve-unknown-fields: true
                                            certificates:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                cert:
                                                  type: string
                                                certChain:
                                                  type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                            keyless:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                additionalExtensions:
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                issuer:
                                                  type: string
                                                issuerRegExp:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                roots:
                                                  type: string
                                                subject:
                                                  type: string
                                                subjectRegExp:
                                                  type: string
                                            keys:
                                              type: object
                                              x-kubernetes-preserve-unknown-fields: true
                                              properties:
                                                ctlog:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreSCT:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    tsaCertChain:
                                                      type: string
                                                kms:
                                                  type: string
                                                publicKeys:
                                                  type: string
                                                rekor:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  properties:
                                                    ignoreTlog:
                                                      type: boolean
                                                    pubkey:
                                                      type: string
                                                    url:
                                                      type: string
                                                secret:
                                                  type: object
                                                  x-kubernetes-preserve-unknown-fields: true
                                                  required:
                                                  - name
                                                  - namespace
                                                  properties:
                                                    name:
                                                      type: string
                                                    namespace:
                                                      type: string
                                                signatureAlgorithm:
                                                  type: string
                                                  default: sha256
                                            repository:
                                              type: string
                                            signatureAlgorithm:
                                              type: string
                                              default: sha256
                                conditions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      all:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                      any:
                                        type: array
                                        items:
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                          properties:
                                            key:
                                              x-kubernetes-preserve-unknown-fields: true
                                            message:
                                              type: string
                                            operator:
                                              type: string
                                              enum:
                                              - Equals
                                              - NotEquals
                                              - In
                                              - AnyIn
                                              - AllIn
                                              - NotIn
                                              - AnyNotIn
                                              - AllNotIn
                                              - GreaterThanOrEquals
                                              - GreaterThan
                                              - LessThanOrEquals
                                              - LessThan
                                              - DurationGreaterThanOrEquals
                                              - DurationGreaterThan
                                              - DurationLessThanOrEquals
                                              - DurationLessThan
                                            value:
                                              x-kubernetes-preserve-unknown-fields: true
                                name:
                                  type: string
                                predicateType:
                                  type: string
                                type:
                                  type: string
                          attestors:
                            type: array
                            items:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                count:
                                  type: integer
                                entries:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      annotations:
                                        type: object
                                        additionalProperties:
                                          type: string
                                      attestor:
                                        x-kubernetes-preserve-unknown-fields: true
                                      certificates:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          cert:
                                            type: string
                                          certChain:
                                            type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                      keyless:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          additionalExtensions:
                                            type: object
                                            additionalProperties:
                                              type: string
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          issuer:
                                            type: string
                                          issuerRegExp:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          roots:
                                            type: string
                                          subject:
                                            type: string
                                          subjectRegExp:
                                            type: string
                                      keys:
                                        type: object
                                        x-kubernetes-preserve-unknown-fields: true
                                        properties:
                                          ctlog:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreSCT:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              tsaCertChain:
                                                type: string
                                          kms:
                                            type: string
                                          publicKeys:
                                            type: string
                                          rekor:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              ignoreTlog:
                                                type: boolean
                                              pubkey:
                                                type: string
                                              url:
                                                type: string
                                          secret:
                                            type: object
                                            x-kubernetes-preserve-unknown-fields: true
                                            required:
                                            - name
                                            - namespace
                                            properties:
                                              name:
                                                type: string
                                              namespace:
                                                type: string
                                          signatureAlgorithm:
                                            type: string
                                            default: sha256
                                      repository:
                                        type: string
                                      signatureAlgorithm:
                                        type: string
                                        default: sha256
                          failureAction:
                            type: string
                            enum:
                            - Audit
                            - Enforce
                          imageReferences:
                            type: array
                            items:
                              type: string
                          imageRegistryCredentials:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              allowInsecureRegistry:
                                type: boolean
                              providers:
                                type: array
                                items:
                                  type: string
                                  enum:
                                  - default
                                  - amazon
                                  - azure
                                  - google
                                  - github
                              secrets:
                                type: array
                                items:
                                  type: string
                          mutateDigest:
                            type: boolean
                            default: true
                          repository:
                            type: string
                          required:
                            type: boolean
                            default: true
                          skipImageReferences:
                            type: array
                            items:
                              type: string
                          type:
                            type: string
                            enum:
                            - Cosign
                            - SigstoreBundle
                            - Notary
                          useCache:
                            type: boolean
                            default: true
                          validate:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              deny:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  conditions:
                                    x-kubernetes-preserve-unknown-fields: true
                              message:
                                type: string
                          verifyDigest:
                            type: boolean
                            default: true
              schemaValidation:
                type: boolean
              useServerSideApply:
                type: boolean
              validationFailureAction:
                type: string
                enum:
                - audit
                - enforce
                - Audit
                - Enforce
                default: Audit
              validationFailureActionOverrides:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    action:
                      type: string
                      enum:
                      - audit
                      - enforce
                      - Audit
                      - Enforce
                    namespaceSelector:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        matchExpressions:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - operator
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                type: array
                                items:
                                  type: string
                        matchLabels:
                          type: object
                          additionalProperties:
                            type: string
                    namespaces:
                      type: array
                      items:
                        type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  failurePolicy:
                    type: string
                    enum:
                    - Ignore
                    - Fail
                  matchConditions:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - expression
                      - name
                      properties:
                        expression:
                          type: string
                        name:
                          type: string
                  timeoutSeconds:
                    type: integer
              webhookTimeoutSeconds:
                type: integer
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clustercleanuppolicies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: ClusterCleanupPolicy
    listKind: ClusterCleanupPolicyList
    plural: clustercleanuppolicies
    singular: clustercleanuppolicy
    categories:
    - kyverno
    shortNames:
    - ccleanpol
  scope: Cluster
  versions:
  - name: v2
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - match
            - schedule
            properties:
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              context:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    apiCall:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        data:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - value
                            properties:
                              key:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        method:
                          type: string
                          enum:
                          - GET
                          - POST
                          default: GET
                        service:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - url
                          properties:
                            caBundle:
                              type: string
                            headers:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - value
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                            url:
                              type: string
                        urlPath:
                          type: string
                    configMap:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        name:
                          type: string
                        namespace:
                          type: string
                    globalReference:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        jmesPath:
                          type: string
                        name:
                          type: string
                    imageRegistry:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - reference
                      properties:
                        imageRegistryCredentials:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            allowInsecureRegistry:
                              type: boolean
                            providers:
                              type: array
                              items:
                                type: string
                                enum:
                                - default
                                - amazon
                                - azure
                                - google
                                - github
                            secrets:
                              type: array
                              items:
                                type: string
                        jmesPath:
                          type: string
                        reference:
                          type: string
                    name:
                      type: string
                    variable:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              deletionPropagationPolicy:
                type: string
                enum:
                - Foreground
                - Background
                - Orphan
              exclude:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              schedule:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2beta1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - match
            - schedule
            properties:
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              context:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    apiCall:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        data:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - value
                            properties:
                              key:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        method:
                          type: string
                          enum:
                          - GET
                          - POST
                          default: GET
                        service:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - url
                          properties:
                            caBundle:
                              type: string
                            headers:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - value
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                            url:
                              type: string
                        urlPath:
                          type: string
                    configMap:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        name:
                          type: string
                        namespace:
                          type: string
                    globalReference:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        jmesPath:
                          type: string
                        name:
                          type: string
                    imageRegistry:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - reference
                      properties:
                        imageRegistryCredentials:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            allowInsecureRegistry:
                              type: boolean
                            providers:
                              type: array
                              items:
                                type: string
                                enum:
                                - default
                                - amazon
                                - azure
                                - google
                                - github
                            secrets:
                              type: array
                              items:
                                type: string
                        jmesPath:
                          type: string
                        reference:
                          type: string
                    name:
                      type: string
                    variable:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              deletionPropagationPolicy:
                type: string
                enum:
                - Foreground
                - Background
                - Orphan
              exclude:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              schedule:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: cleanuppolicies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: CleanupPolicy
    listKind: CleanupPolicyList
    plural: cleanuppolicies
    singular: cleanuppolicy
    categories:
    - kyverno
    shortNames:
    - cleanpol
  scope: Namespaced
  versions:
  - name: v2
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - match
            - schedule
            properties:
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              context:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    apiCall:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        data:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - value
                            properties:
                              key:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        method:
                          type: string
                          enum:
                          - GET
                          - POST
                          default: GET
                        service:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - url
                          properties:
                            caBundle:
                              type: string
                            headers:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - value
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                            url:
                              type: string
                        urlPath:
                          type: string
                    configMap:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        name:
                          type: string
                        namespace:
                          type: string
                    globalReference:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        jmesPath:
                          type: string
                        name:
                          type: string
                    imageRegistry:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - reference
                      properties:
                        imageRegistryCredentials:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            allowInsecureRegistry:
                              type: boolean
                            providers:
                              type: array
                              items:
                                type: string
                                enum:
                                - default
                                - amazon
                                - azure
                                - google
                                - github
                            secrets:
                              type: array
                              items:
                                type: string
                        jmesPath:
                          type: string
                        reference:
                          type: string
                    name:
                      type: string
                    variable:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              deletionPropagationPolicy:
                type: string
                enum:
                - Foreground
                - Background
                - Orphan
              exclude:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              schedule:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2beta1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - match
            - schedule
            properties:
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              context:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    apiCall:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        data:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - key
                            - value
                            properties:
                              key:
                                type: string
                              value:
                                x-kubernetes-preserve-unknown-fields: true
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        method:
                          type: string
                          enum:
                          - GET
                          - POST
                          default: GET
                        service:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - url
                          properties:
                            caBundle:
                              type: string
                            headers:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - key
                                - value
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                            url:
                              type: string
                        urlPath:
                          type: string
                    configMap:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        name:
                          type: string
                        namespace:
                          type: string
                    globalReference:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - name
                      properties:
                        jmesPath:
                          type: string
                        name:
                          type: string
                    imageRegistry:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - reference
                      properties:
                        imageRegistryCredentials:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            allowInsecureRegistry:
                              type: boolean
                            providers:
                              type: array
                              items:
                                type: string
                                enum:
                                - default
                                - amazon
                                - azure
                                - google
                                - github
                            secrets:
                              type: array
                              items:
                                type: string
                        jmesPath:
                          type: string
                        reference:
                          type: string
                    name:
                      type: string
                    variable:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        default:
                          x-kubernetes-preserve-unknown-fields: true
                        jmesPath:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              deletionPropagationPolicy:
                type: string
                enum:
                - Foreground
                - Background
                - Orphan
              exclude:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              schedule:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: policyexceptions.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: PolicyException
    listKind: PolicyExceptionList
    plural: policyexceptions
    singular: policyexception
    categories:
    - kyverno
    shortNames:
    - polex
  scope: Namespaced
  versions:
  - name: v2
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: TTL
      type: string
      jsonPath: .metadata.labels.cleanup\.kyverno\.io/ttl
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - exceptions
            - match
            properties:
              background:
                type: boolean
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              exceptions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - policyName
                  - ruleNames
                  properties:
                    policyName:
                      type: string
                    ruleNames:
                      type: array
                      items:
                        type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              podSecurity:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - controlName
                  properties:
                    controlName:
                      type: string
                      enum:
                      - HostProcess
                      - Host Namespaces
                      - Privileged Containers
                      - Capabilities
                      - HostPath Volumes
                      - Host Ports
                      - AppArmor
                      - SELinux
                      - /proc Mount Type
                      - Seccomp
                      - Sysctls
                      - Volume Types
                      - Privilege Escalation
                      - Running as Non-root
                      - Running as Non-root user
                    images:
                      type: array
                      items:
                        type: string
                    restrictedField:
                      type: string
                    values:
                      type: array
                      items:
                        type: string
  - name: v2beta1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: TTL
      type: string
      jsonPath: .metadata.labels.cleanup\.kyverno\.io/ttl
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            required:
            - exceptions
            - match
            properties:
              background:
                type: boolean
              conditions:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                        message:
                          type: string
                        operator:
                          type: string
                          enum:
                          - Equals
                          - NotEquals
                          - AnyIn
                          - AllIn
                          - AnyNotIn
                          - AllNotIn
                          - GreaterThanOrEquals
                          - GreaterThan
                          - LessThanOrEquals
                          - LessThan
                          - DurationGreaterThanOrEquals
                          - DurationGreaterThan
                          - DurationLessThanOrEquals
                          - DurationLessThan
                        value:
                          x-kubernetes-preserve-unknown-fields: true
              exceptions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - policyName
                  - ruleNames
                  properties:
                    policyName:
                      type: string
                    ruleNames:
                      type: array
                      items:
                        type: string
              match:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  all:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
                  any:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        clusterRoles:
                          type: array
                          items:
                            type: string
                        resources:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            annotations:
                              type: object
                              additionalProperties:
                                type: string
                            kinds:
                              type: array
                              items:
                                type: string
                            name:
                              type: string
                            names:
                              type: array
                              items:
                                type: string
                            namespaceSelector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                            namespaces:
                              type: array
                              items:
                                type: string
                            operations:
                              type: array
                              items:
                                type: string
                                enum:
                                - CREATE
                                - CONNECT
                                - UPDATE
                                - DELETE
                            selector:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                matchExpressions:
                                  type: array
                                  items:
                                    type: object
                                    x-kubernetes-preserve-unknown-fields: true
                                    required:
                                    - key
                                    - operator
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        type: array
                                        items:
                                          type: string
                                matchLabels:
                                  type: object
                                  additionalProperties:
                                    type: string
                        roles:
                          type: array
                          items:
                            type: string
                        subjects:
                          type: array
                          items:
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required:
                            - kind
                            - name
                            properties:
                              apiGroup:
                                type: string
                              kind:
                                type: string
                              name:
                                type: string
                              namespace:
                                type: string
              podSecurity:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - controlName
                  properties:
                    controlName:
                      type: string
                      enum:
                      - HostProcess
                      - Host Namespaces
                      - Privileged Containers
                      - Capabilities
                      - HostPath Volumes
                      - Host Ports
                      - AppArmor
                      - SELinux
                      - /proc Mount Type
                      - Seccomp
                      - Sysctls
                      - Volume Types
                      - Privilege Escalation
                      - Running as Non-root
                      - Running as Non-root user
                    images:
                      type: array
                      items:
                        type: string
                    restrictedField:
                      type: string
                    values:
                      type: array
                      items:
                        type: string
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: globalcontextentries.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: kyverno.io
  names:
    kind: GlobalContextEntry
    listKind: GlobalContextEntryList
    plural: globalcontextentries
    singular: globalcontextentry
    categories:
    - kyverno
    shortNames:
    - gctxentry
  scope: Cluster
  versions:
  - name: v2beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Refresh interval
      type: string
      jsonPath: .spec.apiCall.refreshInterval
    - name: Last refresh
      type: date
      jsonPath: .status.lastRefreshTime
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              apiCall:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  data:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - key
                      - value
                      properties:
                        key:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  method:
                    type: string
                    enum:
                    - GET
                    - POST
                    default: GET
                  refreshInterval:
                    type: string
                    default: 10m
                  retryLimit:
                    type: integer
                    default: 3
                  service:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    required:
                    - url
                    properties:
                      caBundle:
                        type: string
                      headers:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - key
                          - value
                          properties:
                            key:
                              type: string
                            value:
                              type: string
                      url:
                        type: string
                  urlPath:
                    type: string
              kubernetesResource:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                required:
                - resource
                - version
                properties:
                  group:
                    type: string
                  namespace:
                    type: string
                  resource:
                    type: string
                  version:
                    type: string
              projections:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    expression:
                      type: string
                    jmesPath:
                      type: string
                    name:
                      type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Refresh interval
      type: string
      jsonPath: .spec.apiCall.refreshInterval
    - name: Last refresh
      type: date
      jsonPath: .status.lastRefreshTime
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              apiCall:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  data:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - key
                      - value
                      properties:
                        key:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  method:
                    type: string
                    enum:
                    - GET
                    - POST
                    default: GET
                  refreshInterval:
                    type: string
                    default: 10m
                  retryLimit:
                    type: integer
                    default: 3
                  service:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    required:
                    - url
                    properties:
                      caBundle:
                        type: string
                      headers:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - key
                          - value
                          properties:
                            key:
                              type: string
                            value:
                              type: string
                      url:
                        type: string
                  urlPath:
                    type: string
              kubernetesResource:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                required:
                - resource
                - version
                properties:
                  group:
                    type: string
                  namespace:
                    type: string
                  resource:
                    type: string
                  version:
                    type: string
              projections:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    expression:
                      type: string
                    jmesPath:
                      type: string
                    name:
                      type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v2alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Refresh interval
      type: string
      jsonPath: .spec.apiCall.refreshInterval
    - name: Last refresh
      type: date
      jsonPath: .status.lastRefreshTime
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              apiCall:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  data:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - key
                      - value
                      properties:
                        key:
                          type: string
                        value:
                          x-kubernetes-preserve-unknown-fields: true
                  method:
                    type: string
                    enum:
                    - GET
                    - POST
                    default: GET
                  refreshInterval:
                    type: string
                    default: 10m
                  retryLimit:
                    type: integer
                    default: 3
                  service:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    required:
                    - url
                    properties:
                      caBundle:
                        type: string
                      headers:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - key
                          - value
                          properties:
                            key:
                              type: string
                            value:
                              type: string
                      url:
                        type: string
                  urlPath:
                    type: string
              kubernetesResource:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                required:
                - resource
                - version
                properties:
                  group:
                    type: string
                  namespace:
                    type: string
                  resource:
                    type: string
                  version:
                    type: string
              projections:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    expression:
                      type: string
                    jmesPath:
                      type: string
                    name:
                      type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: validatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: ValidatingPolicy
    listKind: ValidatingPolicyList
    plural: validatingpolicies
    singular: validatingpolicy
    categories:
    - kyverno
    shortNames:
    - vpol
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  validatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  validatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  validatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: namespacedvalidatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: NamespacedValidatingPolicy
    listKind: NamespacedValidatingPolicyList
    plural: namespacedvalidatingpolicies
    singular: namespacedvalidatingpolicy
    categories:
    - kyverno
    shortNames:
    - nvpol
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  validatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  validatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mutatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: MutatingPolicy
    listKind: MutatingPolicyList
    plural: mutatingpolicies
    singular: mutatingpolicy
    categories:
    - kyverno
    shortNames:
    - mpol
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              mutations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    patchType:
                      type: string
                    applyConfiguration:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
                    jsonPatch:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              reinvocationPolicy:
                type: string
              targetMatchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  expression:
                    type: string
              targetMatchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  mutateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
                  useServerSideApply:
                    type: boolean
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  mutatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              mutations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    patchType:
                      type: string
                    applyConfiguration:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
                    jsonPatch:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              reinvocationPolicy:
                type: string
              targetMatchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  expression:
                    type: string
              targetMatchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  mutateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
                  useServerSideApply:
                    type: boolean
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  mutatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              mutations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    patchType:
                      type: string
                    applyConfiguration:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
                    jsonPatch:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              reinvocationPolicy:
                type: string
              targetMatchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  expression:
                    type: string
              targetMatchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  mutateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
                  useServerSideApply:
                    type: boolean
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  mutatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: namespacedmutatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: NamespacedMutatingPolicy
    listKind: NamespacedMutatingPolicyList
    plural: namespacedmutatingpolicies
    singular: namespacedmutatingpolicy
    categories:
    - kyverno
    shortNames:
    - nmpol
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              mutations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    patchType:
                      type: string
                    applyConfiguration:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
                    jsonPatch:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              reinvocationPolicy:
                type: string
              targetMatchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  expression:
                    type: string
              targetMatchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  mutateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
                  useServerSideApply:
                    type: boolean
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  mutatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              mutations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    patchType:
                      type: string
                    applyConfiguration:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
                    jsonPatch:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        expression:
                          type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              reinvocationPolicy:
                type: string
              targetMatchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  expression:
                    type: string
              targetMatchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  mutateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
                  useServerSideApply:
                    type: boolean
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
                  mutatingAdmissionPolicy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: generatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: GeneratingPolicy
    listKind: GeneratingPolicyList
    plural: generatingpolicies
    singular: generatingpolicy
    categories:
    - kyverno
    shortNames:
    - gpol
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              generate:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    expression:
                      type: string
                    template:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        value:
                          type: string
                        interpolate:
                          type: string
                          default: none
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  generateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  synchronize:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  orphanDownstreamOnPolicyDelete:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
              useServerSideApply:
                type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              generate:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    expression:
                      type: string
                    template:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        value:
                          type: string
                        interpolate:
                          type: string
                          default: none
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  generateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  synchronize:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  orphanDownstreamOnPolicyDelete:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
              useServerSideApply:
                type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              generate:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    expression:
                      type: string
                    template:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        value:
                          type: string
                        interpolate:
                          type: string
                          default: none
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  generateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  synchronize:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  orphanDownstreamOnPolicyDelete:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
              useServerSideApply:
                type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: namespacedgeneratingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: NamespacedGeneratingPolicy
    listKind: NamespacedGeneratingPolicyList
    plural: namespacedgeneratingpolicies
    singular: namespacedgeneratingpolicy
    categories:
    - kyverno
    shortNames:
    - ngpol
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              generate:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    expression:
                      type: string
                    template:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        value:
                          type: string
                        interpolate:
                          type: string
                          default: none
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  generateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  synchronize:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  orphanDownstreamOnPolicyDelete:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
              useServerSideApply:
                type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              generate:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    expression:
                      type: string
                    template:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        value:
                          type: string
                        interpolate:
                          type: string
                          default: none
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  generateExisting:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  synchronize:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  orphanDownstreamOnPolicyDelete:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: false
                  skipBackgroundRequests:
                    type: boolean
                    default: true
              useServerSideApply:
                type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: imagevalidatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: ImageValidatingPolicy
    listKind: ImageValidatingPolicyList
    plural: imagevalidatingpolicies
    singular: imagevalidatingpolicy
    categories:
    - kyverno
    shortNames:
    - ivpol
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              matchImageReferences:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    glob:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              attestors:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    cosign:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            data:
                              type: string
                            kms:
                              type: string
                            hashAlgorithm:
                              type: string
                            expression:
                              type: string
                        keyless:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - identities
                          properties:
                            identities:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  issuer:
                                    type: string
                                  subject:
                                    type: string
                                  issuerRegExp:
                                    type: string
                                  subjectRegExp:
                                    type: string
                                  subjectExpression:
                                    type: string
                            roots:
                              type: string
                            additionalExtensions:
                              type: object
                              additionalProperties:
                                type: string
                        certificate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cert:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                            certChain:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                        source:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            repository:
                              type: string
                            PullSecrets:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                    default: ""
                            tagPrefix:
                              type: string
                        ctlog:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            url:
                              type: string
                            rekorPubKey:
                              type: string
                            ctLogPubKey:
                              type: string
                            tsaCertChain:
                              type: string
                            insecureIgnoreTlog:
                              type: boolean
                            insecureIgnoreSCT:
                              type: boolean
                        tuf:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            mirror:
                              type: string
                            root:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                path:
                                  type: string
                                data:
                                  type: string
                        trustedRoot:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                    notary:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        certs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        tsaCerts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
              attestations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    intoto:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
                    referrer:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              validationConfigurations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mutateDigest:
                    type: boolean
                    default: true
                  verifyDigest:
                    type: boolean
                    default: true
                  required:
                    type: boolean
                    default: true
                default: {}
              credentials:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  allowInsecureRegistry:
                    type: boolean
                  providers:
                    type: array
                    items:
                      type: string
                  secrets:
                    type: array
                    items:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              matchImageReferences:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    glob:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              attestors:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    cosign:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            data:
                              type: string
                            kms:
                              type: string
                            hashAlgorithm:
                              type: string
                            expression:
                              type: string
                        keyless:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - identities
                          properties:
                            identities:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  issuer:
                                    type: string
                                  subject:
                                    type: string
                                  issuerRegExp:
                                    type: string
                                  subjectRegExp:
                                    type: string
                                  subjectExpression:
                                    type: string
                            roots:
                              type: string
                            additionalExtensions:
                              type: object
                              additionalProperties:
                                type: string
                        certificate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cert:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                            certChain:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                        source:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            repository:
                              type: string
                            PullSecrets:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                    default: ""
                            tagPrefix:
                              type: string
                        ctlog:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            url:
                              type: string
                            rekorPubKey:
                              type: string
                            ctLogPubKey:
                              type: string
                            tsaCertChain:
                              type: string
                            insecureIgnoreTlog:
                              type: boolean
                            insecureIgnoreSCT:
                              type: boolean
                        tuf:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            mirror:
                              type: string
                            root:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                path:
                                  type: string
                                data:
                                  type: string
                        trustedRoot:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                    notary:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        certs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        tsaCerts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
              attestations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    intoto:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
                    referrer:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              validationConfigurations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mutateDigest:
                    type: boolean
                    default: true
                  verifyDigest:
                    type: boolean
                    default: true
                  required:
                    type: boolean
                    default: true
                default: {}
              credentials:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  allowInsecureRegistry:
                    type: boolean
                  providers:
                    type: array
                    items:
                      type: string
                  secrets:
                    type: array
                    items:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              matchImageReferences:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    glob:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              attestors:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    cosign:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            data:
                              type: string
                            kms:
                              type: string
                            hashAlgorithm:
                              type: string
                            expression:
                              type: string
                        keyless:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - identities
                          properties:
                            identities:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  issuer:
                                    type: string
                                  subject:
                                    type: string
                                  issuerRegExp:
                                    type: string
                                  subjectRegExp:
                                    type: string
                                  subjectExpression:
                                    type: string
                            roots:
                              type: string
                            additionalExtensions:
                              type: object
                              additionalProperties:
                                type: string
                        certificate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cert:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                            certChain:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                        source:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            repository:
                              type: string
                            PullSecrets:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                    default: ""
                            tagPrefix:
                              type: string
                        ctlog:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            url:
                              type: string
                            rekorPubKey:
                              type: string
                            ctLogPubKey:
                              type: string
                            tsaCertChain:
                              type: string
                            insecureIgnoreTlog:
                              type: boolean
                            insecureIgnoreSCT:
                              type: boolean
                        tuf:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            mirror:
                              type: string
                            root:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                path:
                                  type: string
                                data:
                                  type: string
                        trustedRoot:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                    notary:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        certs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        tsaCerts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
              attestations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    intoto:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
                    referrer:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              validationConfigurations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mutateDigest:
                    type: boolean
                    default: true
                  verifyDigest:
                    type: boolean
                    default: true
                  required:
                    type: boolean
                    default: true
                default: {}
              credentials:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  allowInsecureRegistry:
                    type: boolean
                  providers:
                    type: array
                    items:
                      type: string
                  secrets:
                    type: array
                    items:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: namespacedimagevalidatingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: NamespacedImageValidatingPolicy
    listKind: NamespacedImageValidatingPolicyList
    plural: namespacedimagevalidatingpolicies
    singular: namespacedimagevalidatingpolicy
    categories:
    - kyverno
    shortNames:
    - nivpol
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              matchImageReferences:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    glob:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              attestors:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    cosign:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            data:
                              type: string
                            kms:
                              type: string
                            hashAlgorithm:
                              type: string
                            expression:
                              type: string
                        keyless:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - identities
                          properties:
                            identities:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  issuer:
                                    type: string
                                  subject:
                                    type: string
                                  issuerRegExp:
                                    type: string
                                  subjectRegExp:
                                    type: string
                                  subjectExpression:
                                    type: string
                            roots:
                              type: string
                            additionalExtensions:
                              type: object
                              additionalProperties:
                                type: string
                        certificate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cert:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                            certChain:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                        source:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            repository:
                              type: string
                            PullSecrets:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                    default: ""
                            tagPrefix:
                              type: string
                        ctlog:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            url:
                              type: string
                            rekorPubKey:
                              type: string
                            ctLogPubKey:
                              type: string
                            tsaCertChain:
                              type: string
                            insecureIgnoreTlog:
                              type: boolean
                            insecureIgnoreSCT:
                              type: boolean
                        tuf:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            mirror:
                              type: string
                            root:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                path:
                                  type: string
                                data:
                                  type: string
                        trustedRoot:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                    notary:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        certs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        tsaCerts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
              attestations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    intoto:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
                    referrer:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              validationConfigurations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mutateDigest:
                    type: boolean
                    default: true
                  verifyDigest:
                    type: boolean
                    default: true
                  required:
                    type: boolean
                    default: true
                default: {}
              credentials:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  allowInsecureRegistry:
                    type: boolean
                  providers:
                    type: array
                    items:
                      type: string
                  secrets:
                    type: array
                    items:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Ready
      type: string
      jsonPath: .status.conditionStatus.ready
    - name: Action
      type: string
      jsonPath: .spec.validationActions
    - name: Message
      type: string
      jsonPath: .status.conditionStatus.message
      priority: 1
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              matchConditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              matchImageReferences:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    glob:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              attestors:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    cosign:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        key:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            data:
                              type: string
                            kms:
                              type: string
                            hashAlgorithm:
                              type: string
                            expression:
                              type: string
                        keyless:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - identities
                          properties:
                            identities:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  issuer:
                                    type: string
                                  subject:
                                    type: string
                                  issuerRegExp:
                                    type: string
                                  subjectRegExp:
                                    type: string
                                  subjectExpression:
                                    type: string
                            roots:
                              type: string
                            additionalExtensions:
                              type: object
                              additionalProperties:
                                type: string
                        certificate:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cert:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                            certChain:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                value:
                                  type: string
                                expression:
                                  type: string
                        source:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            repository:
                              type: string
                            PullSecrets:
                              type: array
                              items:
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  name:
                                    type: string
                                    default: ""
                            tagPrefix:
                              type: string
                        ctlog:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            url:
                              type: string
                            rekorPubKey:
                              type: string
                            ctLogPubKey:
                              type: string
                            tsaCertChain:
                              type: string
                            insecureIgnoreTlog:
                              type: boolean
                            insecureIgnoreSCT:
                              type: boolean
                        tuf:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            mirror:
                              type: string
                            root:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                path:
                                  type: string
                                data:
                                  type: string
                        trustedRoot:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                    notary:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        certs:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
                        tsaCerts:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            value:
                              type: string
                            expression:
                              type: string
              attestations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  properties:
                    name:
                      type: string
                    intoto:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
                    referrer:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required:
                      - type
                      properties:
                        type:
                          type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
              auditAnnotations:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - key
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - key
                  - valueExpression
                  properties:
                    key:
                      type: string
                    valueExpression:
                      type: string
              failurePolicy:
                type: string
              validationActions:
                type: array
                items:
                  type: string
              validationConfigurations:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mutateDigest:
                    type: boolean
                    default: true
                  verifyDigest:
                    type: boolean
                    default: true
                  required:
                    type: boolean
                    default: true
                default: {}
              credentials:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  allowInsecureRegistry:
                    type: boolean
                  providers:
                    type: array
                    items:
                      type: string
                  secrets:
                    type: array
                    items:
                      type: string
              webhookConfiguration:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  timeoutSeconds:
                    type: integer
              evaluation:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  mode:
                    type: string
                  admission:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
                  background:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      enabled:
                        type: boolean
                        default: true
              autogen:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  podControllers:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      controllers:
                        type: array
                        items:
                          type: string
                      enabled:
                        type: boolean
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: deletingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: DeletingPolicy
    listKind: DeletingPolicyList
    plural: deletingpolicies
    singular: deletingpolicy
    categories:
    - kyverno
    shortNames:
    - dpol
  scope: Cluster
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              conditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              schedule:
                type: string
              deletionPropagationPolicy:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              conditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              schedule:
                type: string
              deletionPropagationPolicy:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              conditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              schedule:
                type: string
              deletionPropagationPolicy:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: namespaceddeletingpolicies.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: NamespacedDeletingPolicy
    listKind: NamespacedDeletingPolicyList
    plural: namespaceddeletingpolicies
    singular: namespaceddeletingpolicy
    categories:
    - kyverno
    shortNames:
    - ndpol
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              conditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              schedule:
                type: string
              deletionPropagationPolicy:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Schedule
      type: string
      jsonPath: .spec.schedule
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    subresources:
      status: {}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              matchConstraints:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  matchPolicy:
                    type: string
                  resourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  excludeResourceRules:
                    type: array
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        apiGroups:
                          type: array
                          items:
                            type: string
                        apiVersions:
                          type: array
                          items:
                            type: string
                        resources:
                          type: array
                          items:
                            type: string
                        operations:
                          type: array
                          items:
                            type: string
                        resourceNames:
                          type: array
                          items:
                            type: string
                        scope:
                          type: string
                  namespaceSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
                  objectSelector:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      matchLabels:
                        type: object
                        additionalProperties:
                          type: string
                      matchExpressions:
                        type: array
                        items:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            key:
                              type: string
                            operator:
                              type: string
                            values:
                              type: array
                              items:
                                type: string
              conditions:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              variables:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              schedule:
                type: string
              deletionPropagationPolicy:
                type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: policyexceptions.policies.kyverno.io
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
    kustomize.toolkit.fluxcd.io/ssa: IfNotPresent
spec:
  group: policies.kyverno.io
  names:
    kind: PolicyException
    listKind: PolicyExceptionList
    plural: policyexceptions
    singular: policyexception
    categories:
    - kyverno
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Expires
      type: string
      jsonPath: .spec.expiresAt
    - name: TTL
      type: string
      jsonPath: .metadata.labels.cleanup\.kyverno\.io/ttl
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              policyRefs:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    name:
                      type: string
                    kind:
                      type: string
              namespaces:
                type: array
                items:
                  type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: string
              allowedValues:
                type: array
                items:
                  type: string
              reportResult:
                type: string
                default: skip
              evaluationMode:
                type: string
              expiresAt:
                type: string
              properties:
                type: object
                additionalProperties:
                  type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
  - name: v1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Expires
      type: string
      jsonPath: .spec.expiresAt
    - name: TTL
      type: string
      jsonPath: .metadata.labels.cleanup\.kyverno\.io/ttl
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              policyRefs:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    name:
                      type: string
                    kind:
                      type: string
              namespaces:
                type: array
                items:
                  type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: string
              allowedValues:
                type: array
                items:
                  type: string
              reportResult:
                type: string
                default: skip
              evaluationMode:
                type: string
              expiresAt:
                type: string
              properties:
                type: object
                additionalProperties:
                  type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
  - name: v1alpha1
    served: true
    storage: false
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    - name: Expires
      type: string
      jsonPath: .spec.expiresAt
    - name: TTL
      type: string
      jsonPath: .metadata.labels.cleanup\.kyverno\.io/ttl
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        properties:
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              policyRefs:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    name:
                      type: string
                    kind:
                      type: string
              namespaces:
                type: array
                items:
                  type: string
              matchConditions:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys:
                - name
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - name
                  - expression
                  properties:
                    name:
                      type: string
                    expression:
                      type: string
              images:
                type: array
                items:
                  type: string
              allowedValues:
                type: array
                items:
                  type: string
              reportResult:
                type: string
                default: skip
              evaluationMode:
                type: string
              expiresAt:
                type: string
              properties:
                type: object
                additionalProperties:
                  type: string
              validations:
                type: array
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  required:
                  - expression
                  properties:
                    expression:
                      type: string
                    message:
                      type: string
                    messageExpression:
                      type: string
                    reason:
                      type: string
