#!/usr/bin/env python3
"""Policies do what they say beside the real controller manager, and keep none of its controllers from working.

The tests share one replica and one controller manager. Each has a Namespace of its own, to which it confines its policies.
"""

import contextlib
import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs
from framework.installation import eventually, installed
from framework.objects import classic, grant, mutating, rules, thing
from stage import check

WRITES = ["CREATE", "UPDATE"]
COLLECTIONS = {"Pod": "/api/v1/namespaces/%s/pods", "ReplicaSet": "/apis/apps/v1/namespaces/%s/replicasets"}
MARK = "Object{metadata: Object.metadata{labels: {'marked': 'yes'}}}"
LABEL_EDIT = {"metadata": {"labels": {"edited": "yes"}}}


@contextlib.contextmanager
def controller_manager():
    command = [
        programs.component("kube-controller-manager"),
        f"--kubeconfig={site.kubectl.config}",
        "--controllers=deployment,replicaset,job,persistentvolume-binder,pvc-protection",
        "--pvclaimbinder-sync-period=1s",
        "--use-service-account-credentials",
        "--leader-elect=false",
        "--secure-port=0",
    ]
    with subprocess.Popen(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as process:
        try:
            yield
        finally:
            process.kill()


def template(name, **spec):
    return {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "app", "image": "app:1"}]} | spec}


def deployment(name, namespace, **pod):
    spec = {"selector": {"matchLabels": {"app": name}}, "template": template(name, **pod)}
    return thing("Deployment", name, namespace, "apps/v1", spec=spec)


def job(name, namespace, **spec):
    return thing("Job", name, namespace, "batch/v1", spec={"template": template(name, restartPolicy="Never")} | spec)


def created_for(workload, kind="Pod"):
    metadata = workload["metadata"]
    path = COLLECTIONS[kind] % metadata["namespace"] + f"?labelSelector=app%3D{metadata['name']}"
    return [one for one in site.api.req("GET", path)[2]["items"] if "deletionTimestamp" not in one["metadata"]]


def first_pod(workload):
    stage.require(f"a Pod of {workload['metadata']['name']}", lambda: created_for(workload))
    return created_for(workload)[0]


def is_marked(item):
    return "marked" in item["metadata"].get("labels", {})


def only_in(namespace):
    return {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}}}


def accepts(what, answer):
    check(what, answer.allowed, answer)


def test_an_older_job_can_be_labelled_suspended_and_resumed(namespace):
    running, waiting = job("running", namespace), job("waiting", namespace, suspend=True)
    site.put(running, waiting)
    first = first_pod(running)
    stage.require("the Job's start", lambda: "startTime" in site.get(running)["status"])
    # Kubernetes never lets `hostname` change, but a suspended Job may get a node selector.
    site.enact(
        classic(
            "job-pool",
            match={"kinds": ["Job"], "operations": WRITES, "namespaces": [namespace]},
            mutate={"patchStrategicMerge": {"spec": {"template": {"spec": {"nodeSelector": {"pool": "batch"}}}}}},
        ),
        mutating(
            "job-host",
            "[JSONPatch{op: 'add', path: '/spec/template/spec/hostname', value: 'batch'}]",
            match=rules("jobs", "batch", WRITES) | only_in(namespace),
        ),
    )

    def mutates_new_jobs():
        answer = site.create(job("new", namespace))
        return answer.allowed and {"nodeSelector", "hostname"} <= answer.document["spec"]["template"]["spec"].keys()

    stage.require("both mutations", mutates_new_jobs)
    accepts("an older Job gets a label", site.patch(running, LABEL_EDIT))
    accepts("it is suspended", site.patch(running, {"spec": {"suspend": True}}))

    def has_stopped():
        status = site.get(running)["status"]
        return not status.get("active") and any(one["type"] == "Suspended" for one in status.get("conditions", []))

    stage.require("the Job controller to stop it", has_stopped)
    accepts("it is resumed", site.patch(running, {"spec": {"suspend": False}}))
    check(
        "it gets a new Pod",
        eventually(lambda: any(one["metadata"]["uid"] != first["metadata"]["uid"] for one in created_for(running))),
    )
    accepts("a Job that has never started is resumed", site.patch(waiting, {"spec": {"suspend": False}}))
    spec = first_pod(waiting)["spec"]
    check("its Pod has the node selector", spec.get("nodeSelector") == {"pool": "batch"}, spec)


