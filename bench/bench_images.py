#!/usr/bin/env python3
"""Image verification beside cosign, the cost of a verified digest, and latency beside a registry that stalls.

Takes the binary that PORTCULLIS names. cosign, docker-registry and GNU time must be on the PATH.
"""
import concurrent.futures
import http.client
import importlib
import pathlib
import resource
import statistics
import subprocess
import sys
import time
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/cli"))
# Test code, which has no type annotations.
registries, scenario = (importlib.import_module(name) for name in ("registries", "scenario"))
IMAGES = 50


def cost(command: list[str], environment: dict[str, str], front: Any) -> str:
    """The median of five runs."""
    runs = []
    for _ in range(5):
        front.requests.clear()
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        done = subprocess.run(["time", "-f", "%M", *command], env=environment, capture_output=True, text=True)
        if done.returncode:
            sys.exit(done.stdout + done.stderr)
        runs.append((sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before, int(done.stderr.split()[-1])))
    cpu, memory = sorted(runs)[2]
    return f"{cpu * 1000:.0f} ms, {memory / 1024:.0f} MiB, {sum(path.startswith('/v2/app') for path in front.requests) / IMAGES:.1f} requests per image"


def beside_cosign(registry: Any, bundle: bool) -> None:
    with registries.Front(registry, "tls", "bearer", "anonymous", "referrers") as front:
        cosign = registries.Cosign(front, f"key-{bundle}")
        cosign.sign(*(f"{registry.address}/app{i}@{registry.push(f'app{i}')}" for i in range(IMAGES)), bundle=bundle)
        images = [f"{front.address}/app{i}:v1" for i in range(IMAGES)]
        policy, pods, root = (registry.directory / name for name in ("policy.yaml", "pods.yaml", "root.json"))
        policy.write_text(scenario.dump(registries.classic_images(cosign.public, type="SigstoreBundle" if bundle else "Cosign")))
        pods.write_text(scenario.dump(*(scenario.pod(f"pod-{i}", image=image) for i, image in enumerate(images))))
        root.write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}')
        ours = [str(scenario.BINARY), "apply", str(policy), "-r", str(pods), "--registry"]
        theirs = ["cosign", "verify", f"--key={cosign.prefix}.pub", "--insecure-ignore-tlog", f"--new-bundle-format={bundle}"]
        for command in (ours, [*theirs, *([f"--trusted-root={root}"] if bundle else []), *images]):
            print(f"{IMAGES} {'bundles' if bundle else 'tags'}, {pathlib.Path(command[0]).name}: {cost(command, cosign.environment, front)}")


def admissions(server: Any, image: str) -> str:
    def cpu() -> int:
        return sum(int(file.read_text().split()[0]) for file in pathlib.Path(f"/proc/{server.process.pid}/task").glob("*/schedstat"))

    pod = scenario.pod(image=image)
    if (answer := server.admit(pod)) != "allowed":
        sys.exit(answer)
    connection = http.client.HTTPSConnection("127.0.0.1", server.port, context=server.trust)
    before, times = cpu(), []
    for _ in range(5000):
        begin = time.perf_counter()
        connection.request("POST", "/admit/validate", registries.review_of(pod), {"Content-Type": "application/json"})
        if b'"allowed":true' not in connection.getresponse().read():
            sys.exit("a request was not allowed")
        times.append(time.perf_counter() - begin)
    return f"{(cpu() - before) / len(times) / 1000:.0f} µs CPU, p99 {statistics.quantiles(times, n=100)[98] * 1000:.2f} ms"


def in_the_webhook(registry: Any) -> None:
    key = registries.Key(registry.directory / "key")
    with registries.Front(registry, "tls") as front, registries.Front(registry, "tls") as stalled:
        image = f"{front.address}/app@{registry.sign('app', registry.push('app'), key)}"
        with registries.Webhook(registry, [scenario.classic("plain", validate={"pattern": {"spec": {"containers": [{"image": "!*:latest"}]}}})]) as server:
            print("one pattern policy:", admissions(server, image))
        stalled.hook = stalled.stall
        for policy in (registries.classic_images, registries.cel_images):
            with registries.Webhook(registry, [policy(key.public)]) as server, concurrent.futures.ThreadPoolExecutor(20) as pool:
                print(f"{policy.__name__}, a verified digest:", admissions(server, image))
                for i in range(20):
                    pool.submit(server.admit, scenario.pod(image=f"{stalled.address}/app:{i}"), 12)
                time.sleep(1)
                print("  beside 20 requests for a registry that stalls:", admissions(server, image))


if __name__ == "__main__":
    with registries.running_registry() as running:
        beside_cosign(running, bundle=False)
        beside_cosign(running, bundle=True)
        in_the_webhook(running)
