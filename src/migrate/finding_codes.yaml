# The codes of `migrate plan` and `migrate check`, by their usual level. After an edit, run tools/gen_reference.py.
attention:
  policy-broken: A policy does not load. This blocks the cut-over
  policy-asleep: A classic policy or exception that Kyverno 1.20 does not run, and what it would do under Portcullis. This blocks the cut-over until you delete or accept it
  exception-broken: A PolicyException does not load
  exception-expired: The TTL label of a PolicyException has run out, so Portcullis will validate what it exempts
  result-differs: Kyverno's report has another verdict for an object. `pass`, `skip` and no result count as the same verdict
  little-compared: The comparison with Kyverno's reports covers less than half of the results or of the policies
  difference: A documented difference that changes how the policy treats everyday requests
  not-idempotent: Applying a mutation twice differs from applying it once, on one of up to five stored objects. If no object matches, or the rule mutates existing objects, the plan reports each JSON Patch that inserts into a list, or removes by position, without a condition on that list
  mutation-order: The order of two mutations matters, because one reads a field that the other sets. Two classic policies that set one field are a note
  account-named: A policy, an exception or Kyverno's ConfigMap names an account or role of Kyverno, and none of Portcullis
  webhook-parameter: The parameter of a native policy's binding is a webhook configuration of Kyverno, which the cut-over deletes
  lookup-refused: A policy looks up a resource that Kyverno may not read either, or that the cluster lacks
  lookup-limited: A policy looks up a resource that Kyverno may read only in some namespaces
  permission-missing: A policy needs a permission that Kyverno lacks too
  trigger-unread: A rule reads the requester of a resource that the plan does not add to `triggerReads`, such as Secrets
  service-call: A policy calls a service, which gets no token from Portcullis
  service-unknown: A policy calls a service whose host is not written out
  key-unusable: A policy has a key that Portcullis cannot use, such as the path of a file. If it is a KMS key, this blocks the cut-over
  kms-key: Policies use keys in a KMS, for which Portcullis needs a login of its own
  kms-host: The address of a KMS key names the host that will get the credentials of Portcullis
  kms-unknown: A policy uses a KMS key whose address is not written out
  controller-change: Objects that a generate or mutate-existing rule would create, change or delete. `scan --plan` shows them
  rule-fails: A generate or mutate-existing rule would fail. `scan --plan` shows each error
  rollback-regenerates: Objects whose random values or times Kyverno can overwrite at each start, and so in a rollback. Also the claims, volumes and Namespaces of a synchronized GeneratingPolicy, which it deletes every hour
  not-synchronized: Objects of a generate rule with `synchronize` that would stop following it
  setting: A setting of Kyverno that the values cannot carry over completely, or a value of its ConfigMap that only Portcullis applies
  cloud-identity: A cloud identity or registry login of Kyverno that the values cannot carry over completely
  exception-starts: Exceptions that Kyverno ignores, and that Portcullis will apply
  not-carried-over: Objects of Kyverno's chart or release that Portcullis has no counterpart for, such as a FlowSchema
  pod-settings: Pull secrets, annotations, labels and other settings of Kyverno's Pods that the values lack. Extra containers alone are a note
  flux-dependent: A HelmRelease or Kustomization depends on Kyverno or checks its health. This blocks the removal of Kyverno from Git
  monitoring: A scrape configuration needs a look, or the plan cannot enable the alerts of Portcullis
  metric-missing: A rule or dashboard uses a metric, label or target that Portcullis lacks
  chart-denied: A policy denies an object of our chart, so Helm would fail. The plan assumes a user whom no policy exempts
  chart-triggers: Installing our chart makes Kyverno generate objects in the namespace of Portcullis, such as a second PodDisruptionBudget, which would block evictions
  values-replaced: A list in `my-values.yaml` lacks planned entries. This blocks the cut-over
  namespace-excluded: Portcullis excludes a namespace in which Kyverno enforces
  namespace-enforced: Policies will apply in Kyverno's namespace
  namespace-shared: Both engines share a namespace
  synchronized: Argo CD, Flux, Config Sync, Fleet, kapp or an operator manages Kyverno, and would start it again. This is unrelated to `not-synchronized`
  untested-version: Kyverno is neither 1.19 nor 1.20. For 1.20, which is tested only with a stand-in, this is a note
note:
  minor-difference: A documented difference that only unusual requests meet, such as those for which a rule fails, or that only reorders a list
  lookup: The values let policies read this resource
  lookup-unknown: The resource that a policy reads depends on the request, so the values allow everything that Kyverno may read
  trigger-read: A rule reads the requester of this resource, so the values list it in `triggerReads`
  requester: A warning that `kubectl apply` would give about a rule that reads the requester
  binding-copied: A binding that names Kyverno's accounts gets a copy for those of Portcullis
  role-copied: Roles that apply only through Kyverno's installation. `controllers.yaml` has their rules
  permission-added: The plan lets Portcullis do something that Kyverno may not. This needs attention if it is about Secrets
  monitoring-copied: Monitors, rules and dashboards that have a counterpart in `values.yaml`
  chart-unchecked: Helm cannot render the chart, or a policy cannot be evaluated for its objects
  not-compared: Policies whose results could not be compared
  report-outdated: Objects whose report is older than the object or its policy
  crd-outdated: CRDs that would drop or refuse a field that Portcullis knows
  kept: Objects that the uninstall keeps
  held: Objects that Kyverno has left out of date, and that the controllers will hold
  edits-undone: A rule under which Kyverno keeps some edits of generated objects, and Portcullis undoes them
  deletion-due: Objects that will be deleted when their time comes
  exception-ignored: Exceptions in namespaces from which neither engine applies them. For `migrate check`, those outside `--exception-namespace`
  controller-off: Kyverno does not run a policy's controller, so Portcullis will not either
  images: Image policies also verify image volumes, and unchanged images on most updates
  workloads: Policies whose generated rules skip some requests, such as scaling down
  memory: The memory limit that the numbers of objects in the cluster call for
  egress: Policies contact registries or services, so the chart's NetworkPolicy allows all outgoing connections
  image: No image of Portcullis was given; pass `--image`
