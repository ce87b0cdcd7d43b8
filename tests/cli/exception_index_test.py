"""Exceptions for other namespaces and names are not evaluated, and that changes no result.

A run that writes JSON lists every exception, and so evaluates them all. It is the reference here.
"""

import json
import re
from xml.etree import ElementTree

from policy_samples import CEL, merging, mutating, with_spec
from scenario import PINNED, ROUNDS, Scenario, classic, deployment, obj, pod, validating

APPLY = "apply policies.yaml -r objects.yaml -e exceptions.yaml --now 2030-01-01T00:00:00Z"
WITHOUT_INDEX = " -o json=all.json"
NAMESPACES = ["shop", "shop-eu", "lab"]
NAMES = ["web", "web-1", "we", "db"]
TRUST = " --exception-namespace trusted --self-service-exceptions"
TOO_COSTLY = "lists.range(1200).all(a, lists.range(1200).all(b, a + b >= 0))"
SETTINGS = {"apiVersion": "v1", "kind": "ConfigMap", "name": "settings", "namespace": "lab", "data": {"data": {}}}


def matching(*resources):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": list(resources)}
    return {"resourceRules": [rule]}


def for_tenants(policy):
    return policy | {"metadata": policy["metadata"] | {"annotations": {"portcullis/self-service-exceptions": "true"}}}


NO_LATEST = validating("no-latest", "object.spec.containers.all(c, !c.image.endsWith(':latest'))")
CEL_POLICIES = [
    for_tenants(with_spec(NO_LATEST, matchConstraints=matching("pods"))),
    with_spec(validating("never", "false"), matchConstraints=matching("namespaces", "persistentvolumes")),
    mutating("owner", "Object{metadata: Object.metadata{labels: {'owner': 'a'}}}"),
    obj(
        CEL,
        "GeneratingPolicy",
        "settings",
        spec={
            "matchConstraints": matching("pods", "namespaces"),
            "generate": [{"expression": "generator.Apply('lab', [])"}],
        },
    ),
    obj(CEL, "DeletingPolicy", "sweep", spec={"schedule": "0 * * * *", "matchConstraints": matching("pods")}),
]
CLASSIC_POLICIES = [
    for_tenants(PINNED),
    classic("closed", "Namespace", validate={"deny": {}}),
    classic("baseline", validate={"podSecurity": {"level": "baseline", "version": "latest"}}),
    merging("team", {"metadata": {"labels": {"team": "a"}}}),
    classic("copy", generate=SETTINGS),
    obj(
        "kyverno.io/v2",
        "ClusterCleanupPolicy",
        "clean",
        spec={"schedule": "0 * * * *", "match": {"any": [{"resources": {"kinds": ["Pod"]}}]}},
    ),
]


def placed(namespace, one):
    return one | {"metadata": one["metadata"] | {"namespace": namespace}}


def cel_exception(name, policy, *conditions, **spec):
    reference = {"name": policy["metadata"]["name"], "kind": policy["kind"]}
    named = [{"name": f"c{number}", "expression": text} for number, text in enumerate(conditions)]
    spec = {"policyRefs": [reference], "matchConditions": named} | spec
    return placed("trusted", obj(CEL, "PolicyException", name, spec=spec))


def classic_exception(name, policy, match, rules=("*",), **spec):
    spec = {"exceptions": [{"policyName": policy["metadata"]["name"], "ruleNames": list(rules)}], "match": match} | spec
    return placed("trusted", obj("kyverno.io/v2", "PolicyException", name, spec=spec))


def for_container(exception, namespace):
    for reference in exception["spec"].get("policyRefs", []) + exception["spec"].get("exceptions", []):
        field = "name" if "name" in reference else "policyName"
        reference[field] = "containers:" + reference[field]
    annotations = {"portcullis/containers": "docker.io/library/proxy:latest", "portcullis/namespaces": namespace}
    return exception | {"metadata": exception["metadata"] | {"annotations": annotations}}


