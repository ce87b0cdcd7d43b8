#!/usr/bin/env python3
"""Writes, CPU time and memory of the controllers, with a real API server.

  bench_controllers.py [reports] [clones] [memory]

Takes the binary that PORTCULLIS names, and the API server of `./dev e2e`.
"""

import collections
import contextlib
import http.client
import importlib
import os
import pathlib
import re
import sys
import time
from collections.abc import Iterator
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/e2e"))
# These modules are test code without type annotations, so they are imported dynamically.
common, objects = (importlib.import_module(name) for name in ("controllers.cases.common", "framework.objects"))


def cpu_seconds(pid: int) -> float:
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def start(site: Any, controllers: str = common.ALL) -> Any:
    replica = site.replica(controllers, "--shutdown-delay=0s", direct=True)
    wait_for_silence(replica)
    return replica


def wait_for_silence(replica: Any) -> None:
    """Wait until the controllers are idle. It reuses one connection, as a TLS handshake costs as much as ten writes."""
    last = None
    with contextlib.closing(
        http.client.HTTPSConnection("127.0.0.1", replica.port, context=replica.trust())
    ) as connection:
        while True:
            connection.request("GET", "/metrics")
            now = re.findall(
                r"^portcullis_controller_(leader|queued|writes_total)\S* (\S+)",
                connection.getresponse().read().decode(),
                re.M,
            )
            if now == last and {("leader", "1"), ("queued", "0")} <= set(now):
                return
            last = now
            time.sleep(3)


def api_writes(site: Any) -> collections.Counter[str]:
    """Return the writes of all clients to each resource, as the API server counts them."""
    counts: collections.Counter[str] = collections.Counter()
    pattern = (
        r'^apiserver_request_total{.*dry_run="".*,resource="(\w+)".*verb="(?:POST|PUT|PATCH|APPLY|DELETE)".*} (\d+)'
    )
    for resource, count in re.findall(pattern, site.kubectl("get", "--raw=/metrics")[1], re.M):
        counts[resource] += int(count)
    return counts


@contextlib.contextmanager
def measured(what: str, site: Any, replica: Any) -> Iterator[None]:
    api, written = int(pathlib.Path(site.work, "api.pid").read_text()), api_writes(site)
    before = {pid: cpu_seconds(pid) for pid in (replica.process.pid, api)}
    yield
    wait_for_silence(replica)
    ours, theirs = (cpu_seconds(pid) - before.get(pid, 0) for pid in (replica.process.pid, api))
    print(f"{what}: CPU {ours:.2f} s, API server {theirs:.2f} s; writes {dict(api_writes(site) - written)}", flush=True)


def label_policy(name: str, kind: str) -> Any:
    check = {"failureAction": "Audit", "pattern": {"metadata": {"labels": {name: "?*"}}}}
    return objects.classic(name, check, match={"kinds": [kind]}, spec={"background": True})


def reports(site: Any) -> None:
    site.put(common.account("default", "default"))
    for i in range(1000):
        labels = {f"label-{n}": "set" for n in range(1 if i % 4 else 2, 10)}
        site.put(
            objects.thing(
                "Pod", f"pod-{i}", "default", labels=labels, spec={"containers": [{"name": "app", "image": "app:1"}]}
            )
        )
    replica = start(site)
    with measured("1,000 Pods, 10 new policies, 1,250 failures", site, replica):
        site.enact(*(label_policy(f"label-{n}", "Pod") for n in range(10)))
    with measured("restart and rescan", site, replica):
        common.stop(replica)
        replica.start()


def clones(site: Any) -> None:
    source = objects.thing("ConfigMap", "source", "default", data={"v": "1"})
    site.put(source)
    replica = start(site)
    with measured("clone into 200 new Namespaces", site, replica):
        site.enact(
            common.generates(
                "clone",
                "team-*",
                match={"kinds": ["Namespace"]},
                name="clone",
                namespace=common.TRIGGER_NAME,
                clone={"namespace": "default", "name": "source"},
            )
        )
        for i in range(200):
            site.put(objects.thing("Namespace", f"team-{i}"))
    with measured("change the source", site, replica):
        site.patch(source, {"data": {"v": "2"}})


def memory(site: Any) -> None:
    replica = start(site, "--controllers=all")
    made = 0
    for count in (0, 2000, 20000):
        for i in range(made, count):
            site.must_create(
                objects.thing(
                    "ConfigMap", f"application-settings-{i}", "default", labels={"team": "a"}, data=objects.entries(20)
                )
            )
        if count and not made:
            site.enact(label_policy("team", "ConfigMap"))
        made = count
        wait_for_silence(replica)
        resident = replica.metric("process_resident_memory_bytes") / 2**20
        print(
            f"{count} objects, each with a report: {resident:.1f} MiB resident, {replica.peak_mib():.1f} MiB at peak",
            flush=True,
        )


def main() -> None:
    benchmarks = {"reports": reports, "clones": clones, "memory": memory}
    if not set(sys.argv[1:]) <= benchmarks.keys():
        sys.exit(__doc__)
    for name in sys.argv[1:] or benchmarks:
        with common.installed() as site:
            benchmarks[name](site)


if __name__ == "__main__":
    main()
