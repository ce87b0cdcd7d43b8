"""A baseline or inline ignore never hides a violation that was added later, in any kind of rule."""

import itertools
import re
import shutil

from scenario import PINNED, ROUNDS, Scenario, classic, dump, native, obj, pod, validating

import yaml

POD_FAULTS = ["hostPID", "hostIPC", "team", "owner"]
CONTAINER_FAULTS = ["latest", "privileged", "cpu", "memory", "NET_ADMIN", "SYS_TIME"]
APPLY = "apply policy.yaml -r app.yaml --baseline known.yaml"


def container(name, faults):
    context = {
        "privileged": "privileged" in faults,
        "capabilities": {"add": ["CHOWN", *sorted(f for f in faults if f.isupper())]},
    }
    limits = {key: "1" for key in ("cpu", "memory") if key not in faults}
    return {
        "name": name,
        "image": "app:latest" if "latest" in faults else "app:1",
        "securityContext": context,
        "resources": {"limits": limits},
    }


def workload(name, faults, controller, order="ab"):
    """`faults` are pairs of a container name, or "" for the Pod, and a fault."""
    names = [*order, *sorted({at for at, _ in faults} - {"", *order})]
    spec = {key: True for key in ("hostPID", "hostIPC") if ("", key) in faults}
    spec["containers"] = [container(one, [fault for at, fault in faults if at == one]) for one in names]
    metadata = {"labels": {key: "shop" for key in ("app", "team", "owner") if ("", key) not in faults}}
    if not controller:
        return obj("v1", "Pod", name, metadata=metadata, spec=spec)
    return obj(
        "apps/v1",
        "Deployment",
        name,
        spec={"selector": {"matchLabels": {"app": "shop"}}, "template": {"metadata": metadata, "spec": spec}},
    )


def deny(*conditions):
    return {
        "deny": {
            "conditions": {
                "any": [{"key": "{{ " + key + " }}", "operator": op, "value": value} for key, op, value in conditions]
            }
        }
    }


GOOD = "!c.image.endsWith(':latest') && !c.securityContext.privileged && has(c.resources.limits) && has(c.resources.limits.cpu) && has(c.resources.limits.memory)"
CEL = [
    "!object.spec.?hostPID.orValue(false) && !object.spec.?hostIPC.orValue(false)",
    "['team', 'owner'].all(k, k in object.metadata.labels)",
    f"object.spec.containers.all(c, {GOOD})",
]
ITEM = {
    "image": "!*:latest",
    "securityContext": {"privileged": False},
    "resources": {"limits": {"cpu": "?*", "memory": "?*"}},
}
PATTERN = {
    "metadata": {"labels": {"team": "?*", "owner": "?*"}},
    "spec": {"=(hostPID)": False, "=(hostIPC)": False, "containers": [ITEM]},
}
HOST = [(f"request.object.spec.{key} || `false`", "Equals", True) for key in ("hostPID", "hostIPC")]
LABELS = [(f"request.object.metadata.labels.{key} || ''", "Equals", "") for key in ("team", "owner")]
IMAGES = ("request.object.spec.containers[].image", "AnyIn", ["*:latest"])
ELEMENT = deny(
    ("element.image", "Equals", "*:latest"),
    ("element.securityContext.privileged", "Equals", True),
    ("element.resources.limits.cpu || ''", "Equals", ""),
)
EACH = {"list": "request.object.spec.containers"}
COMMON = POD_FAULTS + CONTAINER_FAULTS[:4]
RULES = {
    "pattern": ({"pattern": PATTERN}, COMMON),
    "anyPattern": ({"anyPattern": [PATTERN, {"metadata": {"labels": {"exempt": "yes"}}}]}, COMMON),
    "deny": (deny(*HOST, IMAGES), ["hostPID", "hostIPC", "latest"]),
    "Pod or containers": (
        {
            "anyPattern": [
                {"spec": {"resources": {"limits": {"cpu": "?*"}}}},
                {"spec": {"containers": [{"resources": {"limits": {"cpu": "?*"}}}]}},
            ]
        },
        ["cpu"],
    ),
    "deny, list first": (deny(IMAGES, *HOST, *LABELS), [*POD_FAULTS, "latest"]),
    "deny missing": (deny(*LABELS, *HOST, IMAGES), [*POD_FAULTS, "latest"]),
    "foreach pattern": ({"foreach": [{**EACH, "pattern": ITEM}]}, CONTAINER_FAULTS[:4]),
    "foreach deny": ({"foreach": [{**EACH, **ELEMENT}]}, CONTAINER_FAULTS[:3]),
    "podSecurity": (
        {"podSecurity": {"level": "baseline", "version": "latest"}},
        ["hostPID", "hostIPC", "privileged", "NET_ADMIN", "SYS_TIME"],
    ),
    "cel": ({"cel": {"expressions": [{"expression": text} for text in CEL]}}, COMMON),
}
POLICIES = {name: ([classic("p", validate=rule)], faults) for name, (rule, faults) in RULES.items()} | {
    "verifyImages": (
        [
            classic(
                "p",
                verifyImages=[
                    {"imageReferences": ["*:latest"], "mutateDigest": False, "required": False, "verifyDigest": True}
                ],
            )
        ],
        ["latest"],
    ),
    "ValidatingPolicy": ([validating("p", *CEL)], COMMON),
    "one expression": ([validating("p", " && ".join(CEL))], COMMON),
    "filter": ([validating("p", f"object.spec.containers.filter(c, !({GOOD})).size() == 0")], CONTAINER_FAULTS[:4]),
    "native": (native("p", *CEL), COMMON),
}


