"""Benchmark scenes that measure what the leader needs for its controllers. `teams` is the number of namespaces."""

import concurrent.futures
import contextlib
import time

from . import objects, policies
from .admission_scenes import edit_message
from .cluster import etcd_peak_mib
from .engines import PORT
from .fill import delete_with_report, fill_policies, fill_rbac, fill_reported_workloads, fill_workloads, report_path
from .harness import require, server, service, stage, wait
from .objects import Json, encode, numbered
from .site import LONGEST_STEP, Site

ROTATION = "rotate the source, add a Namespace"
TAKEOVER = "the follower takes over"


def rotate_source(site: Site, teams: int) -> None:
    with site.measure(ROTATION) as cost:
        source, before = (objects.secret("pull-secret", 300, "default"), site.requests()["put secrets"])
        site.update(source, data=source["data"])
        wait(lambda: site.requests()["put secrets"] > before, "the first clone", pause=0.02)
        site.create(objects.namespace("team-new"))
        wait(lambda: site.get(objects.secret("pull-secret", 0, "team-new")), "the new clone", 900, 0.1)
        cost.note = f"the new Namespace waited for {site.requests()['put secrets'] - before} clones"
    require(cost.requests["put secrets"] >= teams, "not every clone was updated")


def reports(site: Site, teams: int) -> None:
    """Reports of the Pod Security policies for 15 Pods, 2 Deployments and 4 ReplicaSets in each namespace."""
    fill_workloads(site, teams)
    created = site.create(*policies.pod_security())
    site.restart("first scan")
    print(
        "  a report has",
        len(encode(site.call("GET", "/apis/wgpolicyk8s.io/v1alpha2/policyreports?limit=1")["items"][0])),
        "bytes",
    )
    with site.measure("idle for 20 s"):
        time.sleep(17)
    with site.measure("edit one policy's message"):
        edit_message(site, created[0])
    with site.measure("add an exception for one namespace"):
        site.create(numbered(policies.exception("disallow-host-path", "host-path"), 1))
    site.cut_watches()
    site.restart("restart")


def mutations(site: Site, teams: int) -> None:
    """Reports for a NamespacedMutatingPolicy and 5 Pods in each namespace."""
    site.fill(objects.pod(), 5 * teams, teams)
    fill_policies(site, policies.tenant_mutation(), teams)
    site.restart("first scan")
    site.restart("restart")


def clones(site: Site, teams: int) -> None:
    """A cloned Secret, a NetworkPolicy and a ResourceQuota in each namespace."""
    site.create(objects.secret("pull-secret", 300, "default"), *policies.namespace_defaults())
    site.restart("generate all")
    rotate_source(site, teams)
    site.restart("restart")


def clone_list(site: Site, teams: int) -> None:
    """The Secrets that have a label are cloned into each namespace."""
    sources = {"namespace": "default", "kinds": ["v1/Secret"], "selector": {"matchLabels": {"shared": "true"}}}
    site.create(
        objects.secret("pull-secret", 300, "default", {"shared": "true"}),
        policies.generating("shared", cloneList=sources),
    )
    site.restart("generate all")
    with site.measure("another Secret beside the source"):
        site.create(objects.secret("unrelated", 300, "default"))


