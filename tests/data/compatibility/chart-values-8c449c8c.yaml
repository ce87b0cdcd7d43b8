kyvernoCompat: true
predictKyverno: false