def all_objects():
    with_proxy = [{"name": "app", "image": "app:1"}, {"name": "proxy", "image": "proxy:latest"}]
    objects = [obj("v1", "Namespace", name, metadata={"labels": {"tier": name}}) for name in NAMESPACES]
    objects += [obj("v1", "PersistentVolume", name) for name in NAMES[:2]]
    for namespace in NAMESPACES:
        objects += [placed(namespace, pod(name, containers=with_proxy, hostPID=True)) for name in NAMES]
        objects += [placed(namespace, deployment(name, "app:latest")) for name in NAMES[:2]]
        objects.append(pod(image="app:latest") | {"metadata": {"generateName": "web-", "namespace": namespace}})
    return objects


class Drawn(Scenario):
    def comparison(self):
        pick = self.random.choice
        member, values = pick([("namespace", NAMESPACES), ("name", NAMES + NAMESPACES)])
        field = pick(["request.", "object.metadata."]) + member
        forms = [
            f"{field} == '{pick(values)}'",
            f"'{pick(values)}' == {field}",
            f"{field} in {self.random.sample(values, 2)}",
            f"{field}.startsWith('{pick(values)}')",
        ]
        others = [
            f"{field} != '{pick(values)}'",
            f"{field}.endsWith('b')",
            f"has({field})",
            "object.spec.missing == 1",
            "object.kind == 'Pod'",
            "oldObject.metadata.name == 'web'",
            "object.metadata.?labels.?app.orValue('') == 'web'",
            "int(object.metadata.name) > 0",
            "request.namespace == request.name",
        ]
        return pick(forms if self.random.random() < 0.7 else others)

    def expression(self, depth=2):
        if depth == 0 or self.random.random() < 0.25:
            return self.comparison()
        left, right = self.expression(depth - 1), self.expression(depth - 1)
        forms = [f"({left} && {right})"] * 6 + [f"({left} || {right})"] * 2
        return self.random.choice([*forms, f"!({left})", f"({left} ? {right} : false)"])

    def draw_cel(self, name):
        policy = self.random.choice(CEL_POLICIES)
        conditions = [self.expression() for _ in range(self.random.randint(1, 3))]
        spec = self.random.choice([{}] * 6 + [{"expiresAt": "2020-01-01T00:00:00Z"}])
        if policy["kind"] == "ValidatingPolicy" and self.random.random() < 0.3:
            spec = spec | {"validations": [{"expression": self.comparison(), "message": name}]}
        return self.scoped(cel_exception(name, policy, *conditions, **spec), policy is CEL_POLICIES[0])

    def filter(self):
        resources = {"kinds": self.random.sample(["Pod", "Deployment", "Namespace"], 2)}
        for field, values in ("namespaces", NAMESPACES + ["shop*", "*-eu"]), ("names", NAMES + ["web-*", "w?", "lab"]):
            if self.random.random() < 0.85:
                resources[field] = self.random.sample(values, self.random.randint(1, 2))
        if self.random.random() < 0.1:
            resources["namespaceSelector"] = {"matchLabels": {"tier": "lab"}}
        return {"resources": resources}

    def draw_classic(self, name):
        pick = self.random.choice
        policy = pick(CLASSIC_POLICIES)
        match = {pick(["any", "all"]): [self.filter() for _ in range(self.random.randint(1, 2))]}
        failing = {"all": [{"key": "{{ request.object.spec.missing }}", "operator": "Equals", "value": "a"}]}
        spec = pick([{}, {}, {"conditions": failing, "background": False}])
        if policy is CLASSIC_POLICIES[2] and self.random.random() < 0.5:
            spec = spec | {"podSecurity": [{"controlName": "Host Namespaces"}]}
        exception = classic_exception(name, policy, match, pick([["*"], ["main"]]), **spec)
        return self.scoped(exception, policy is CLASSIC_POLICIES[0])

    def scoped(self, exception, may_be_scoped):
        """Makes some exceptions those of a tenant, and some those for one container."""
        namespace, choice = self.random.choice(NAMESPACES), self.random.randrange(5)
        if not may_be_scoped or choice > 1:
            return exception
        return placed(namespace, exception) if choice == 0 else for_container(exception, namespace)

    def results(self, command):
        """Leaves out the hints of warnings. Those compare an unused exception with the first object that it met."""
        return re.sub(r"(exempted nothing&#10;) {4}.*?&#10;", r"\1", self.cli(command, None))

    def compare(self, policies, draw):
        self.write("policies.yaml", *policies)
        self.write("objects.yaml", *all_objects())
        outcomes, texts = set(), ""
        for _ in range(3 * ROUNDS):
            self.write("exceptions.yaml", *(draw(f"e{number}") for number in range(60)))
            for operation in "", " --operation UPDATE --old objects.yaml", " --operation DELETE":
                command = APPLY + TRUST + operation + " --validate off --show-passes --limit 10000"
                for output in " -o junit", " -o text":
                    indexed = self.results(command + output)
                    self.assertEqual(indexed, self.results(command + output + WITHOUT_INDEX))
                    texts += indexed
                rows = json.loads(self.read("all.json"))["results"]
                outcomes |= {(row["result"], bool(row["exceptions"])) for row in rows}
                if not operation:
                    self.compare_webhook(rows)
        # The drawn exceptions have exempted objects, stopped policies, failed, and been left out.
        self.assertLessEqual({("skip", True), ("error", True), ("fail", False)}, outcomes)
        self.assertIn("cannot be evaluated", texts)
        self.assertIn("exceptions that do not match", texts)

    def compare_webhook(self, rows):
        """The webhook denies the same Deployments, and names the same failed exceptions."""
        deployments = [one for one in all_objects() if one["kind"] == "Deployment"]
        namespaces = [one for one in all_objects() if one["kind"] == "Namespace"]  # selectors read their labels
        self.write("deployments.yaml", *namespaces, *deployments)
        command = APPLY.replace("apply", "review").replace("objects.yaml", "deployments.yaml")
        responses = [json.loads(line)["response"] for line in self.cli(command + TRUST, None).splitlines()]
        self.assertEqual(len(responses), len(namespaces) + len(deployments))
        for one, response in zip(deployments, responses[len(namespaces) :]):
            key = "Deployment", one["metadata"]["namespace"], one["metadata"]["name"]
            own = [row for row in rows if tuple(map(row["resource"].get, ("kind", "namespace", "name"))) == key]
            failed = [row for row in own if row["result"] == "fail"]
            self.assertEqual(response["allowed"], not failed, key)
            errors = " ".join(row["properties"].get("exceptionErrors", "") for row in failed)
            message = response.get("status", {}).get("message", "")
            self.assertEqual(*(set(re.findall(r"[\w-]+/e\d+", text)) for text in (errors, message)), key)

    def test_cel_exceptions_give_the_same_results(self):
        self.compare(CEL_POLICIES, self.draw_cel)

    def test_classic_exceptions_give_the_same_results(self):
        self.compare(CLASSIC_POLICIES, self.draw_classic)


