# The requests with which Kubernetes ends Pods and keeps nodes in service. housekeeping.h explains the fields.
# After an edit, run tools/gen_reference.py, which writes docs/reference/housekeeping.md.

- sender: The kubelet of the Pod's node
  change: Deletes a Pod that is already terminating
  effect: never-denied
  blocked: kubelets cannot remove evicted or preempted Pods, so no drain ends and the webhook cannot come back on full nodes
  condition: >-
    has(oldObject.metadata.deletionTimestamp) && has(oldObject.spec.nodeName) &&
    request.userInfo.username == 'system:node:' + oldObject.spec.nodeName && 'system:nodes' in request.userInfo.groups
  example:
    <<: &of-pod
      kind: {group: "", version: v1, kind: Pod}
      resource: {group: "", version: v1, resource: pods}
      namespace: default
      name: web
    operation: DELETE
    userInfo: &kubelet {username: "system:node:node-1", groups: ["system:nodes", "system:authenticated"]}
    oldObject: &terminating-pod
      apiVersion: v1
      kind: Pod
      metadata: {name: web, namespace: default, deletionTimestamp: "2026-01-01T00:00:00Z"}
      spec: {nodeName: node-1}

- sender: The Pod garbage collector
  change: Deletes a Pod that is already terminating
  effect: never-denied
  blocked: the terminating Pods of a lost node are never removed
  condition: >-
    request.userInfo.username == 'system:serviceaccount:kube-system:pod-garbage-collector' &&
    has(oldObject.metadata.deletionTimestamp)
  example:
    <<: *of-pod
    operation: DELETE
    userInfo: &pod-collector
      username: system:serviceaccount:kube-system:pod-garbage-collector
      groups: &system-accounts ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"]
    oldObject: *terminating-pod

- sender: The Pod garbage collector
  change: Changes only the status of a terminating Pod, as it does before it deletes one
  effect: never-denied
  blocked: the terminating Pods of a lost node are never removed
  condition: >-
    request.userInfo.username == 'system:serviceaccount:kube-system:pod-garbage-collector' &&
    has(oldObject.metadata.deletionTimestamp)
  changes: status
  example: {<<: *of-pod, operation: UPDATE, subResource: status, userInfo: *pod-collector, object: *terminating-pod, oldObject: *terminating-pod}

- sender: A service account of `kube-system`, as Kubernetes' controllers are
  change: Only removes finalizers from an object of any kind that is already terminating
  effect: never-denied
  anyResource: true
  condition: >-
    request.userInfo.username.startsWith('system:serviceaccount:kube-system:') &&
    has(oldObject.metadata.deletionTimestamp) &&
    ['metadata', 'spec'].all(p, object[?p].?finalizers.orValue([]).all(f, f in oldObject[?p].?finalizers.orValue([])))
  changes: finalizers
  example:
    <<: *of-pod
    operation: UPDATE
    userInfo: {username: "system:serviceaccount:kube-system:job-controller", groups: *system-accounts}
    object: *terminating-pod
    oldObject: {<<: *terminating-pod, metadata: {name: web, namespace: default, deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: [batch.kubernetes.io/job-tracking]}}

- sender: The garbage collector
  change: Changes only the owner references of an object of any kind, as it does when an owner is deleted and the object stays
  effect: never-denied
  anyResource: true
  condition: request.userInfo.username == 'system:serviceaccount:kube-system:generic-garbage-collector'
  changes: ownerReferences
  example:
    <<: *of-pod
    operation: UPDATE
    userInfo: {username: "system:serviceaccount:kube-system:generic-garbage-collector", groups: *system-accounts}
    object: &running-pod {apiVersion: v1, kind: Pod, metadata: {name: web, namespace: default}, spec: {nodeName: node-1}}
    oldObject: {<<: *running-pod, metadata: {name: web, namespace: default, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: "1"}]}}

- sender: The scheduler
  change: Deletes a Pod, to make room for one of higher priority
  effect: admitted-in-outage
  blocked: the scheduler cannot preempt a Pod, so the webhook cannot come back on full nodes
  condition: request.userInfo.username == 'system:kube-scheduler'
  example:
    <<: *of-pod
    operation: DELETE
    userInfo: &scheduler {username: "system:kube-scheduler", groups: ["system:authenticated"]}
    oldObject: *running-pod

- sender: The scheduler
  change: Changes only the status of a Pod, as it does before it preempts one
  effect: admitted-in-outage
  blocked: the scheduler cannot mark a Pod as preempted, so the webhook cannot come back on full nodes
  condition: request.userInfo.username == 'system:kube-scheduler'
  changes: status
  example: {<<: *of-pod, operation: UPDATE, subResource: status, userInfo: *scheduler, object: *running-pod, oldObject: *running-pod}

- sender: The kubelet of the Pod's node
  change: Changes only the status of a terminating Pod, to report that its containers have stopped
  effect: never-denied
  blocked: kubelets cannot report that an evicted or preempted Pod has stopped, so they never remove it
  condition: >-
    has(oldObject.metadata.deletionTimestamp) && has(oldObject.spec.nodeName) &&
    request.userInfo.username == 'system:node:' + oldObject.spec.nodeName && 'system:nodes' in request.userInfo.groups
  changes: status
  example: {<<: *of-pod, operation: UPDATE, subResource: status, userInfo: *kubelet, object: *terminating-pod, oldObject: *terminating-pod}

- sender: A kubelet
  change: Creates its Node
  effect: admitted-in-outage
  blocked: no node can join the cluster
  example:
    <<: &of-node
      kind: {group: "", version: v1, kind: Node}
      resource: {group: "", version: v1, resource: nodes}
      name: node-1
    operation: CREATE
    userInfo: *kubelet
    object: &node {apiVersion: v1, kind: Node, metadata: {name: node-1}, spec: {}}

