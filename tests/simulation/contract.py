#!/usr/bin/env python3
"""What the simulation relies on in an API server and its controller manager: contract.py SIMULATOR

This runs the checks against the API server in memory. tests/e2e/controllers/api_contract.py runs the same ones against a real server.
"""

import base64
import datetime
import email.utils
import json
import pathlib
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "harness"))
from finding import find_tests  # noqa: E402

NS = "contract"
JSON = "application/json"
MAPS, SECRETS = (f"/api/v1/namespaces/{NS}/{name}" for name in ("configmaps", "secrets"))
DEPLOYMENTS, JOBS = f"/apis/apps/v1/namespaces/{NS}/deployments", f"/apis/batch/v1/namespaces/{NS}/jobs"
REVISION = "deployment.kubernetes.io/revision"
POD = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "app"}]}}


class Client:
    """`send` takes a method, a target, a body, its type and an Accept header, and returns the status, the text and the Date header of the response."""

    def __init__(self, send, patience):
        self.send, self.patience = send, patience

    def call(self, method, target, body=None, accept=JSON, applies=False):
        patch = "application/apply-patch+yaml" if applies else "application/merge-patch+json"
        text = "" if body is None else json.dumps(body)
        status, text, _ = self.send(method, target, text, patch if method == "PATCH" else JSON, accept)
        return status, json.loads(text)

    def must(self, method, target, body=None):
        status, answer = self.call(method, target, body)
        assert status < 300, (method, target, answer)
        return answer

    def create(self, path, name, manager="first", metadata=None, **members):
        return self.must(
            "POST", f"{path}?fieldManager={manager}", {"metadata": {"name": name} | (metadata or {})} | members
        )

    def apply(self, name, manager, data, options=""):
        """Applies a ConfigMap on the server side, and returns the status and the answer."""
        manifest = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}
        return self.call("PATCH", f"{MAPS}/{name}?fieldManager={manager}{options}", manifest, applies=True)

    def find(self, path):
        status, answer = self.call("GET", path)
        return answer if status == 200 else None

    def events(self, path, since, selector):
        target = f"{path}?watch=1&timeoutSeconds=1&resourceVersion={since}&{selector}"
        text = self.send("GET", target, "", JSON, JSON)[1]
        return [json.loads(line) for line in text.splitlines()]

    def wait(self, what, condition):
        end = time.monotonic() + self.patience
        while not condition():
            assert time.monotonic() < end, f"it never happens that {what}"
            time.sleep(0.05)


def version(o):
    return int(o["metadata"]["resourceVersion"])


def managers(o):
    return {(entry["manager"], entry.get("subresource", "")): entry for entry in o["metadata"].get("managedFields", [])}


def owned_by(o):
    return {
        "ownerReferences": [
            {
                "apiVersion": o["apiVersion"],
                "kind": o["kind"],
                "name": o["metadata"]["name"],
                "uid": o["metadata"]["uid"],
            }
        ]
    }


def deployment(api, name):
    api.create(DEPLOYMENTS, name, spec={"replicas": 0, "selector": {"matchLabels": {"a": "b"}}, "template": POD})
    path = f"{DEPLOYMENTS}/{name}"
    api.wait("it has a revision", lambda: REVISION in api.find(path)["metadata"].get("annotations", {}))
    return path


def test_a_name_gets_a_new_uid(api):
    first = api.create(MAPS, "uid")
    assert api.call("POST", MAPS, {"metadata": {"name": "uid"}})[0] == 409
    api.must("DELETE", MAPS + "/uid")
    status, missing = api.call("GET", MAPS + "/uid")
    assert (status, missing["details"]["name"]) == (404, "uid")
    second = api.create(MAPS, "uid")
    assert first["metadata"]["uid"] != second["metadata"]["uid"] and version(first) < version(second)
    assert api.call("PUT", MAPS + "/uid", first)[0] == 409
    assert api.call("DELETE", MAPS + "/uid", {"preconditions": {"uid": first["metadata"]["uid"]}})[0] == 409


def test_an_answer_is_dated_by_the_clock_of_the_timestamps(api):
    made = api.create(MAPS, "dated")
    created = datetime.datetime.fromisoformat(made["metadata"]["creationTimestamp"])
    for target in ("/dated", "/missing", f"?watch=1&timeoutSeconds=1&resourceVersion={version(made)}"):
        date = api.send("GET", MAPS + target, "", JSON, JSON)[2]
        sent = email.utils.parsedate_to_datetime(date)
        assert date == email.utils.format_datetime(sent, usegmt=True)
        assert 0 <= (sent - created).total_seconds() <= 1 + api.patience


