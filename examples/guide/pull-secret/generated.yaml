apiVersion: v1
kind: Secret
metadata: {name: registry-login, namespace: shop}
type: kubernetes.io/dockerconfigjson
data: {.dockerconfigjson: eyJhdXRocyI6e319}  # {"auths":{}}
