# Which tests `./dev test PATH` runs. A path gets its own entry, those above it and those below it.
# A library also gets its own unit tests. tools/check_tests fails for a test that no entry names.
#
# tests:  patterns of ./dev test. List those that would notice a fault in this code, and not all that pass through it
# slow:   more of them, which take too long after each edit. The run prints the command for them
# e2e:    scenarios of ./dev e2e, which need an API server. The run prints that command too

# Foundations
src/base:
  tests: [unit/pc_doc_test, unit/pc_json_test, ctest/text_replay, recorded/cel-kubernetes, cli/apply_test, cli/convert_files_test,
          cli/escaping_test, cli/fix_test, cli/messages_test, cli/report_files_test, cli/repository_test]
  slow: [ctest/metered, cli/growth_test, cli/threads_test]
src/go:
  tests: [unit/pc_cel_test, unit/pc_jmespath_test, ctest/text_replay, recorded/cel-*, recorded/jmespath-kyverno, recorded/kyverno-conditions,
          recorded/kyverno-patterns, recorded/public/cel-spec]
  slow: [unit/pc_extremes_test, cli/growth_test, cli/large_objects_test]
src/doc:
  tests: [unit/pc_json_test, unit/pc_patch_test, unit/pc_policy_test, recorded/apiserver, recorded/kyverno-admission, cli/classic_test,
          cli/messages_test, cli/places_test]
src/json:
  tests: [ctest/json_replay, recorded/kyverno-admission, cli/formats_test, cli/places_test, cli/review_test]
src/yaml:
  tests: [ctest/yaml_replay, cli/documents_test, cli/fix_*, cli/messages_test, cli/places_test]
  slow: [cli/growth_test]
src/schema:
  tests: [ctest/quantity_replay, ctest/text_replay, recorded/apiserver, recorded/cel-kubernetes, recorded/cel-typecheck,
          recorded/public/kubernetes/defaulting, cli/kubernetes_version_test, cli/namesake_kinds_test, cli/validate_*]
  e2e: [cluster_kinds, versions]
src/provider:
  tests: [unit/pc_lookup_test, unit/pc_policy_test, unit/pc_world_test, recorded/apiserver, cli/context_test]
src/input:
  tests: [cli/apply_test, cli/documents_test, cli/input_paths_test, cli/messages_test, cli/places_test, cli/results_test, cli/secrets_test,
          cli/silence_test]
  slow: [extra/input_accounting_test]

# Languages
src/model:
  tests: [unit/pc_autogen_test, unit/pc_journal_test, unit/pc_policy_test, recorded/autogen, recorded/kyverno-admission, recorded/kyverno-golden,
          cli/action_overrides_test, cli/classic_test, cli/config_map_templates_test, cli/container_exceptions_test, cli/empty_fields_test,
          cli/exception*, cli/misleading_policies_test, cli/pod_metadata_test, cli/policy_spellings_test]
  slow: [cli/convert_test, cli/every_command_test, cli/respelling_test]
src/functions:
  tests: [unit/pc_cel_test, unit/pc_jmespath_test, unit/pc_signature_test, ctest/x509_replay, recorded/cel-kyverno, recorded/jmespath-kyverno,
          cli/kyverno_1_20_test, cli/remedies_test]
  slow: [unit/pc_extremes_test]
src/cel:
  tests: [unit/pc_guide_test, unit/pc_oracle_test, unit/pc_policy_test, ctest/cel_*_replay, ctest/typed_replay, recorded/apiserver*, recorded/cel-*,
          recorded/public/cel-spec, cli/kubernetes_version_test, cli/result_types_test, cli/why_test]
  slow: [unit/pc_extremes_test, cli/explanations_test, cli/growth_test]
src/cel/plan:
  tests: [cli/function_results_test]
src/cel/kyverno:
  tests: [recorded/kyverno-admission, recorded/kyverno-chainsaw, cli/context_test, cli/exception_api_test, cli/kyverno_1_20_test]
