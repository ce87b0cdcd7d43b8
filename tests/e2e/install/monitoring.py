#!/usr/bin/env python3
"""With a real Prometheus and both layouts of the chart: no alert fires in a healthy cluster, each outage raises the alert that names its part, and
every query of the dashboard has data: monitoring [apart] [together]"""

import contextlib
import datetime
import functools
import json
import math
import pathlib
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from controllers.cases.common import account, generates
from framework import prometheus
from framework.objects import CEL, NOT_BAD, classic, deny, mutating, rules, thing, validating
from operators import ChartReplica, Kubectl, find_helm, run
from stage import check, config_map

import yaml

CHART = stage.ROOT / "deploy/chart"
# No controller manager fills the ClusterRole `view` here.
RULES = [
    {
        "apiGroups": [""],
        "resources": ["configmaps", "serviceaccounts"],
        "verbs": ["get", "list", "watch", "create", "update", "patch", "delete"],
    }
]
VALUES = {
    "kyvernoCompat": True,
    "lookUp": ["configmaps"],
    "exceptionNamespaces": ["shop"],
    "serviceMonitor": {"enabled": True},
    "prometheusRule": {"enabled": True},
}
SETTINGS = config_map("kyverno", "kyverno", resourceFilters="[ConfigMap,shop,free]")
eventually = functools.partial(stage.eventually, seconds=3 * stage.PATIENCE, pause=0.5)  # alerts take several scrapes


def must(*words, text=""):
    status, output, errors = kubectl(*words, text=text)
    assert status == 0, errors
    return output


def apply(*objects):
    must("apply", "--validate=false", "-f", "-", text=yaml.safe_dump_all(objects))


def is_admitted(name, **labels):
    return cluster.create(config_map(name, "shop", labels)).allowed


def exists(name):
    return kubectl("-n", "shop", "get", "configmap", name)[0] == 0


def dashboard_queries():
    panels = json.loads((CHART / "dashboard.json").read_text())["panels"]
    return {target["expr"].replace("$__rate_interval", "1m") for panel in panels for target in panel.get("targets", [])}


def failed_calls_query():
    """The dashboard's one query that reads the API server's metrics."""
    [query] = [query for query in dashboard_queries() if "apiserver_" in query]
    return query


def kyverno_lease(renewed, namespace="kyverno"):
    return thing(
        "Lease",
        "kyverno-background-controller",
        namespace,
        "coordination.k8s.io/v1",
        spec={"renewTime": renewed.strftime("%Y-%m-%dT%H:%M:%S.%fZ")},
    )


class Release:
    """One Pod of each Deployment, and a Prometheus that scrapes them."""

    def __init__(self, is_apart):
        controllers = {name: {"enabled": True, "rules": RULES} for name in ("reports", "generate", "cleanup")} | {
            "deployment": {"enabled": is_apart}
        }
        status, output, errors = run(
            [helm, "template", "portcullis", CHART, "-n", "portcullis", "--no-hooks", "-f", "-"],
            json.dumps(VALUES | {"controllers": controllers}),
            env=kubectl.environment,
        )
        assert status == 0, errors
        objects = [o for o in yaml.safe_load_all(output) if o]
        apply(*(o for o in objects if not o["apiVersion"].startswith("monitoring.")))
        self.labels = {
            o["metadata"]["name"]: o["spec"]["template"]["metadata"]["labels"]
            for o in objects
            if o["kind"] == "Deployment"
        }
        self.pods = {name: ChartReplica(cluster, kubectl, name) for name in self.labels}
        self.prometheus = prometheus.Prometheus(cluster, objects)
        self.discover()

    def discover(self):
        self.prometheus.discover(
            [(self.labels[name], pod.port) for name, pod in self.pods.items() if pod.process.poll() is None]
        )

    def stop(self, name):
        self.pods[name].process.send_signal(stage.signal.SIGINT)
        check(f"{name} stops cleanly", self.pods[name].process.wait() == 0, self.pods[name].log()[-2000:])

    @contextlib.contextmanager
    def scaled_to_zero(self, name):
        self.stop(name)
        self.discover()
        yield
        self.pods[name].start()
        self.discover()

    @contextlib.contextmanager
    def outage(self, alert, *consequences):
        """The block breaks something, calls the function that it gets, and repairs it. That function takes the requests that show the fault."""
        alerts = self.prometheus.alerts

        def is_noticed(traffic=lambda: None):
            check(f"{alert} fires", eventually(lambda: (traffic(), alert in alerts())[1]), alerts())
            check(f"beside {alert}, no alert names another part", alerts() <= {alert, *consequences}, alerts())

        yield is_noticed
        # A pending alert counts too, or it would fire during the next outage. One failed scrape hides an alert for a second.
        check(
            f"{alert} ends",
            eventually(lambda: not self.prometheus.query("last_over_time(ALERTS[3s])")),
            self.prometheus.query("ALERTS"),
        )


