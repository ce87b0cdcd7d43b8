# The codes of `migrate plan` and `migrate check`, by their usual level. After an edit, run tools/gen_reference.py.
attention:
  policy-broken: A policy does not load. This blocks the cut-over
  policy-asleep: Portcullis would apply a `kyverno.io` policy or exception that Kyverno 1.20 ignores, or a namespaced policy while Kyverno has those switched off. The cut-over is blocked until you delete it, or accept it as the message describes
  exception-broken: A PolicyException does not load
  exception-expired: The TTL label of a PolicyException has run out, so it will no longer exempt objects from validation or image verification
  result-differs: Kyverno's report and Portcullis give an object different verdicts. `pass`, `skip` and no result count as the same verdict
  little-compared: The comparison with Kyverno's reports covers less than half of the results or of the policies
  difference: A documented difference that changes how the policy treats everyday requests
  not-idempotent: A mutation changes an object again when it runs twice. The plan tests this on up to five objects from the cluster. If no object matches, it reports JSON Patches that insert or remove a list item by position without checking the list first. Mutate-existing rules are not reported
  mutation-order: A mutation in a ClusterPolicy or Policy reads a field that another policy sets, so their order matters. Other overlaps, such as two policies that set the same field, are only notes
  account-named: A policy, an exception or Kyverno's ConfigMap names a service account or role of Kyverno. Add the matching account or role of Portcullis
  webhook-parameter: A binding's `paramRef` names one of Kyverno's webhook configurations, which the cut-over deletes. Change or delete the binding first, or its admission policy will fail or skip every matching request
  lookup-refused: A policy looks up a resource that neither engine is allowed to read, or that the cluster lacks
  lookup-limited: A policy looks up a resource that Kyverno may read only in some namespaces
  secrets-exposed: The values let the webhook look up Secrets, and any client that learns its key could see them, so the chart refuses them. Set `clientCA`, `networkPolicy.ingressFrom` or `acceptSecretExposure` in `my-values.yaml`. The scripts change nothing until then
  permission-missing: A policy needs a permission that neither engine has
  trigger-unread: A rule reads the requesting user, and matches a resource, such as Secrets, that the chart value `triggerReads` omits. The webhook cannot read those objects to detect forged requests, so any client that learns its key can impersonate a user
  service-call: A policy calls a service. Check that the service accepts calls without a service account token, because Portcullis sends none
  service-unknown: A policy calls a service whose host depends on the request. Add the hosts to `allowHTTP`
  key-unusable: A policy verifies signatures with a public key that Portcullis cannot load, such as one given as a file path. If the key is in a KMS, this blocks the cut-over
  kms-key: Policies use signature keys in a KMS, so Portcullis needs its own login to that KMS
  kms-host: The address of a KMS key includes a host. Portcullis will send its cloud credentials there, so check that it is your KMS
  kms-unknown: A policy uses a KMS key whose address depends on the request. Add the addresses to `allowKMS`
  controller-change: Objects that a generate or mutate-existing rule would create, change or delete. `scan --plan` shows them
  rule-fails: A generate or mutate-existing rule would fail. `scan --plan` shows each error
  rollback-regenerates: After a rollback, Kyverno can overwrite random values or times in generated objects. Every hour, it also deletes and recreates the PersistentVolumeClaims, volumes and Namespaces of a synchronized GeneratingPolicy
  not-synchronized: Portcullis would not keep these generated objects up to date, although their rule has `synchronize`
  setting: The planned values cannot fully reproduce a setting of Kyverno, or Portcullis applies a setting in Kyverno's ConfigMap that Kyverno ignores
  cloud-identity: The planned values cannot fully reproduce Kyverno's cloud identity or registry login
  exception-starts: Exceptions that Kyverno ignores, and that Portcullis will apply
  exception-ends: Exceptions that Kyverno applies, and that `exceptionNamespaces` in `my-values.yaml` leaves out
  exceptions-everywhere: Exceptions from every namespace apply to every policy, so one tenant can switch off the policies of all. List the central namespaces instead, and turn on `selfServiceExceptions`
  not-carried-over: Objects of Kyverno's chart or release that Portcullis has no counterpart for, such as a FlowSchema
  pod-settings: Kyverno's Pods have settings that the planned values lack, such as pull secrets, annotations or labels. If only extra containers are missing, this is a note
  flux-dependent: A HelmRelease or Kustomization depends on Kyverno or checks its health. This blocks the removal of Kyverno from Git
  monitoring: Either the plan cannot enable the alerts of Portcullis, or you may have to adapt how Prometheus scrapes it. The message says which
  metric-missing: A Prometheus rule or a dashboard uses a metric, label or target that Portcullis lacks
  chart-denied: A policy denies an object of the Portcullis chart, so Helm would fail. The plan assumes a user whom no policy exempts
  chart-triggers: Installing the chart makes Kyverno generate objects in the namespace of Portcullis, such as a second PodDisruptionBudget, which would block evictions
  values-replaced: A list in `my-values.yaml` replaces a list in the planned values, and lacks some of its entries. This blocks the cut-over
  namespace-excluded: Portcullis excludes a namespace in which Kyverno enforces
  namespace-enforced: Policies will apply in Kyverno's namespace
  namespace-shared: Both engines share a namespace
  synchronized: Argo CD, Flux, Config Sync, Fleet, kapp or an operator manages Kyverno, and would start it again. Suspend that tool before the cut-over
  untested-version: Kyverno is neither 1.19 nor 1.20
note:
  minor-difference: Portcullis evaluates the policy slightly differently from Kyverno. Only the order of a list differs, or the result for unusual requests, such as those that cause an error
  lookup: The planned values let policies read this resource
  lookup-unknown: The resource that a policy reads depends on the request, so the values allow everything that Kyverno may read
  trigger-read: A rule reads the requesting user, so the plan adds the matched resource to `triggerReads`
  requester: A rule reads the requesting user, and that carries a risk. For example, a client could forge the sender of an update
  binding-copied: A role is bound to Kyverno's service accounts, so the plan binds it to those of Portcullis too
  role-copied: These roles stop applying once Kyverno is uninstalled, so the plan copies their rules into its values file `controllers.yaml`
  permission-added: The plan gives Portcullis a permission that Kyverno lacks. A permission for Secrets needs attention
  monitoring-copied: Monitors, rules and dashboards that have a counterpart in `values.yaml`
  chart-unchecked: Helm cannot render the chart, or a policy cannot be evaluated for its objects
  not-compared: Policies whose results could not be compared
  report-outdated: Objects whose report is older than the object or its policy
  crd-outdated: CRDs that would drop or refuse a field that Portcullis knows
  kept: Objects that stay when Kyverno is uninstalled
  held: These objects are out of date, or their requester is unknown. Portcullis will not change them until you decide
  edits-undone: Portcullis will undo edits of a rule's generated objects, although Kyverno keeps some such edits
  deletion-due: Objects that a cleanup policy or a TTL label will delete
  exception-ignored: Neither engine applies these exceptions, because of their namespace. In Portcullis, they still stop a DeletingPolicy that they name. `migrate check` reports those outside `--exception-namespace`
  controller-off: Kyverno does not run a policy's controller, so Portcullis will not either
  images: Unlike Kyverno, Portcullis verifies image volumes. On most updates, it also verifies unchanged images
  workloads: Unlike Kyverno, Portcullis does not apply the listed Pod policies to some requests for Pod controllers, such as scaling down a Deployment
  memory: The memory limit that Portcullis needs for a cluster of this size
  egress: Policies contact registries or services, so the chart's NetworkPolicy allows all outgoing connections
  image: No image of Portcullis was given; pass `--image`
