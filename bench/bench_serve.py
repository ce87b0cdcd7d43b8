#!/usr/bin/env python3
"""CPU of `portcullis serve` for one request, as a multiple of a bare HTTPS echo server in the same run, with memory and start time.

  bench_serve.py --work DIR [--connections 16] [--rounds 3]      one line for each set of policies
  bench_serve.py --work DIR --overload      more requests than can be judged: latency of those that are let in, and of the others
  bench_serve.py --work DIR --soak 1000000  so many requests of all kinds, and another policy after each 10,000

Takes the binary that PORTCULLIS names. Everything stays on this machine.
"""
import argparse
import contextlib
import http.client
import json
import os
import pathlib
import random
import shutil
import ssl
import statistics
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent
BINARY = os.environ.get("PORTCULLIS", str(ROOT / "build/release/bin/portcullis"))
OPTIONS = os.environ.get("PORTCULLIS_SERVE", "").split()  # more of them
OURS, CLASSIC = "/admit/validate", "/validate/fail"
# name, path, what gen_policies.py makes
SETS = [("no policy", OURS, None), ("16 ValidatingPolicies", OURS, "vpol 16"), ("16 native policies", OURS, "vap 16"),
        ("16 ClusterPolicies with patterns", CLASSIC, "classic 16"), ("16 ClusterPolicies with JMESPath", CLASSIC, "deny 16"),
        ("100 ValidatingPolicies, 5 match", OURS, "vpol 100 5"), ("10 ValidatingPolicies", OURS, "vpol 10"),
        ("10,000 ValidatingPolicies, 10 match", OURS, "vpol 10000 10")]


def prepare(work, sets):
    work.mkdir(parents=True, exist_ok=True)
    run = lambda *command, **options: subprocess.run([*map(str, command)], check=True, capture_output=True, **options)  # noqa: E731
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "9", "-subj", "/CN=x",
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", work / "tls.key", "-out", work / "tls.crt")
    for source, program in ((ROOT / "bench/echo_server.cc", work / "echo"), (ROOT / "bench/load.cc", work / "load")):
        if not program.exists() or program.stat().st_mtime < source.stat().st_mtime:
            run("g++", "-O2", "-std=c++23", source, "-o", program, "-lssl", "-lcrypto")
    run(sys.executable, ROOT / "bench/gen_resources.py", "--count", 200, "--good", "--reviews", "--out", work / "reviews.jsonl")
    run(sys.executable, ROOT / "bench/gen_resources.py", "--count", 40, "--reviews", "--out", work / "some-bad.jsonl")
    for _, _, made in sets:
        folder = work / (made or "none").replace(" ", "-")
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        if made:
            language, count, *matching = made.split()
            more = ["--matching", *matching] if matching else []
            run(sys.executable, ROOT / "bench/gen_policies.py", "--lang", language, "--count", count, *more, "--out", folder)


