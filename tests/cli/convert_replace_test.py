"""After the output of `convert` is copied over its input, the repository enforces what it did before.

`test_drawn_repositories` draws 4 repositories for each of PORTCULLIS_ROUNDS, and renders both sides with Kustomize.
"""

import json
import random
import re
import shutil
import subprocess

from scenario import BINARY, ROUNDS, SEED, Object, Scenario, classic, deployment, dump, obj

import yaml

CONVERT = "convert in -o out --force --max-objects 20"
ENFORCE = "- {op: replace, path: /spec/validationFailureAction, value: Enforce}\n"
VALUES = {"MAX": "10", "REGISTRY": "reg.example", "TEAM": "shop"}
BROKEN = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: [broken\n"


def forbids(name: str, action: str = "Enforce", **rule: object) -> Object:
    """It denies the Deployments that have its name as a label."""
    policy = classic(
        name, "Deployment", **({"validate": {"pattern": {"metadata": {"labels": {f"X({name})": "null"}}}}} | rule)
    )
    policy["spec"]["validationFailureAction"] = action
    return policy


def declined(name: str, action: str = "Enforce") -> Object:
    return forbids(name, action, exclude={"any": [{"clusterRoles": ["admin"]}]})


def labels(name: str) -> Object:
    return classic(name, "Deployment", mutate={"patchStrategicMerge": {"metadata": {"labels": {f"by-{name}": "a"}}}})


def images(pattern: str) -> Object:
    return {"pattern": {"spec": {"template": {"spec": {"containers": [{"image": pattern}]}}}}}


def above(limit: str) -> Object:
    return {
        "deny": {
            "conditions": {
                "all": [{"key": "{{ request.object.spec.replicas }}", "operator": "GreaterThan", "value": limit}]
            }
        }
    }


def exempts(name: str, *policies: str, namespace: str = "legacy") -> Object:
    spec = {
        "exceptions": [{"policyName": one, "ruleNames": ["*"]} for one in policies],
        "match": {"any": [{"resources": {"namespaces": [namespace]}}]},
    }
    return obj("kyverno.io/v2", "PolicyException", name, metadata={"namespace": "ops"}, spec=spec)


def flux(**spec: object) -> Object:
    return obj(
        "kustomize.toolkit.fluxcd.io/v1",
        "Kustomization",
        "sync",
        spec={"path": "./base", "sourceRef": {"kind": "GitRepository", "name": "a"}} | spec,
    )


def argo(patches: list[Object]) -> Object:
    return obj(
        "argoproj.io/v1alpha1",
        "Application",
        "sync",
        spec={"source": {"repoURL": "https://example.com/a", "path": "base", "kustomize": {"patches": patches}}},
    )


def workloads(names: list[str]) -> list[Object]:
    """Each breaks at most one policy."""
    good = "reg.example/a/app:1"
    drawn = [deployment(name, good) for name in ("good", "team", *names)] + [
        deployment("many", good, replicas=500),
        deployment("foreign", "other.example/a:1"),
    ]
    return [
        one | {"metadata": {"name": f"{name}-{ns}", "namespace": ns, "labels": {"team": "shop", name: "a"}}}
        for one in drawn
        for name in [one["metadata"]["name"]]
        for ns in ("legacy", "live")
    ]


class DrawnRepository:
    """`base` has the policies. An overlay, Flux or Argo CD deploys it with `patches`."""

    def __init__(self, draw: random.Random) -> None:
        self.draw = draw
        self.files: dict[str, str] = {}
        self.comments: list[str] = []
        self.relaxes = False
        self.tool = draw.choice(["kustomize", "flux", "flux", "argo"])
        self.names = [f"p{i}" for i in range(draw.randint(2, 4))]
        self.policies = [self.policy(name) for name in self.names]
        self.exceptions = [
            exempts(f"e{i}", *draw.sample([*self.names, "elsewhere"], draw.randint(1, 3)))
            for i in range(draw.randint(0, 2))
        ]
        documents = [*self.policies, *self.exceptions, obj("v1", "Namespace", "beside")]
        groups: dict[str, list[Object]] = {}
        for document in draw.sample(documents, len(documents)):
            groups.setdefault(draw.choice(["a.yaml", "a.yaml", "b.yaml", "c.json"]), []).append(document)
        for file, group in groups.items():
            self.files[f"base/{file}"] = self.text(file, group)
        self.files["base/kustomization.yaml"] = dump({"resources": sorted(groups)})
        self.patches = [self.patch()] if draw.random() < 0.6 else []
        self.deployer = "live/kustomization.yaml" if self.tool == "kustomize" else "sync.yaml"
        self.files[self.deployer] = dump(self.deployment())

    def policy(self, name: str) -> Object:
        action = self.draw.choice(["Enforce", "Enforce", "Audit"])
        if self.tool == "flux" and self.draw.random() < 0.4:
            checks = [
                above("${MAX}"),
                images("${REGISTRY}/*"),
                images("${REGISTRY}/*/app:*"),
                {"pattern": {"spec": {"replicas": "<=${MAX}"}}},
                {"pattern": {"metadata": {"labels": {"team": "${TEAM}"}}}},
            ]
            return forbids(
                name,
                action,
                validate=self.draw.choice(checks) | self.draw.choice([{}, {"message": "Use ${MAX} of ${REGISTRY}."}]),
            )
        return self.draw.choice([forbids(name, action), forbids(name, action), declined(name, action), labels(name)])

    def comment(self) -> str:
        self.comments.append(f"# remark {len(self.comments)}.")
        return self.comments[-1]

    def text(self, file: str, documents: list[Object]) -> str:
        as_list = {"apiVersion": "v1", "kind": "List", "items": documents}
        if file.endswith(".json"):
            return json.dumps(as_list if len(documents) > 1 else documents[0])
        lines = dump(*([as_list] if self.draw.random() < 0.2 else documents)).splitlines()
        lines = [
            f"{line} {self.comment()}" if line.endswith((":", "---")) and self.draw.random() < 0.15 else line
            for line in lines
        ]
        head = self.draw.choice([[], ["---"]])
        head.insert(self.draw.randint(0, 1), self.comment())
        return "\n".join(head + lines) + self.draw.choice(["", "\n", "\n---\n"])

    def patch(self) -> Object:
        name = self.draw.choice(self.names)
        target = self.draw.choice(
            [
                {"kind": "ClusterPolicy"},
                {"kind": "ClusterPolicy", "name": name},
                {"name": name},
                {"kind": "Cluster.*", "name": "p.*"},
            ]
        )
        head = obj("kyverno.io/v1", "ClusterPolicy", name)
        self.relaxes = self.draw.random() < 0.3
        if self.relaxes:
            return self.draw.choice(
                [
                    {"target": target, "patch": ENFORCE.replace("Enforce", "Audit")},
                    {"patch": dump(head | {"$patch": "delete"})},
                ]
            )
        if self.exceptions and self.draw.random() < 0.25:
            narrows = "- {op: add, path: /spec/match/any/0/resources/names, value: [none]}\n"
            return {
                "target": {"kind": "PolicyException"} | self.draw.choice([{}, {"group": "kyverno.io"}]),
                "patch": narrows,
            }
        return self.draw.choice(
            [
                {"target": target, "patch": ENFORCE},
                {"patch": dump(head | {"spec": {"validationFailureAction": "Enforce"}})},
            ]
        )

    def deployment(self) -> Object:
        if self.tool == "argo":
            return argo(self.patches)
        if self.tool == "flux":
            return flux(
                patches=self.patches,
                postBuild=self.draw.choice(
                    [{"substitute": VALUES}, {"substituteFrom": [{"kind": "Secret", "name": "values"}]}]
                ),
            )
        if self.patches and self.draw.random() < 0.5:
            self.files["live/patch.yaml"] = self.patches[0].pop("patch")
            self.patches[0]["path"] = "patch.yaml"
        return {"resources": ["../base"], "patches": self.patches}


class Replace(Scenario):
    def copy_output(self) -> None:
        if (self.root / "out").exists():
            shutil.copytree(self.root / "out", self.root / "in", dirs_exist_ok=True)

    def kinds(self, file: str) -> list[str]:
        return [one["kind"] for one in yaml.safe_load_all(self.read(file)) if one]

    def enforced(self, repository: DrawnRepository) -> tuple[set[str], list[Object]]:
        """The objects that the deployed policies deny, and those that they change."""
        self.write("release/kustomization.yaml", {"resources": ["../in/base"], "patches": repository.patches})
        directory = "in/live" if repository.tool == "kustomize" else "release"
        built = subprocess.run(
            ["kubectl", "kustomize", directory], cwd=self.root, capture_output=True, text=True, check=False
        )
        self.assertEqual(built.returncode, 0, "the build fails: " + built.stderr)
        self.assertIn("name: beside", built.stdout)
        self.write("rendered.yaml", re.sub(r"\$\{(\w+)\}", lambda found: VALUES[found[1]], built.stdout))
        report = json.loads(self.cli("apply rendered.yaml -r objects.yaml --audit-warn --allow-empty -o json", None))
        return {row["resource"]["name"] for row in report["results"] if row["result"] in ("fail", "error")}, [
            one["object"] for one in report["patched"]
        ]

    def faults_of(self, repository: DrawnRepository) -> list[str]:
        for directory in ("in", "out"):
            shutil.rmtree(self.root / directory, ignore_errors=True)
        for file, text in repository.files.items():
            self.write(f"in/{file}", text)
        self.write("objects.yaml", *map("{}\n".format, map(json.dumps, workloads(repository.names))))
        denied, changed = self.enforced(repository)
        self.denials += len(denied)
        done = subprocess.run([BINARY, *CONVERT.split()], cwd=self.root, capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        self.copy_output()
        denied_now, changed_now = self.enforced(repository)
        text = "".join(self.read(f"in/{file}") for file in repository.files if file.startswith("base/"))
        is_named = f"in/{repository.deployer}" in done.stderr
        faults = [
            f"{name} is lost" for name in repository.names if not re.search(rf'(?m)^[^#\n]*\bname"?: "?{name}\b', text)
        ]
        if denied - denied_now:
            faults.append(f"it admits {sorted(denied - denied_now)}")
        if denied_now - denied and not (repository.relaxes and is_named):
            faults.append(f"it denies {sorted(denied_now - denied)}")
        if changed_now != changed:
            faults.append("it mutates differently")
        if faults and repository.patches and not is_named:
            faults.append(f"the {repository.tool} patch is not named")
        if any(text.count(comment) != 1 for comment in repository.comments):
            faults.append("a comment is lost or repeated")
        # Declining everything would keep the rule too.
        for name, policy in zip(repository.names, repository.policies, strict=True):
            if (
                not repository.patches
                and policy in (forbids(name), labels(name))
                and f"converted  {name}:" not in done.stderr
            ):
                faults.append(f"{name} is not converted")
        return faults

    def test_drawn_repositories(self) -> None:
        if not shutil.which("kubectl"):
            self.skipTest("kubectl is not installed")
        self.denials = 0
        failures = []
        for turn in range(4 * ROUNDS):
            try:
                faults = self.faults_of(DrawnRepository(random.Random(f"{SEED} {turn}")))
            except AssertionError as error:
                faults = [str(error)]
            if faults:
                failures.append(f"seed {SEED}, repository {turn}: {'; '.join(faults)}")
        if failures:
            self.fail("\n".join(failures))
        self.assertGreater(self.denials, 0)

    def test_a_failed_run_loses_no_document(self) -> None:
        others = [
            BROKEN,
            dump(classic("invalid", validate={"patern": {}})),
            "no: kind  # at all\n",
            dump(obj("v1", "Namespace", "a", status={})),
        ]
        self.write("in/p.yaml", *others[:2], forbids("p"), *others[2:])
        self.cli(CONVERT, 2)
        for text in (*others, "kind: ValidatingPolicy"):
            self.assertIn(text, self.read("out/p.yaml"))

    def test_comments_stay_and_text_does_not_become_one(self) -> None:
        policy = dump(forbids("p")).replace(
            "    validate:\n", "    validate:\n      message: | # why\n        # text\n      # below\n"
        )
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.write("in/p.yaml", "")
            (self.root / "in/p.yaml").write_text(f"# licence\n---\n# about\n{policy}# end", encoding=encoding)
            self.cli(CONVERT, 0)
            self.assertTrue(
                self.read("out/p.yaml").startswith("# licence\n---\n# about\n# why\n# below\n# end\napiVersion"),
                self.read("out/p.yaml"),
            )
        self.cli("convert in --max-objects 5", 0, "---\n# licence\n# about\n# why\n")

    def test_json_stays_json(self) -> None:
        self.write(
            "in/p.json", "".join(map(json.dumps, [declined("a"), forbids("b"), forbids("c"), obj("v1", "Secret", "d")]))
        )
        self.cli(CONVERT, 1)
        self.assertEqual(
            [one["kind"] for one in json.loads(self.read("out/p.json"))["items"]],
            ["ClusterPolicy", "ValidatingPolicy", "ValidatingPolicy", "Secret"],
        )

    def test_a_shared_exception_keeps_only_its_classic_policies(self) -> None:
        self.write("in/p.yaml", forbids("a"), declined("b"))
        self.write("in/e.yaml", exempts("e", "a", "b"))
        self.cli(CONVERT, 1)
        new, old = yaml.safe_load_all(self.read("out/e.yaml"))
        self.assertEqual((new["spec"]["policyRefs"][0]["name"], old), ("a", exempts("e", "b")))

    def test_policies_of_one_name_share_one_new_exception(self) -> None:
        self.write("in/e.yaml", exempts("e", "p"))
        self.write("in/a/p.yaml", forbids("p"))
        for other, status, versions in ((forbids("p", "Audit"), 0, 1), (labels("p"), 1, 2)):
            self.write("in/b/p.yaml", other)
            self.cli(CONVERT, status)
            self.assertEqual(len(self.kinds("out/e.yaml")), versions)

    def test_a_variable_must_mean_the_same_afterwards(self) -> None:
        self.write(
            "in/sync.yaml",
            flux(postBuild={"substitute": VALUES, "substituteFrom": [{"kind": "ConfigMap", "name": "values"}]}),
            obj("v1", "ConfigMap", "values", data={"ANY": "?*"}),
        )
        for check, status, text in (
            (above("${LIMIT}") | {"message": "At most ${LIMIT}."}, 1, "the Flux variable ${LIMIT}"),
            (images("${ACCOUNT}.ecr.*.example/*"), 1, "the Flux variable ${ACCOUNT}"),
            (images("${ANY}"), 1, "once Flux has replaced ${ANY}"),
            (images("${REGISTRY}/*"), 0, "It keeps ${REGISTRY} as text"),
            (images("${OTHER:=a}/*"), 0, "a Flux variable as plain text"),
        ):
            self.write("in/p.yaml", forbids("p", validate=check))
            self.cli(CONVERT, status, text)
        self.write("in/p.yaml", forbids("p"), exempts("e", "p", namespace="${TEAM}-*-dev"))
        self.cli(CONVERT, 1, "the Flux variable ${TEAM}")
        self.write(
            "in/p.yaml", classic("p", "Deployment", mutate={"patchStrategicMerge": {"spec": {"replicas": "${COUNT}"}}})
        )
        self.cli(CONVERT, 1, "${COUNT}")
        literal = forbids("p", validate=images("${A}*b"))
        literal["metadata"]["annotations"] = {"kustomize.toolkit.fluxcd.io/substitute": "disabled"}
        self.write("in/p.yaml", literal)
        self.cli(CONVERT, 0, absent="Flux")

    def test_a_patched_policy_stays_until_its_patch_is_rewritten(self) -> None:
        patches = [{"target": {"kind": "ClusterPolicy"}, "patch": ENFORCE}]
        self.write("in/base/p.yaml", forbids("p", "Audit"))
        self.write("in/base/without-action.yaml", labels("m"))
        self.write("in/other/q.yaml", forbids("q"))
        # The deployer's path is looked for in each parent, up to the repository's root.
        self.write("in/.git/HEAD", "")
        self.write("base/unrelated.yaml", forbids("r"))
        for deployer, field, reaches_other in (
            (flux(patches=patches), "spec.patches[0]", False),
            (
                obj("argoproj.io/v1alpha1", "ApplicationSet", "a", spec={"template": argo(patches)}),
                "spec.template.spec.source.kustomize.patches[0]",
                False,
            ),
            (
                flux(patches=[{"target": {"kind": "Kustomization"}, "patch": dump({"spec": {"patches": patches}})}]),
                "spec.patches[0].patch.spec.patches[0]",
                True,
            ),
            (obj("builtin", "PatchTransformer", "a", **patches[0]), "the patch", True),
        ):
            self.write("in/sync.yaml", deployer)
            self.cli(CONVERT, 0, f"- Rewrite {field} of in/sync.yaml")
            self.assertEqual(self.kinds("out/base/p.yaml"), ["ClusterPolicy", "ValidatingPolicy"])
            self.assertEqual("ClusterPolicy" in self.kinds("out/other/q.yaml"), reaches_other)
        annotates = patches[0] | {"patch": "- {op: add, path: /metadata/annotations/wave, value: a}"}
        self.write(
            "in/sync.yaml",
            flux(
                patches=[
                    annotates,
                    {
                        "target": {"kind": "ValidatingPolicy"},
                        "patch": "- {op: add, path: /spec/validationActions, value: [Deny]}",
                    },
                ]
            ),
        )
        self.cli(CONVERT, 0, "- Point spec.patches[0] of in/sync.yaml", absent="Rewrite")
        self.assertEqual(self.kinds("out/base/p.yaml"), ["ValidatingPolicy"])

    def test_a_test_file_keeps_its_comments_and_cases(self) -> None:
        self.write("in/base/p.yaml", forbids("p"), declined("q"))
        self.write("in/objects.yaml", *workloads(["p", "q"]))
        cases = [
            {"policy": name, "rule": "main", "kind": "Deployment", "resources": [f"{name}-live"], "result": "fail"}
            for name in "pq"
        ]
        both, only_classic = (
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["base/p.yaml"],
                resources=["objects.yaml"],
                results=rows,
            )
            for rows in (cases, cases[1:])
        )
        self.write("in/kyverno-test.yaml", "# licence\n" + dump(both), only_classic)
        for patches in ([], [{"target": {"kind": "ClusterPolicy"}, "patch": ENFORCE}]):
            self.write("in/sync.yaml", flux(patches=patches))
            self.cli(
                CONVERT,
                1,
                "- Move the cases for declined policies",
                "did not run 1 test" if patches else "2 of 2 converted cases",
                absent="fails now",
            )
            for text in ("# licence\n", "# - policy: q\n", dump(only_classic)):
                self.assertIn(text, self.read("out/kyverno-test.yaml"))
            self.cli("test out", 0)

    def test_what_a_kustomization_may_change_is_named(self) -> None:
        self.write("in/base/p.yaml", forbids("owner"))
        self.write("in/dev/e.yaml", exempts("e", "owner", "prod-owner"))
        self.cli(CONVERT, 0, "If prod-owner is the deployed name of owner", absent="Built into")
        self.cli(CONVERT + " --to native", 0, "Built into owner")
        annotations = {"pod-policies.kyverno.io/autogen-controllers": "none"}
        self.write("in/sync.yaml", flux(commonMetadata={"annotations": annotations}))
        self.cli(CONVERT, 0, "- Rewrite spec.commonMetadata of in/sync.yaml")

    def test_a_template_that_is_valid_yaml_is_not_converted(self) -> None:
        self.chart("in", forbids("p", validate=images("{{ `{{ request.name }}` }}")))
        self.cli(CONVERT, 1, "is a template; convert what it renders")
        self.assertFalse((self.root / "out").exists())

    def test_the_summary_begins_with_the_work_and_names_the_prices(self) -> None:
        clone = {
            "apiVersion": "v1",
            "kind": "Secret",
            "name": "a",
            "namespace": "{{ request.name }}",
            "synchronize": True,
            "clone": {"namespace": "a", "name": "a"},
        }
        self.write("in/p.yaml", forbids("p", "Audit"), classic("copies", "Namespace", generate=clone))
        summary = subprocess.run(
            [BINARY, *CONVERT.split(), "-v"], cwd=self.root, capture_output=True, text=True, check=True
        ).stderr
        self.assertLess(summary.index("What remains to be done by hand:"), summary.index("converted  p"))
        for pattern in (
            "from Audit to Deny.*: p\n",
            "out of date.*: copies\n",
            "If Kyverno runs the new policy.*second deletion.*: copies\n",
            "--deny-existing-violations.*not be updated",
            "--literal-values.*admits",
            "converted 2 of 2 policies\n$",
        ):
            self.assertRegex(summary, pattern)
