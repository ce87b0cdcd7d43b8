"""An exception for one container exempts that container and nothing else.

The seeded tests use every validating policy for Pods of kyverno/policies, if PORTCULLIS_CORPUS has it.
PORTCULLIS_ROUNDS=30 is a long run.
"""

import copy
import json
import re

from scenario import ROUNDS, Object, Scenario, classic, obj, skip, validating
from tally import CORPUS

import yaml

IMAGE = "mesh.example/istio/proxy"
LISTS = ("initContainers", "containers", "ephemeralContainers")
PRIVILEGED = {"securityContext": {"privileged": True}}
EVERY = (
    "(object.spec.containers + object.spec.?initContainers.orValue([]) + object.spec.?ephemeralContainers.orValue([]))"
)
HARDENED = {
    "securityContext": {
        "runAsNonRoot": True,
        "runAsUser": 1000,
        "runAsGroup": 1000,
        "allowPrivilegeEscalation": False,
        "readOnlyRootFilesystem": True,
        "capabilities": {"drop": ["ALL", "NET_RAW", "CAP_NET_RAW"]},
        "seccompProfile": {"type": "RuntimeDefault"},
    },
    "resources": {part: {"cpu": "1", "memory": "64Mi"} for part in ("requests", "limits")},
    "imagePullPolicy": "Always",
}
FAULTS = [
    PRIVILEGED,
    {"securityContext": {"runAsUser": 0}},
    {"securityContext": {"capabilities": {"add": ["NET_ADMIN", "SYS_ADMIN"]}}},
    {"resources": {}},
    {
        "securityContext": {
            "procMount": "Unmasked",
            "seccompProfile": {"type": "Unconfined"},
            "seLinuxOptions": {"type": "spc_t", "user": "a"},
        }
    },
    {"securityContext": {"windowsOptions": {"hostProcess": True}}},
    {"ports": [{"containerPort": 80, "hostPort": 80}]},
    {"imagePullPolicy": "Never"},
    {
        "env": [
            {"name": "DISABLE_OPA", "value": "true"},
            {"name": "A", "valueFrom": {"secretKeyRef": {"name": "a", "key": "a"}}},
        ]
    },
    {"envFrom": [{"secretRef": {"name": "a"}}]},
    {"resources": {"requests": {"memory": "1Mi"}, "limits": {"memory": "9Gi"}}},
]
POD_FAULTS = [
    {},
    {},
    {},
    {"hostNetwork": True},
    {"volumes": [{"name": "a", "hostPath": {"path": "/var/run/docker.sock"}}]},
]


def own_policies() -> list[Object]:
    unprivileged = [{"=(securityContext)": {"=(privileged)": False}}]
    policies = [
        validating(
            "cel", EVERY + ".all(c, !c.?securityContext.?privileged.orValue(false))", "!has(object.spec.hostNetwork)"
        ),
        classic(
            "pattern",
            validate={"pattern": {"spec": {"X(hostNetwork)": None, **{f"=({name})": unprivileged for name in LISTS}}}},
        ),
        classic(
            "loop",
            validate={
                "foreach": [{"list": "request.object.spec.[" + ", ".join(LISTS) + "][]", "pattern": unprivileged[0]}]
            },
        ),
        classic("standard", validate={"podSecurity": {"level": "baseline", "version": "latest"}}),
    ]
    policies[2]["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE"]
    return policies


def guarded_policies() -> list[Object]:
    """Each forbids privileged containers and hostNetwork, but only in Pods that have the proxy."""
    plain = {"=(securityContext)": {"=(privileged)": False}}
    checks = {"spec": {"X(hostNetwork)": None, **{f"=({name})": [plain] for name in LISTS}}}
    everything = "request.object.spec.[" + ", ".join(LISTS) + "][]"
    meshed = {"all": [{"key": "proxy", "operator": "AnyIn", "value": "{{ " + everything + ".name }}"}]}
    has_proxy = [{"name": "meshed", "expression": EVERY + ".exists(c, c.name == 'proxy')"}]
    expressions = own_policies()[0]["spec"]["validations"]
    loop = {"list": everything, "pattern": plain}
    denial = {
        "deny": {
            "conditions": {
                "any": [
                    {"key": "{{ " + everything + ".securityContext.privileged }}", "operator": "AnyIn", "value": [True]}
                ]
            }
        }
    }
    cel = own_policies()[0]
    policies = [
        cel | {"metadata": {"name": "match-condition"}, "spec": cel["spec"] | {"matchConditions": has_proxy}},
        classic("precondition", preconditions=meshed, validate={"pattern": checks}),
        classic("precondition-of-deny", preconditions=meshed, validate=denial),
        classic(
            "precondition-from-context",
            context=[{"name": "names", "variable": {"jmesPath": everything + ".name"}}],
            preconditions={"all": [meshed["all"][0] | {"value": "{{ names }}"}]},
            validate={"foreach": [loop]},
        ),
        classic("precondition-of-loop", validate={"foreach": [loop | {"preconditions": meshed}]}),
        classic("cel-precondition", celPreconditions=has_proxy, validate={"cel": {"expressions": expressions}}),
        classic("webhook-condition", validate={"pattern": checks}),
        classic(
            "global-anchor",
            validate={
                "pattern": {
                    "spec": {"initContainers": [{"<(name)": "proxy"}], "containers": [plain], "X(hostNetwork)": None}
                }
            },
        ),
        classic(
            "conditional-anchor",
            validate={
                "pattern": {
                    "spec": {
                        "^(containers)": [{"name": "?*"}],
                        "(initContainers)": [{"name": "proxy"}],
                        "containers": [plain],
                    }
                }
            },
        ),
        classic(
            "anchor-in-item",
            validate={"pattern": {"spec": {"containers": [{"(name)": "proxy", **plain}], "dnsPolicy": "ClusterFirst"}}},
        ),
        classic(
            "any-pattern",
            validate={"anyPattern": [{"spec": {"initContainers": [{"<(name)": "proxy"}], "containers": [plain]}}]},
        ),
    ]
    policies[6]["spec"]["webhookConfiguration"] = {
        "matchConditions": [{"name": "meshed", "expression": "object.kind != 'Pod' || " + has_proxy[0]["expression"]}]
    }
    return policies


