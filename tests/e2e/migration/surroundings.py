"""Tests of `migration_plan` about Kyverno 1.20, and about what a team keeps around Kyverno. `put` adds objects for one test."""

import json

import stage
from framework.objects import CEL, RBAC, classic, thing, validating
from framework.plans.kyverno import READ, Kyverno, rbac, rule
from stage import check, config_map

import yaml

NEW = Kyverno(version="v1.20.0")
MUTATES_EXISTING = classic(
    "existing",
    match={"names": ["trigger"]},
    mutate={
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "namespace": "default", "name": "target"}],
        "patchStrategicMerge": {"data": {"seen": "yes"}},
    },
)
HELM, KUSTOMIZE = "helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io"


def plan(site, directory):
    return site.migrate("plan", "-o", directory, "--image", "portcullis")[1]


def attention(document, code=None):
    return [one for one in document["findings"] if one["level"] == "attention" and code in (None, one["code"])]


def test_default_installation_of_1_20(site, directory, put):
    config = NEW.config_map()
    config["data"] |= {"enableUpdateRequestCleanup": "false", "updateRequestCleanupTTL": "1h"}
    put(config, NEW.deployment("admission", "--protectGenerationLabels=true", "--enableDecisionTraces=false"))
    document = plan(site, directory)
    check(
        "it needs no attention",
        not attention(document) and "protectGenerationLabels" not in document["values"],
        document,
    )
    put(NEW.deployment("admission", "--protectGenerationLabels=false", "--enableDecisionTraces"))
    document = plan(site, directory)
    check("the label protection stays off", document["values"]["protectGenerationLabels"] is False)
    check(
        "traces have a replacement",
        ["portcullis explain" in one["message"] for one in attention(document)] == [True],
        attention(document),
    )


def with_exceptions_from(namespace, version):
    flags = [f"--exceptionNamespace={namespace}"] if namespace else []
    return NEW.deployment("admission", "--enablePolicyException=true", *flags, version=version)


def cel_exception(namespace):
    reference = {"name": "limits", "kind": "NamespacedValidatingPolicy"}
    return thing("PolicyException", "spares", namespace, CEL, spec={"policyRefs": [reference]})


def test_flags_of_later_versions(site, directory, put):
    harmless = (
        "--registryResponseHeaderTimeout=0s --imageVerifyNegativeCacheTTL=1m --imageVerifyPayloadLimit=0 "
        "--imageDataCacheEnabled=true --imageDataCacheMaxSize=1 --imageDataCacheTTLDuration=1h "
        "--imageDataCacheTagTTLDuration=1m --enableMultiArchImageVerification=false --enableNamespacedPolicies=true"
    )
    put(NEW.deployment("admission", *harmless.split(), version="v1.20.1"))
    check("they need no attention", not attention(document := plan(site, directory)), attention(document))
    put(NEW.deployment("admission", "--enableMultiArchImageVerification", version="v1.20.1"))
    told = [one["message"] for one in attention(plan(site, directory))]
    check("unless they change a verdict", ["sign the index" in one for one in told] == [True], told)


def test_exceptions_of_other_tenants(site, directory, put):
    def widened(document):
        return {
            (one["subject"], *one["objects"])
            for one in attention(document)
            if one.get("difference") == "exceptions-across-namespaces"
        }

    put(validating("limits", namespace="shop"), *map(cel_exception, ("shop", "default", "sec")))
    foreign = {(f"PolicyException {ns}/spares", "NamespacedValidatingPolicy shop/limits") for ns in ("default", "sec")}
    for version, is_confined in {"v1.19.2": False, "v1.19.3": True, "v1.20.0": False, "v1.20.1": True}.items():
        put(with_exceptions_from("*", version))
        document = plan(site, directory)
        check(f"{version}: the plan flags `*`", attention(document, "exceptions-everywhere"), attention(document))
        check("and names what would reach further", widened(document) == (foreign if is_confined else set()), document)
        put(with_exceptions_from("", version))
        trusted = plan(site, directory)["values"]["exceptionNamespaces"]
        check("without the flag it trusts what Kyverno does", bool(trusted) != is_confined, trusted)
    put(with_exceptions_from("sec", "v1.20.1"))
    document = plan(site, directory)
    check(
        "a central namespace reaches as far as before",
        not widened(document) and not attention(document, "exceptions-everywhere"),
        attention(document),
    )
    put(with_exceptions_from("*", "v1.20.1"))
    (directory / "my-values.yaml").write_text("{exceptionNamespaces: [sec], selfServiceExceptions: true}")
    document = plan(site, directory)
    (directory / "my-values.yaml").unlink()
    codes = {one["code"] for one in attention(document)}
    check(
        "the offer of self-service can be taken",
        not codes & {"exceptions-everywhere", "values-replaced"},
        attention(document),
    )
    check(
        "then only the central exception reaches further",
        [one[0] for one in widened(document)] == ["PolicyException sec/spares"],
    )
    [ending] = attention(document, "exception-ends")
    check(
        "and the plan names the others",
        sorted(ending["objects"]) == [f"PolicyException {ns}/spares" for ns in ("default", "shop")],
        ending,
    )


