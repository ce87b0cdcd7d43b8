# The database may use a hostPath volume for backups, provided that its image is pinned.
apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata:
  name: database-backup
  namespace: shop
spec:
  policyRefs:
    - name: node-files
      kind: ValidatingPolicy
  matchConditions:
    - name: database
      expression: object.metadata.name == 'database'
  validations:
    - expression: object.spec.containers.all(c, !c.image.endsWith(':latest'))
      message: only an image with a version may use the backup disk
      reason: Forbidden
