"""Each environment and each Flux variant gets the verdicts that it gets alone with the shared files, or the run warns.

A list or selector sees every application of its cluster, or the run warns.
No verdict depends on where the checkout lies, or on how its paths are spelt (docs/internals/shortcuts.md).
"""

import shutil

from limit_samples import NEEDS_LIMIT, LimitScenario, app, at_most, defaults, flux, generating, namespace, placed, quota
from policy_samples import with_spec
from scenario import ROUNDS, native, obj, validating

DRAWS = 6 * ROUNDS
PODS_OF_BASELINE = {"pod-security.kubernetes.io/enforce": "baseline"}
INGRESSES = {
    "apiGroups": ["networking.k8s.io"],
    "apiVersions": ["v1"],
    "operations": ["CREATE"],
    "resources": ["ingresses"],
}
UNIQUE_HOSTS = with_spec(
    validating(
        "unique",
        "dyn(resource.List('networking.k8s.io/v1', 'ingresses', '')).items.all(i, "
        "i.metadata.name == object.metadata.name || i.spec.rules != object.spec.rules)",
    ),
    matchConstraints={"resourceRules": [INGRESSES]},
)
# Each selected ConfigMap reserves a host.
_RESERVED, _BINDING = native("reserved", "params.data.host != object.spec.rules[0].host")
RESERVED_HOSTS = [
    with_spec(
        _RESERVED, matchConstraints={"resourceRules": [INGRESSES]}, paramKind={"apiVersion": "v1", "kind": "ConfigMap"}
    ),
    with_spec(
        _BINDING, paramRef={"selector": {"matchLabels": {"reserves": "host"}}, "parameterNotFoundAction": "Allow"}
    ),
]
APPLICATIONS = ["web", "api", "live-chat", "dev-portal", "test-runner", "stage-door", "qa.bot", "prod_tools"]
NO_TOKEN = native("no-token", "!has(object.spec.volumes)")
NO_PRIORITY = native("no-priority", "object.spec.?priority.orValue(0) == 0")


