apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: licensed-dev}
spec:
  source:
    repoURL: https://git.example/home.git
    path: licensed
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 1}}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: licensed-test}
spec:
  source:
    repoURL: https://git.example/home.git
    path: licensed
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 1}}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: licensed-prod}
spec:
  source:
    repoURL: https://git.example/home.git
    path: licensed
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 2}}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: umbrella-dev}
spec:
  source:
    repoURL: https://git.example/home.git
    path: umbrella
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 1}}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: umbrella-test}
spec:
  source:
    repoURL: https://git.example/home.git
    path: umbrella
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 1}}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: umbrella-prod}
spec:
  source:
    repoURL: https://git.example/home.git
    path: umbrella
    helm: {releaseName: web, valuesObject: {hostPID: false, size: 2}}
