# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 2
findings:
- {policy: tag, resource: Pod/shop/ignored, path: "spec.containers[web].image", value: 5be1ecc7935f}
- {policy: tag, resource: Pod/shop/web, path: "spec.containers[web].image", value: 5be1ecc7935f}
- {policy: team, rule: label, resource: Pod/shop/ignored, path: metadata.labels.team}
- {policy: team, rule: label, resource: Pod/shop/web, path: metadata.labels.team}
