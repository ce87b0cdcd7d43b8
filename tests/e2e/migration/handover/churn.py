"""Namespaces whose label comes and goes while another vendor's webhook delays admission by three seconds.

The verdict compares the Namespaces' labels with the stored objects. Of Portcullis, it reads only `triggers list`.
"""

import collections
import itertools
import json
import random
import socket
import threading
import time

import stage
from framework.objects import CEL, RBAC, rules, thing
from framework.whole_cluster.control_plane import Object, eventually
from framework.whole_cluster.installation import WholeCluster
from stage import check

from migration.handover.material import NAME, REVOCABLE, for_teams

LABEL = "example.com/access"
VIEW = {"apiGroup": RBAC, "kind": "ClusterRole", "name": "view"}
GRANT = {"roleRef": VIEW, "subjects": [{"apiGroup": RBAC, "kind": "Group", "name": "guests"}]}
BINDINGS, MAPS = f"/apis/{RBAC}/v1/rolebindings", "/api/v1/configmaps"
# What each policy generates for a Namespace with the label: the kind, and the namespace and name, in which {} is the trigger.
GENERATED = {
    REVOCABLE + "binding": ("RoleBinding", "{}/guests"),
    REVOCABLE + "outside": ("RoleBinding", "inventory/{}"),
    REVOCABLE + "map": ("ConfigMap", "{}/guests"),
    REVOCABLE + "cel": ("RoleBinding", "{}/cel-guests"),
}


def policies() -> list[Object]:
    def classic(policy: str, **generate: object) -> Object:
        kind, place = GENERATED[REVOCABLE + policy]
        o = for_teams(REVOCABLE + policy, kind, **generate)
        [rule] = o["spec"]["rules"]
        rule["match"] = {"any": [{"resources": {"kinds": ["Namespace"], "selector": {"matchLabels": {LABEL: "yes"}}}}]}
        rule["generate"]["namespace"], rule["generate"]["name"] = place.format(NAME).split("/")
        return o

    fields = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "metadata": {"name": "cel-guests"}} | GRANT
    members = ", ".join(f'"{key}": dyn({json.dumps(value)})' for key, value in fields.items())
    spec = {
        "matchConstraints": rules("namespaces", operations=("CREATE", "UPDATE"))
        | {"objectSelector": {"matchLabels": {LABEL: "yes"}}},
        "evaluation": {"synchronize": {"enabled": True}},
        "generate": [{"expression": f"generator.Apply(object.metadata.name, [{{{members}}}])"}],
    }
    return [
        classic("binding", apiVersion=RBAC + "/v1", data=GRANT),
        classic("outside", apiVersion=RBAC + "/v1", data=GRANT),
        classic("map", data={"data": {"guests": "welcome"}}),
        thing("GeneratingPolicy", REVOCABLE + "cel", version=CEL, spec=spec),
    ]


