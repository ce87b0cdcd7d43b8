"""Every chart value of the last release is still accepted and has its effect, and so are the values of every release's plan."""

import re
import subprocess

import operators
import pytest
import stage

import yaml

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


def render(helm, values, namespace):
    command = [helm, "template", "portcullis", "deploy/chart", "--namespace", namespace, "-f", values]
    done = subprocess.run(command, cwd=stage.ROOT, capture_output=True, text=True, check=False)
    stage.check(f"{values} is accepted", done.returncode == 0, done.stderr)
    return done.stdout


def test_values_of_the_last_release(helm):
    rendered = render(helm, "tests/data/compatibility/chart-values.yaml", "portcullis")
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