class Parts(LimitScenario):
    """A draw writes a repository, and returns the paths of each part. The names of a part's objects start with its own."""

    def some(self, *choices):
        return [one for one in choices if self.random.random() < 0.5]

    def write_workloads(self, directory, part, space):
        kinds = ("Deployment", "Pod", "CronJob")
        memories = {"bare": None, "small": "128Mi", "large": "1Gi"}
        apps = [app(f"{part}-{size}", space, memory, self.random.choice(kinds)) for size, memory in memories.items()]
        self.write(f"{directory}/apps.yaml", *apps, app(f"{part}-host", space, "128Mi", hostPID=True))

    def draw_tenants(self):
        """Flux deploys one directory to each tenant."""
        labels = self.random.choice([{}, PODS_OF_BASELINE, PODS_OF_BASELINE])
        limits = self.some(at_most("${MOST}", namespace="${TENANT}"), quota(namespace="${TENANT}"))
        self.write("tenant/all.yaml", namespace("${TENANT}", labels=labels), *limits)
        tenants = self.random.sample(["billing", "shop", "search"], self.random.randint(2, 3))
        for name in tenants:
            most = self.random.choice(["512Mi", "2Gi"])
            self.write(f"flux/{name}/release.yaml", flux(name, "./tenant", TENANT=name, MOST=most))
            self.write_workloads(f"apps/{name}", name, name)
        return {name: ["tenant", f"flux/{name}", f"apps/{name}"] for name in tenants}

    def draw_clusters(self):
        """Flux deploys one LimitRange to two clusters, whose bounds and names for it may differ."""
        limit_name = self.random.choice(["bounds", "bounds-${CLUSTER}"])
        self.write("base/all.yaml", namespace(), at_most("${MOST}", limit_name))
        for name in "east", "west":
            most = self.random.choice(["512Mi", "2Gi"])
            self.write(f"{name}/release.yaml", flux(name, "./base", CLUSTER=name, MOST=most))
            self.write_workloads(name, name, "shop")
        return {name: ["base", name] for name in ("east", "west")}

    def draw_directories(self, names, parent):
        self.write(
            f"{parent}common/all.yaml",
            placed("shop", obj("v1", "ServiceAccount", "shared")),
            *self.some(quota("shared")),
        )
        inner = self.random.choice(["", "", "/live-chat"])
        for name in names:
            space = self.random.choice(["shop", "shop", f"shop-{name}"])
            limit_name = self.random.choice(["range", name])
            limits = [defaults(limit_name, space), at_most("512Mi", limit_name, space)]
            own = namespace(space, labels={"part": name})
            for one in self.some(own, self.random.choice(limits), quota(limit_name, space)):
                self.write(f"{parent}{name}/setup/{one['kind']}.yaml", one)
            self.write_workloads(parent + name, name, space)
            ingress = obj("networking.k8s.io/v1", "Ingress", f"{name}-web", spec={"rules": [{"host": "example.com"}]})
            self.write(f"{parent}{name}{inner}/ingress.yaml", placed(space, ingress))
        return {name: [f"{parent}common", parent + name] for name in names}

    def draw_siblings(self):
        names = self.random.choice([("dev", "prod"), ("dev", "prod"), ("dev", "staging", "production"), ("qa", "live")])
        return self.draw_directories(names, self.random.choice(["", "apps/", "test/overlays/"]))

    def draw_definitions(self):
        """Some directories define an object that Pods depend on, and the others may lack it."""
        self.write("policy.yaml", *NO_TOKEN, *NO_PRIORITY)
        definition = self.random.choice(
            [
                namespace(labels=PODS_OF_BASELINE),
                placed("shop", obj("v1", "ServiceAccount", "default", automountServiceAccountToken=False)),
                obj("scheduling.k8s.io/v1", "PriorityClass", "usual", value=5, globalDefault=True),
            ]
        )
        setup = self.random.choice(["apps", "infra"])
        for name in "common", "dev", "prod":
            self.write(f"{setup}/{name}/setup.yaml", obj("v1", "ConfigMap", name), *self.some(definition))
        for name in "dev", "prod":
            self.write_workloads(f"apps/{name}", name, "shop")
        return {name: sorted({f"{setup}/common", f"{setup}/{name}", f"apps/{name}"}) for name in ("dev", "prod")}

    def write_hosts(self, directory, name, space="shop"):
        """Writes an Ingress, and a ConfigMap that reserves a host."""
        own, reserved = (self.random.choice("abc") + ".example.com" for _ in range(2))
        ingress = obj("networking.k8s.io/v1", "Ingress", name, spec={"rules": [{"host": own}]})
        reservation = obj("v1", "ConfigMap", name, metadata={"labels": {"reserves": "host"}}, data={"host": reserved})
        self.write(f"{directory}/all.yaml", placed(space, ingress), placed(space, reservation))

    def write_list_policy(self):
        self.write("policy.yaml", *self.random.choice([[UNIQUE_HOSTS], RESERVED_HOSTS]))

    def draw_lists(self):
        """Each environment has applications of its own, and may spell its name in two ways."""
        self.write_list_policy()
        layout = self.random.choice(
            ["{env}/{app}", "apps/{app}/overlays/{env}", "{app}/{env}", "clusters/eu-{env}/{app}", "{app}-{env}"]
        )
        parts = {}
        for part, spellings in ("dev", ["dev", "development"]), ("prod", ["prod", "production"]):
            for name in ["web", self.random.choice(APPLICATIONS[1:] if "{app}/" in layout else ["api"])]:
                directory = layout.format(env=self.random.choice(spellings), app=name)
                self.write_hosts(directory, f"{part}-{name}")
                parts.setdefault(part, []).append(directory)
        return parts

    def draw_declared(self):
        parts = self.draw_directories(("east", "west"), "clusters/")
        environments = {name: {"resources": paths} for name, paths in parts.items()}
        self.write("portcullis.yaml", {"environments": environments})
        return parts

    def draw(self, layout):
        shutil.rmtree(self.directory / "source", ignore_errors=True)
        self.root = self.directory / "source/shop"
        generated = generating("provision", self.random.choice([defaults("generated"), quota("generated")]))
        self.write("policy.yaml", *NEEDS_LIMIT, *self.some(UNIQUE_HOSTS, generated))
        parts = layout()
        self.git("init -q -b main")
        return parts

    def options_for(self, paths):
        return "policy.yaml --check-pods" + "".join(f" -r {path}" for path in paths)

    def outcome(self, options):
        """Returns the findings, and the texts of the warnings."""
        report = self.report(options)
        rows = [row for row in report["results"] if row["result"] in ("fail", "error")]
        findings = {(row["resource"]["name"], row["policy"], row["message"]) for row in rows}
        return findings, {one["message"] for one in report["diagnostics"]}

    def compare_with_parts(self, layout):
        compared = 0
        for number in range(DRAWS):
            parts = self.draw(layout)
            everything = sorted({path for own in parts.values() for path in own})
            findings, warnings = self.outcome(self.options_for([] if layout == self.draw_declared else everything))
            alone = set()
            for name, paths in parts.items():
                own, own_warnings = self.outcome(self.options_for(paths) + " --no-config")
                alone |= {finding for finding in own if finding[0].startswith(name)}
                warnings -= own_warnings
            if warnings:
                continue
            compared += 1
            with self.subTest(draw=number):
                self.assertEqual(findings, alone)
        self.assertGreater(compared, DRAWS // 5, "most runs warn, so the test shows little")

    def test_tenants(self):
        self.compare_with_parts(self.draw_tenants)

    def test_clusters_of_one_base(self):
        self.compare_with_parts(self.draw_clusters)

    def test_sibling_directories(self):
        self.compare_with_parts(self.draw_siblings)

    def test_objects_that_an_environment_lacks(self):
        self.compare_with_parts(self.draw_definitions)

    def test_lists_and_selectors(self):
        self.compare_with_parts(self.draw_lists)

    def test_a_list_or_selector_sees_every_application_of_its_cluster_or_warns(self):
        outcomes = set()
        for number in range(DRAWS * 2):
            shutil.rmtree(self.directory / "source", ignore_errors=True)
            self.root = self.directory / "source/shop"
            self.write_list_policy()
            parents = self.random.choice([["apps"], ["apps/prod"], ["apps/prod", "infra/production"], ["prod", "prd"]])
            for index, name in enumerate(self.random.sample(APPLICATIONS, self.random.randint(2, 3))):
                self.write_hosts(f"repo/{self.random.choice(parents)}/{name}", f"app-{index}")
            self.write("one.yaml", "---\n".join(path.read_text() for path in sorted(self.root.glob("repo/**/*.yaml"))))
            findings, warnings = self.outcome(self.options_for(["repo"]))
            outcomes.add(bool(warnings))
            if not warnings:
                with self.subTest(draw=number):
                    self.assertEqual(findings, self.outcome(self.options_for(["one.yaml"]))[0])
        self.assertEqual(outcomes, {False, True})

    def test_declared_environments(self):
        self.compare_with_parts(self.draw_declared)

    def test_the_place_of_the_checkout_changes_nothing(self):
        for number in range(DRAWS):
            parts = self.draw(self.random.choice([self.draw_siblings] * 4 + [self.draw_tenants]))
            paths = sorted({path for own in parts.values() for path in own})
            expected = self.outcome(self.options_for(paths))[0]
            home = self.directory / self.random.choice(["dev", "prod", "my-dev-work"])
            self.root = shutil.copytree(self.root, home / "shop")
            spellings = ["", "./", "../shop/", f"{self.root}/"]
            with self.subTest(draw=number, home=home.name):
                for spelt in (
                    [f"{self.root}/{path}" for path in paths],
                    [self.random.choice(spellings) + path for path in paths],
                ):
                    self.assertEqual(self.outcome(self.options_for(spelt))[0], expected, spelt)
                self.git("add -A")
                self.git("commit -q -m start")
                for manifest in self.root.glob("**/*.yaml"):
                    manifest.write_text(manifest.read_text() + "# a comment\n")
                self.cli(f"diff --since HEAD {self.options_for(paths)}", 0, "no decision changes")
            shutil.rmtree(home)
