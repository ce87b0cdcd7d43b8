"""The safe defaults hold for the namespaced kinds too, and `apply` decides as the webhook does."""

from admission_samples import Admission, checking, exception_for, in_shop, matching
from policy_samples import deny, merging, mutating, with_spec
from registries import cel_images, classic_images
from safe_debugging_test import BAD, GOOD, PRIVILEGED, UNPRIVILEGED, Debugging, each, of_pods
from safe_deletions_test import URL, Deletions, cleanup, deleting
from safe_validations_test import DIGEST, DROPS, KEY, braced, dropping
from scenario import classic, deployment, obj, pod

CONTROLLER = "system:serviceaccount:kube-system:deployment-controller"


def in_both_scopes(*policies):
    """Returns each cluster-wide policy, and its namespaced form for the namespace `shop`."""
    kinds = {"ClusterPolicy": "Policy", "ClusterCleanupPolicy": "CleanupPolicy"}
    return [
        *policies,
        *(in_shop(one) | {"kind": kinds.get(one["kind"], "Namespaced" + one["kind"])} for one in policies),
    ]


class Validations(Admission):
    def assert_tells_apart(self, policy, denied, admitted, *context):
        """Checks the verdicts of the webhook and of `apply` on two objects."""
        with self.subTest(policy):
            for item, is_admitted in (denied, False), (admitted, True):
                self.assertEqual(self.admits([policy, *context], item), is_admitted)
                outcomes = {row["result"] for row in self.results([policy, *context], item)["results"]}
                self.assertEqual(outcomes <= {"pass", "skip"}, is_admitted, outcomes)

    def test_a_bare_digest(self):
        shop = "registry.example.com/shop"
        covered, other = (in_shop(pod(image=name + DIGEST)) for name in (shop, shop + "-tools"))
        for policy in in_both_scopes(
            classic_images(KEY, imageReferences=[shop + ":*"]),
            cel_images(KEY, matchImageReferences=[{"glob": shop + ":*"}]),
        ):
            self.assert_tells_apart(policy, covered, other)

    def test_a_wildcard(self):
        for policy in in_both_scopes(classic("p", validate=deny("ALL", "AnyNotIn", braced(DROPS)))):
            self.assert_tells_apart(policy, dropping("*"), dropping("ALL"))

    def test_a_failed_lookup_in_a_loop(self):
        lookup = {"name": "found", "configMap": {"name": braced("request.object.metadata.name"), "namespace": "shop"}}
        unless_trusted = deny(braced("found.data.trusted"), "NotEquals", "yes")["deny"]["conditions"]
        loop = {"list": "request.object.spec.containers", "preconditions": unless_trusted, "deny": {}}
        known = in_shop(obj("v1", "ConfigMap", "known", data={"trusted": "yes"}))
        for policy in in_both_scopes(classic("p", context=[lookup], validate={"foreach": [loop]})):
            self.assert_tells_apart(policy, in_shop(pod("unknown")), in_shop(pod("known")), known)

    def test_the_reason_of_an_exception(self):
        item, pods = in_shop(pod()), matching("pods")
        images = cel_images(KEY, matchConstraints=pods, matchImageReferences=[{"glob": "*"}])
        for policy in in_both_scopes(checking(pods, "false"), with_spec(images, validations=[{"expression": "false"}])):
            exception = exception_for(policy["kind"], policy["metadata"]["name"], validations=[{"expression": "false"}])
            with self.subTest(policy["kind"]):
                codes = [
                    self.response([policy, exception], item, old)["status"]["code"]
                    for old in (None, in_shop(pod(image="app:0")))
                ]
                self.assertEqual(codes, [422, 403])


