"""The annotations `portcullis/pod-metadata` and `portcullis/templates`, and mutations beside debug containers."""

from framework.objects import CEL, classic, deny, grant, mutating, thing, validating
from stage import check

from controllers.cases.common import account, becomes, settle, start
from controllers.cases.reports_and_events import results


def pods_of(ns, *more):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["pods", *more]}
    return {"resourceRules": [rule], "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}}


def deployment(name, ns, own=None, of_pods=None):
    template = {
        "metadata": {"labels": {"app": "a"} | (of_pods or {})},
        "spec": {"containers": [{"name": "a", "image": "a"}]},
    }
    return thing(
        "Deployment", name, ns, "apps/v1", own, spec={"selector": {"matchLabels": {"app": "a"}}, "template": template}
    )


def annotate(site, o, name, value):
    answer = site.patch(o, {"metadata": {"annotations": {name: value}}})
    check(f"{name} can be set", answer.allowed, answer)


def test_pod_metadata(site, ns):
    start(site, f"--exception-namespace={ns}")
    agent = {"role": "agent"}
    condition = {"name": "c", "expression": "object.metadata.?labels.role.orValue('') == 'agent'"}
    exception = thing(
        "PolicyException",
        "e",
        ns,
        CEL,
        spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], "matchConditions": [condition]},
    )
    site.put(deployment("own", ns, own=agent), deployment("pods", ns, of_pods=agent), exception)
    site.enact(validating("p", match=pods_of(ns)))
    becomes("reports go by the controller's label", lambda: results(site, ns), {"own": ["skip"], "pods": ["fail"]})
    site.expect("and so does the webhook", deployment("new", ns, of_pods=agent), "p says no")
    annotate(site, exception, "portcullis/pod-metadata", "true")
    becomes("reports go by the Pods' label", lambda: results(site, ns), {"own": ["fail"], "pods": ["skip"]})
    site.expect("and so does the webhook", deployment("new", ns, of_pods=agent))
    site.expect("the controller's label no longer counts", deployment("new", ns, own=agent), "p says no")


def test_templates_in_a_config_map(site, ns):
    start(site, "--look-up=configmaps")
    settings = thing("ConfigMap", "settings", ns, data={"t": "{{ request.object.metadata.name }}"})
    text = "x-{{ settings.data.t }}"
    rule = {
        "match": {"kinds": ["ServiceAccount"], "namespaces": [ns]},
        "context": [{"name": "settings", "configMap": {"name": "settings", "namespace": ns}}],
    }
    condition = classic(
        "condition", deny(text, "AnyNotIn", ["x-good*"]) | {"message": text}, spec={"background": True}, **rule
    )
    site.put(settings, account("good", ns), account("bad", ns))
    site.enact(condition)
    becomes("the value is text", lambda: results(site, ns), {"good": ["fail"], "bad": ["fail"]})
    annotate(site, condition, "portcullis/templates", "settings")
    becomes("it is a template", lambda: results(site, ns), {"good": ["pass"], "bad": ["fail"]})
    site.expect("in a message too", account("worse", ns), "x-worse")

    label = {"metadata": {"labels": {"a": text}}}
    others = [
        classic("patch", mutate={"patchStrategicMerge": label}, **rule),
        classic("pattern", {"pattern": label}, **rule),
    ]
    for policy in others:
        policy["metadata"]["annotations"] = {"portcullis/templates": "settings"}
    site.enact(*others)
    answer = site.create(account("good-2", ns))
    check("and in a patch and a pattern", answer.document["metadata"].get("labels") == {"a": "x-good-2"}, answer)
    answer = site.patch(condition, {"metadata": {"annotations": {"portcullis/templates": "other"}}})
    check("an unknown entry is refused", "no rule has a context entry" in answer.message, answer)


def test_a_mutation_beside_debugging_starts_no_rollout(site, ns):
    workload = deployment("old", ns)
    site.put(workload, *grant("workloads", "apps", "*", "update patch"), *grant("jobs", "batch", "*", "update patch"))
    replica = start(site)
    site.enact(
        mutating(
            "p",
            "Object{spec: Object.spec{hostname: 'set'}}",
            match=pods_of(ns, "pods/ephemeralcontainers"),
            evaluation={"mutateExisting": {"enabled": True}},
        )
    )
    settle(replica)
    answer = site.patch(workload, {"metadata": {"labels": {"a": "b"}}})
    check(
        "neither the policy nor a label changes the template",
        answer.document["metadata"].get("generation") == 1,
        answer,
    )
    site.kubectl("rollout", "restart", "deployment/old", f"--namespace={ns}")
    check("a restart does", site.get(workload)["spec"]["template"]["spec"].get("hostname") == "set", site.get(workload))


def test_a_patch_of_existing_pods_changes_stored_templates(site, ns):
    workload = deployment("old", ns)
    site.put(workload, *grant("workloads", "apps", "*", "update patch"), *grant("jobs", "batch", "*", "update patch"))
    start(site)
    patch = "[JSONPatch{op: 'add', path: '/spec/hostname', value: 'set'}]"
    site.enact(mutating("p", patch, match=pods_of(ns), evaluation={"mutateExisting": {"enabled": True}}))
    becomes("the template changes", lambda: site.get(workload)["spec"]["template"]["spec"].get("hostname"), "set")
