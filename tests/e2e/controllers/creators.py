#!/usr/bin/env python3
"""Many Namespaces are created at once while the API server restarts: creators [COUNT]

Under `failurePolicy: Fail`, each stored Namespace has its creator bound. Under `Ignore`, each one without its binding is counted.
"""

import concurrent.futures
import contextlib
import http.client
import os
import pathlib
import signal
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from controllers.cases.common import TRIGGER_NAME, generates, installed
from controllers.cases.false_reviews import REQUESTER, dropped
from controllers.cases.recorded_requests import user
from controllers.cases.revoked_access import BINDINGS, access
from framework.objects import RBAC, thing
from stage import NO_ANSWER, check, eventually, require

import server

COUNT = int(sys.argv[1]) if sys.argv[1:] else 50
CLIENTS = COUNT // 5 + 1
SIDES = {"closed": "Fail", "open": "Ignore"}


def binds_creator(side):
    match = {"kinds": ["Namespace"], "namespaces": None, "names": [side + "-*"], "operations": ["CREATE"]}
    target = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "name": "creator", "synchronize": False}
    policy = generates(side, TRIGGER_NAME, match=match, data=access("view", REQUESTER), **target)
    policy["spec"]["failurePolicy"] = SIDES[side]
    return policy


def create(name):
    """Each Namespace has a user of the same name, who tries until it is stored."""

    def is_stored():
        with contextlib.suppress(*NO_ANSWER):
            return site.create(thing("Namespace", name), dry=False, user=user(name)).status in (201, 409)

    require(name, lambda: stage.wait_for(is_stored, 300, 1))
    stored.append(name)


def unbound(side):
    found = site.api.req("GET", f"/apis/{RBAC}/v1/rolebindings?fieldSelector=metadata.name=creator")[2]["items"]
    creators = {one["metadata"]["namespace"]: one["subjects"][0]["name"] for one in found}
    return [name for name in stored if name.startswith(side) and creators.get(name) != name]


def counted():
    """A review that the API server gave up on never arrives, so only the API server can count that one."""
    with contextlib.closing(
        http.client.HTTPSConnection("127.0.0.1", server.PORTS.api, context=stage.probe_trust())
    ) as api:
        api.request("GET", "/metrics", headers={"Authorization": "Bearer admintoken"})
        lines = api.getresponse().read().decode().splitlines()
    # Kubernetes 1.38 serves this counter under two names.
    names = "apiserver_admission_webhook_fail_open_count", "apiserver_admission_webhook_fail_open_total"
    skipped = max(sum(int(line.split()[-1]) for line in lines if line.startswith(name)) for name in names)
    return dropped(replica) | {"not called": skipped}


with installed() as site, concurrent.futures.ThreadPoolExecutor(CLIENTS) as clients:
    site.put(*BINDINGS)
    replica = site.replica("--controllers=generate", direct=True)
    site.enact(*map(binds_creator, SIDES))
    stored = []
    requests = [clients.submit(create, f"{side}-{number}") for number in range(COUNT) for side in SIDES]
    require("the first half", lambda: len(stored) >= COUNT, 600)
    os.kill(server.alive(f"{site.work}/api.pid"), signal.SIGKILL)
    server.stop(site.work, ["api.pid"])
    server.start_api(site.work, site.binaries, stage.DISABLED)
    for request in requests:
        request.result()
    check("under Fail, each creator is bound", eventually(lambda: not unbound("closed"), 600, 3), unbound("closed"))
    check(
        "under Ignore, each other one is counted",
        eventually(lambda: len(unbound("open")) <= sum(counted().values()), 600, 3),
        (unbound("open"), counted()),
    )
    print(f"{COUNT} Namespaces on each side; unbound under Ignore: {len(unbound('open'))}; counted: {counted()}")
stage.finish()
