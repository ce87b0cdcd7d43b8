# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 3
findings:
- {policy: no-env, resource: Pod/default/app, path: "spec.containers[app].env[A].value", value: ac8d8342bbb2, source: "repo/app (rendered)", release: app, releasePath: repo/dev}
- {policy: no-env, resource: Pod/default/app, path: "spec.containers[app].env[A].value", value: ac8d8342bbb2, source: "repo/app (rendered)", release: app, releasePath: repo/prod}
- {policy: no-env, resource: Pod/default/single, path: "spec.containers[app].env[A].value", value: ac8d8342bbb2, source: repo/single/pod.yaml, release: single, releasePath: repo/dev}
- {policy: no-env, resource: Pod/default/web, path: "spec.containers[app].env[A].value", value: 8bdd89877219, source: "repo/chart (rendered)", release: web, releasePath: repo/dev}
- {policy: no-env, resource: Pod/default/web, path: "spec.containers[app].env[A].value", value: 8bdd89877219, source: "repo/chart (rendered)", release: web, releasePath: repo/prod}
- {policy: no-env, resource: Pod/default/web, path: "spec.containers[app].env[A].value", value: 8bdd89877219, source: "repo/chart (rendered)", release: web, releasePath: repo/stage}
- {policy: no-env, resource: Pod/shop/node-agent, path: "spec.containers[a].env[MODE].value", value: 2c5943c559a1, source: repo/agents/dev.yaml}
- {policy: reads-all, rule: main, resource: Pod/default/web, digest: 6be5816f6092, source: "repo/chart (rendered)", release: web, releasePath: repo/dev}
- {policy: reads-all, rule: main, resource: Pod/default/web, digest: 6be5816f6092, source: "repo/chart (rendered)", release: web, releasePath: repo/prod}
- {policy: reads-all, rule: main, resource: Pod/default/web, digest: 6be5816f6092, source: "repo/chart (rendered)", release: web, releasePath: repo/stage}
unchecked:
- {path: repo/broken, class: invalid, code: invalid, digest: 745cdbb65172, command: apply, reason: "it fails to build"}
- {path: repo/dev/releases.yaml, object: HelmRelease/db, class: remote-charts, code: chart, digest: 0de6a6557fb6, command: apply, reason: "its chart is not in this repository; use --render --fetch-charts"}
- {path: repo/helmfile.yaml.gotmpl, class: templates, code: helmfile, digest: a1a0bd0e1585, command: apply, reason: "a Helmfile is not rendered; use: helmfile template -f repo/helmfile.yaml.gotmpl | portcullis apply ... -r -"}
- {path: repo/set.yaml, object: ApplicationSet/all, class: releases, code: kind, digest: 3dd5d46c1757, command: apply, reason: "its generator's clusters is not evaluated"}
namesakes:
- {source: repo/agents/prod.yaml, resource: Pod/shop/node-agent}