def secrets(site: Site, teams: int) -> None:
    """Reports for 2 ConfigMaps, 2 small Secrets and a Helm release of 30 kB in each namespace; one in 50 also has a release of 700 kB."""
    site.fill(objects.config_map(), 2 * teams, teams)
    for name, size, count in (
        ("login", 2000, 2 * teams),
        ("sh.helm.release.v1", 30_000, teams),
        ("sh.helm.release.v1.large", 700_000, teams // 50),
    ):
        site.fill(objects.secret(f"{name}.{objects.APP}", size), count, teams)
    site.create(policies.label_policy("Secret", "ConfigMap"))
    site.restart("first scan")


def churn(site: Site, teams: int) -> None:
    """Four waves of a Job and its Pod in each namespace, with reports. This script collects the garbage."""
    site.create(policies.label_policy("Pod"))
    site.restart()
    for wave in range(4):
        with site.measure(f"wave {wave + 1} comes and goes"):
            made = site.create(
                *(numbered(one, team, wave) for team in range(teams) for one in (objects.job(), objects.pod()))
            )
            site.settle()
            for one in made:
                delete_with_report(site, one)


def together(site: Site, teams: int) -> None:
    """The objects of `reports` and `rbac`, three Secrets and a clone in each namespace, and a new leader."""
    site.create(policies.label_policy("Pod"))
    fill_reported_workloads(site, teams)
    fill_rbac(site, teams)
    site.fill(objects.secret("sh.helm.release.v1." + objects.APP, 2000), 3 * teams, teams)
    site.restart("start with existing reports")
    with site.measure("clone a Secret to all"):
        site.create(objects.secret("pull-secret", 300, "default"), policies.namespace_defaults()[0])
    with site.measure("idle for 20 s"):
        time.sleep(17)
    rotate_source(site, teams)
    site.cut_watches()
    with site.measure("start a follower"):
        site.start(is_called=False)
    with site.measure(TAKEOVER):
        site.replicas.pop(0).stop()


def cleanup(site: Site, teams: int) -> None:
    """A cleanup policy reads 15 Pods in each namespace, and deletes the one that has failed."""
    failed = objects.pod(objects.APP + "-failed")
    failed["status"]["phase"] = "Failed"
    site.fill(objects.pod(), 14 * teams, teams)
    site.fill(failed, teams, teams)
    site.restart()
    with site.measure("one run of the policy") as cost:
        [policy] = site.create(policies.cleanup_policy())
        wait(lambda: site.requests()["delete pods"] >= teams, "the deletions", LONGEST_STEP)
        site.call("DELETE", site.api.obj_path(policy))
    require(cost.requests["delete pods"] == teams, "other Pods were deleted too")


def pause(site: Site, teams: int) -> None:
    """A policy for each namespace. In a pause, 40 CRDs arrive, and 90 Pods come and go in each namespace. Needs mock storage."""

    def set_pause(is_paused: bool) -> None:
        lease = "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases/portcullis"
        switch = {"portcullis/controllers": "off" if is_paused else "on"}
        site.call("PATCH", lease, {"metadata": {"annotations": switch}})
        wait(lambda: site.replicas[0].metric("controller_paused") == [is_paused], "the switch")

    def add_crd(number: int) -> Json:
        """Add a CRD, which reloads the policies. Return a new object whose report waits for the pause to end."""
        log, loaded = site.replicas[0].log, "policies are in force"
        before = log.read_text().count(loaded)
        site.create(stage.definition(f"g{number}.example.com", "Thing", "things"))
        wait(lambda: log.read_text().count(loaded) > before, "the reload", pause=0.1)
        return site.create(objects.thing("v1", "ServiceAccount", f"a{number}", "default"))[0]

    site.create(objects.namespace("default"))
    fill_policies(site, policies.registry_policy(), teams)
    site.create(policies.label_accounts(), policies.config_for_labelled_pods())
    pod = site.as_stored(objects.pod())
    pod["metadata"]["labels"]["cleanup.kyverno.io/ttl"] = "1h"
    site.restart()
    with site.measure("the pause, and its end") as cost:
        set_pause(True)
        accounts = [add_crd(number) for number in range(40)]
        for serial in range(90 * teams):
            [made] = site.create(numbered(pod, serial % teams, serial))
            site.call("DELETE", site.api.obj_path(made))
            if serial % 100 == 99:
                wait(site.proxy.mocked["pods"].has_sent_all, "the watches", pause=0.01)
        cost.note = f"{site.replicas[0].metric('controller_queued')[0]:g} items were queued"
        set_pause(False)
    require(all(site.call("GET", report_path(one)) for one in accounts), "a result was lost in the pause")


def mutate_existing(site: Site, teams: int) -> None:
    """A new policy labels the two Deployments in each namespace."""
    site.fill(objects.workload("Deployment"), 2 * teams, teams)
    site.restart()
    with site.measure("label all Deployments"):
        site.create(policies.label_existing())
        wait(lambda: site.requests()["put deployments"] >= 2 * teams, "the updates", LONGEST_STEP)
    site.restart("restart")


def print_journal(site: Site) -> None:
    print(f"  etcd: {etcd_peak_mib()} MiB")
    for name in ("journal_usage_ratio", "dropped_total", "backlog"):
        print(f"  {name}: {max(site.replicas[0].metric('controller_' + name), default=0):g}", flush=True)


def create_recorded_namespaces(site: Site, teams: int) -> None:
    def create(numbers: range) -> int:
        api, prototype = server.Api(), objects.namespace("new-" + objects.TEAM)
        refused = 0
        for number in numbers:
            if api.req("POST", "/api/v1/namespaces", numbered(prototype, number))[0] != 201:
                refused += 1
                etcd_peak_mib()  # ends the scene if a full etcd is the reason
        return refused

    clients = 20
    with site.measure("create the Namespaces") as cost, concurrent.futures.ThreadPoolExecutor(clients) as pool:
        begin = time.monotonic()
        cost.refused = sum(pool.map(create, (range(first, teams, clients) for first in range(clients))))
        cost.note = f"{cost.refused} refused in {time.monotonic() - begin:.0f} s"
    made = len(site.call("GET", "/api/v1/configmaps?fieldSelector=metadata.name%3Drequester")["items"])
    require(made == teams - cost.refused, f"{teams - cost.refused} Namespaces got {made} objects")
    print_journal(site)


def journal(site: Site, teams: int) -> None:
    """As many Namespaces again are created, under a rule that reads the requester. Needs real storage."""
    site.create(policies.note_requester())
    site.restart()
    create_recorded_namespaces(site, teams)
    site.restart("restart")
    print_journal(site)


def shared_journal(site: Site, teams: int) -> None:
    """As journal, but with ten replicas, the chart's maximum. The memory and CPU time are those of a follower."""
    site.create(policies.note_requester())
    for _ in range(10):
        site.start(is_called=False)
    # Readiness probes would add to the CPU time that this scene measures.
    with contextlib.closing(service.Service(site.replicas, PORT, probes=False)):
        site.settle()
        create_recorded_namespaces(site, teams)
