"""A cache miss is not an answer."""

import concurrent.futures
import os

from framework.installation import eventually
from framework.objects import NOT_BAD, RBAC, classic, deny, mutating, rules, thing, validating
from stage import check, config_map, definition, server

SECRETS = {"kinds": ["Secret"]}


def test_misses_are_fetched(site):
    for number, options in enumerate(([], ["--cached-look-ups"])):
        replica = site.replica("--look-up=configmaps", *options)
        prod = {"namespaceSelector": {"matchLabels": {"tier": "prod"}}}

        def with_param(name, /, **ref):
            cel = {
                "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
                "paramRef": ref | {"parameterNotFoundAction": "Allow"},
                "expressions": [{"expression": "params.data.open == 'yes'", "message": f"{name} says no"}],
            }
            return classic(name, {"cel": cel}, match=SECRETS)

        context = [{"name": "m", "configMap": {"name": "limits", "namespace": "{{ request.namespace }}"}}]
        policies = [
            classic("selected", match=SECRETS | prod),
            validating("reads", "namespaceObject.metadata.labels.tier != 'prod'", match=rules("secrets")),
            with_param("named", name="limits"),
            with_param("labelled", selector={"matchLabels": {"a": "b"}}),
            classic("context", deny("{{ m.data.open }}", "Equals", "no"), match=SECRETS, context=context),
        ]
        site.enact(*policies)
        replica.proxy.lag = 3600
        space = f"fresh-{number}"
        site.namespace(space, tier="prod")
        site.put(config_map("limits", space, {"a": "b"}, open="no"))
        replica.proxy.calls.clear()
        message = site.create(thing("Secret", "s", space)).message
        check(
            f"new objects are seen {options}",
            all(f"{p['metadata']['name']} says no" in message for p in policies),
            message,
        )
        fetched = [target for _, target in replica.proxy.calls if space in target]
        check("... each with one call", len(fetched) == len(set(fetched)) == 3, fetched)
        replica.proxy.fail(space, 503)
        site.expect("a failed fetch is no verdict", thing("Secret", "s", space), "failed calling webhook")
        site.reset()


def test_previous_write_is_seen(site):
    replica = site.replica("--look-up=configmaps")
    site.enact(
        validating("unique", "resource.List('v1', 'configmaps', 'default', object.metadata.labels).items.size() == 0")
    )
    replica.proxy.lag = 3600
    for i in range(10):
        site.put(config_map(f"first-{i}", labels={"id": str(i)}))
        site.expect("a duplicate is denied", config_map("second", labels={"id": str(i)}), "unique says no")


def test_paths(site):
    site.replica("--look-up=configmaps@paths")
    site.namespace("paths")
    site.put(
        config_map("one", "paths", {"app": "web"}),
        config_map("two", "paths", {"app": "db"}),
        config_map("zero", "paths"),
    )
    maps, names = "/api/v1/namespaces/paths/configmaps", "join('+', items[].metadata.name)"
    cases = [
        (maps + "?labelSelector=app!=web", names, "<two+zero>"),
        (maps + "?labelSelector=app in (web,db)", names, "<one+two>"),
        (maps + "?labelSelector=!app", names, "<zero>"),
        (maps + "?fieldSelector=metadata.name=two", names, "<two>"),
        (maps + "?limit=1", names, "<one>"),
        ("/version", "major", "<1>"),
        ("/apis/apps/v1", "groupVersion", "<apps/v1>"),
        ("/api/v1/configmaps", names, "does not allow it"),
        ("/api/v1/secrets", names, "does not allow it"),
        (maps + "?watch=1", names, "cannot watch"),
    ]
    site.enact(
        *(
            classic(
                f"p{i}",
                deny("{{ got }}", "NotEquals", "") | {"message": "<{{ got }}>"},
                match=SECRETS | {"names": [f"s{i}"]},
                context=[{"name": "got", "apiCall": {"urlPath": path, "jmesPath": query}}],
            )
            for i, (path, query, _) in enumerate(cases)
        )
    )
    for i, (path, _, text) in enumerate(cases):
        message = " ".join(site.create(thing("Secret", f"s{i}", "default")).message.split())
        check(path, text in message, message)


def test_default_hides_no_refused_call(site):
    site.replica("--look-up=configmaps")
    calls = [
        ({"urlPath": "/api/v1/namespaces/default/configmaps/missing"}, None),
        ({"urlPath": "/api/v1/namespaces/default/nonsense"}, None),
        ({"urlPath": "/api/v1/services"}, "does not allow it"),
        ({"urlPath": "/apis/example.com/v1/things"}, "does not allow it"),
        ({"urlPath": "/apis/authentication.k8s.io/v1/tokenreviews", "method": "POST"}, "only SubjectAccessReviews"),
        ({"service": {"url": f"https://127.0.0.1:{site.port}/readyz"}}, "--allow-http"),
    ]
    site.enact(
        *(
            classic(
                f"p{i}",
                deny("{{ got }}", "NotEquals", 0),
                match=SECRETS | {"names": [f"s{i}"]},
                context=[{"name": "got", "apiCall": call | {"default": 0}}],
            )
            for i, (call, _) in enumerate(calls)
        )
    )
    for i, (call, text) in enumerate(calls):
        answer = site.create(thing("Secret", f"s{i}", "default"))
        check(str(call), answer.allowed if text is None else text in " ".join(answer.message.split()), answer)