class DrawnContainers(Scenario):
    """The webhook also leaves out the exceptions for containers from other repositories.

    Its reference is `apply -o json`, which evaluates all exceptions of the namespace.
    """

    IMAGES = ["proxy:latest", "proxy:1", "mesh.example/proxy:latest", "mesh.example:5000/log:latest", "app:1"]
    SELECTORS = [
        "docker.io/library/proxy",
        "index.docker.io/library/proxy:latest",
        "side=mesh.example/proxy:l*",
        "mesh.example:5000/log:latest",
        "mesh.example/other, docker.io/library/proxy",
        "mesh.example/proxy-2",
    ]

    def draw_pod(self, name, namespace, **spec):
        pick = self.random.choice
        containers = [{"name": "app", "image": "app:1"}, {"name": pick(["side", "log"]), "image": pick(self.IMAGES)}]
        others = pick([{}, {}, {"initContainers": [{"name": "init", "image": pick(self.IMAGES)}]}])
        return placed(namespace, pod(name, containers=containers, **others, **spec))

    def draw_exception(self, name, policy):
        pick = self.random.choice
        namespace, subject = pick(NAMESPACES), pick([None, *(f"pod-{number}" for number in range(12))])
        fails = self.random.random() < 0.2
        if policy["kind"] == "ValidatingPolicy":
            conditions = [f"request.name == '{subject}'"] * bool(subject) + ["object.spec.missing == 1"] * fails
            exception = cel_exception(name, policy, *conditions or ["true"])
        else:
            match = {"any": [{"resources": {"kinds": ["Pod"]} | ({"names": [subject]} if subject else {})}]}
            failing = {"all": [{"key": "{{ request.object.spec.missing }}", "operator": "Equals", "value": "a"}]}
            exception = classic_exception(
                name, policy, match, **{"conditions": failing, "background": False} if fails else {}
            )
        exception = for_container(exception, namespace)
        exception["metadata"]["annotations"]["portcullis/containers"] = pick(self.SELECTORS)
        return placed(namespace, exception) if self.random.random() < 0.15 else exception

    def compare(self, policy):
        self.write("policies.yaml", policy)
        places = [(f"pod-{number}", namespace) for namespace in NAMESPACES for number in range(12)]
        seen = set()
        for _ in range(3 * ROUNDS):
            self.write("exceptions.yaml", *(self.draw_exception(f"e{number}", policy) for number in range(60)))
            self.write("objects.yaml", *(self.draw_pod(*place) for place in places))
            # Each old Pod differs from the new one, because `apply` tolerates no violation in an unchanged object.
            self.write("old.yaml", *(self.draw_pod(*place, hostname="old") for place in places))
            for operation in "", " --operation UPDATE --old old.yaml":
                command = APPLY + TRUST + operation
                self.cli(command + " --validate off --show-passes" + WITHOUT_INDEX, None)
                rows = json.loads(self.read("all.json"))["results"]
                self.cli(command + " --validate off --show-passes -o junit=indexed.xml", None)
                reviews = self.cli(command.replace("apply", "review"), None).splitlines()
                self.assertEqual(len(reviews), len(places))
                for place, review in zip(places, reviews):
                    own = [row for row in rows if (row["resource"]["name"], row["resource"]["namespace"]) == place]
                    failed = [row for row in own if row["result"] == "fail"]
                    response = json.loads(review)["response"]
                    self.assertEqual(response["allowed"], not failed, (place, operation))
                    errors = " ".join(row["properties"].get("exceptionErrors", "") for row in failed)
                    message = response.get("status", {}).get("message", "")
                    self.assertEqual(*(set(re.findall(r"[\w-]+/e\d+", text)) for text in (errors, message)), place)
                    seen |= {(row["result"], bool(row["exceptions"]), bool(errors)) for row in own}
                cases = ElementTree.fromstring(self.read("indexed.xml"))
                self.assertEqual(len(cases.findall(".//failure")), sum(row["result"] == "fail" for row in rows))
        # The drawn exceptions have exempted containers, missed them, and ended in errors.
        self.assertLessEqual({("skip", True, False), ("fail", False, False), ("fail", False, True)}, seen)

    def test_cel_exceptions_give_the_same_results(self):
        self.compare(CEL_POLICIES[0])

    def test_classic_exceptions_give_the_same_results(self):
        self.compare(CLASSIC_POLICIES[0])


