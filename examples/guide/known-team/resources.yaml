apiVersion: v1
kind: ConfigMap
metadata: {name: teams, namespace: platform}
data: {storefront: storefront@example.com, payments: payments@example.com}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {team: storefront}}
---
apiVersion: v1
kind: Namespace
metadata: {name: games, labels: {team: arcade}}
---
apiVersion: v1
kind: Namespace
metadata: {name: scratch}
