# A Prometheus rule file. The chart wraps it in a PrometheusRule.
groups:
  - name: portcullis
    rules:
      - alert: PortcullisDown
        expr: absent(portcullis_webhook_ready == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No replica of the webhook is ready, or none can be scraped. Requests that match a policy with failurePolicy Fail may be denied.
      - alert: PortcullisWebhooksOff
        expr: max(portcullis_webhooks_off) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The emergency stop (portcullis/webhooks=off on the Lease) is on, so the webhook enforces no policy.
      - alert: PortcullisRegistrationFailing
        expr: max(portcullis_registration_problems) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The webhook configurations or the certificate cannot be written. See /readyz?verbose.
      - alert: PortcullisWebhookUnreachable
        expr: max(portcullis_webhook_unreachable) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The API server does not reach the webhook, so requests are admitted unchecked or denied. Check firewalls, NetworkPolicies and clientCA. The log names the port.
      - alert: PortcullisWebhooksWeakened
        expr: max(portcullis_weakened_webhooks) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The API server edits or removes webhooks as they are written, so requests may bypass their policies. See /readyz?verbose.
      - alert: PortcullisRegistrationStopped
        expr: max(portcullis_registration_leader) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No replica holds the Lease portcullis, so new policies get no webhook and the certificate is not renewed.
      - alert: PortcullisKyvernoConfigMissing
        expr: max(portcullis_kyverno_config_missing) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Kyverno's ConfigMap is missing. Its last known settings stay in force. Restore it, or set the value kyvernoSettings.
      - alert: PortcullisKyvernoRunning
        expr: max(portcullis_kyverno_running) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Kyverno is running although Portcullis has taken over, so the controllers of Portcullis wait. The log names the Lease that Kyverno holds.
      - alert: PortcullisBrokenPolicies
        expr: max(portcullis_broken_policies) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A policy cannot be loaded. See its status or /readyz?verbose.
      - alert: PortcullisUnreachablePolicies
        expr: max(portcullis_unreachable_policies) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A policy, or a part of it, can never receive a request. See its status condition Reachable or /readyz?verbose.
      # increase() misses what a series has counted before its first scrape, so a new series counts in full.
      - alert: PortcullisPolicyErrors
        expr: >-
          sum by (kind, policy) ((portcullis_policy_results_total{result="error"} unless
          last_over_time(portcullis_policy_results_total{result="error"}[1h] offset 15m)) or
          increase(portcullis_policy_results_total{result="error"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.policy }} ends in an error, so it admits or denies requests without judging them. The log has the error.'
      - alert: PortcullisDenialsRising
        expr: >-
          sum by (kind, policy_namespace, policy) (increase(portcullis_policy_denials_total[10m])) > 20
          unless sum by (kind, policy_namespace, policy) (rate(portcullis_policy_denials_total[10m]))
          < 5 * sum by (kind, policy_namespace, policy) (rate(portcullis_policy_denials_total[1h] offset 1h))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ with $labels.policy_namespace }}{{ . }}/{{ end }}{{ $labels.policy }} has denied more than 20 requests in ten minutes, at five times its rate of an hour ago or more. The log names the objects.'
      - alert: PortcullisIdlePolicies
        expr: max(portcullis_idle_policies) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A generate, mutate-existing or cleanup policy has no effect, because its controller is not enabled. See /readyz?verbose.
      - alert: PortcullisPoliciesStale
        expr: max(portcullis_source_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A replica cannot read policies from the API server or from files.
      - alert: PortcullisKMSKeyFailing
        expr: max(portcullis_kms_key_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The public key of an image policy cannot be fetched from its KMS. If the KMS is down, the cached key works for at most an hour. See /readyz?verbose.
      - alert: PortcullisUnreadableResources
        expr: max(portcullis_unreadable_resources) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Portcullis is not allowed to read a resource that a policy needs. /readyz?verbose names it. Allow it in RBAC, and in --look-up or the chart value triggerReads.
      - alert: PortcullisUnansweredRequests
        expr: sum by (reason) (rate(portcullis_unanswered_requests_total{reason!="malformed"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Requests get no verdict ({{ $labels.reason }}), so their failurePolicy decides.
      # Only the API server knows of calls that never arrive, so Prometheus must scrape it too.
      # Kubernetes 1.38 serves both counters under a new name and their old one. `or` counts only one of the two.
      - alert: PortcullisCallsFailing
        expr: >-
          sum by (name) (
          rate(apiserver_admission_webhook_fail_open_total{name=~".+[.](portcullis|kyverno)[.]svc.*"}[5m]) or
          rate(apiserver_admission_webhook_fail_open_count{name=~".+[.](portcullis|kyverno)[.]svc.*"}[5m]) or
          rate(apiserver_admission_webhook_rejection_total{name=~".+[.](portcullis|kyverno)[.]svc.*", error_type="calling_webhook_error"}[5m]) or
          rate(apiserver_admission_webhook_rejection_count{name=~".+[.](portcullis|kyverno)[.]svc.*", error_type="calling_webhook_error"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The API server gets no verdict from the webhook {{ $labels.name }}. If the replicas are healthy, check firewalls and NetworkPolicies.
      - alert: PortcullisContestedObjects
        expr: max by (type) (portcullis_contested_objects{type=~"generated|webhooks"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Another writer keeps undoing writes of the type {{ $labels.type }}. The log names it.
      - alert: PortcullisMemoryNearLimit
        expr: process_resident_memory_bytes / portcullis_memory_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A Pod uses more than 80 % of its memory limit. Raise resources.limits.memory, because all replicas grow alike and would be killed together.
      - alert: PortcullisSlowAdmission
        expr: histogram_quantile(0.99, sum by (le) (rate(portcullis_admission_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 1 % of admission requests take over a second.
      - alert: PortcullisCertificateExpiring
        expr: min(portcullis_certificate_expiration_timestamp_seconds > 0) - time() < 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The webhook certificate expires within seven days.
      - alert: PortcullisControllersDown
        expr: max(portcullis_controller_leader) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No replica runs the controllers, so nothing is generated, cleaned up or scanned.
      - alert: PortcullisScansFailing
        expr: max(portcullis_controller_scan_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Background scans cannot read some resources or write their reports. The log names them.
      - alert: PortcullisControllersFailing
        expr: max(portcullis_controller_problems) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A controller cannot watch or write what it needs. See /readyz?verbose.
      - alert: PortcullisBackgroundWorkDropped
        expr: >-
          sum by (controller) ((portcullis_controller_dropped_total{controller!="events"} unless
          last_over_time(portcullis_controller_dropped_total{controller!="events"}[1h] offset 15m)) or
          increase(portcullis_controller_dropped_total{controller!="events"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.controller }} controller gave up some work. The log names the objects.
      - alert: PortcullisControllersPaused
        expr: max(portcullis_controller_paused) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The controllers are paused, so nothing is generated, cleaned up or reported.
      - alert: PortcullisJournalFilling
        expr: max(portcullis_controller_journal_usage_ratio) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Waiting or failed triggers fill more than half of a Secret that stores them. Resume the controllers, or see portcullis triggers list.
      - alert: PortcullisTriggersFailing
        expr: max by (kind, policy) (portcullis_controller_backlog{state="failed"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.policy }} keeps failing for some triggers. See portcullis triggers list.'
      - alert: PortcullisCleanupFailing
        expr: >-
          sum by (kind, policy) ((portcullis_controller_policy_errors_total{kind=~".*(Cleanup|Deleting)Policy"} unless
          last_over_time(portcullis_controller_policy_errors_total{kind=~".*(Cleanup|Deleting)Policy"}[1h] offset 1h)) or
          increase(portcullis_controller_policy_errors_total{kind=~".*(Cleanup|Deleting)Policy"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.policy }} could not list, judge or delete some objects. The log names them.'
      - alert: PortcullisTTLFailing
        expr: sum(rate(portcullis_controller_errors_total{controller="ttl"}[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An object whose TTL has expired cannot be deleted. The log names it.
      - alert: PortcullisDeletionPending
        expr: max by (kind, policy) (portcullis_controller_backlog{state="deleting"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Objects that {{ $labels.kind }} {{ $labels.policy }} generated will be deleted after the grace period. See portcullis triggers list.
      - alert: PortcullisObjectsHeld
        expr: max by (kind, policy) (portcullis_controller_backlog{state="held"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Objects of {{ $labels.kind }} {{ $labels.policy }} are neither updated nor deleted until you decide, and may grant outdated access. See portcullis triggers list.
      - alert: PortcullisObjectsUnclaimed
        expr: max by (kind, policy) (portcullis_controller_backlog{state="unclaimed"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Objects that {{ $labels.kind }} {{ $labels.policy }} generated still exist, but no rule wants them. portcullis triggers list shows why, and what to do.
      - alert: PortcullisRunawayWrites
        expr: sum by (kind, policy) (rate(portcullis_controller_policy_writes_total[5m])) > 0.25
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.kind }} {{ $labels.policy }} has been writing for an hour. It may be undoing the work of another controller.'
      - alert: PortcullisReplicaSetsMutated
        expr: sum(increase(portcullis_mutated_replicasets_total[5m])) > 10
        labels: {severity: critical}
        annotations:
          summary: A policy changes the Pod template of ReplicaSets that Deployments create, so those Deployments may create ReplicaSets without end.
