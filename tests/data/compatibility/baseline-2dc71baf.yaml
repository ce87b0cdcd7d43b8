# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 4
findings:
- {policy: api-validation, resource: Pod/default/web, path: "spec.containers[Web].name", digest: 9076f98a62ac, value: 2975104784a4, source: invalid-pod.yaml}
- {policy: pss-drop-capabilities, resource: Pod/default/web, path: "spec.containers[Web].securityContext.capabilities.drop", source: invalid-pod.yaml}
- {policy: pss-drop-capabilities, resource: Pod/shop/ignored, path: "spec.containers[web].securityContext.capabilities.drop", source: manifests/pods.yaml}
- {policy: pss-drop-capabilities, resource: Pod/shop/web, path: "spec.containers[web].securityContext.capabilities.drop", source: manifests/pods.yaml}
- {policy: pss-host-namespaces, resource: Pod/shop/web, path: spec.hostPID, value: b5bea41b6c62, source: manifests/pods.yaml}
- {policy: pss-privilege-escalation, resource: Pod/default/web, path: "spec.containers[Web].securityContext.allowPrivilegeEscalation", source: invalid-pod.yaml}
- {policy: pss-privilege-escalation, resource: Pod/shop/ignored, path: "spec.containers[web].securityContext.allowPrivilegeEscalation", source: manifests/pods.yaml}
- {policy: pss-privilege-escalation, resource: Pod/shop/web, path: "spec.containers[web].securityContext.allowPrivilegeEscalation", source: manifests/pods.yaml}
- {policy: pss-run-as-non-root, resource: Pod/default/web, path: "spec.containers[Web].securityContext.runAsNonRoot", source: invalid-pod.yaml}
- {policy: pss-run-as-non-root, resource: Pod/shop/ignored, path: "spec.containers[web].securityContext.runAsNonRoot", source: manifests/pods.yaml}
- {policy: pss-run-as-non-root, resource: Pod/shop/web, path: "spec.containers[web].securityContext.runAsNonRoot", source: manifests/pods.yaml}
- {policy: pss-seccomp-set, resource: Pod/default/web, path: "spec.containers[Web].securityContext.seccompProfile", source: invalid-pod.yaml}
- {policy: pss-seccomp-set, resource: Pod/shop/ignored, path: "spec.containers[web].securityContext.seccompProfile", source: manifests/pods.yaml}
- {policy: pss-seccomp-set, resource: Pod/shop/web, path: "spec.containers[web].securityContext.seccompProfile", source: manifests/pods.yaml}
- {policy: tag, resource: Pod/default/web, path: "spec.containers[Web].image", value: 45dbec715bb7, source: invalid-pod.yaml}
- {policy: tag, resource: Pod/shop/ignored, path: "spec.containers[web].image", value: 45dbec715bb7, source: manifests/pods.yaml}
- {policy: tag, resource: Pod/shop/web, path: "spec.containers[web].image", value: 45dbec715bb7, source: manifests/pods.yaml}
- {policy: team, rule: label, resource: Pod/default/web, path: metadata.labels.team, source: invalid-pod.yaml}
- {policy: team, rule: label, resource: Pod/shop/ignored, path: metadata.labels.team, source: manifests/pods.yaml}
- {policy: team, rule: label, resource: Pod/shop/web, path: metadata.labels.team, source: manifests/pods.yaml}
