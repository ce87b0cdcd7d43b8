"""Only the controllers and a policy's editors set the labels of its generate rules."""

import json
import random

import stage
from framework.installation import CONFIGURATIONS
from framework.interference import Platform
from framework.objects import RBAC, binding, thing
from operators import Account, run
from stage import check

import yaml
from controllers.cases.common import (
    LABEL,
    account,
    becomes,
    data_of,
    generates,
    generating,
    rule_policy,
    settle,
    start,
    stop,
    uid_of,
)

DENIED = "only somebody who may edit that policy"
ACCOUNT = "system:serviceaccount:"
KYVERNO = ACCOUNT + "kyverno:kyverno-background-controller"
OPERATOR = ACCOUNT + "external-secrets:external-secrets"
ENDPOINTS = ACCOUNT + "kube-system:endpoint-controller"
COLLECTOR = ACCOUNT + "kube-system:generic-garbage-collector"


def user(name):
    """One who may write the objects of the test's namespace."""
    return {"username": name, "groups": ["writers"]}


DEVELOPER = user("developer")


def await_access(site, subject, **attributes):
    """The API server learns of roles and bindings through watches."""
    review = {"spec": subject | {"resourceAttributes": attributes}}
    path = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
    stage.require(f"the grant to {subject}", lambda: site.api.req("POST", path, review)[2]["status"]["allowed"])


def permit(site, name, resources, verbs, ns=None, kind="User", **more):
    rule = {"apiGroups": ["*"], "resources": resources.split(), "verbs": verbs.split()} | more
    granted = binding(name, name, {"kind": kind, "name": name})
    if ns:
        granted |= {"kind": "RoleBinding", "metadata": {"name": name, "namespace": ns}}
    site.put(thing("ClusterRole", name, version=RBAC + "/v1", rules=[rule]), granted)
    subject = {"user": name} if kind == "User" else {"groups": [name]}
    await_access(
        site,
        subject,
        verb=rule["verbs"][0],
        resource=rule["resources"][0],
        namespace=ns or "",
        name=rule.get("resourceNames", [""])[0],
    )


def permit_writers(site, ns):
    permit(site, "writers", "configmaps secrets services services/status endpoints", "*", ns, "Group")


def labels(policy, rule="r", ns=None, trigger="1"):
    named = {"policy-name": policy, "rule-name": rule, "policy-namespace": ns, "trigger-uid": trigger}
    return {LABEL + key: value for key, value in named.items() if value is not None}


def relabel(site, o, changes, by=DEVELOPER, suffix="?dryRun=All"):
    return site.patch(o, {"metadata": {"labels": changes}}, suffix, user=by)


def owned(o, kind):
    owner = {"apiVersion": "v1", "kind": kind, "name": "owner", "uid": "1", "controller": True}
    return o | {"metadata": o["metadata"] | {"ownerReferences": [owner]}}


def namespaced(policy, ns):
    kind = "Policy" if policy["kind"] == "ClusterPolicy" else "NamespacedGeneratingPolicy"
    for rule in policy["spec"].get("rules", []):
        del rule["match"]["any"][0]["resources"]["namespaces"]
    for entry in policy["spec"].get("generate", []):
        entry["expression"] = entry["expression"].replace(f"'{ns}', ", "", 1)
    return policy | {"kind": kind, "metadata": policy["metadata"] | {"namespace": ns}}


def making(name, ns, *kinds):
    """A rule for these kinds, which nothing triggers."""
    loops = [
        {
            "list": "[request.object]",
            "apiVersion": version,
            "kind": kind,
            "name": "x",
            "namespace": ns,
            "data": {"metadata": {"labels": {"a": "b"}}},
        }
        for version, _, kind in (one.rpartition("/") for one in kinds)
    ]
    return rule_policy(name, ns, {"names": ["never"]}, generate={"foreach": loops, "synchronize": True})


def guards(site):
    return [hook for hook in site.registered() if hook["name"].startswith("protect-generation-labels")]