class Baselines(Scenario):
    def test_any_added_violation_fails(self):
        for name, (policies, kinds) in POLICIES.items():
            with self.subTest(name):
                self.check_policy(policies, kinds, has_autogen=name != "native")

    def check_policy(self, policies, kinds, has_autogen):
        faults = [(at, kind) for kind in kinds for at in ([""] if kind in POD_FAULTS else "abc")]
        cases = {
            f"w{i}": (self.random.sample(faults, self.random.randint(2, min(5, len(faults)))), has_autogen and i % 2)
            for i in range(8 * ROUNDS)
        }
        (self.root / "known.yaml").unlink(missing_ok=True)
        self.write("policy.yaml", *policies)
        self.write("app.yaml", *(workload(name, chosen[1:], kind) for name, (chosen, kind) in cases.items()))
        self.cli(APPLY + " --update-baseline", 0)
        harmless = [workload(name, chosen[1:], kind, "ba") for name, (chosen, kind) in cases.items()]
        for one in harmless:
            one["metadata"]["annotations"] = {"note": "unrelated"}
        self.write("app.yaml", *harmless)
        self.cli(APPLY, 0)
        self.write("app.yaml", *(workload(name, chosen, kind) for name, (chosen, kind) in cases.items()))
        failed = {name for _, name, result in self.verdicts(APPLY) if result in ("fail", "error")}
        self.assertEqual(
            [case for name, case in cases.items() if name not in failed], [], "the first fault was added and hidden"
        )

    def test_added_violation_fails_in_any_subset(self):
        """Three environments define the same resources, and one gets a fault that another already has."""
        environments = ["dev", "prod", "stage"]
        command = "apply policy.yaml --baseline known.yaml -r "
        for name, (policies, kinds) in POLICIES.items():
            faults = [(at, kind) for kind in kinds for at in ([""] if kind in POD_FAULTS else "abc")]
            donor, target, third = self.random.sample(environments, 3)
            cases = {f"w{i}": self.random.sample(faults, self.random.randint(1, 3)) for i in range(2 * ROUNDS)}
            with self.subTest(name):
                (self.root / "known.yaml").unlink(missing_ok=True)
                self.write("policy.yaml", *policies)
                for environment, first in ((donor, 0), (target, 1), (third, self.random.randint(0, 1))):
                    self.write(
                        f"{environment}/app.yaml",
                        *(workload(key, chosen[first:], False) for key, chosen in cases.items()),
                    )
                self.cli(command + "dev,prod,stage --update-baseline", 0)
                recorded = self.read("known.yaml")
                self.cli(command + f"{self.random.choice(environments)} --update-baseline", 0)
                self.assertEqual(self.read("known.yaml"), recorded)
                self.cli(command + target, 0)
                self.write(f"{target}/app.yaml", self.read(f"{donor}/app.yaml"))
                for inputs in (target, f"{third},{target}", "dev,prod,stage", "-"):
                    verdicts = self.verdicts(command + inputs, 1, stdin=self.read(f"{target}/app.yaml"))
                    self.assertEqual(
                        {key for _, key, result in verdicts if result in ("fail", "error")}, set(cases), inputs
                    )

    def environments(self):
        self.write("policy.yaml", PINNED)
        self.write("dev/app.yaml", pod(image="app:latest"))
        self.write("prod/app.yaml", pod())
        return "apply policy.yaml --baseline known.yaml -r "

    def test_changed_since(self):
        command = self.environments() + "dev,prod"
        self.cli(command + " --update-baseline", 0)
        for step in ("init -b main", "add .", "commit -m first"):
            self.git(step)
        self.write("prod/app.yaml", pod(image="app:latest"))
        self.cli(command + " --changed-since main", 1, "only for dev/app.yaml")

    def test_rendered_sources(self):
        if not shutil.which("kubectl") or not shutil.which("helm"):
            self.skipTest("kubectl or helm is not installed")
        command = self.environments()
        for environment in ("dev", "prod"):
            self.write(
                f"{environment}/kustomization.yaml",
                {"resources": ["app.yaml"], "commonAnnotations": {"environment": environment}},
            )
        self.chart("chart", pod("chart", "app:latest"))
        self.cli(command + "dev,prod,chart --render --update-baseline", 0)
        self.write("prod/app.yaml", pod(image="app:latest"))
        self.cli(command + "prod --render", 1, "only for dev (rendered)")
        (self.root / "dev").rename(self.root / "test")
        self.write("chart/templates/pod.yaml", self.read("chart/templates/all.yaml"))
        self.write("chart/templates/all.yaml", pod("other"))
        self.cli(command + "test,chart --render", 0)

    def test_standard_input(self):
        command, stream = self.environments(), dump(pod(image="app:latest"))
        self.cli(command + "dev --update-baseline", 0)
        self.cli(command + "-", 1, "source of standard input is unknown", stdin="# Source: dev/app.yaml\n" + stream)
        self.cli(command + "- --update-baseline", 0, "own baseline", stdin=stream)
        self.cli(command + "-", 0, stdin=stream)
        self.cli(command + "dev", 0)
        self.write("prod/app.yaml", stream)
        self.cli(command + "prod", 1)

    def test_moved_resources(self):
        command = self.environments()
        self.cli(command + "dev,prod --update-baseline", 0)
        (self.root / "dev/app.yaml").rename(self.root / "dev/web.yaml")
        self.cli(command + "prod,dev --strict", 0, "record the move", absent="no longer occur")
        self.write("dev/app.yaml", pod("other"))
        self.cli(command + "dev", 0)
        self.write("prod/app.yaml", pod(image="app:latest"))
        self.cli(command + "prod,dev", 1)
        self.cli(command + "dev --update-baseline", 0)
        self.assertEqual(re.findall(", source: (.*)}", self.read("known.yaml")), ["dev/web.yaml"])
        self.cli(command + "prod", 1)

    def test_entries_without_a_source(self):
        command = self.environments()
        entry = {
            "policy": "pinned",
            "rule": "main",
            "resource": "Pod/default/web",
            "path": "spec.containers[app].image",
            "value": "a172cedcae47",
        }
        old = {"version": 2, "findings": [entry]}
        self.write("known.yaml", old)
        self.cli(command + "dev,prod --strict", 0, "in any file", "stricter")
        self.cli(command + "- --strict", 0, "in any file", "stricter", stdin=self.read("dev/app.yaml"))
        self.cli(command + "prod --update-baseline", 0, "1 kept")
        self.assertEqual(yaml.safe_load(self.read("known.yaml"))["findings"], [entry | {"version": 2}])
        self.cli(command + "dev --update-baseline", 0, absent="kept")
        self.cli(command + "dev,prod", 0, absent="stricter")
        self.write("known.yaml", old)
        self.write("dev/app.yaml", pod())
        self.cli(command + "dev,prod --update-baseline", 0)
        self.assertIn("findings: []", self.read("known.yaml"))

    def test_improvements_pass(self):
        faults = [("", "hostPID"), ("", "hostIPC"), ("a", "latest"), ("a", "privileged"), ("b", "latest")]
        for name in ("pattern", "deny", "foreach pattern", "podSecurity", "ValidatingPolicy", "native"):
            with self.subTest(name):
                self.write("policy.yaml", *POLICIES[name][0])
                self.write("app.yaml", *(workload(f"w{i}", faults, False) for i in range(5)))
                self.cli(APPLY + " --update-baseline", 0)
                self.write(
                    "app.yaml",
                    *(
                        workload(f"w{i}", left, False, "cab")
                        for i, left in enumerate(itertools.combinations(faults, 4))
                    ),
                )
                self.cli(APPLY, 0)

    def test_an_update_says_that_it_accepts_errors(self):
        self.write("app.yaml", pod("a", "app:latest"))
        self.write("policy.yaml", *POLICIES["deny"][0])
        self.cli(APPLY + " --update-baseline", 0, "with 1 finding", absent="could not be evaluated")
        context = [{"name": "allowed", "configMap": {"name": "absent", "namespace": "default"}}]
        self.write(
            "policy.yaml",
            classic("p", context=context, validate={"pattern": {"metadata": {"name": "{{ allowed.data.name }}"}}}),
        )
        self.cli(APPLY + " --update-baseline", 0, "for 1 finding, the rule could not be evaluated")
        self.cli("apply policy.yaml -r app.yaml", 1, '"absent" not found')

    def test_version_1_keeps_working(self):
        self.write("policy.yaml", *POLICIES["deny"][0])
        self.write(
            "known.yaml",
            {"findings": [{"policy": "p", "rule": "main", "resource": f"Pod/default/{name}"} for name in "ab"]},
        )
        self.write("app.yaml", pod("a", "app:latest"))
        self.cli(APPLY, 0, "stricter")
        self.cli(APPLY + " --update-baseline", 0, "baseline written", absent="warning")
        self.cli(APPLY, 0, absent="stricter")
        self.write("app.yaml", pod("b", "app:latest"))
        self.cli(APPLY, 0, "stricter")
        self.write("known.yaml", {"version": 5, "findings": []})
        self.cli(APPLY, 2, "newer release")

    def test_version_1_with_several_failed_validations(self):
        self.write(
            "policy.yaml", *native("p", *(f"object.spec.containers.all(c, {test})" for test in GOOD.split(" && ")[:2]))
        )
        self.write("app.yaml", workload("w", [("a", "privileged"), ("b", "privileged"), ("b", "latest")], False))
        paths = ["spec.containers[a].securityContext.privileged", "spec.containers[b].image"]
        self.write(
            "known.yaml",
            {"findings": [{"policy": "p", "resource": "Pod/default/w", "path": path, "count": 2} for path in paths]},
        )
        self.cli(APPLY, 0, "stricter")

    def test_version_1_with_several_failed_validations_finds_a_new_container(self):
        self.write("policy.yaml", *native("p", *CEL))
        self.write(
            "known.yaml",
            {
                "findings": [
                    {"policy": "p", "resource": "Pod/default/w", "path": path}
                    for path in ("spec.hostPID", "spec.containers[a].image")
                ]
            },
        )
        for more, status in (([], 0), ([("b", "latest")], 1)):
            self.write("app.yaml", workload("w", [("", "hostPID"), ("a", "latest"), *more], False))
            self.cli(APPLY, status)

    def test_another_bad_value_is_new(self):
        def app(image, *ports):
            return pod(containers=[{"name": "a", "image": image, "ports": [{"containerPort": port} for port in ports]}])

        expression = (
            "object.spec.containers.all(c, c.image.startsWith('corp/') && c.ports.all(p, p.containerPort > 1024))"
        )
        pattern = {"spec": {"containers": [{"image": "corp/*", "ports": [{"containerPort": ">1024"}]}]}}
        for policies in (
            [classic("p", validate={"pattern": pattern})],
            [validating("p", expression)],
            native("p", expression),
        ):
            self.write("policy.yaml", *policies)
            self.write("app.yaml", app("host:5000/app:1", 80, 443))
            self.cli(APPLY + " --update-baseline", 0)
            self.write("app.yaml", app("host:5000/app:2@sha256:ab", 443, 80))
            self.cli(APPLY, 0, absent="stricter")
            for changed in (app("host:5000/other:1", 80, 443), app("host:5000/app:1", 80, 22)):
                self.write("app.yaml", changed)
                self.cli(APPLY, 1, "different value")
            rule = {"rule": "main"} if policies[0]["kind"] == "ClusterPolicy" else {}
            paths = ["image", "ports[0].containerPort", "ports[1].containerPort"]
            without_values = [
                {
                    "policy": "p",
                    **rule,
                    "resource": "Pod/default/web",
                    "path": "spec.containers[a]." + path,
                    "source": "app.yaml",
                }
                for path in paths
            ]
            self.write("known.yaml", {"version": 2, "findings": without_values})
            self.cli(APPLY, 0, "stricter")

    def test_stored_digest_is_stable(self):
        self.write(
            "policy.yaml",
            classic(
                "p",
                validate=deny(
                    (
                        "length(keys(request.object.metadata.labels || `{}`)[?@ == 'team' || @ == 'owner'])",
                        "LessThan",
                        2,
                    )
                ),
            ),
        )
        self.write("app.yaml", workload("a", [("", "team")], False))
        entry = {
            "policy": "p",
            "rule": "main",
            "resource": "Pod/default/a",
            "path": "metadata.labels",
            "source": "app.yaml",
        }
        self.write(
            "known.yaml",
            {"version": 2, "findings": [entry, entry | {"digest": "d04a99c3c386"}, entry | {"digest": "fe70d2ccdd00"}]},
        )
        self.cli(APPLY, 0, absent="no longer")
        self.cli(APPLY + " --update-baseline", 0)
        self.assertIn("digest: 1c90d54906c4,", self.read("known.yaml"))

    def test_inline_ignores(self):
        command = "apply policy.yaml -r app.yaml --allow-ignores"
        self.write("policy.yaml", *POLICIES["podSecurity"][0], PINNED)
        text = dump(pod(hostPID=True, hostIPC=True))
        for ignored, other in itertools.permutations(["hostPID", "hostIPC"]):
            self.write(
                "app.yaml",
                text.replace(f"{ignored}: true", f"{ignored}: true  # portcullis:ignore p because it is old"),
            )
            self.cli(command, 1, f"{other}: true", absent="this ignore")
        self.write("app.yaml", text.replace("true", "true  # portcullis:ignore p because it is old"))
        self.cli(command + " --strict", 0)
        for name, status in (("another-policy", 0), ("pinned", 3), ("pined", 3)):
            self.write("app.yaml", f"# portcullis:ignore {name} because it is old\n" + dump(pod()))
            self.cli(command + " --strict", status)
