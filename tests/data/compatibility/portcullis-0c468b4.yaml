policies: [policies/]
resources: [manifests/]
kubernetesVersion: "1.34"
serverSide: true
failOn: [missing-schemas]
accept: [encrypted]
schemas: []