def rule_named(found, ns):
    """Which of the four policies of the seeded test the controllers would take for the owner."""
    policy, rule, place = (found.get(LABEL + key) for key in ("policy-name", "rule-name", "policy-namespace"))
    known = [("classic", "r", ""), ("cel", None, ""), ("classic", "r", ns), ("local", None, ns)]
    named = (policy, rule, place or (ns if policy == "local" else ""))
    return known.index(named) if named in known else None


def test_seeded_label_edits(site, ns):
    """The same requests are admitted whether Portcullis runs or not."""
    permit_writers(site, ns)
    permit(site, "editor-0", "clusterpolicies", "patch", resourceNames=["classic"])
    permit(site, "editor-1", "generatingpolicies", "update")
    permit(site, "editor-2", "policies", "update", ns)
    permit(site, "editor-3", "namespacedgeneratingpolicies", "patch", ns)
    dice = random.Random(76)
    usual = [
        labels("classic", ns=""),
        labels("cel", None),
        labels("classic", ns=ns),
        labels("local", None, ns),
        labels("local", None),
        labels("classic", ns="other"),
        labels("cel"),
        labels("absent"),
        {},
    ]
    stored = [thing(kind, f"o{i}", ns, labels=one) for i, one in enumerate(usual) for kind in ("ConfigMap", "Secret")]
    edits = [
        *usual,
        {"team": "a"},
        {LABEL + "clone-source": ""},
        {LABEL + "trigger-uid": "2"},
        {LABEL + "source-uid": ""},
        dict.fromkeys(usual[0]),
    ]
    removals = [{key: None} for key in usual[0]]
    senders = ["developer", "developer", KYVERNO, *(f"editor-{i}" for i in range(4))]
    cases = [(o, edit, "developer") for o in stored[::2] for edit in removals]
    cases += [(stored[-2], one, f"editor-{i}") for one in usual[:4] for i in range(4)]
    cases += [(dice.choice(stored + stored[::2]), dice.choice(edits), dice.choice(senders)) for _ in range(50)]
    policies = [
        generates("classic", ns, {"v": "1"}),
        generating("cel", ns, "{'v': '1'}"),
        namespaced(generates("classic", ns, {"v": "1"}), ns),
        namespaced(generating("local", ns, "{'v': '1'}"), ns),
    ]
    site.put(*stored, *policies)
    replica = site.replica("--controllers=generate", "--pause-controllers", "--kyverno-compat", "--shutdown-delay=0s")
    site.wait_ready(*policies)

    def play(refusal):
        wrong, denials = [], 0
        for o, edit, sender in cases:
            old = o["metadata"].get("labels", {})
            new = {key: value for key, value in (old | edit).items() if value is not None}
            rule = rule_named(new, ns)
            is_changed = rule != rule_named(old, ns) or any(
                old.get(key) != new[key] for key in new.keys() - {"team", LABEL + "clone-source"}
            )
            is_denied = (
                o["kind"] == "ConfigMap"
                and rule is not None
                and is_changed
                and sender not in (KYVERNO, f"editor-{rule}")
            )
            answer = relabel(site, o, edit, user(sender))
            denials += is_denied
            if not (refusal in answer.message if is_denied else answer.allowed):
                wrong.append((o, edit, sender, str(answer)[-300:]))
        check(f"exactly the forbidden edits end in {refusal!r}", not wrong and denials > 15, (denials, wrong[:3]))

    play(DENIED)
    status, output, errors = run(
        [stage.BINARY, "webhooks", "check", "-"], json.dumps(site.api.req("GET", CONFIGURATIONS % "validating")[2])
    )
    check("webhooks check finds no fault", status == 0 and "protect-generation" not in output + errors, output + errors)
    stop(replica)
    play("failed calling webhook")
    permit(site, "neighbour", "configmaps", "create", "default")
    for one in (labels("classic", ns=ns), labels("classic", ns="default"), labels("local", None)):
        site.expect(
            "a namespaced policy protects nothing elsewhere",
            thing("ConfigMap", "c", "default", labels=one),
            user=user("neighbour"),
        )


