apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: main}
spec: {image: "prometheus:v3.1.0", version: v3.1.0, securityContext: {runAsNonRoot: true}}
