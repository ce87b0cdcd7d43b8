"""Which roles a requester has, by the bindings among the inputs. tests/e2e/admission/cases/roles.py does the same in a cluster."""

from scenario import Object, Scenario, classic, obj

RBAC = "rbac.authorization.k8s.io/v1"
KINDS = {"resources": {"kinds": ["ConfigMap", "PriorityClass"]}}
ADMINS = {"any": [KINDS | {"clusterRoles": ["cluster-admin"]}]}


def binding(namespace: str, role_kind: str = "ClusterRole") -> Object:
    return obj(
        RBAC,
        "RoleBinding" if namespace else "ClusterRoleBinding",
        "b",
        metadata={"namespace": namespace} if namespace else {},
        roleRef={"kind": role_kind, "name": "cluster-admin"},
        subjects=[{"kind": "User", "name": "dana"}],
    )


def policy(**rule: object) -> Object:
    made = classic("p", "ConfigMap", validate={"deny": {}})
    made["spec"]["background"] = False
    made["spec"]["rules"][0] |= {"match": {"any": [KINDS]}} | rule
    return made


def denying_if_in(variable: str, role: str) -> Object:
    condition = {"key": role, "operator": "AnyIn", "value": "{{ " + variable + " || `[]` }}"}
    return policy(validate={"deny": {"conditions": {"all": [condition]}}})


class RolesOfRequester(Scenario):
    def assert_denied(self, expected: str, *documents: Object) -> None:
        self.write("p.yaml", *documents)
        self.write(
            "r.yaml",
            *(obj("v1", "ConfigMap", name, metadata={"namespace": name}) for name in ("sandbox", "prod")),
            obj("scheduling.k8s.io/v1", "PriorityClass", "cluster", value=1),
        )
        self.write("u.yaml", obj("cli.kyverno.io/v1alpha1", "UserInfo", "u", userInfo={"username": "dana"}))
        verdicts = self.verdicts("apply p.yaml -r r.yaml -u u.yaml")
        self.assertCountEqual([name for _, name, result in verdicts if result == "fail"], expected.split())

    def test_match(self) -> None:
        self.assert_denied("sandbox", policy(match=ADMINS), binding("sandbox"))
        self.assert_denied("sandbox prod cluster", policy(match=ADMINS), binding(""))

    def test_exclude(self) -> None:
        self.assert_denied("prod cluster", policy(exclude=ADMINS), binding("sandbox"))

    def test_exception(self) -> None:
        spec = {"background": False, "exceptions": [{"policyName": "p", "ruleNames": ["*"]}], "match": ADMINS}
        exception = obj("kyverno.io/v2", "PolicyException", "e", spec=spec)
        self.assert_denied("prod cluster", policy(), exception, binding("sandbox"))

    def test_variable(self) -> None:
        self.assert_denied("sandbox", denying_if_in("request.clusterRoles", "cluster-admin"), binding("sandbox"))

    def test_role_counts_everywhere_with_its_namespace(self) -> None:
        self.assert_denied(
            "sandbox prod cluster", denying_if_in("request.roles", "sandbox:cluster-admin"), binding("sandbox", "Role")
        )
