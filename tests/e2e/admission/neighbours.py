#!/usr/bin/env python3
"""Each outgoing connection meets each way to fail, in a network namespace with no route out. Three rules hold:

1. Probes, and requests that need no connection, are answered meanwhile. Threads and memory stay bounded.
2. If another address or login works, the verdict is right. Otherwise there is none, and the message names what failed.
3. When the neighbour is back, also with a new CA and token, the replica recovers without a restart.
"""

import argparse
import concurrent.futures
import contextlib
import copy
import itertools
import os
import pathlib
import resource
import sys
import time
import traceback

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from framework.whole_cluster.isolation import isolate

isolate()
import stage
from stage import check, wait_for

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from framework.network.mocks import IPV6, Fault
from framework.network.scenes import SCENES, Scene, add_address
from registries import Key, running_registry
from scenario import Object

BURST = 20  # more than the 16 calls that run at a time
MORE_THREADS, MORE_KIB = 24, 32 * 1024 * stage.SLOWDOWN
ANSWER_SECONDS = 10 * stage.SLOWDOWN  # for a probe and a request together


def admit(scene: Scene, document: Object) -> str:
    """With the default timeout of a webhook."""
    return scene.replica.admit(copy.deepcopy(document), min(10 * stage.SLOWDOWN, 30))


def verdict(scene: Scene, document: Object) -> str:
    """On a busy machine, the mocks can be too slow for one request. A lasting fault fails all three."""
    for _ in range(3):
        if not (answer := admit(scene, document)).startswith("no verdict"):
            break
    return answer


def wrong_verdicts(scene: Scene) -> str:
    good, bad = verdict(scene, scene.good), verdict(scene, scene.bad)
    return "" if good == "allowed" and bad.startswith("denied") else f"{good}; {bad}"


def check_outage(name: str, scene: Scene, fault: Fault) -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        other = scene.with_default and pool.submit(admit, scene, scene.with_default)
        answer = admit(scene, scene.good)
    check(f"{name}: there is no verdict", answer.startswith("no verdict"), answer)
    # On a busy machine, a request can run out of time before its call reports where it hangs.
    check(
        f"{name}: the outage is named",
        scene.named in answer or any(scene.named in admit(scene, scene.good) for _ in range(4)),
        answer,
    )
    if other:
        expected = "allowed" if fault in scene.uses_default else "no verdict"
        check(f"{name}: {expected} with a default", other.result().startswith(expected), other.result())


def check_bursts(name: str, scene: Scene) -> None:
    replica, end = scene.replica, time.monotonic() + options.seconds
    threads, memory = [replica.status("Threads")], replica.status("VmRSS")
    delays, local, answers = [], [], []
    with concurrent.futures.ThreadPoolExecutor(BURST) as pool:
        while not answers or time.monotonic() < end:
            if scene.neighbour is scene.dns:
                scene.reset_connections()
            answers += [pool.submit(replica.admit, copy.deepcopy(scene.bad), 3) for _ in range(BURST)]
            while True:
                begin = time.monotonic()
                local.append(replica.ready() and "local says no" in replica.ask(stage.config_map("a")))
                delays.append(time.monotonic() - begin)
                threads.append(replica.status("Threads"))
                time.sleep(1)
                if all(answer.done() for answer in answers):
                    break
    check(f"{name}: others are answered", all(local) and max(delays) < ANSWER_SECONDS, (local, max(delays)))
    check(f"{name}: threads are bounded", max(threads) <= threads[0] + MORE_THREADS, threads)
    grown = replica.status("VmRSS") - memory
    check(f"{name}: memory is bounded", grown < MORE_KIB, f"{grown} KiB more")
    check(f"{name}: nothing forbidden is admitted", all(answer.result() != "allowed" for answer in answers))


def check_recovery(name: str, scene: Scene) -> None:
    if not check(name, wait_for(lambda: not wrong_verdicts(scene), 30 + options.seconds, pause=0.5)):
        print(wrong_verdicts(scene))


def play(number: int, name: str, kind: type[Scene], fault: Fault) -> None:
    # The system's resolver waits that long before it asks the next name server.
    dns_timeout = 1 if fault is Fault.DEAD_IPV6 else 5
    try:
        with contextlib.closing(kind(number, registry, key, dns_timeout)) as scene:
            scene.neighbour.fail(fault)
            if scene.named and fault is not Fault.DEAD_IPV6:
                check_outage(name, scene, fault)
                check_bursts(name, scene)
            else:
                wrong = wrong_verdicts(scene)
                check_bursts(name, scene)
                wrong = wrong or wrong_verdicts(scene)
                check(f"{name}: the verdicts are right", not wrong, wrong)
            scene.neighbour.fail(Fault.NONE)
            check_recovery(f"{name}: it recovers", scene)
            scene.rotate()
            check_recovery(f"{name}: it follows a new CA and token", scene)
    except Exception, SystemExit:
        check(name, False, traceback.format_exc())


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("parts", nargs="*", default=[""], help="of names such as Proxy/dropped")
parser.add_argument(
    "--seconds", type=int, default=0, help="how long the bursts go on; above 30, known addresses expire"
)
options = parser.parse_args()
for variable in [name for name in os.environ if name.lower().endswith("_proxy") or name == "SSL_CERT_FILE"]:
    del os.environ[variable]
most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
resource.setrlimit(resource.RLIMIT_NOFILE, (min(most_files, 8192), most_files))
for address in IPV6:
    add_address(address)
without_route = {"advertise-address": "127.0.0.1", "endpoint-reconciler-type": "none"}
with stage.shared_server(without_route) as shared, running_registry() as registry:
    cluster = stage.Stage(shared)
    cluster.must_create(stage.config_map("allowed") | {"data": {"name": "good"}})
    key = Key(registry.directory / "key")
    registry.sign("signed", registry.push("signed"), key)
    registry.push("unsigned")
    registry.load_recorded("keyless/bundle")
    with concurrent.futures.ThreadPoolExecutor(len(SCENES)) as cells:
        for number, (fault, kind) in enumerate(itertools.product(Fault, SCENES)):
            name = f"{kind.__name__}/{fault.value}"
            if fault is not Fault.NONE and any(part in name for part in options.parts):
                cells.submit(play, number, name, kind, fault)
stage.finish()
