#!/usr/bin/env python3
"""A real API server and its controller manager behave as the simulation of the controllers assumes; see ../../simulation/README.md."""

import http.client
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage  # finds the modules of tests/record
from framework import programs
from operators import Kubectl

import server

sys.path.append(str(stage.ROOT / "tests/simulation"))
import contract


def send(method, target, body, content_type, accept):
    connection = http.client.HTTPSConnection(
        "127.0.0.1", server.PORTS.api, context=stage.probe_trust(), timeout=stage.PATIENCE
    )
    try:
        connection.request(
            method,
            target,
            body or None,
            {"Authorization": "Bearer admintoken", "Accept": accept, "Content-Type": content_type},
        )
        response = connection.getresponse()
        return response.status, response.read().decode(), response.getheader("Date")
    finally:
        connection.close()


def main():
    stage.DISABLED = "ServiceAccount"  # NamespaceLifecycle refuses new objects in a deleted namespace
    with stage.api_server() as cluster:
        command = [
            programs.component("kube-controller-manager"),
            f"--kubeconfig={Kubectl(cluster).config}",
            "--controllers=garbagecollector,deployment,namespace",
            "--leader-elect=false",
            "--secure-port=0",
        ]
        with subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        ) as manager:
            try:
                for name, problem in contract.results(contract.Client(send, 2 * stage.PATIENCE)):
                    stage.check(name, not problem, problem)
            finally:
                manager.kill()
    stage.finish()


if __name__ == "__main__":
    main()
