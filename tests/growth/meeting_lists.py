"""Draws two long lists that meet, so that the work can be the product of their lengths.

One list is in the object. The other is in the object too, in the policy, or in an exception.
"""

import base64
import dataclasses

from growth_objects import NAMESPACE, amount, cel, classic, pod, policy

IN_OBJECT, IN_POLICY = 40_000, 3000  # items; both stay below what the API server and the webhook accept
FIRST = "request.object.spec.containers[0]"
ARGS, COMMAND, ENV = (f"{FIRST}.{field}" for field in ("args", "command", "env"))
PODS = {"any": [{"resources": {"kinds": ["Pod"]}}]}
SERVER_OPTIONS = ["--self-service-exceptions", "--exception-namespace=trusted"]


@dataclasses.dataclass
class Meeting:
    documents: list  # a policy, and perhaps an exception
    object: dict
    name: str = ""


def variable(expression):
    return "{{ " + expression + " }}"


def when(key, operator, value):
    return {"all": [{"key": key, "operator": operator, "value": value}]}


def words(form, count):
    return [form.format(i) for i in range(count)]


def named(form, count, **fields):
    return [{"name": name} | fields for name in words(form, count)]


def pod_with(metadata=None, containers=None, **fields):
    obj = pod()
    obj["metadata"] |= metadata or {}
    obj["spec"]["containers"] = containers or [obj["spec"]["containers"][0] | fields]
    return obj


def in_container(**fields):
    return {"spec": {"containers": [fields]}}


def exception(namespace, **fields):
    spec = {"exceptions": [{"policyName": "drawn", "ruleNames": ["r0"]}], "match": PODS} | fields
    return policy("kyverno.io/v2", "PolicyException", spec, namespace)