def test_an_old_version_conflicts(api):
    old = api.create(MAPS, "conflict", data={"v": "1"})
    api.must("PUT", MAPS + "/conflict", old | {"data": {"v": "2"}})
    assert api.call("PUT", MAPS + "/conflict", old | {"data": {"v": "3"}})[0] == 409
    assert api.call("DELETE", MAPS + "/conflict", {"preconditions": {"resourceVersion": str(version(old))}})[0] == 409
    assert api.find(MAPS + "/conflict")["data"] == {"v": "2"}


def test_an_update_without_a_change_and_a_dry_run_store_nothing(api):
    made = api.create(MAPS, "same", data={"v": "1"})
    assert api.must("PUT", MAPS + "/same?fieldManager=second", made) == made
    assert api.must("PUT", MAPS + "/same?dryRun=All", made | {"data": {"v": "2"}})["data"] == {"v": "2"}
    assert api.find(MAPS + "/same") == made
    assert api.events(MAPS, version(made), "fieldSelector=metadata.name%3Dsame") == []


def test_a_selector_watch_shows_objects_enter_and_leave(api):
    made = api.create(MAPS, "watched")
    patches = (
        {"metadata": {"labels": {"seen": "1"}}},
        {"data": {"v": "1"}},
        {"metadata": {"labels": None}},
        {"data": {"v": "2"}},
    )
    written = [api.must("PATCH", MAPS + "/watched", patch) for patch in patches]
    events = api.events(MAPS, version(made), "labelSelector=seen")
    assert [(one["type"], version(one["object"])) for one in events] == list(
        zip(("ADDED", "MODIFIED", "DELETED"), map(version, written))
    )
    assert events[2]["object"]["metadata"]["labels"] == {"seen": "1"}, "it leaves in its last selected state"


def test_all_pages_show_one_moment(api):
    for name in "abc":
        api.create(MAPS, f"page-{name}", metadata={"labels": {"paged": "yes"}}, data={"v": "1"})
    query = MAPS + "?labelSelector=paged%3Dyes&limit=2"
    first = api.call("GET", query, accept="application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1")[1]
    assert len(first["items"]) == 2 and "data" not in first["items"][0]
    api.must("DELETE", MAPS + "/page-c")
    second = api.must("GET", f"{query}&continue={first['metadata']['continue']}")
    assert [item["metadata"]["name"] for item in second["items"]] == ["page-c"] and version(second) == version(first)


def test_managed_fields_name_who_has_changed_a_field(api):
    api.create(MAPS, "managed", data={"a": "1", "b": "1", "c": "1"})
    removed = api.must("PATCH", MAPS + "/managed?fieldManager=remover", {"data": {"c": None}})
    assert list(managers(removed)) == [("first", "")], "a removal leaves no trace"
    edited = managers(api.must("PATCH", MAPS + "/managed?fieldManager=editor", {"data": {"a": "2", "b": "1"}}))
    assert edited["editor", ""]["fieldsV1"] == {"f:data": {"f:a": {}}} and edited["editor", ""]["time"]
    assert edited["first", ""]["fieldsV1"] == {"f:data": {".": {}, "f:b": {}}}
    annotated = api.must("PATCH", MAPS + "/managed?fieldManager=backup", {"metadata": {"annotations": {"x": "y"}}})
    assert list(managers(annotated)["backup", ""]["fieldsV1"]) == ["f:metadata"]
    del annotated["metadata"]["annotations"]
    restored = api.must("PUT", MAPS + "/managed?fieldManager=first", annotated | {"data": {"a": "1", "b": "1"}})
    assert list(managers(restored)) == [("first", "")], "whoever has lost all fields is no longer named"


def test_an_apply_removes_only_what_nobody_else_owns(api):
    status, made = api.apply("applied", "first", {"a": "1", "b": "1", "c": "1"})
    entry = managers(made)["first", ""]
    assert (status, entry["operation"], "time" in entry) == (201, "Apply", True)
    assert entry["fieldsV1"] == {"f:data": {"f:a": {}, "f:b": {}, "f:c": {}}}
    assert api.apply("applied", "first", made["data"]) == (200, made)
    shared = api.apply("applied", "second", {"b": "1"})[1]
    assert version(shared) > version(made) and managers(shared)["first", ""] == entry
    assert "time" not in managers(shared)["second", ""], "an apply that changes no value gets no time"
    assert api.apply("applied", "first", {"a": "2"})[1]["data"] == {"a": "2", "b": "1"}


