#!/usr/bin/env python3
"""The commands of docs/local-webhook.md let an API server call a server on the reader's machine, and leave no webhook.

The commands are read from the page. Only the address changes, because scenarios run in parallel.
"""

import http.client
import pathlib
import re
import signal
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from operators import Kubectl, run
from stage import check, eventually

PAGE = (stage.ROOT / "docs/local-webhook.md").read_text()
ADDRESS = "127.0.0.1:9443"
UNREACHABLE = "failed calling webhook"


def blocks(language):
    return re.findall(rf"^```{language}\n(.*?)^```", PAGE, re.M | re.S)


INSTALL_CRDS, SERVE, APPLY_POLICY, REGISTER, BAD_POD, GOOD_POD, REMOVE = blocks("sh")
(POLICY,), (DENIAL,) = blocks("yaml"), blocks("text")


class Reader:
    """Types the page's commands, in a home directory that has a kubeconfig."""

    def __init__(self, cluster):
        self.kubectl = Kubectl(cluster)
        self.address = f"127.0.0.1:{stage.free_port()}"

    def types(self, block):
        command = ["bash", "-euo", "pipefail", "-c", block.replace(ADDRESS, self.address)]
        return run(command, env=self.kubectl.environment, cwd=self.kubectl.home)

    def succeeds(self, block):
        status, _, errors = self.types(block)
        check(f"these commands succeed: {block}", status == 0, errors)

    def is_denied(self):
        return re.search(".*".join(map(re.escape, DENIAL.split("..."))), self.types(BAD_POD)[2])

    def check_verdicts(self, when):
        check(f"the page shows the denial {when}", eventually(self.is_denied), self.types(BAD_POD))
        self.succeeds(GOOD_POD)

    def webhooks(self):
        status, names, errors = self.kubectl(
            "get", "validatingwebhookconfigurations,mutatingwebhookconfigurations", "-oname"
        )
        assert status == 0, errors
        return names.split()


class SecondTerminal(stage.Server):
    """Runs the page's `serve` command. It is ready once the server answers with the certificate in ca.crt."""

    def __init__(self, reader):
        self.folder, self.address = reader.kubectl.home, reader.address
        variables = [f"{name}={reader.kubectl.environment[name]}" for name in ("HOME", "PATH")]
        script = "exec " + SERVE.replace(ADDRESS, self.address)
        self.command = ["env", f"--chdir={self.folder}", *variables, "bash", "-c", script]
        self.start()

    def connect(self):
        trust = stage.trust_in(self.folder / "ca.crt")
        return http.client.HTTPSConnection(self.address, timeout=stage.PATIENCE, context=trust)

    def press_control_c(self):
        self.process.send_signal(signal.SIGINT)
        check("Ctrl-C stops the server", self.process.wait(stage.PATIENCE) == 0, self.log())


def main():
    with stage.api_server() as cluster:
        reader = Reader(cluster)
        others = reader.webhooks()  # the test framework's own
        reader.succeeds(INSTALL_CRDS)
        reader.kubectl.wait_for_crds()
        with SecondTerminal(reader):
            (reader.kubectl.home / "require-team.yaml").write_text(POLICY)
            reader.succeeds(APPLY_POLICY)
            check("without the webhooks, nothing is denied", reader.types(BAD_POD)[0] == 0)
            reader.succeeds(REGISTER)
            reader.check_verdicts("after the steps")

        check("a server that is down blocks the namespace", UNREACHABLE in reader.types(GOOD_POD)[2])
        reader.succeeds(BAD_POD.replace("-n trial", "-n default"))
        with SecondTerminal(reader):
            check("a restarted server has a new certificate", UNREACHABLE in reader.types(GOOD_POD)[2])
            reader.succeeds(REGISTER)
            reader.check_verdicts("after a restart")

        reader.address = f"127.0.0.2:{stage.free_port()}"
        with SecondTerminal(reader) as server:
            reader.succeeds(REGISTER)
            reader.check_verdicts("at another address")
            check("there are webhooks to remove", reader.webhooks() != others)
            reader.succeeds(REMOVE)
            server.press_control_c()
        check("no webhook is left", reader.webhooks() == others, reader.webhooks())
    stage.finish()


main()
