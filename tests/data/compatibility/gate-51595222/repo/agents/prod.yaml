apiVersion: v1
kind: Pod
metadata: {name: node-agent, namespace: shop}
spec: {containers: [{name: a, image: "a:1", env: [{name: MODE, value: x}]}]}