def test_an_apply_takes_a_field_only_by_force(api):
    api.create(MAPS, "forced", data={"a": "1", "b": "1"})
    assert api.apply("forced", "second", {"a": "2"})[0] == 409
    forced = api.apply("forced", "second", {"a": "2"}, "&force=true")[1]
    assert forced["data"] == {"a": "2", "b": "1"}
    assert managers(forced)["first", ""]["fieldsV1"] == {"f:data": {".": {}, "f:b": {}}}
    updated = api.must("PATCH", MAPS + "/forced?fieldManager=second", {"data": {"c": "1"}})
    entries = updated["metadata"]["managedFields"]
    assert sorted(one["operation"] for one in entries if one["manager"] == "second") == ["Apply", "Update"]


def test_a_backup_tool_can_put_managed_fields_back(api):
    original = api.create(MAPS, "original", data={"a": "1"})
    api.create(MAPS, "restored", manager="backup", data={"a": "1"})
    saved = {"metadata": {"managedFields": original["metadata"]["managedFields"]}}
    assert managers(api.must("PATCH", MAPS + "/restored?fieldManager=backup", saved)) == managers(original)


def test_scale_changes_the_object_and_leaves_no_time(api):
    path = deployment(api, "scaled")
    api.must("PATCH", path + "/scale?fieldManager=autoscaler", {"spec": {"replicas": 2}})
    stored = api.find(path)
    assert stored["spec"]["replicas"] == 2 and "time" not in managers(stored)["autoscaler", "scale"]


def test_status_changes_annotations_and_nothing_else(api):
    path = deployment(api, "status")
    patch = {"metadata": {"annotations": {"seen": "1"}, "labels": {"seen": "1"}}, "spec": {"replicas": 5}}
    stored = api.must("PATCH", path + "/status?fieldManager=operator", patch)
    assert stored["metadata"]["annotations"]["seen"] == "1" and ("operator", "status") in managers(stored)
    assert stored["spec"]["replicas"] == 0 and "seen" not in stored["metadata"].get("labels", {})


def test_a_rollout_writes_the_revision_through_status(api):
    path = deployment(api, "rolled")
    api.must("PATCH", path, {"spec": {"template": {"metadata": {"annotations": {"restart": "1"}}}}})
    api.wait("it has the next revision", lambda: api.find(path)["metadata"]["annotations"][REVISION] == "2")
    entry = managers(api.find(path))["kube-controller-manager", "status"]
    assert f"f:{REVISION}" in entry["fieldsV1"]["f:metadata"]["f:annotations"]


def test_a_finalizer_delays_a_deletion(api):
    api.create(MAPS, "final", metadata={"finalizers": ["example.com/held"]})
    api.must("DELETE", MAPS + "/final")
    assert api.find(MAPS + "/final")["metadata"]["deletionTimestamp"]
    api.must("PATCH", MAPS + "/final", {"metadata": {"finalizers": None}})
    assert not api.find(MAPS + "/final")


def test_a_job_orphans_its_dependents_by_default(api):
    pod = {"spec": POD["spec"] | {"restartPolicy": "Never"}}
    for name in ("orphaning", "cascading", "not-orphaning"):
        api.create(MAPS, name, metadata=owned_by(api.create(JOBS, name, spec={"template": pod})))
    api.must("DELETE", JOBS + "/cascading", {"propagationPolicy": "Background"})
    api.wait("the dependent is collected", lambda: not api.find(MAPS + "/cascading"))
    api.must("DELETE", JOBS + "/not-orphaning", {"orphanDependents": False})
    api.wait("the other spelling of Background does the same", lambda: not api.find(MAPS + "/not-orphaning"))
    api.must("DELETE", JOBS + "/orphaning")
    api.wait("the Job is gone", lambda: not api.find(JOBS + "/orphaning"))
    assert "ownerReferences" not in api.find(MAPS + "/orphaning")["metadata"]


def test_another_finalizer_outlasts_an_orphaning(api):
    owner = api.create(MAPS, "slow-owner", metadata={"finalizers": ["example.com/held"]})
    api.create(MAPS, "released", metadata=owned_by(owner))
    api.must("DELETE", MAPS + "/slow-owner", {"propagationPolicy": "Orphan"})
    api.wait("the orphaning ends", lambda: "orphan" not in api.find(MAPS + "/slow-owner")["metadata"]["finalizers"])
    assert "ownerReferences" not in api.find(MAPS + "/released")["metadata"]
    api.must("PATCH", MAPS + "/released", {"metadata": owned_by(owner)})
    api.must("PATCH", MAPS + "/slow-owner", {"metadata": {"finalizers": None}})
    api.wait("a dependent that has got its owner back is collected", lambda: not api.find(MAPS + "/released"))


