"""Follows each hint that proposes an edit of a policy, on the values that people forget.

Each row of TABLE has a policy with a mistake, and edits its text as the hint says. The edited policy must pass `check` without a warning,
deny the row's bad objects, and admit its good ones. An error is neither, so it fails the row. The objects have the field missing,
null, false, zero, empty and wrong, as far as its type allows. The hints of `test --gaps` and the manual's advice have rows too.

Some hints about generate rules come only from the webhook, or say how to roll an edit out. They have no rows, because their effect
shows only in a cluster.
"""

import dataclasses
import json
import re
import subprocess
from collections.abc import Callable


import yaml
from limit_samples import placed
from policy_samples import cel_exception, classic_exception, with_spec
from registries import review_of
from scenario import BINARY, POD_RULES, ROOT, Scenario, classic, deployment, dump, native, obj, pod, validating

MISSING = object()
(PODS,) = POD_RULES["resourceRules"]

# ---- objects -------------------------------------------------------------------------------------


def put(made, path, value):
    """Sets the field at a path such as `spec/containers/0/tty`. For MISSING, only its parents are added."""
    *parents, last = [int(step) if step.isdigit() else step.replace("~1", "/") for step in path.split("/")]
    holder = made
    for step in parents:
        holder = holder[step] if isinstance(step, int) else holder.setdefault(step, {})
    if value is not MISSING:
        holder[last] = value
    return made


def widget():
    return obj("example.com/v1", "Widget", "web", spec={})


def having(path, make=pod):
    return lambda *values: [put(make(), path, value) for value in values]


def as_deployments(pods):
    made = [put(deployment(), "spec/template/spec", one["spec"]) for one in pods]
    for workload, one in zip(made, pods, strict=True):
        workload["spec"]["template"]["metadata"]["labels"] |= one["metadata"].get("labels") or {}
    return made


NON_ROOT = having("spec/containers/0/securityContext/runAsNonRoot")
ESCALATES = having("spec/containers/0/securityContext/allowPrivilegeEscalation")
USER = having("spec/containers/0/securityContext/runAsUser")
ADDED = having("spec/containers/0/securityContext/capabilities/add")
MEMORY = having("spec/containers/0/resources/limits/memory")
DIRECTORY = having("spec/containers/0/workingDir")
TEAM = having("metadata/labels/team")
CENTER = having("metadata/labels/cost-center")
ISSUER = having("metadata/labels/example.com~1issuer")
HOST_PID = having("spec/hostPID")
PRIORITY = having("spec/priority")
INIT = having("spec/initContainers")
SELECTOR = having("spec/nodeSelector")
TOLERATIONS = having("spec/tolerations")
READY = having("spec/minReadySeconds", deployment)
REPLICAS = having("spec/replicas", deployment)
SETTING = having("spec/setting", widget)
SELECTS = having("spec/selector", lambda: obj("v1", "Service", "web", spec={"ports": [{"port": 80}]}))
IN_X = [placed("x", pod()), placed("x", deployment())]
ELSEWHERE = [placed("other", pod()), placed("other", deployment())]
APPLIED = "spec/mutations/0/applyConfiguration/expression"
BARE = [pod()]  # lacks the parents of each field, too
OURS, THEIRS = ([{"name": "more", "image": image}] for image in ("app:1", "other:1"))


@dataclasses.dataclass
class Request:
    """A request other than a creation."""

    operation: str
    new: dict | None
    old: dict | None
    subresource: str = ""

    def review(self):
        review = json.loads(review_of(self.old or self.new))
        request = review["request"]
        request |= {"operation": self.operation, "object": self.new, "oldObject": self.old}
        request["subResource"] = self.subresource
        if self.subresource == "scale":
            request["kind"] = {"group": "autoscaling", "version": "v1", "kind": "Scale"}
            request["resource"] = {"group": "apps", "version": "v1", "resource": "deployments"}
        return json.dumps(review)


def deleting(objects):
    return [Request("DELETE", None, one) for one in objects]


def updating(old, objects, subresource=""):
    return [Request("UPDATE", one, old, subresource) for one in objects]


def debugging(*lists):
    return updating(pod(), having("spec/ephemeralContainers")(*lists), "ephemeralcontainers")


def scaling(*numbers):
    scales = having("spec/replicas", lambda: obj("autoscaling/v1", "Scale", "web"))
    return updating(*scales(1), scales(*numbers), "scale")


def resizing(*sizes):
    return updating(*MEMORY("1Gi"), MEMORY(*sizes), "resize")


# ---- policies: each builder turns the text that is edited into documents -------------------------


def denies(operator, value, kind="Pod", in_loop=False):
    def build(key):
        deny = {"deny": {"conditions": {"any": [{"key": "{{ " + key + " }}", "operator": operator, "value": value}]}}}
        loop = {"foreach": [{"list": "request.object.spec.containers"} | deny]}
        return [classic("p", kind, validate=loop if in_loop else deny)]

    return build


def denies_container(operator, value):
    return denies(operator, value, in_loop=True)


def cel(*operations, resources=("pods",), group="", name="p", **spec):
    def build(expression):
        rule = PODS | {"operations": operations or ["CREATE"], "resources": resources, "apiGroups": [group]}
        made = validating(name, expression)
        made["spec"] |= {"matchConstraints": {"resourceRules": [rule]}} | spec
        return [made]

    return build


def vap(expression):
    return native("p", expression)


def patched(build, path):
    """The text is YAML, and becomes the field at `path` of the first document."""
    return lambda text: [put(json.loads(json.dumps(build[0])), path, yaml.safe_load(text)), *build[1:]]


def mutates(result):
    """A second policy checks the `result` of the mutation."""

    def build(expression):
        kind, field = ("JSONPatch", "jsonPatch")
        if expression.startswith("Object"):
            kind, field = "ApplyConfiguration", "applyConfiguration"
        spec = {"matchConstraints": POD_RULES, "mutations": [{"patchType": kind, field: {"expression": expression}}]}
        return [obj("policies.kyverno.io/v1", "MutatingPolicy", "p", spec=spec), validating("result", result)]

    return build


def applies(result):
    """Like `mutates`, but the text is an apply configuration however it starts."""
    return lambda text: [put(mutates(result)("Object")[0], APPLIED, text), validating("result", result)]


def as_native(documents):
    """The mutation becomes a MutatingAdmissionPolicy with a match condition."""
    mutation, result = documents
    version = "admissionregistration.k8s.io/v1"
    spec = mutation["spec"] | {"reinvocationPolicy": "Never", "matchConditions": [{"name": "a", "expression": "true"}]}
    binding = obj(version, "MutatingAdmissionPolicyBinding", "p", spec={"policyName": "p"})
    return [obj(version, "MutatingAdmissionPolicy", "p", spec=spec), binding, result]


def for_services(documents):
    rules = {"resourceRules": [PODS | {"resources": ["services"]}]}
    return [with_spec(one, matchConstraints=rules) for one in documents]


def classic_cel(text):
    made = classic("p", validate={"cel": {"expressions": [{"expression": text}]}})
    return [put(made, "spec/rules/0/match/any/0/resources/operations", ["CREATE"])]


def rule(text, kind="Pod", name="p"):
    return [classic(name, kind, **yaml.safe_load(text))]


def and_second(first, build):
    """The text is empty until the hint has added a second policy."""
    return lambda text: first + (build(text) if text else [])


def second_classic(spec):
    def build(text):
        kind, setting = text.split(" ", 1)
        (made,) = rule(f"validate: {{pattern: {{spec: {spec}}}}}", kind, "second")
        del made["spec"]["background"]
        made["spec"] |= yaml.safe_load(setting)
        return [made]

    return build


def settings(**data):
    return placed("default", obj("v1", "ConfigMap", "settings", data=data))


def with_params(
    expression, reference="{name: settings, namespace: default, parameterNotFoundAction: Deny}", key="team"
):
    policy, binding = vap(expression)
    policy = with_spec(policy, paramKind={"apiVersion": "v1", "kind": "ConfigMap"})
    return [policy, with_spec(binding, paramRef=yaml.safe_load(reference)), settings(**{key: "x"})]


def with_context(build, entry, *objects):
    """The policy gets a context entry named `found`."""
    return lambda text: [put(*build(text), "spec/rules/0/context", [{"name": "found"} | entry]), *objects]


def with_templates(key, **data):
    """The policy denies a Pod if `key` gives `team-x`. The values of the ConfigMap are templates."""
    (policy,) = with_context(denies("Equals", "team-x"), CONFIG_MAP)("")
    put(policy, "spec/rules/0/validate/deny/conditions/any/0/key", key)
    return [put(policy, "metadata/annotations/portcullis~1templates", "found"), settings(**data)]


def looking_up(text):
    """The text is the policy's kind and its expression."""
    kind, expression = text.split(" ", 1)
    policy = validating("p", expression) | {"kind": kind}
    home = obj("v1", "Namespace", "default", metadata={"labels": {"team": "x"}})
    objects = [home, settings(team="x")] if "resource." in expression else [home]
    return [placed("default", policy) if kind.startswith("Namespaced") else policy, *objects]


def excepting(expression, policy=None, annotations="{}"):
    """The policy denies each object that the exception does not exempt."""
    exception = put(cel_exception(expression), "metadata/annotations", yaml.safe_load(annotations))
    return [*(policy or cel("CREATE", "UPDATE"))("false"), exception]


def excepting_classic(value):
    def build(key):
        conditions = {"all": [{"key": "{{ " + key + " }}", "operator": "Equals", "value": value}]}
        return [classic("pinned", validate={"deny": {}}), classic_exception(conditions=conditions)]

    return build


