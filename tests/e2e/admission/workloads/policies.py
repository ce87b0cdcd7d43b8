"""The policies that the lifecycle test draws from: Kyverno's public library, and a few of its own."""

import copy
import csv
import dataclasses
import json
import pathlib
import re

from framework.objects import classic, mutating, rules, validating
from framework.whole_cluster.control_plane import Object

import yaml
from admission.workloads.manifests import KINDS, Variant, plain, variant_of

LIMITS = pathlib.Path(__file__).resolve().parent / "limits.tsv"
CANNOT_RUN, FORBIDS_REPAIR = "cannot run", "forbids repair"
REPLICA_SET_CONTROLLER = "system:serviceaccount:kube-system:replicaset-controller"
WORKLOADS = {"pods", *(resource for _, resource, _ in KINDS.values())}
MAX_VARIANTS = 16


@dataclasses.dataclass
class Policy:
    name: str
    document: Object
    folder: pathlib.Path | None = None  # with its tests
    pair: tuple[Variant, Variant] | None = None  # a violating and a compliant template, if they are known
    modes: tuple[bool, ...] = (True, True, False)  # to draw from: whether it enforces
    is_strict: bool = False  # it has no reason to make any request fail but the creation of a Pod

    @property
    def rules(self) -> list[Object]:
        return self.document["spec"].get("rules", [])

    @property
    def mutates(self) -> bool:
        return self.document["kind"] == "MutatingPolicy" or any("mutate" in rule for rule in self.rules)

    @property
    def mutates_controllers_in_kyverno(self) -> bool:
        """Then any update of a workload may start a rollout here too."""
        return self.mutates and not re.search(
            r"jsonPatch|Object\.metadata", json.dumps(self.document["spec"].get("mutations", []))
        )

    @property
    def generates(self) -> bool:
        return self.document["kind"] == "GeneratingPolicy" or any("generate" in rule for rule in self.rules)

    @property
    def validates(self) -> bool:
        return self.document["kind"].endswith("ValidatingPolicy") or any(
            "validate" in rule or "verifyImages" in rule for rule in self.rules
        )

    @property
    def reads_cluster(self) -> bool:
        """Then `apply` on files may not give the cluster's verdict."""
        return bool(
            re.search(
                r'"(apiCall|configMap|globalReference)": \{"(urlPath|name|jmesPath|method|service)|resource\.(Get|List|Post)',
                json.dumps(self.document["spec"]),
            )
            or any(one.keys() & {"subjects", "roles", "clusterRoles"} for one in filters(self.document))
        )

    def names(self, resource: str) -> bool:
        """Whether its own rules match the resource, as opposed to generated ones."""
        spec = self.document["spec"]
        named = {
            name.split("/")[0]
            for rule in spec.get("matchConstraints", {}).get("resourceRules", [])
            for name in rule["resources"]
        }
        for one in filters(self.document):
            named |= {
                part.lower() + "s"
                for kind in one.get("resources", {}).get("kinds", [])
                for part in re.split("[/.]", kind)
                if part[0].isupper() or kind == "*"
            }
        return bool(named & {resource, "*", "*s"})

    def variants(self) -> list[Variant]:
        """Templates from its tests, as many from files named good as from others."""
        found: dict[bool, dict[str, Variant]] = {True: {}, False: {}}
        for path in sorted(self.folder.glob(".*-test/*.yaml")) if self.folder else []:
            for o in documents(path):
                if variant := variant_of(o):
                    found["good" in path.name + str(o.get("metadata", {}).get("name"))].setdefault(
                        repr(variant), variant
                    )
        return [
            plain(),
            *(variant for group in found.values() for variant in list(group.values())[: MAX_VARIANTS // 2]),
        ]

    def enforcing(self, enforces: bool = True) -> Object:
        """A copy that denies violations, or only audits them."""
        o = copy.deepcopy(self.document)
        spec = o["spec"]
        if o["kind"].endswith("ValidatingPolicy"):
            spec["validationActions"] = ["Deny" if enforces else "Audit"]
        elif o["kind"] == "ClusterPolicy":
            spec["validationFailureAction"] = "Enforce" if enforces else "Audit"
            spec.pop("validationFailureActionOverrides", None)
            for rule in spec["rules"]:
                for body in (rule.get("validate", {}), *rule.get("verifyImages", [])):
                    body.pop("failureAction", None)
                    body.pop("failureActionOverrides", None)
                for entry in rule.get("verifyImages", []) if not enforces else []:
                    entry["mutateDigest"] = False  # Audit allows nothing else
        return o

    def confined(self, namespace: str, enforces: bool) -> Object:
        """A copy that matches only in the Namespace. Neither change affects autogen."""
        o = self.enforcing(enforces)
        o["metadata"]["name"] = f"{namespace}-{o['metadata']['name']}"[:60].rstrip("-")
        spec = o["spec"]
        if "matchConstraints" in spec:
            spec["matchConstraints"]["namespaceSelector"] = {"matchLabels": {"kubernetes.io/metadata.name": namespace}}
        for one in filters(o):
            one.setdefault("resources", {})["namespaces"] = [namespace]
            one["resources"].pop("namespaceSelector", None)
        if "schedule" in spec:
            spec["schedule"] = "* * * * *"
        return o


def filters(policy: Object) -> list[Object]:
    """The entries of `match`, in a classic or a cleanup policy."""
    matches = [holder["match"] for holder in (policy["spec"], *policy["spec"].get("rules", [])) if "match" in holder]
    return [one for match in matches for one in match.get("any") or match.get("all") or [match]]


def documents(path: pathlib.Path) -> list[Object]:
    try:
        return json.loads(
            json.dumps(
                [o for o in yaml.load_all(path.read_text(), yaml.CSafeLoader) if isinstance(o, dict)], default=str
            )
        )
    except yaml.YAMLError:
        return []


def library(root: pathlib.Path) -> list[Policy]:
    paths = [
        path
        for path in sorted(root.rglob("*.yaml"))
        if not any(part.startswith(".") for part in path.relative_to(root).parts)
    ]
    return [
        Policy(str(path.parent.relative_to(root)), o, path.parent)
        for path in paths
        for o in documents(path)
        if "kyverno.io/" in o.get("apiVersion", "")
    ]


def limits() -> dict[str, str]:
    with open(LIMITS) as table:
        return {row["policy"]: row["limit"] for row in csv.DictReader(table, delimiter="\t", quoting=csv.QUOTE_NONE)}


PODS = rules("pods", operations=("CREATE", "UPDATE"))
PODS["resourceRules"][0]["apiVersions"] = ["v1"]
NEW_PODS = {"resourceRules": [PODS["resourceRules"][0] | {"operations": ["CREATE"]}]}
ANY_POD = {"kinds": ["Pod"], "operations": ["CREATE", "UPDATE"]}
TAGS = (plain("registry.example/app:latest"), plain())
NO_LATEST = "object.spec.containers.all(c, !c.image.endsWith(':latest'))"
NO_LATEST_PATTERN = {"pattern": {"spec": {"containers": [{"image": "!*:latest"}]}}}


def own(signed: list[Object], images: tuple[Variant, Variant]) -> list[Policy]:
    """One for each way in which a generated rule can get in a controller's way. `signed`: policies that only the second of `images` passes."""
    pull = {"patchStrategicMerge": {"spec": {"containers": [{"(name)": "?*", "imagePullPolicy": "Always"}]}}}
    patch = '[JSONPatch{op: "add", path: "/spec/enableServiceLinks", value: false}]'
    return [
        Policy("own/classic-mutation", classic("pull", match=ANY_POD, mutate=pull)),
        Policy("own/json-patch", mutating("patch", patch, match=NEW_PODS), is_strict=True),
        Policy(
            "own/apply-configuration",
            mutating("apply", "Object{spec: Object.spec{enableServiceLinks: false}}", match=NEW_PODS),
            is_strict=True,
        ),
        Policy("own/classic-validation", classic("tag", NO_LATEST_PATTERN, match=ANY_POD), pair=TAGS, modes=(True,)),
        Policy("own/cel-validation", validating("tag", NO_LATEST, match=PODS), pair=TAGS, modes=(True,)),
        *(
            Policy(f"own/{o['kind']}-{name}", o, pair=pair, modes=(enforces,), is_strict=True)
            for o in signed
            for name, pair, enforces in (
                ("verifies", images, True),
                ("pins", (images[1], images[1]), True),
                ("audits", (images[1], images[1]), False),
            )
        ),
    ]


def trusting_the_replica_set_controller() -> list[Policy]:
    account = {"kind": "ServiceAccount", "namespace": "kube-system", "name": "replicaset-controller"}
    condition = {"name": "others", "expression": f"request.userInfo.username != '{REPLICA_SET_CONTROLLER}'"}
    return [
        Policy(
            "own/classic-exclusion",
            classic("tag", NO_LATEST_PATTERN, match=ANY_POD, exclude={"any": [{"subjects": [account]}]}),
            pair=TAGS,
            modes=(True,),
        ),
        Policy(
            "own/cel-exclusion",
            validating("tag", NO_LATEST, match=PODS, matchConditions=[condition]),
            pair=TAGS,
            modes=(True,),
        ),
    ]
