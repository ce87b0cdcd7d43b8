"""Generate, mutate-existing and cleanup policies under random steps. The Secrets of one Namespace are recorded at rest after each step."""

import contextlib
import itertools
import ssl
import time
import urllib.request
from collections.abc import Iterator

from . import sequence_policies
from .cluster import HOOKS, KYVERNO_FLAGS, Cluster, Engine, collection, path_of, thing
from .dice import DEV, ID, PROD, Dice, Json
from .play import NAMES, POOL, await_policy_webhook, renamed

THEMES = ("plain", "edits", "loops", "exceptions", "namespaces", "targets", "edits", "exceptions", "targets", "cleanup")
STEPS, RESTART = 10, 7  # a restart is for all sequences at once, so it has one place
BATCH = 50  # each trigger is evaluated for each policy in force
WATCHED = ("/api/v1/secrets", "/apis/kyverno.io/v2/updaterequests", *HOOKS)
SCHEDULED = {
    "ClusterCleanupPolicy": "/apis/kyverno.io/v2/clustercleanuppolicies",
    "DeletingPolicy": "/apis/policies.kyverno.io/v1/deletingpolicies",
}


def labelled(item: Json, **labels: str) -> Json:
    return item | {"metadata": item["metadata"] | {"labels": labels}}


def name_of(item: Json) -> str:
    return str(item["metadata"]["name"])


def draw(seed: int) -> Json:
    """A step writes or deletes its object. The role `downstream` stands for the first Secret, if there is one; a `target` is a user's Secret."""
    d, theme = Dice(seed), THEMES[seed % len(THEMES)]

    def policy(version: str, edit: str = "") -> Json:
        if theme == "cleanup":
            return sequence_policies.deleting(Dice(-seed))
        return (sequence_policies.mutating if theme == "targets" else sequence_policies.generating)(
            Dice(-seed), theme, version, edit
        )

    def step(role: str, at: int, is_opening: bool) -> Json:
        version, name, copy = (
            f"v{at}",
            d.one("t-a", "t-a", "t-a", "t-b"),
            d.one("yes", "yes", "yes", "no") if not is_opening else "yes",
        )
        if role == "restart":
            return {"operation": "RESTART", "role": role, "object": {}}
        item = {
            "policy": policy(
                version,
                d.one("", "narrow", "narrow, name", "source", "name")
                if theme in ("edits", "targets") and not is_opening
                else "",
            ),
            "source": labelled(thing("Secret", "source", PROD, stringData={"v": version}), copy=copy),
            "other": thing("Secret", "other", PROD, stringData={"v": version}),
            "trigger": labelled(
                thing("ConfigMap", name, PROD, data={"v": version, "parts": d.one("a", "a.b", "b")}), copy=copy
            ),
            "downstream": thing("Secret", "*", DEV, stringData={d.one("v", "policy", "extra"): "edited"}),
            "target": labelled(
                thing("Secret", d.one("t-a", "t-a", "t-b", "fixed"), DEV, stringData={"policy": "own"}), copy=copy
            ),
            "exception": sequence_policies.exception(policy(version), name),
            "namespace": labelled(
                thing("Namespace", DEV if theme == "cleanup" else PROD),
                copy=copy if is_opening else d.one("yes", "no", "no"),
            ),
        }[role]
        deletes = (
            not is_opening
            and role != "namespace"
            and not (role == "policy" and theme == "cleanup")
            and d.chance(0.2 if role == "policy" else 0.33)
        )
        return {"operation": "DELETE" if deletes else "WRITE", "role": role, "object": item}

    first = {"edits": ["other", "source"], "namespaces": ["namespace", "source"], "targets": ["target", "target"]}.get(
        theme, ["source"]
    )
    opening = first + d.one(["policy", "trigger"], ["policy", "trigger"], ["trigger", "policy"])
    own = {
        "plain": ["target"],
        "edits": ["policy"] * 3,
        "exceptions": ["exception"] * 4,
        "namespaces": ["namespace"] * 3,
    }.get(theme, [])
    choices = (
        ["trigger", "trigger", "target", "target", "policy", "policy", "exception"]
        if theme == "targets"
        else [*["trigger"] * 4, "source", "downstream", "downstream", "policy", *own]
    )
    if theme == "cleanup":
        opening, choices = ["target", "target"], ["target", "target", "target", "namespace", "exception"]
    roles = opening + [d.one(*choices) for _ in range(STEPS - len(opening))]
    roles[RESTART] = "restart"
    if theme == "cleanup":
        roles[-1] = "policy"  # it runs each minute, so it would act between any two later steps
    return {
        "id": f"s{seed}",
        "theme": theme,
        "documents": [],
        "requests": [step(role, at, at < len(opening)) for at, role in enumerate(roles)],
        "sequence": True,
    }


def listed(cluster: Cluster, path: str) -> list[Json]:
    """Nothing if the resource is not served."""
    while (reply := cluster.call("GET", f"{path}?resourceVersion=0")).code == 429:  # the watch cache is starting
        time.sleep(0.5)
    if reply.code not in (200, 404):
        raise SystemExit(f"cannot list {path}: {reply.body.get('message', reply.code)}")
    return list(reply.body.get("items", []))


