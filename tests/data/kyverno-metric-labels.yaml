# The label names on /metrics pages of the real Kyverno that others have published, without those of its OpenTelemetry exporter.
# The pages are from older versions. None shows the metrics of CEL policies, and none was recorded by this project.
kyverno_admission_requests_total:
  source: https://github.com/kyverno/kyverno/pull/5245 # November 2022
  labels: [resource_kind, resource_namespace, resource_request_operation]
kyverno_policy_results_total:
  source: https://github.com/kyverno/kyverno/issues/6315 # March 2023
  labels: [policy_background_mode, policy_name, policy_namespace, policy_type, policy_validation_mode, resource_kind, resource_namespace,
           resource_request_operation, rule_execution_cause, rule_name, rule_result, rule_type]
kyverno_policy_changes_total:
  source: &datadog https://github.com/DataDog/integrations-core/blob/951b4d9a2c0180f762794f8e486fd21093417dff/kyverno/tests/fixtures/admission_controller.txt
  labels: [policy_background_mode, policy_change_type, policy_name, policy_namespace, policy_type, policy_validation_mode]
kyverno_policy_rule_info_total:
  source: *datadog
  labels: [policy_background_mode, policy_name, policy_namespace, policy_type, policy_validation_mode, rule_name, rule_type, status_ready]
  lacking: [policy_namespace] # the chart of Kyverno 1.19 turns it off
