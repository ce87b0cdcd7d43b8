"""The webhook shows no Secret that its account may read only for the sake of the controllers."""

import base64

from framework.objects import classic, deny, thing, validating
from stage import check, config_map, eventually

from controllers.cases.common import account, becomes, data_of, generates, start, stop
from controllers.cases.reports_and_events import results

NATIVE = "admissionregistration.k8s.io/v1"
PASSWORD = base64.b64encode(b"the password of the shop").decode()
SECRETS = {"apiVersion": "v1", "kind": "Secret"}
QUOTE = [{"expression": "false", "messageExpression": "'it is ' + string(params.data.password)"}]


def login(ns):
    return thing("Secret", "login", ns, labels={"a": "b"}, data={"password": PASSWORD})


def reference(ns, **choice):
    return (choice or {"name": "login"}) | {"namespace": ns, "parameterNotFoundAction": "Allow"}


def quoting(name, ns, in_namespace=None, **choice):
    cel = {"paramKind": SECRETS, "paramRef": reference(ns, **choice), "expressions": QUOTE}
    return classic(name, {"cel": cel}, in_namespace, match={"names": [name]})


def native_quoting(name, ns, resource, action, labels=None):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": [resource]}
    match = {"resourceRules": [rule | {"resourceNames": [name]}]}
    spec = {"paramKind": SECRETS, "matchConstraints": match, "validations": QUOTE}
    binding = {"policyName": name, "validationActions": [action], "paramRef": reference(ns)}
    return [
        thing("ValidatingAdmissionPolicy", name, version=NATIVE, labels=labels, spec=spec),
        thing("ValidatingAdmissionPolicyBinding", name, version=NATIVE, spec=binding),
    ]


def answer(replica, name, ns):
    """Returns what the webhook tells a client that is not the API server."""
    return replica.review(config_map(name, ns), "configmaps")


def test_secret_parameters_need_a_setting(site, ns):
    names = "named", "selected", "native"
    named = quoting("named", ns)
    site.put(login(ns), named, quoting("selected", ns, selector={}), quoting("tenant", ns, ns))
    site.put(*native_quoting("native", ns, "configmaps", "Deny"))

    replica = start(site, "--native=evaluate")
    for name in names:
        said = answer(replica, name, ns)
        check(f"{name} is refused", PASSWORD not in said and "need --secret-parameters" in said, said)
    check("the alert fires", replica.metric("portcullis_unreadable_resources") == 1)
    warnings = str(site.create(quoting("another", ns)).warnings)
    check("kubectl apply names the value", "parameters: [secrets]" in warnings, warnings)
    stop(replica)

    for flag, is_enough in (
        ("--secret-parameters", True),
        (f"--look-up=secrets@{ns}", True),
        ("--look-up=secrets@a", False),
    ):
        replica = start(site, "--native=evaluate", flag)
        for name in names:
            said = answer(replica, name, ns)
            check(f"{name} with {flag}", (PASSWORD in said) == is_enough and said != "allowed", said)
        if flag == "--secret-parameters":
            said = answer(replica, "tenant", ns)
            check("a namespaced policy gains nothing", "--look-up does not allow it" in said, said)
            check("the alert is silent", replica.metric("portcullis_unreadable_resources") == 0)
            warnings = str(site.create(quoting("another", ns)).warnings)
            check("kubectl apply does not warn", "parameters" not in warnings, warnings)
        stop(replica)


def test_no_other_read_shows_a_secret(site, ns):
    def context(name, **entry):
        shown = "{{ to_string(found) }}"
        validate = {"message": shown} | deny(shown, "NotEquals", "")
        return classic(name, validate, match={"names": [name]}, context=[{"name": "found"} | entry])

    def expression(name, text):
        policy = validating(name, matchConditions=[{"name": "mine", "expression": f"object.metadata.name == '{name}'"}])
        policy["spec"]["validations"][0]["messageExpression"] = "variables.found"
        policy["spec"]["validations"][0]["expression"] = "variables.found == ''"
        policy["spec"]["variables"] = [{"name": "found", "expression": f"string({text}.data.password)"}]
        return policy

    path = f"/api/v1/namespaces/{ns}/secrets"
    entries = {
        "watched": {"kubernetesResource": {"version": "v1", "resource": "secrets", "namespace": ns}},
        "polled": {"apiCall": {"urlPath": path, "refreshInterval": "1s"}},
    }
    policies = [
        context("call", apiCall={"urlPath": path + "/login"}),
        *(context(name, globalReference={"name": name}) for name in entries),
        expression("get", f"resource.Get('v1', 'secrets', '{ns}', 'login')"),
        expression("list", f"resource.List('v1', 'secrets', '{ns}').items[0]"),
    ]
    # The controllers read the Secret in both of their ways, so any cache that they share with the webhook has it.
    read = [{"name": "found", "globalReference": {"name": "watched"}}]
    site.put(
        login(ns),
        *(thing("GlobalContextEntry", name, version="kyverno.io/v2", spec=spec) for name, spec in entries.items()),
        *policies,
        generates("copy", ns, {"password": "{{ found[0].data.password }}"}, rule={"context": read}),
        *native_quoting("reported", ns, "serviceaccounts", "Audit", {"reports.kyverno.io/enabled": "true"}),
    )
    replica = start(site, "--cached-look-ups", "--kyverno-compat")
    site.put(account("reported", ns))
    becomes("a generate rule reads it", lambda: data_of(site, "copy-reported", ns), {"password": PASSWORD})
    check("a report reads it", eventually(lambda: "fail" in results(site, ns).get("reported", [])), results(site, ns))
    for policy in policies:
        name = policy["metadata"]["name"]
        said = answer(replica, name, ns)
        check(f"{name} is refused", PASSWORD not in said and "--look-up does not allow it" in said, said)
    stop(replica)

    replica = start(site, f"--look-up=secrets@{ns}")
    for policy in policies:
        name = policy["metadata"]["name"]
        said = answer(replica, name, ns)
        check(f"with --look-up, {name} shows it", PASSWORD in said, said)
