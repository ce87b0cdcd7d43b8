# Exempts the log reader's Pods by their label. The annotation extends that to their DaemonSet.
apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata:
  name: log-reader
  namespace: policy-exceptions
  annotations:
    portcullis/pod-metadata: "true"
spec:
  policyRefs: [{name: node-files, kind: ValidatingPolicy}]
  matchConditions:
    - name: log-reader
      expression: request.namespace == 'shop' && object.metadata.?labels.app.orValue('') == 'log-reader'
