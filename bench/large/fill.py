"""Fills the namespaces of a site with the objects that several scenes need."""

import json

from . import objects
from .harness import wait
from .objects import Json, uid_of_copies
from .site import Site

# Each workload, and how many copies of it each namespace gets.
WORKLOADS = ((objects.pod(), 15), (objects.workload("Deployment"), 2), (objects.workload("ReplicaSet"), 4))


def fill_rbac(site: Site, teams: int) -> None:
    site.fill(objects.role(), teams, teams)
    site.fill(objects.role_binding(), 3 * teams, teams)


def fill_workloads(site: Site, teams: int) -> None:
    for prototype, count in WORKLOADS:
        site.fill(prototype, count * teams, teams)


def fill_reported_workloads(site: Site, teams: int) -> None:
    """Create the workloads together with their policy reports, as if the first scan were over."""
    stored = [site.as_stored(prototype) for prototype, _ in WORKLOADS]
    samples = site.create(*(prototype for prototype, _ in WORKLOADS))
    site.start()
    wait(lambda: all(site.call("GET", report_path(one)) for one in samples), "the first reports")
    site.stop()
    for workload, sample, (_, count) in zip(stored, samples, WORKLOADS):
        report = json.dumps(site.call("GET", report_path(sample))).replace(
            sample["metadata"]["uid"], uid_of_copies(sample)
        )
        delete_with_report(site, sample)
        site.fill(json.loads(report), count * teams, teams)
        site.fill(workload, count * teams, teams)


def report_path(stored: Json) -> str:
    return "/apis/wgpolicyk8s.io/v1alpha2/namespaces/{namespace}/policyreports/{uid}".format(**stored["metadata"])


def delete_with_report(site: Site, stored: Json) -> None:
    site.call("DELETE", site.api.obj_path(stored) + "?gracePeriodSeconds=0&propagationPolicy=Background")
    site.call("DELETE", report_path(stored))


def fill_policies(site: Site, prototype: Json, teams: int) -> None:
    """Create a copy of the policy in each namespace, with the status that the engine gives it."""
    site.start()
    site.settle()
    stored = site.as_stored(prototype, awaits_status=True)
    site.stop()
    site.fill(stored, teams, teams)
