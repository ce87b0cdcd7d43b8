"""Rules that are generated for Pod controllers never get in the way of Kubernetes' controllers (docs/autogen.md)."""

import copy
import json

from policy_samples import mutating
from registries import Registry, Webhook
from scenario import Scenario, classic, deployment, obj, pod

CEL = "policies.kyverno.io/v1"
PODS = {
    "resourceRules": [
        {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["pods"]}
    ]
}
ACCOUNT = "system:serviceaccount:kube-system:"
OWNER = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "1", "controller": True}
NOT_THE_CONTROLLER = [
    {"name": "who", "expression": f"request.?userInfo.?username.orValue('') != '{ACCOUNT}replicaset-controller'"}
]


def cel_check(**spec):
    return obj(
        CEL,
        "ValidatingPolicy",
        "p",
        spec={
            "matchConstraints": PODS,
            "validations": [{"expression": "object.spec.containers.all(c, c.image.startsWith('good'))"}],
            **spec,
        },
    )


def cel_mutation(**spec):
    patch = "[JSONPatch{op: 'add', path: '/spec/priorityClassName', value: 'low'}]"
    return obj(
        CEL,
        "MutatingPolicy",
        "p",
        spec={
            "matchConstraints": PODS,
            "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
            **spec,
        },
    )


def cel_merge(**spec):
    """A mutation that Kyverno applies to controllers too."""
    merge = {"expression": "Object{spec: Object.spec{priorityClassName: 'low'}}"}
    return cel_mutation(mutations=[{"patchType": "ApplyConfiguration", "applyConfiguration": merge}], **spec)


def classic_check(**rule):
    return classic(
        "p",
        validate={"allowExistingViolations": False, "pattern": {"spec": {"containers": [{"image": "good*"}]}}},
        **rule,
    )


def classic_mutation(**rule):
    return classic("p", mutate={"patchStrategicMerge": {"spec": {"priorityClassName": "low"}}}, **rule)


def cel_images(**spec):
    unchecked = dict.fromkeys(("mutateDigest", "verifyDigest", "required"), False)
    return cel_check(
        validations=[{"expression": "images.containers.all(i, i.contains('good'))"}],
        attestors=[{"name": "unused", "notary": {"certs": {"value": "none"}}}],
        validationConfigurations=unchecked,
        **spec,
    ) | {"kind": "ImageValidatingPolicy"}


def classic_images(**rule):
    """Denies an image without a digest."""
    return classic("p", verifyImages=[{"imageReferences": ["*"], "mutateDigest": False, "required": False}], **rule)


def with_namespaced(*policies):
    """Returns the policies, and a namespaced copy of each."""
    kinds = ["Policy" if one["kind"] == "ClusterPolicy" else "Namespaced" + one["kind"] for one in policies]
    metadata = {"name": "p", "namespace": "shop"}
    return [*policies, *(one | {"kind": kind, "metadata": metadata} for one, kind in zip(policies, kinds, strict=True))]


def workload(kind, **metadata):
    made = deployment(image="bad", replicas=2) | {"kind": kind}
    made["metadata"] |= {"namespace": "shop"} | metadata
    template = made["spec"]["template"]
    if kind == "Job":
        return made | {"apiVersion": "batch/v1", "spec": {"parallelism": 2, "template": template}}
    if kind == "CronJob":
        return made | {
            "apiVersion": "batch/v1",
            "spec": {"schedule": "* * * * *", "jobTemplate": {"spec": {"template": template}}},
        }
    return made


def pod_spec(o):
    spec = o["spec"].get("jobTemplate", o)["spec"]
    return spec["template"]["spec"] if "template" in spec else spec


EDITS = {
    "label": lambda o: o["metadata"].update(labels={"a": "b"}),
    "finalizer": lambda o: o["metadata"].update(
        finalizers=[] if o["metadata"].get("finalizers") else ["example.com/keep"]
    ),
    "orphan": lambda o: o["metadata"].pop("ownerReferences", None),
    "down": lambda o: o["spec"].update({"parallelism" if o["kind"] == "Job" else "replicas": 0}),
    "up": lambda o: o["spec"].update({"parallelism" if o["kind"] == "Job" else "replicas": 5}),
    "suspend": lambda o: o["spec"].update(suspend=not o["spec"].get("suspend")),
    "image": lambda o: pod_spec(o)["containers"][0].update(image="bad:2"),
    "node": lambda o: pod_spec(o).update(nodeSelector={"pool": "a"}),
    "other": lambda o: o["spec"].update(
        {{"Job": "backoffLimit", "CronJob": "failedJobsHistoryLimit"}.get(o["kind"], "minReadySeconds"): 3}
    ),
}


