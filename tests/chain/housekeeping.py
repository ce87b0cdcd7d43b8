"""The recorded requests of kubelets, the scheduler and controllers, what must happen to each, and policies that are about them.

The expectations are written here a second time, and not read from the product's table. See README.md.
"""

import collections
import copy
import json
import os
import pathlib
import sys

import sets

TESTS = pathlib.Path(__file__).resolve().parents[1]
RECORDED = [
    json.loads(line)["request"] for line in (TESTS / "data/housekeeping/requests.jsonl").read_text().splitlines()
]
POD, NODE = (next(one for one in sets.RESOURCES if one.kind == kind) for kind in ("Pod", "Node"))
ACCOUNTS = "system:serviceaccount:kube-system:"
EXCLUDED = (*sets.EXCLUDED, "kube-node-lease")
NEVER_DENIED, ADMITTED_IN_OUTAGE, JUDGED = "never denied", "admitted in an outage", "judged"
WAITS_IN_OUTAGE = "never denied by a policy, but it may wait in an outage"
Case = collections.namedtuple("Case", ["what", "request", "effect"])
WORKLOADS = ("deployments", "replicasets", "daemonsets", "jobs", "controllerrevisions")

# Why the other recorded requests stay judged. Portcullis needs none of them to start, because no policy sees its own namespace.
REASONS = {
    ("CREATE", "pods"): "it creates a Pod, which is what policies are for",
    ("CREATE", "pods/binding"): "policies decide on which node a Pod may run",
    ("CREATE", "pods/eviction"): "a user asks for it, and policies may protect a Pod from it",
    ("CREATE", "serviceaccounts/token"): "it grants a credential",
    ("UPDATE", "pods"): "nobody has deleted the Pod yet",
    ("UPDATE", "pods/status"): "it neither finishes a deletion nor records a node's health",
    (
        "DELETE",
        "pods",
    ): "it is a first deletion, or it comes from neither the Pod's kubelet nor the Pod garbage collector",
    ("UPDATE", "nodes"): "a user sends it",
    **{
        (operation, "events"): "only a policy that names Events sees it, and nothing waits for it"
        for operation in ("CREATE", "UPDATE")
    },
    **{
        (operation, resource + part): "it belongs to a workload"
        for operation in ("CREATE", "UPDATE", "DELETE")
        for resource in WORKLOADS
        for part in ("", "/status")
    },
}


def resource_of(request):
    return "/".join(filter(None, (request["resource"]["resource"], request.get("subResource"))))


def is_by_node(request):
    return bool({"system:nodes", "system:bootstrappers"} & set(request["userInfo"].get("groups", [])))


def changes_only(request, keep):
    """Whether the new and the old object are equal once `keep` has removed what may change."""
    new, old = copy.deepcopy((request["object"], request["oldObject"]))
    for o in (new, old):
        o["metadata"] |= {"managedFields": [], "resourceVersion": ""}
        keep(o)
    return new == old


def without_health_taints(node):
    node["spec"]["taints"] = [
        taint for taint in node["spec"].get("taints", []) if not taint["key"].startswith("node.kubernetes.io/")
    ]


def effect_of(request):
    """JUDGED unless the table must have an entry."""
    user, old, target = (
        request["userInfo"]["username"],
        request.get("oldObject") or {},
        (request["operation"], resource_of(request)),
    )
    is_terminating = "deletionTimestamp" in old.get("metadata", {})
    is_its_kubelet = (
        user == f"system:node:{old.get('spec', {}).get('nodeName')}" and "system:nodes" in request["userInfo"]["groups"]
    )
    if (
        target == ("DELETE", "pods")
        and is_terminating
        and (is_its_kubelet or user == ACCOUNTS + "pod-garbage-collector")
    ):
        return NEVER_DENIED
    if (
        target == ("UPDATE", "nodes")
        and user == ACCOUNTS + "node-controller"
        and changes_only(request, without_health_taints)
    ):
        return NEVER_DENIED
    is_status = target in (("UPDATE", "nodes/status"), ("UPDATE", "pods/status"))
    if is_status and user == ACCOUNTS + "node-controller" and changes_only(request, lambda o: o.pop("status", None)):
        return NEVER_DENIED
    if request["operation"] == "UPDATE" and user.startswith(ACCOUNTS):
        removes_finalizers = is_terminating and set(request["object"]["metadata"].get("finalizers", [])) <= set(
            old["metadata"].get("finalizers", [])
        )
        fields = ["finalizers"] * removes_finalizers + ["ownerReferences"] * (
            user == ACCOUNTS + "generic-garbage-collector"
        )
        if any(changes_only(request, lambda o, field=field: o["metadata"].pop(field, None)) for field in fields):
            return WAITS_IN_OUTAGE
    if target == ("DELETE", "pods") and user == "system:kube-scheduler":
        return ADMITTED_IN_OUTAGE
    if target == ("UPDATE", "pods/status") and changes_only(request, lambda pod: pod.pop("status", None)):
        if is_terminating and (is_its_kubelet or user == ACCOUNTS + "pod-garbage-collector"):
            return NEVER_DENIED  # both delete a Pod only after they have stored that it has ended
        if user == "system:kube-scheduler":
            return ADMITTED_IN_OUTAGE
    if request["resource"]["resource"] in ("nodes", "csinodes", "certificatesigningrequests"):
        is_account = user.startswith("system:serviceaccount:")
        sets_up_nodes = (
            user.startswith(ACCOUNTS) or "taints" in old.get("spec", {}) if is_account else user.startswith("system:")
        )
        return ADMITTED_IN_OUTAGE if sets_up_nodes else JUDGED
    return JUDGED