class Examples(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policies.yaml", NO_LATEST)
        self.write("objects.yaml", placed("shop", pod(image="app:latest")))
        self.others = [cel_exception(f"team-{n}", NO_LATEST, f"request.namespace == 'team-{n}'") for n in range(5)]

    def test_a_cost_error_before_the_namespace_is_still_reported(self):
        elsewhere = "request.namespace == 'lab'"
        self.write(
            "exceptions.yaml",
            *self.others,
            cel_exception("before", NO_LATEST, f"{TOO_COSTLY} && {elsewhere}"),
            cel_exception("after", NO_LATEST, f"{elsewhere} && {TOO_COSTLY}"),
        )
        answer = self.cli(APPLY.replace("apply", "review"), 1, "not exempted by trusted/before", absent="after")
        self.assertIn("cost limit", answer)

    def test_an_expired_exception_for_another_namespace_is_named(self):
        expired = cel_exception("old", NO_LATEST, "request.namespace == 'lab'", expiresAt="2020-01-01T00:00:00Z")
        self.write("exceptions.yaml", *self.others, expired)
        self.cli(APPLY, 1, "not exempted by trusted/old: expired at", "not exempted by 5 exceptions that do not match")

    def test_a_warning_says_how_to_see_the_reason(self):
        self.write("exceptions.yaml", *self.others)
        self.write("objects.yaml", *(placed(f"team-{n}", pod(image="app:latest")) for n in range(4)))
        self.cli(APPLY, 0, "trusted/team-4 exempted nothing", "-v compares it with the resources")
        self.cli(APPLY + " -v", 0, "trusted/team-4 exempted nothing", "spec.matchConditions[0] is not true")
