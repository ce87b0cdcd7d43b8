selfServiceExceptions: true
kyvernoCompat: true
kyvernoSettings: {resourceFilters: "[Event,*,*]"}
controllers: {paused: true, reports: {enabled: true}}
extraBindings: [{name: mine, roleRef: {kind: ClusterRole, name: my-role}, accounts: [portcullis]}]
grafanaDashboard: {enabled: true, namespace: my-monitoring, labels: {my-label: "1"}, annotations: {my-annotation: shop}}
