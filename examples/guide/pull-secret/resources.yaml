apiVersion: v1
kind: Secret
metadata: {name: registry-login, namespace: platform}
type: kubernetes.io/dockerconfigjson
data: {.dockerconfigjson: eyJhdXRocyI6e319}  # {"auths":{}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: storefront}}
---
apiVersion: v1
kind: Namespace
metadata: {name: scratch}
