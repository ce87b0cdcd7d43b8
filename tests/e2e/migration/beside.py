#!/usr/bin/env python3
"""Beside another engine: --observe denies and writes nothing, and without it Portcullis backs off from a writer that undoes its writes."""

import json
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import CONFIGURATIONS, eventually, installed
from framework.objects import NOT_BAD, RBAC, binding, classic, mutating, thing, validating
from operators import run
from stage import check, config_map

GUARD = validating("guard", NOT_BAD)
MARK = mutating("mark", "Object{metadata: Object.metadata{labels: {'marked': 'yes'}}}")
BAD = config_map("bad", labels={"bad": "yes"})


def lines(replica, message):
    return [json.loads(line) for line in replica.log().split("\n")[:-1] if message in line]


def observe():
    reads = classic(
        "reads",
        context=[{"name": "pods", "apiCall": {"service": {"url": f"http://127.0.0.1:{stage.free_port()}"}}}],
        match={"names": ["unknown"]},
        check={
            "deny": {"conditions": {"all": [{"key": "{{ length(pods.items) }}", "operator": "Equals", "value": 7}]}}
        },
    )
    site.put(GUARD, MARK, reads)
    replica = site.replica("--observe", "--allow-http=127.0.0.1")
    answers = []

    def was_seen():
        answers.extend(site.create(o) for o in (BAD, config_map("unknown")))
        return {("deny", "bad"), ("mutate", "bad"), ("unknown", "unknown")} <= {
            (line["outcome"], line["name"]) for line in lines(replica, "observed a request")
        }

    check("it logs what it would deny, change and not know", eventually(was_seen), replica.log()[-3000:])
    check(
        "it admits everything unchanged",
        all(answer.allowed and "marked" not in str(answer) for answer in answers),
        answers[-1],
    )
    site.expect("and an invalid policy", validating("broken", "1 +"))
    hooks = site.registered() + site.registered("mutating")
    check("its webhooks fail open", len(hooks) >= 3 and {hook["failurePolicy"] for hook in hooks} == {"Ignore"}, hooks)
    check(
        "and say so",
        site.api.req("GET", CONFIGURATIONS % "validating")[2]["metadata"]["annotations"]["portcullis/mode"]
        == "observe",
    )
    check(
        "it counts",
        all(
            f'portcullis_observed_requests_total{{outcome="{name}"}} 0' not in replica.get("/metrics")[1]
            for name in ("deny", "mutate", "unknown")
        ),
    )
    check("it writes no status", "status" not in site.get(GUARD), site.get(GUARD))
    replica.process.send_signal(stage.signal.SIGINT)
    replica.process.wait(stage.PATIENCE)
    site.replica()
    site.wait_ready(GUARD)
    site.expect("without the flag it enforces", BAD, "guard says no")
    check("and fails closed", "Fail" in {hook["failurePolicy"] for hook in site.registered()})
    site.reset()


def leave_status():
    kyverno = thing("ValidatingWebhookConfiguration", "kyverno-resource-validating-webhook-cfg", version=stage.ADM)
    before, after = classic("before", match={"names": ["none"]}), classic("after", match={"names": ["after"]})
    replica = site.replica()
    site.enact(before)
    check(
        "its webhooks say that they enforce",
        site.api.req("GET", CONFIGURATIONS % "validating")[2]["metadata"]["annotations"]["portcullis/mode"]
        == "enforce",
    )
    site.put(kyverno)
    stage.time.sleep(2.5)  # the server remembers for two seconds that Kyverno was not there
    site.put(after)
    check(
        "beside Kyverno's webhooks it enforces",
        eventually(lambda: "after says no" in site.create(config_map("after")).message),
    )
    check(
        "but writes no status",
        eventually(lambda: lines(replica, "status is left to it")) and "status" not in site.get(after),
        site.get(after),
    )
    site.remove(kyverno)
    site.wait_ready(after)
    site.put(kyverno)
    removed = run([stage.BINARY, "webhooks", "remove", f"--kubeconfig={site.account.config}"])
    check(
        "and an uninstall leaves policies ready, or Kyverno would drop them",
        removed[0] == 0 and site.is_ready(before),
        (removed, site.get(before)),
    )


