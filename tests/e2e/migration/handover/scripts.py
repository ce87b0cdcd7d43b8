"""Runs what `portcullis migrate plan` has written, and interrupts it."""

import json
import os
import signal
import subprocess
import time

import stage
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import CHART, WholeCluster
from operators import find_helm

# Stands in front of kubectl and helm. It kills the script after the STOP_AFTER-th different command that changes something.
SHIM = """#!/bin/sh
{program} "$@" || exit
case " $* " in
  *--dry-run*) exit ;;
  *" apply "* | *" create "* | *" delete "* | *" annotate "* | *" label "* | *" patch "* | *" scale "* | *" upgrade "*) ;;
  *) exit ;;
esac
line=$(echo "$*" | tr '\\n' ' ')
grep -qxF -- "$line" "$COMMANDS" && exit
echo "$line" >>"$COMMANDS"
[ "$(wc -l <"$COMMANDS")" -ne "$STOP_AFTER" ] || kill -KILL 0
"""
# Two processes start and stop sooner than four.
OWN_VALUES = {"replicas": 1, "autoscaling": {"enabled": False}, "arguments": ["--shutdown-delay=2s"]}


class Scripts:
    def __init__(self, cluster: WholeCluster, patience: int) -> None:
        self.cluster, self.patience = cluster, patience
        self.folder, self.commands, tools = (
            cluster.work / "migration",
            cluster.work / "commands",
            cluster.work / "shims",
        )
        tools.mkdir()
        for name, program in {"kubectl": f"{cluster.binaries}/kubectl", "helm": find_helm()}.items():
            (tools / name).write_text(SHIM.format(program=program))
            (tools / name).chmod(0o755)
        self.environment = cluster.environment | {
            "PATH": f"{tools}:{cluster.environment['PATH']}",
            "PORTCULLIS": os.path.abspath(stage.BINARY),
            "COMMANDS": str(self.commands),
            "MIGRATE_TIMEOUT": f"{patience}s",
            "MIGRATE_ACCEPT_NEW_VALUES": "yes",
            "MIGRATE_ACCEPT_CHANGES": "yes",
        }

    def migrate(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [stage.BINARY, "migrate", *words], env=self.cluster.environment, capture_output=True, text=True, check=False
        )

    def plan(self, has_defaults: bool) -> Object:
        done = self.migrate("plan", "-o", str(self.folder), f"--chart={CHART}", "--image=portcullis")
        (self.cluster.work / "plan.txt").write_text(done.stdout + done.stderr)
        if done.returncode not in (0, 1):
            raise SystemExit(f"migrate plan: {done.stdout}{done.stderr}")
        plan = dict(json.loads((self.folder / "plan.json").read_text()))
        is_exposed = any(finding["code"] == "secrets-exposed" for finding in plan["findings"])
        accepted = {"acceptSecretExposure": True} if is_exposed else {}
        if not has_defaults:
            (self.folder / "my-values.yaml").write_text(json.dumps(OWN_VALUES | accepted))
        return plan

    def status(self) -> Object:
        return dict(json.loads(self.migrate("status", "-o", "json").stdout))

    def begin(self) -> None:
        """Forgets which commands have run."""
        self.commands.write_text("")

    def last_command(self) -> str:
        return self.commands.read_text().splitlines()[-1].replace(str(self.folder), "")[:120]

    def run(self, name: str, stop_after: int = 0) -> bool:
        """False: it was interrupted."""
        log = self.cluster.work / "scripts.log"
        with open(log, "a") as out:
            print(f"==== {time.strftime('%T')} {name}", file=out, flush=True)
            script = subprocess.Popen(
                ["bash", self.folder / name],
                env=self.environment | {"STOP_AFTER": str(stop_after)},
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
            )
        try:
            status = script.wait(4 * self.patience)
        finally:
            if script.poll() is None:
                os.killpg(script.pid, signal.SIGKILL)
        if status not in (0, -signal.SIGKILL):
            raise SystemExit(f"{name} exits with {status}: {log.read_text()[-3000:]}")
        return status == 0