src/jmespath/arithmetic_functions.cc:
  tests: [cli/function_results_test]
src/jmespath:
  tests: [unit/pc_assert_test, unit/pc_variables_test, ctest/jmespath_replay, ctest/typed_replay, recorded/jmespath-kyverno, recorded/public/jmespath,
          recorded/variable-substitution, cli/classic_test, cli/hidden_violations_test, cli/jmespath_test]
  slow: [cli/laws_test, unit/pc_extremes_test, cli/growth_test]
src/match:
  tests: [unit/pc_engine_test, unit/pc_policy_test, unit/pc_webhooks_test, recorded/apiserver*, recorded/kyverno-admission, recorded/kyverno-chainsaw,
          cli/namespace_scope_test, cli/server_test, cli/webhook_charts_test, cli/webhook_plan_test, cli/webhooks_test, cli/why_test]
  slow: [ctest/chain]
src/patch:
  tests: [unit/pc_policy_test, ctest/jsonpatch_replay, recorded/apiserver*, recorded/kyverno-admission, recorded/kyverno-golden, cli/author_mistakes_test,
          cli/fix_test, cli/merges_and_deletions_test]
  slow: [cli/large_objects_test]
src/assert:
  tests: [recorded/kyverno-chainsaw, recorded/kyverno-golden, cli/empty_fields_test, cli/expected_results_test, cli/test_test]
src/guide:
  tests: [cli/author_mistakes_test, cli/followed_hints_test, cli/jmespath_test, cli/messages_test, cli/misleading_policies_test, cli/mistakes_test,
          cli/printed_code_test, cli/remedies_test, cli/why_test]
src/variables:
  tests: [unit/pc_policy_test, ctest/template_replay, recorded/kyverno-admission, recorded/kyverno-chainsaw, recorded/kyverno-conditions,
          recorded/kyverno-golden, recorded/variable-substitution, cli/author_mistakes_test, cli/classic_test, cli/config_map_templates_test,
          cli/context_test, cli/exception_scope_test, cli/growth_test, cli/large_objects_test, cli/misleading_policies_test, cli/mistakes_test,
          cli/remedies_test]
  slow: [ctest/metered, recorded/cases, cli/convert_test, cli/secrets_test]
src/podsecurity/check.cc:
  tests: [cli/pod_security_exclusions_test]
src/podsecurity:
  tests: [unit/pc_policy_test, recorded/pod-security, recorded/public/pod-security, recorded/kyverno-chainsaw, recorded/kyverno-golden, cli/fix_test,
          cli/kubernetes_version_test, cli/predicted_pods_test]
  e2e: [standards]
  slow: [cli/laws_test]
