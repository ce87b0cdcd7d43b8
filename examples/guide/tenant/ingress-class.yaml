# Requires one of two classes on each Ingress.
apiVersion: kyverno.io/v1
kind: Policy
metadata: {name: ingress-class, namespace: shop}
spec:
  rules:
    - name: known
      match: {any: [{resources: {kinds: [Ingress]}}]}
      validate:
        failureAction: Enforce
        message: the class must be public or internal
        pattern: {spec: {ingressClassName: public | internal}}
