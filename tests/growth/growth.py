#!/usr/bin/env python3
"""Runs drawn cases in which a small input can grow, and checks their memory and verdicts. See README.md."""

import argparse
import base64
import contextlib
import dataclasses
import http.client
import itertools
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "harness"))
import growing_policies
import growing_requests
import lasting_memory
import meeting_lists
import serving
import stretched_objects
import stretched_policies
from growth_objects import cel, review

sys.setrecursionlimit(20_000)  # for the JSON of nested loops
MIB = 1 << 20
REQUEST_MIB, POLICY_MIB = 128, 32
LONGEST_TEXT, LARGEST_OBJECT = 64 << 10, 3 * MIB
CAPPED = ["prlimit", f"--data={1500 * MIB}", "--core=0", "--cpu=60"]  # a faulty build must not take the machine down
EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/guide"
HARMLESS = cel("ValidatingPolicy", validations=[{"expression": "true"}])


@dataclasses.dataclass
class Result:
    kind: str  # "request", "command", "accepted policy", "refused policy", "stored policy" or "series"
    name: str
    mebibytes: int = 0
    seconds: float = 0  # of CPU time
    problem: str = ""
    allowed: bool | None = None


def usage_of(pid):
    """The peak of the resident memory in MiB, and the CPU time."""
    process = pathlib.Path(f"/proc/{pid}")
    ticks = (process / "stat").read_text().rsplit(")", 1)[1].split()[11:13]
    peak = int((process / "status").read_text().split("VmHWM:")[1].split()[0])
    return peak >> 10, sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def resident_mebibytes(pid):
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmRSS:")[1].split()[0]) >> 10


def reset_peak(pid):
    pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")


