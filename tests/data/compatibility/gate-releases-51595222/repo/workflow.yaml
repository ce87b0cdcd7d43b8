apiVersion: argoproj.io/v1alpha1
kind: Workflow
metadata: {name: backup}
spec: {hostNetwork: false, templates: [{name: copy, container: {image: "copy:1"}}]}