def lists_pods(rule: Object) -> bool:
    """Such a rule's verdict on one Pod depends on the others, whose sidecars the test removes too."""
    return any(entry.get("apiCall", {}).get("urlPath", "").endswith("/pods") for entry in rule.get("context", []))


def library() -> list[Object]:
    """Its cluster-wide validating policies that name Pods, each under a name of its own."""
    if not (CORPUS / "kyverno-policies").is_dir():
        skip(f"no kyverno-policies in {CORPUS} (see ./dev suites)")
    found = []
    for path in sorted((CORPUS / "kyverno-policies").glob("[!.]*/**/*.yaml")):
        text = path.read_text() if path.stem == path.parent.name else ""
        for policy in yaml.load_all(text, yaml.CSafeLoader) if re.search(r"\b(Pod|pods)\b", text) else ():
            spec = (policy or {}).get("spec", {})
            if "rules" in spec and policy["kind"] == "ClusterPolicy":
                spec["rules"] = [
                    rule
                    for rule in spec["rules"]
                    if "validate" in rule and '"Pod"' in json.dumps(rule["match"]) and not lists_pods(rule)
                ]
            if spec.get("rules") or (
                spec.get("validations")
                and policy["kind"] == "ValidatingPolicy"
                and '"pods"' in json.dumps(spec["matchConstraints"])
            ):
                found.append(
                    {
                        **policy,
                        "metadata": {
                            **policy["metadata"],
                            "name": f"p{len(found)}-{path.stem}"[:60].rstrip("-").lower(),
                        },
                    }
                )
    return found


def workload(kind: str, name: str, spec: Object, namespace: str = "shop") -> Object:
    metadata = {"namespace": namespace}
    if kind == "Pod":
        return obj("v1", "Pod", name, metadata=metadata, spec=spec)
    template = {"template": {"metadata": {"labels": {"a": "b"}}, "spec": spec}}
    if kind == "CronJob":
        return obj(
            "batch/v1", kind, name, metadata=metadata, spec={"schedule": "@daily", "jobTemplate": {"spec": template}}
        )
    return obj("batch/v1" if kind == "Job" else "apps/v1", kind, name, metadata=metadata, spec=template)


def container(name: str, image: str = "app.example/web:1", **fields: object) -> Object:
    return {"name": name, "image": image, **fields}


def without_proxy(spec: Object) -> Object:
    rest = {**spec, **{name: [c for c in spec.get(name, []) if c["name"] != "proxy"] for name in LISTS}}
    return {name: value for name, value in rest.items() if value != []}


def with_proxy(spec: Object, **fields: object) -> Object:
    """The proxy has these fields, and no others."""
    return spec | {
        name: [container("proxy", c["image"], **fields) if c["name"] == "proxy" else c for c in spec[name]]
        for name in LISTS
        if name in spec
    }


