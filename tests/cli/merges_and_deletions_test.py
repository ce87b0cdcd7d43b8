"""The order of merged lists, null keys, and `images` in a deletion: in the classic engine, and in what `convert` makes of the rule."""

import json

from policy_samples import deny, merging
from scenario import ROUNDS, Scenario, classic, deployment, obj, pod

NULL = "{{ request.object.metadata.labels.missing || `null` }}"


def container(name, **fields):
    return {"name": name, "image": "example.com/app:1"} | fields


def pod_spec(item):
    return item["spec"].get("template", item)["spec"]


class Converted(Scenario):
    def both(self, *policies):
        """The files of the policies and of their conversions."""
        self.write("old.yaml", *policies)
        self.write("new.yaml", self.cli("convert old.yaml --max-objects 40 --keep-init-order", 0))
        return "old.yaml", "new.yaml"

    def patched(self, file, *objects, flags=""):
        self.write("objects.yaml", *objects)
        changed = json.loads(self.cli(f"apply {file} -r objects.yaml -o json --validate=off {flags}", 0)).get(
            "patched", []
        )
        by_name = {one["object"]["metadata"]["name"]: one["object"] for one in changed}
        return [by_name.get(one["metadata"]["name"], one) for one in objects]


class Merges(Converted):
    def init_order(self, file, item, flags=""):
        return "".join(one["name"] for one in pod_spec(self.patched(file, item, flags=flags)[0])["initContainers"])

    def test_a_patch_that_states_an_order_gets_it(self):
        given = pod(initContainers=[container(name) for name in "abc"])
        for items, wanted in (
            ([{"name": "a"}, container("x")], "axbc"),
            ([{"name": "c"}], "cab"),
            ([container("c", tty=True), container("b", tty=True)], "cba"),
            ([{"(name)": "b", "tty": True}, container("x"), {"name": "c"}], "xcab"),
            ([container("c", tty=True)], "abc"),
            ([container("x")], "xabc"),
            ([{"(name)": "c", "tty": True}, {"(name)": "b", "tty": True}], "abc"),
        ):
            for file in self.both(merging("p", {"spec": {"initContainers": items}})):
                self.assertEqual(self.init_order(file, given), wanted, (file, items))

    def test_deleting_an_item_states_no_order(self):
        self.write(
            "p.yaml",
            merging("p", {"spec": {"initContainers": [{"name": "a", "$patch": "delete"}, container("c", tty=True)]}}),
        )
        self.assertEqual(self.init_order("p.yaml", pod(initContainers=[container(name) for name in "abc"])), "bc")

    def test_each_element_of_a_loop_can_move_to_the_front(self):
        loop = {
            "list": "['b', 'c']",
            "order": "Ascending",
            "patchStrategicMerge": {"spec": {"initContainers": [{"name": "{{ element }}"}]}},
        }
        self.write("p.yaml", classic("p", mutate={"foreach": [loop]}))
        self.assertEqual(self.init_order("p.yaml", pod(initContainers=[container(name) for name in "abc"])), "cba")

    def test_random_orders_of_nested_lists(self):
        def entries(least):
            return [
                {"name": name, "value": "1"} for name in self.random.sample("ABCDEF", self.random.randint(least, 5))
            ]

        for _ in range(ROUNDS):
            stated = entries(2)
            first = [one["name"] for one in stated]
            pods = [pod(f"p{at}", containers=[container("app", env=entries(1))]) for at in range(12)]
            wanted = [
                first + [one["name"] for one in item["spec"]["containers"][0]["env"] if one["name"] not in first]
                for item in pods
            ]
            for file in self.both(merging("p", {"spec": {"containers": [{"(name)": "*", "env": stated}]}})):
                self.assertEqual(
                    [
                        [one["name"] for one in item["spec"]["containers"][0]["env"]]
                        for item in self.patched(file, *pods)
                    ],
                    wanted,
                    file,
                )

    def test_only_an_existing_pod_or_job_keeps_its_order(self):
        spec = pod(initContainers=[container(name) for name in "abc"])["spec"]
        template = {"metadata": {"labels": {"app": "web"}}, "spec": spec}
        items = {"initContainers": [{"name": "c"}]}
        for kind, patch, item, wanted in (
            ("Pod", {"spec": items}, pod(**spec), "abc"),
            (
                "Job",
                {"spec": {"template": {"spec": items}}},
                obj("batch/v1", "Job", "j", spec={"template": template}),
                "abc",
            ),
            ("Deployment", {"spec": {"template": {"spec": items}}}, deployment(template=template), "cab"),
        ):
            self.write("before.yaml", item)
            item["metadata"]["labels"] = {"new": "yes"}
            for file in self.both(merging("p", patch, kind)):
                self.assertEqual(
                    (self.init_order(file, item), self.init_order(file, item, "--operation UPDATE --old before.yaml")),
                    ("cab", wanted),
                    (file, kind),
                )

    def test_an_item_with_a_null_key_adds_nothing_and_loses_nothing(self):
        own = {
            "volumes": [{"name": "v", "emptyDir": {}}],
            "imagePullSecrets": [{"name": "s"}],
            "hostAliases": [{"ip": "10.0.0.1"}],
            "containers": [container("app", env=[{"name": "A"}], volumeMounts=[{"name": "v", "mountPath": "/v"}])],
        }
        patch = {
            "volumes": [{"name": NULL, "emptyDir": {"medium": "Memory"}}],
            "imagePullSecrets": [{"name": NULL}],
            "hostAliases": [{"ip": NULL, "hostnames": ["a"]}],
            "containers": [
                {
                    "name": "app",
                    "env": [{"name": NULL, "value": "b"}],
                    "volumeMounts": [{"name": "v", "mountPath": NULL}],
                },
                container(NULL),
            ],
        }
        self.write("p.yaml", merging("p", {"spec": patch}))
        full, bare = self.patched("p.yaml", pod("full", **own), pod("bare"), flags="--defaulting=off")
        self.assertEqual(full["spec"], own)
        self.assertEqual({key: items for key, items in bare["spec"].items() if items and key != "containers"}, {})


