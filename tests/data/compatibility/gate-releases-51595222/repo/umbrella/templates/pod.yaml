apiVersion: v1
kind: Pod
metadata: {name: umbrella}
spec:
  containers: [{name: app, image: "app:1"}]