def test_an_excluded_name_covers_only_the_pods_of_its_workload(namespace):
    excluded = {"excludeResourceRules": [rules("pods")["resourceRules"][0] | {"resourceNames": ["api", "import"]}]}
    site.enact(mutating("mark-pods", MARK, match=rules("pods") | excluded | only_in(namespace)))
    probe = thing("Pod", "probe", namespace, spec=template("probe")["spec"])
    stage.require("the mutation", lambda: is_marked(site.create(probe).document))
    workloads = [deployment(name, namespace) for name in ("api", "api-admin", "apiary")]
    workloads += [job(name, namespace) for name in ("import", "import-all")]
    site.put(*workloads)
    marked = [one["metadata"]["name"] for one in workloads if is_marked(first_pod(one))]
    check("only the Pods of other workloads are mutated", marked == ["api-admin", "apiary", "import-all"], marked)


def test_the_targets_in_a_frozen_namespace_are_spared(namespace):
    # The controller lists and writes targets in the order of their namespaces, so the frozen one comes first.
    site.namespace("a-frozen", frozen="true")
    site.namespace("b-open", team="blue")
    frozen, thawed = (
        thing("ConfigMap", "settings", name, labels={"reloads": "yes"}) for name in ("a-frozen", "b-open")
    )
    site.put(frozen, thawed)
    is_thawed = "namespaceObject.?metadata.?labels.?frozen.orValue('') != 'true'"
    team = "string(namespaceObject.?metadata.?labels.?team.orValue('none'))"
    policy = mutating(
        "reload",
        MARK.replace("'yes'", team),
        match=rules("secrets") | only_in(namespace),
        evaluation={"mutateExisting": {"enabled": True}},
        targetMatchConstraints=rules() | {"objectSelector": {"matchLabels": {"reloads": "yes"}}},
        targetMatchConditions=[{"name": "thawed", "expression": is_thawed}],
    )
    site.put(thing("Secret", "trigger", namespace))
    (site.folder / "reload.json").write_text(json.dumps(policy))
    command = [stage.BINARY, "scan", "reload.json", "--plan", f"--kubeconfig={site.kubectl.config}"]
    done = subprocess.run(command, cwd=site.folder, capture_output=True, text=True, check=False)
    check("scan --plan names only the other target", "b-open" in done.stdout and "a-frozen" not in done.stdout, done)
    read = "/api/v1/namespaces/a-frozen"
    replica.proxy.fault = lambda target: 403 if target == read else None
    site.enact(policy)
    stage.require("the controller to try again", lambda: replica.proxy.calls.count(("GET", read)) >= 2)
    check("a Namespace that cannot be read changes no target in it", not is_marked(site.get(frozen)), site.get(frozen))
    replica.proxy.heal()
    stage.require("the mutation of the other target", lambda: is_marked(site.get(thawed)))
    labels = site.get(thawed)["metadata"]["labels"]
    check("it has read its own Namespace", labels["marked"] == "blue", labels)
    check("the target in the frozen Namespace is unchanged", not is_marked(site.get(frozen)), site.get(frozen))


