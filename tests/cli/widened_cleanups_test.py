"""The webhook refuses an update that widens a cleanup by an emptied list (docs/reference/controller-reference/cleanup.md)."""

import json
import re

import pytest
from admission_samples import matching
from policy_samples import with_spec
from safe_deletions_test import cleanup, config_maps, deleting
from scenario import validating
from standalone import Server
from write_mistakes_test import write

import yaml

SHOP, SCRATCH = config_maps(namespaces=["shop"]), config_maps(names=["scratch"])
STALE = {"matchLabels": {"stale": "yes"}}


def of_kinds(*kinds, **limits):
    return {"resources": {"kinds": list(kinds)} | limits}


def any_of(*filters, **spec):
    return cleanup({"any": list(filters)}, **spec)


def naming(**names):
    return with_spec(deleting(), matchConstraints=matching("configmaps", **names))


@pytest.fixture(scope="module", params=[[], ["--ignore-failures"]], ids=["default", "ignore-failures"])
def server(request):
    name = "widened-cleanups" + "".join(request.param)
    with Server(name, {"p": json.dumps(validating("p", "true"))}, *request.param) as running:
        yield running


LOST = [
    (any_of(SHOP), any_of(config_maps()), "any[0].resources.namespaces"),
    (any_of(SCRATCH), any_of(config_maps()), "any[0].resources.names"),
    (any_of(config_maps(name="scratch")), any_of(config_maps()), "any[0].resources.names"),
    (any_of(config_maps(namespaces=[])), any_of(config_maps()), "any[0].resources.namespaces"),
    (any_of(config_maps(namespaces=["shop"], names=["a"])), any_of(SHOP), "any[0].resources.names"),
    (any_of(SCRATCH, kind="CleanupPolicy"), any_of(config_maps(), kind="CleanupPolicy"), "any[0].resources.names"),
    # The kinds decide which filters are compared, and not the positions or the spelling.
    (any_of(SHOP, of_kinds("Secret")), any_of(of_kinds("Secret"), config_maps()), "any[1].resources.namespaces"),
    (any_of(SHOP), any_of(of_kinds("v1/ConfigMap")), "any[0].resources.namespaces"),
    (any_of(SHOP), any_of(of_kinds("Config*")), "any[0].resources.namespaces"),
    (any_of(SHOP, of_kinds("Secret")), any_of(of_kinds("Secret", "ConfigMap")), "any[0].resources.namespaces"),
    # Another filter for the same kind hides nothing.
    (any_of(SHOP, SCRATCH), any_of(config_maps(), SCRATCH), "any[0].resources.namespaces"),
    (
        any_of(SHOP, config_maps(selector=STALE)),
        any_of(config_maps(), config_maps(selector={"matchLabels": {"old": "yes"}})),
        "any[0].resources.namespaces",
    ),
    (cleanup({"all": [SCRATCH, SHOP]}), cleanup({"all": [SCRATCH, config_maps()]}), "all[1].resources.namespaces"),
]


@pytest.mark.parametrize(("old", "new", "path"), LOST)
def test_an_update_that_loses_a_list_is_refused(server, old, new, path):
    response = write(server, new, old)
    assert not response["allowed"]
    assert response["status"]["message"].startswith(f"spec.match.{path}: this update removes the list")
    assert write(server, new)["allowed"], "a creation has nothing to be compared with"


@pytest.mark.parametrize(("old", "new", "path"), LOST)
def test_both_forms_of_the_hint_are_admitted(server, old, new, path):
    hints = re.findall(r"`(.*?)`", write(server, new, old)["status"]["message"])
    assert len(hints) == 2
    form, number = re.findall(r"(any|all)\[(\d)", path)[0]
    for hint in hints:
        followed = json.loads(json.dumps(new))
        followed["spec"]["match"][form][int(number)]["resources"] |= yaml.safe_load(hint)
        assert write(server, followed, old)["allowed"], hint


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (any_of(config_maps(namespaces=["*"])), any_of(config_maps())),
        (any_of(SHOP), any_of(config_maps(namespaces=["shop", "blog"]))),
        (any_of(SHOP), any_of(of_kinds("Secret"), SHOP)),
        (any_of(SHOP), any_of(SHOP, config_maps(selector=STALE))),
        (any_of(SHOP, SCRATCH), any_of(SCRATCH)),
        (any_of(SHOP, SCRATCH), any_of(config_maps(names=["other"]), config_maps(namespaces=["blog"]))),
        (any_of(config_maps(name="scratch")), any_of(SCRATCH)),
        (any_of(SCRATCH), any_of(config_maps(name="scratch"))),
        (any_of(config_maps(selector=STALE)), any_of(config_maps())),
        (any_of(config_maps()), any_of(config_maps(), schedule="0 4 * * *")),
        (any_of(config_maps(), exclude={"any": [SHOP]}), any_of(config_maps())),
        (any_of(config_maps(namespaces=[]), kind="CleanupPolicy"), any_of(config_maps(), kind="CleanupPolicy")),
        (naming(resourceNames=["scratch"]), naming()),
        (naming(), naming(resourceNames=[])),
        (naming(resourceNames=[]), with_spec(naming(resourceNames=[]), schedule="0 4 * * *")),
    ],
)
def test_deliberate_edits_are_admitted(server, old, new):
    response = write(server, new, old)
    assert response["allowed"], response


def test_emptied_resource_names_are_refused(server):
    response = write(server, naming(resourceNames=[]), naming(resourceNames=["scratch"]))
    assert not response["allowed"]
    assert "resourceRules[0].resourceNames: this update empties the list" in response["status"]["message"]
