observe: false
controllers:
  deletionGracePeriod: 30m
resourceQuota:
  enabled: true
