policies: [policies/]
defaultNamespace: shop
render: true
environments:
  dev: {resources: [manifests/], valuesFile: values.yaml, fluxVariables: {ENV: dev}}
  prod:
    resources: [invalid-pod.yaml]
    kubernetesVersion: "1.34"
    defaultNamespace: prod
    helmValues: []
    helmSet: {replicas: "2"}
    values: {stage: prod}
    params: []
    crds: []
    namespaces: []
    contextFiles: []
