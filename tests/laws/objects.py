"""Builds Kubernetes objects, policies and exceptions as plain dictionaries."""

CEL_VERSION = "policies.kyverno.io/v1"
NATIVE_VERSION = "admissionregistration.k8s.io/v1"
IMAGE = "example.com/app:1"
SCHEDULE = "0 3 * * *"
ALWAYS_DENY = {"validate": {"deny": {}}}
# A CEL policy with this field covers the workloads that this module builds.
ALL_WORKLOADS = {"podControllers": {"controllers": ["deployments", "cronjobs", "jobsets.v1alpha2.jobset.x-k8s.io"]}}


def resource(kind, name, namespace=None, version="v1", metadata=None, **members):
    identity = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": version, "kind": kind, "metadata": identity | (metadata or {})} | members


def name_of(document):
    return document["metadata"].get("name")


def namespace_of(document):
    return document["metadata"].get("namespace")


def with_metadata(document, **metadata):
    return document | {"metadata": document["metadata"] | metadata}


def container(name="app", **members):
    return {"name": name, "image": IMAGE} | members


def pod(name="web", namespace="shop", metadata=None, **spec):
    return resource("Pod", name, namespace, metadata=metadata, spec={"containers": [container()]} | spec)


def template_of(subject):
    metadata = {key: value for key, value in subject["metadata"].items() if key in ("labels", "annotations")}
    return {"metadata": metadata, "spec": subject["spec"]}


def deployment_of(subject):
    spec = {"template": template_of(subject)}
    return resource("Deployment", name_of(subject), namespace_of(subject), "apps/v1", spec=spec)


def cron_job_of(subject):
    spec = {"schedule": SCHEDULE, "jobTemplate": {"spec": {"template": template_of(subject)}}}
    return resource("CronJob", name_of(subject), namespace_of(subject), "batch/v1", spec=spec)


def job_set_of(subject, templates=None):
    """Returns a custom workload with the name of this Pod, and with its template unless others are given."""
    templates = templates or [template_of(subject)]
    jobs = [{"name": f"part-{i}", "template": {"spec": {"template": one}}} for i, one in enumerate(templates)]
    version = "jobset.x-k8s.io/v1alpha2"
    return resource("JobSet", name_of(subject), namespace_of(subject), version, spec={"replicatedJobs": jobs})


def user(name, *groups):
    identity = {"username": name, "groups": ["system:authenticated", *groups]}
    return resource("UserInfo", "user", version="cli.kyverno.io/v1alpha1", userInfo=identity)


def variable(query):
    return "{{ " + query + " }}"


def condition(key, operator, value):
    return {"key": key, "operator": operator, "value": value}


def deny_if_any(*conditions):
    return {"deny": {"conditions": {"any": list(conditions)}}}


def matching(resources):
    return {"any": [{"resources": resources}]}


def classic_policy(name, *rules, resources=None, **spec):
    """Returns a ClusterPolicy whose rules match `resources`, which are all Pods by default."""
    match = matching(resources or {"kinds": ["Pod"]})
    rules = [{"name": f"rule{i}", "match": match} | rule for i, rule in enumerate(rules)]
    spec = {"validationFailureAction": "Enforce", "background": False, "rules": rules} | spec
    return resource("ClusterPolicy", name, version="kyverno.io/v1", spec=spec)


def classic_exception(name, policy_name, resources, **spec):
    spec = {"exceptions": [{"policyName": policy_name, "ruleNames": ["*"]}], "match": matching(resources)} | spec
    return resource("PolicyException", name, "policy-exceptions", "kyverno.io/v2", spec=spec)


def resource_rule(plural, **members):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": [plural]}
    return rule | members


def constraints(plural, **members):
    return {"resourceRules": [resource_rule(plural)]} | members


def expressions(*texts):
    return [{"expression": text} for text in texts]


def named_expressions(**texts):
    return [{"name": name, "expression": text} for name, text in texts.items()]


def apply_configuration(expression):
    return {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}


def cel_policy(kind, name, **spec):
    """Returns a list with one of Kyverno's CEL kinds, or with a native policy and its binding."""
    spec = {"matchConstraints": constraints("pods")} | spec
    actions = {"validationActions": ["Deny"]} if kind.startswith("Validating") else {}
    if not kind.endswith("AdmissionPolicy"):
        return [resource(kind, name, version=CEL_VERSION, spec=spec | actions)]
    if kind.startswith("Mutating"):
        spec["reinvocationPolicy"] = "Never"
    binding = resource(kind + "Binding", name, version=NATIVE_VERSION, spec={"policyName": name} | actions)
    return [resource(kind, name, version=NATIVE_VERSION, spec=spec), binding]


def native_policy(name, *validations, **spec):
    return cel_policy("ValidatingAdmissionPolicy", name, validations=expressions(*validations), **spec)


def cel_exception(policy, expression):
    spec = {
        "policyRefs": [{"name": name_of(policy), "kind": policy["kind"]}],
        "matchConditions": named_expressions(exempt=expression),
    }
    return resource("PolicyException", name_of(policy), "policy-exceptions", CEL_VERSION, spec=spec)
