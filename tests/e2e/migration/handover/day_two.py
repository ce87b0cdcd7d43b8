"""What a team does around and after the end of its migration."""

import json
import pathlib
import subprocess

import stage
from framework.objects import CEL, rules, thing
from framework.whole_cluster.control_plane import Object, eventually
from framework.whole_cluster.installation import CHART, WholeCluster
from stage import check

from migration.handover import material
from migration.handover.stream import LEASES, Stream

POLICIES = "/apis/kyverno.io/v1/clusterpolicies"
EDITED = ("held", "ConfigMap team-edited/notes")


def listed(cluster: WholeCluster) -> set[tuple[str, str]]:
    """The state and name of each object that does not follow its rule."""
    done = subprocess.run(
        [stage.BINARY, "triggers", "list", "-o", "json"], env=cluster.environment, capture_output=True, check=False
    )
    return {
        (item["state"], item["object"])
        for item in json.loads(done.stdout)["items"]
        if item["state"] in ("held", "unclaimed", "deleting")
    }


def edit_notes(cluster: WholeCluster, stream: Stream) -> None:
    """Kyverno does not undo this edit, because the rule names `operations`. So the cut-over holds it."""
    path = "/api/v1/namespaces/team-edited/configmaps/notes"
    cluster.call("POST", "/api/v1/namespaces", thing("Namespace", "team-edited"))
    cluster.require("the notes", lambda: path in stream.objects)
    cluster.call("PATCH", path, {"data": {"text": "edited"}})


def check_viewers(cluster: WholeCluster) -> None:
    cluster.bind("view", "User", "viewer")
    viewer = {"username": "viewer", "groups": ["system:authenticated"]}
    for path in (POLICIES, f"/apis/{CEL}/validatingpolicies", f"/apis/{CEL}/policyexceptions"):
        check(f"the role view reads {path}", eventually(lambda path=path: cluster.call("GET", path, user=viewer)))
        check("and cannot write there", cluster.request("DELETE", path + "?dryRun=All", user=viewer).status == 403)


def add_policy(cluster: WholeCluster, stream: Stream, plan: pathlib.Path) -> None:
    """Follows "When you add policies" with a policy that needs a new permission, while the stream runs."""
    stream.step = "after a new policy"
    account = "{'apiVersion': dyn('v1'), 'kind': dyn('ServiceAccount'), 'metadata': dyn({'name': 'deployer'})}"
    spec = {
        "matchConstraints": rules("namespaces"),
        "matchConditions": [{"name": "teams", "expression": "object.metadata.name.startsWith('team-')"}],
        "generate": [{"expression": f"generator.Apply(object.metadata.name, [{account}])"}],
    }
    policy, values = cluster.work / "deployer.json", plan / "chart-values.yaml"
    policy.write_text(json.dumps(thing("GeneratingPolicy", "deployer", version=CEL, spec=spec)))
    cluster.run(stage.BINARY, "create", "chart-values", policy, "--values", values, "-o", values)
    cluster.helm("upgrade", "portcullis", CHART, f"--values={values}")
    cluster.wait_for_rollout()
    cluster.run("kubectl", "create", "--validate=false", f"--filename={policy}")
    stream.wait(17)
    stream.check_generated(stage.PATIENCE)
    path = f"/api/v1/namespaces/{stream.teams[-1]}/serviceaccounts/deployer"
    check("the new policy generates", eventually(lambda: cluster.call("GET", path), stage.PATIENCE))


def pause(cluster: WholeCluster, is_paused: bool) -> None:
    def is_noticed() -> bool:
        told = cluster.call("GET", f"{LEASES}/portcullis-controllers")["metadata"].get("annotations", {})
        return bool((told.get("portcullis/leader-is-paused") == "true") == is_paused)

    cluster.call(
        "PATCH",
        f"{LEASES}/portcullis",
        {"metadata": {"annotations": {"portcullis/controllers": "off" if is_paused else None}}},
    )
    cluster.require("the switch of the controllers", is_noticed)


def restore(cluster: WholeCluster, stream: Stream, team: str) -> None:
    def saved(o: Object) -> Object:
        return o | {"metadata": {key: o["metadata"][key] for key in ("name", "namespace", "labels")}}

    backup = {path: saved(o) for path, o in list(stream.objects.items()) if o["metadata"]["namespace"] == team}
    stream.deleted.append(team)
    cluster.call("DELETE", f"/api/v1/namespaces/{team}")
    cluster.require(
        "the loss of the Namespace",
        lambda: (
            not cluster.call("GET", f"/api/v1/namespaces/{team}")
            and f"/api/v1/namespaces/inventory/configmaps/{team}" not in stream.objects
        ),
    )
    stream.deleted.remove(team)
    pause(cluster, True)
    uid = cluster.call("POST", "/api/v1/namespaces", thing("Namespace", team))["metadata"]["uid"]
    for path, o in backup.items():
        cluster.call("POST", path.rpartition("/")[0], o)
    pause(cluster, False)
    password = f"/api/v1/namespaces/{team}/secrets/password"
    cluster.require("the takeover", lambda: uid in cluster.call("GET", password)["metadata"]["labels"].values())
    check("a restored password stays", cluster.call("GET", password)["data"] == backup[password]["data"])


def play(cluster: WholeCluster, stream: Stream) -> None:
    """A restore, a rotation and a recreated policy. The stream must be halted."""
    stream.step = "after the migration"
    before, (restored, excluded) = listed(cluster), stream.teams[-2:]
    restore(cluster, stream, restored)
    stream.level += 1
    cluster.call("PATCH", "/api/v1/namespaces/sources/configmaps/shared", {"data": {"level": str(stream.level)}})
    stream.check_generated(stage.PATIENCE)

    policy = material.for_teams("settings", data={"data": {"level": "2"}})
    policy["spec"]["rules"][0]["exclude"] = {"any": [{"resources": {"names": [excluded]}}]}
    cluster.call("DELETE", f"{POLICIES}/settings")
    cluster.call("POST", POLICIES, policy)
    settings = f"/api/v1/namespaces/{restored}/configmaps/settings"
    check(
        "a restored object follows the recreated policy",
        eventually(lambda: stream.objects[settings]["data"] == {"level": "2"}, stage.PATIENCE),
    )
    due = {("deleting", f"ConfigMap {excluded}/settings")}
    check(
        "only the excluded object is newly listed, for deletion",
        eventually(lambda: listed(cluster) - before == due, stage.PATIENCE),
        listed(cluster) - before,
    )