def test_namespaced_policies_that_are_switched_off(site, directory, put):
    def asleep():
        return {(one["subject"], *one["objects"]) for one in attention(plan(site, directory), "policy-asleep")} - {
            ("The cut-over",)
        }

    put(policy := validating("limits", namespace="shop"), validating("central", "true"), config_map("old", "shop"))
    name = "NamespacedValidatingPolicy shop/limits"
    wanted = {(name,), (name, "ConfigMap shop/old")}
    check("by default they run", not asleep(), asleep())
    put(NEW.deployment("admission", "--enableNamespacedPolicies=false"))
    check("with the flag they sleep, and the plan shows their effect", asleep() == wanted, asleep())
    reasons = site.migrate("status", "--before=enforce", "--plan", directory)[1]["next"]["reasons"]
    check("the cut-over waits", any(f"switched off, do not run {name}," in one for one in reasons), reasons)
    (directory / "accepted-policies.txt").write_text(name)
    check("until they are accepted", not asleep(), asleep())
    (directory / "accepted-policies.txt").unlink()
    put(NEW.deployment("admission"))
    off = {"type": "NamespacedPoliciesEnabled", "status": "False", "reason": "Disabled", "message": ""}
    off["lastTransitionTime"] = "2026-01-01T00:00:00Z"
    site.cluster.patch(policy, {"status": {"conditionStatus": {"conditions": [off]}}}, "/status")
    check("their status counts without the flag", asleep() == wanted, asleep())


def test_roles_that_only_view(site, directory, put):
    def aggregated(role):
        labels = {f"{RBAC}/aggregate-to-{role}": "true"}
        return NEW.own(
            "rbac", rbac("ClusterRole", f"for-{role}", labels=labels, rules=[rule("policies", READ, "kyverno.io")])
        )

    def outcome():
        document = plan(site, directory)
        return document["values"].get("userRoles"), any("for-view" in one for one in document["protected"])

    put(aggregated("view"))
    check("Kyverno's role stays, and `admin` gains nothing", outcome() == (None, True), outcome())
    put(aggregated("admin"))
    check("with both, the chart has its own roles", outcome() == (True, False), outcome())


def test_the_end_of_the_prediction(site, directory, put):
    def predicts():
        plan(site, directory)
        return [yaml.safe_load(path.read_text())["predictKyverno"] for path in sorted(directory.glob("stage-[345]-*"))]

    check("without a rule that needs it, it ends with Kyverno", predicts() == [True, False, False], predicts())
    put(MUTATES_EXISTING)
    check("a mutate-existing rule needs it", predicts() == [True, True, False], predicts())


def test_sleeping_policies(site, directory, put):
    def matching(name, kind="ConfigMap"):
        return {"any": [{"resources": {"kinds": [kind], "names": [name]}}]}

    def stages():
        return len(list(directory.glob("stage-*.yaml")))

    made = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": "made",
        "namespace": "shop",
        "generateExisting": True,
        "data": {"data": {"a": "b"}},
    }
    exempting = {"exceptions": [{"policyName": "denies", "ruleNames": ["r"]}], "match": matching("old-2")}
    put(
        NEW.own("cleanup-controller", rbac("ClusterRole", "may-clean", rules=[rule("configmaps", [*READ, "delete"])])),
        *(config_map(name, "shop") for name in ("old-1", "old-2")),
        denies := classic("denies", match={"names": ["old-*"]}),
        classic(
            "audits", {"failureAction": "Audit", "deny": {}}, match={"names": ["old-1"]}, spec={"background": True}
        ),
        classic(
            "marks",
            namespace="shop",
            match={"names": ["old-1"]},
            mutate={"patchStrategicMerge": {"data": {"marked": "yes"}}},
        ),
        thing(
            "ClusterPolicy",
            "makes",
            version="kyverno.io/v1",
            spec={"rules": [{"name": "r", "match": matching("shop", "Namespace"), "generate": made}]},
        ),
        thing("PolicyException", "spares", "sec", "kyverno.io/v2", spec=exempting),
        sweeps := thing(
            "ClusterCleanupPolicy",
            "sweeps",
            version="kyverno.io/v2",
            spec={"schedule": "0 3 * * *", "match": matching("old-1")},
        ),
    )
    check("under 1.19 they are awake", not attention(plan(site, directory), "policy-asleep") and stages() == 5)
    unsupported = {
        "type": "Ready",
        "status": "False",
        "reason": "Unsupported",
        "message": "",
        "lastTransitionTime": "2026-01-01T00:00:00Z",
    }
    site.cluster.patch(denies, {"status": {"conditions": [unsupported]}}, "/status")
    check("their status outweighs the image's tag", attention(plan(site, directory), "policy-asleep"))
    site.put(denies)
    site.install(NEW)
    document = plan(site, directory)
    effects = {
        (one["subject"], one["message"].split()[2], *one["objects"]) for one in attention(document) if one["objects"]
    }
    wanted = {
        ("ClusterPolicy denies", "deny", "ConfigMap shop/old-1"),
        ("ClusterPolicy audits", "report", "ConfigMap shop/old-1"),
        ("Policy shop/marks", "mutate", "ConfigMap shop/old-1"),
        ("ClusterPolicy makes", "create", "ConfigMap shop/made"),
        ("PolicyException sec/spares", "exempt", "ConfigMap shop/old-2"),
        ("ClusterCleanupPolicy sweeps", "delete", "ConfigMap shop/old-1"),
    }
    check("under 1.20 each is listed with its effect", effects == wanted, attention(document))
    check(
        "and with its rules",
        "delete the configmaps that it matches, on the schedule 0 3" in json.dumps(document),
        attention(document),
    )
    check("no stage that enforces is left to commit", stages() == 1)

    accepted = directory / "accepted-policies.txt"
    accepted.write_text(
        (directory / "sleeping-policies.txt").read_text().replace("ClusterCleanupPolicy", "# ClusterCleanupPolicy")
    )
    subjects = {one["subject"] for one in attention(plan(site, directory))}
    check(
        "one that is not accepted is enough",
        subjects == {"ClusterCleanupPolicy sweeps", "The cut-over"} and stages() == 1,
        subjects,
    )
    site.cluster.remove(sweeps)
    check("once it is deleted, the plan is whole", not attention(plan(site, directory)) and stages() == 5)
    accepted.unlink()