def perform(cluster: Cluster, step: Json) -> str:
    item = step["object"]
    if step["role"] == "downstream":
        found = sorted(listed(cluster, collection(item)), key=name_of)
        item = item | {"metadata": item["metadata"] | {"name": name_of(found[0]) if found else "absent"}}
    reply = (
        cluster.call("DELETE", path_of(item))
        if step["operation"] == "DELETE"
        else cluster.call("PATCH", path_of(item), item)
    )
    if reply.code == 404 and step["operation"] == "WRITE" and step["role"] != "downstream":
        reply = cluster.create(item)
    return "" if reply.code in (200, 201, 404) else reply.body.get("message", "no message")


def is_working(cluster: Cluster, engine: Engine) -> bool:
    if engine.name == "kyverno":
        return bool(listed(cluster, WATCHED[1]))
    try:
        with urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=ssl._create_unverified_context())
        ).open("https://127.0.0.1:9444/metrics", timeout=30) as response:
            samples = [line.rpartition(" ") for line in response.read().decode().splitlines()]
    except OSError:
        return True
    waiting = sum(
        float(value)
        for name, _, value in samples
        if name == "portcullis_controller_queued" or name.endswith('state="deleting"}')
    )
    return waiting > 0 or ("portcullis_controller_leader", " ", "1") not in samples


def at_rest(cluster: Cluster, engine: Engine) -> list[Json]:
    """The Secrets, once nothing has changed for a while. Kyverno does not show all its work, so it gets longer."""
    state, since, end = None, time.monotonic(), time.monotonic() + 120
    while True:
        lists = [listed(cluster, path) for path in WATCHED]
        now = {item["metadata"]["resourceVersion"] for items in lists for item in items}
        if now != state or (time.monotonic() < end and is_working(cluster, engine)):
            state, since = now, time.monotonic()
        elif time.monotonic() - since > (8 if engine.name == "kyverno" else 4):
            return lists[0]
        time.sleep(1.5)


def restart(cluster: Cluster, engine: Engine) -> None:
    """Of the process that generates and mutates, as in a rollout."""
    name, lease = (
        ("background", "kyverno-background-controller")
        if engine.name == "kyverno"
        else ("portcullis", "portcullis-controllers")
    )
    path = f"/apis/coordination.k8s.io/v1/namespaces/{engine.name}/leases/{lease}"
    cluster.restart(name, lambda: cluster.call("DELETE", path))
    cluster.wait("a new leader", lambda: cluster.call("GET", path).code == 200)
    await_policy_webhook(cluster)


def play_batch(cluster: Cluster, engine: Engine, batch: list[Json]) -> list[Json]:
    names, records = (
        [next(NAMES) for _ in batch],
        [{"id": case["id"], "rejections": [], "answers": []} for case in batch],
    )
    list(
        POOL.map(
            cluster.create,
            [thing("Namespace", namespace.replace(ID, name)) for name in names for namespace in (PROD, DEV)],
        )
    )
    for steps in zip(*(case["requests"] for case in batch)):
        if steps[0]["role"] == "restart":
            restart(cluster, engine)
        problems = list(
            POOL.map(
                lambda step, name: "" if step["role"] == "restart" else perform(cluster, renamed(step, ID, name)),
                steps,
                names,
            )
        )
        cluster.wait(
            "the cleanup policies",
            lambda: all(
                policy.get("status", {}).get("lastExecutionTime")
                for path in SCHEDULED.values()
                for policy in listed(cluster, path)
            ),
        )
        secrets = at_rest(cluster, engine)
        for name, problem, record in zip(names, problems, records):
            own = {
                name_of(item): item.get("data")
                for item in secrets
                if item["metadata"]["namespace"] == DEV.replace(ID, name)
            }
            record["answers"].append(
                {"outcome": "denied" if problem else "admitted", "message": problem, "object": own}
            )
    # They would slow the next batch down.
    for path in {collection(step["object"]) for case in batch for step in case["requests"] if step["role"] == "policy"}:
        cluster.call("DELETE", path)
    list(
        POOL.map(lambda name: cluster.call("DELETE", f"/api/v1/namespaces/{PROD.replace(ID, name)}/configmaps"), names)
    )
    return records


def cleanup_controller(cluster: Cluster, engine: Engine) -> contextlib.AbstractContextManager[None]:
    unknown = (
        "enablePolicyException",
        "exceptionNamespace",
        "omitEvents",
        "enableReporting",
        "registryCredentialHelpers",
    )
    flags = {name: value for name, value in KYVERNO_FLAGS.items() if name not in unknown}
    return cluster.process(
        "cleanup",
        [str(engine.program.with_name("cleanup-controller"))],
        flags
        | {
            "kubeconfig": cluster.kubeconfig,
            "serverIP": "127.0.0.1:9445",
            "cleanupServerHost": "127.0.0.1",
            "cleanupServerPort": 9445,
            "metricsPort": 8002,
            "caSecretName": "cleanup-ca",
            "tlsSecretName": "cleanup-pair",
        },
    )


def play(cluster: Cluster, engine: Engine, sequences: list[Json]) -> Iterator[Json]:
    """Portcullis runs with --kyverno-compat."""
    cleans = engine.name == "kyverno" and any(
        step["object"].get("kind") in SCHEDULED for case in sequences for step in case["requests"]
    )
    with (
        cluster.engine(engine, generates=True),
        cleanup_controller(cluster, engine) if cleans else contextlib.nullcontext(),
    ):
        await_policy_webhook(cluster)
        for _, run in itertools.groupby(
            sequences, lambda case: [step["role"] == "restart" for step in case["requests"]]
        ):
            alike = list(run)
            for start in range(0, len(alike), BATCH):
                yield from play_batch(cluster, engine, alike[start : start + BATCH])
