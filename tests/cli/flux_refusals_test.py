"""A run warns if Flux certainly cannot build an object because of its variables, and only then."""

import json

from limit_samples import flux, placed
from scenario import PINNED, Scenario, obj, pod

REFUSED = "Flux cannot build Kustomization apps"
MARK = "kustomize.toolkit.fluxcd.io/substitute"
ALIAS = "*.secret.example.com"


def settings(*texts, **metadata):
    return placed(
        "shop", obj("example.com/v1", "Settings", "s", metadata=metadata, spec=dict(zip("abc", texts, strict=False)))
    )


def with_sources(release, *names):
    release["spec"]["postBuild"]["substituteFrom"] = [{"kind": "ConfigMap", "name": name} for name in names]
    return release


def variables(**data):
    return placed("flux-system", obj("v1", "ConfigMap", "variables", data=data))


class Refusals(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("policy.yaml", PINNED)
        self.write("apps/pod.yaml", placed("shop", pod()))

    def refusals(self, paths="apps,cluster", flags=""):
        report = json.loads(self.cli(f"apply policy.yaml -r {paths} {flags} -o json", None, absent=ALIAS))
        return [one for one in report["diagnostics"] if REFUSED in one["message"]]

    def is_refused(self, *texts, **values):
        self.write("cluster/release.yaml", flux("apps", "./apps", **values))
        self.write("apps/settings.yaml", settings(*texts))
        return bool(self.refusals())

    def test_values_that_break_the_yaml(self):
        for text, value in (
            ("${V}", "*/5 * * * *"),
            ("${V}", ALIAS),
            ("${V}", "@daily"),
            ("${V}", "a: b"),
            ("${V}", "a:"),
            ("${V}", "[a"),
            ("${V}-b", '"a"'),
            ("note: ${V}", "it's"),
            ("${OTHER:=*}", "a"),
            ("${V}*", ""),
        ):
            self.assertTrue(self.is_refused(text, V=value), (text, value))

    def test_values_that_flux_reads(self):
        for text, value in (
            ("${V}", '"*/5 * * * *"'),
            ("${V}", "0 3 * * *"),
            ("${V}", "it's"),
            ("${V}", "[a, b]"),
            ("${V}", ""),
            ("a${V}", ALIAS),
            ("note: ${V}", "a: b"),
            ("one\n${V}\n", "a: 'b"),
            (["${V}"], "a: b"),
            ("$${V}", "*"),
            ("${V}", "!a,b"),
            ("${V}", '"it\\\'s"'),
            ("${V:+a}*", ""),
            ("${V#*}", "@a"),
            ("${V#[*@]}", "@a"),
            ("${V#\\*}", "*a"),
            ('\t${V#"}', '"a'),
            ("${V%?}", "é"),
            ("${V^}", "élan"),
            ("${V}${V/$${V./x}", "'a'"),
            ({"k" * 75: "${V// /_}"}, "{a: {b: 1}}"),
            ({"one\n${V}": "a"}, "C:\\dir"),
            ({"k" * 129: "${V}"}, "a: b"),
            ("\\\n${V:-\u0085}", '"?"'),
        ):
            self.assertFalse(self.is_refused(text, V=value), (text, value))
        self.assertFalse(self.is_refused("${A}", "${B}", A="&one 1", B="*one"))
        self.assertFalse(self.is_refused("${A}", "${B}", A="\r--- a", B="@a"))

    def test_the_warning_has_its_place_and_the_object_is_still_checked(self):
        self.write("cluster/release.yaml", flux("apps", "./apps", V=ALIAS, TAG="latest"))
        self.write("apps/pod.yaml", placed("shop", pod(image="app:${TAG}", hostname="${V}")))
        self.cli(
            "apply policy.yaml -r apps", 1, "apps/pod.yaml:10:3: warning: spec.hostname: " + REFUSED, absent="unchecked"
        )
        self.cli("apply policy.yaml -r apps --flux-var TAG=1 --strict", 3, REFUSED)
        self.cli("apply policy.yaml -r apps --flux-var TAG=1 --flux-var V=a --strict", 0)

    def test_one_of_two_clusters_that_give_the_same_object(self):
        self.write("apps/settings.yaml", settings("${V}"))
        for values in ('"@a"', "@a"), ("@a", '"@a"'):
            for name, value in zip(("east", "west"), values, strict=True):
                self.write(f"cluster/{name}/release.yaml", flux("apps", "./apps", V=value))
            self.assertEqual(len(self.refusals()), 1)

    def test_uncertain_values_get_no_warning(self):
        self.assertFalse(self.is_refused("${V}${UNKNOWN}", V='"a'))
        self.assertTrue(self.is_refused("${V}", "${UNKNOWN}", V="@a"))
        self.write("apps/settings.yaml", settings("${V}"))
        for sources, count in (("variables", "absent"), 0), (("absent", "variables"), 1):
            self.write("cluster/release.yaml", with_sources(flux("apps", "./apps"), *sources), variables(V="@a"))
            self.assertEqual(len(self.refusals()), count, sources)
        self.write("cluster/release.yaml", flux("apps", "./${UNKNOWN}", V="@a"))
        self.assertEqual(self.refusals(), [])
        self.write("cluster/release.yaml", obj("v1", "ConfigMap", "nothing"))
        self.assertEqual(self.refusals(flags="--flux-var V=@a"), [])

    def test_an_overlay_or_a_mark_may_prevent_the_failure(self):
        self.write("cluster/release.yaml", flux("apps", "./apps", V="@a"))
        self.write("apps/settings.yaml", settings("${V}", annotations={MARK: "disabled"}))
        self.assertEqual(self.refusals(), [])
        self.write("apps/settings.yaml", settings("${V}"))

        def patch(path):
            return {
                "patches": [
                    {"target": {"kind": "Settings"}, "patch": json.dumps([{"op": "add", "path": path, "value": "x"}])}
                ]
            }

        for edits, count in (
            ({"commonLabels": {"team": "a"}}, 1),
            (patch("/spec/other"), 1),
            (patch("/spec/a"), 0),
            ({"commonAnnotations": {MARK: "disabled"}}, 0),
            ({"labels": [{"pairs": {MARK: "disabled"}}]}, 0),
        ):
            self.write("apps/kustomization.yaml", {"resources": ["pod.yaml", "settings.yaml"]} | edits)
            self.assertEqual(len(self.refusals()), count, edits)

    def test_names_of_variables(self):
        for name, is_valid in ("cluster-name", False), ("a.b", False), ("1st", False), ("_a1", True):
            for documents in (
                [flux("apps", "./apps", **{name: "a"})],
                [flux("apps", "./elsewhere", **{name: "a"})],
                [with_sources(flux("apps", "./apps"), "variables"), variables(**{name: "a"})],
            ):
                self.write("cluster/release.yaml", *documents)
                self.assertEqual([f'"{name}"' in one["message"] for one in self.refusals()], [] if is_valid else [True])
        self.write("cluster/release.yaml", flux("apps", "./apps", **{"a-b": "a"}))
        self.write("apps/settings.yaml", settings("${V:=a}"))
        self.assertEqual(len(self.refusals("apps")), 1)

    def test_names_in_an_object(self):
        for text in "${a-b}", "${user.name}", "${{ a }}", "${}", "${V", "$$${a.b}":
            self.assertTrue(self.is_refused(text, V="a"), text)
        for text in "$${a.b}", "${V:=a-b}", "${#V}", "$V.a", "${V%.*}":
            self.assertFalse(self.is_refused(text, V="a"), text)
        self.assertFalse(self.is_refused("${a.b}"))
