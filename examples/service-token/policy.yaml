# Asks a service about the images of each Pod, and logs in there with a token from a Secret.
# docs/images.md, "Send a token to a service", shows how to create that Secret, and which chart values the policy needs.
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata:
  name: approved-images
spec:
  background: false
  rules:
    - name: ask-the-service
      match:
        any:
          - resources: {kinds: [Pod], operations: [CREATE, UPDATE]}
      context:
        - name: token
          apiCall:
            urlPath: /api/v1/namespaces/policy-tokens/secrets/caller
            jmesPath: base64_decode(data.token)
        - name: answer
          apiCall:
            method: POST
            data:
              - key: images
                value: "{{ request.object.spec.[containers, initContainers, ephemeralContainers][].image }}"
            service:
              # Use no variable here, so that a request cannot choose where the token goes.
              # If the service has a private CA, add it as caBundle.
              url: https://approver.tools.svc/check
              headers:
                - key: Authorization
                  value: Bearer {{ token }}
      validate:
        failureAction: Enforce
        message: The service has not approved these images.
        deny:
          conditions:
            all:
              - key: "{{ answer.verified }}"
                operator: NotEquals
                value: true
