apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata: {name: postgres, namespace: policy-exceptions}
spec:
  policyRefs: [{name: no-capabilities, kind: ValidatingPolicy}]
  matchConditions:
    - {name: in-shop, expression: "request.namespace == 'shop'"}
  images: ["postgres:17"]
  allowedValues: [IPC_LOCK]