- sender: A kubelet
  change: Updates its Node or the Node's status
  effect: admitted-in-outage
  blocked: nodes cannot report their status
  example: {<<: *of-node, operation: UPDATE, subResource: status, userInfo: *kubelet, object: *node, oldObject: *node}

- sender: The node controller
  change: Changes only those taints of a Node whose key starts with `node.kubernetes.io/`
  effect: never-denied
  blocked: new nodes keep the taint node.kubernetes.io/not-ready, so no Pod is scheduled
  condition: >-
    request.userInfo.username == 'system:serviceaccount:kube-system:node-controller' &&
    object.spec.?taints.orValue([]).filter(t, !t.key.startsWith('node.kubernetes.io/')) ==
    oldObject.spec.?taints.orValue([]).filter(t, !t.key.startsWith('node.kubernetes.io/'))
  changes: taints
  example:
    <<: *of-node
    operation: UPDATE
    userInfo: &node-controller {username: "system:serviceaccount:kube-system:node-controller", groups: *system-accounts}
    object: *node
    oldObject: {<<: *node, spec: {taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}]}}

- sender: The node controller
  change: Changes only the status of a Node, to record that it no longer answers
  effect: never-denied
  blocked: a lost node stays Ready, so its Pods are never replaced
  condition: request.userInfo.username == 'system:serviceaccount:kube-system:node-controller'
  changes: status
  example: {<<: *of-node, operation: UPDATE, subResource: status, userInfo: *node-controller, object: *node, oldObject: *node}

- sender: The node controller
  change: Changes only the status of a Pod, to record that its node is lost
  effect: never-denied
  blocked: the Pods of a lost node stay ready, so Services keep sending them traffic
  condition: request.userInfo.username == 'system:serviceaccount:kube-system:node-controller'
  changes: status
  example: {<<: *of-pod, operation: UPDATE, subResource: status, userInfo: *node-controller, object: *running-pod, oldObject: *running-pod}

- sender: The control plane, or a service account of an excluded namespace
  change: Changes a Node or its status in any other way, as a cloud provider does when a node starts
  effect: admitted-in-outage
  blocked: the cloud provider cannot remove its start-up taint from new nodes
  example:
    <<: *of-node
    operation: UPDATE
    userInfo: {username: "system:cloud-controller-manager", groups: ["system:authenticated"]}
    object: *node
    oldObject: {<<: *node, spec: {taints: [{key: node.cloudprovider.kubernetes.io/uninitialized, effect: NoSchedule}]}}

- sender: Any service account
  change: Updates a Node that has a taint, as a network plugin does when a node starts
  effect: admitted-in-outage
  blocked: a network plug-in cannot remove its start-up taint from new nodes
  example:
    <<: *of-node
    operation: UPDATE
    userInfo:
      username: system:serviceaccount:cilium:cilium-operator
      groups: ["system:serviceaccounts", "system:serviceaccounts:cilium", "system:authenticated"]
    object: *node
    oldObject: {<<: *node, spec: {taints: [{key: node.cilium.io/agent-not-ready, effect: NoSchedule}]}}

- sender: A kubelet
  change: Creates or updates its CSINode
  effect: admitted-in-outage
  blocked: new nodes cannot create their CSINode, and stay NotReady
  example:
    kind: {group: storage.k8s.io, version: v1, kind: CSINode}
    resource: {group: storage.k8s.io, version: v1, resource: csinodes}
    name: node-1
    operation: CREATE
    userInfo: *kubelet
    object: {apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: node-1}}

- sender: A kubelet, also with a bootstrap token
  change: Creates a CertificateSigningRequest
  effect: admitted-in-outage
  blocked: nodes cannot request certificates
  example:
    <<: &of-certificate
      kind: {group: certificates.k8s.io, version: v1, kind: CertificateSigningRequest}
      resource: {group: certificates.k8s.io, version: v1, resource: certificatesigningrequests}
      name: csr-1
    operation: CREATE
    userInfo: {username: "system:bootstrap:abcdef", groups: ["system:bootstrappers", "system:authenticated"]}
    object: &certificate {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: csr-1}}

- sender: The control plane, or a service account of an excluded namespace
  change: Approves or signs a CertificateSigningRequest
  effect: admitted-in-outage
  blocked: the certificates of new nodes cannot be approved
  example:
    <<: *of-certificate
    operation: UPDATE
    subResource: approval
    userInfo: {username: "system:serviceaccount:kube-system:certificate-controller", groups: *system-accounts}
    object: *certificate
    oldObject: *certificate

- sender: Anybody with the RBAC permission
  change: Creates, changes or deletes the ClusterRole `portcullis`, to restore the permissions of Portcullis or to uninstall it
  effect: admitted-in-outage
  anyOperation: true
  condition: &own-name has(request.name) && request.name == 'portcullis'
  example:
    kind: {group: rbac.authorization.k8s.io, version: v1, kind: ClusterRole}
    resource: {group: rbac.authorization.k8s.io, version: v1, resource: clusterroles}
    name: portcullis
    operation: CREATE
    userInfo: &administrator {username: admin, groups: ["system:authenticated"]}
    object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: portcullis}}

- sender: Anybody with the RBAC permission
  change: Creates, changes or deletes the ClusterRoleBinding `portcullis`, to restore the permissions of Portcullis or to uninstall it
  effect: admitted-in-outage
  anyOperation: true
  condition: *own-name
  example:
    kind: {group: rbac.authorization.k8s.io, version: v1, kind: ClusterRoleBinding}
    resource: {group: rbac.authorization.k8s.io, version: v1, resource: clusterrolebindings}
    name: portcullis
    operation: CREATE
    userInfo: *administrator
    object: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: portcullis}}
