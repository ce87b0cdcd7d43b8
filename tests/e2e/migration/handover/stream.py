"""Users who go on working during a migration, and what happens to their objects."""

import contextlib
import json
import threading
import time
from collections.abc import Iterator

from framework.objects import thing
from framework.whole_cluster.control_plane import NO_ANSWER, Object, eventually, path_of
from framework.whole_cluster.installation import WholeCluster
from stage import check

from migration.handover.material import REVOCABLE, SOURCE, Generated, secret_value

MAPS, ACCOUNTS = (f"/api/v1/namespaces/stream/{resource}" for resource in ("configmaps", "serviceaccounts"))
BAD = {"bad": "yes"}
SLOW_TEAM = "team-slow"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases"
HAND_OVER = 20  # seconds before and after a change of leader in which neither engine may see a deletion
KEPT_TEAMS = 6  # every second older one is deleted
WATCHED = (
    "/api/v1/configmaps",
    "/api/v1/secrets",
    "/apis/rbac.authorization.k8s.io/v1/rolebindings",
    "/apis/networking.k8s.io/v1/networkpolicies",
)


def covers(whole: object, part: object) -> bool:
    if isinstance(part, dict):
        return isinstance(whole, dict) and all(
            key in whole and covers(whole[key], value) for key, value in part.items()
        )
    return whole == part