def sender(name, *groups):
    return {"username": name, "groups": [*groups, "system:authenticated"]}


def account(namespace, name):
    return sender(
        f"system:serviceaccount:{namespace}:{name}", "system:serviceaccounts", f"system:serviceaccounts:{namespace}"
    )


def near_misses(request):
    """Pairs of a description and a request that differs from an entry's in one thing."""

    def edited(edit, *keys):
        out = copy.deepcopy(request)
        for key in filter(out.get, keys):
            edit(out[key])
        return out

    name = request["userInfo"]["username"]
    senders = {
        "a tenant's account of that name": account("shop", name.rpartition(":")[2]),
        "another controller": account("kube-system", "namespace-controller"),
        "a user": sender("user"),
        "another node": sender("system:node:other", "system:nodes"),
        "a longer name": request["userInfo"] | {"username": name + "-2"},
    }
    if is_by_node(request):
        senders["its name without its group"] = sender(name)
    yield from ((f"sent by {who}", request | {"userInfo": user}) for who, user in senders.items())
    both = ("object", "oldObject")
    if "deletionTimestamp" in request["oldObject"]["metadata"]:
        yield "for a Pod that is not terminating", edited(lambda pod: pod["metadata"].pop("deletionTimestamp"), *both)
        yield "for a Pod without a node", edited(lambda pod: pod["spec"].pop("nodeName", None), *both)
    if request["operation"] != "UPDATE":
        return
    for field, value in (("labels", {"new": "1"}), ("annotations", {"new": "1"})):
        yield (
            f"with more {field}",
            edited(lambda o, field=field, value=value: o["metadata"].setdefault(field, {}).update(value), "object"),
        )
        yield (
            f"with fewer {field}",
            edited(lambda o, field=field, value=value: o["metadata"].setdefault(field, {}).update(value), "oldObject"),
        )
    yield (
        "with a finalizer",
        edited(lambda o: o["metadata"].setdefault("finalizers", []).append("example.com/new"), "object"),
    )
    if request.get("subResource"):
        yield "without the subresource", request | {"subResource": "", "requestSubResource": ""}
        return
    if request["kind"]["kind"] == "Pod":
        yield "with another image", edited(lambda pod: pod["spec"]["containers"][0].update(image="other"), "object")
        return
    for key in ("dedicated", "node.kubernetes.io.example.com/ready", "example.com/node.kubernetes.io/"):
        for what, side in (("adding", "object"), ("removing", "oldObject")):
            yield (
                f"{what} the taint {key}",
                edited(
                    lambda node, key=key: (
                        node["spec"].setdefault("taints", []).append({"key": key, "effect": "NoSchedule"})
                    ),
                    side,
                ),
            )
    yield (
        "changing another field",
        edited(lambda node: node["spec"].update(unschedulable=not node["spec"].get("unschedulable")), "object"),
    )


