"""An installation with all controllers, and builders of their policies."""

import contextlib
import json
import subprocess

import stage
from framework import installation, sampling
from framework.installation import eventually
from framework.objects import CEL, RBAC, binding, rules, thing

ALL = "--controllers=reports,events,generate,mutate-existing,cleanup,ttl"
GRACE = "--deletion-grace-period="
LEASE = installation.LEASE + "-controllers"
TRIGGER_NAME = "{{request.object.metadata.name}}"
LABEL = "generate.kyverno.io/"


@contextlib.contextmanager
def installed():
    """The chart's narrower RBAC is tested by the live suites."""
    with installation.installed() as site:
        for file in (stage.ROOT / "deploy/chart/report-crds").glob("*.yaml"):
            site.kubectl("apply", "--server-side", "--validate=false", "-f", file)
        site.kubectl.wait_for_crds()
        site.api.discover()
        groups = ["wgpolicyk8s.io", "openreports.io", "events.k8s.io", "coordination.k8s.io"]
        site.must_create(
            thing(
                "ClusterRole",
                "controllers",
                version=RBAC + "/v1",
                rules=[
                    {"apiGroups": ["*"], "resources": ["*"], "verbs": ["get", "list", "watch"]},
                    {"apiGroups": ["*"], "resources": ["*/status", "*/resize", "*/scale"], "verbs": ["update"]},
                    {"apiGroups": groups, "resources": ["*"], "verbs": ["*"]},
                    {
                        "apiGroups": [""],
                        "resources": ["configmaps", "secrets", "pods", "services", "persistentvolumeclaims"],
                        "verbs": ["*"],
                    },
                ],
            )
        )
        site.must_create(
            binding(
                "controllers",
                "controllers",
                {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"},
            )
        )
        site.keep()
        yield site


def run_tests(*modules):
    """Each test gets a namespace of its own. Arguments select tests by a part of their names."""
    tests = stage.find_tests(*map(vars, modules))
    with installed() as site:
        for name, test in sampling.choose(tests, stage.SAMPLE):
            print(name, flush=True)
            namespace = name.removeprefix("test_").replace("_", "-")
            site.namespace(namespace)
            stage.run_test(
                name,
                test,
                site,
                namespace,
                log=lambda: "".join(replica.log()[-1500:] for replica in site.webhooks[-1:]),
            )
            site.reset()
    stage.finish()


def settle(replica, timers=0, patience=180):
    """Waits until the replica leads, has got every change that is stored now, and reports after that that nothing is queued.

    That includes what its own writes cause. A grace period and the journal's timers are not queued, so `timers` says how many of the
    replica's seconds must pass as well. A change of a policy has its own events: `site.wait_ready` and `replica.generation`.
    """

    def state():
        *gauges, heartbeats = replica.metrics(
            *(f"portcullis_controller_{name}" for name in ("leader", "queued", "writes_total", "heartbeats_total")),
            over=connection,
        )
        return gauges, heartbeats

    def is_settled():
        before = state()[0]
        if before[:2] != [1, 0] or (replica.proxy and not replica.proxy.has_relayed_all()):
            return False
        # The next heartbeat may come before the replica has read the last event.
        last = state()[1] + 2 + 4 * timers * stage.SLOWDOWN
        assert eventually(lambda: (now := state())[0][2] != before[2] or now[1] >= last, patience), (
            "the controllers are stuck"
        )
        return state()[0] == before

    with replica.connection() as connection:
        assert eventually(is_settled, patience), f"the controllers stay busy: {state()}"


def start(site, *flags):
    """The grace period is one second, unless `flags` name another."""
    grace = [] if any(flag.startswith(GRACE) for flag in flags) else [GRACE + "1s"]
    replica = site.replica(ALL, "--shutdown-delay=0s", *grace, *flags)
    settle(replica)
    return replica


def stop(replica):
    replica.process.send_signal(stage.signal.SIGTERM)
    assert replica.process.wait(stage.PATIENCE) == 0


def journal(shard):
    return thing("Secret", f"portcullis-journal-{shard}", "portcullis")


def triggers_command(site, *words):
    return subprocess.run(
        [stage.BINARY, "triggers", *words, f"--kubeconfig={site.kubectl.config}"],
        capture_output=True,
        text=True,
        check=False,
    )


def listed_items(site, state):
    """What `portcullis triggers list` shows in this state. Pending items come and go."""
    return [
        item
        for item in json.loads(triggers_command(site, "list", "-o", "json").stdout)["items"]
        if item["state"] == state
    ]


def backlog(site, state):
    return sorted(item["object"] for item in listed_items(site, state))


def pause(site, *replicas, position="off"):
    site.kubectl(
        "-n", "portcullis", "annotate", "--overwrite", "lease", "portcullis", f"portcullis/controllers={position}"
    )
    assert eventually(
        lambda: all(replica.metric("portcullis_controller_paused") == (position != "on") for replica in replicas)
    )


def restore(site, backup):
    """As Velero does: it creates the object, and then patches the saved managedFields back in."""
    site.put(
        backup
        | {
            "metadata": {
                key: value for key, value in backup["metadata"].items() if key in ("name", "namespace", "labels")
            }
        }
    )
    site.patch(backup, {"metadata": {"managedFields": backup["metadata"].get("managedFields")}})


def uid_of(site, o):
    return (stored(site, o) or {"metadata": {}})["metadata"].get("uid")


def writes(replica, part):
    return [call for call in replica.proxy.calls if call[0] != "GET" and part in call[1] and "dryRun" not in call[1]]


def stored(site, o):
    status, _, found = site.api.req("GET", site.api.obj_path(o))
    assert status in (200, 404), found
    return found if status == 200 else None


def data_of(site, name, namespace):
    """Of a ConfigMap; None if it does not exist."""
    found = stored(site, thing("ConfigMap", name, namespace))
    return found and found.get("data", {})


def becomes(what, read, wanted):
    assert stage.check(what, eventually(lambda: read() == wanted), f"{read()} instead of {wanted}")


def account(name, namespace, **labels):
    """The usual trigger."""
    return thing("ServiceAccount", name, namespace, labels=labels)


def rule_policy(name, namespace, match=None, **rule):
    resources = {"kinds": ["ServiceAccount"], "namespaces": [namespace]} | (match or {})
    return thing(
        "ClusterPolicy",
        name,
        version="kyverno.io/v1",
        spec={"background": False, "rules": [{"name": "r", "match": {"any": [{"resources": resources}]}} | rule]},
    )


def generates(name, namespace, /, values=None, match=None, rule=None, **generate):
    """A synchronized ConfigMap NAME-TRIGGER."""
    target = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": f"{name}-{TRIGGER_NAME}",
        "namespace": namespace,
        "synchronize": True,
    }
    return rule_policy(
        name,
        namespace,
        match,
        generate=target | ({"data": {"data": values}} if values else {}) | generate,
        **(rule or {}),
    )