def test_a_namespace_goes_with_its_content(api):
    spaces, maps = "/api/v1/namespaces", "/api/v1/namespaces/brief/configmaps"
    first = api.create(spaces, "brief")
    api.create(maps, "plain")
    api.create(maps, "slow", metadata={"finalizers": ["example.com/held"]})
    api.must("DELETE", spaces + "/brief")
    api.wait("its content is deleted", lambda: not api.find(maps + "/plain"))
    api.must("PATCH", spaces + "/brief", {"metadata": {"labels": {"late": "yes"}}})
    assert api.find(spaces + "/brief")["metadata"]["deletionTimestamp"]
    status, answer = api.call("POST", maps, {"metadata": {"name": "late"}})
    assert status == 403, (status, answer)
    api.must("PATCH", maps + "/slow", {"metadata": {"finalizers": None}})
    api.wait("it is gone", lambda: api.call("POST", maps, {"metadata": {"name": "late"}})[0] == 404)
    assert api.create(spaces, "brief")["metadata"]["uid"] != first["metadata"]["uid"]


def test_a_secret_holds_one_mebibyte(api):
    made = api.create(SECRETS, "full", stringData={"v": "x"})
    assert (made["data"], made["type"], "stringData" in made) == ({"v": "eA=="}, "Opaque", False)
    api.must("PATCH", SECRETS + "/full", {"data": {"v": base64.b64encode(bytes(2**20)).decode()}})
    status, answer = api.call("PATCH", SECRETS + "/full", {"data": {"w": "eA=="}})
    assert (status, answer["details"]["causes"][0]["reason"]) == (422, "FieldValueTooLong")


def test_a_role_binding_gets_another_user_in_place(api):
    group = "rbac.authorization.k8s.io"
    path = f"/apis/{group}/v1/namespaces/{NS}/rolebindings"
    ann, bob = ([{"apiGroup": group, "kind": "User", "name": name}] for name in ("ann", "bob"))
    made = api.create(path, "owner", roleRef={"apiGroup": group, "kind": "Role", "name": "r"}, subjects=ann)
    changed = api.must("PUT", path + "/owner?fieldManager=second", made | {"subjects": bob})
    assert (changed["subjects"], changed["metadata"]["uid"]) == (bob, made["metadata"]["uid"])
    owned = {entry["manager"]: list(entry["fieldsV1"]) for entry in changed["metadata"]["managedFields"]}
    assert owned == {"first": ["f:roleRef"], "second": ["f:subjects"]}
    api.must("DELETE", path + "/owner")
    assert api.find(path + "/owner") is None


def test_a_claim_gets_another_label_in_place(api):
    path = f"/api/v1/namespaces/{NS}/persistentvolumeclaims"
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    made = api.create(path, "files", spec=spec)
    changed = api.must("PATCH", path + "/files", {"metadata": {"labels": {"plan": "premium"}}})
    assert (changed["spec"], changed["metadata"]["uid"]) == (made["spec"], made["metadata"]["uid"])
    assert changed["metadata"]["labels"] == {"plan": "premium"}


def results(api):
    """Yields the name of each check, and what is wrong; an empty text if nothing is."""
    api.create("/api/v1/namespaces", NS)
    for name, test in find_tests(globals(), parts=[]):
        try:
            test(api)
            yield name, ""
        except (AssertionError, KeyError) as error:
            line = error.__traceback__.tb_next.tb_lineno
            yield name, f"line {line}: {error!r}"


def aborts(simulator, **request):
    done = subprocess.run(
        [simulator, "--serve"], input=json.dumps(request) + "\n", capture_output=True, text=True, check=False
    )
    return done.returncode != 0 and "does not model" in done.stderr


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with subprocess.Popen([sys.argv[1], "--serve"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:

        def send(method, target, body, content_type, accept):
            print(
                json.dumps({"method": method, "target": target, "body": body, "type": content_type, "accept": accept}),
                file=server.stdin,
                flush=True,
            )
            answer = json.loads(server.stdout.readline())
            return answer["status"], answer.get("body", ""), answer["date"]

        found = dict(results(Client(send, patience=0)))
    for method, target in (
        ("GET", "/api/v1/pods"),
        ("GET", MAPS + "?labelSelector=a,b"),
        ("DELETE", MAPS),
        ("PUT", MAPS + "/a?force=true"),
    ):
        found[f"{method} {target}"] = (
            "" if aborts(sys.argv[1], method=method, target=target) else "the server does not abort"
        )
    failed = [f"FAIL {name}: {problem}" for name, problem in found.items() if problem]
    print(*failed, f"{len(found) - len(failed)} passed, {len(failed)} failed", sep="\n")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
