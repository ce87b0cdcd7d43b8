#!/usr/bin/env python3
"""The image figures of bench/README.md: bench_images.py LOAD, where LOAD is the program built from bench/load.cc.

Needs docker-registry, cosign 3 and GNU time on PATH. PORTCULLIS names the binary.
"""

import concurrent.futures
import json
import os
import pathlib
import statistics
import subprocess
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests/cli"))
from registries import Cosign, Front, Key, Registry, Webhook, cel_images, classic_images, review_of, running_registry
from scenario import BINARY, PINNED, Object, dump, pod

IMAGES = 50
RUNS = 5


def report(name: str, runs: list[dict[str, float]]) -> None:
    print(name, {figure: round(statistics.median(run[figure] for run in runs), 2) for figure in runs[0]}, flush=True)


def measure(command: list[Any], front: Front, cosign: Cosign) -> dict[str, float]:
    front.requests.clear()
    peak = front.registry.directory / "peak"
    # Run the command through `time`, because a child's peak memory starts at its parent's.
    process = subprocess.Popen(
        ["time", "-f%M", "-o", peak, *command],
        env=cosign.environment,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, command
    requests = sum(path.startswith("/v2/") and path != "/v2/" for path in front.requests)
    return {
        "cpu_ms": 1000 * (usage.ru_utime + usage.ru_stime),
        "peak_mib": int(peak.read_text()) / 1024,
        "requests": requests,
    }


def command_line(registry: Registry, front: Front, bundle: bool) -> None:
    kind = "bundles" if bundle else "tags"
    cosign, names = Cosign(front, kind), [f"{kind}/app{i}" for i in range(IMAGES)]
    cosign.sign(*(f"{registry.address}/{name}@{registry.push(name)}" for name in names), bundle=bundle)
    images = [f"{front.address}/{name}:v1" for name in names]
    pods = registry.directory / "pods.yaml"
    pods.write_text(dump(*(pod(f"p{i}", image) for i, image in enumerate(images))))
    commands = {
        "cosign": [
            "cosign",
            "verify",
            f"--key={cosign.prefix}.pub",
            "--insecure-ignore-tlog",
            f"--new-bundle-format={bundle}",
            *images,
        ]
    }
    for name, policy in (
        ("classic", classic_images(cosign.public, type="SigstoreBundle" if bundle else "Cosign")),
        ("cel", cel_images(cosign.public)),
    ):
        (registry.directory / f"{name}.yaml").write_text(dump(policy))
        commands[name] = [BINARY, "apply", f"{registry.directory}/{name}.yaml", "-r", str(pods), "--registry"]
    runs = [{name: measure(command, front, cosign) for name, command in commands.items()} for _ in range(RUNS)]
    for name in commands:
        report(f"{IMAGES} {kind}, {name}", [run[name] for run in runs])


def load(server: Webhook, sent: Object, part: str = "validate", rate: int = 0) -> dict[str, float]:
    assert server.admit(sent) == "allowed"
    bodies = server.folder / "bodies.jsonl"
    bodies.write_bytes(review_of(sent) + b"\n")
    words = [sys.argv[1], server.port, f"/admit/{part}/fail", bodies, 8, rate, 3 * rate or 20000, server.process.pid]
    result = json.loads(subprocess.run([str(word) for word in words], check=True, capture_output=True).stdout)
    (answers,) = result["answers"].values()
    return {"cpu_us": result["cpu_us"], "p99_ms": answers["p99_ms"]}


def admission(registry: Registry, front: Front) -> None:
    key = Key(registry.directory / "key")
    sent = pod(image=f"{front.address}/app@{registry.sign('app', registry.push('app'), key)}")
    with (
        Webhook(registry, [PINNED]) as ordinary,
        Webhook(registry, [classic_images(key.public)]) as classic,
        Webhook(registry, [cel_images(key.public)]) as cel,
    ):
        assert classic.admit(sent) == cel.admit(sent) == "allowed"
        front.requests.clear()
        calls = {
            "ordinary policy": (ordinary, "validate"),
            "classic, mutating": (classic, "mutate"),
            "classic, validating": (classic, "validate"),
            "cel, mutating": (cel, "mutate"),
            "cel, validating": (cel, "validate"),
        }
        runs = [{name: load(server, sent, part) for name, (server, part) in calls.items()} for _ in range(RUNS)]
        for name in calls:
            report(f"verified digest, {name}", [run[name] for run in runs])
        print("registry requests:", len(front.requests))
        front.hook = front.stall
        calm, stalled = [], []
        for _ in range(RUNS):
            calm.append(load(classic, sent, rate=1000))
            with concurrent.futures.ThreadPoolExecutor(64) as pool:
                waiting = [pool.submit(classic.admit, pod(image=f"{front.address}/app:t{i}"), 9) for i in range(64)]
                concurrent.futures.wait(waiting, timeout=1.5)
                stalled.append(load(classic, sent, rate=1000))
            assert all(answer.result().startswith("no verdict") for answer in waiting)
        report("1,000 requests/s", calm)
        report("1,000 requests/s while 64 wait for a stalled registry", stalled)


def main() -> None:
    with running_registry() as registry, Front(registry, "tls", "bearer", "anonymous", "referrers") as front:
        for bundle in (False, True):
            command_line(registry, front, bundle)
        admission(registry, front)


if __name__ == "__main__":
    main()
