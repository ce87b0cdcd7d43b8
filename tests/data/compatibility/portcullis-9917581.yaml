policies: [policies/]
resources: [manifests/]
helmValues: []
helmSet: {replicas: "2"}
fluxVariables: {ENV: prod}
validate: strict
render: true
