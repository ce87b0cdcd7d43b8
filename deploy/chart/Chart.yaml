apiVersion: v2
name: portcullis
description: Admission policies of Kubernetes and Kyverno at the admission webhook
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.30.0-0"
