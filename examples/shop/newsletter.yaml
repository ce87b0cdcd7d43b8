apiVersion: batch/v1
kind: CronJob
metadata:
  name: newsletter
  namespace: shop
  labels:
    team: storefront
spec:
  schedule: "0 6 * * 1"
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            team: storefront
        spec:
          restartPolicy: OnFailure
          containers:
            - name: newsletter
              image: registry.example.com/shop/newsletter:1.2.0
