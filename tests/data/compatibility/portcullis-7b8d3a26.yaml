resources: [manifests/]
environments:
  dev: {policies: [lenient.yaml], exceptions: []}
  prod: {policies: [policies/]}