class Stream(threading.Thread):
    """Each round sends forbidden and valid objects. Some rounds create a Namespace, delete one, or change the source of the clones."""

    def __init__(self, cluster: WholeCluster, generated: list[Generated], pause: float, has_exceptions: bool) -> None:
        super().__init__(daemon=True)
        self.cluster, self.generated, self.pause, self.has_exceptions = cluster, generated, pause, has_exceptions
        self.step = "before"  # of the migration, for messages
        self.rounds = self.requests = self.level = 0
        self.teams: list[str] = []
        self.deleted: list[str] = []
        self.terminating: set[str] = set()  # Namespaces that are emptied, but that a finalizer keeps
        self.faults: dict[str, list[str]] = {}
        self.objects: dict[str, Object] = {}  # generated ones, by path
        # Kyverno sometimes deletes an object with its trigger, takes that for drift, and creates it again. No engine then knows its trigger.
        self.removed: set[str] = set()  # names in the inventory
        self.revived: set[str] = set()
        self.listed: set[str] = set()  # names in the inventory that a comparison has offered to delete
        self.deleted_at: dict[str, float] = {}
        self.leader = ""
        self.leader_changes: list[float] = []
        cluster.follow(LEASES, self.on_lease)
        self.running, self.in_round = threading.Event(), threading.Lock()
        for collection in WATCHED:
            cluster.follow(
                collection, lambda event, o, collection=collection: self.on_object(path_of(collection, o), event, o)
            )

    def fault(self, kind: str, detail: object) -> None:
        self.faults.setdefault(kind, []).append(f"{time.strftime('%T')} {self.step}: {str(detail)[:300]}")

    def on_lease(self, event: str, lease: Object) -> None:
        holder = "" if event == "DELETED" else lease.get("spec", {}).get("holderIdentity", "")
        if lease["metadata"]["name"] == "portcullis-controllers" and holder != self.leader:
            self.leader = holder
            self.leader_changes.append(time.monotonic())

    def left_over(self) -> set[str]:
        """The deleted Namespaces that may stay in the inventory. Portcullis holds what nobody wants when it takes over."""
        return (
            self.revived
            | self.listed
            | {
                name
                for name, at in list(self.deleted_at.items())
                if any(abs(at - change) < HAND_OVER for change in self.leader_changes)
            }
        )

    def on_object(self, path: str, event: str, o: Object) -> None:
        policy = o["metadata"].get("labels", {}).get("generate.kyverno.io/policy-name", "")
        if (not policy and not path.endswith("/seen")) or policy.startswith(REVOCABLE):
            return
        before, name = self.objects.get(path), o["metadata"]["name"]
        if o["metadata"]["namespace"] == "inventory" and name in self.deleted:
            if event == "DELETED":
                self.removed.add(name)
            elif (
                event == "ADDED"
                and name in self.removed
                and [entry["manager"] for entry in o["metadata"]["managedFields"]] == ["background-controller"]
            ):
                self.revived.add(name)
        if event == "DELETED":
            self.objects.pop(path, None)
            namespace = o["metadata"]["namespace"]
            if namespace not in self.terminating and not {namespace, name} & set(self.deleted):
                self.fault("deleted", path)
            return
        self.objects[path] = o
        # Kyverno draws new values whenever it looks at a trigger again.
        writers = [
            entry["manager"]
            for entry in o["metadata"].get("managedFields", [])
            if "f:value" in entry.get("fieldsV1", {}).get("f:data", {})
        ]
        if before and "/secrets/" in path and secret_value(before) != secret_value(o) and "portcullis" in writers:
            self.fault("changed", path)

    def send(self, method: str, path: str, body: Object | None = None, is_forbidden: bool = False) -> Object:
        self.requests += 1
        answer = self.cluster.request(method, path, body)
        if is_forbidden and answer.allowed:
            self.fault("admitted", path)
        if not answer.allowed and not (is_forbidden and answer.is_denied_by("says no")):
            self.fault("rejected", f"{method} {path}: {answer}")
        return answer.document if answer.allowed else {}

    def play_round(self) -> None:
        for path, kind in ((MAPS, "ConfigMap"), (ACCOUNTS, "ServiceAccount")):
            self.send("POST", path + "?dryRun=All", thing(kind, "forbidden", labels=BAD), is_forbidden=True)
            if self.has_exceptions:
                self.send("POST", path + "?dryRun=All", thing(kind, "exempt-1", labels=BAD))
        valid = self.send("POST", MAPS + "?dryRun=All", thing("ConfigMap", "valid"))
        if valid and "marked" not in valid["metadata"].get("labels", {}):
            self.fault("unmutated", valid["metadata"])
        if self.rounds % 8 == 0 and self.send(
            "POST", "/api/v1/namespaces", thing("Namespace", name := f"team-{self.rounds // 8}")
        ):
            self.teams.append(name)
        if self.rounds % 16 == 4 and len(self.teams) > KEPT_TEAMS:
            self.deleted.append(self.teams.pop(-KEPT_TEAMS))
            self.deleted_at[self.deleted[-1]] = time.monotonic()
            self.send("DELETE", f"/api/v1/namespaces/{self.deleted[-1]}")
        if self.rounds % 48 == 22 and self.send(
            "PATCH", path_of("/api/v1/configmaps", SOURCE), {"data": {"level": str(self.level + 1)}}
        ):
            self.level += 1

    def create_slow_team(self) -> None:
        held = thing("Namespace", SLOW_TEAM)
        held["metadata"]["finalizers"] = ["example.com/held"]
        self.send("POST", "/api/v1/namespaces", held)
        self.cluster.require(
            "its inventory", lambda: f"/api/v1/namespaces/inventory/configmaps/{SLOW_TEAM}" in self.objects
        )

    def delete_slow_team(self) -> None:
        """It stays terminating, so the engine that comes next sees neither the request nor its end."""
        with self.in_round:
            self.terminating.add(SLOW_TEAM)
            self.send("DELETE", f"/api/v1/namespaces/{SLOW_TEAM}")

    def release_slow_team(self) -> None:
        """Its inventory may go only now, because a terminating trigger keeps its objects."""
        with self.in_round:
            for name in self.terminating:
                self.deleted.append(name)
                self.send("PATCH", f"/api/v1/namespaces/{name}", {"metadata": {"finalizers": None}})

    def run(self) -> None:
        while self.running.wait():
            with self.in_round:
                if not self.running.is_set():  # `halt` got the lock first
                    continue
                try:
                    self.play_round()
                except NO_ANSWER as error:
                    self.fault("rejected", repr(error))
            self.rounds += 1
            time.sleep(self.pause)

    def halt(self) -> None:
        self.running.clear()
        with self.in_round:
            pass

    @contextlib.contextmanager
    def at_rest(self, seconds: float) -> Iterator[None]:
        """During the block, no generated object is about to be created, or to be deleted with its Namespace."""
        self.halt()
        self.check_generated(seconds)
        self.cluster.require(
            "the emptying of deleted Namespaces",
            lambda: not any(o["metadata"]["namespace"] in self.deleted for o in list(self.objects.values())),
        )
        yield
        self.running.set()

    def wait(self, rounds: int) -> None:
        target = self.rounds + rounds
        self.cluster.require("the stream", lambda: self.rounds >= target)

    def defects(self, teams: list[str], deleted: list[str], level: int) -> list[str]:
        found = [
            f"{name} is still in the inventory"
            for name in set(deleted) - self.left_over()
            if f"/api/v1/namespaces/inventory/configmaps/{name}" in self.objects
        ]
        for name in set(teams) - set(self.deleted):
            for one in self.generated:
                wanted = json.loads(json.dumps(one.has).replace('"{}"', json.dumps(name)))
                if not covers(self.objects.get(one.path.format(name)), wanted):
                    found.append(f"{one.policy} has not generated for {name}")
        return found + [
            f"{path} is stale"
            for path, o in list(self.objects.items())
            if path.endswith("/shared")
            and o["metadata"]["namespace"] not in self.deleted
            and int(o["data"]["level"]) < level
        ]

    def check_generated(self, seconds: float) -> None:
        """Everything that has been asked for until now."""
        asked = list(self.teams), list(self.deleted), self.level
        check(
            f"{self.step}: no generated object is missing or stale",
            eventually(lambda: not self.defects(*asked), seconds),
            self.defects(*asked),
        )

    def check_faults(self) -> None:
        for kind, what in {
            "admitted": "no forbidden object is admitted",
            "rejected": "no valid request is rejected",
            "unmutated": "every valid object is mutated",
            "deleted": "no generated object is deleted",
            "changed": "Portcullis changes no random value",
        }.items():
            check(what, kind not in self.faults, f"{len(self.faults.get(kind, []))} times: {self.faults.get(kind)}")