class Containers(Scenario):
    def exempt(self, policies: list[Object], selector: str = IMAGE, flags: str = "") -> None:
        self.write("p.yaml", *policies)
        flags += f" --namespace ops --container '{selector}' --in-namespace shop"
        cel = ",".join(p["metadata"]["name"] for p in policies if p["kind"] == "ValidatingPolicy")
        rules = " ".join(f"--policy-rules {p['metadata']['name']},*" for p in policies if p["kind"] == "ClusterPolicy")
        self.write(
            "e.yaml",
            self.cli(f"create exception a {flags} --policy {cel}", 0),
            self.cli(f"create exception b {flags} {rules}", 0),
        )

    def rows(
        self, objects: list[Object], flags: str = "-e e.yaml", old: list[Object] | None = None
    ) -> dict[tuple[str, str, str], Object]:
        self.write("r.yaml", *objects)
        if old:
            self.write("old.yaml", *old)
            flags += " --operation UPDATE --old old.yaml"
        results = json.loads(self.cli(f"apply p.yaml -r r.yaml -o json --allow-empty {flags}", None))["results"]
        return {
            (r["policy"], r["rule"] if r["policyKind"] == "ClusterPolicy" else "", r["resource"]["name"]): r
            for r in results
        }

    def denied(
        self, objects: list[Object], flags: str = "-e e.yaml", old: list[Object] | None = None
    ) -> set[tuple[str, str, str]]:
        return {
            key for key, row in self.rows(objects, flags, old).items() if row["result"] in ("fail", "error", "warn")
        }

    def deniers(self, spec: Object, old: Object | None = None, namespace: str = "shop") -> int:
        return len(self.denied([workload("Pod", "a", spec, namespace)], old=old and [workload("Pod", "a", old)]))

    def draw(self) -> Object:
        def faulty(one: Object, chance: float) -> Object:
            one = {**one, **copy.deepcopy(HARDENED)}
            while self.random.random() < chance:
                one |= self.random.choice(FAULTS)
            return one

        spec = {
            "containers": [faulty(container(f"c{i}"), 0.2) for i in range(self.random.randint(1, 2))],
            **self.random.choice(POD_FAULTS),
        }
        items = spec.setdefault(self.random.choice(LISTS[:2]), [])
        items.insert(
            self.random.randint(0, len(items)),
            faulty(container("proxy", IMAGE + self.random.choice([":1", ":latest"])), 0.7),
        )
        return spec

    def test_seeded(self) -> None:
        policies = own_policies() + library()
        self.exempt(policies)
        specs = [self.draw() for _ in range(4 * ROUNDS)]
        kinds = [self.random.choice(["Pod", "Pod", "Pod", "Deployment", "CronJob"]) for _ in specs]

        def objects(some: list[Object]) -> list[Object]:
            return [workload(kind, f"o{i}", spec) for i, (kind, spec) in enumerate(zip(kinds, some, strict=True))]

        whole = self.denied(objects(specs), "")
        rest = self.denied(objects([without_proxy(spec) for spec in specs]), "")
        denied = self.denied(objects(specs))
        # The proxy can decide whether a rule applies to the others, and then it counts as if it complied.
        complying = self.denied(objects([with_proxy(spec, **HARDENED) for spec in specs]), "")
        self.assertEqual(denied - whole, set(), "no object fails that passes without the exception")
        self.assertEqual((whole & rest & complying) - denied, set(), "a violation outside the container is denied")
        self.assertEqual(denied - rest - complying, set(), "a violation of the container alone is exempt")
        self.assertTrue(whole - denied)

        # The exempt container gets another image.
        swapped = [json.loads(json.dumps(spec).replace(IMAGE, "other.example/shell")) for spec in specs]
        self.assertEqual(self.denied(objects(swapped), "") - self.denied(objects(swapped), old=objects(specs)), set())

        # Another container gets the same faults, which the old object had only in the exempt one.
        spread = copy.deepcopy(specs)
        for spec in spread:
            proxy = next(c for name in LISTS for c in spec.get(name, []) if c["name"] == "proxy")
            spec["containers"].append({**proxy, **container("copy")})
        bare = self.denied(objects([without_proxy(s) for s in spread]), "", objects([without_proxy(s) for s in specs]))
        self.assertEqual(
            (bare & self.denied(objects(spread), "")) - self.denied(objects(spread), old=objects(specs)), set()
        )
        print(
            f"{len(policies)} policies, {len(specs)} objects: {len(whole)} failures, {len(whole - denied)} exempt, "
            f"in {len({key[0] for key in whole - denied})} policies"
        )

    def draw_meshed(self, chance: float) -> Object:
        """A Pod spec with a privileged proxy. Each other part breaks a rule with that chance."""

        def some(fault: Object) -> Object:
            return fault if self.random.random() < chance else {}

        spec = {
            "containers": [container(f"c{i}", **some(PRIVILEGED)) for i in range(2)],
            **some({"hostNetwork": True}),
            **some({"dnsPolicy": "Default"}),
        }
        items = spec.setdefault(self.random.choice(LISTS[:2]), [])
        items.insert(self.random.randint(0, len(items)), container("proxy", IMAGE, **PRIVILEGED))
        return spec

    def test_seeded_guards_see_the_exempt_container(self) -> None:
        self.exempt(guarded_policies())
        specs = [self.draw_meshed(0.2) for _ in range(10 * ROUNDS)]
        kinds = [self.random.choice(["Pod", "Pod", "Deployment"]) for _ in specs]

        def objects(some: list[Object]) -> list[Object]:
            return [workload(kind, f"o{i}", spec) for i, (kind, spec) in enumerate(zip(kinds, some, strict=True))]

        complying = self.denied(objects([with_proxy(spec) for spec in specs]), "")
        self.assertEqual(self.denied(objects(specs)), complying)
        self.assertTrue(self.denied(objects(specs), "") - complying)
        self.assertGreater(len({policy for policy, _, _ in complying}), len(guarded_policies()) / 2)

    def test_seeded_a_narrower_exception_admits_no_more(self) -> None:
        self.exempt(own_policies() + guarded_policies(), flags="--expires 2199-01-01T00:00:00Z")
        cel, old = yaml.safe_load_all(self.read("e.yaml"))
        limits = {
            "creations": ("request.operation == 'CREATE'", {"operations": ["CREATE"]}),
            "updates": ("request.operation == 'UPDATE'", {"operations": ["UPDATE"]}),
            "some-names": ("request.name.endsWith('1')", {"names": ["*1"]}),
        }
        narrower = ["-e e.yaml --now 2200-01-01T00:00:00Z"]
        for name, (condition, resources) in limits.items():
            self.write(
                name + ".yaml",
                cel | {"spec": cel["spec"] | {"matchConditions": [{"name": "c", "expression": condition}]}},
                old | {"spec": old["spec"] | {"match": {"any": [{"resources": {"kinds": ["*"], **resources}}]}}},
            )
            narrower.append(f"-e {name}.yaml")

        before = [self.draw_meshed(0.05) for _ in range(10 * ROUNDS)]
        after = copy.deepcopy(before)
        for spec in after:
            app = next(c for c in spec["containers"] if c["name"] == "c0")
            self.random.choice(
                [
                    lambda s, a: None,
                    lambda s, a: a.update(PRIVILEGED),
                    lambda s, a: s.update(hostNetwork=True),
                    lambda s, a: a.update(image="a.example/b"),
                    lambda s, a: s["containers"].append(container("new", **PRIVILEGED)),
                ]
            )(spec, app)
        kinds = [self.random.choice(["Pod", "Deployment"]) for _ in before]

        def objects(some: list[Object]) -> list[Object]:
            return [
                workload(kind, f"o{i}", spec)
                | {"metadata": {"name": f"o{i}", "namespace": "shop", "labels": {"new": str(some is not before)}}}
                for i, (kind, spec) in enumerate(zip(kinds, some, strict=True))
            ]

        new, stored = objects(after), objects(before)
        complying = self.denied(
            objects([with_proxy(s) for s in after]),
            "",
            [
                o | {"metadata": m["metadata"]}
                for o, m in zip(objects([with_proxy(s) for s in before]), stored, strict=True)
            ],
        )
        created, updated, unaided = self.denied(new), self.denied(new, old=stored), self.denied(new, "", stored)
        self.assertTrue(complying - unaided, "some updates are tolerated only because of the proxy")
        self.assertEqual(complying - updated, set())
        for flags in narrower:
            denied = self.denied(new, flags, stored)
            self.assertEqual(
                complying - denied, set(), f"{flags}: a violation outside the proxy is denied as if the proxy complied"
            )
            self.assertEqual(denied - complying - unaided, set(), f"{flags}: a harmless update still passes")
            self.assertEqual(updated - denied, set(), flags)
            self.assertEqual(created - self.denied(new, flags), set(), flags)

    def draw_anchored(self) -> Object:
        """A pattern with checks of containers and of the Pod, and an anchor at some depth. A global one may look at what is checked."""
        choice = self.random.choice
        spec: Object = {
            choice([name, f"=({name})"]): [
                {choice(["securityContext", "=(securityContext)"]): {choice(["privileged", "=(privileged)"]): False}}
            ]
            for name in LISTS[:2]
            if self.random.random() < 0.8
        }
        spec |= choice([{}, {"X(hostNetwork)": None}, {"dnsPolicy": "ClusterFirst"}])
        item = choice([value[0] for value in spec.values() if isinstance(value, list)] or [{}])
        context, privileged = next(iter(item.values()), {}), {"privileged": choice([True, False])}
        names = choice(["proxy", "c*", "*", "none"])
        holder, key, value = choice(
            [
                (spec, "<(dnsPolicy)", "ClusterFirst"),
                (spec, f"<({choice(LISTS[:2])})", [choice([{"name": names}, {"securityContext": privileged}])]),
                (item, "<(name)", names),
                (item, "<(securityContext)", privileged),
                (context, "<(privileged)", privileged["privileged"]),
                (item, "(name)", names),
                (item, "resources", {"(limits)": {"cpu": "1"}}),
            ]
        )
        holder[key] = value
        return {"spec": spec}

    def test_seeded_anchors_at_any_position(self) -> None:
        others = [{"spec": {"X(hostNetwork)": None}}, {"spec": {"dnsPolicy": "ClusterFirst"}}]
        checks = [
            self.random.choice(
                [
                    {"pattern": one},
                    {"anyPattern": self.random.sample([one, self.random.choice([*others, self.draw_anchored()])], 2)},
                ]
            )
            for one in (self.draw_anchored() for _ in range(20 * ROUNDS))
        ]
        self.exempt(
            [own_policies()[0], *(classic(f"p{i}", validate=check) for i, check in enumerate(checks))],
            flags="--expires 2199-01-01T00:00:00Z",
        )
        _, old = yaml.safe_load_all(self.read("e.yaml"))
        self.write(
            "creations.yaml",
            old
            | {"spec": old["spec"] | {"match": {"any": [{"resources": {"kinds": ["Pod"], "operations": ["CREATE"]}}]}}},
        )
        plain = {"securityContext": {"privileged": False}, "resources": {}}

        def pods(specs: list[Object], **proxy: object) -> list[Object]:
            specs = [{"initContainers": [container("c2")]} | spec for spec in specs]
            specs = [
                spec
                | {
                    name: [plain | c | (proxy if c["name"] == "proxy" else {}) for c in spec[name]]
                    for name in LISTS[:2]
                }
                for spec in specs
            ]
            return [workload("Pod", f"o{i}", spec) for i, spec in enumerate(specs)]

        before = [self.draw_meshed(0) for _ in range(16)]
        faults = [{}, {"hostNetwork": True}, {"dnsPolicy": "Default"}, {"hostNetwork": True, "dnsPolicy": "Default"}]
        after = [
            spec | faults[i % 4] | {"containers": spec["containers"] + [container("c3", **PRIVILEGED)] * (i > 7)}
            for i, spec in enumerate(before)
        ]
        new, stored = pods(after), pods(before)
        whole, created, updated = self.denied(new, ""), self.denied(new), self.denied(new, old=stored)
        # What the rule admits as it is, because an anchor sees the proxy's fault, is not the exception's doing.
        self.assertEqual((whole & self.denied(pods(after, **plain), "")) - created, set())
        self.assertEqual(created - whole, set())
        self.assertTrue(whole - created)
        new_violations = whole & self.denied(pods(after, **plain), "", pods(before, **plain))
        self.assertEqual(new_violations - updated, set())
        for flags in ("-e e.yaml --now 2200-01-01T00:00:00Z", "-e creations.yaml"):
            self.assertEqual((new_violations | updated) - self.denied(new, flags, stored), set(), flags)
            self.assertEqual(created - self.denied(new, flags), set(), flags)

    def test_a_global_anchor_on_containers_withholds_the_exception(self) -> None:
        item = {"<(image)": "*.example/*", "securityContext": {"privileged": False}}
        self.exempt(
            [
                own_policies()[0],
                classic("anchored", validate={"pattern": {"spec": {"containers": [item]}}}),
                classic(
                    "beside",
                    validate={
                        "pattern": {
                            "spec": {
                                "<(dnsPolicy)": "ClusterFirst",
                                "containers": [{"securityContext": item["securityContext"]}],
                            }
                        }
                    },
                ),
            ]
        )
        stored = workload(
            "Pod",
            "a",
            {
                "containers": [
                    container("app", securityContext={"privileged": False}),
                    container("proxy", IMAGE, **PRIVILEGED),
                ]
            },
        )
        self.write("r.yaml", stored)
        self.cli(
            "apply p.yaml -e e.yaml -r r.yaml",
            1,
            "fail: 1",
            "ops/b: the rule cannot be evaluated without the container: a global anchor",
        )
        self.write("old.yaml", stored | {"metadata": stored["metadata"] | {"finalizers": ["example.com/a"]}})
        self.write("p.yaml", list(yaml.safe_load_all(self.read("p.yaml")))[1])
        self.cli("review p.yaml e.yaml -r r.yaml --operation UPDATE --old old.yaml", 0)

    def test_seeded_an_exception_for_controls_tolerates_nothing_else(self) -> None:
        self.write("p.yaml", own_policies()[3])
        controls = [{"controlName": "Privileged Containers", "images": [IMAGE]}]
        for name, resources in {
            "e": {},
            "creations": {"operations": ["CREATE"]},
            "updates": {"operations": ["UPDATE"]},
        }.items():
            spec = {
                "exceptions": [{"policyName": "standard", "ruleNames": ["*"]}],
                "match": {"any": [{"resources": {"kinds": ["*"], **resources}}]},
                "podSecurity": controls,
            }
            self.write(
                name + ".yaml", obj("kyverno.io/v2", "PolicyException", "e", metadata={"namespace": "ops"}, spec=spec)
            )
        before = [self.draw_meshed(0.05) for _ in range(10 * ROUNDS)]
        changes = [
            lambda s: s,
            lambda s: s | {"hostPID": True},
            lambda s: json.loads(json.dumps(s).replace(IMAGE, "other.example/shell")),
            lambda s: s | {"containers": [*s["containers"], container("new", **PRIVILEGED)]},
        ]
        after = [self.random.choice(changes)(spec) for spec in before]
        kinds = [self.random.choice(["Pod", "Deployment"]) for _ in before]
        stored, new = (
            [workload(kind, f"o{i}", spec) for i, (kind, spec) in enumerate(zip(kinds, specs, strict=True))]
            for specs in (before, after)
        )
        new_violations = self.denied(new) - self.denied(stored)
        self.assertTrue(new_violations)
        for name in ("e", "creations", "updates"):
            self.write("r.yaml", *new)
            self.write("old.yaml", *stored)
            answers = self.cli(
                f"review p.yaml {name}.yaml -r r.yaml --operation UPDATE --old old.yaml -o json", 1
            ).splitlines()
            denied = {f"o{i}" for i, line in enumerate(answers) if not json.loads(line)["response"]["allowed"]}
            self.assertEqual(denied, {key[2] for key in new_violations}, name)

    def test_a_rule_that_requires_the_container_tolerates_nothing_for_its_absence(self) -> None:
        names, privileged = (
            "{{ request.object.spec.containers[]." + field + " }}" for field in ("name", "securityContext.privileged")
        )
        conditions = [
            {"key": "proxy", "operator": "AnyNotIn", "value": names},
            {"key": privileged, "operator": "AnyIn", "value": [True]},
        ]
        self.exempt([own_policies()[0], classic("needs-proxy", validate={"deny": {"conditions": {"any": conditions}}})])
        old, new = (
            [workload("Deployment", "a", {"containers": [container("app", **fields), container("proxy", IMAGE)]})]
            for fields in ({}, PRIVILEGED)
        )
        self.assertIn(("needs-proxy", "autogen-main", "a"), self.denied(new, old=old))

    def test_an_anchor_in_a_loop_withholds_the_exception(self) -> None:
        pattern = {
            "initContainers": [{"<(name)": "proxy"}],
            "containers": [{"=(securityContext)": {"=(privileged)": False}}],
        }
        self.exempt(
            [
                own_policies()[0],
                classic("loop", validate={"foreach": [{"list": "[request.object.spec]", "pattern": pattern}]}),
            ]
        )
        self.write(
            "r.yaml",
            workload(
                "Pod",
                "a",
                {"initContainers": [container("proxy", IMAGE)], "containers": [container("app", **PRIVILEGED)]},
            ),
        )
        self.cli(
            "apply p.yaml -e e.yaml -r r.yaml",
            1,
            "fail: 2",
            "ops/b: the rule cannot be evaluated without the container: ",
            "looks at all containers",
        )

    def test_a_conversion_does_not_move_a_guard_into_a_check(self) -> None:
        self.exempt(guarded_policies())
        self.write("e.yaml", list(yaml.safe_load_all(self.read("e.yaml")))[1])
        self.write(
            "p.yaml",
            *(
                policy
                for policy in guarded_policies()
                if policy["metadata"]["name"]
                in ("precondition", "precondition-of-loop", "precondition-from-context", "global-anchor")
            ),
        )
        self.cli("convert p.yaml e.yaml --max-objects 10", 1, "look at containers", "converted 0 of 4")

    def test_lists_and_controllers(self) -> None:
        self.exempt(own_policies())
        for name in LISTS:
            spec = {"containers": [container("app")]}
            spec[name] = [container("proxy", IMAGE, **PRIVILEGED), *spec.get(name, [])]
            kinds = (
                ["Pod"]
                if name == "ephemeralContainers"
                else ["Pod", "Deployment", "DaemonSet", "StatefulSet", "ReplicaSet", "Job", "CronJob"]
            )
            rows = self.rows([workload(kind, kind.lower(), spec) for kind in kinds])
            self.assertEqual([row["result"] for row in rows.values()], ["skip"] * 4 * len(kinds))
            for row in rows.values():
                self.assertRegex(row["message"], "container proxy due to policy exception: ops/[ab]")
                self.assertEqual(len(row["exceptions"]), 1)

    def test_locations_are_those_of_the_real_object(self) -> None:
        self.exempt(own_policies())
        spec = {
            "containers": [
                container("proxy", IMAGE, **PRIVILEGED),
                container("good"),
                container("proxy2", IMAGE),
                container("bad", **PRIVILEGED),
            ]
        }
        for row in self.rows([workload("Pod", "a", spec), workload("CronJob", "b", spec)]).values():
            self.assertEqual(row["result"], "fail")
            self.assertIn("containers[3]", row["location"]["path"])
            self.assertNotRegex(row["message"], r"containers[/\[][012]")
            self.assertRegex(row["properties"]["exemptContainers"], r"proxy \(ops/.\), proxy2")

    def test_what_is_not_exempt(self) -> None:
        self.exempt(own_policies(), f"proxy={IMAGE}:1.*")
        proxy = container("proxy", IMAGE + ":1.2", **PRIVILEGED)
        good = {"containers": [container("app"), proxy]}
        self.assertEqual(self.deniers(good), 0)
        self.assertEqual(self.deniers(good, namespace="other"), 4)
        self.assertEqual(self.deniers({**good, "hostNetwork": True}), 3)
        self.assertEqual(self.deniers({"containers": [proxy], "initContainers": [container("app")]}), 4)
        images = [
            IMAGE + ":2",
            IMAGE + "2:1.2",
            IMAGE + "/a:1.2",
            "a." + IMAGE + ":1.2",
            "istio/proxy:1.2",
            f"{IMAGE}:1.2@sha256:{'a' * 64}",
        ]
        for change in [{"name": "other"}, *({"image": image} for image in images)]:
            changed = {"containers": [container("app"), proxy | change]}
            self.assertEqual(self.deniers(changed), 4, change)
            if "image" in change:
                self.assertEqual(self.deniers(changed, old=good), 4, change)
        self.assertEqual(
            self.deniers({"containers": [container("app"), proxy | {"image": IMAGE + ":1.3"}]}, old=good), 0
        )

    def test_a_pass_stays_a_pass(self) -> None:
        self.exempt(
            [
                validating("cel", "size(object.spec.containers) == 2"),
                classic("two", validate={"pattern": {"spec": {"^(containers)": [{"name": "proxy"}]}}}),
            ]
        )
        spec = {"containers": [container("app"), container("proxy", IMAGE)]}
        self.assertEqual((self.deniers(spec), self.deniers(spec, old=spec)), (0, 0))

    def test_an_expired_exception_still_guards_the_image(self) -> None:
        self.exempt(own_policies(), flags="--expires 2199-01-01T00:00:00Z")
        old, new = (
            [workload("Pod", "a", {"containers": [container("app"), container("proxy", image, **PRIVILEGED)]})]
            for image in (IMAGE, "a.example/sh")
        )
        self.assertEqual(
            [len(self.denied(old, f"-e e.yaml --now {year}-01-01T00:00:00Z")) for year in (2198, 2200)], [0, 4]
        )
        self.assertEqual(len(self.denied(new, "-e e.yaml --now 2200-01-01T00:00:00Z", old)), 4)
        self.cli("check p.yaml e.yaml --now 2200-01-01T00:00:00Z", 0, "replace those before you remove it")
        self.assertNotIn(("cel", "", "a"), self.denied(old, "-e e.yaml --now 2200-01-01T00:00:00Z", old))

    def test_the_webhook_gets_updates(self) -> None:
        policies = own_policies()[::2]
        policies[0]["spec"] |= {
            "autogen": {"podControllers": {"controllers": []}},
            "matchConditions": [{"name": "new", "expression": "request.operation == 'CREATE'"}],
        }
        self.exempt(policies)
        for files, has_updates in (("p.yaml", False), ("p.yaml e.yaml", True)):
            configurations = yaml.safe_load_all(self.cli(f"webhooks generate {files} --url https://127.0.0.1:9443", 0))
            hooks = [
                h
                for c in configurations
                for h in c["webhooks"]
                if any("pods" in rule["resources"] for rule in h["rules"])
            ]
            self.assertEqual({"UPDATE" in rule["operations"] for h in hooks for rule in h["rules"]}, {has_updates})
        self.assertNotIn("request.operation == 'CREATE'", json.dumps(hooks))
        # A condition that cannot hide an update still keeps requests from the webhook.
        policies[0]["spec"]["matchConditions"][0]["expression"] = "request.userInfo.username != 'break-glass'"
        self.write("p.yaml", policies[0])
        self.cli("webhooks generate p.yaml e.yaml --url https://127.0.0.1:9443", 0, "break-glass")

    def test_invalid_exceptions(self) -> None:
        for selector in (
            "proxy",
            "proxy=",
            "istio/proxy",
            "*/proxy",
            "a.example/*",
            "*.example/proxy",
            "a.example/proxy*:1",
            "a.example/proxy:",
            "A=a.example/b",
        ):
            self.cli(
                f"create exception a --policy cel --container '{selector}' --in-namespace shop",
                2,
                "REGISTRY/REPOSITORY",
            )
        self.cli("create exception a --policy-rules p,r --any kind=Pod --all name=a", 2, "either --any or --all")
        self.cli("create exception a --policy cel --any kind=apps/v1/Deployment", 2, "without its group")
        self.cli(f"create exception a --policy cel --container {IMAGE}", 2, "--in-namespace")
        self.cli(f"create exception a --policy cel --container {IMAGE} --in-namespace '*'", 2, "namespace's name")
        self.exempt(own_policies())
        text = self.read("e.yaml")
        self.write(
            "r.yaml", workload("Pod", "a", {"containers": [container("app"), container("proxy", IMAGE, **PRIVILEGED)]})
        )
        for broken, problem in (
            (re.sub(r"containers:(?=\w)", "", text), "would exempt whole Pods"),
            (text.replace("portcullis/", "other/"), "needs the annotation"),
        ):
            self.write("e.yaml", broken)
            self.cli("apply p.yaml -e e.yaml -r r.yaml", 2, problem, "fail: 4")

    def test_the_prefix_alone_needs_the_annotation_too(self) -> None:
        self.exempt(own_policies())
        for exception in yaml.safe_load_all(re.sub(r"containers:\w[\w-]*", "'containers:'", self.read("e.yaml"))):
            del exception["metadata"]["annotations"]
            self.write("bare.yaml", yaml.safe_dump(exception))
            self.cli("check bare.yaml", 2, "needs the annotation")

    def test_other_engines_store_it_and_find_no_policy(self) -> None:
        self.exempt(own_policies())
        crds = sorted((CORPUS / "crds").rglob("*policyexceptions*.yaml"))
        if crds:
            self.cli(f"validate e.yaml --strict --crd {','.join(map(str, crds))}", 0, "2 resources")
        else:
            skip(f"no crds in {CORPUS} (see ./dev suites)")
        cel, old = (exception["spec"] for exception in yaml.safe_load_all(self.read("e.yaml")))
        for name in (cel["policyRefs"][0]["name"], old["exceptions"][0]["policyName"]):
            self.write("p.yaml", validating(name, "true"))
            self.cli("check p.yaml", 2, "metadata.name")

    def test_no_native_policy_loses_it(self) -> None:
        self.exempt(own_policies())
        self.write("p.yaml", own_policies()[0])
        self.cli(
            "autogen --target native p.yaml e.yaml", None, "single containers", absent="kind: ValidatingAdmissionPolicy"
        )

    def test_a_conversion_keeps_it(self) -> None:
        self.exempt(own_policies())
        self.write("p.yaml", *own_policies()[1:])
        self.write("e.yaml", list(yaml.safe_load_all(self.read("e.yaml")))[1])
        objects = [workload(kind, f"o{i}", self.draw()) for i, kind in enumerate(["Pod", "Deployment", "CronJob"] * 8)]
        bare, before = (
            {(policy, name) for policy, _, name in self.denied(objects, flags)} for flags in ("", "-e e.yaml")
        )
        self.assertTrue(before and bare - before)
        self.cli(
            "convert p.yaml e.yaml --to native --max-objects 10",
            1,
            "single containers",
            absent="kind: ValidatingAdmissionPolicy",
        )
        self.cli("convert p.yaml e.yaml -o cel --max-objects 100", 0)
        self.write("p.yaml", self.read("cel/p.yaml"))
        self.assertEqual({(policy, name) for policy, _, name in self.denied(objects, "-e cel/e.yaml")}, before)

    def test_generated_exceptions_name_the_failing_container(self) -> None:
        self.write("p.yaml", *own_policies())
        for name in LISTS:
            spec = {"containers": [container("app"), container("web")], "initContainers": [container("setup")]}
            spec.setdefault(name, []).append(container("proxy", IMAGE, **PRIVILEGED))
            objects = [workload("Pod", "a", spec)]
            for row in self.rows(objects, "").values():
                self.assertIn(f"spec.{name}[{len(spec[name]) - 1}]", row["location"]["path"])
            self.write("e.yaml", self.cli("apply p.yaml -r r.yaml --generate-exceptions --exempt-containers", None))
            self.assertEqual(self.denied(objects), set())

    def test_generated_exceptions(self) -> None:
        self.write("p.yaml", *own_policies())
        spec = {"containers": [container("app"), container("proxy", "istio/proxy:1", **PRIVILEGED)]}
        self.write(
            "r.yaml",
            workload("Deployment", "a", spec),
            workload("Pod", "b", {"containers": [container("app", **PRIVILEGED)]}),
        )
        self.write(
            "e.yaml",
            self.cli(
                "apply p.yaml -r r.yaml --generate-exceptions --exempt-containers",
                None,
                "proxy=docker.io/istio/proxy:1",
                "for 4 failures",
            ),
        )
        self.assertEqual(self.denied([workload("Deployment", "a", spec), workload("Pod", "a-1", spec)]), set())
        self.assertEqual(
            len(self.denied([workload("Deployment", "a", spec)], "-e e.yaml --now 2200-01-01T00:00:00Z")), 4
        )
        spec["containers"][0] |= PRIVILEGED
        self.assertEqual(len(self.denied([workload("Deployment", "a", spec)])), 4)