class Meetings:
    """Each method whose name starts with `of_` is a kind of case. `n` and `m` are lengths in the object, and `p` in the policy."""

    def __init__(self, rng, n, m, p):
        self.rng, self.n, self.m, self.p = rng, n, m, p
        self.namespace = rng.choice([None, NAMESPACE])
        self.failure_policy = rng.choice(["Fail", "Ignore"])

    def rule(self, obj, **body):
        return Meeting([classic(body, namespace=self.namespace, failure_policy=self.failure_policy)], obj)

    def two_lists(self):
        return pod_with(args=words(self.rng.choice(["a{}*", "*a{}", "a{}?"]), self.n), command=words("b{}", self.m))

    def conditions(self):
        """They never hold, so that the whole work is done."""
        other = self.rng.choice([variable(COMMAND), words("*b{}*c", self.p)])
        return when(variable(ARGS), self.rng.choice(["AnyIn", "AllIn"]), other)

    def of_condition(self):
        return self.rule(self.two_lists(), validate={"deny": {"conditions": self.conditions()}})

    def of_generate_rule(self):
        generated = {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": NAMESPACE, "data": {}}
        loop = {"list": "['x']", "preconditions": self.conditions()} | generated
        return self.rule(self.two_lists(), generate={"foreach": [loop]})

    def of_exception(self):
        denies = classic({"validate": {"deny": {}}}, failure_policy=self.failure_policy)
        denies["metadata"]["annotations"] = {"portcullis/self-service-exceptions": "true"}
        return Meeting([denies, exception(self.namespace or "trusted", conditions=self.conditions())], self.two_lists())

    def of_loop(self):
        conditions = self.rng.choice(
            [
                when(variable("element"), "AnyIn", variable(COMMAND)),
                when(variable(f"contains({COMMAND}, element)"), "Equals", True),
                when(variable(f"length(sort({COMMAND}))"), "Equals", 0),
                when(variable(COMMAND), "Equals", variable(f"reverse({COMMAND})[:-1]")),
            ]
        )
        return self.rule(self.two_lists(), validate={"foreach": [{"list": ARGS, "deny": {"conditions": conditions}}]})

    def of_function(self):
        function = self.rng.choice(["contains(%s, @)", "length(%s) == `0`", "max(%s) == @", "%s == @"])
        call = function % ("`" + variable(COMMAND) + "`")
        return self.rule(
            self.two_lists(), validate={"deny": {"conditions": when(variable(f"{ARGS}[?{call}]"), "AnyIn", ["x"])}}
        )

    def of_alternatives(self):
        alternatives = self.rng.choice(["b|", "*b|", ">1|", "!b&"]) * self.p * 10 + "a*"
        return self.rule(pod_with(args=words("a{}", self.n)), validate={"pattern": in_container(args=[alternatives])})

    def of_anchors(self):
        item = {self.rng.choice(["(k{})", "=(k{})", "X(k{})"]).format(i): "a" for i in range(self.p)}
        return self.rule(pod_with(env=named("e{}", self.n)), validate={"pattern": in_container(env=[item])})

    def of_existence(self):
        wanted = [{"name": f"e{self.n - 1}"}] * self.p
        return self.rule(pod_with(env=named("e{}", self.n)), validate={"pattern": in_container(**{"^(env)": wanted})})

    def of_wildcard_keys(self):
        obj = pod_with({"labels": dict.fromkeys(words("k{}", self.n), "a")})
        keys = dict.fromkeys(words("=(*x{})", self.p), "a")
        return self.rule(obj, validate={"pattern": {"metadata": {"labels": keys}}})

    def of_selectors(self):
        obj = pod_with({"labels": dict.fromkeys(words("k{}", self.n), "a")})
        filters = [{"resources": {"kinds": ["Pod"], "selector": {"matchLabels": {"*x": "*"}}}}] * (self.p // 3 + 1)
        return self.rule(obj, match={"any": filters}, validate={"deny": {}})

    def of_merge(self):
        patch = self.rng.choice(
            [
                {"env": [{"(name)": name, "value": "a"} for name in words("x{}*", self.p)]},
                {"env": named("x{}", self.p, **{"+(value)": "a"})},
                {"env": variable(ENV)},
                {"ports": [{"containerPort": 80, "protocol": f"P{i}"} for i in range(self.p)]},
            ]
        )
        ports = [{"containerPort": 80, "protocol": "TCP"}] * (self.m // 4)
        obj = pod_with(env=named("e{}", self.n), ports=ports)
        return self.rule(obj, mutate={"patchStrategicMerge": in_container(**{"(name)": "*"} | patch)})

    def of_removed_keys(self):
        obj = pod()
        obj["spec"]["nodeSelector"] = dict.fromkeys(words("k{}", self.n), "a")
        patch = {"spec": {"nodeSelector": dict.fromkeys(words("k{}", self.p))}}
        return self.rule(obj, mutate={"patchStrategicMerge": patch})

    def of_inserted_items(self):
        operation = "- {op: add, path: /spec/containers/0/args/0, value: a}"
        return self.rule(self.two_lists(), mutate={"foreach": [{"list": COMMAND, "patchesJson6902": operation}]})

    def of_merging_loop(self):
        entry = {self.rng.choice(["(name)", "name"]): variable("element.name"), "value": "new"}
        patch = self.rng.choice(
            [in_container(**{"(name)": "*", "env": [entry]}), {"metadata": {"labels": {variable("element.name"): "a"}}}]
        )
        return self.rule(
            pod_with(env=named("e{}", self.n)), mutate={"foreach": [{"list": ENV, "patchStrategicMerge": patch}]}
        )

    def of_pod_security(self):
        control = self.rng.choice(["Seccomp", "Capabilities", "Privilege Escalation"])
        exclude = [{"controlName": control, "images": [image]} for image in [*words("x{}*", self.p // 2), "*"]]
        obj = pod_with(containers=named("c{}", self.n // 4 + 1, image="app"))
        return self.rule(
            obj, validate={"podSecurity": {"level": "restricted", "version": "latest", "exclude": exclude}}
        )

    def of_secret(self):
        lines = "\n".join(words("aaa{:05}", self.n))
        metadata = pod("a" * 6 * self.m)["metadata"]
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata}
        secret["data"] = {"all": base64.b64encode(lines.encode()).decode()}
        quoted = self.rng.choice(["%s", "to_upper(%s)", "split(base64_decode(request.object.data.all), %s)"])
        message = "got " + variable(quoted % "request.object.metadata.annotations.data")
        match = {"any": [{"resources": {"kinds": ["Secret"]}}]}
        return self.rule(secret, match=match, validate={"message": message, "deny": {}})

    def of_cel(self):
        args, command = (f"object.spec.containers[0].{field}" for field in ("args", "command"))
        expression = self.rng.choice(
            [
                f"!{args}.exists(a, a in {command})",
                f"!sets.intersects({args}, {command})",
                f"{args}.all(a, {command}.indexOf(a) < 0)",
            ]
        )
        checks = [{"expression": expression}] * min(self.p, 50)
        validating = cel("ValidatingPolicy", self.namespace, self.failure_policy, validations=checks)
        return Meeting([validating], self.two_lists())


KINDS = sorted(name.removeprefix("of_") for name in vars(Meetings) if name.startswith("of_"))


def build(rng, kind, n=IN_OBJECT, m=IN_OBJECT, p=IN_POLICY):
    meeting = getattr(Meetings(rng, n, m, p), "of_" + kind)()
    meeting.name = f"{meeting.documents[0]['kind']}, {kind}, lengths {n}, {m} and {p}"
    return meeting


def draw(rng):
    return build(rng, rng.choice(KINDS), amount(rng, IN_OBJECT), amount(rng, IN_OBJECT), amount(rng, IN_POLICY))