class Deletions(Converted):
    REGISTRIES = "images.containers.*.registry"

    def denied(self, file, operation):
        self.write(
            "objects.yaml",
            pod("good", "example.com/app:1"),
            pod("bad", "other.example/app:1"),
            deployment("bad-workload", "other.example/app:1"),
        )
        return [
            name
            for _, name, result in self.verdicts(f"apply {file} -r objects.yaml --operation {operation} --allow-empty")
            if result in ("fail", "error")
        ]

    def test_a_rule_about_images_lets_a_violating_pod_go(self):
        foreign = deny(f"{{{{ {self.REGISTRIES} }}}}", "AnyNotIn", ["example.com"])
        for body in (
            {"validate": foreign},
            {"preconditions": foreign["deny"]["conditions"], "validate": {"deny": {}}},
            {
                "context": [{"name": "hosts", "variable": {"jmesPath": self.REGISTRIES, "default": []}}],
                "validate": deny("{{ hosts }}", "AnyNotIn", ["example.com"]),
            },
            {
                "validate": {
                    "foreach": [
                        {"list": "images.containers.*"} | deny("{{ element.registry }}", "NotEquals", "example.com")
                    ]
                }
            },
        ):
            for file in self.both(classic("p", **body)):
                self.assertEqual(
                    (self.denied(file, "CREATE"), self.denied(file, "DELETE")),
                    (["bad", "bad-workload"], []),
                    (file, body),
                )

    def test_missing_images_alone_block_no_deletion(self):
        # Kyverno denies every deletion here: by an error, and by the default.
        plain, defaulted = (
            classic(
                "p", validate=deny(f"{{{{ images.containers.app.registry{default} }}}}", "NotEquals", "example.com")
            )
            for default in ("", " || ''")
        )
        self.write("plain.yaml", plain)
        for file in ("plain.yaml", *self.both(defaulted)):
            self.assertEqual(self.denied(file, "DELETE"), ["bad", "bad-workload"], file)
        self.assertEqual(self.denied(self.both(plain)[1], "DELETE"), [])

    def test_check_warns_where_missing_images_matter(self):
        def policy(key, operations=()):
            made = classic("p", validate=deny(f"{{{{ {key} }}}}", "AnyNotIn", ["example.com"]))
            made["spec"]["rules"][0]["match"]["any"][0]["resources"] |= {"operations": operations} if operations else {}
            return made

        warning, path = "`images` is missing in a DELETE request", "images.containers.app.registry"
        for warned in policy(path), policy(self.REGISTRIES, ["DELETE"]):
            self.write("p.yaml", warned)
            self.cli("check p.yaml", 0, warning)
        for quiet in policy(path, ["CREATE", "UPDATE"]), policy(self.REGISTRIES):
            self.write("p.yaml", quiet)
            self.cli("check p.yaml", 0, absent=warning)