def generating_classic(value, wanted):
    """The rule puts `value` into a ConfigMap, if it equals `wanted`."""
    variable = "{{ " + value + " }}"
    target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "made", "namespace": "default", "synchronize": True}
    policy = classic("p", "Widget", generate=target | {"data": {"data": {"value": "is " + variable}}})
    put(policy, "spec/rules/0/preconditions/all", [{"key": variable, "operator": "Equals", "value": wanted}])
    return [put(policy, "spec/rules/0/match/any/0/resources/operations", ["CREATE"])]


def generating_cel(value):
    made = f"{{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({{'name': 'made'}}), 'data': dyn({{'value': {value}}})}}"
    spec = {
        "evaluation": {"synchronize": {"enabled": True}},
        "matchConstraints": {"resourceRules": [PODS | {"operations": ["CREATE"]}]},
        "generate": [{"expression": f"generator.Apply('default', [{made}])"}],
    }
    return [obj("policies.kyverno.io/v1", "GeneratingPolicy", "p", spec=spec)]


CONFIG_MAP = {"configMap": {"name": "settings", "namespace": "default"}}
WIDGETS = cel(resources=["widgets"], group="example.com")
DEPLOYMENTS = cel(resources=["deployments"], group="apps")
DEBUGGED = cel("CREATE", "UPDATE", resources=["pods", "pods/ephemeralcontainers"])

# ---- the table -----------------------------------------------------------------------------------


@dataclasses.dataclass
class Edit:
    """Finds `hint`, and replaces `old` in the policy's text with `new`, in which \\1 is the hint's first group."""

    hint: str
    old: str | None = None  # None is the whole text
    new: str = r"\1"
    fill: dict = dataclasses.field(default_factory=dict)  # what the author writes for the hint's placeholders


@dataclasses.dataclass
class Row:
    build: Callable[[str], list]
    text: str
    edits: list[Edit]
    bad: list
    good: list
    source: str = "check or apply"  # of the hint: also `gaps`, or a page of the manual
    warning: str = ""  # one that Kyverno gives for the first policy alone, so a second policy cannot end it
    generates: bool = False  # if true, the policy must generate an object for each good case, and none for a bad one


WRITE = Edit(r"write `(.*)`$")
KEEP_FALSE = Edit(r"write `(not_null\(.*?\))`")
DEFAULT = Edit(r"give it a default: `\{\{ (.*) \}\}`")
CONTEXT = "element.securityContext."
LABELS = "request.object.metadata.labels."
EACH = "object.spec.containers.all(c, {})".format
ARE_OURS = ".all(c, c.image == 'app:1')"
IMAGES = "[{image: 'app:1'}]"
SMALL = "[{resources: {limits: {memory: '<2Gi'}}}]"
SMALL_CEL = EACH("quantity(c.resources.limits.memory).isLessThan(quantity('2Gi'))")
FEW = "object.spec.?replicas.orValue(0) < 5"
SAME_TEAM = "object.metadata.?labels.team == oldObject.metadata.?labels.team"
NOT_KEPT = "oldObject.metadata.?labels.team.orValue('') != 'kept'"
LOOP = "{{list: request.object.spec.{}, pattern: {{image: 'app:1'}}}}".format
OWN_TEAM = "object.metadata.?labels.team.orValue('')"
NOT_X = TEAM(MISSING, None, "", "false", "0", "a") + BARE
TOKEN = having("spec/automountServiceAccountToken")
OWN_TTY = "request.object.spec.containers[{{ elementIndex }}].tty"
SECOND_TTY = having(
    "spec/containers/1/tty", lambda: pod(containers=[{"name": name, "image": "app:1"} for name in "ab"])
)
TEAM_TEMPLATE = "{{ " + LABELS + "team || '' }}"
PLAIN_READ = Edit("by a plain `(.*)` inside a longer string", new=r"team-\1", fill={"KEY": "team"})
POD_METADATA = "{portcullis/pod-metadata: 'true'}"
ACCOUNT = {
    "apiCall": {"urlPath": "/api/v1/namespaces/default/serviceaccounts/{{ request.object.spec.serviceAccountName }}"}
}
ACCOUNTS = [
    put(placed("default", obj("v1", "ServiceAccount", name)), "automountServiceAccountToken", value)
    for name, value in {"mounts": True, "declines": False, "missing": MISSING, "empty": None}.items()
]
RUNS_AS = having("spec/serviceAccountName")


FALLBACK = CONTEXT + "runAsNonRoot || request.object.spec.securityContext.runAsNonRoot"
OVERRIDDEN = [put(*NON_ROOT(False), "spec/securityContext/runAsNonRoot", True)]
INHERITED = [put(one, "spec/securityContext/runAsNonRoot", True) for one in NON_ROOT(True, MISSING)]


def chosen(default):
    """The author replaces the placeholder in the default of a number."""
    return Edit(r"give it a default: `\{\{ (.*<DEFAULT>.*) \}\}`.*decides the verdict", fill={"<DEFAULT>": default})


def or_value(old, default):
    return Edit(r"give it a default: `(.*)`", old, fill={"DEFAULT": default})


def spelled(wrong, hint, old, new=r"\1", **fill):
    """A row for an expression that does not compile. It is meant to deny the team `x`."""
    variables = [{"name": "team", "expression": "object.metadata.?labels.team.orValue('')"}]
    edits = [Edit(hint, old, new, fill)]
    return Row(cel(variables=variables), wrong, edits, TEAM("x"), TEAM(MISSING, None, "", "a") + BARE)


