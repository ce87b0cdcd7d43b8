apiVersion: v1
kind: Pod
metadata: {name: allowed, namespace: shop}
spec:
  containers:
    - name: db
      image: "postgres:17"
      securityContext: {capabilities: {add: [IPC_LOCK]}}
---
apiVersion: v1
kind: Pod
metadata: {name: other-image, namespace: shop}
spec:
  containers:
    - name: db
      image: "postgres:16"
      securityContext: {capabilities: {add: [IPC_LOCK]}}
---
apiVersion: v1
kind: Pod
metadata: {name: other-capability, namespace: shop}
spec:
  containers:
    - name: db
      image: "postgres:17"
      securityContext: {capabilities: {add: [IPC_LOCK, SYS_ADMIN]}}
---
apiVersion: v1
kind: Pod
metadata: {name: other-namespace, namespace: blog}
spec:
  containers:
    - name: db
      image: "postgres:17"
      securityContext: {capabilities: {add: [IPC_LOCK]}}
