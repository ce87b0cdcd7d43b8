# GKE admits Pods of a system priority class only in a namespace with a quota for that class. This one sets no real limit.
apiVersion: v1
kind: ResourceQuota
metadata: {name: portcullis}
spec:
  hard: {pods: 1G}
  scopeSelector:
    matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-cluster-critical]}]