def test_labels_that_controllers_copy(site, ns):
    permit_writers(site, ns)
    permit(site, OPERATOR, "secrets", "create")
    external = "external-secrets.io/v1/ExternalSecret"
    policies = [
        making("service", ns, "v1/Service"),
        making("external", ns, external),
        making("secret", ns, "v1/Secret"),
        making("both", ns, external, "v1/Secret"),
        making("any", ns, "v1/{{request.object.metadata.labels.kind}}"),
    ]
    service = thing("Service", "s", ns, spec={"type": "ExternalName", "externalName": "localhost"})
    site.put(service, *policies)
    replica = site.replica("--controllers=generate", "--shutdown-delay=0s")
    site.wait_ready(*policies)

    def secret(policy):
        return thing("Secret", "s", ns, labels=labels(policy))

    for what, o, sender in (
        ("a computed kind is protected", secret("any"), "developer"),
        ("an owner reference does not make a user a controller", owned(secret("both"), "ExternalSecret"), "developer"),
        (
            "an operator cannot pass on labels that anybody can write",
            owned(secret("secret"), "ExternalSecret"),
            OPERATOR,
        ),
        (
            "nor can Kubernetes those of a template",
            owned(secret("any"), "Job"),
            ACCOUNT + "kube-system:bootstrap-signer",
        ),
        ("without --kyverno-compat, the namespace kyverno is like any other", secret("secret"), KYVERNO),
    ):
        site.expect(what, o, DENIED, user=user(sender))
    answer = relabel(site, service, labels("service"), suffix="/status")
    check("a subresource is protected too", DENIED in answer.message, answer)
    stop(replica)
    for policy in ("service", "any"):
        site.expect(
            f"{policy}: a Service gets its Endpoints",
            thing("Endpoints", "s", ns, labels=labels(policy)),
            user=user(ENDPOINTS),
        )
    for o in (secret("external"), *(owned(secret(policy), "ExternalSecret") for policy in ("external", "both", "any"))):
        site.expect("an ExternalSecret gets its Secret", o, user=user(OPERATOR))

    for flags in (["--observe", "--kyverno-compat"], ["--controllers=generate", "--protect-generation-labels=false"]):
        replica = site.replica("--shutdown-delay=0s", *flags)
        becomes(f"{flags} protects no labels", lambda: guards(site), [])
        becomes("... so Kyverno writes them", lambda: site.create(secret("secret"), user=user(KYVERNO)).allowed, True)
        stop(replica)


def test_labels_of_very_many_rules(site, ns):
    """The match condition has no room for their kinds, so the server tells them apart."""
    permit_writers(site, ns)
    policy, names = (generates("p" * 60, ns, {"v": "1"}), [f"{i:060}" for i in range(130)])
    policy["spec"]["rules"] = [policy["spec"]["rules"][0] | {"name": name} for name in names]
    site.put(policy, making("secret", ns, "v1/Secret"))
    site.replica("--controllers=generate", "--controllers-role=webhook")
    site.wait_ready(policy)
    check("the condition stays small", len(guards(site)[0]["matchConditions"][0]["expression"]) < 4000)
    for kind, rule, text in (
        ("ConfigMap", names[-1], DENIED),
        ("Secret", names[-1], None),
        ("ConfigMap", "absent", None),
    ):
        site.expect(
            f"{kind} of the rule {rule}", thing(kind, "c", ns, labels=labels("p" * 60, rule)), text, user=DEVELOPER
        )


def test_labels_at_a_replica_that_lags(site, ns):
    permit_writers(site, ns)
    flags = "--controllers=generate", "--controllers-role=webhook"
    site.replica(*flags, asked=False)
    site.replica(*flags).proxy.lag = 3600
    for name in "first", "second":
        site.enact(generates(name, ns, {"v": "1"}))
        forged = thing("ConfigMap", "c", ns, labels=labels(name))
        site.expect(f"it protects the {name} rule", forged, DENIED, user=DEVELOPER)


def test_labels_without_match_conditions(site, ns):
    """A platform removes them, so the server gets every write of a labelled object."""
    permit_writers(site, ns)
    platform = Platform(site.work)
    platform.edit = lambda hook: hook.pop("matchConditions", None)
    site.replica("--controllers=generate", proxy=platform)
    site.enact(generates("p", ns, {"v": "1"}))
    check("the condition is gone", "matchConditions" not in guards(site)[0])
    site.put(account("a", ns))
    becomes("the rule generates", lambda: data_of(site, "p-a", ns), {"v": "1"})
    made = thing("ConfigMap", "p-a", ns)
    for edit in ({"team": "a"}, {LABEL + "trigger-uid": None}, dict.fromkeys(labels("p"))):
        check(f"{edit} is admitted", relabel(site, made, edit).allowed)
    check("other labels are not", DENIED in relabel(site, made, labels("p")).message)