class Churn:
    def __init__(self, cluster: WholeCluster, seed: int) -> None:
        self.cluster, self.seed = cluster, seed
        self.stopped = threading.Event()
        self.lives: list[threading.Thread] = []
        self.starter = threading.Thread(target=self.start_lives, daemon=True)
        self.changes: list[str] = []
        self.refusals: list[str] = []
        self.silent = socket.create_server(("127.0.0.1", 0))

    def start(self) -> None:
        """The slow webhook never answers, so the API server waits for its timeout and then stores the object."""

        def hook(name: str, key: str, values: list[str]) -> Object:
            return {
                "name": f"{name}.example.com",
                "admissionReviewVersions": ["v1"],
                "sideEffects": "None",
                "failurePolicy": "Ignore",
                "timeoutSeconds": 3,
                "clientConfig": {"url": f"https://127.0.0.1:{self.silent.getsockname()[1]}/"},
                "objectSelector": {"matchExpressions": [{"key": key, "operator": "In", "values": values}]},
                "rules": rules("*", "*", ("CREATE", "UPDATE"))["resourceRules"],
            }

        hooks = [hook("triggers", LABEL, ["yes"]), hook("objects", "generate.kyverno.io/policy-name", list(GENERATED))]
        slow = thing("MutatingWebhookConfiguration", "slow", version=stage.ADM, webhooks=hooks)
        assert self.cluster.call("POST", f"/apis/{stage.ADM}/mutatingwebhookconfigurations", slow)
        self.starter.start()

    def start_lives(self) -> None:
        for number in itertools.count():
            self.lives.append(threading.Thread(target=self.live, args=(f"guest-{number}",), daemon=True))
            self.lives[-1].start()
            if self.stopped.wait(4):
                return

    def live(self, name: str) -> None:
        """Each Namespace changes only a few times, so that every step of the migration sees the last change of some."""
        draw, path = random.Random(f"{self.seed} {name}"), f"/api/v1/namespaces/{name}"
        steps: list[tuple[str, str, Object | None]] = [
            ("PATCH", path, {"metadata": {"labels": {LABEL: "yes" if number % 2 else None}}})
            for number in range(draw.choice((0, 1, 1, 1, 2, 3)))
        ]
        steps += [("DELETE", path, None)] * (draw.random() < 0.2)
        for step in [("POST", "/api/v1/namespaces", thing("Namespace", name, labels={LABEL: "yes"})), *steps]:
            answer = self.cluster.request(*step)
            (self.changes if answer.allowed else self.refusals).append(f"{time.strftime('%T')} {name} {step[::2]}")
            if self.stopped.wait(draw.choice((0, 2, 10, 30, 60))):
                return

    def outcomes(self) -> dict[str, list[str]]:
        """Sorts the object of each policy and Namespace by how it has ended."""
        wanted = {
            o["metadata"]["name"]
            for o in self.cluster.items(f"/api/v1/namespaces?labelSelector={LABEL}=yes")
            if "deletionTimestamp" not in o["metadata"]
        }
        stored = {
            f"{kind} {o['metadata']['namespace']}/{o['metadata']['name']}"
            for kind, path in (("RoleBinding", BINDINGS), ("ConfigMap", MAPS))
            for o in self.cluster.items(path)
        }
        backlog = json.loads(self.cluster.run(stage.BINARY, "triggers", "list", "-o", "json"))["items"]
        listed = {item["object"]: item["state"] for item in backlog}
        out = collections.defaultdict(list)
        for number, (kind, place) in itertools.product(range(len(self.lives)), GENERATED.values()):
            name = f"guest-{number}"
            one = f"{kind} {place.format(name)}"
            if name in wanted:
                out["wanted" if one in stored else "missing"].append(one)
            else:
                out[listed.get(one, "unlisted") if one in stored else "deleted"].append(one)
        return dict(out)

    def judge(self, seconds: float) -> str:
        """Ends the changes, checks each object, and returns the counts."""
        self.stopped.set()
        self.starter.join()
        for life in self.lives:
            life.join()
        (self.cluster.work / "churn.log").write_text("\n".join(self.changes))
        has_settled = eventually(lambda: not {"missing", "unlisted"} & self.outcomes().keys() or time.sleep(2), seconds)
        check("the objects settle in time", has_settled)
        found = self.outcomes()
        (self.cluster.work / "outcomes.json").write_text(json.dumps(found, indent=1))
        check("no change of a Namespace is rejected", not self.refusals, self.refusals)
        check("some objects are wanted, and some are deleted", {"wanted", "deleted"} <= found.keys(), found)
        check("each wanted object exists", "missing" not in found, found.get("missing"))
        check("each unwanted object is deleted or listed", "unlisted" not in found, found.get("unlisted"))
        counts = ", ".join(f"{len(objects)} {outcome}" for outcome, objects in sorted(found.items()))
        return f"{len(self.changes)} changes of {len(self.lives)} Namespaces, whose objects end as: {counts}"