def fight(replica, kind, path, patch, is_repaired, subresource=""):
    """Undoes the write until the replica backs off."""

    def undo():
        form = "json-patch" if isinstance(patch, list) else "merge-patch"
        status, _, answer = site.api.req(
            "PATCH", f"{path}{subresource}?fieldManager=rival", patch, ctype=f"application/{form}+json"
        )
        assert status == 200, answer

    def blamed():
        return [line["writer"] for line in lines(replica, "keeps undoing") if line["type"] == kind]

    def repaired():
        return is_repaired(site.api.req("GET", path)[2])

    rounds = 0
    while rounds < 4 and not blamed():
        undo()
        stage.require("the replica's reaction", lambda: blamed() or repaired())
        rounds += 1
    check(
        f"{kind}: it backs off, and says from whom",
        eventually(blamed) == ["rival"] and rounds > 1,
        replica.log()[-3000:],
    )
    check(f"{kind}: it is counted", f'portcullis_contested_objects{{type="{kind}"}} 1' in replica.get("/metrics")[1])
    return repaired


def other_config():
    site.put(GUARD, config_map("settings", resourceFilters="[ConfigMap,*,filtered]"))
    site.replica("--kyverno-compat", "--kyverno-config=default/settings")
    check("with --kyverno-config it enforces", eventually(lambda: "guard says no" in site.create(BAD).message))
    site.expect("and follows that ConfigMap", config_map("filtered", labels={"bad": "yes"}))
    site.reset()


def back_off():
    site.kubectl("create", "--validate=false", "-f", stage.ROOT / "deploy/chart/report-crds/crds.yaml")
    site.kubectl.wait_for_crds()
    site.api.discover()
    site.put(
        thing(
            "ClusterRole", "all", version=RBAC + "/v1", rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]
        ),
        binding("all", "all", {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}),
    )
    generate = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": "made",
        "namespace": "default",
        "synchronize": True,
        "generateExisting": True,
        "data": {"data": {"level": "1"}},
    }
    maker = thing(
        "ClusterPolicy",
        "maker",
        version="kyverno.io/v1",
        spec={
            "rules": [
                {
                    "name": "r",
                    "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["default"]}}]},
                    "generate": generate,
                }
            ]
        },
    )
    site.put(GUARD, maker)
    replica = site.replica("--controllers=generate,reports")
    site.wait_ready(GUARD)

    repaired = fight(
        replica,
        "status",
        site.api.obj_path(GUARD),
        {"status": {"conditionStatus": {"message": "mine"}}},
        lambda o: o["status"]["conditionStatus"].get("message") != "mine",
        "/status",
    )
    check("the other writer's status stays", not repaired())
    site.patch(GUARD, {"spec": {"validations": [{"expression": NOT_BAD, "message": "changed"}]}})
    check("a changed policy gets its status at once", eventually(lambda: site.is_ready(GUARD), 45))

    made = config_map("made")
    stage.require("the generated object", lambda: "data" in site.get(made))
    repaired = fight(
        replica,
        "generated",
        site.api.obj_path(made),
        {"data": {"level": "2"}},
        lambda o: o.get("data") == {"level": "1"},
    )
    check("a generated object is still repaired", eventually(repaired))

    report = "/apis/wgpolicyk8s.io/v1alpha2/namespaces/default/policyreports/" + site.get(made)["metadata"]["uid"]
    stage.require("the report", lambda: site.api.req("GET", report)[0] == 200)
    fight(
        replica,
        "report",
        report,
        [{"op": "replace", "path": "/results/0/result", "value": "warn"}],
        lambda o: o["results"][0]["result"] != "warn",
    )
    site.remove(made)
    check("a deleted object is recreated", eventually(lambda: "data" in site.get(made)))

    repaired = fight(
        replica,
        "webhooks",
        CONFIGURATIONS % "validating",
        [{"op": "replace", "path": "/webhooks/0/timeoutSeconds", "value": 29}],
        lambda o: o["webhooks"][0]["timeoutSeconds"] != 29,
    )
    check("the webhooks are still repaired", eventually(repaired))
    site.api.req("DELETE", CONFIGURATIONS % "validating")
    check("and recreated", eventually(site.registered))


with installed() as site:
    observe()
    other_config()
    back_off()
    site.reset()
    leave_status()
stage.finish()
