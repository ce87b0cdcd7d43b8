"""With --kyverno-compat, dashboards and alerts on Kyverno's metrics keep working."""

import collections
import random
import re

from framework.installation import eventually
from framework.objects import NOT_BAD, classic, deny, grant, mutating, thing, validating
from stage import check, config_map, require

from admission.cases import metrics_scene

CLASSIC = {
    "policy_background_mode": "false",
    "policy_name": "classic",
    "policy_type": "cluster",
    "policy_validation_mode": "enforce",
}


def samples(replica, name, **having):
    lines = re.findall(rf"^{name}{{(.*)}} (\S+)$", replica.get("/metrics")[1], re.M)
    found = [(dict(re.findall(r'(\w+)="([^"]*)"', labels)), float(value)) for labels, value in lines]
    return [(labels, value) for labels, value in found if having.items() <= labels.items()]


def total(replica, name, **having):
    return sum(value for _, value in samples(replica, name, **having))


def test_names_labels_and_counts(site):
    replica = site.replica("--kyverno-compat")
    policy = classic("classic", deny("{{ request.object.metadata.name }}", "Equals", "bad"))
    site.enact(
        policy,
        validating("cel", NOT_BAD),
        mutating("label", 'Object{metadata: Object.metadata{labels: {"seen": "yes"}}}'),
    )
    for o in (config_map("good"), config_map("bad"), config_map("bad"), config_map("labelled", labels={"bad": ""})):
        site.create(o)
    request = {"resource_kind": "ConfigMap", "resource_request_operation": "create"}
    place = {"resource_namespace": "default"}
    denied = request | {"request_allowed": "false", "request_webhook": "ValidatingWebhookConfiguration"}
    rule = CLASSIC | {"rule_name": "r", "rule_type": "validate"}
    failed = rule | {
        "dry_run": "true",
        "rule_execution_cause": "admission_request",
        "rule_result": "fail",
        "resource_kind": "ConfigMap",
    }
    cel = {"execution_cause": "admission_request", "policy_background_mode": "true"}
    for name, labels, count in [
        ("kyverno_admission_requests_total", denied | place, 3),
        ("kyverno_admission_review_duration_seconds_count", denied, 3),
        ("kyverno_policy_results_total", failed | request | place | {"policy_namespace": "-"}, 2),
        ("kyverno_policy_execution_duration_seconds_bucket", failed | {"policy_namespace": "-", "le": "30"}, 2),
        (
            "kyverno_validating_policy_results_total",
            cel | request | place | {"policy_name": "cel", "policy_validation_mode": "Deny", "result": "fail"},
            1,
        ),
        ("kyverno_policy_rule_info_total", rule | {"status_ready": "true"}, 1),
        ("kyverno_policy_changes_total", CLASSIC | {"policy_namespace": "-", "policy_change_type": "created"}, 1),
    ]:
        check(f"{name} has Kyverno's labels", (labels, count) in samples(replica, name), samples(replica, name))
    check(
        "mutations are counted and timed",
        total(replica, "kyverno_mutating_policy_results_total", policy_name="label", result="pass") >= 4
        and total(replica, "kyverno_mutating_policy_execution_duration_seconds_sum") > 0,
    )
    site.remove(policy)
    check(
        "a deleted policy is counted",
        eventually(lambda: total(replica, "kyverno_policy_changes_total", policy_change_type="deleted") == 1),
    )
    check(
        "... and its series end",
        not samples(replica, "kyverno_policy_results_total") + samples(replica, "kyverno_policy_rule_info_total"),
    )


def test_the_page_of_the_real_kyverno(site):
    site.namespace(metrics_scene.NAMESPACE)
    site.put(*grant("generating", "*", "*", "get list watch create update patch"))
    replica = site.replica("--kyverno-compat", "--controllers=generate")
    site.enact(*metrics_scene.POLICIES)
    for o, is_allowed in metrics_scene.REQUESTS:
        check(
            f"{o['kind']} {o['metadata']['name']} gets Kyverno's verdict",
            site.create(o, dry=False).allowed == is_allowed,
        )
    require("the generated object", lambda: samples(replica, "kyverno_generating_policy_results_total"))
    recorded, ours = map(metrics_scene.series_of, (metrics_scene.PAGE.read_text(), replica.get("/metrics")[1]))
    check(
        "the same metrics exist",
        {name for name, _ in recorded} == {name for name, _ in ours if not name.endswith("_sum")},
    )
    for (name, labels), value in recorded.items():
        # The number of calls depends on how an engine groups its webhooks, and a bucket's count on its speed.
        may_differ = name.startswith("kyverno_admission_") or name.endswith("_bucket")
        found = ours.get((name, labels))
        check(
            f"{name} {sorted(labels)} is {value}",
            found is not None if may_differ else found == value,
            samples(replica, name),
        )


def test_counts_survive_changes_of_policies(site):
    """The server remembers where recent results count."""
    replica, draw, wanted = site.replica("--kyverno-compat"), random.Random(1), collections.Counter()
    for name in "first", "second":
        site.enact(
            classic(
                name,
                deny("{{ request.object.metadata.name }}", "Equals", name),
                match={"kinds": ["ConfigMap", "Secret"]},
            )
        )
        wanted.update({(name, kind, result): 0 for kind in ("ConfigMap", "Secret") for result in ("pass", "fail")})
        for _ in range(20):
            kind, called = draw.choice(["ConfigMap", "Secret"]), draw.choice(["first", "second", "other"])
            replica.review(thing(kind, called, "default"), kind.lower() + "s")
            wanted.update(
                (policy, kind, "fail" if policy == called else "pass") for policy in {key[0] for key in wanted}
            )
    for name in "kyverno_policy_results_total", "kyverno_policy_execution_duration_seconds_count":
        found = collections.Counter(
            {
                (labels["policy_name"], labels["resource_kind"], labels["rule_result"]): value
                for labels, value in samples(replica, name, dry_run="false")
            }
        )
        check(f"{name} counts each result in its own series", found == wanted, (found, wanted))


def test_each_namespace_counts_apart(site):
    replica = site.replica("--kyverno-compat")
    site.enact(classic("classic"))
    for namespace in "default", "kube-public", "default":
        replica.review(config_map("a", namespace), "configmaps")
    found = {
        labels["resource_namespace"]: value
        for labels, value in samples(replica, "kyverno_policy_results_total", dry_run="false")
    }
    check("results have their own namespace", found == {"default": 2, "kube-public": 1}, found)


def test_series_are_bounded(site):
    replica = site.replica("--kyverno-compat")
    site.enact(classic("classic"))
    for number in range(300):
        replica.review(thing(f"Kind{number}", "a", f"namespace-{number}", "example.com/v1"), f"kind{number}s")
    found = samples(
        replica,
        "kyverno_admission_review_duration_seconds_count",
        request_allowed="true",
        resource_request_operation="create",
    )
    check(
        "many kinds lose their label, and no count",
        len(found) <= 101 and sum(value for _, value in found) >= 300,
        len(found),
    )


def test_none_beside_kyverno(site):
    replica = site.replica("--kyverno-compat", "--observe")
    replica.review(config_map("a"), "configmaps")
    check("an observer does not double Kyverno's counts", "\nkyverno_" not in replica.get("/metrics")[1])