class DebugContainers(Debugging):
    def test_an_old_violation(self):
        for policy in in_both_scopes(
            classic("p", validate={"podSecurity": {"level": "baseline", "version": "latest"}})
        ):
            self.assertFalse(self.may_debug(policy, BAD, **PRIVILEGED))
            self.assertTrue(self.may_debug(policy, GOOD))

    def test_a_cel_policy(self):
        images = cel_images(
            KEY,
            matchConstraints=matching("pods"),
            matchImageReferences=[{"glob": "*"}],
            validationConfigurations=dict.fromkeys(["mutateDigest", "verifyDigest", "required"], False),
            validations=[{"expression": each(UNPRIVILEGED)}],
        )
        for policy in in_both_scopes(of_pods(each(UNPRIVILEGED)), images):
            with self.subTest(policy["kind"]):
                self.assertFalse(self.may_debug(policy, GOOD, **PRIVILEGED))
                self.assertTrue(self.may_debug(policy, GOOD))


class Mutations(Admission):
    def changes_spec(self, policy, new, old=None, user="ann"):
        """Returns whether the hostname is set, after checking that the webhook and `apply` agree."""
        paths = self.patched_paths([policy], new, old, user=user)
        self.write("old.yaml", old or new)
        self.write("user.yaml", obj("cli.kyverno.io/v1alpha1", "UserInfo", "u", userInfo={"username": user}))
        output = self.results([policy], new, "-u user.yaml" + (" --operation UPDATE --old old.yaml" if old else ""))
        is_set = any(path.endswith("/hostname") for path in paths)
        self.assertEqual(any("hostname" in str(one["object"]) for one in output.get("patched", [])), is_set, output)
        return is_set

    def test_the_spec_of_a_pod(self):
        old = in_shop(pod())
        for policy in in_both_scopes(
            merging("p", {"spec": {"hostname": "a"}}),
            mutating("p", "Object{spec: Object.spec{hostname: 'a'}}", matchConstraints=matching("pods")),
        ):
            with self.subTest(policy["kind"]):
                self.assertFalse(self.changes_spec(policy, in_shop(old, labels={"a": "b"}), old))
                self.assertTrue(self.changes_spec(policy, in_shop(pod(image="app:2")), old))

    def test_the_template_of_a_replicaset(self):
        item = in_shop(deployment()) | {"kind": "ReplicaSet"}
        patch = "[JSONPatch{op: 'add', path: '/spec/template/spec/hostname', value: 'a'}]"
        for policy in in_both_scopes(
            merging("p", {"spec": {"template": {"spec": {"hostname": "a"}}}}, "ReplicaSet"),
            mutating("p", patch, matchConstraints=matching("replicasets", group="apps")),
        ):
            with self.subTest(policy["kind"]):
                self.assertFalse(self.changes_spec(policy, item, user=CONTROLLER))
                self.assertTrue(self.changes_spec(policy, item))


class FailedCalls(Deletions):
    def test_a_call_of_a_service(self):
        allowed = " --allow-http inventory.example --allow-http-in-namespaced-policies"
        for policy in in_both_scopes(deleting(f"http.Get('{URL}').?keep.orValue(false) == false")):
            with self.subTest(policy["kind"]):
                self.assertTrue(self.deletes([policy], self.answering(200, {"keep": False}) + allowed), self.messages)
                self.assertFalse(self.deletes([policy], self.answering(503, {}) + allowed))

    def test_a_default(self):
        path = "/api/v1/namespaces/shop/services/owner"
        context = [{"name": "owner", "apiCall": {"urlPath": path, "jmesPath": "kind", "default": "none"}}]
        unless_owned = deny(braced("owner"), "Equals", "none")["deny"]["conditions"]
        for policy in in_both_scopes(cleanup(context=context, conditions=unless_owned)):
            for status in 200, 404, 503:
                answer = {"urlPath": path, "response": {"statusCode": status, "body": {"kind": "Status"}}}
                self.write(
                    "c.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"apiCallResponses": [answer]})
                )
                with self.subTest(kind=policy["kind"], status=status):
                    self.assertEqual(self.deletes([policy], "--context-file c.yaml"), status == 404, self.messages)
                    self.assertEqual("replaces only a 404" in self.messages, status == 503, self.messages)