src/pattern:
  tests: [unit/pc_policy_test, ctest/overlay_replay, ctest/pattern_replay, recorded/kyverno-admission, recorded/kyverno-conditions,
          recorded/kyverno-golden, recorded/kyverno-patterns, cli/classic_test, cli/hidden_violations_test, cli/merges_and_deletions_test,
          cli/results_test, cli/strict_conditions_test]
  slow: [cli/laws_test, ctest/metered, recorded/public/kyverno-golden/*, cli/convert_random_test, cli/large_objects_test]
src/autogen/debug*:
  tests: [cli/debug_containers_test, cli/safe_debugging_test]
src/autogen:
  tests: [unit/pc_controllers_test, unit/pc_policy_test, ctest/autogen_replay, recorded/autogen, recorded/kyverno-admission, recorded/kyverno-chainsaw,
          recorded/kyverno-golden, cli/accepted_by_kubernetes_test, cli/autogen_test, cli/classic_test, cli/container_exceptions_test, cli/convert_test,
          cli/every_command_test, cli/generated_rules_test, cli/kyverno_1_20_test, cli/misleading_policies_test, cli/pod_metadata_test, cli/rollouts_test,
          cli/workload_namespace_test]
  slow: [cli/laws_test, recorded/cases, recorded/public/kyverno-golden/*]
  e2e: [native, rollouts]
src/autogen/excluded_names.*:
  tests: [cli/mutation_inputs_test]
  e2e: [real_controllers]
src/autogen/skips.*:
  tests: [cli/safe_mutations_test]
  e2e: [real_controllers]
src/autogen/failing_patches.*:
  tests: [cli/failing_patches_test]
  e2e: [version_rules]

# Kubernetes and policies
src/signature:
  tests: [ctest/notary_replay, ctest/sigstore_replay, recorded/public/sigstore, cli/image_cases_test, cli/image_fields_test, cli/kyverno_1_20_images_test,
          cli/signed_manifests_test]
  slow: [cli/image_rules_test, cli/images_test, cli/keys_test]
  e2e: [images, kms]
src/apiserver:
  tests: [recorded/apiserver*, recorded/public/kubernetes/defaulting, cli/apply_test, cli/predicted_pods_test, cli/requester_roles_test, cli/stored_test,
          cli/validate_test, cli/webhook_plan_test]
  slow: [cli/server_test]
  e2e: [validation, versions]
src/validation:
  tests: [cli/kubernetes_version_test, cli/predicted_pods_test, cli/validate_*]
  e2e: [validation, versions]
src/policy:
  tests: [unit/pc_engine_test, cli/broken_expressions_test, cli/denied_fields_test, cli/messages_test, cli/result_types_test]
  slow: [ctest/metered, recorded/cases, cli/explanations_test, cli/growth_test, cli/large_objects_test, cli/policy_writes_test]
src/policy/common:
  tests: [recorded/apiserver*, recorded/kyverno-admission, cli/accepted_by_kubernetes_test, cli/ignore_scope_test, cli/mistakes_test, cli/results_test,
          cli/why_test]
src/policy/native:
  tests: [recorded/apiserver*, recorded/cel-typecheck, cli/apply_test, cli/kubernetes_version_test, cli/mistakes_test, cli/server_test, cli/silence_test,
          cli/stored_test, cli/why_test]
  e2e: [families, native]
src/policy/kyverno:
  tests: [unit/pc_autogen_test, recorded/kyverno-admission, recorded/kyverno-chainsaw, recorded/kyverno-golden, cli/container_exceptions_test,
          cli/context_test, cli/exception*, cli/generated_rules_test, cli/kyverno_1_20_test, cli/kyverno_apply_test, cli/kyverno_parity_test,
          cli/misleading_policies_test, cli/namespace_scope_test, cli/pasted_placeholder_test, cli/pod_metadata_test, cli/reinvocation_test,
          cli/trust_boundaries_test]
  slow: [cli/laws_test, recorded/public/kyverno-golden/*, cli/every_command_test]
  e2e: [differential, exceptions, kyverno, real_controllers]
src/policy/kyverno/cel:
  tests: [cli/custom_workloads_test, cli/exception_namespaces_test, cli/mutation_inputs_test, cli/payload_mutation_test,
          cli/safe_debugging_test, cli/safe_deletions_test]
src/policy/kyverno/common:
  tests: [cli/safe_deletions_test, cli/safe_kinds_test, cli/safe_mutations_test, cli/safe_validations_test]
src/policy/kyverno/classic/*:
  tests: [cli/hidden_violations_test, cli/requester_rules_test, cli/strict_conditions_test, cli/workload_namespace_test,
          cli/safe_debugging_test, cli/safe_deletions_test, cli/safe_validations_test]
src/policy/kyverno/classic:
  tests: [recorded/kyverno-conditions, recorded/kyverno-patterns, recorded/variable-substitution, cli/action_overrides_test, cli/author_mistakes_test,
          cli/classic_test, cli/config_map_templates_test, cli/empty_fields_test, cli/existing_violations_test, cli/merges_and_deletions_test,
          cli/convert_fields_test, cli/namesake_kinds_test, cli/requester_roles_test, cli/signed_manifests_test, cli/trusted_signers_test,
          cli/webhook_plan_test]
src/policy/kyverno/*/*image*:
  tests: [cli/image_cases_test, cli/image_fields_test, cli/image_updates_test, cli/kyverno_1_20_images_test]
  slow: [cli/image_rules_test, cli/server_images_test]
  e2e: [images]
src/policy/kyverno/crds:
  tests: [cli/crds_test]
  slow: [cli/differential_coverage_test]
src/engine:
  tests: [unit/pc_policy_test, unit/pc_webhooks_test, recorded/apiserver*, recorded/kyverno-admission, recorded/kyverno-golden, cli/apply_test,
          cli/no_verdict_test, cli/reinvocation_test, cli/review_test, cli/stored_test, cli/validate_test, cli/webhook_plan_test]
  slow: [ctest/chain, recorded/cases, cli/growth_test, cli/policy_writes_test, cli/server_test]
src/analysis:
  tests: [unit/pc_background_test, unit/pc_differences_test, cli/chart_values_test, cli/debug_containers_test, cli/generated_values_test, cli/keys_test,
          cli/migrate_check_test, cli/reinvocation_test]
  slow: [cli/diff_search_test, cli/respelling_test]
src/telemetry:
  tests: [unit/pc_server_test, cli/compatibility_test, cli/kyverno_pipelines_test, cli/overload_test]
  slow: [cli/serve_test]
  e2e: [guarantees, monitoring]
src/world/hints/provable_mistakes.*:
  tests: [cli/provable_mistakes_test]
src/world/untrusted_exceptions.*:
  tests: [cli/exception_deletions_test, cli/exception_kinds_test, cli/safe_deletions_test]
  e2e: [reports]
src/world:
  tests: [recorded/apiserver, recorded/kyverno-chainsaw, recorded/kyverno-golden, cli/advice_test, cli/apply_test, cli/classic_test, cli/context_test,
          cli/documents_test, cli/exception_scope_test, cli/kyverno_apply_test, cli/messages_test, cli/mistakes_test, cli/secrets_test, cli/silence_test,
          cli/limits_test, cli/new_namespace_test, cli/stored_test]
  slow: [cli/every_command_test, cli/limits_random_test, extra/environments_test]
src/webhooks:
  tests: [unit/pc_controllers_test, unit/pc_server_test, ctest/chain, ctest/hollow_replay, ctest/review_replay, ctest/webhooks_replay,
          recorded/apiserver-webhooks, recorded/kyverno-admission, cli/accepted_by_kubernetes_test, cli/compatibility_test, cli/denied_fields_test,
          cli/exception_api_test, cli/exception_scope_test, cli/housekeeping_test, cli/no_verdict_test, cli/reinvocation_test, cli/review_test,
          cli/webhook*]
  slow: [recorded/cases, cli/every_command_test, cli/policy_writes_test, cli/serve_test]
  e2e: [chain, guarantees, lockouts, registration]
src/webhooks/write_checks.*:
  tests: [cli/policy_writes_test]
src/mistakes:
  tests: [cli/author_mistakes_test, cli/broken_expressions_test, cli/config_map_templates_test, cli/debug_containers_test, cli/followed_hints_test,
          cli/kyverno_1_20_test, cli/manual_test, cli/messages_test, cli/misleading_policies_test, cli/policy_repository_test, cli/remedies_test,
          cli/policy_spellings_test, cli/subresource_selectors_test, cli/write_mistakes_test]
  slow: [cli/respelling_test]

# Network
src/transport:
  tests: [unit/pc_server_test, ctest/http_replay, cli/client_ca_test, cli/faults_test, cli/no_verdict_test]
  slow: [cli/serve_test]
  e2e: [client_certificate]
src/net:
  tests: [unit/pc_kube_test, unit/pc_lookup_test, unit/pc_registry_test, cli/cloud_logins_test, cli/images_test, cli/registry_protocol_test]
  slow: [cli/server_images_test, extra/kubeconfig_test]
  e2e: [neighbours, outages]
src/cloud:
  tests: [unit/pc_registry_test, cli/cloud_logins_test, cli/keys_test]
  e2e: [kms]
src/registry:
  tests: [ctest/registry_replay, cli/cloud_logins_test, cli/image_rules_test, cli/images_test, cli/keys_test, cli/kyverno_1_20_images_test,
          cli/bundles_test, cli/image_platforms_test, cli/registry_protocol_test]
  slow: [cli/image_cases_test, cli/server_images_test]
  e2e: [images, kms]
src/kube:
  tests: [unit/pc_controllers_test, unit/pc_server_test, ctest/kubeconfig_replay, extra/kubeconfig_test]
  slow: [ctest/controller_simulation]
  e2e: [outages, replicas, scan, watch]

# In a cluster
src/lookup:
  tests: [unit/pc_server_test, cli/overload_test]
  slow: [cli/serve_test, cli/server_images_test]
  e2e: [guarantees, outages, reads, rights]
src/controllers/requirements/secret_exposure.*:
  tests: [extra/secret_exposure_test]
src/controllers:
  tests: [unit/pc_server_test, cli/chart_values_test, cli/namesake_kinds_test, cli/native_report_values_test]
  slow: [ctest/chain]
  e2e: [authorities, guarantees, key_rotation, native, platforms, registration, requirements]
src/background:
  tests: [unit/pc_journal_test, cli/generated_values_test, cli/namesake_kinds_test, cli/namespace_scope_test]
  e2e: [controllers, reports]
src/background/triggers:
  tests: [ctest/*_simulation, ctest/promise_examples, ctest/race_examples, ctest/repeated_creation, ctest/restored_binding,
          ctest/unseen_hand_over]
  e2e: [callers, controller_chaos, creators, generate, generate_changes, generate_operations]
src/server:
  tests: [cli/client_ca_test, cli/compatibility_test, cli/no_verdict_test, cli/overload_test, cli/serve_test]
  slow: [ctest/chain, cli/faults_test, cli/growth_test, cli/large_objects_test, cli/server_images_test]
  e2e: [chaos, cold_start, fairness, guarantees, lifecycle]
src/server/policy_effects.*:
  tests: [cli/policy_effects_test]
  e2e: [on_call]
src/server/widened_cleanup.*:
  tests: [cli/widened_cleanups_test]
src/server/write_mistakes.*:
  tests: [cli/provable_mistakes_test, cli/widened_cleanups_test, cli/write_mistakes_test]
  e2e: [on_call]

# Command line
src/project:
  tests: [cli/input_paths_test, cli/repository_test, cli/truthful_output_test, cli/validate_repository_test, extra/failed_calls_test]
  slow: [extra/generated_repositories_test, extra/input_accounting_test]
src/project/config:
  tests: [cli/compatibility_test, cli/editor_schemas_test, extra/environments_test]
src/project/coverage:
  tests: [extra/changed_since_test, extra/deployed_policies_test, extra/unchecked_inputs_test]
src/project/policies:
  tests: [extra/released_policies_test, extra/deployed_policies_test]
src/project/discovery:
  tests: [cli/documents_test, extra/repository_graph_test]
src/project/files:
  tests: [cli/found_inputs_test]
src/project/findings:
  tests: [cli/baseline_test, cli/ignore_scope_test]
src/project/git:
  tests: [cli/github_action_test, cli/kyverno_pipelines_test, extra/changed_since_test]
  slow: [extra/diff_agreement_test, extra/diff_since_test]
src/project/gitops:
  tests: [cli/flux_refusals_test, extra/deployed_objects_test, extra/gitops_test, extra/unchecked_inputs_test]
  slow: [extra/gitops_random_test, extra/gitops_releases_test]
src/project/graph:
  tests: [extra/changed_since_test, extra/repository_graph_test]
src/project/render:
  tests: [extra/baseline_releases_test, extra/helm_values_test, extra/render_cache_test, extra/repository_graph_test]
  slow: [extra/gitops_releases_test]
src/testfile:
  tests: [cli/authoring_test, cli/expected_results_test, cli/gaps_test, cli/kyverno_parity_test, cli/manual_test, cli/nested_values_test,
          cli/policy_coverage_test, cli/test_test]
  slow: [recorded/cases, recorded/public/kyverno-golden/*]
src/report/exceptions.cc:
  tests: [cli/generated_exceptions_test]
src/report/guard.cc:
  tests: [cli/safe_mutations_test]
src/report:
  tests: [cli/accepted_by_kubernetes_test, cli/brief_output_test, cli/ci_annotations_test, cli/compatibility_test, cli/escaping_test, cli/formats_test, cli/gaps_test,
          cli/hostile_output_test, cli/report_files_test, cli/results_test, cli/secrets_test, cli/test_test, cli/validate_repository_test,
          cli/kyverno_pipelines_test, extra/failed_runs_test]
  slow: [extra/html_test]
src/editor:
  tests: [cli/editor_schemas_test]
src/baseline:
  tests: [cli/baseline_*, cli/compatibility_test, cli/ignore_scope_test, extra/baseline_versions_test]
  slow: [extra/baseline_releases_test, extra/baseline_routes_test, extra/failed_runs_test]
src/search:
  tests: [cli/diff_reuse_test, cli/diff_search_test, cli/diff_test, cli/generated_values_test, cli/respelling_test]
  slow: [cli/convert_test, extra/diff_agreement_test]
src/differences:
  tests: [unit/pc_migrate_test, cli/difference_rows_test, cli/migrate_check_test, cli/respelling_test]
  e2e: [differential]
src/embed:
  tests: [unit/pc_embed_api_test, ctest/embed_example]
  slow: [extra/install_test]
src/gaps:
  tests: [cli/followed_hints_test, cli/gaps_test]
src/convert:
  tests: [cli/action_overrides_test, cli/container_exceptions_test, cli/convert_fields_test, cli/convert_files_test, cli/convert_random_test,
          cli/convert_repository_test, cli/convert_test, cli/empty_fields_test, cli/hidden_violations_test, cli/merges_and_deletions_test,
          cli/requester_rules_test, cli/strict_conditions_test, cli/workload_namespace_test]
  slow: [cli/laws_test, cli/every_command_test, cli/respelling_test]
  e2e: [convert]
src/convert/repository:
  tests: [extra/convert_replace_test]
src/convert/rules:
  tests: [cli/convert_images_test, cli/trusted_signers_test]
src/migrate:
  tests: [cli/advice_test, cli/chart_values_test, cli/difference_rows_test, cli/generated_values_test, cli/migrate_check_test]
  e2e: [beside, migration, migration_commits, migration_helm3, migration_plan, migration_steps, observed]
src/pipeline:
  tests: [cli/apply_test, cli/documents_test, cli/kyverno_apply_test, cli/mistakes_test, cli/repository_test, cli/silence_test, cli/truthful_output_test]
  slow: [recorded/cases, cli/threads_test]
src/pipeline/inputs/undeployed_policies.*:
  tests: [extra/deployed_policies_test]
src/pipeline/changes:
  tests: [cli/escaping_test, cli/fix_*, cli/validate_test]
src/pipeline/cluster:
  tests: [extra/kubeconfig_test]
  e2e: [cluster_kinds, previews, scan]
src/pipeline/gate:
  tests: [cli/baseline_test, cli/ignore_scope_test, cli/places_test, cli/results_test, extra/failed_runs_test]
  slow: [extra/baseline_*]
src/pipeline/inputs:
  tests: [cli/context_test, cli/exception_expiry_test, extra/false_alarms_test, cli/input_paths_test, cli/validate_kinds_test, cli/validate_repository_test]
  slow: [extra/input_accounting_test]
src/pipeline/session:
  tests: [cli/exceptions_test, cli/generated_limits_test, cli/predicted_pods_test, cli/progress_test, cli/rollouts_test, cli/stored_test, cli/validate_*, cli/why_test,
          extra/environments_test]
  slow: [cli/explanations_test, extra/deployed_objects_test, extra/unchecked_inputs_test]
  e2e: [next_pods, rollouts]
src/cli:
  tests: [cli/advice_test, cli/apply_test, cli/compatibility_test, cli/completion_test, cli/help_test, cli/kyverno_flags_test, cli/kyverno_pipelines_test]
  slow: [cli/docs_test, cli/every_command_test]
src/cli/output:
  tests: [cli/escaping_test, cli/formats_test, cli/report_files_test, cli/results_test]
src/cli/commands:
  tests: [cli/autogen_test, cli/crds_test, cli/jmespath_test, cli/messages_test, cli/review_test, cli/why_test]
src/cli/commands/check_*:
  tests: [cli/author_mistakes_test, cli/check_baseline_test, cli/ci_annotations_test, cli/input_paths_test, cli/policy_repository_test]
src/cli/commands/convert_*:
  tests: [cli/convert_files_test, cli/convert_repository_test]
  slow: [cli/convert_test, extra/convert_replace_test]
src/cli/commands/create_*:
  tests: [cli/authoring_test, cli/chart_values_test, cli/exception_deletions_test, cli/exception_scope_test, cli/misleading_policies_test, cli/remedies_test]
src/cli/commands/migrat*:
  tests: [cli/migrate_check_test]
  e2e: [migration_plan]
src/cli/commands/route_*:
  tests: [cli/webhook*]
src/cli/commands/serve_*:
  tests: [cli/client_ca_test]
  slow: [cli/serve_test]
src/cli/commands/test_*:
  tests: [cli/expected_results_test, cli/gaps_test, cli/policy_coverage_test, cli/test_test]
src/cli/commands/webhook*:
  tests: [cli/webhook*]
  e2e: [local_webhook, lockouts]
src/cli/diff:
  tests: [cli/diff_search_test, cli/diff_test]
  slow: [extra/diff_*]
src/exe:
  tests: [cli/crash_test, cli/version_test]
  slow: [cli/serve_test, extra/package_test]

# Beside the libraries
include:
  tests: [unit/pc_embed_*, ctest/embed_example]
  slow: [extra/install_test]
deploy/chart/templates/_secret-exposure.tpl:
  tests: [extra/secret_exposure_test]
deploy:
  tests: [cli/crds_test, cli/version_test, extra/chart_*, extra/compatibility_chart_test]
  e2e: [chart, chart_operations, chart_values, deploy, install]
docs:
  tests: [cli/docs_test, cli/help_test, cli/manual_test, cli/named_tests_test]
  e2e: [local_webhook]
examples:
  tests: [cli/docs_test, cli/manual_test, other/demo]
fuzz:
  tests: [other/fuzz]
action.yml:
  tests: [cli/github_action_test]
package:
  tests: [extra/package_test, extra/publish_test]
dev:
  tests: [cli/ci_test, cli/dev_test]
.ci:
  tests: [cli/ci_test, cli/dev_test]
cmake:
  tests: [cli/build_test, cli/dev_test]
  slow: [extra/install_test]
tools:
  tests: [cli/build_test, cli/field_names_test, cli/layers_test, cli/library_tests_test, extra/lint_test, other/layers]
tests/conformance:
  tests: [unit/pc_recorded_test, recorded/apiserver, recorded/kyverno-admission]
tests/harness:
  tests: [cli/ci_test, cli/harness_test, cli/library_tests_test]
tests/laws:
  tests: [cli/laws_test]
tests/simulation:
  tests: [ctest/*_simulation, ctest/promise_examples, ctest/race_examples, ctest/simulated_api_server]
  e2e: [api_contract, simulation_replay]