@contextlib.contextmanager
def unbound(name):
    """Takes the subjects out of a RoleBinding of the release."""
    binding = thing("RoleBinding", name, "portcullis", "rbac.authorization.k8s.io/v1")
    subjects = cluster.api.req("GET", cluster.api.obj_path(binding))[2]["subjects"]
    cluster.patch(binding, {"subjects": None})
    yield
    cluster.patch(binding, {"subjects": subjects})


@contextlib.contextmanager
def misrouted(release):
    """The API server cannot call the webhook, while Prometheus still reaches it."""
    service = thing("Service", "portcullis", "portcullis")
    assert cluster.patch(service, {"spec": {"externalName": "127.0.0.2"}}).allowed
    with release.scaled_to_zero("portcullis"):  # that ends the open connections
        pass
    healthy = "portcullis_registration_leader == 1 and on () portcullis_controller_leader == 1 and on () portcullis_webhook_ready == 1"
    healthy += ' unless on () ALERTS{alertname!="PortcullisWebhookUnreachable"}'
    assert eventually(lambda: release.prometheus.query(healthy))
    with release.prometheus.scraping_the_api_server():
        yield
    cluster.patch(service, {"spec": {"externalName": "localhost"}})


def outages_of_running_replicas(release):
    with release.outage("PolicyErrors") as is_noticed:
        unjudged = classic(
            "unjudged",
            deny("{{gone.data.name}}", "Equals", "x"),
            spec={"failurePolicy": "Ignore"},
            match={"names": ["unjudged"]},
            context=[{"name": "gone", "configMap": {"name": "gone", "namespace": "shop"}}],
        )
        apply(unjudged)
        is_noticed(lambda: is_admitted("unjudged"))
        cluster.remove(unjudged)
    with release.outage("IdlePolicies") as is_noticed:
        idle = classic(
            "idle",
            mutate={
                "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "x", "namespace": "shop"}],
                "patchStrategicMerge": {"data": {"a": "b"}},
            },
            match={"names": ["idle"]},
            spec={"background": True},
        )
        apply(idle)
        is_noticed()
        cluster.remove(idle)
    with release.outage("CleanupFailing") as is_noticed:
        failing = thing(
            "DeletingPolicy",
            "failing",
            version=CEL,
            spec={
                "schedule": "* * * * * * *",
                "matchConstraints": rules(),
                "conditions": [{"name": "old", "expression": "object.data.absent == 'x'"}],
            },
        )
        apply(failing)
        is_noticed()
        cluster.remove(failing)
    with release.outage("CallsFailing", "WebhookUnreachable") as is_noticed, misrouted(release):
        check(
            "WebhookUnreachable fires without any user's request",
            eventually(lambda: "WebhookUnreachable" in release.prometheus.alerts()),
        )
        is_noticed(lambda: is_admitted("unheard"))
        shown = release.prometheus.query(failed_calls_query())
        check("the dashboard shows the failed calls", any(value > 0 for _, value in shown), shown)


def outages_in_each_layout(release):
    with release.outage("ScansFailing", "ControllersFailing") as is_noticed:
        apply(validating("unreadable", "true", match=rules("secrets"), validationActions=["Audit"]))
        is_noticed()
        must("delete", "validatingpolicy", "unreadable")
    name = "portcullis-controllers"
    with (
        release.outage("ControllersDown", "ControllersFailing") as is_noticed,
        release.scaled_to_zero(name) if name in release.pods else unbound(name),
    ):
        is_noticed()
    with (
        release.outage("RegistrationStopped", "RegistrationFailing", "ControllersFailing") as is_noticed,
        unbound("portcullis"),
    ):
        is_noticed()
    with release.outage("Down") as is_noticed, release.scaled_to_zero("portcullis"):
        is_noticed()


def outages_after_a_migration(release):
    with release.outage("KyvernoConfigMissing") as is_noticed:
        cluster.remove(SETTINGS)
        is_noticed()
        check(
            "the replicas keep its filters",
            is_admitted("free", bad="")
            and cluster.create(config_map("other", "shop", {"bad": ""})).is_denied_by("no-bad"),
        )
        check("... and warn", all("Kyverno's ConfigMap is gone" in pod.log() for pod in release.pods.values()))
        with release.scaled_to_zero("portcullis"):
            pass
        check(
            "so does one that starts later",
            eventually(
                lambda: (
                    is_admitted("free", bad="")
                    and "no-bad" in cluster.create(config_map("other", "shop", {"bad": ""})).message
                )
            ),
        )
        check("... and it tells", release.pods["portcullis"].metric("portcullis_kyverno_config_missing") == 1)
        dashboard(release.prometheus)  # it shows the alert too
        apply(SETTINGS)
    with release.outage("KyvernoRunning", "ControllersPaused") as is_noticed:
        now = datetime.datetime.now(datetime.UTC)
        apply(kyverno_lease(now, "shop"))
        is_noticed()
        check(
            "a tenant's Lease pauses nothing",
            not any(pod.metric("portcullis_controller_paused") for pod in release.pods.values()),
        )
        apply(kyverno_lease(now))
        check(
            "Kyverno's does",
            eventually(lambda: all(pod.metric("portcullis_controller_paused") for pod in release.pods.values())),
        )
        apply(account("later", "shop"))
        check("so that only one engine generates", not eventually(lambda: exists("settings-later"), seconds=2))
        apply(*(kyverno_lease(now - datetime.timedelta(hours=1), namespace) for namespace in ("shop", "kyverno")))
        check("the work is done once Kyverno has stopped", eventually(lambda: exists("settings-later")))
    with release.outage("UnreachablePolicies") as is_noticed:
        apply(SETTINGS | {"data": {"resourceFilters": "[ConfigMap,*,*]"}})
        is_noticed()
        apply(SETTINGS)