# fmt: off
TABLE = {
    # JMESPath: a key is absent.
    "absent boolean": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot", [DEFAULT], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "absent boolean that must be false": Row(denies_container("NotEquals", False), CONTEXT + "allowPrivilegeEscalation", [DEFAULT], ESCALATES(True, MISSING, None) + BARE, ESCALATES(False)),
    "absent boolean that the server omits": Row(denies("NotEquals", False), "request.object.spec.hostPID", [DEFAULT], HOST_PID(True), HOST_PID(False, MISSING, None)),
    "absent field without a schema": Row(denies("AnyIn", [False, 0], "Widget"), "request.object.spec.setting", [DEFAULT], SETTING(False, 0), SETTING(True, MISSING, None, "", 1)),
    "absent number": Row(denies_container("Equals", 0), CONTEXT + "runAsUser", [chosen("`1`")], USER(0), USER(1, MISSING, None) + BARE),
    "absent number with a bound": Row(denies_container("LessThan", 1000), CONTEXT + "runAsUser", [chosen("`0`")], USER(0, 999, MISSING, None) + BARE, USER(1000)),
    "absent quantity": Row(denies_container("GreaterThan", "2Gi"), "element.resources.limits.memory", [chosen("'1Ei'")], MEMORY("8Gi", MISSING) + BARE, MEMORY("1Gi", "0")),
    "absent number without a schema": Row(denies("GreaterThan", 5, "Widget"), "request.object.spec.setting", [chosen("`6`")], SETTING(6, MISSING, None), SETTING(0, 5)),
    "absent number in a label": Row(denies("GreaterThan", 5), LABELS + "team", [chosen("'6'")], TEAM("6", MISSING, None) + BARE, TEAM("0", "5")),
    "absent number in a context variable": Row(lambda text: with_context(denies("GreaterThan", 5, "Widget"), {"variable": {"value": "{{ " + text + " }}"}})("found"), "request.object.spec.setting", [chosen("`6`")], SETTING(6, MISSING, None), SETTING(0, 5)),
    "absent number in a longer expression": Row(denies_container("Equals", 0), f"element.name && {CONTEXT}runAsUser", [Edit(r"write `(.*?)` for the path.*decides the verdict", CONTEXT + "runAsUser", fill={"PATH": CONTEXT + "runAsUser", "<DEFAULT>": "`0`"})], USER(0, MISSING, None), USER(1)),
    "number with a default in double quotes": Row(denies_container("LessThan", 1000), CONTEXT + 'runAsUser || ""', [Edit("write `(.*)` in its place", '""', fill={"<DEFAULT>": "`0`"})], USER(0, MISSING, None) + BARE, USER(1000)),
    "absent number that the server omits": Row(denies("LessThan", 5, "Deployment"), "request.object.spec.minReadySeconds", [DEFAULT], READY(1, 0, MISSING, None), READY(5)),
    "absent list": Row(denies_container("AnyNotIn", ["CHOWN"]), CONTEXT + "capabilities.add", [DEFAULT], ADDED(["KILL"]), ADDED(["CHOWN"], [], MISSING, None) + BARE),
    "absent map": Row(denies("NotEquals", {}), "request.object.spec.nodeSelector", [DEFAULT], SELECTOR({"a": ""}), SELECTOR({}, MISSING, None)),
    "absent label": Row(denies("Equals", ""), LABELS + "team", [Edit(r"`\{\{ (\S+ \|\| '') \}\}`")], TEAM("", MISSING, None) + BARE, TEAM("a", "false", "0")),
    "absent string of an element": Row(denies_container("NotEquals", "/a"), "element.workingDir", [Edit(r"`\{\{ (\S+ \|\| '') \}\}`")], DIRECTORY("/b", "", MISSING, None), DIRECTORY("/a")),
    "absent label, found on a workload": Row(denies("Equals", "x"), LABELS + "team", [DEFAULT], as_deployments(TEAM("x")) + updating(pod(), TEAM("x")), as_deployments(TEAM("a", MISSING))),
    "absent key in a longer expression": Row(denies_container("Equals", False), f"element.name && {CONTEXT}runAsNonRoot", [Edit(r"write `(.*?)` for the path", CONTEXT + "runAsNonRoot", fill={"PATH": CONTEXT + "runAsNonRoot"})], NON_ROOT(False), NON_ROOT(True, MISSING, None)),
    "absent key after a nested variable": Row(denies_container("Equals", True), OWN_TTY, [Edit(r"write `(.*)` for the path", fill={"PATH": OWN_TTY})], SECOND_TTY(True), SECOND_TTY(False, MISSING, None)),
    # JMESPath: a name is undefined, or a default replaces `false`.
    "bare true": Row(denies_container("Equals", True), CONTEXT + "allowPrivilegeEscalation || true", [KEEP_FALSE], ESCALATES(True, MISSING, None) + BARE, ESCALATES(False)),
    "bare true, compared with false": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot || true", [KEEP_FALSE], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "bare false": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot || false", [KEEP_FALSE], NON_ROOT(False, MISSING, None) + BARE, NON_ROOT(True)),
    "bare true in a comparison": Row(denies_container("Equals", True), CONTEXT + "runAsNonRoot != true", [Edit("in backticks: (`true`)", "true")], NON_ROOT(False, MISSING, None) + BARE, NON_ROOT(True)),
    "bare false after a logical OR": Row(denies("Equals", True), "request.object.spec.hostIPC || request.object.spec.hostPID || false", [Edit(r"or `(.*)` to test whether any")], HOST_PID(True), HOST_PID(False, MISSING, None)),
    "boolean with a default in double quotes": Row(denies_container("Equals", False), CONTEXT + 'runAsNonRoot || ""', [KEEP_FALSE], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "boolean with a default without quotes": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot || unset", [KEEP_FALSE], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "label with a default in double quotes": Row(denies("Equals", "none"), LABELS + 'team || "none"', [Edit("for a string, write `(.*)`", '"none"')], TEAM("", MISSING, None) + BARE, TEAM("a", "false")),
    "label with a default without quotes": Row(denies("Equals", "none"), LABELS + "team || none", [Edit("for a string write `(.*)`", "none")], TEAM("", MISSING, None) + BARE, TEAM("a", "false")),
    "string without a schema": Row(denies("Equals", "none", "Widget"), 'request.object.spec.setting || "none"', [Edit("or `(.*)` if the field is a string")], SETTING("", MISSING, None), SETTING("a")),
    "default true": Row(denies_container("Equals", True), CONTEXT + "allowPrivilegeEscalation || `true`", [KEEP_FALSE], ESCALATES(True, MISSING, None) + BARE, ESCALATES(False)),
    "empty default": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot || ''", [KEEP_FALSE], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "empty default of a boolean that the server omits": Row(denies("NotEquals", False), "request.object.spec.hostPID || ''", [KEEP_FALSE], HOST_PID(True), HOST_PID(False, MISSING, None)),
    "default inside a comparison": Row(denies_container("Equals", True), f"({CONTEXT}runAsNonRoot || `true`) == `false`", [Edit(KEEP_FALSE.hint, CONTEXT + "runAsNonRoot || `true`")], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "default after two fields": Row(denies_container("Equals", False), CONTEXT + "runAsNonRoot || request.object.spec.securityContext.runAsNonRoot || `true`", [KEEP_FALSE], [put(*NON_ROOT(False), "spec/securityContext/runAsNonRoot", True), put(pod(), "spec/securityContext/runAsNonRoot", False)], [put(*NON_ROOT(True), "spec/securityContext/runAsNonRoot", False), *NON_ROOT(MISSING, None)]),
    "fallback to the Pod's field": Row(denies_container("Equals", False), FALLBACK + " || `false`", [KEEP_FALSE], OVERRIDDEN + BARE, INHERITED),
    "fallback without a default": Row(denies_container("NotEquals", True), FALLBACK, [KEEP_FALSE], OVERRIDDEN, INHERITED),
    "fallback with a bare false": Row(denies_container("Equals", False), FALLBACK + " || false", [Edit(r"write `(not_null\(.*\))`$")], OVERRIDDEN + BARE, INHERITED),
    "fallback in a context variable": Row(lambda text: with_context(denies("Equals", False), {"variable": {"jmesPath": text}})("found"), FALLBACK.replace("element", "request.object.spec.containers[0]"), [KEEP_FALSE], OVERRIDDEN, INHERITED),
    "default after a nested variable": Row(with_context(denies("Equals", True), {"variable": {"value": "automountServiceAccountToken"}}), "request.object.spec.{{ found }} || `true`", [Edit(KEEP_FALSE.hint, fill={"...": "found"})], TOKEN(True, MISSING, None), TOKEN(False)),
    # JMESPath: spelling.
    "misspelt root": Row(denies("Equals", "x"), "reqest.object.metadata.labels.team || request.name", [Edit("did you mean `(.*)`", "reqest")], TEAM("x"), TEAM("a", "", MISSING, None)),
    "object without request": Row(denies("Equals", "x"), "object.metadata.labels.team || ''", [Edit(WRITE.hint, "object")], TEAM("x"), TEAM("a", "", MISSING, None)),
    "misspelt field of a variable": Row(denies_container("Equals", False), f"not_null({CONTEXT}runAsNonroot, '')", [Edit("did you mean `(.*)`", "runAsNonroot")], NON_ROOT(False), NON_ROOT(True, MISSING, None)),
    "key with a hyphen": Row(denies("Equals", ""), LABELS + "cost-center", [Edit(WRITE.hint, ".cost-center"), DEFAULT], CENTER("", MISSING, None), CENTER("0")),
    "key with a slash": Row(denies("Equals", ""), LABELS + "example.com/issuer", [Edit(WRITE.hint, ".example.com/issuer"), DEFAULT], ISSUER("", MISSING, None), ISSUER("a")),
    "old object of a creation": Row(lambda text: [put(*denies("Equals", "kept")("request.oldObject.metadata.name"), "spec/rules/0/match/any/0/resources/operations", yaml.safe_load(text)), validating("other", "true")], "[CREATE, UPDATE]", [Edit("a CREATE has no `request.oldObject`: limit the rule with `operations`", "CREATE, ", "")], updating(pod("kept"), [pod("kept")]), updating(pod(), BARE) + BARE),
    # Classic rules.
    "name of a Pod template": Row(denies("Equals", "x"), "request.object.metadata.name", [Edit(r'write `key: "\{\{ (.*) \}\}"`', fill={'\\"': '"'})], [pod("x"), deployment("x")], [pod(), deployment()]),
    "name of a Pod template, in apply": Row(denies("Equals", "x"), "request.object.metadata.name", [Edit("which has none: write `(.*)` for it")], [pod("x"), deployment("x")], [pod(), deployment()]),
    "debug containers without an anchor": Row(rule, f"validate: {{pattern: {{spec: {{containers: {IMAGES}, ephemeralContainers: {IMAGES}}}}}}}", [Edit("the pattern needs `(.*)`", "ephemeralContainers")], [pod(image="other:1"), *debugging(THEIRS)], BARE + debugging(OURS)),
    "variable without braces": Row(lambda text: [put(*denies("Equals", "x")(""), "spec/rules/0/validate/deny/conditions/any/0/key", text)], "request.namespace", [Edit('for its value write "(.*)"')], IN_X, ELSEWHERE),
    "images of a deletion": Row(lambda text: [put(*denies("Equals", "other")("images.containers.app.name"), "spec/rules/0/match/any/0/resources/operations", yaml.safe_load(text)), *cel("DELETE", name="other")("true")], "null", [Edit("add `operations: (.*?)`")], [pod(image="other:1")], BARE + deleting([pod(image="other:1")])),
    "key with a slash outside the labels": Row(denies("Equals", "x", "Widget"), "request.object.spec.example/team", [Edit(r"as in `(.*)`", ".example/team", fill={"example.com": "example"})], having("spec/example~1team", widget)("x"), having("spec/example~1team", widget)("a")),
    "name of the request": Row(denies("Equals", "x"), "request.name", [WRITE], [pod("x"), deployment("x")], [pod(), deployment()]),
    "name in a pattern": Row(rule, "validate: {pattern: {metadata: {name: '!x'}}}", [Edit("compare `(.*?)`", new=r"validate: {deny: {conditions: {any: [{\1, operator: Equals, value: x}]}}}")], [pod("x"), deployment("x")], [pod(), deployment()]),
    "current value in a list": Row(lambda text: [*rule(text), validating("result", EACH("c.image.endsWith(c.name + ':1')"))], "mutate: {patchStrategicMerge: {spec: {containers: [{(name): '*', image: '{{@}}:1'}]}}}", [Edit("with `(list: .*?)`, and write `(.*)`", new=r"mutate: {foreach: [{\1, patchStrategicMerge: {spec: {containers: [{name: '{{ element.name }}', \2}]}}}]}")], [pod(image="other")], [pod(containers=[{"name": name, "image": name} for name in "ab"])]),
    "slash in a classic patch": Row(lambda text: [classic("p", mutate={"patchesJson6902": f"- {{op: add, {text}, value: a}}"}), validating("result", "object.metadata.labels['example.com/issuer'] == 'a'")], "path: /metadata/labels/example.com/issuer", [WRITE], [], ISSUER("", "b") + TEAM("a") + BARE),
    "weekday in a classic rule": Row(denies("Equals", "0s"), "split(time_to_cron(request.object.metadata.annotations.t), ' ')[4]", [Edit("for a time t, `(.*?)`", fill={"(t,": "(request.object.metadata.annotations.t,"})], having("metadata/annotations/t")("2027-03-29T00:00:00Z", "2027-03-29T23:59:59Z"), having("metadata/annotations/t")("2027-03-28T23:59:59Z", "2027-03-30T00:00:00Z")),
    # CEL: errors during evaluation.
    "CEL: absent boolean": Row(cel(), "!object.spec.hostPID", [or_value("object.spec.hostPID", "false")], HOST_PID(True), HOST_PID(False, MISSING, None)),
    "CEL: absent boolean and !=": Row(vap, EACH("c.securityContext.runAsNonRoot != false"), [or_value("c.securityContext.runAsNonRoot", "true")], NON_ROOT(False), NON_ROOT(True, MISSING, None) + BARE),
    "CEL: absent parent": Row(cel(), EACH("c.securityContext.runAsUser != 0"), [or_value("c.securityContext.runAsUser", "0")], BARE + USER(0, MISSING, None), USER(1)),
    "CEL: absent label": Row(vap, "object.metadata.labels['team'] != ''", [or_value("object.metadata.labels['team']", "''")], TEAM("", MISSING, None) + BARE, TEAM("a")),
    "CEL: absent label, found on a workload": Row(cel("CREATE", "UPDATE"), "object.metadata.labels.team != 'x'", [or_value("object.metadata.labels.team", "''")], as_deployments(TEAM("x")) + updating(pod(), TEAM("x")), as_deployments(TEAM("a", MISSING))),
    "CEL: absent label in a variable": Row(lambda text: cel(variables=[{"name": "team", "expression": text}])("variables.team != 'x'"), "object.metadata.labels.team", [or_value(None, "''")], TEAM("x"), TEAM("", MISSING, None) + BARE),
    "CEL: absent list": Row(cel(), "object.spec.initContainers" + ARE_OURS, [or_value("object.spec.initContainers", "[]")], INIT(THEIRS), INIT(OURS, [], MISSING, None)),
    "CEL: absent parent in has": Row(cel(), EACH("!has(c.securityContext.runAsUser)"), [Edit(WRITE.hint, "has(c.securityContext.runAsUser)")], USER(0, 1), USER(MISSING, None) + BARE),
    "CEL: absent parent of an optional": Row(cel(), "object.metadata.labels.?team.orValue('') != 'x'", [Edit("optional too: `(.*)`", "object.metadata.labels")], TEAM("x"), TEAM("", MISSING, None) + BARE),
    "CEL: absent computed key": Row(cel(), "object.metadata.?labels.orValue({})['te' + 'am'] != 'x'", [Edit("give it a default: `MAP(.*)`", "['te' + 'am']", fill={"DEFAULT": "''"})], TEAM("x"), TEAM("", MISSING, None) + BARE),
    "CEL: empty list": Row(WIDGETS, "object.spec.setting[0] != 0", [Edit("give it a default: `LIST(.*)`", "[0]", fill={"DEFAULT": "1"})], SETTING([0]), SETTING([], [1])),
    "CEL: null list": Row(WIDGETS, "object.spec.?setting.orValue([]).all(n, n != 0)", [Edit("read it as `(.*)`", "object.spec.?setting.orValue([])", fill={"LIST": "object.spec.?setting.orValue([])"})], SETTING([0]), SETTING(None, MISSING, [], [1])),
    "CEL: division by zero": Row(cel(), "10 / object.spec.?priority.orValue(0) > 1", [Edit(r"`(n != 0 .*?)` denies zero", fill={"n ": "object.spec.?priority.orValue(0) ", "...": "10 / object.spec.priority > 1"})], PRIORITY(0, MISSING, None, 10), PRIORITY(1)),
    "CEL: number compared with a string": Row(DEPLOYMENTS, "object.spec.replicas < '5'", [Edit("write the number without quotes", "'5'", "5")], REPLICAS(5, 10), REPLICAS(0, 4, MISSING, None)),
    "CEL: string compared with a number": Row(cel(), "object.metadata.labels.team < 5", [Edit(r"convert it, `(.*)`", "object.metadata.labels.team", fill={"...": "object.metadata.labels.team"}), or_value("object.metadata.labels.team", "'0'")], TEAM("5", "10"), TEAM("0", "4", MISSING)),
    "CEL: division by zero that is admitted": Row(cel(), "10 / object.spec.?priority.orValue(0) > 1", [Edit(r"`(n == 0 .*?)` admits it", fill={"n ": "object.spec.?priority.orValue(0) ", "...": "10 / object.spec.priority > 1"})], PRIORITY(10), PRIORITY(0, 1, MISSING, None)),
    "CEL: number joined with a string": Row(DEPLOYMENTS, "object.spec.replicas + 'x' != '5x'", [Edit("convert it, `(.*)`", "object.spec.replicas", fill={"...": "object.spec.replicas"})], REPLICAS(5), REPLICAS(0, MISSING)),
    "CEL: null oldObject beside object": Row(cel("CREATE", "UPDATE"), "object.metadata.name == oldObject.metadata.name && !has(object.spec.hostPID)", [Edit("on CREATE: write `(.*)`", fill={"...": "object.metadata.name == oldObject.metadata.name && !has(object.spec.hostPID)"})], updating(pod(), HOST_PID(True)), BARE + updating(pod(), BARE)),
    "CEL: null oldObject": Row(cel("CREATE", "UPDATE", "DELETE"), "oldObject.metadata.name != 'kept'", [Edit("on CREATE: write `(.*)`", fill={"...": "oldObject.metadata.name != 'kept'"})], deleting([pod("kept")]), [pod("kept"), *deleting(BARE)]),
    # CEL: warnings of `check`.
    "CEL: oldObject on CREATE": Row(cel("CREATE", "UPDATE"), SAME_TEAM, [WRITE], updating(*TEAM("a"), TEAM("b", "", MISSING)), TEAM("a", MISSING) + updating(*TEAM("a"), TEAM("a"))),
    "CEL: oldObject in one operand": Row(cel("CREATE", "UPDATE"), f"!has(object.spec.hostPID) && {NOT_KEPT}", [WRITE], HOST_PID(True) + updating(*TEAM("kept"), BARE), HOST_PID(False, MISSING, None) + updating(pod(), BARE)),
    "CEL: fewer operations": Row(lambda text: cel(*yaml.safe_load(text))(NOT_KEPT), "[CREATE, DELETE]", [Edit("match only `operations: (.*?)`")], deleting(TEAM("kept")), deleting(TEAM("", MISSING) + BARE)),
    "CEL: quantities": Row(cel(), EACH("c.?resources.limits.memory.orValue('') <= '4Gi'"), [WRITE], MEMORY("16Gi"), MEMORY("512Mi", "0", 0, MISSING) + BARE),
    "CEL: misspelt field": Row(cel(), "!object.spec.?hostPid.orValue(false)", [Edit("did you mean `(.*)`", "hostPid")], HOST_PID(True), HOST_PID(False, MISSING, None)),
    "CEL: braces in a message": Row(patched([validating("p", "object.metadata.?labels.team.orValue('') != ''")], "spec/validations/0"), json.dumps({"expression": "object.metadata.?labels.team.orValue('') != ''", "message": '{{ request.object.metadata.labels."a/b" || \'nobody\' }} in {{ request.namespace }}'}), [Edit(WRITE.hint, new="{expression: \"object.metadata.?labels.team.orValue('') != ''\", \\1}")], TEAM("", MISSING, None) + BARE, TEAM("a")),
    "CEL: Namespace's name in a condition": Row(patched(vap("!has(object.spec.hostPID)"), "spec/matchConditions"), "[{name: a, expression: \"namespaceObject.metadata.name != 'x'\"}]", [Edit(WRITE.hint, "namespaceObject.metadata.name != 'x'")], HOST_PID(True), [put(*HOST_PID(True), "metadata/namespace", "x"), *HOST_PID(False, MISSING)]),
    "CEL: Namespace in a condition": Row(lambda text: [put(vap("true")[0], "spec", {"matchConstraints": POD_RULES} | yaml.safe_load(text)), vap("true")[1]], "{matchConditions: [{name: a, expression: \"namespaceObject.metadata.labels['kubernetes.io/metadata.name'] != 'x'\"}], validations: [{expression: 'true'}]}", [Edit("into each validation: `(.*)`", new="validations:\n- expression: |-\n    \\1", fill={"VALIDATION": "has(object.spec.hostPID) ? false : true"})], HOST_PID(True), [put(*HOST_PID(True), "metadata/namespace", "x"), *HOST_PID(False, MISSING)]),
    "CEL: classic annotation": Row(patched([put(validating("p", "!has(object.spec.hostPID)"), "metadata/annotations/pod-policies.kyverno.io~1autogen-controllers", "none")], "spec/autogen"), "{}", [Edit("write `autogen: (.*)`")], HOST_PID(True), HOST_PID(False, MISSING) + as_deployments(HOST_PID(True))),
    "CEL: unseen debug containers": Row(lambda text: cel("CREATE", *text.split("\n")[1:], **yaml.safe_load(text.split("\n")[0]))("object.spec.?ephemeralContainers.orValue([])" + ARE_OURS), "resources: [pods]", [Edit("write `(.*)` and add the operation (UPDATE)", new=r"\1\n\2")], debugging(THEIRS), debugging(OURS, [], MISSING) + BARE),
    "CEL: unseen debug containers, native": Row(patched(vap("object.spec.?ephemeralContainers.orValue([])" + ARE_OURS), "spec/matchConstraints/resourceRules"), json.dumps([PODS]), [Edit("add the rule `(.*)`", "[{", r"[\1, {")], debugging(THEIRS), debugging(OURS, [], MISSING) + BARE),
    "CEL: object on DELETE": Row(cel("CREATE", "DELETE"), "object.spec.?hostPID.orValue(false) ? false : true", [WRITE], HOST_PID(True), HOST_PID(False, MISSING, None) + deleting(HOST_PID(True))),
    "CEL: name of a Pod template": Row(classic_cel, "object.metadata.name != 'x'", [WRITE], [pod("x"), deployment("x")], [pod(), deployment()]),
    "CEL: equal quantities": Row(cel(), EACH("c.resources.limits.memory != '0.5'"), [WRITE], MEMORY("0.5", "500m"), MEMORY("1")),
    "CEL: field that may be no bool": Row(cel(), "object.spec.enableServiceLinks", [Edit("add `(.*)` if", new=r"object.spec.enableServiceLinks \1")], having("spec/enableServiceLinks")(False), having("spec/enableServiceLinks")(True, MISSING)),
    "CEL: selector on a subresource": Row(lambda text: [put(cel("UPDATE", resources=["deployments/scale"], group="apps")(FEW)[0], "spec/matchConstraints/" + text, {"matchLabels": {"kubernetes.io/metadata.name": "default"}})], "objectSelector", [Edit("use a (namespaceSelector)")], scaling(5), scaling(4, MISSING)),
    "CEL: unseen scaling": Row(and_second(cel("CREATE", "UPDATE", resources=["deployments"], group="apps")(FEW), lambda text: cel("UPDATE", resources=[text.split()[0]], group="apps", name="second")(text.split()[1] + " < 5")), "", [Edit(r"also match (\S+),.* read `(.*)`", new=r"\1 \2")], scaling(5) + REPLICAS(5), scaling(4, MISSING) + REPLICAS(0, MISSING, None)),
    "CEL: weekday": Row(cel(), "object.spec.?priority.orValue(0) < 7 + int(time.toCron(time.now()).split(' ')[4])", [Edit("use `(.*)`", "int(time.toCron(time.now()).split(' ')[4])")], PRIORITY(13), PRIORITY(6, 0, MISSING, None)),
    # CEL: mutations.
    "atomic map": Row(mutates("object.spec.nodeSelector['a/b'] == 'c' && !('forbidden' in object.spec.nodeSelector)"), "Object{spec: Object.spec{nodeSelector: {'a/b': 'c'}}}", [Edit("JSONPatch, with `(.*)`")], SELECTOR({"forbidden": ""}), SELECTOR({}, MISSING, None, {"a/b": "wrong"})),
    "atomic map in a native policy": Row(lambda text: as_native(mutates("object.spec.nodeSelector == {'a': 'b', 'own': 'c'}")(text)), "Object{spec: Object.spec{nodeSelector: {'a': 'b'}}}", [Edit("JSONPatch, with `(.*)`")], SELECTOR({}, MISSING), SELECTOR({"own": "c"}, {"own": "c", "a": "wrong"})),
    "atomic map of a Service": Row(lambda text: for_services(mutates("object.spec.selector.a == 'b' && !('forbidden' in object.spec.selector)")(text)), "Object{spec: Object.spec{selector: {'a': 'b'}}}", [Edit("JSONPatch, with `(.*)`")], SELECTS({"forbidden": ""}), SELECTS({}, MISSING, {"own": "c"})),
    "untyped item that only an evaluation finds": Row(lambda text: [put(mutates("true")(text)[0], "spec/variables", [{"name": "item", "expression": "{'name': 'scratch'}"}]), validating("result", "object.spec.volumes.exists(v, v.name == 'scratch')")], "Object{spec: Object.spec{volumes: [variables.item]}}", [Edit("as in `(.*)`", "variables.item")], [], having("spec/volumes")([{"name": "b"}], [], MISSING), warning='variable "item" is never used'),
    "map for an apply configuration": Row(applies("object.metadata.labels.team == 'web'"), "{'metadata': {'labels': {'a': 'b'}}}", [WRITE], [], TEAM("a", MISSING) + BARE),
    "bare keys in an apply configuration": Row(applies("object.metadata.labels.team == 'web'"), "{metadata: {labels: {'a': 'b'}}}", [Edit("is written `(.*)`")], [], TEAM("a", MISSING) + BARE),
    "untyped item": Row(mutates("object.spec.volumes.exists(v, v.name == 'a')"), "Object{spec: Object.spec{volumes: [{'name': 'a'}]}}", [Edit(WRITE.hint, "volumes: [{'name': 'a'}]")], [], having("spec/volumes")([{"name": "b"}], [], MISSING, None)),
    "slash in a patch, and a missing parent": Row(mutates("object.metadata.labels['example.com/issuer'] == 'a'"), "[JSONPatch{op: 'add', path: '/metadata/labels/example.com/issuer', value: 'a'}]", [WRITE, Edit("add the parent first if it is missing", "[JSONPatch", "(has(object.metadata.labels) ? [] : [JSONPatch{op: 'add', path: '/metadata/labels', value: {}}]) + [JSONPatch")], [], ISSUER("", "wrong", MISSING) + BARE),
    # CEL: expressions that do not compile.
    "CEL: key with a hyphen": Row(vap, "object.metadata.labels.cost-center != ''", [Edit("read it with `map(.*?)`", ".cost-center"), or_value("object.metadata.labels['cost-center']", "''")], CENTER("", MISSING, None) + BARE, CENTER("0")),
    "CEL: test for a key with a hyphen": Row(vap, "has(object.metadata.labels.cost-center)", [Edit("test for it with `(.*)`", fill={"map": "object.metadata.?labels.orValue({})"})], CENTER(MISSING) + BARE, CENTER("", "0")),
    "CEL: has with a key": Row(vap, "has(object.metadata.labels['team'])", [Edit("for a key write `(.*)`", fill={"'a'": "'team'", "map": "object.metadata.labels"}), or_value("object.metadata.labels", "{}")], TEAM(MISSING) + BARE, TEAM("", "a")),
    "CEL: get": Row(vap, "object.metadata.?labels.orValue({}).get('team') != 'x'", [Edit("write `map(.*)`", ".get('team')", fill={"key": "'team'", "DEFAULT": "''"})], TEAM("x"), TEAM("", MISSING, None) + BARE),
    "CEL: string in an ordering": Row(cel(), "string(object.metadata.?labels.team.orValue('0')) < 5", [Edit(r"convert the string with `(\w+)", "string")], TEAM("5", "10"), TEAM("0", "4", MISSING) + BARE),
    "CEL: number in quotes": Row(cel(), "size(object.spec.?initContainers.orValue([])) < '1'", [Edit(r"write (\d+) without quotes", "'1'")], INIT(OURS), INIT([], MISSING, None)),
    "CEL: bare quantity": Row(cel(), EACH("quantity(c.?resources.limits.memory.orValue('0')).isLessThan(4Gi)"), [Edit(WRITE.hint, "4Gi")], MEMORY("16Gi"), MEMORY("512Mi", 0, MISSING) + BARE),
    "CEL: !==": spelled("variables.team !== 'x'", WRITE.hint, "!=="),
    "CEL: =": spelled("!(variables.team = 'x')", "write `(.*)` to compare", "="),
    "CEL: and": spelled("true and variables.team != 'x'", "is written `(.*)`", "and"),
    "CEL: not in": spelled("variables.team not in ['x']", "is written `(.*)`", None, **{"a in b": "variables.team in ['x']"}),
    "CEL: ?.": spelled("variables.team != 'x' && object.metadata?.labels.orValue({}).size() >= 0", "is written `a(.*)b`", "?."),
    "CEL: variable without its prefix": spelled("team != 'x'", "did you mean `(.*)`", "team"),
    "CEL: misspelt function": spelled("!variables.team.startswith('x')", "did you mean `(.*)`", "startswith"),
    "CEL: function of another language": spelled("variables.team.toLowerCase() != 'x'", r"write `x\.(.*)`", "toLowerCase()"),
    "CEL: or": spelled("false or variables.team != 'x'", "is written `(.*)`", "or"),
    "CEL: not": spelled("not variables.team.startsWith('x')", "is written `(.*)x`", "not "),
    "CEL: single &": spelled("true & variables.team != 'x'", "write `(.*)` for and", "&"),
    "CEL: if": spelled("if variables.team == 'x' then false else true", WRITE.hint, None, **{"a : b": "false : true", "condition": "variables.team == 'x'"}),
    "CEL: arrow function": spelled("[variables.team].all(x => x != 'x')", "write `list(.*)`", ".all(x => x != 'x')", **{"x.name != ''": "x != 'x'"}),
    "CEL: =~": spelled("!(variables.team =~ '^x')", "write `text(.*)` for", " =~ '^x'", **{"^a": "^x"}),
    "CEL: method as an operator": spelled("!(variables.team contains 'x')", "method: `a(.*)`", " contains 'x'", b="'x'"),
    "CEL: in with a string": spelled("!('x' in string(variables.team))", "use `(.*)`", "'x' in string(variables.team)", **{"text": "variables.team", "'a'": "'x'"}),
    "CEL: string method on a list": spelled("![variables.team].startsWith('x')", "for each element: `list(.*?)`", ".startsWith('x')", **{"...": "'x'"}),
    "CEL: mixed list": spelled("!(variables.team in [dyn('x'), 1])", "as in `(.*)`", "1"),
    "CEL: field without object": spelled("variables.team != 'x' && has(metadata.name)", "did you mean `(.*)`", "metadata"),
    "CEL: quantity with <": Row(cel(), EACH("quantity(c.?resources.limits.memory.orValue('0')) < quantity('4Gi')"), [Edit("compare with `a(.*?)`", " < quantity('4Gi')", fill={"(b)": "(quantity('4Gi'))"})], MEMORY("16Gi"), MEMORY("512Mi", 0, MISSING) + BARE),
    # Parameters.
    "parameters: no reference": Row(lambda text: with_params(OWN_TEAM + " != params.data.team", text), "null", [Edit("with `paramRef: (.*?)`", fill={"NAMESPACE": "default", "NAME": "settings"})], TEAM("x"), NOT_X),
    "parameters: absent key": Row(lambda text: with_params(OWN_TEAM + " != params.data.team", key=text), "other", [Edit("the parameter has no `(.*?)`: add it")], TEAM("x"), NOT_X),
    "parameters: the object lacks the same key": Row(with_params, "params.data.team != object.metadata.labels.team", [or_value("object.metadata.labels.team", "''")], TEAM("x"), having("metadata/labels")({"other": "x"}, {"team": ""}, {}, MISSING, None)),
    "parameters: misspelt field": Row(with_params, OWN_TEAM + " != params.dta.team", [Edit("did you mean `(.*)`", "dta")], TEAM("x"), NOT_X),
    "parameters: misspelt name": Row(with_params, OWN_TEAM + " != parameters.data.team", [Edit("did you mean `(.*)`", "parameters")], TEAM("x"), NOT_X),
    # Lookups.
    "lookup: kind for a resource": Row(looking_up, f"ValidatingPolicy {OWN_TEAM} != resource.Get('v1', 'ConfigMap', 'default', 'settings').data.team", [Edit(r'did you mean "(\w+)', "ConfigMap")], TEAM("x"), NOT_X),
    "lookup: kind for a custom resource": Row(lambda text: [*cel()(text), placed("default", *SETTING("x"))], f"{OWN_TEAM} != resource.Get('example.com/v1', 'Widget', 'default', 'web').spec.setting", [Edit("write its plural in lower case", "Widget", "widgets")], TEAM("x"), NOT_X),
    "lookup: namespace in a namespaced policy": Row(looking_up, f"NamespacedValidatingPolicy dyn(resource.List('v1', 'configmaps', object.metadata.namespace)).items.all(m, m.data.team != {OWN_TEAM})", [Edit("its lookups take no namespace", ", object.metadata.namespace", "")], TEAM("x"), NOT_X),
    "lookup: own Namespace": Row(looking_up, f"NamespacedValidatingPolicy resource.List('v1', 'namespaces').items[0].metadata.labels.team != {OWN_TEAM}", [Edit("read `(.*?)`, or", "resource.List('v1', 'namespaces').items[0]")], TEAM("x"), NOT_X),
    "lookup: cluster-scoped list": Row(looking_up, f"NamespacedValidatingPolicy resource.List('v1', 'namespaces').items[0].metadata.labels.team != {OWN_TEAM}", [Edit("write `kind: (.*?)`.* pass `(.*)` as", "NamespacedValidatingPolicy resource.List('v1', 'namespaces'", r"\1 resource.List('v1', 'namespaces', \2")], TEAM("x"), NOT_X),
    "lookup: absent boolean": Row(with_context(denies("NotEquals", False), ACCOUNT, *ACCOUNTS), "found.automountServiceAccountToken", [DEFAULT], RUNS_AS("mounts", "missing", "empty"), RUNS_AS("declines")),
    "lookup: default true": Row(with_context(denies("Equals", True), ACCOUNT, *ACCOUNTS), "found.automountServiceAccountToken || `true`", [KEEP_FALSE], RUNS_AS("mounts", "missing", "empty"), RUNS_AS("declines")),
    "lookup: absent boolean in CEL": Row(lambda text: cel()("!" + text) + ACCOUNTS, "resource.Get('v1', 'serviceaccounts', 'default', object.spec.serviceAccountName).automountServiceAccountToken", [or_value(None, "true")], RUNS_AS("mounts", "missing", "empty"), RUNS_AS("declines")),
    "lookup: absent key of a ConfigMap": Row(with_context(denies("Equals", TEAM_TEMPLATE), CONFIG_MAP, settings(other="x")), "found.data.team", [DEFAULT], TEAM("", MISSING, None), TEAM("x", "false")),
    "lookup: computed key of a ConfigMap": Row(with_context(denies("Equals", "none"), CONFIG_MAP, settings(a="x", b="")), f'found.data."{TEAM_TEMPLATE}" || "none"', [Edit("for a string, write `(.*)`", '"none"')], TEAM("b", "c", "", MISSING, None), TEAM("a")),
    "lookup: misspelt entry": Row(with_context(denies("Equals", TEAM_TEMPLATE), CONFIG_MAP, settings(team="x")), "founds.data.team || request.namespace", [Edit("did you mean `(.*)`", "founds")], TEAM("x"), NOT_X),
    "lookup: parent of a subresource": Row(lambda text: [put(*cel("UPDATE", resources=["deployments/scale"], group="apps")(text + FEW), "spec/matchConstraints/objectSelector", {} if text else {"matchLabels": {"team": "x"}}), placed("default", put(deployment(), "metadata/labels/team", "x"))], "", [Edit(r"look the parent up with (\S+)\(\)", new=r"\1('apps/v1', 'deployments', request.namespace, request.name).metadata.?labels.team.orValue('') != 'x' || ")], scaling(5), scaling(4, 0, MISSING)),
    "default in a context variable": Row(lambda text: with_context(denies("Equals", True), {"variable": {"jmesPath": text}})("found"), "request.object.spec.automountServiceAccountToken || `true`", [KEEP_FALSE], TOKEN(True, MISSING, None), TOKEN(False)),
    # Exceptions. The good objects are the exempt ones.
    "exception: misspelt field": Row(excepting, "!object.spec.?hostPid.orValue(false)", [Edit("did you mean `(.*)`", "hostPid")], HOST_PID(True) + as_deployments(HOST_PID(True)), HOST_PID(False, MISSING, None) + as_deployments(BARE)),
    "exception: field of the controller": Row(excepting, "object.spec.replicas == 0", [Edit("test `(.*)` in the same expression", "object.spec", r"\1 == 'Deployment' && object.spec")], REPLICAS(1, MISSING, None) + BARE, REPLICAS(0)),
    "exception: annotation without labels": Row(lambda text: excepting("!has(object.spec.hostPID)", annotations=text), POD_METADATA, [Edit("^remove it$", new="{}")], as_deployments(HOST_PID(True)), as_deployments(HOST_PID(False, MISSING, None))),
    "exception: annotation for a policy on controllers": Row(lambda text: excepting(OWN_TEAM + " == 'x'", DEPLOYMENTS, text), POD_METADATA, [Edit("remove it, and give the controller the same label", new="{}")], having("metadata/labels/team", deployment)("a", "", MISSING, None), having("metadata/labels/team", deployment)("x")),
    "exception: default true": Row(excepting_classic(False), "request.object.spec.automountServiceAccountToken || `true`", [KEEP_FALSE], TOKEN(True, MISSING, None), TOKEN(False)),
    "exception: bare true": Row(excepting_classic(False), "request.object.spec.automountServiceAccountToken || true", [KEEP_FALSE], TOKEN(True, MISSING, None), TOKEN(False)),
    "exception: misspelt field of a variable": Row(excepting_classic("x"), "request.object.metadata.lables.team || ''", [Edit("did you mean `(.*)`", "lables")], NOT_X, TEAM("x")),
    # Templates in a ConfigMap.
    "template: whole value": Row(lambda text: with_templates(text, team=TEAM_TEMPLATE), "{{ found.data.team }}", [PLAIN_READ], TEAM("x"), NOT_X),
    "template: default": Row(lambda text: with_templates(text, team=TEAM_TEMPLATE), "team-{{ found.data.team || '' }}", [PLAIN_READ], TEAM("x"), NOT_X),
    "template: absent template": Row(lambda text: with_templates("team-{{ found.data.team }}", **{text: TEAM_TEMPLATE}), "other", [Edit("add `(.*?)` to the ConfigMap")], TEAM("x"), NOT_X),
    # Generate rules.
    "generate: absent field": Row(lambda text: generating_classic(text, wanted=False), "request.object.spec.setting", [DEFAULT], SETTING(True, MISSING, None, 0, ""), SETTING(False), generates=True),
    "generate: default true": Row(lambda text: generating_classic(text, wanted=True), "request.object.spec.setting || `true`", [KEEP_FALSE], SETTING(False, 0, ""), SETTING(True, MISSING, None), generates=True),
    "generate: absent label in CEL": Row(generating_cel, "object.metadata.labels.team", [or_value(None, "''")], [], NOT_X, generates=True),
    # Gaps.
    "gap: init containers in a pattern": Row(rule, f"validate: {{pattern: {{spec: {{containers: {IMAGES}}}}}}}", [Edit("check initContainers too, as `(.*?)`", "containers:", rf"\1: {IMAGES}, containers:")], [pod(image="other:1"), *INIT(THEIRS)], INIT(MISSING, None, [], OURS), "gaps"),
    "gap: debug containers in a pattern": Row(rule, f"validate: {{pattern: {{spec: {{containers: {IMAGES}}}}}}}", [Edit("check ephemeralContainers too, as `(.*?)`", "containers:", rf"\1: {IMAGES}, containers:")], [pod(image="other:1"), *debugging(THEIRS)], BARE + debugging(OURS), "gaps"),
    "gap: init containers in a loop": Row(rule, f"validate: {{foreach: [{LOOP('containers')}]}}", [Edit("check (initContainers) too, in another entry of `foreach`", "[{", "[" + LOOP(r"\1") + ", {")], [pod(image="other:1"), *INIT(THEIRS)], INIT(MISSING, None, [], OURS), "gaps"),
    "gap: init containers in CEL": Row(vap, "object.spec.containers" + ARE_OURS, [Edit("check initContainers too, as `(.*?)`", "object.spec.containers", rf"object.spec\1{ARE_OURS} && object.spec.containers")], [pod(image="other:1"), *INIT(THEIRS)], INIT(MISSING, None, [], OURS), "gaps"),
    "gap: debug containers in CEL": Row(DEBUGGED, "object.spec.containers" + ARE_OURS, [Edit("check ephemeralContainers too, as `(.*?)`", "object.spec.containers", r"(object.spec.containers + object.spec\1)")], [pod(image="other:1"), *debugging(THEIRS)], BARE + debugging(OURS, []), "gaps"),
    "gap: security context": Row(vap, EACH("c.?securityContext.runAsUser.orValue(1) != 0"), [Edit("check the field both in the Pod and in each container", "orValue(1)", "orValue(object.spec.?securityContext.runAsUser.orValue(1))")], [*USER(0), pod(securityContext={"runAsUser": 0})], USER(1, MISSING, None) + BARE, "gaps"),
    "gap: scaling, classic": Row(and_second(rule("validate: {pattern: {spec: {replicas: '<5'}}}", "Deployment"), second_classic("{=(replicas): '<5'}")), "", [Edit(r"UPDATE of (\S+), with `(.*?)`.*omits zero", new=r"\1 \2")], REPLICAS(5) + scaling(5), REPLICAS(4, 0, MISSING) + scaling(4, MISSING), "gaps", "not including the scale subresource"),
    "gap: scaling, CEL": Row(and_second(DEPLOYMENTS(FEW), lambda text: cel("UPDATE", resources=[text], group="apps", name="second")(FEW)), "", [Edit(r"UPDATE of (\S+/scale) and")], REPLICAS(5) + scaling(5), REPLICAS(4, 0, MISSING) + scaling(4, MISSING), "gaps"),
    "gap: resizing, classic": Row(and_second(rule(f"validate: {{pattern: {{spec: {{containers: {SMALL}}}}}}}"), second_classic(f"{{containers: {SMALL}}}")), "", [Edit(r"UPDATE of (\S+), with `(.*?)`", new=r"\1 \2")], MEMORY("8Gi") + resizing("8Gi"), MEMORY("1Gi") + resizing("512Mi", "0"), "gaps"),
    "gap: resizing, CEL": Row(and_second(cel()(SMALL_CEL), lambda text: cel("UPDATE", resources=[text], name="second")(SMALL_CEL)), "", [Edit(r"UPDATE of (\S+/resize) and")], MEMORY("8Gi") + resizing("8Gi"), MEMORY("1Gi") + resizing("512Mi", "0"), "gaps"),
    # The manual's advice on defaults.
    "manual: string": Row(denies("Equals", "nobody"), "", [Edit(r"\{\{ (\S+labels.team \|\| 'nobody') \}\}")], TEAM("", MISSING, None) + BARE, TEAM("a", "false", "0"), "variables.md"),
    "manual: boolean": Row(denies_container("Equals", True), "", [Edit(r"\{\{ (not_null\(element.*?) \}\}")], ESCALATES(True, MISSING, None) + BARE, ESCALATES(False), "variables.md"),
    "manual: unknown key": Row(denies("Equals", ""), "", [Edit(r"Unknown key.*?\{\{ (.*?) \}\}")], TEAM("", MISSING, None) + BARE, TEAM("a", "false"), "troubleshooting.md"),
    "manual: CEL": Row(cel(), "", [Edit(r'cel eval "(\S*orValue\S*)"', new=r"!\1")], having("spec/hostNetwork")(True), having("spec/hostNetwork")(False, MISSING, None), "troubleshooting.md"),
}
# fmt: on


class FollowedHints(Scenario):
    def write_objects(self, cases):
        """Writes the creations among the cases to r.yaml, and returns their names."""
        objects = [json.loads(json.dumps(one)) for one in cases if not isinstance(one, Request)]
        for number, one in enumerate(objects):
            if one["metadata"]["name"] == "web":
                one["metadata"]["name"] = f"case-{number}"
        self.write("r.yaml", *objects)
        return [(one["kind"], one["metadata"]["name"]) for one in objects]

    def hints(self, row):
        if row.source.endswith(".md"):
            return (ROOT / "docs" / row.source).read_text()
        if row.source == "gaps":
            return self.gaps(row)
        self.write_objects(row.bad + row.good)
        checked = json.loads(self.run_any("check p.yaml -o json"))["diagnostics"]
        applied = re.findall("help: .*", self.run_any("apply p.yaml -r r.yaml"))
        return "\n".join([one.get("hint", "") for one in checked] + applied)

    def gaps(self, row):
        """Returns the help of each gap. The test has the row's first bad and first good object."""
        (kind, bad), (_, good) = self.write_objects([row.bad[0], row.good[0]])
        policy = next(yaml.safe_load_all(self.read("p.yaml")))
        named = {"policy": "p", "kind": kind} | ({"rule": "main"} if policy["kind"] == "ClusterPolicy" else {})
        results = [named | {"resources": [bad], "result": "fail"}, named | {"resources": [good], "result": "pass"}]
        test = obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["r.yaml"], results=results)
        self.write("kyverno-test.yaml", test)
        return "\n".join(re.findall("help: .*", self.cli("test . --gaps", 0)))

    def run_any(self, command):
        return subprocess.run(
            [BINARY, *command.split()], cwd=self.root, capture_output=True, text=True, check=False
        ).stdout

    def expect(self, cases, are_denied):
        if names := self.write_objects(cases):
            results = json.loads(self.cli("apply p.yaml -r r.yaml --show-passes -o json", int(are_denied)))["results"]
            self.assertEqual([row for row in results if row["result"] == "error"], [])
            denied = {(row["resource"]["kind"], row["resource"]["name"]) for row in results if row["result"] == "fail"}
            self.assertEqual(denied, set(names) if are_denied else set())
        for request in (one for one in cases if isinstance(one, Request)):
            answer = self.cli("review p.yaml --request -", int(are_denied), stdin=request.review())
            self.assertNotRegex(answer, "no such key|Unknown key|resulted in error")

    def expect_generated(self, cases, is_generated):
        for case in cases:
            request = case if isinstance(case, Request) else Request("CREATE", case, None)
            self.write("r.yaml", request.new)
            self.write("old.yaml", request.old)
            flags = "--operation UPDATE --old old.yaml" if request.old else ""
            output = self.cli(f"apply p.yaml -r r.yaml --allow-empty {flags}", 0, "error: 0")
            self.assertEqual("ConfigMap/default/made" in output, is_generated, (case, output))

    def follow(self, row):
        text = row.text
        for edit in row.edits:
            self.write("p.yaml", *row.build(text))
            hints = self.hints(row)
            found = re.search(edit.hint, hints, re.MULTILINE)
            self.assertIsNotNone(found, hints)
            new = found.expand(edit.new)
            for placeholder, filled in edit.fill.items():
                if "DEFAULT" in placeholder and "<DEFAULT>" in new:
                    self.write("p.yaml", *row.build(new if edit.old is None else text.replace(edit.old, new)))
                    self.cli("apply p.yaml -r r.yaml", 2, "0 policies")
                new = new.replace(placeholder, filled)
            self.assertIn(edit.old or "", text)
            text = new if edit.old is None else text.replace(edit.old, new)
        self.write("p.yaml", *row.build(text))
        self.cli("check p.yaml", 0, row.warning, f"0 errors, {int(bool(row.warning))} warning")
        if row.generates:
            self.expect_generated(row.bad, is_generated=False)
            self.expect_generated(row.good, is_generated=True)
            return
        self.expect(row.bad, are_denied=True)
        self.expect(row.good, are_denied=False)
        if row.source == "gaps":
            self.assertNotRegex(self.gaps(row), row.edits[0].hint)