class Replica(serving.Server):
    """A server with the chart's memory limit."""

    patience = 60

    def __init__(self, binary, folder, *documents, options=(), timeout=30, memory="512MiB"):
        self.folder, self.port, self.timeout = folder, serving.free_port(), timeout
        (folder / "policies.json").write_text("\n".join(map(json.dumps, documents)))
        self.log_file.unlink(missing_ok=True)
        self.command = [*CAPPED, binary, "serve", "--policies", str(folder / "policies.json"), *options]
        self.command += ["--listen", f"127.0.0.1:{self.port}", "--threads=2", f"--memory-limit={memory}"]
        self.command += ["--registry=false", "--allow-http=127.0.0.1"]
        self.start()

    def usage(self):
        return usage_of(self.process.pid)

    def ask(self, obj, path="/admit", old=None):
        """The response. If there is no verdict, it has only the server's `reason`."""
        with self.connection() as connection:
            body = json.dumps(review(obj, old))
            connection.request("POST", f"{path}?timeout={self.timeout}s", body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return json.load(answer)["response"] if answer.status == 200 else {"reason": answer.read().decode()}

    def measure(self, result, obj, path):
        reset_peak(self.process.pid)
        before = self.usage()
        try:
            response = self.ask(obj, path)
            result.allowed = response.get("allowed")
        except OSError, http.client.HTTPException:
            result.problem, response = "the server has ended or hangs", None
        with contextlib.suppress(OSError, IndexError):  # a process that has ended shows no usage
            result.mebibytes, result.seconds = (now - then for now, then in zip(self.usage(), before, strict=True))
        return response


def wrong_answer(expected, response):
    texts = [response.get("status", {}).get("message", ""), *response.get("warnings", [])]
    patch = base64.b64decode(response.get("patch", ""))
    if max(map(len, texts)) > LONGEST_TEXT or len(patch) > 2 * LARGEST_OBJECT:
        return "the answer is too large"
    outcome = "mutated" if patch else {True: "admitted", False: "denied", None: "undecided"}[response.get("allowed")]
    if expected in (outcome, "answered") or (expected, outcome) == ("mutated", "denied"):
        return ""
    return f"it must be {expected}, but is {outcome}: {json.dumps(response)[-300:]}"


def run_request(binary, folder, case):
    result = Result("request", case.name)
    with Replica(binary, folder, case.policy) as replica:
        if response := replica.measure(result, case.pod, "/admit"):
            result.problem = wrong_answer(case.expected, response)
        if not result.problem and "\nportcullis_policies 1\n" not in replica.get("/metrics")[1]:
            result.problem = "the policy is invalid: " + replica.log().splitlines()[2][-400:]
        if replica.log_file.stat().st_size > MIB:
            result.problem = "the log is too large"
    if result.mebibytes > REQUEST_MIB:
        result.problem = "it takes too much memory"
    return result


def judge_request(replica, name, obj):
    """For a request whose verdict is not known."""
    result = Result("request", name)
    if response := replica.measure(result, obj, "/admit"):
        result.problem = wrong_answer("answered", response)
    if result.mebibytes > REQUEST_MIB:
        result.problem = "it takes too much memory"
    return result


def run_meeting(binary, folder, case, timeout=1):
    with Replica(binary, folder, *case.documents, options=meeting_lists.SERVER_OPTIONS, timeout=timeout) as replica:
        replica.patience = 8 * timeout
        result = judge_request(replica, case.name, case.object)
        if not result.problem and "\nportcullis_policies 1\n" not in replica.get("/metrics")[1]:
            result.problem = "the policy is invalid: " + replica.log()[-400:]
    return result


def run_series(binary, folder, name, policy, objects):
    result = Result("series", name)
    with Replica(binary, folder, policy) as replica:
        before = resident_mebibytes(replica.process.pid)
        if not all(replica.ask(obj).get("allowed") for obj in objects):
            result.problem = "a harmless object is not admitted"
        result.mebibytes, result.seconds = resident_mebibytes(replica.process.pid) - before, replica.usage()[1]
    if result.mebibytes > POLICY_MIB:
        result.problem = "too much memory stays allocated"
    return result


def run_library(binary, folder, library, number):
    """All policies of the library judge the stretched object with this number."""
    name, obj = next(itertools.islice(stretched_objects.all_objects(), number - 1, None))
    with Replica(binary, folder, *library, timeout=10) as replica:
        return judge_request(replica, name, obj)


def run_command(binary, folder, case):
    """A command's policies may use 1 GiB, so this checks what it prints."""
    for name, document in ("policy.json", case.policy), ("pod.json", case.pod):
        (folder / name).write_text(json.dumps(document))
    with open(folder / "output", "w") as output:
        command = [*CAPPED, binary, case.command, "policy.json", "-r", "pod.json"]
        process = subprocess.Popen(command, cwd=folder, stdout=output, stderr=output)
        _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    result = Result("command", case.name, usage.ru_maxrss >> 10, usage.ru_utime + usage.ru_stime)
    if process.returncode not in (0, 1, 3) or (folder / "output").stat().st_size > 16 * MIB:
        result.problem = f"status {process.returncode}, and {(folder / 'output').stat().st_size} bytes of output"
    return result


def run_policy(binary, folder, name, policy):
    result = Result("refused policy", name)
    with Replica(binary, folder, HARMLESS) as replica:
        idle, _ = replica.usage()
        replica.measure(result, policy, "/policyvalidate/detailed")
    if result.mebibytes > REQUEST_MIB:
        result.problem = "its check takes too much memory"
    if result.problem or not result.allowed:
        return result
    checked = result.mebibytes
    result = load_policy(binary, folder, Result("accepted policy", name), policy, idle)
    result.mebibytes = max(result.mebibytes, checked)
    if result.mebibytes > POLICY_MIB:
        result.problem = "it takes too much memory"
    return result


def load_policy(binary, folder, result, policy, idle=0):
    result.problem = "the server does not start"
    with contextlib.suppress(SystemExit), Replica(binary, folder, policy) as replica:
        peak, result.seconds = replica.usage()
        result.mebibytes, result.problem = peak - idle, ""
    return result


def draw_policy(seed, originals):
    rng = random.Random(seed)
    return growing_policies.draw(rng) if seed % 2 else stretched_policies.draw(rng, originals)


def run(binary, seed, stored=False, originals=EXAMPLES):
    """Two of three seeds are requests, and the third is a policy."""
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        if seed % 3:
            case = growing_requests.draw(random.Random(seed))
            return (run_command if case.command else run_request)(binary, folder, case)
        description, policy = draw_policy(seed, originals)
        if stored:
            return load_policy(binary, folder, Result("stored policy", description), policy)
        return run_policy(binary, folder, description, policy)


def run_case(binary, seed, options):
    if options.cases == "growing":
        return run(binary, seed, options.stored, options.originals)
    with tempfile.TemporaryDirectory() as name:
        folder, rng = pathlib.Path(name), random.Random(seed)
        if options.cases == "meeting":
            return run_meeting(binary, folder, meeting_lists.draw(rng))
        if options.cases == "lasting":
            return run_series(binary, folder, *lasting_memory.draw(rng))
        return run_library(binary, folder, stretched_objects.library_in(options.originals), seed)


def add_arguments(parser):
    parser.add_argument("seeds", nargs="+", help="numbers, or ranges such as 1-2000")
    parser.add_argument("--originals", type=pathlib.Path, default=EXAMPLES, help="a folder of policies to stretch")


def seeds_in(words):
    ranges = [[int(number) for number in word.split("-")] for word in words]
    return [seed for ends in ranges for seed in range(ends[0], ends[-1] + 1)]


def report(seeds, result_of):
    """Prints a line for each seed, and returns the exit status."""
    failed = 0
    for seed in seeds:
        result = result_of(seed)
        failed += bool(result.problem)
        row = seed, result.kind, f"{result.mebibytes} MiB", f"{result.seconds:.2f} s", result.name, result.problem
        print(*row, sep="\t", flush=True)
    print(f"{len(seeds) - failed} passed, {failed} failed")
    return 1 if failed else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    add_arguments(parser)
    parser.add_argument("--earlier", help="another executable: whatever it denies must still be denied")
    parser.add_argument("--stored", action="store_true", help="only load the policies, without the webhook's check")
    parser.add_argument("--cases", choices=["growing", "meeting", "lasting", "library"], default="growing")
    options = parser.parse_args()

    def result_of(seed):
        result = run_case(os.path.abspath(os.environ["PORTCULLIS"]), seed, options)
        is_compared = options.earlier and result.kind == "request" and result.allowed
        if is_compared and run_case(options.earlier, seed, options).allowed is False:
            result.problem = "the earlier executable denies it"
        return result

    return report([seed for seed in seeds_in(options.seeds) if not (options.stored and seed % 3)], result_of)


if __name__ == "__main__":
    sys.exit(main())