def request(o, *edits, user="ann"):
    """A CREATE without edits, and else the UPDATE that makes them."""
    new = copy.deepcopy(o)
    for name in edits:
        EDITS[name](new)
    group, _, version = o["apiVersion"].rpartition("/")
    return {
        "apiVersion": "admission.k8s.io/v1",
        "kind": "AdmissionReview",
        "request": {
            "uid": "1",
            "kind": {"group": group, "version": version, "kind": o["kind"]},
            "name": "web",
            "namespace": "shop",
            "resource": {"group": group, "version": version, "resource": o["kind"].lower() + "s"},
            "userInfo": {"username": user},
            "operation": "UPDATE" if edits else "CREATE",
            "object": new,
            "oldObject": o if edits else None,
        },
    }


class GeneratedRules(Scenario):
    def acts(self, requests, *policies):
        """For each request, whether it is denied or its Pod spec is mutated."""
        self.write("policy.yaml", obj("v1", "Namespace", "shop"), *policies)
        for i, one in enumerate(requests):
            self.write(f"{i}.json", json.dumps(one))
        files = " ".join(f"--request {i}.json" for i in range(len(requests)))
        text, answers = self.cli(f"review policy.yaml --allow-empty --defaulting off -o json {files}", None).strip(), []
        while text:
            answer, end = json.JSONDecoder().raw_decode(text)
            answers.append(answer["response"])
            text = text[end:].strip()
        self.assertEqual(len(answers), len(requests))
        self.assertEqual(
            [a for a in answers if "error" in a.get("status", {}).get("message", "").replace("validation error", "")],
            [],
        )
        return [not answer["allowed"] or "patch" in answer for answer in answers]

    def expect(self, policies, acted_on, skipped):
        for policy in policies:
            with self.subTest(policy=policy["spec"]):
                self.assertEqual(self.acts(acted_on + skipped, policy), [True] * len(acted_on) + [False] * len(skipped))

    def test_an_owned_replicaset_is_left_to_the_rule_for_pods(self):
        owned = workload("ReplicaSet", ownerReferences=[OWNER])
        owned_pod = pod(image="bad") | {"metadata": owned["metadata"]}
        self.expect(
            [cel_check(), cel_mutation(), classic_check(), classic_mutation()],
            [
                request(workload("ReplicaSet")),
                request(workload("ReplicaSet", ownerReferences=[OWNER | {"controller": False}])),
                request(workload("Deployment", ownerReferences=[OWNER])),
                request(owned_pod, user=ACCOUNT + "replicaset-controller"),
            ],
            [request(owned), request(owned, "up"), request(owned, "image"), request(owned, "orphan")],
        )

    def test_a_rule_that_names_replicasets_keeps_working(self):
        named = classic("p", "ReplicaSet", validate={"pattern": {"metadata": {"labels": {"team": "?*"}}}})
        self.expect([named], [request(workload("ReplicaSet", ownerReferences=[OWNER]))], [])

    def test_an_owner_is_not_believed_if_the_pods_may_be_exempt(self):
        owned = workload("ReplicaSet", ownerReferences=[OWNER])
        exclude = {
            "any": [
                {"subjects": [{"kind": "ServiceAccount", "namespace": "kube-system", "name": "replicaset-controller"}]}
            ]
        }
        forged = [request(owned), request(owned, "image")]
        genuine = [request(owned, user=ACCOUNT + "deployment-controller"), request(owned, "up")]
        self.expect(
            [
                cel_check(matchConditions=NOT_THE_CONTROLLER),
                cel_mutation(matchConditions=NOT_THE_CONTROLLER),
                classic_check(exclude=exclude),
                classic_mutation(exclude=exclude),
            ],
            forged,
            genuine,
        )
        exception = obj(
            CEL,
            "PolicyException",
            "e",
            spec={
                "policyRefs": [{"kind": "ValidatingPolicy", "name": "p"}],
                "matchConditions": [
                    {"name": "who", "expression": f"request.userInfo.username == '{ACCOUNT}replicaset-controller'"}
                ],
            },
        )
        self.assertEqual(self.acts(forged + genuine, cel_check(), exception), [True, True, False, False])
        not_pods = [{"name": "kind", "expression": "request.resource.resource != 'pods'"}]
        on_kind = {"all": [{"key": "{{ request.object.kind }}", "operator": "NotEquals", "value": "Pod"}]}
        self.expect([cel_check(matchConditions=not_pods), classic_check(preconditions=on_kind)], forged, genuine)
        self.write("source.yaml", cel_check(matchConditions=not_pods))
        self.assertEqual(
            self.acts(forged + genuine, self.cli("autogen --target native source.yaml", 0)), [True, True, False, False]
        )
        # No rule has seen the Deployment.
        alone = cel_check(
            matchConditions=NOT_THE_CONTROLLER, autogen={"podControllers": {"controllers": ["replicasets"]}}
        )
        self.expect([alone], genuine[:1], genuine[1:])

    def test_a_pod_is_not_patched_twice(self):
        def patching(operation, **spec):
            return cel_mutation(
                mutations=[{"patchType": "JSONPatch", "jsonPatch": {"expression": f"[JSONPatch{{{operation}}}]"}}],
                **spec,
            )

        append = "op: 'add', path: '/spec/containers/-', value: {'name': 'side', 'image': 'side'}"
        prefix = "op: 'replace', path: '/spec/containers/0/image', value: 'mirror/' + object.spec.containers[0].image"
        controllers, pods = [request(workload(kind)) for kind in ("Deployment", "Job", "CronJob")], [request(pod())]
        self.expect(
            [
                patching(append),
                patching(prefix),
                patching("op: 'remove', path: '/spec/containers/0/image'"),
                patching("op: 'add', path: '/spec/activeDeadlineSeconds', value: 60"),
            ],
            pods,
            controllers,
        )
        bare = [{"name": "bare", "expression": "object.metadata.?ownerReferences.orValue([]).size() == 0"}]
        self.expect(
            [
                cel_mutation(matchConditions=bare),
                patching("op: 'add', path: '/spec/hostname', value: object.metadata.name"),
                patching("op: 'add', path: '/metadata/finalizers', value: ['example.com/pod']"),
            ],
            pods,
            controllers,
        )
        once = [{"name": "once", "expression": "!object.spec.containers.exists(c, c.name == 'side')"}]
        self.expect([patching(append, matchConditions=once)], pods + controllers, [])
        self.write("source.yaml", patching(append))
        self.cli(
            "autogen --target native source.yaml",
            0,
            "only the Pods are mutated",
            "name: mpol-p\n",
            absent="mpol-p-defaults",
        )
        self.write("source.yaml", cel_mutation())
        self.cli("autogen --target native source.yaml", 0, "again to the Pod", "mpol-p-defaults")

    def test_a_label_of_pods_keeps_a_patch_off_the_template(self):
        def unless(label):
            return cel_mutation(
                matchConditions=[{"name": "c", "expression": f"!('{label}' in object.metadata.?labels.orValue({{}}))"}]
            )

        deployments, jobs = [request(workload("Deployment"))], [request(workload(kind)) for kind in ("Job", "CronJob")]
        self.expect([unless("job-name"), unless("batch.kubernetes.io/job-name")], deployments, jobs)
        self.expect([unless("batch.kubernetes.io/job-completion-index")], deployments, jobs)
        self.expect([unless("pod-template-hash")], jobs, deployments)
        self.expect([unless("team")], jobs + deployments, [])

    def test_the_name_of_the_request_keeps_a_patch_off_the_template(self):
        patch = {"expression": "[JSONPatch{op: 'add', path: '/spec/subdomain', value: request.name}]"}
        policy = cel_mutation(mutations=[{"patchType": "JSONPatch", "jsonPatch": patch}])
        self.expect([policy], [request(pod())], [request(workload("Deployment"))])

    def test_a_repeated_tag_is_no_change_of_the_template(self):
        def repeated(kind):
            update = request(workload(kind), "label")
            pod_spec(update["request"]["oldObject"])["containers"][0]["image"] += "@sha256:" + "a" * 64
            return update

        self.expect(
            [cel_mutation()],
            [request(workload("Deployment"), "image")],
            [repeated(kind) for kind in ("Deployment", "Job", "CronJob")],
        )
        self.expect([classic_mutation()], [repeated("Deployment")], [repeated("Job")])

    def test_a_failing_mutation_does_not_keep_a_pod(self):
        failing = {
            "patchType": "JSONPatch",
            "jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/spec/x', value: object.spec.missing}]"},
        }
        held = pod() | {"metadata": {"name": "web", "namespace": "shop", "finalizers": ["example.com/keep"]}}
        for policy in (
            cel_mutation(mutations=[failing]),
            classic("p", mutate={"patchStrategicMerge": {"spec": {"x": "{{request.object.spec.missing}}"}}}),
        ):
            self.write("policy.yaml", obj("v1", "Namespace", "shop"), policy)
            for edits, status in ((["finalizer"], 0), (["finalizer", "label"], 1), (["label"], 1)):
                self.write("request.json", json.dumps(request(held, *edits)))
                self.cli("review policy.yaml --allow-empty --request request.json", status)

    def test_apply_agrees(self):
        self.write("owned.yaml", workload("ReplicaSet", ownerReferences=[OWNER]), pod(image="good"))
        self.write("bare.yaml", workload("ReplicaSet"))
        for policy in cel_check(), classic_check():
            self.write("policy.yaml", policy)
            self.cli("apply policy.yaml -r owned.yaml", 0)
            self.cli("apply policy.yaml -r bare.yaml", 1)

    def test_a_violating_workload_can_be_wound_down(self):
        web, job = workload("Deployment", finalizers=["foregroundDeletion"]), workload("Job")
        self.expect(
            [cel_check(), cel_mutation(), classic_check(), classic_mutation()],
            [
                request(web, "down", "image"),
                request(web, "finalizer", "image"),
                request(workload("CronJob"), "suspend", "image"),
            ],
            [
                request(web, "down"),
                request(web, "down", "label"),
                request(web, "finalizer"),
                request(job, "finalizer"),
                request(job, "down"),
                request(job, "suspend"),
                request(workload("CronJob"), "suspend"),
                request(workload("StatefulSet", deletionTimestamp="2026-01-01T00:00:00Z"), "label"),
            ],
        )
        self.expect(
            [cel_check(), classic_check()],
            [request(web, "label"), request(web, "up"), request(web, "up", "finalizer")],
            [],
        )

    def test_mutations_leave_immutable_and_unchanged_templates(self):
        job = workload("Job")
        suspended = job | {"spec": job["spec"] | {"suspend": True}}
        self.expect(
            [cel_mutation(), cel_merge(), classic_mutation()],
            [request(job), request(job, "image")],
            [request(job, "label"), request(job, "up"), request(suspended, "suspend", "node")],
        )
        unchanged = [request(workload(kind), "label") for kind in ("Deployment", "CronJob")] + [
            request(workload("Deployment"), "up")
        ]
        self.expect([cel_mutation()], [], unchanged)
        self.expect([classic_mutation(), cel_merge()], unchanged, [])  # as in Kyverno

    def test_only_the_mutations_that_kyverno_extends_start_a_rollout(self):
        def merging(value="'low'", **spec):
            return mutating(
                "p", f"Object{{spec: Object.spec{{hostname: {value}}}}}", **{"matchConstraints": PODS} | spec
            )

        def through(expression):
            return merging("variables.v", variables=[{"name": "v", "expression": expression}])

        debugging = {"resourceRules": [PODS["resourceRules"][0] | {"resources": ["pods", "pods/ephemeralcontainers"]}]}
        made = [workload(kind) for kind in ("Deployment", "StatefulSet", "DaemonSet", "CronJob")]
        new = [request(one, *edits) for one in made for edits in ([], ["image"])]
        unchanged = [request(one, edit) for one in made for edit in ("label", "other")]
        extended_by_us = with_namespaced(
            cel_mutation(),
            mutating("p", "Object{metadata: Object.metadata{annotations: {'a': 'b'}}}", matchConstraints=PODS),
            merging("object.?spec.containers[0].name.orValue('')"),
            through("object.spec.containers[0].name"),
            through("object.metadata.?labels.app.orValue('')"),
            merging(matchConstraints=debugging),
        )
        self.expect(extended_by_us, new, unchanged)
        self.expect(with_namespaced(merging(), classic_mutation()), new + unchanged, [])

    def test_only_the_mutations_that_kyverno_extends_write_what_is_wrong_in_a_template(self):
        made = [request(workload(kind)) for kind in ("Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob")]
        for field, value in (
            ("hostname", "object.spec.?hostname.orValue('') + 'a'"),
            ("hostname", "object.metadata.name"),
            ("hostname", "has(object.metadata.ownerReferences) ? 'owned' : 'bare'"),
            ("activeDeadlineSeconds", "60"),
            ("restartPolicy", "'Never'"),
        ):
            patch = f"[JSONPatch{{op: 'add', path: '/spec/{field}', value: {value}}}]"
            self.expect(with_namespaced(mutating("p", patch)), [request(pod())], made)
            self.expect(with_namespaced(mutating("p", f"Object{{spec: Object.spec{{{field}: {value}}}}}")), made, [])
        deadline = classic("p", mutate={"patchStrategicMerge": {"spec": {"activeDeadlineSeconds": 60}}})
        self.expect(with_namespaced(deadline), made, [])

    def test_a_wildcard_in_the_resource_rule_turns_autogen_off(self):
        for field in ("apiVersions", "apiGroups"):
            rules = {"resourceRules": [PODS["resourceRules"][0] | {field: ["*"]}]}
            self.expect(
                with_namespaced(*(make(matchConstraints=rules) for make in (cel_check, cel_images, cel_mutation))),
                [request(pod(image="bad"))],
                [request(workload("Deployment"))],
            )

    def test_every_kind_of_policy_lets_a_workload_wind_down(self):
        checks = [cel_check(), cel_images(), classic_check(), classic_images()]
        held = [workload(kind, finalizers=["a/b"]) for kind in ("Deployment", "StatefulSet", "Job", "CronJob")]
        self.expect(
            with_namespaced(*checks, cel_mutation(), cel_merge(), classic_mutation()),
            [request(one) for one in held],
            [request(one, "finalizer") for one in held]
            + [request(one, "down") for one in held[:3]]
            + [request(workload("ReplicaSet", ownerReferences=[OWNER]), user=ACCOUNT + "deployment-controller")],
        )

    def test_no_kind_of_check_believes_an_owner_if_the_pods_may_be_exempt(self):
        owned = workload("ReplicaSet", ownerReferences=[OWNER])
        forged = [request(owned), request(owned, "image")]
        genuine = [request(owned, user=ACCOUNT + "deployment-controller")]
        exclude = {"any": [{"subjects": [{"kind": "Group", "name": "system:serviceaccounts:kube-system"}]}]}
        policies = [classic_check(exclude=exclude), classic_images(exclude=exclude)]
        owner = "{{request.object.metadata.ownerReferences[0].kind || ''}}"
        unowned = {"all": [{"key": owner, "operator": "NotEquals", "value": "ReplicaSet"}]}
        policies += [classic_check(preconditions=unowned), classic_images(preconditions=unowned)]
        good = {"spec": {"containers": [{"image": "good*"}]}}
        has_owner = {"metadata": {"ownerReferences": [{"kind": "ReplicaSet"}]}}
        for check in (
            {"anyPattern": [has_owner, good]},
            {"pattern": good | {"metadata": {"=(ownerReferences)": [{"kind": "ReplicaSet"}]}}},
        ):
            policies.append(classic("p", validate={"allowExistingViolations": False, **check}))
        for expression in (
            NOT_THE_CONTROLLER[0]["expression"],
            "dyn(object)['kind'] != 'Pod'",
            "[object].all(o, o.kind != 'Pod')",
            "object.kind != 'Pod'",
            "request.kind.kind != 'Pod'",
            "has(object.metadata.ownerReferences)",
            "!object.metadata.ownerReferences.exists(o, o.kind == 'ReplicaSet')",
        ):
            conditions = [{"name": "c", "expression": expression}]
            policies += [cel_check(matchConditions=conditions), cel_images(matchConditions=conditions)]
        self.expect(with_namespaced(*policies), forged, genuine)

    def test_an_owner_is_not_believed_if_the_server_may_exempt_the_pods(self):
        owned = workload("ReplicaSet", ownerReferences=[OWNER])
        registry = Registry(self.root)
        for policy in with_namespaced(cel_check(), cel_images(), classic_check(), classic_images()):
            for flag, answer in (
                ("--exclude-usernames=nobody", "^allowed"),
                (f"--exclude-usernames={ACCOUNT}replicaset-*", "^denied"),
                ("--exclude-groups=system:serviceaccounts:kube-system", "^denied"),
            ):
                with self.subTest(policy=policy, flag=flag), Webhook(registry, [policy], flag) as server:
                    self.assertRegex(server.ask(owned), answer)
        self.write("request.json", json.dumps(request(owned)))
        conditions = json.dumps([{"name": "c", "expression": "request.userInfo.username != 'nobody'"}])
        for data, status in (({}, 0), ({"matchConditions": conditions}, 1)):
            configuration = obj("v1", "ConfigMap", "kyverno", metadata={"namespace": "kyverno"}, data=data)
            self.write("policy.yaml", classic_check(), configuration)
            self.cli("review policy.yaml --allow-empty --request request.json --endpoint /validate/fail", status)

    def test_an_older_pod_can_lose_its_finalizer(self):
        old = pod(image="bad") | {
            "metadata": {"name": "web", "namespace": "shop", "finalizers": ["batch.kubernetes.io/job-tracking"]}
        }
        self.expect(
            [cel_mutation(), classic_mutation()],
            [request(old), request(old, "finalizer", "image")],
            [request(old, "finalizer")],
        )

    def random_request(self):
        pick = self.random
        metadata = {
            "ownerReferences": [OWNER | {"controller": pick.random() < 0.8}],
            "finalizers": ["a/b"],
            "deletionTimestamp": "2026-01-01T00:00:00Z",
        }
        made = workload(
            pick.choice(["Deployment", "ReplicaSet", "ReplicaSet", "Job", "CronJob"]),
            **{key: value for key, value in metadata.items() if pick.random() < 0.4},
        )
        if made["apiVersion"] == "batch/v1" and pick.random() < 0.5:
            made["spec"]["suspend"] = True
        user = pick.choice(["ann", "ann", ACCOUNT + "deployment-controller", "system:kube-controller-manager"])
        absent = {"Job": set(), "CronJob": {"down", "up"}}.get(made["kind"], {"suspend"})
        return request(made, *pick.sample(sorted(EDITS.keys() - absent), pick.choice([0, 1, 1, 1, 2, 3])), user=user)

    def test_native_policies_skip_the_same_requests(self):
        def is_stray(request):
            """The Deployment controller sends no ReplicaSet without a controller. Only the webhook would keep its template."""
            owners = request["object"]["metadata"].get("ownerReferences", [])
            return (
                request["kind"]["kind"] == "ReplicaSet"
                and request["userInfo"]["username"] != "ann"
                and not any(owner["controller"] for owner in owners)
            )

        drawn = [self.random_request() for _ in range(120)]
        replicasets = {"podControllers": {"controllers": ["replicasets"]}}
        for make in cel_check, cel_mutation, cel_merge:
            requests = [one for one in drawn if make is cel_check or not is_stray(one["request"])]
            for source in (
                make(),
                make(matchConditions=NOT_THE_CONTROLLER),
                make(matchConditions=NOT_THE_CONTROLLER, autogen=replicasets),
            ):
                self.write("source.yaml", source)
                native = self.cli("autogen --target native source.yaml", 0)
                ours, theirs = self.acts(requests, source), self.acts(requests, native)
                self.assertEqual(set(ours), {False, True})
                self.assertEqual(
                    [one for one, a, b in zip(requests, ours, theirs, strict=True) if a != b][:1], [], source
                )

    def test_variables_that_double_at_each_step_are_not_written_out(self):
        def chain(length):
            variables = [{"name": "v0", "expression": "object.spec"}] + [
                {"name": f"v{n + 1}", "expression": f"true ? variables.v{n} : variables.v{n}"} for n in range(length)
            ]
            return cel_check(variables=variables, validations=[{"expression": f"has(variables.v{length}.hostPID)"}])

        self.write("pod.yaml", pod())
        self.write("short.yaml", chain(3))
        self.cli("autogen short.yaml", 0, "object.spec.template.spec")
        self.write("long.yaml", chain(40))
        self.cli("autogen long.yaml", 1, "more than 1 MiB")
        self.cli("apply long.yaml -r pod.yaml", 1)
