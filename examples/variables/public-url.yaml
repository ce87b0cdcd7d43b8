apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata:
  name: public-url
  annotations:
    portcullis/templates: settings
spec:
  rules:
    - name: annotate
      match: {any: [{resources: {kinds: [Deployment]}}]}
      context:
        - name: settings
          configMap: {name: settings, namespace: platform}
      mutate:
        patchStrategicMerge:
          metadata:
            annotations:
              url: "https://{{ settings.data.host }}/"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: platform}
data:
  host: "{{ request.namespace }}.example.com"
