"""What Kyverno pipelines use: git URLs, generated exceptions, `create` and logging flags."""

import base64
import functools
import http.server
import threading

from scenario import PINNED, ROOT, Scenario, classic, deployment, native, obj, pod, validating

import yaml


class PrivateRepository(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        self.server.requests.append(self.path)
        if self.headers["Authorization"] == "Basic " + base64.b64encode(b"ci:token").decode():
            super().do_GET()
        else:
            self.send_error(403)

    def log_message(self, *_):
        pass


class Pipelines(Scenario):
    def setUp(self):
        super().setUp()
        self.write("p/policy.yaml", PINNED)
        self.write("p/app.yaml", pod(image="app:latest"))

    def serve_repositories(self):
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(PrivateRepository, directory=self.root)
        )
        server.requests = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def test_git_urls(self):
        self.cli("create test -p policy.yaml -r app.yaml --fail pinned,main,web,default,Pod -o p/kyverno-test.yaml", 0)
        for command in ("init -qb main", "add .", "commit -qm strict", "checkout -qb lax"):
            self.git(command)
        self.write("p/policy.yaml", validating("pinned", "true"))
        for command in ("commit -qam lax", "clone -q --bare . team/repo", "-C team/repo update-server-info"):
            self.git(command)
        server = self.serve_repositories()
        url, login = f"http://127.0.0.1:{server.server_port}/team/repo", "--username ci --password token"
        for suffix, status in (
            ("", 1),
            ("/lax", 0),
            ("/p -b lax", 0),
            ("//p/policy.yaml", 1),
            ("/missing", 2),
            ("/missing -b main", 2),
            ("//../..", 2),
        ):
            self.cli(f"apply {url}{suffix} -r p/app.yaml {login}", status)
        self.cli(f"test {url}/p --git-branch main {login} --strict", 0, "1 tests passed")
        self.cli(f"check {url.replace('//', '//ci:hunter2@')}", 2, "403", absent="hunter2")
        for command in (f"apply {url} -r {url}", f"apply {url} -r {url} -v -o json", f"test {url}"):
            self.cli(f"{command} {login}", None, f"{url}//p/", absent="/1-repo")
        self.cli(f"apply {url} -r {url} -o sarif {login}", 1, '"p/app.yaml"')
        self.cli(f"apply p -r {url} --fix", 2, "--fix")
        self.write("portcullis.yaml", {"policies": [f"file://{self.root}/team/repo//p"]})
        self.cli("apply -r p/app.yaml", 1)

    def test_a_git_login_goes_to_only_one_server(self):
        for command in (
            "init -qb main",
            "add .",
            "commit -qm all",
            "clone -q --bare . a/b",
            "-C a/b update-server-info",
        ):
            self.git(command)
        servers = [self.serve_repositories(), self.serve_repositories()]
        own, other = (f"http://127.0.0.1:{server.server_port}" for server in servers)
        login = "--username ci --password token"
        self.cli(f"apply {own}/a/b -r {other}/a/b {login}", 2, own, other, "credential helper")
        self.cli(f"apply {own}/a/b -r {other.replace('//', '//ci:hunter2@')}/a/b {login}", 2, other, absent="hunter2")
        environments = {"prod": {"resources": ["p/app.yaml"], "policies": [f"{other}/a/b"]}}
        self.write("portcullis.yaml", {"policies": [f"{own}/a/b"], "environments": environments})
        self.cli(f"apply {login}", 2, own, other)
        self.assertEqual([server.requests for server in servers], [[], []])
        self.cli(f"apply {own}/a/b -r file://{self.root}/a/b//p/app.yaml --no-config {login}", 1, "fail: 1")

    def test_generated_exceptions_exempt_only_the_failures(self):
        standards = classic("standards", validate={"podSecurity": {"level": "restricted", "version": "latest"}})
        self.write("policy.yaml", PINNED, standards, validating("never", "object.spec.containers.size() == 0"))
        self.write("app.yaml", pod("a", "app:latest", hostPID=True), deployment("a", "app:latest"))
        for flags in ("", "--output-format json"):
            self.write(
                "e.yaml",
                self.cli(
                    f"apply policy.yaml -r app.yaml --generate-exceptions --now 2099-01-01T00:00:00Z {flags}",
                    1,
                    "2099-01-31T000000Z",
                    "--exception-namespace",
                ),
            )
            self.cli("apply policy.yaml -r app.yaml -e e.yaml", 0, "skip: 6")
        self.write("app.yaml", pod("a-x1", "app:latest"), pod("b", "app:latest"))
        self.cli("apply policy.yaml -r app.yaml -e e.yaml", 1, "fail: 3", "skip: 3")
        self.cli("apply policy.yaml -r app.yaml --generate-exceptions --generated-exception-ttl 0", 1, absent="ttl")
        self.write("policy.yaml", *native("never", "false"))
        self.cli("apply policy.yaml -r app.yaml --generate-exceptions", 1, "2 failures of native policies")

    def test_no_exception_is_generated_for_a_check_without_a_control(self):
        self.write("policy.yaml", classic("p", validate={"podSecurity": {"level": "baseline", "version": "latest"}}))
        probing = [{"name": "app", "image": "app:1", "livenessProbe": {"tcpSocket": {"host": "db", "port": 1}}}]
        self.write("app.yaml", pod("a", containers=probing), pod("b", containers=probing, hostPID=True))
        self.assertEqual(self.cli("apply policy.yaml -r app.yaml --generate-exceptions", 1, "2 failures of a Pod"), "")

    def test_no_exception_is_generated_for_an_object_that_a_policy_does_not_delete(self):
        example = ROOT / "examples/guide/failed-pods"
        spec = {
            "schedule": "0 3 * * *",
            "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
            "conditions": {"all": [{"key": "{{ target.status.phase }}", "operator": "Equals", "value": "Failed"}]},
        }
        self.write("deleting.yaml", (example / "policy.yaml").read_text())
        self.write("cleanup.yaml", obj("kyverno.io/v2", "ClusterCleanupPolicy", "failed-pods", spec=spec))
        self.write("app.yaml", (example / "resources.yaml").read_text())
        self.write("never.yaml", validating("never", "false"))
        for policy in "deleting.yaml", "cleanup.yaml":
            command = f"apply {policy} never.yaml -r app.yaml --generate-exceptions"
            exceptions = yaml.safe_load_all(self.cli(command, 1, "1 failure of deleting or cleanup policies"))
            self.assertEqual([one["spec"]["policyRefs"][0]["name"] for one in exceptions], ["never", "never"])

    def test_created_files_are_usable(self):
        self.cli(
            "create exception e --namespace shop --policy-rules pinned,main --any kind=Pod,name=w* --background=false -o e.yaml",
            0,
        )
        self.cli("apply p/policy.yaml -r p/app.yaml -e e.yaml", 0, "skip: 1")
        self.write(
            "policy.yaml",
            classic(
                "p", validate={"message": "{{ request.userInfo.username }} {{ request.a }} {{ request.b }}", "deny": {}}
            ),
        )
        self.cli("create user-info -u ci -g a,b -c view -o user.yaml", 0)
        self.cli("create values -g request.a=one --resource p,web,request.b=two -n shop,tier=a -o values.yaml", 0)
        self.cli("apply policy.yaml -r p/app.yaml -u user.yaml -f values.yaml", 1, "ci one two")
        role = yaml.safe_load(self.cli("create cluster-role r -g apps --resources deployments --verbs get,list", 0))
        self.assertEqual(
            role["rules"], [{"apiGroups": ["apps"], "resources": ["deployments"], "verbs": ["get", "list"]}]
        )
        self.cli("create metrics-config -i shop", 0, '"include":["shop"]')
        for wrong in (
            "test --pass a,b",
            "values -g a",
            "exception e",
            "exception e --policy-rules p,r --any colour=red",
        ):
            self.cli(f"create {wrong}", 2)

    def test_an_unused_kubeconfig_is_accepted(self):
        self.cli(f"test {ROOT}/examples/kyverno --kubeconfig absent", 0, "passed")
        self.cli("create user-info -u ann --kubeconfig=absent", 0, "ann")
        for command in "jp query --kubeconfig absent", "jp --kubeconfig=absent query", "--kubeconfig test jp query":
            self.cli(f"{command} -i p/app.yaml metadata.name", 0, "web")
        self.cli("--kubeconfig absent apply p/policy.yaml --cluster", 2, "absent")
        self.cli("--kubeconfig absent check p/policy.yaml", 2, "unknown option --kubeconfig")
        self.cli("--kubeconfig test", 2, "needs a subcommand")

    def test_logging_flags_and_version(self):
        self.cli("--logtostderr apply --log_dir logs p/policy.yaml --stderrthreshold=2 -r p/app.yaml", 1, "fail: 1")
        self.cli("version", 0, "\nVersion: ")
        self.cli("test --help", 0, "--verbose")