def literal(value):
    """Returns the value as CEL. A string in double braces is an expression."""
    if isinstance(value, dict):
        return "dyn({" + ", ".join(f"'{key}': {literal(one)}" for key, one in value.items()) + "})"
    if isinstance(value, list):
        return "dyn([" + ", ".join(map(literal, value)) + "])"
    return f"dyn({value[2:-2] if value.startswith('{{') else json.dumps(value)})"


def generating(name, namespace, data):
    """The same as a GeneratingPolicy; `data` is CEL."""
    made = f"{{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({{'name': '{name}-' + object.metadata.name}}), 'data': dyn({data})}}"
    return thing(
        "GeneratingPolicy",
        name,
        version=CEL,
        spec={
            "evaluation": {"synchronize": {"enabled": True}},
            "matchConstraints": rules("serviceaccounts", operations=("CREATE", "UPDATE")),
            "matchConditions": [{"name": "here", "expression": f"object.metadata.namespace == '{namespace}'"}],
            "generate": [{"expression": f"generator.Apply('{namespace}', [{made}])"}],
        },
    )


def on_delete(name, namespace):
    """A GeneratingPolicy that makes the ConfigMap NAME-TRIGGER when the trigger is deleted."""
    policy = generating(name, namespace, "{'v': '1'}")
    policy["spec"] |= {"evaluation": {}, "matchConstraints": rules("serviceaccounts", operations=["DELETE"])}
    return policy
