# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 3
findings: []
unchecked:
- {path: repo/helmfile.yaml, class: templates, code: helmfile, digest: 3fbcdadf7888, command: apply, reason: "a Helmfile is not rendered; use: helmfile template -f repo/helmfile.yaml | portcullis apply ... -r -"}
- {path: repo/licensed, class: invalid, code: refused, digest: 62d1cefe30b6, count: 2, command: apply, reason: "it fails to build"}
- {path: repo/monitor.yaml, object: Prometheus/main, class: releases, code: pods, digest: 0708f7d714bf, command: apply, reason: "the Pod Security Standards are not checked for the Pods of this kind"}
- {path: repo/umbrella, class: remote-charts, code: "dependencies:db in web", digest: 25576abc9e98, command: apply, reason: "as deployed by web: its dependency db is not in this repository; use --fetch-charts"}
- {path: repo/umbrella, class: remote-charts, code: "dependencies:db in web", digest: e1b8d3e9cc7b, command: apply, reason: "as deployed by web: its dependency db is not in this repository; use --fetch-charts"}