def recorded():
    """Pairs of a description and a request. The recording has a kubelet's report of a Pod's status only once, whatever the Pod's state."""
    for number, request in enumerate(RECORDED, 1):
        what = f"line {number} ({request['userInfo']['username']}: {request['operation']} {resource_of(request)})"
        yield what, request
        if is_by_node(request) and resource_of(request) == "pods/status":
            ending = copy.deepcopy(request)
            for key in ("object", "oldObject"):
                ending[key]["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"
            yield what + " for a terminating Pod", ending


def cases():
    """Pairs of a description and a request: those that were recorded, and the near misses of the entries that say who may change what."""
    for what, request in recorded():
        effect = effect_of(request)
        if (
            effect == JUDGED
            and request.get("namespace") not in EXCLUDED
            and (request["operation"], resource_of(request)) not in REASONS
        ):
            sys.exit(f"{what} has neither an entry nor a reason to stay judged")
        yield what, request
        if effect in (NEVER_DENIED, WAITS_IN_OUTAGE) or (
            effect == ADMITTED_IN_OUTAGE and request["kind"]["kind"] == "Pod"
        ):
            yield from ((f"{what}, {how}", miss) for how, miss in near_misses(request))


CASES = [Case(what, request, effect_of(request)) for what, request in cases()]


def expecting(case, namespace, spares_nodes, recovers_nodes):
    """The request in `namespace`, with what must happen while a replica is `up` and while all are `down`.

    `spares_nodes`: a wildcard policy fails closed, and so is not asked about kubelets. `recovers_nodes`: a policy for Nodes fails closed,
    and so blocks no request of a kubelet in an outage.
    """
    effect, out = case.effect, json.loads(json.dumps(case.request)) | {"what": case.what}
    if out.get("namespace") in EXCLUDED:
        return out | {"up": "admitted", "down": "admitted"}
    if out.get("namespace"):
        out["namespace"] = namespace
        for o in filter(None, (out.get("object"), out.get("oldObject"))):
            o["metadata"]["namespace"] = namespace
    is_event = out["resource"]["resource"] == "events"  # wildcards leave them alone
    up = (
        "admitted"
        if effect in (NEVER_DENIED, WAITS_IN_OUTAGE)
        else "any"
        if is_event or (spares_nodes and is_by_node(out))
        else "as apply"
    )
    may_pass = effect == WAITS_IN_OUTAGE or (recovers_nodes and is_by_node(out))
    down = "admitted" if effect in (NEVER_DENIED, ADMITTED_IN_OUTAGE) else "any" if may_pass else "as for a user"
    return out | {"up": up, "down": down}


class Draw(sets.Draw):
    """A set about the deletions and the status of Pods and about Nodes, with some of CASES marked so that its policies deny them."""

    def __init__(self, seed):
        super().__init__(f"housekeeping {seed}")
        failing = [resource for targets in self.failing.values() for resource, *_ in targets]
        relevant = [
            case for case in CASES if case.request["kind"]["kind"] in [resource.kind for resource in self.resources]
        ]
        chosen = self.random.sample(CASES, 4)
        for effect, count in ((NEVER_DENIED, 4), (ADMITTED_IN_OUTAGE, 8), (JUDGED, 8)):
            chosen += self.random.choices([case for case in relevant if case.effect == effect], k=count)
        chosen += self.random.choices([case for case in CASES if case.effect == WAITS_IN_OUTAGE], k=2)
        self.housekeeping = [
            self.marked(
                expecting(case, self.pick(*self.namespaces), None in failing, None in failing or NODE in failing)
            )
            for case in chosen
        ]

    def marked(self, request):
        # Without `rare`, some match conditions end in an error.
        labels = {"tier": self.pick("web", "db")} | ({"rare": "yes"} if self.chance(0.7) else {})
        annotations = {"trail": "-", "deny": self.pick("none", *self.denying * 3)}
        for o in filter(None, (request.get("object"), request.get("oldObject"))):
            o["metadata"].setdefault("labels", {}).update(labels)
            o["metadata"].setdefault("annotations", {}).update(annotations)
        return request

    def narrowed(self, _):
        return self.pick([POD], [POD], [NODE], [POD, NODE])

    def policy(self, letter, mutates):
        self.mutates = mutates
        return super().policy(letter, mutates)

    def targets(self, namespace):
        everything = ["CREATE", "UPDATE", "DELETE"]
        shapes = [
            ("", everything),
            ("", everything),
            ("", ["UPDATE"]),
            ("status", ["UPDATE"]),
            ("status", ["UPDATE"]),
            ("*", everything),
        ]
        shapes += [] if self.mutates else [("", ["DELETE"])]
        out = [(self.pick(*self.resources), "*", *self.pick(*shapes)) for _ in range(self.pick(1, 1, 2))]
        if self.chance(0.12):
            out = [(None, "*", self.pick("", "*"), everything)]
        return out, any(not resource or resource.namespaced or not namespace for resource, *_ in out)

    def classic(self, name, namespace, spec, letter, mutates, targets, only_in):
        policy = super().classic(name, namespace, spec, letter, mutates, targets, only_in)
        rule = policy["spec"]["rules"][0]
        denies = not mutates and self.chance(0.6)
        if denies:
            del rule["validate"]["pattern"]
            rule["validate"]["deny"] = {
                "conditions": {
                    "all": [
                        {"key": "{{ request.object.metadata.annotations.deny }}", "operator": "Equals", "value": letter}
                    ]
                }
            }
        if self.chance(0.5):
            for one in rule["match"]["any"]:
                del one["resources"]["operations"]
            sees_deletions = denies or "matchConditions" in policy["spec"].get("webhookConfiguration", {})
            targets[:] = [(*target[:3], ["CREATE", "UPDATE", *["DELETE"] * sees_deletions]) for target in targets]
        return policy


def library():
    """For each policy of Kyverno's library that acts at admission: its name, an enforcing copy, and all CASES."""
    sys.path.insert(0, str(TESTS / "e2e"))
    from framework import programs
    from admission.workloads import policies

    for policy in policies.library(
        pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or programs.CACHE / "corpus") / "kyverno-policies"
    ):
        if policy.validates or policy.mutates:
            document = policy.enforcing()
            is_wild = policy.names("*")
            # Its conditions may tell users apart, so an outage is compared only where the request must pass.
            requests = [expecting(case, "shop", is_wild, True) for case in CASES]
            yield (
                policy.name,
                document,
                [one | {"down": "any"} if one["down"] != "admitted" else one for one in requests],
            )
