"""Every chart value of the last release is still accepted and has its effect, and so are the values of every release's plan."""

import re
import shutil
import subprocess

import operators
import pytest
import stage

import yaml

CHART = stage.ROOT / "deploy/chart"
VALUES = stage.ROOT / "tests/data/compatibility/chart-values.yaml"
EFFECTS = [
    ("image", "Deployment", r"image: registry\.example\.com/portcullis:\d"),
    ("replicas", "HorizontalPodAutoscaler", "minReplicas: 4"),
    ("maxReplicas", "HorizontalPodAutoscaler", "maxReplicas: 7"),
    ("policies", "ConfigMap", "mine.yaml: .*# my policies"),
    ("lookUp", "Deployment", "--look-up=.*apps/statefulsets"),
    ("lookUp", "Deployment", "--look-up=.*secrets@shop"),
    ("lookUp", "ClusterRole", "- statefulsets"),
    ("lookUp", "Role", "namespace: shop"),
    ("parameters", "ClusterRole", "- quotas"),
    ("native", "Deployment", "--native=evaluate"),
    ("arguments", "Deployment", "--exception-namespace=exceptions"),
    ("tlsSecret", "Deployment", "secretName: my-certificate"),
]
TEXTS = [
    "--kyverno-config=portcullis/portcullis-settings",
    "--kyverno-namespace=sec",
    "--update-requests-from=sec",
    "--deletion-grace-period=30m",
    "--self-service-exceptions",
    "--pause-controllers",
    "--predict-kyverno=false",
    "--protect-generation-labels=false",
    "--allow-kms=awskms:///alias/ci",
    "--client-ca=",
    "--client-name=front-proxy",
    "--resync-interval=10m",
    "kind: FlowSchema",
    "my-role",
    "my-monitoring",
    "my-label",
    "my-annotation",
    "tenants",
]


@pytest.fixture
def helm():
    return operators.find_helm() or pytest.skip("helm is not installed")


def template(helm, chart, *words):
    return subprocess.run([helm, "template", "portcullis", chart, *words], capture_output=True, text=True, check=False)


def render(helm, values, namespace, chart=CHART):
    done = template(helm, chart, "--namespace", namespace, "-f", values)
    stage.check(f"{values} is accepted", done.returncode == 0, done.stderr)
    return done.stdout


def test_values_of_the_last_release(helm):
    rendered = render(helm, VALUES, "portcullis")
    objects = [item for item in yaml.safe_load_all(rendered) if item]
    for value, kind, pattern in EFFECTS:
        text = yaml.safe_dump([item for item in objects if item["kind"] == kind])
        stage.check(f"{value} puts {pattern} in a {kind}", re.search(pattern, text), text)
    for text in TEXTS:
        stage.check(f"the values give {text}", text in rendered)


def test_values_of_released_plans(helm):
    for pattern in "stage-*.yaml", "*values.yaml", "controllers.yaml", "settings.yaml":
        for values in sorted(stage.ROOT.glob(f"tests/data/compatibility/plan-*/{pattern}")):
            render(helm, values, "gate")


def test_reused_values(helm, tmp_path):
    """`helm upgrade --reuse-values` renders the new templates with the old values in place of values.yaml."""
    chart = shutil.copytree(CHART, tmp_path / "chart")
    shutil.copy(VALUES, chart / "values.yaml")
    reused = render(helm, VALUES, "gate", chart)
    stage.check("the last release's values give the same objects", reused == render(helm, VALUES, "gate"))
    older = yaml.safe_load(VALUES.read_text())
    for name in "triggerReads", "networkPolicy", "registry":
        del older[name]
    (chart / "values.yaml").write_text(yaml.safe_dump(older))
    error = template(helm, chart).stderr
    stage.check("older values are refused", "triggerReads is missing" in error and "--reset-then-reuse" in error, error)


def test_a_missing_switch_does_not_read_as_off(helm):
    def switches(values, prefix=""):
        for name, value in values.items():
            if isinstance(value, dict):
                yield from switches(value, f"{prefix}{name}.")
            elif value is True:
                yield prefix + name

    for path in switches(yaml.safe_load((CHART / "values.yaml").read_text())):
        for removed in {path, path.partition(".")[0]}:
            error = template(helm, CHART, f"--set={removed}=null").stderr
            stage.check(f"{removed}=null is refused", f"the value {path} is missing" in error, error)
