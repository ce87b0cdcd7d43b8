"""The chart's alert rules use metrics that the server has, stay quiet on a healthy server, and fire on the fault that they name."""

import json
import re

import stage
from framework import prometheus
from operators import run
from stage import check

import yaml

RULES = stage.ROOT / "deploy/chart/alerts.yaml"
# The series that each fault changes, and their values for two hours in promtool's notation.
FAULTS = {
    "PortcullisDown": ("portcullis_webhook_ready", "1"),
    "PortcullisRegistrationStopped": ("portcullis_registration_leader", "0+0x120"),
    "PortcullisKyvernoConfigMissing": ("portcullis_kyverno_config_missing", "1+0x120"),
    "PortcullisKyvernoRunning": ("portcullis_kyverno_running", "1+0x120"),
    "PortcullisControllersDown": ("portcullis_controller_leader", "0+0x120"),
    "PortcullisScansFailing": ("portcullis_controller_scan_problems", "1+0x120"),
    "PortcullisWebhooksOff": ("portcullis_webhooks_off", "1+0x120"),
    "PortcullisRegistrationFailing": ("portcullis_registration_problems", "1+0x120"),
    "PortcullisWebhookUnreachable": ("portcullis_webhook_unreachable", "1+0x120"),
    "PortcullisWebhooksWeakened": ("portcullis_weakened_webhooks", "1+0x120"),
    "PortcullisBrokenPolicies": ("portcullis_broken_policies", "1+0x120"),
    "PortcullisUnreachablePolicies": ("portcullis_unreachable_policies", "1+0x120"),
    "PortcullisPolicyErrors": ('portcullis_policy_results_total.*"error"', "0+1x120"),
    "PortcullisDenialsRising": ("portcullis_policy_denials_total", "0+1x80 80+30x40"),
    "PortcullisIdlePolicies": ("portcullis_idle_policies", "1+0x120"),
    "PortcullisCallsFailing": ("apiserver_admission_webhook_fail_open_count", "0+1x120"),
    "PortcullisCleanupFailing": ("portcullis_controller_policy_errors_total", "0+0x70 1+0x50"),
    "PortcullisTTLFailing": ('portcullis_controller_errors_total.*"ttl"', "0+1x120"),
    "PortcullisPoliciesStale": ("portcullis_source_problems", "1+0x120"),
    "PortcullisKMSKeyFailing": ("portcullis_kms_key_problems", "1+0x120"),
    "PortcullisUnreadableResources": ("portcullis_unreadable_resources", "1+0x120"),
    "PortcullisUnansweredRequests": ('portcullis_unanswered_requests_total.*"tls"', "0+1x120"),
    "PortcullisContestedObjects": ('portcullis_contested_objects.*"webhooks"', "1+0x120"),
    "PortcullisMemoryNearLimit": ("portcullis_memory_limit_bytes", "1000000+0x120"),
    "PortcullisSlowAdmission": ("portcullis_admission_duration_seconds_bucket.*Inf", "0+1x120"),
    "PortcullisCertificateExpiring": ("portcullis_certificate_expiration", "86400+0x120"),
    "PortcullisControllersFailing": ("portcullis_controller_problems", "1+0x120"),
    "PortcullisBackgroundWorkDropped": ('portcullis_controller_dropped_total.*"generate"', "0+1x120"),
    "PortcullisControllersPaused": ("portcullis_controller_paused", "1+0x120"),
    "PortcullisJournalFilling": ("portcullis_controller_journal_usage_ratio", "0.6+0x120"),
    "PortcullisTriggersFailing": ('portcullis_controller_backlog.*"failed"', "1+0x120"),
    "PortcullisDeletionPending": ('portcullis_controller_backlog.*"deleting"', "1+0x120"),
    "PortcullisObjectsHeld": ('portcullis_controller_backlog.*"held"', "1+0x120"),
    "PortcullisObjectsUnclaimed": ('portcullis_controller_backlog.*"unclaimed"', "1+0x120"),
    "PortcullisRunawayWrites": ("portcullis_controller_policy_writes_total", "0+60x120"),
    "PortcullisReplicaSetsMutated": ("portcullis_mutated_replicasets_total", "0+60x120"),
}
# Every other metric must be read by an alert. These tell of no fault, or of one that an alert reads from another metric.
WITHOUT_ALERT = """accepted_connections_total access_reviews_total admission_requests_total audit_failures_total build_info connections controller_queued
    controller_polled_resources controller_violations controller_writes_total exception_uses_total exempt_requests_total log_lines_dropped_total policies
    log_lines_omitted_total controller_heartbeats_total dropped_reviews_total policy_duration_seconds policy_excepted_total policy_generation policy_load_seconds turned_away_connections_total""".split()


def fires_alone(healthy, alert, pattern, faulty):
    series = [
        {"series": name, "values": faulty if re.match(pattern, name) else f"{value}+0x120"} for name, value in healthy
    ]
    firing = {
        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
        "eval_time": "90m",
        "exp_samples": [{"labels": f'{{alertname="{alert}"}}', "value": 1}] if alert else [],
    }
    return {"interval": "1m", "input_series": series, "promql_expr_test": [firing]}


