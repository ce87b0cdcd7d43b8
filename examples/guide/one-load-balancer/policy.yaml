apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: one-load-balancer}
spec:
  rules:
    - name: count
      match: {any: [{resources: {kinds: [Service], operations: [CREATE, UPDATE]}}]}
      context:
        - name: type
          variable: {jmesPath: request.object.spec.type, default: ClusterIP}
        - name: others
          apiCall:
            urlPath: "/api/v1/namespaces/{{ request.namespace }}/services"
            jmesPath: "items[?spec.type == 'LoadBalancer' && metadata.name != '{{ request.object.metadata.name }}'] | length(@)"
      validate:
        failureAction: Enforce
        message: this namespace already has a load balancer
        deny:
          conditions:
            all:
              - {key: "{{ type }}", operator: Equals, value: LoadBalancer}
              - {key: "{{ others }}", operator: GreaterThan, value: 0}