def test_pod_settings(site, directory, put):
    admission = NEW.deployment("admission")
    template = admission["spec"]["template"]
    template["metadata"]["annotations"] = {"example.com/checks": "token", "kubectl.kubernetes.io/restartedAt": "today"}
    template["metadata"]["labels"]["team"] = "platform"
    template["spec"]["imagePullSecrets"] = [{"name": "mirror"}]
    put(admission)
    [finding] = attention(plan(site, directory))
    check(
        "one finding names them",
        ": the annotation example.com/checks, the container sidecar, the label team, the pull secret mirror."
        in finding["message"],
        finding,
    )
    own = directory / "my-values.yaml"
    own.write_text(
        json.dumps(
            {
                "podAnnotations": {"example.com/checks": "other"},
                "podLabels": {"team": "platform"},
                "imagePullSecrets": [{"name": "mirror"}],
            }
        )
    )
    check("its advice ends it", not attention(plan(site, directory)))
    own.unlink()


def test_flux_dependents(site, directory, put):
    def owned_by(group, name):
        return {f"{group}/name": name, f"{group}/namespace": "default"}

    def release(name, namespace="default", labels=None, **spec):
        return thing("HelmRelease", name, namespace, HELM + "/v1", labels, spec=spec)

    def kustomization(name, *entries, **spec):
        status = {"inventory": {"entries": [{"id": entry} for entry in entries]}}
        return thing(
            "Kustomization", name, "default", KUSTOMIZE + "/v1", owned_by(KUSTOMIZE, "root"), spec=spec, status=status
        )

    def waiting(step):
        reasons = site.migrate("status", "--before", step, "--plan", directory)[1]["next"]["reasons"]
        return {reason.partition(" waits for ")[0] for reason in reasons if " waits for " in reason}

    site.cluster.define(
        stage.definition(HELM, "HelmRelease", "helmreleases", "Namespaced"),
        stage.definition(KUSTOMIZE, "Kustomization", "kustomizations", "Namespaced"),
    )
    site.cluster.patch(NEW.deployment("admission"), {"metadata": {"labels": owned_by(HELM, "engine")}})
    dependents = [
        release("store", "shop", dependsOn=[{"name": "engine", "namespace": "default"}]),
        kustomization("policies", dependsOn=[{"name": "security"}]),
        kustomization(
            "checks", healthChecks=[{"kind": "Deployment", "name": "kyverno-reports-controller", "namespace": "sec"}]
        ),
    ]
    put(
        release("engine", labels=owned_by(KUSTOMIZE, "security")),
        kustomization(
            "security",
            f"default_engine_{HELM}_HelmRelease",
            "_sec__Namespace",
            healthChecks=[{"kind": "HelmRelease", "name": "engine"}],
        ),
        root := kustomization(
            "root", f"default_security_{KUSTOMIZE}_Kustomization", f"default_policies_{KUSTOMIZE}_Kustomization"
        ),
        kustomization("apps", dependsOn=[{"name": "root"}]),
        release("namesake", "shop", dependsOn=[{"name": "engine"}]),
        *dependents,
    )
    wanted = {"HelmRelease shop/store", "Kustomization default/policies", "Kustomization default/checks"}
    named = {one["subject"] for one in attention(plan(site, directory), "flux-dependent")}
    check("what would stall is named", named == wanted, named)
    site.cluster.remove(NEW.deployment("admission"))
    check("also after the uninstall", waiting("remove-from-git") == wanted, waiting("remove-from-git"))
    for o in dependents:
        site.cluster.patch(o, {"spec": {"dependsOn": [{"name": "portcullis"}], "healthChecks": None}})
    check("until it waits for Portcullis", not waiting("remove-from-git"))
    site.cluster.remove(root)
    check(
        "an owner that has more than Kyverno counts once it is gone",
        waiting("finish") == {"Kustomization default/apps"},
        waiting("finish"),
    )
