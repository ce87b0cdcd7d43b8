# Classes that library policies put into Pods. Kubernetes rejects a Pod whose class does not exist.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: non-production}
value: 0
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: prodclass}
handler: unused
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: high}
value: 0
