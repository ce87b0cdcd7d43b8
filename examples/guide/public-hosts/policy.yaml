apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: public-hosts}
spec:
  rules:
    - name: listed
      match: {any: [{resources: {kinds: [Ingress], operations: [CREATE, UPDATE]}}]}
      context:
        - name: domains
          configMap: {name: domains, namespace: platform}
      preconditions:
        all:
          - {key: "{{ request.object.spec.ingressClassName || '' }}", operator: Equals, value: public}
      validate:
        failureAction: Enforce
        message: "a public host must be one of {{ domains.data.hosts }}"
        foreach:
          - list: request.object.spec.rules
            deny:
              conditions:
                any:
                  - key: "{{ element.host || '' }}"
                    operator: AnyNotIn
                    value: "{{ split(domains.data.hosts, ',') }}"