def test_labels_in_a_hand_over_and_a_restore(site, ns):
    """The server has an account of another namespace, which it must recognise as its own."""
    permit_writers(site, ns)
    permit(site, "editor", "clusterpolicies", "patch")
    subject = {"kind": "ServiceAccount", "name": "engine", "namespace": "default"}
    site.put(
        account("engine", "default"),
        *(binding("engine-" + role, role, subject) for role in ("portcullis", "controllers")),
    )
    engine = {"user": ACCOUNT + "default:engine"}
    for group, resource in (("", "configmaps"), ("authorization.k8s.io", "subjectaccessreviews")):
        await_access(site, engine, verb="create", group=group, resource=resource)
    config = json.loads(site.account.config.read_text())
    config["users"][0]["user"] = {"token": site.kubectl("create", "token", "engine", "-n", "default")[1].strip()}
    site.account.config.write_text(json.dumps(config))
    try:
        replica = start(site)
    finally:
        site.account = Account(site, site.kubectl)
    site.enact(generates("p", ns, {"v": "1"}))
    taken, made = (thing("ConfigMap", "p-a", ns, data={"v": "mine"}), thing("ConfigMap", "p-b", ns))
    site.put(taken, account("a", ns), account("b", ns))
    becomes("the controllers write the labels", lambda: data_of(site, "p-b", ns), {"v": "1"})
    wanted = labels("p", trigger=uid_of(site, account("a", ns)))
    check("a user cannot hand an object over", DENIED in relabel(site, taken, wanted, suffix="").message)
    check("the policy's editor can", relabel(site, taken, wanted, user("editor"), "").allowed)
    becomes("the rule then manages it", lambda: data_of(site, "p-a", ns), {"v": "1"})

    settle(replica)
    stop(replica)
    backup = thing("ConfigMap", "p-b", ns, labels=site.get(made)["metadata"]["labels"], data={"v": "saved"})
    site.remove(made)
    site.expect("a backup is restored while Portcullis is down", backup, dry=False, user=user("editor"))
    restored = uid_of(site, made)
    start(site)
    becomes("the rule takes it over", lambda: (data_of(site, "p-b", ns), uid_of(site, made)), ({"v": "1"}, restored))


def test_example_protects_labelled_objects(site, ns):
    permit_writers(site, ns)
    example = list(yaml.safe_load_all((stage.ROOT / "examples/generated-objects/protect.yaml").read_text()))
    made, plain = (thing("ConfigMap", "made", ns, labels=labels("p")), thing("ConfigMap", "plain", ns))
    copy = owned(thing("Secret", "copy", ns, labels=labels("p")), "ExternalSecret")
    site.put(made, plain, copy, *example)

    def answers(o, by):
        deleted = stage.Answer(*site.api.req("DELETE", site.api.obj_path(o) + "?dryRun=All", user=by))
        both = (deleted, relabel(site, o, {LABEL + "policy-name": None}, by))
        return {"allowed" if one.allowed else one.message.rpartition(": ")[2] for one in both}

    becomes(
        "a user can neither change nor delete it",
        lambda: answers(made, DEVELOPER),
        {"the policy p manages this object, so change the policy instead"},
    )
    for name in (
        ACCOUNT + "portcullis:portcullis-controllers",
        ACCOUNT + "kube-system:namespace-controller",
        COLLECTOR,
    ):
        check(f"{name} can", answers(made, user(name)) == {"allowed"})
    check("so can an administrator", answers(made, None) == {"allowed"})
    check("other objects are not protected", answers(plain, DEVELOPER) == answers(copy, DEVELOPER) == {"allowed"})
    check("an object can still be handed over", relabel(site, plain, labels("p")).allowed)
    site.remove(example[1])
    becomes("the protection ends with its binding", lambda: answers(made, DEVELOPER), {"allowed"})
