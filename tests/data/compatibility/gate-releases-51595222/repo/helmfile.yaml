releases:
  - {name: cache, chart: remote/cache, values: [cache.conf]}