def megabytes(pid):
    return int(pathlib.Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") / 2**20


def on(processor):
    """What a command begins with that has one processor of its own, and goes before other programs there. None: anywhere."""
    return [] if processor is None else ["nice", "-n", "-20", "taskset", "-c", str(processor)]


@contextlib.contextmanager
def serving(work, folder, processor=None, binary=BINARY):
    """Port, process and seconds until it was ready."""
    port = random.randrange(20000, 32000)
    with open(work / "serve.log", "w") as log:
        process = subprocess.Popen([*on(processor), binary, "serve", *OPTIONS, "--policies", folder, "--listen", f"127.0.0.1:{port}", "--cert", work / "tls.crt",
                                    "--key", work / "tls.key", "--shutdown-delay", "0s"], stderr=log)
    begin = time.monotonic()
    try:
        while True:
            with contextlib.suppress(OSError):
                if get(port, "/readyz").status == 200:
                    break
            if process.poll() is not None:
                sys.exit((work / "serve.log").read_text())
            time.sleep(0.001)
        yield port, process, time.monotonic() - begin
    finally:
        process.terminate()
        process.wait()


def get(port, path):
    connection = http.client.HTTPSConnection("127.0.0.1", port, context=ssl._create_unverified_context())
    connection.request("GET", path)
    return connection.getresponse()


def load(work, port, path, pid, connections, count, rate=0, bodies="reviews.jsonl", processor=None):
    command = [*on(processor), work / "load", port, path + "?timeout=10s", work / bodies, connections, rate, count, pid]
    return json.loads(subprocess.run([*map(str, command)], check=True, capture_output=True, text=True).stdout)


def counts(result):
    return {kind: times["count"] for kind, times in result["answers"].items()}


def compare(work, connections, rounds):
    echo_port = random.randrange(20000, 32000)
    echo = subprocess.Popen([work / "echo", str(echo_port), work / "tls.crt", work / "tls.key"])
    try:
        for name, path, made in SETS:
            with serving(work, work / (made or "none").replace(" ", "-")) as (port, process, start):
                idle, pairs = megabytes(process.pid), []
                for _ in range(rounds):
                    load(work, port, path, process.pid, connections, 3000)  # warm-up
                    pairs.append((load(work, echo_port, "/", echo.pid, connections, 50000),
                                  load(work, port, path, process.pid, connections, 50000)))
                cpu = statistics.median(ours["cpu_us"] for _, ours in pairs)
                ratio = statistics.median(ours["cpu_us"] / bare["cpu_us"] for bare, ours in pairs)
                tails = [statistics.median(one["answers"]["allowed"]["p99_ms"] / one["answers"]["allowed"]["p50_ms"] for one in side)
                         for side in zip(*pairs)]
                print(f"{name}: {cpu:.0f} us, {ratio:.1f} times the echo; p99/p50 {tails[1]:.1f} (echo {tails[0]:.1f}); "
                      f"{idle:.0f} MB idle, {megabytes(process.pid):.0f} MB under load; ready after {start * 1000:.0f} ms; "
                      f"{counts(pairs[-1][1])}", flush=True)
    finally:
        echo.kill()
        echo.wait()


def overload(work):
    """Server and clients have a processor each, for clients elsewhere do not slow a server down. The policies take long enough for verdicts to decide
    what the server can do."""
    folder = work / "overload"
    shutil.rmtree(folder, ignore_errors=True)
    subprocess.run([sys.executable, ROOT / "bench/gen_policies.py", "--lang", "vpol", "--count", "200", "--out", folder], check=True,
                   capture_output=True)

    def show(name, result):
        answers = {"turned away" if kind == "503" else kind: f"{one['count']} (p50 {one['p50_ms']:.1f} ms, p99 {one['p99_ms']:.1f} ms)"
                   for kind, one in result["answers"].items()}
        print(f"{name}: {result['per_second']} a second, {answers}, broken {result['broken']}, sent late {result['late']}", flush=True)

    echo_port = random.randrange(20000, 32000)
    echo = subprocess.Popen([*on(0), work / "echo", str(echo_port), work / "tls.crt", work / "tls.key"])
    try:
        with serving(work, folder, 0) as (port, process, _):
            show("echo, 64 connections", load(work, echo_port, "/", echo.pid, 64, 100000, processor=1))
            load(work, port, OURS, process.pid, 64, 5000, processor=1)  # warm-up
            closed = load(work, port, OURS, process.pid, 64, 20000, processor=1)
            show("64 connections", closed)
            for share in (0.5, 1, 2, 4):
                rate = closed["per_second"] * share
                show(f"{share} times as many", load(work, port, OURS, process.pid, 2000, int(rate * 6), rate, processor=1))
    finally:
        echo.kill()
        echo.wait()


def mixed_bodies(work):
    """Reviews of all operations, allowed and refused, and what is none."""
    out = []
    lines = [line for file in ("some-bad.jsonl", "reviews.jsonl") for line in (work / file).read_text().splitlines()]
    for number, line in enumerate(lines):
        review = json.loads(line)
        request = review["request"]
        if number % 4 == 1:
            request |= {"operation": "UPDATE", "oldObject": request["object"]}
        elif number % 4 == 2:
            request |= {"operation": "DELETE", "oldObject": request["object"], "object": None}
        text = json.dumps(review)
        if number % 20 == 3:
            text = [text[:500], "[]", '{"kind": "AdmissionReview"}', text.replace("AdmissionReview", "Pod", 1)][number // 20 % 4]
        out.append(text)
    (work / "mixed.jsonl").write_text("\n".join(out) + "\n")


def soak(work, count):
    """After each 10,000 answers another policy changes. The kinds of answers stay."""
    mixed_bodies(work)
    folder = work / "changing"
    shutil.rmtree(folder, ignore_errors=True)
    shutil.copytree(work / "vpol-16", folder)
    for path in sorted(folder.iterdir())[::4]:
        path.write_text(path.read_text().replace("[Audit]", "[Deny]"))
    match = {"resourceRules": [{"apiGroups": ["", "apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods", "deployments"]}]}
    (folder / "label.yaml").write_text(json.dumps({
        "apiVersion": "policies.kyverno.io/v1", "kind": "MutatingPolicy", "metadata": {"name": "label"},
        "spec": {"matchConstraints": match, "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {
            "expression": "Object{metadata: Object.metadata{labels: {'soaked': 'yes'}}}"}}]}}))
    files = [(path, path.read_text()) for path in sorted(folder.iterdir())]
    with serving(work, folder) as (port, process, _):
        clients = subprocess.Popen([*map(str, [work / "load", port, "/admit?timeout=10s", work / "mixed.jsonl", 16, 0, count, process.pid, 10000])],
                                   stdout=subprocess.PIPE, text=True)
        memory = []
        for line in clients.stdout:
            if line != "+\n":
                result = json.loads(line)
                break
            path, text = files[len(memory) % len(files)]
            (folder / ".new").write_text(text.replace("is required", f"is required {len(memory)}").replace("not allowed", f"not allowed {len(memory)}") + "\n")
            (folder / ".new").rename(path)
            memory.append(megabytes(process.pid))
        clients.wait()
        warm = memory[len(memory) // 10:]
        print(f"{result['requests']} requests in {result['seconds']:.0f} s: {counts(result)}; broken {result['broken']}, of another kind than before "
              f"{result['other_kind']}; generation {get(port, '/readyz').headers['Portcullis-Generation']}; memory after a tenth {warm[0]:.1f} MB, "
              f"least {min(warm):.1f}, most {max(warm):.1f}, at the end {warm[-1]:.1f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--connections", type=int, default=16)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--overload", action="store_true")
    parser.add_argument("--soak", type=int, metavar="REQUESTS")
    args = parser.parse_args()
    prepare(args.work, [] if args.overload else SETS)
    if args.soak:
        soak(args.work, args.soak)
    elif args.overload:
        overload(args.work)
    else:
        compare(args.work, args.connections, args.rounds)


if __name__ == "__main__":
    main()