for title, table_row in TABLE.items():
    setattr(FollowedHints, "test " + title, lambda self, row=table_row: self.follow(row))


class ReplacedFalse(Scenario):
    WARNING = "`||` also replaces `false` with the default"
    FIELD = "request.object.spec.automountServiceAccountToken"

    def warns(self, *documents):
        self.write("p.yaml", *documents)
        return self.WARNING in self.cli("check p.yaml -o json", 0)

    def test_it_warns_exactly_if_not_null_gives_another_verdict_for_false(self):
        self.write("r.yaml", pod(automountServiceAccountToken=False))
        comparisons = [(operator, value) for operator in ("Equals", "NotEquals") for value in (True, False)]
        comparisons += [("AnyIn", [False]), ("AnyIn", [True]), ("AllNotIn", [False, ""])]
        outcomes = set()
        for default in "`true`", "`false`", "''", "'false'", "`0`", "`null`":
            for comparison in comparisons:
                verdicts = []
                for key in f"not_null({self.FIELD}, {default})", f"{self.FIELD} || {default}":
                    warns = self.warns(*denies(*comparison)(key))
                    verdicts.append(self.verdicts("apply p.yaml -r r.yaml --show-passes"))
                self.assertEqual(warns, verdicts[0] != verdicts[1], (default, comparison))
                outcomes.add(warns)
        self.assertEqual(outcomes, {True, False})

    def test_it_finds_each_place_of_a_condition(self):
        condition = {"key": "{{ " + self.FIELD + " || `true` }}", "operator": "Equals", "value": True}
        swapped = {"key": True, "operator": "Equals", "value": condition["key"]}
        patch = {"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}
        match = {"any": [{"resources": {"kinds": ["Pod"]}}]}
        loop = {"list": "request.object.spec.containers", "preconditions": {"all": [condition]}} | patch
        of_target = condition | {"key": "{{ target.spec.automountServiceAccountToken || `true` }}"}
        cleanup = {"schedule": "0 * * * *", "match": match, "conditions": {"all": [of_target]}}
        names = [{"policyName": "p", "ruleNames": ["main"]}]
        excused = {"exceptions": names, "match": match, "conditions": {"all": [condition]}}
        for documents in (
            [classic("p", preconditions={"any": [condition]}, mutate=patch)],
            [classic("p", validate={"deny": {"conditions": [condition]}})],
            [classic("p", validate={"deny": {"conditions": {"all": [swapped]}}})],
            [classic("p", mutate={"foreach": [loop]})],
            [obj("kyverno.io/v2", "ClusterCleanupPolicy", "c", spec=cleanup)],
            [
                classic("p", mutate=patch),
                obj("kyverno.io/v2", "PolicyException", "e", metadata={"namespace": "a"}, spec=excused),
            ],
        ):
            self.assertTrue(self.warns(*documents), documents)
        self.cli("check p.yaml --strict", 1, "spec.conditions.all[0].key", "1 warning")

    def test_it_follows_a_context_variable(self):
        source = self.FIELD + " || ''"
        for variable in {"jmesPath": source}, {"value": "{{ " + source + " }}"}:
            for key, value, warns in ("found", False, True), ("found", True, False), ("found == `false`", True, True):
                policy = with_context(denies("Equals", value), {"variable": variable})(key)
                self.assertEqual(self.warns(*policy), warns, policy)
        (policy,) = with_context(denies_container("Equals", False), {"variable": {"jmesPath": source}})("found")
        self.assertTrue(self.warns(policy))
        inner = [{"name": "found", "variable": {"value": True}}]
        self.assertFalse(self.warns(put(policy, "spec/rules/0/validate/foreach/0/context", inner)))

    def test_it_finds_a_comparison_inside_a_context_variable(self):
        for default, warns in ("`true`", True), ("`false`", False):
            source = f"({self.FIELD} || {default}) == `false`"
            for variable in {"jmesPath": source}, {"value": "{{ " + source + " }}"}:
                policy = with_context(denies("Equals", True), {"variable": variable})("found")
                self.assertEqual(self.warns(*policy), warns, policy)

    def test_it_finds_a_fallback_between_fields_of_one_name(self):
        def warns(*documents):
            self.write("p.yaml", *documents)
            return "replaces `false` with the next field" in self.cli("check p.yaml -o json", 0)

        patch = {"patchStrategicMerge": {"metadata": {"labels": {"a": "is-{{ " + FALLBACK + " }}"}}}}
        unknown = "request.object.spec.own.enabled || request.object.spec.all.enabled"
        self.assertTrue(warns(classic("p", mutate={"foreach": [{"list": "request.object.spec.containers"} | patch]})))
        self.assertTrue(warns(*denies_container("Equals", "a")(f"to_string({FALLBACK})")))
        for value in True, "false", [False]:
            self.assertTrue(warns(*denies("AnyIn", value, "Widget")(unknown)), value)
        self.assertFalse(warns(*denies("Equals", "text", "Widget")(unknown)))
        for key in (
            "request.object.spec.hostPID || request.object.spec.hostIPC",
            "request.object.spec.hostPID || request.oldObject.spec.hostPID",
            FALLBACK.replace("runAsNonRoot", "runAsUser"),
            FALLBACK.replace("runAsNonRoot", "runAsNonRoot == `true`"),
        ):
            self.assertFalse(warns(*denies_container("Equals", True)(key)), key)

    def test_it_spares_what_cannot_be_false(self):
        for key in LABELS + "team || ''", "element.workingDir || `true`", "contains(element.name, 'a') || `true`":
            self.assertFalse(self.warns(*denies_container("Equals", False)(key)), key)
        self.assertFalse(self.warns(*denies("Equals", False, "Widget")(LABELS + "team || ''")))
        toleration = {"key": "{{ " + self.FIELD + " || `true` }}", "operator": "Equal", "value": True}
        self.assertFalse(
            self.warns(classic("p", mutate={"patchStrategicMerge": {"spec": {"tolerations": [toleration]}}}))
        )


class WrittenText(Scenario):
    """Follows hints in the YAML text that an author wrote, with its own quotes."""

    def write_policy(self, build, scalar):
        self.write("p.yaml", dump(*build("X")).replace("'{{ X }}'", scalar).replace(": X\n", f": {scalar}\n"))

    def output(self, command):
        done = subprocess.run([BINARY, *command.split()], cwd=self.root, capture_output=True, text=True, check=False)
        return done.stdout + done.stderr

    def test_a_quoted_key_can_be_pasted_as_printed(self):
        for key, good, bad in ("cost-center", *CENTER("a", "x")), ("example.com/issuer", *ISSUER("a", "x")):
            for quote in "'\"":
                written = quote + "{{ " + LABELS + key + " }}" + quote
                self.write_policy(denies("Equals", "x"), written)
                self.write("r.yaml", good)
                edit = re.search("write `(.*)`", self.output("apply p.yaml -r r.yaml"))[1]
                self.write_policy(denies("Equals", "x"), written.replace("." + key, edit))
                self.cli("apply p.yaml -r r.yaml --strict", 0)
                self.write("r.yaml", bad)
                self.cli("apply p.yaml -r r.yaml", 1, "fail: 1")

    def test_a_hint_says_what_the_yaml_around_its_edit_needs(self):
        self.write("r.yaml", *TEAM(MISSING))
        for build, scalar, note in (
            (denies("Equals", "x"), "'{{ " + LABELS + "team }}'", "write each ' twice"),
            (denies("Equals", "x"), '"{{ ' + LABELS + 'team }}"', None),
            (denies("Equals", "x"), '"{{ ' + LABELS + '\\"a/b\\" }}"', 'write each " as \\"'),
            (cel(), "'object.metadata.labels.cost-center != \"\"'", "write each ' twice"),
            (cel(), "if true then true else false", "needs double quotes around it"),
            (cel(), ">-\n      if true then true else false", None),
        ):
            self.write_policy(build, scalar)
            output = self.output("apply p.yaml -r r.yaml")
            self.assertIn("`", output)
            self.assertIn(note or "", output)
            self.assertEqual("YAML value" in output, bool(note), output)

    def test_an_edit_gets_its_note_after_a_yaml_entry(self):
        build = cel("CREATE", "DELETE")
        self.write_policy(build, "'object.metadata.name != \"a\"'")
        output = self.output("check p.yaml")
        self.assertIn("write each ' twice", output)
        edit = re.search("`operations: .*`, or write `(.*)`", output)[1]
        self.write_policy(build, "'" + edit.replace("'", "''") + "'")
        self.cli("check p.yaml --strict", 0)

    def test_a_value_that_ends_at_an_inner_quote(self):
        for scalar, escaped in ('"{{ ' + LABELS + '"a" }}"', '\\"'), ("'{{ " + LABELS + "a || 'b' }}'", "''"):
            self.write_policy(denies("Equals", "x"), scalar)
            self.cli("check p.yaml", 2, f"write {escaped} for each one inside it", absent="start with {{")
            self.write_policy(denies("Equals", "x"), scalar[0] + scalar[1:-1].replace(scalar[0], escaped) + scalar[0])
            self.cli("check p.yaml --strict", 0)


class Blame(Scenario):
    def help_of(self, flags=""):
        return " ".join(re.findall("help: (.*)", self.cli(f"apply p.yaml -r r.yaml {flags}", 1)))

    def test_a_name_of_the_requester_leads_to_the_flag_that_gives_it(self):
        self.write("r.yaml", pod())
        user = {"userInfo": {"username": "system:serviceaccount:a:b"}, "roles": ["a:b"], "clusterRoles": ["c"]}
        self.write("user.yaml", {"apiVersion": "cli.kyverno.io/v1alpha1", "kind": "UserInfo"} | user)
        for name in (
            "serviceAccountName",
            "serviceAccountNamespace",
            "request.userInfo.username",
            "request.roles",
            "request.clusterRoles",
        ):
            self.write("p.yaml", *denies("AnyIn", ["nobody"])(name))
            self.assertRegex(self.help_of(), "^this request has no .* with --userinfo$")
            self.cli("apply p.yaml -r r.yaml --userinfo user.yaml", 0)

    def test_only_a_name_that_no_request_has_is_misspelt(self):
        self.write("r.yaml", obj("v1", "Node", "a"))
        for name in (
            "subResource",
            "requestSubResource",
            "namespace",
            "oldObject",
            "options",
            "dryRun",
            "uid",
            "userInf",
        ):
            self.write("p.yaml", *denies("Equals", "x", "Node")("request." + name))
            output = self.cli("apply p.yaml -r r.yaml", None)
            self.assertEqual("check the spelling" in output, name == "userInf", output)

    def test_a_test_of_the_old_object_is_no_demand_on_the_new_one(self):
        self.write("old.yaml", *TEAM("red"))
        self.write("r.yaml", *TEAM("blue"))
        variables = [
            {"name": "labels", "expression": "oldObject.metadata.labels"},
            {"name": "team", "expression": "variables.labels.team"},
        ]
        for test in (
            "oldObject.metadata.?labels['team'].orValue('') == ''",
            "request.oldObject.metadata.labels.team in ['a', 'b']",
            "!has(oldObject.metadata.labels.team)",
            "!('team' in oldObject.metadata.labels)",
            "[oldObject].all(one, one.metadata.labels.team == '')",
            "variables.labels.team == ''",
            "variables.team == ''",
        ):
            self.write("p.yaml", *cel("UPDATE", variables=variables)(f"{test} || object.metadata.labels.team == 'red'"))
            self.assertEqual(self.help_of("--operation UPDATE --old old.yaml"), 'write `team: "red"`', test)

    def test_in_a_deletion_the_old_object_is_the_manifest(self):
        self.write("r.yaml", *TEAM("blue"))
        self.write("p.yaml", *cel("DELETE")("oldObject.metadata.labels.team == 'red'"))
        self.assertEqual(self.help_of("--operation DELETE"), 'write `team: "red"`')


class Examples(Scenario):
    def test_each_native_policy_of_the_examples_and_the_manual_denies_as_forbidden(self):
        """After the default reason, Invalid, a forced apply deletes the object."""
        texts = [(path, path.read_text()) for path in ROOT.glob("examples/**/*.yaml")]
        for path in [ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("examples/**/*.cc")]:
            blocks = re.findall(
                r'(?:^```yaml|R"yaml\()\n?(.*?)^(?:```|\)yaml")', path.read_text(), re.MULTILINE | re.DOTALL
            )
            texts += [(path, block) for block in blocks]
        reasons = [
            (str(path.relative_to(ROOT)), validation.get("reason"))
            for path, text in texts
            if "kind: ValidatingAdmissionPolicy\n" in text
            for document in yaml.safe_load_all(text)
            if document and document.get("kind") == "ValidatingAdmissionPolicy"
            for validation in document["spec"].get("validations", [])
        ]
        self.assertEqual({path.split("/")[0] for path, _ in reasons}, {"docs", "examples"})
        self.assertEqual([path for path, reason in reasons if reason != "Forbidden"], [])