def dashboard(server):
    """Gives each panel something to show."""
    excused = {
        "policyRefs": [{"name": "no-bad", "kind": "ValidatingPolicy"}],
        "matchConditions": [{"name": "c", "expression": "object.metadata.name == 'excused'"}],
    }
    apply(
        config_map("stored", "shop", {"audited": ""}),
        generates("settings", "shop", {"a": "b"}),
        account("trigger", "shop"),
        validating("audit", "!has(object.metadata.labels.audited)", namespace="shop", validationActions=["Audit"]),
        mutating("unapplied", "Object{data: {'a': 'b'}}", "shop", {"objectSelector": {"matchLabels": {"audited": ""}}}),
        thing("PolicyException", "excused", "shop", CEL, spec=excused),
    )
    waiting = dashboard_queries() - {failed_calls_query()}
    waiting |= {
        'portcullis_policy_results_total{policy="audit", policy_namespace="shop", namespace="portcullis"}',
        'kyverno_validating_policy_results_total{execution_cause="background_scan", policy_name="audit", result="fail"}',
        'kyverno_mutating_policy_results_total{execution_cause="background_scan", policy_name="unapplied", result="pass"}',
        'kyverno_validating_policy_execution_duration_seconds_count{policy_name="audit", policy_namespace="shop"}',
        'kyverno_policy_execution_duration_seconds_count{rule_execution_cause="background_scan", rule_type="generate", rule_result="pass"}',
    }
    waiting.add('ALERTS{alertname="PortcullisPolicyErrors", policy="audit"}')  # so that this alert cannot begin later
    total = len(waiting)

    seconds_with_denial = set()

    def all_have_data():
        # Dry runs do not count as denials, and more than one denial a second would raise an alert.
        if (second := int(time.monotonic())) not in seconds_with_denial:
            seconds_with_denial.add(second)
            cluster.create(config_map("denied", "shop", {"bad": ""}), dry=False)
        for name, labels in (
            ("free", {}),
            ("excused", {"bad": ""}),
            ("denied", {"bad": ""}),
            ("unlabelled", {}),
            ("audited", {"audited": ""}),
        ):
            is_admitted(name, **labels)
        waiting.difference_update(
            [query for query in waiting if any(not math.isnan(value) for _, value in server.query(query))]
        )
        return not waiting

    check(f"all {total} queries have data", eventually(all_have_data), waiting)
    must(
        "-n", "shop", "delete", "namespacedvalidatingpolicy", "audit"
    )  # it ends in an error for objects without labels


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
if not prometheus.find("prometheus"):
    stage.leave_out("there is no Prometheus, and apt cannot download it")
with stage.api_server() as cluster:
    kubectl = Kubectl(cluster)
    must("create", "--validate=false", "-k", stage.ROOT / "deploy/crds")
    must("create", "--validate=false", "-f", CHART / "report-crds/crds.yaml")
    kubectl.wait_for_crds()
    cluster.api.discover()
    apply(
        *(thing("Namespace", name) for name in ("portcullis", "kyverno", "shop")),
        SETTINGS,
        validating(
            "no-bad", NOT_BAD, match={"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "shop"}}}
        ),
    )
    for number, layout in enumerate((sys.argv[1:] or ["apart", "together"])[:: stage.SAMPLE]):
        installed = Release(layout == "apart")
        with installed.prometheus.running() as scraper:
            assert eventually(
                lambda r=installed, s=scraper: (
                    len(s.query("up == 1")) == len(r.pods) and s.query("portcullis_controller_leader == 1")
                )
            )
            assert eventually(lambda s=scraper: not s.query("ALERTS")), scraper.query("ALERTS")
            check(
                f"{layout}: no alert fires in a healthy cluster",
                not eventually(scraper.alerts, seconds=6),
                scraper.alerts(),
            )
            if number == 0:
                outages_after_a_migration(installed)
            if number == 0 and stage.SAMPLE == 1:
                outages_of_running_replicas(installed)
            outages_in_each_layout(installed)
        for deployment in installed.pods:
            installed.stop(deployment)
stage.finish()
