"""Checks that an exception exempts only what it names: by its conditions, in workloads, and from Pod Security."""

import itertools
import json

from .conversions import conversions_of
from .executable import Results
from .findings import Law
from .forms import CEL, REFERENCE
from .objects import (
    ALL_WORKLOADS,
    ALWAYS_DENY,
    cel_exception,
    cel_policy,
    classic_exception,
    classic_policy,
    container,
    cron_job_of,
    deployment_of,
    expressions,
    job_set_of,
    native_policy,
    pod,
    template_of,
)
from .predicates import NoneOf

TEAM = "metadata.annotations.team"
TEAMS = ["storage", "network", "sales", "1234"]
# Each of these would fit one of the teams if it were taken for a pattern.
WILD_TEAMS = ["*", "?*", "s*", "????"]
POD_AND_WORKLOADS = ["Pod", "Deployment", "CronJob"]


def denying_all_but(expression, **spec):
    """Returns a native policy and a ValidatingPolicy with an exception, which admit only what the expression names."""
    [policy] = cel_policy("ValidatingPolicy", "cel", validations=expressions("false"), **spec)
    return {REFERENCE: native_policy("native", expression), CEL: [policy, cel_exception(policy, expression)]}


def classic_denying_all_but(name, resources, **spec):
    return [classic_policy(name, ALWAYS_DENY), classic_exception(name, name, resources, **spec)]


def check_exception_conditions(findings, dice):
    """The conditions of an exception exempt the teams that they list, and no wildcard from the request."""
    topic = findings.topic(Law.SELECTION, "conditions of exceptions")
    pods = [pod(metadata={"annotations": {"team": team}}) for team in TEAMS + WILD_TEAMS]
    for listed in *([team] for team in TEAMS[::3]), dice.sample(TEAMS, 2):
        is_listed = NoneOf(*listed).violations(f"request.object.{TEAM}")
        del is_listed["In"]  # Exceptions do not have this deprecated operator.
        classic = {
            operator: classic_denying_all_but(f"classic{i}", {"kinds": ["Pod"]}, conditions={"all": [test]})
            for i, (operator, test) in enumerate(is_listed.items())
        }
        policies = denying_all_but(f"object.{TEAM} in {json.dumps(listed)}") | classic | conversions_of(classic)
        results = Results(policies, pods)
        for subject in pods:
            verdicts = results.verdicts(subject)
            reference = verdicts.pop(REFERENCE)
            for label, answer in verdicts.items():
                topic.expect_same(f"[{label}] {answer.verdict}", reference, answer)


def workloads_of(subject, other_name):
    """Yields the workloads of this Pod. The template of the last one has a name of its own, which gains nothing."""
    yield from (deployment_of(subject), cron_job_of(subject), job_set_of(subject))
    yield job_set_of(subject, [template_of(subject) | {"metadata": {"name": other_name}}])


def check_exempt_workloads(findings, dice):
    """An exception by name or by namespace exempts a workload if, and only if, it exempts its Pod."""
    topic = findings.topic(Law.WORKLOAD, "exceptions")
    exempt, other = dice.sample(["probe", "train", "web"], 2)
    pods = [pod(name, namespace) for name, namespace in itertools.product([exempt, other], repeat=2)]
    pairs = [(one, workload) for one in pods for name in (exempt, other) for workload in workloads_of(one, name)]
    for field, root in itertools.product(["name", "namespace"], ["request", "object.metadata"]):
        classic = {"classic": classic_denying_all_but("classic", {"kinds": POD_AND_WORKLOADS, f"{field}s": [exempt]})}
        policies = denying_all_but(f"{root}.{field} == '{exempt}'", autogen=ALL_WORKLOADS)
        policies |= classic | conversions_of(classic)
        results = Results(policies, pods + [workload for _, workload in pairs])
        for subject, workload in pairs:
            reference = results.verdicts(subject)[REFERENCE]
            for label, answer in results.verdicts(workload).items():
                if label == CEL or label != REFERENCE and workload["kind"] in POD_AND_WORKLOADS:
                    topic.expect_same(f"{workload['kind']} by {field} [{label}] {answer.verdict}", reference, answer)


def with_host_paths(paths):
    return pod(volumes=[{"name": f"volume{i}", "hostPath": {"path": path}} for i, path in enumerate(paths)])


def with_sysctls(names):
    return pod(securityContext={"sysctls": [{"name": name, "value": "1"} for name in names]})


def with_host_ports(ports):
    return pod(containers=[container(ports=[{"containerPort": port, "hostPort": port} for port in ports])])


def with_capabilities(names):
    return pod(containers=[container(securityContext={"capabilities": {"add": list(names)}})])


# Each control has a field, two values that the level `baseline` forbids there, and a builder of Pods.
CONTROLS = {
    "HostPath Volumes": ("spec.volumes[*].hostPath", ["/var/log", "/"], with_host_paths),
    "Sysctls": ("spec.securityContext.sysctls[*].name", ["net.core.somaxconn", "kernel.msgmax"], with_sysctls),
    "Host Ports": ("spec.containers[*].ports[*].hostPort", [9100, 22], with_host_ports),
    "Capabilities": (
        "spec.containers[*].securityContext.capabilities.add",
        ["NET_ADMIN", "SYS_ADMIN"],
        with_capabilities,
    ),
}


def pod_security_policies(exemption):
    """Returns policies that repeat the exemption in their rule, in exceptions, or in both."""
    policies = {}
    for in_rule, in_exceptions in (1, 0), (2, 0), (0, 1), (0, 2), (1, 1):
        name = f"classic{len(policies)}"
        check = {"level": "baseline", "version": "latest"} | ({"exclude": [exemption] * in_rule} if in_rule else {})
        exceptions = [
            classic_exception(f"{name}-{i}", name, {"kinds": ["Pod"]}, podSecurity=[exemption])
            for i in range(in_exceptions)
        ]
        label = f"{in_rule} in the rule, {in_exceptions} in exceptions"
        policies[label] = [classic_policy(name, {"validate": {"podSecurity": check}}), *exceptions]
    return policies


def check_pod_security(findings, dice):
    """No number of exemptions for one value admits another value beside it."""
    topic = findings.topic(Law.SELECTION, "Pod Security exemptions")
    for control, (field, values, pod_with) in CONTROLS.items():
        exempt, other = dice.sample(values, 2)
        exemption = {"controlName": control, "restrictedField": field, "values": [str(exempt)]}
        if field.startswith("spec.containers"):
            exemption["images"] = ["example.com/*"]
        lists = [items for length in (1, 2, 3) for items in itertools.product([exempt, other], repeat=length)]
        results = Results(pod_security_policies(exemption), map(pod_with, lists))
        for items in lists:
            alone = results.verdicts(pod_with([other if other in items else exempt]))
            for label, answer in results.verdicts(pod_with(items)).items():
                topic.expect_denied(f"{control} [{label}]", answer, denied=[alone[label]])
