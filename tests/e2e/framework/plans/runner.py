"""Runs the scripts of a plan against the simulation, and checks after each that the invariants have held."""

import base64
import json
import shlex
import shutil

from operators import run
from stage import check

from framework.objects import thing
from framework.plans.simulation import Simulation


def helm_record(name, place, namespace, **more):
    """Of a release of Kyverno's chart, which is installed into `namespace`."""
    release = {
        "name": name,
        "namespace": namespace,
        "version": 1,
        "info": {"status": "deployed"},
        "chart": {"metadata": {"name": "kyverno"}},
    } | more
    return thing(
        "Secret",
        f"sh.helm.release.v1.{name}.v1",
        place,
        labels={"owner": "helm", "name": name},
        stringData={"release": base64.b64encode(json.dumps(release).encode()).decode()},
    )


class Runner:
    """A context manager. Portcullis goes into the namespace `gate`."""

    def __init__(self, site, helm, plan):
        self.site, self.plan, self.tools = site, plan, site.cluster.folder / "tools"
        self.simulation = Simulation(site, "gate")
        self.environment = site.kubectl.environment | {
            "PATH": f"{self.tools}:{site.kubectl.environment['PATH']}",
            "MIGRATE_TIMEOUT": "60s",
            "MIGRATE_SKIP_PROBE": "yes",  # no Pod runs here
            "HELM_KUBECONTEXT": "other",
            "HELM_KUBEAPISERVER": "https://127.0.0.1:1",
        }  # they must not count
        self.tools.mkdir(exist_ok=True)
        self.write_counted_tool("kubectl", shutil.which("kubectl", path=site.kubectl.environment["PATH"]))
        self.use_helm(helm)
        self.write_tool("sleep", f"exec {shutil.which('sleep')} 0.1")

    def write_tool(self, name, text):
        """Puts a shell script on the PATH of the plan's scripts, and returns its path."""
        (self.tools / name).write_text(f"#!/bin/bash\n{text}\n")
        (self.tools / name).chmod(0o755)
        return str(self.tools / name)

    def write_counted_tool(self, name, program):
        """The tool fails when the file `budget` has counted down to 0."""
        budget = shlex.quote(str(self.tools / "budget"))
        self.write_tool(
            name, f'left=$(<{budget}); echo $((left - 1)) > {budget}; ((left > 0)) || exit 1\nexec {program} "$@"'
        )

    def use_helm(self, program):
        self.write_counted_tool("helm", program)

    def adopt_preferences(self):
        """Gives the scripts an operator whose settings of kubectl and Helm would break them, if they counted."""
        defaults = {
            "apply": {"server-side": "true"},  # the Kubernetes manual suggests the first two
            "delete": {"interactive": "true"},
            "scale": {"dry-run": "server"},
            "annotate": {"dry-run": "server"},
            "get": {"selector": "no=match"},
        }
        kuberc = {
            "apiVersion": "kubectl.config.k8s.io/v1beta1",
            "kind": "Preference",
            "defaults": [
                {"command": command, "options": [{"name": name, "default": value} for name, value in options.items()]}
                for command, options in defaults.items()
            ],
        }
        (self.tools / "kuberc").write_text(json.dumps(kuberc))
        config = json.loads(self.site.kubectl.config.read_text())
        config["contexts"][0]["context"]["namespace"] = "elsewhere"
        (self.tools / "kubeconfig").write_text(json.dumps(config))
        self.environment |= {
            "KUBERC": str(self.tools / "kuberc"),
            "KUBECTL_KUBERC": "true",
            "KUBECTL_APPLYSET": "true",
            "KUBECONFIG": str(self.tools / "kubeconfig"),
            "HELM_COLOR": "always",
            "HELM_DEBUG": "true",
            "HELM_MAX_HISTORY": "1",
            "HELM_NAMESPACE": "elsewhere",
        }

    def __enter__(self):
        self.simulation.start()
        self.simulation.settle()
        return self

    def __exit__(self, *_):
        self.simulation.stopped.set()
        self.simulation.join()

    def state_after(self, what, errors=""):
        self.simulation.settle()
        check(f"{what} keeps the invariants", not self.simulation.violations, f"{self.simulation.violations}\n{errors}")
        self.simulation.violations.clear()
        with self.simulation.in_round:
            state, engines = self.site.migrate("status")[1], self.simulation.engines()
        check("status names the engines", [state["enforcing"], state["controllers"]] == engines, (state, engines))
        return state

    def script(self, name, budget=1000, **variables):
        (self.tools / "budget").write_text(str(budget))
        status, output, errors = run([self.plan / name], env=self.environment | variables, cwd=self.site.cluster.folder)
        return status, output + errors, self.state_after(f"{name} with {budget} commands", errors)

    def succeeds(self, name, phase, engine, **variables):
        status, text, state = self.script(name, **variables)
        check(
            f"{name} ends in the phase {phase}",
            (status, state["phase"], state["enforcing"], state["controllers"]) == (0, phase, [engine], [engine]),
            text[-2500:],
        )
        check("and the next step is safe", state["next"]["safe"], state)
        return text

    def rolls_back_another_owner(self, **variables):
        """Runs rollback.sh after kubectl has taken a field of the chart from Helm, and returns its output."""

        def limits():
            server = self.site.get(thing("Deployment", "portcullis", "gate", "apps/v1"))
            return server["spec"]["template"]["spec"]["containers"][0]["resources"]["limits"]

        planned = limits()
        self.site.kubectl("-n", "gate", "set", "resources", "deployment/portcullis", "--limits=memory=3Gi")
        check("kubectl has changed the memory limit", limits() != planned, planned)
        text = self.succeeds("rollback.sh", "observing", "kyverno", **variables)
        check("and the rollback has restored it", limits() == planned, limits())
        return text

    def is_refused(self, name, reason, **variables):
        status, text, _ = self.script(name, MIGRATE_TIMEOUT="2s", **variables)
        check(f"{name} stops: {reason}", status != 0 and reason in text, text[-2500:])
