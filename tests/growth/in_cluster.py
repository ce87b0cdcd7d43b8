#!/usr/bin/env python3
"""Sends drawn cases through the API server of `./dev cluster`, to the chart's only replica. See README.md."""

import argparse
import concurrent.futures
import contextlib
import http.client
import json
import random
import subprocess
import sys

import growing_requests
import growth
import waiting
from growth_objects import NAMESPACE, cel, plural, pod

LIMIT_MIB, AT_ONCE = 512, 32
http.client._MAXHEADERS = 10_000  # each warning is a header


class Cluster:
    def __init__(self, port, replica):
        self.port, self.replica, self.guards = port, replica, 0

    def send(self, method, obj, suffix=""):
        """Returns whether the API server agrees, and its answer."""
        group = "/api/v1" if obj["apiVersion"] == "v1" else "/apis/" + obj["apiVersion"]
        scope = f"/namespaces/{NAMESPACE}" if "namespace" in obj["metadata"] else ""
        path, body = f"{group}{scope}/{plural(obj)}", json.dumps(obj)
        if method != "POST":
            path, body = f"{path}/{obj['metadata']['name']}", None
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request(method, path + suffix, body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            return answer.status < 300, answer.read().decode()

    def try_out(self, obj):
        return self.send("POST", obj, "?dryRun=All")

    @contextlib.contextmanager
    def guarded(self):
        """Waits until a further policy is in force, and yields an ordinary object that this policy denies."""
        self.guards += 1
        name = f"guard-{self.guards}"
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}
        check = {"expression": f"object.metadata.name != '{name}'", "message": "the guard says no"}
        guard = cel("ValidatingPolicy", matchConstraints={"resourceRules": [rule]}, validations=[check])
        guard["metadata"]["name"] = name
        denied = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": NAMESPACE}}
        self.send("POST", guard)
        waiting.require("a further policy", lambda: self.is_guarded(denied))
        yield denied
        self.send("DELETE", guard)

    def is_guarded(self, obj):
        return "the guard says no" in self.try_out(obj)[1]

    def flood(self, case, ordinary):
        """Returns the problem, if there is one."""
        with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
            running = [pool.submit(self.try_out, case.pod) for _ in range(AT_ONCE)]
            concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED)
            if not self.is_guarded(ordinary):
                return "an ordinary request gets no verdict"
        is_admitted = any(one.result()[0] for one in running)
        # Under Ignore, a request that waits beyond its deadline is admitted.
        must_deny = case.expected == "denied" and case.policy["spec"]["failurePolicy"] == "Fail"
        return "a violation is admitted" if is_admitted and must_deny else ""

    def run(self, seed, originals):
        case = growing_requests.draw(random.Random(seed)) if seed % 3 else None
        name, policy = (case.name, case.policy) if case else growth.draw_policy(seed, originals)
        growth.reset_peak(self.replica)
        _, seconds = growth.usage_of(self.replica)
        is_stored, answer = self.send("POST", policy)
        result = growth.Result("requests" if case else "accepted policy" if is_stored else "refused policy", name)
        if is_stored:
            with self.guarded() as ordinary:
                result.problem = self.flood(case, ordinary) if case else ""
            self.send("DELETE", policy)
        elif case:
            result.problem = "the policy is refused: " + answer[:300]
        result.mebibytes, now = growth.usage_of(self.replica)
        result.seconds = now - seconds
        if result.mebibytes > LIMIT_MIB:
            result.problem = "the replica exceeds its memory limit"
        return result


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    growth.add_arguments(parser)
    parser.add_argument("--replica", type=int, required=True, help="the process ID of the replica")
    options = parser.parse_args()
    with subprocess.Popen(["kubectl", "proxy", "--port=0"], stdout=subprocess.PIPE, text=True) as proxy:
        try:
            cluster = Cluster(int(proxy.stdout.readline().rsplit(":")[-1]), options.replica)
            cluster.send("POST", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}})
            waiting.require("the namespace", lambda: cluster.try_out(pod())[0])
            return growth.report(growth.seeds_in(options.seeds), lambda seed: cluster.run(seed, options.originals))
        finally:
            proxy.terminate()


if __name__ == "__main__":
    sys.exit(main())