def check_tenants_apart(promtool, test):
    name = 'portcullis_policy_denials_total{{kind="Policy",policy_namespace="{}",policy="same"}}'
    steady_and_rising = {name.format("a"): "0+600x120", name.format("b"): "0+0x80 0+30x40"}
    one_each = {name.format(number): "0+0x85 1+0x35" for number in range(25)}
    for what, alert, series in (
        ("one tenant's steady denials hide no other's rise", "PortcullisDenialsRising", steady_and_rising),
        ("single denials of many tenants are no rise", None, one_each),
    ):
        case = fires_alone([], alert, "$", "")
        case["input_series"] = [{"series": key, "values": values} for key, values in series.items()]
        case["promql_expr_test"][0]["expr"] = (
            'group by (alertname) (ALERTS{alertstate="firing",alertname=~".*Denials.*"})'
        )
        test.write_text(json.dumps({"rule_files": [str(RULES)], "tests": [case]}))
        status, output, errors = run([promtool, "test", "rules", test])
        check(what, status == 0, output + errors)


def check_renamed_counters(promtool, test, rules):
    """Kubernetes 1.37 serves the counters of failed calls as *_count, 1.38 also as *_total, and later versions only so."""
    [alert] = [rule["expr"] for rule in rules if rule["alert"] == "PortcullisCallsFailing"]
    panels = json.loads(RULES.with_name("dashboard.json").read_text())["panels"]
    [shown] = [one["expr"] for panel in panels for one in panel.get("targets", []) if "apiserver_" in one["expr"]]
    servers = {"1.37": ["count"], "1.38": ["count", "total"], "1.39": ["total"]}
    for counter, labels in ("fail_open", ""), ("rejection", ',error_type="calling_webhook_error"'):
        for versions in *zip(servers), tuple(servers):
            series = [
                {
                    "series": f'apiserver_admission_webhook_{counter}_{suffix}{{name="a.portcullis.svc",instance="{version}"{labels}}}',
                    "values": "0+60x30",
                }
                for version in versions
                for suffix in servers[version]
            ]
            queries = [
                {"expr": f"sum({query})", "eval_time": "20m", "exp_samples": [{"labels": "{}", "value": len(versions)}]}
                for query in (alert, shown.replace("$__rate_interval", "5m"))
            ]
            tests = [{"interval": "1m", "input_series": series, "promql_expr_test": queries}]
            test.write_text(json.dumps({"tests": tests}))
            status, output, errors = run([promtool, "test", "rules", test])
            check(f"each {counter} of {', '.join(versions)} counts once", status == 0, output + errors)


def check_rules(replica):
    """`replica` is healthy and runs with --register and a controller."""
    promtool = prometheus.find("promtool")
    if not promtool:
        stage.skip("alert rules: there is no promtool, and apt cannot download it")
        return
    check("the replica runs the controllers", stage.wait_for(lambda: replica.metric("portcullis_controller_leader")))
    page = replica.get("/metrics")[1]
    unread = [
        name
        for name in re.findall(r"# TYPE portcullis_(\w+)", page)
        if name not in WITHOUT_ALERT and f"portcullis_{name}" not in RULES.read_text()
    ]
    check("each metric of a fault has an alert", not unread, unread)
    healthy = [line.rsplit(" ", 1) for line in page.splitlines() if line.startswith(("portcullis_", "process_"))]
    # These have series only while there is a policy for the controllers.
    for name, states in (
        ("portcullis_controller_backlog", ("failed", "deleting", "held", "unclaimed")),
        ("portcullis_controller_policy_writes_total", ("",)),
    ):
        check(f"the server has {name}", f"# TYPE {name} " in page)
        healthy += [(f'{name}{{kind="ClusterPolicy",policy="example",state="{state}"}}', "0") for state in states]
    healthy += [
        (f"portcullis_kyverno_{name}", "0") for name in ("config_missing", "running")
    ]  # see the scenario `monitoring`
    healthy += [
        (name, "0")
        for name in (
            'portcullis_policy_results_total{kind="ClusterPolicy",policy="example",result="error"}',
            'portcullis_policy_denials_total{kind="ClusterPolicy",policy="example"}',
            'portcullis_controller_policy_errors_total{kind="ClusterCleanupPolicy",policy="example"}',
            'apiserver_admission_webhook_fail_open_count{name="validate-ignore.portcullis.svc"}',
        )
    ]
    test = replica.folder / "alerts.json"
    rules = yaml.safe_load(RULES.read_text())["groups"][0]["rules"]
    cases = {"nothing fires": (None, "$", "")} | {
        f"{rule['alert']} fires": (rule["alert"], *FAULTS[rule["alert"]]) for rule in rules
    }
    for alert in (
        rule["alert"] for rule in rules if "for" not in rule and rule["expr"].endswith("> 0")
    ):  # one event is enough for these
        cases[f"{alert} fires for an event before the first scrape"] = (alert, FAULTS[alert][0], "_x85 1+0x35")
        cases[f"{alert} ends after that event, in spite of missed scrapes"] = (
            None,
            FAULTS[alert][0],
            "1+0x20 _x12 1+0x30 _x14 1+0x40",
        )
    denials = FAULTS["PortcullisDenialsRising"][0]
    cases["a policy's first denials are a rise"] = ("PortcullisDenialsRising", denials, "0+0x85 40+0x35")
    cases["an old total at the first scrape is none"] = (None, denials, "_x85 40+0x35")
    cases["a steady stream of denials is none"] = (None, denials, "0+60x120")
    cases["nor are a few denials"] = (None, denials, "0+0x80 0+1x40")
    for what, case in cases.items():
        test.write_text(json.dumps({"rule_files": [str(RULES)], "tests": [fires_alone(healthy, *case)]}))
        status, output, errors = run([promtool, "test", "rules", test])
        check(what, status == 0, output + errors)
    check_tenants_apart(promtool, test)
    check_renamed_counters(promtool, test, rules)