def test_default_of_a_variable_hides_no_refused_call(site):
    site.replica("--look-up=secrets")
    entries = [
        ({"apiCall": {"urlPath": "/api/v1/namespaces/default/secrets/missing"}}, None),
        ({"apiCall": {"urlPath": "/api/v1/services"}}, "does not allow it"),
        ({"apiCall": {"service": {"url": f"https://127.0.0.1:{site.port}/readyz"}}}, "--allow-http"),
        ({"configMap": {"name": "freeze", "namespace": "default"}}, "does not allow it"),
    ]
    variables = [
        {"name": "part", "variable": {"jmesPath": "found.data"}},
        {"name": "got", "variable": {"jmesPath": "part.state", "default": 0}},
    ]
    site.enact(
        *(
            classic(
                f"p{i}",
                deny("{{ got }}", "NotEquals", 0),
                match=SECRETS | {"names": [f"s{i}"]},
                context=[{"name": "found"} | entry, *variables],
            )
            for i, (entry, _) in enumerate(entries)
        )
    )
    for i, (entry, text) in enumerate(entries):
        answer = site.create(thing("Secret", f"s{i}", "default"))
        check(str(entry), answer.allowed if text is None else text in " ".join(answer.message.split()), answer)


def test_own_limits_choose_no_default(site):
    replica = site.replica("--look-up=configmaps", memory="64MiB")  # 6 MiB for these lookups
    site.namespace("large")
    stored = [config_map(f"m{i}", "large", {"n": str(i)}, text=os.urandom(400_000).hex()) for i in range(9)]
    site.put(*stored)
    path = "/api/v1/namespaces/large/configmaps?labelSelector={{ request.object.metadata.annotations.selector }}"
    call = {"urlPath": path, "jmesPath": "items[].metadata.name", "default": {"items": []}}
    site.enact(
        classic(
            "unique",
            deny("{{ request.object.metadata.name }}", "AnyIn", "{{ names }}"),
            match=SECRETS,
            context=[{"name": "names", "apiCall": call}],
            spec={"webhookConfiguration": {"timeoutSeconds": 30}},
        )
    )

    def create(name, selector):
        secret = thing("Secret", name, "default")
        secret["metadata"]["annotations"] = {"selector": selector}
        return site.create(secret, api=server.Api())

    with concurrent.futures.ThreadPoolExecutor(6) as pool:  # no two can share a call, and no three fit
        answers = list(pool.map(create, ["m0", "new"] * 3, [f"n in (0,1,2,x{i})" for i in range(6)]))
    check(
        "a burst of lists takes turns",
        all("unique says no" in a.message for a in answers[::2]) and all(a.allowed for a in answers[1::2]),
        [*map(str, answers)],
    )
    for selector, text in (("n", "memory for lookups"), ("n," * 40_000 + "n", "too large API calls")):
        answer = create("m0", selector)
        check(
            f"no verdict: {text}",
            "failed calling webhook" in answer.message
            and text in answer.message
            and eventually(lambda text=text: text in replica.log()),
            answer,
        )
    for one in stored:
        site.remove(one)


def test_failing_lookup_stays_with_its_policy(site):
    replica = site.replica("--look-up=services", "--cached-look-ups")
    quick = {"failurePolicy": "Ignore", "webhookConfiguration": {"timeoutSeconds": 3}}
    replica.proxy.fail("/v1/services", 429)
    site.enact(
        validating(
            "a-reader", "resource.List('v1', 'services', '').items.size() > 0", validationActions=["Audit"], **quick
        )
    )
    site.enact(validating("guard", NOT_BAD, **quick))
    for fault in (429, "hang"):
        replica.proxy.fail("/v1/services", fault)
        site.expect(f"{fault}: the other policy denies", config_map("c", labels={"bad": "1"}), "guard says no")
        site.expect(f"{fault}: ... and allows", config_map("c"))


def test_ignored_lookup_hides_no_violation(site):
    replica = site.replica("--look-up=services")
    checks = [
        {"expression": "resource.List('v1', 'services', '').items.size() < 0"},
        {"expression": NOT_BAD, "message": "guard says no"},
    ]
    site.enact(validating("guard", failurePolicy="Ignore", validations=checks))
    replica.proxy.retry_after = 60  # too late for a retry
    for fault in (429, 403):
        replica.proxy.fail("/v1/services", fault)
        site.expect(f"{fault}: the next validation denies", config_map("c", labels={"bad": "1"}), "guard says no")
        site.expect(f"{fault}: ... and allows", config_map("c"))


