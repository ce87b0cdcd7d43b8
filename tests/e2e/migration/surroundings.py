"""Tests of `migration_plan` about Kyverno 1.20, and about what a team keeps around Kyverno. `put` adds objects for one test."""

import json

import stage
from framework.objects import classic, thing
from framework.plans.kyverno import READ, Kyverno, rbac, rule
from stage import check, config_map

NEW = Kyverno(version="v1.20.0")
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