def test_a_rule_about_the_requester_denies_updates_but_a_claim_is_bound(namespace):
    platform = {"username": "pat", "groups": ["system:masters", "platform"]}
    stranger = {"username": "sam", "groups": ["system:masters"]}
    site.enact(
        classic(
            "platform-only",
            match={"kinds": ["PersistentVolumeClaim"], "operations": [*WRITES, "DELETE"], "namespaces": [namespace]},
            exclude={"any": [{"subjects": [{"kind": "Group", "name": "platform"}]}]},
        )
    )
    size, modes = {"storage": "1Gi"}, {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
    claim = thing("PersistentVolumeClaim", "data", namespace, spec=modes | {"resources": {"requests": size}})
    claim["metadata"]["finalizers"] = ["example.com/backup"]
    stage.require("the denial", lambda: site.create(claim, user=stranger).is_denied_by("platform-only"))
    site.put(thing("PersistentVolume", "disk", spec=modes | {"capacity": size, "hostPath": {"path": "/data"}}))
    accepts("the platform team creates a claim", site.create(claim, dry=False, user=platform))
    check("the volume binder binds it", eventually(lambda: site.get(claim)["status"]["phase"] == "Bound"))
    answer = site.patch(claim, LABEL_EDIT, user=stranger)
    check("another user cannot update it", answer.is_denied_by("platform-only"), answer)
    accepts("the platform team can", site.patch(claim, LABEL_EDIT, user=platform))
    accepts("and deletes it", stage.Answer(*site.api.req("DELETE", site.api.obj_path(claim), user=platform)))
    check(
        "Kubernetes removes its own finalizer",
        eventually(lambda: site.get(claim)["metadata"]["finalizers"] == ["example.com/backup"]),
    )
    accepts("an operator removes the last one", site.patch(claim, {"metadata": {"finalizers": None}}, user=stranger))
    check("the claim is gone", site.get(claim).get("code") == 404, site.get(claim))


def test_a_rule_for_pods_reads_the_namespace_of_a_deployment(namespace):
    older = deployment("older", namespace)
    site.put(older)
    first_pod(older)
    pods = {"kinds": ["Pod"], "operations": WRITES, "namespaces": [namespace]}
    outside_infra = {"key": "{{ request.object.metadata.namespace }}", "operator": "NotEquals", "value": "infra"}
    home = {"metadata": {"annotations": {"home": "{{ request.object.metadata.namespace || 'none' }}"}}}
    site.enact(
        classic(
            "no-host",
            {"pattern": {"spec": {"=(hostNetwork)": False}}},
            match=pods,
            preconditions={"all": [outside_infra]},
        ),
        classic("home", match=pods, mutate={"patchStrategicMerge": home}),
    )
    violating = deployment("bad", namespace, hostNetwork=True)
    stage.require("the denial", lambda: site.create(violating).is_denied_by("no-host"))
    compliant = deployment("web", namespace)
    answer = site.create(compliant, dry=False)
    if check("a compliant Deployment is admitted", answer.allowed, answer):
        annotations = answer.document["spec"]["template"]["metadata"].get("annotations")
        check("its template is mutated", annotations == {"home": namespace}, annotations)
        check("its Pod is created", first_pod(compliant)["metadata"]["annotations"] == {"home": namespace})
    # An edit of annotations raises the generation, so the status shows when the controller has seen both edits.
    accepts("an older Deployment gets a label", site.patch(older, LABEL_EDIT))
    accepts("and an annotation", site.patch(older, {"metadata": {"annotations": {"edited": "yes"}}}))
    generation = site.get(older)["metadata"]["generation"]
    stage.require("the Deployment controller", lambda: site.get(older)["status"]["observedGeneration"] >= generation)
    check("that starts no rollout", len(created_for(older, "ReplicaSet")) == 1, site.get(older)["spec"]["template"])


with installed() as site, controller_manager():
    # The permission to read Namespaces must come from deploy/cluster.
    site.put(
        *grant("targets", "", "configmaps", "update"),
        *grant("journal", "", "secrets", "create update patch delete"),
        *grant("leases", "coordination.k8s.io", "leases", "*"),
    )
    replica = site.replica("--controllers=mutate-existing")
    for number, (title, test) in enumerate(stage.find_tests(globals())):
        site.namespace(f"test-{number}")
        stage.run_test(title, test, f"test-{number}", log=lambda: replica.log()[-1500:])
stage.finish()
