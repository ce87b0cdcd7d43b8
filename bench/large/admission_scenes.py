"""Benchmark scenes that measure what every replica needs for admission. `teams` is the number of namespaces."""

import concurrent.futures
import time

from . import objects, policies
from .fill import fill_policies, fill_rbac
from .harness import require, wait
from .objects import Json, numbered
from .site import Site

NEW = 900_000  # a serial number that no copy has


def edit_message(site: Site, policy: Json) -> None:
    spec = site.get(policy)["spec"]
    spec["rules"][-1]["validate"]["message"] += " Please."
    site.update(policy, spec=spec)


def await_denial(site: Site, document: Json, words: str, user: Json | None = None) -> None:
    wait(lambda: words in site.refusal(document, user), f"a denial with {words!r}")


def admit(site: Site, step: str, documents: list[Json], at_once: int = 1) -> None:
    with site.measure(step) as cost, concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        refusals = [one for one in pool.map(site.refusal, documents) if one]
        cost.refused = len(refusals)
        cost.note = f"{len(refusals)} refused: {refusals[0][-130:]}" if refusals else "none refused"


def admit_pods(site: Site) -> None:
    admit(site, "admit 100 Pods", [numbered(objects.pod("new"), 1)] * 100)


def rbac(site: Site, teams: int) -> None:
    """A Role and three RoleBindings in each namespace, without and with a policy that matches roles."""
    fill_rbac(site, teams)
    site.create(policies.label_policy("Pod"))
    site.restart()
    await_denial(site, objects.thing("v1", "Pod", "unnamed", spec=objects.pod_spec()), "Name the application.")
    admit_pods(site)
    with site.measure("add a policy that matches roles"):
        # The Role and its service account have the name of their binding.
        name = "{namespace}:{name}".format(**numbered(objects.role_binding(), 1, 1)["metadata"])
        site.create(policies.role_policy(name))
        user = {"username": f"system:serviceaccount:{name}", "groups": ["system:masters"]}
        await_denial(site, objects.pod("new"), "Not with this role.", user)
    admit_pods(site)
    with site.measure("50 new RoleBindings, 0.2 s apart"):
        for serial in range(NEW, NEW + 50):
            site.create(numbered(objects.role_binding(), 1, serial))
            time.sleep(0.2)
    site.cut_watches()


def tenants(site: Site, teams: int) -> None:
    """Another Policy in each namespace. Each judges a Pod and a Deployment, and then three are edited."""
    fill_policies(site, policies.tenant_policy(), teams)
    site.restart()
    forbidden = numbered(objects.pod("new"), teams - 1)
    forbidden["spec"]["hostPID"] = True
    await_denial(site, forbidden, "Run as the user of")
    with site.measure("each judges a Pod and a Deployment"):
        for team in range(teams):
            for prototype in (objects.pod("new"), objects.workload("Deployment")):
                sent = numbered(prototype, team)
                spec = site.call("POST", site.api.obj_path(sent, False) + "?dryRun=All", sent, is_real=True)["spec"]
                pod_spec = spec["template"]["spec"] if "template" in spec else spec
                user = pod_spec["securityContext"].get("runAsUser")
                require(user == 100_000 + team, f"a {sent['kind']} of team {team} got the user {user}")
    for team in range(3):
        with site.measure("edit one Policy"):
            edit_message(site, numbered(policies.tenant_policy(), team))


def cel_tenants(site: Site, teams: int) -> None:
    """Another NamespacedValidatingPolicy in each namespace. Each judges a Pod and a Deployment."""
    fill_policies(site, policies.tenant_validation(), teams)
    site.restart()
    await_denial(site, numbered(objects.pod("new"), teams - 1), "Use the images of")
    with site.measure("each judges a Pod and a Deployment"):
        for team in range(teams):
            for prototype in (objects.pod("new"), objects.workload("Deployment")):
                sent = numbered(prototype, team)
                refusal = site.refusal(sent)
                require(
                    f"Use the images of {sent['metadata']['namespace']}." in refusal,
                    f"a {sent['kind']} of team {team} got the answer {refusal!r}",
                )


def edits(site: Site, teams: int) -> None:
    """A follower admits one tenant's Pods while other tenants edit their Policies."""

    def admit_for_a_while() -> str:
        end, waits, refused = time.monotonic() + 25, [], 0
        while (began := time.monotonic()) < end:
            refused += bool(site.refusal(numbered(objects.pod("new"), teams - 1)))
            waits.append(time.monotonic() - began)
            time.sleep(0.2)
        return f"{refused} of {len(waits)} valid Pods refused; the longest wait is {max(waits):.2f} s"

    fill_policies(site, policies.tenant_policy(), teams)
    for is_called in (False, True):
        site.start(is_called)
        site.settle()
    for count in (0, 20):
        with site.measure(f"{count} edits, 0.5 s apart") as cost, concurrent.futures.ThreadPoolExecutor(1) as pool:
            outcome = pool.submit(admit_for_a_while)
            for number in range(count):
                edit_message(site, numbered(policies.tenant_policy(), number % teams))
                time.sleep(0.5)
            cost.note = outcome.result()


def exceptions(site: Site, teams: int) -> None:
    """The library's Pod Security policies, and a PolicyException in each namespace."""
    prototype = policies.exception("disallow-host-path", "host-path")
    site.fill(prototype, teams, teams)
    site.create(*policies.pod_security())
    site.restart()
    admit_pods(site)
    with site.measure("add one exception"):
        site.create(numbered(prototype, 1, NEW))


def lookups(site: Site, teams: int) -> None:
    """The library's policy for unique hosts, with an Ingress in each namespace."""
    site.fill(objects.ingress(), teams, teams)
    [policy] = policies.library("other/restrict-ingress-host")
    policy["spec"]["validationFailureAction"] = "Enforce"
    site.create(policy)
    site.restart()
    for count in (1, 4, 10):
        ingresses = [numbered(objects.ingress(), 1, NEW + n) for n in range(count)]
        admit(site, f"{count} valid Ingresses at once", ingresses, at_once=count)
    await_denial(site, numbered(objects.ingress("duplicate"), 1, 2), "must be unique")