def test_access_review_is_sent_once(site):
    replica = site.replica("--look-up=secrets")
    site.put(thing("Secret", "hidden", "default", data={"a": "dG9wLXNlY3JldA=="}))
    may = {"cel": {"expressions": [{"expression": "authorizer.group('').resource('pods').check('get').allowed()"}]}}
    context = [
        {"name": "s", "apiCall": {"urlPath": "/api/v1/namespaces/default/secrets", "jmesPath": "items[0].data.a"}}
    ]
    site.enact(
        classic("may", may, match={"kinds": ["ConfigMap", "SubjectAccessReview"]}),
        classic("quotes", {"message": "found {{ base64_decode(s) }}", "deny": {}}, context=context),
    )
    replica.proxy.fail("/subjectaccessreviews", 500)
    site.expect("a denial stands although another policy is undecided", config_map("c"), "found top-secret")
    check(
        "the POST is not repeated",
        sum("/subjectaccessreviews" in target for _, target in replica.proxy.calls) == 1,
        replica.proxy.calls[-9:],
    )
    check(
        "the log masks the Secret",
        eventually(lambda: "found ***" in replica.log()) and "top-secret" not in replica.log(),
        replica.log()[-1000:],
    )
    review = thing("SubjectAccessReview", "r", version="authorization.k8s.io/v1")
    answer = replica.review(review, "subjectaccessreviews", username="admin", groups=["system:masters"])
    check("a review of a review needs no further review", answer == "allowed", answer)


def test_crd_schema_is_used(site):
    site.replica()
    crd = definition("example.com", "Widget", "widgets")
    item = {
        "type": "object",
        "required": ["description"],
        "properties": {"description": {"type": "string", "description": "A field."}},
    }
    parts = {
        "type": "array",
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": ["description"],
        "items": item,
    }
    crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"] = {"type": "object", "properties": {"parts": parts}}
    site.define(crd)
    site.enact(
        mutating("adds", "Object{parts: [Object.parts{description: 'b'}]}", match=rules("widgets", "example.com"))
    )
    answer = site.create(thing("Widget", "w", version="example.com/v1", parts=[{"description": "a"}]))
    check(
        "lists merge by the CRD's keys",
        sorted(part["description"] for part in answer.document.get("parts", [])) == ["a", "b"],
        answer,
    )


def test_roles_with_kyvernos_label(site):
    def looks_up(name, path, namespace=None):
        return classic(
            name,
            deny("{{ found }}", "Equals", "never"),
            namespace,
            {"names": [name]},
            context=[{"name": "found", "apiCall": {"urlPath": path, "jmesPath": "kind"}}],
        )

    def is_refused(name):
        return "--look-up does not allow it" in site.create(config_map(name)).message

    role = thing(
        "ClusterRole",
        "for-kyverno",
        version=RBAC + "/v1",
        labels={"rbac.kyverno.io/aggregate-to-admission-controller": "true"},
        rules=[
            {"apiGroups": [""], "resources": ["services", "secrets", "pods/status"], "verbs": ["get", "list"]},
            {"apiGroups": [""], "resources": ["endpoints"], "verbs": ["create"]},
            {"apiGroups": ["apps"], "resources": ["*"], "verbs": ["list"]},
            {"apiGroups": ["*"], "resources": ["configmaps"], "verbs": ["list"]},
        ],
    )
    core = "/api/v1/namespaces/default/"
    named = looks_up("named", core + "services")
    others = [
        looks_up("tenant", core + "services", "default"),
        looks_up("subresource", core + "services/kubernetes/status"),
        looks_up("any-resource", "/apis/apps/v1/deployments"),
        *(looks_up(name, core + name) for name in ("secrets", "pods", "endpoints", "configmaps")),
    ]
    site.put(role)
    site.replica()
    site.enact(named)
    check("without --kyverno-compat a role allows nothing", is_refused("named"))
    site.reset()

    replica = site.replica("--kyverno-compat")
    site.enact(named, *others)
    check("without a role the lookup is refused", is_refused("named"))
    site.put(role)
    check(
        "a role allows it",
        eventually(lambda: site.create(config_map("named")).allowed),
        site.create(config_map("named")),
    )
    for policy in others:
        check(f"... but not for {policy['metadata']['name']}", is_refused(policy["metadata"]["name"]))
    problems = replica.get("/readyz?verbose")[1]
    check(
        "only those are reported",
        "ClusterPolicy named" not in problems and "services cannot be read for Policy" in problems,
        problems,
    )
    for policy, warns in (
        (looks_up("second", core + "services"), False),
        (looks_up("second", core + "services", "default"), True),
    ):
        check(
            f"a new {policy['kind']} is told",
            ("--look-up" in str(site.create(policy).warnings)) == warns,
            site.create(policy).warnings,
        )
    site.remove(role)
    check("the permission goes with the role", eventually(lambda: is_refused("named")))
