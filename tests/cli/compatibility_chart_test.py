"""Every chart value of the first release is still accepted and has its effect, and those of later releases are accepted."""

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
FLAGS = {
    "chart-values-383f24eb.yaml": [
        "--kyverno-config=sec/settings",
        "--update-requests-from=sec",
        "--deletion-grace-period=30m",
    ],
    "chart-values-44ec7724.yaml": [
        "--self-service-exceptions",
        "/portcullis-settings",
        "--pause-controllers",
        "my-role",
        "my-monitoring",
        "my-label",
        "my-annotation",
    ],
    "chart-values-db249e9d.yaml": ["kind: FlowSchema"],
    "chart-values-dab00a1f.yaml": ["--protect-generation-labels=false"],
    "chart-values-a714e34b.yaml": ["--allow-kms=awskms:///alias/ci"],
    "chart-values-d36710a6.yaml": ["--client-ca=", "--client-name=front-proxy", "tenants"],
}


@pytest.fixture
def helm():
    return operators.find_helm() or pytest.skip("helm is not installed")


def test_values_of_the_first_release(helm):
    rendered = subprocess.run(
        [
            helm,
            "template",
            "portcullis",
            "deploy/chart",
            "--namespace",
            "portcullis",
            "-f",
            "tests/data/compatibility/chart-values.yaml",
            # These values look up Secrets, for which docs/upgrading.md has a step.
            "--set=acceptSecretExposure=true",
        ],
        cwd=stage.ROOT,
        check=True,
        stdout=subprocess.PIPE,
    ).stdout
    objects = [item for item in yaml.safe_load_all(rendered) if item]
    for value, kind, pattern in EFFECTS:
        text = yaml.safe_dump([item for item in objects if item["kind"] == kind])
        stage.check(f"{value} puts {pattern} in a {kind}", re.search(pattern, text), text)


def test_values_of_later_releases(helm):
    for values in sorted(stage.ROOT.glob("tests/data/compatibility/chart-values-*.yaml")):
        done = subprocess.run(
            [helm, "template", "portcullis", "deploy/chart", "-f", values],
            cwd=stage.ROOT,
            capture_output=True,
            text=True,
        )
        stage.check(f"{values.name} is accepted", done.returncode == 0, done.stderr)
        for flag in FLAGS.get(values.name, []):
            stage.check(f"{values.name} gives {flag}", flag in done.stdout)


def test_values_of_released_plans(helm):
    for values in sorted(stage.ROOT.glob("tests/data/compatibility/plan-*/stage-*.yaml")):
        done = subprocess.run(
            [helm, "template", "portcullis", "deploy/chart", "--namespace", "gate", "-f", values],
            cwd=stage.ROOT,
            capture_output=True,
            text=True,
        )
        stage.check(f"{values.name} of {values.parent.name} is accepted", done.returncode == 0, done.stderr)
