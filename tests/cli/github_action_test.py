"""The action's Check step in a pull request of a private repository, against a git server on loopback. package_test has its other cases."""

import base64
import http.server
import os
import subprocess
import threading

from scenario import BINARY, PINNED, ROOT, Scenario, pod

import yaml

TOKEN = "job-token"
LOGIN = "Basic " + base64.b64encode(f"x-access-token:{TOKEN}".encode()).decode()


class PrivateGit(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.logins += self.headers.get_all("Authorization", [])
        if self.headers.get_all("Authorization") != [LOGIN]:
            self.wfile.write(b'HTTP/1.0 401 Unauthorized\r\nWWW-Authenticate: Basic realm="git"\r\n\r\n')
            return
        path, _, query = self.path.partition("?")
        request = {
            "GIT_PROJECT_ROOT": str(self.server.root),
            "GIT_HTTP_EXPORT_ALL": "1",
            "PATH_INFO": path,
            "QUERY_STRING": query,
            "REQUEST_METHOD": self.command,
            "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            "PATH": os.environ["PATH"],
        }
        self.wfile.write(
            b"HTTP/1.0 200 OK\r\n"
            + subprocess.run(["git", "http-backend"], input=body, env=request, capture_output=True).stdout
        )

    do_POST = do_GET


class Action(Scenario):
    def setUp(self):
        super().setUp()
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), PrivateGit)
        self.server.root, self.server.logins = self.root, []
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        self.write("bin/portcullis", f'#!/bin/sh\nenv >>"$HOME/seen"\nexec {BINARY} "$@"\n')
        (self.root / "bin/portcullis").chmod(0o755)
        self.write("shop/policy.yaml", PINNED)
        self.write("shop/pod.yaml", pod(image="app:latest"))
        self.git("-C shop init -qb main")
        self.git("-C shop config uploadpack.allowFilter true")
        self.git("-C shop config uploadpack.allowAnySHA1InWant true")
        self.commit_configuration("pod.yaml")
        self.git("-C shop checkout -qb change")
        self.write("shop/good.yaml", pod())
        self.commit_configuration("good.yaml")  # the change tries to hide the violation

    def commit_configuration(self, resource):
        self.write("shop/portcullis.yaml", {"policies": ["policy.yaml"], "resources": [resource]})
        self.git("-C shop add .")
        self.git("-C shop commit -qm change")

    def check_out(self, options="--depth=1"):
        self.git(f"clone -q {options} file://{self.root}/shop checkout")
        self.git(f"-C checkout remote set-url origin {self.url}/shop")

    def run_step(self, text, token=TOKEN, directory="checkout", **variables):
        step = next(
            step
            for step in yaml.safe_load((ROOT / "action.yml").read_text())["runs"]["steps"]
            if step.get("id") == "check"
        )
        runner = {name: token if value == "${{ github.token }}" else "" for name, value in step["env"].items()} | {
            "PATH": f"{self.root}/bin:{os.environ['PATH']}",
            "HOME": str(self.root),
            "RUNNER_TEMP": str(self.root),
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_BASE_REF": "main",
            "GITHUB_SERVER_URL": self.url,
            "GITHUB_STEP_SUMMARY": f"{self.root}/summary",
            "GITHUB_OUTPUT": f"{self.root}/output",
        }
        done = subprocess.run(
            ["bash", "-e", "-c", step["run"]],
            cwd=self.root / directory,
            env=runner | variables,
            capture_output=True,
            text=True,
            timeout=300,
        )
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn(text, done.stdout, done.stderr)

    def rename_configuration(self, *branches):
        for branch in branches:
            self.git(f"-C shop checkout -q {branch}")
            self.git("-C shop mv portcullis.yaml portcullis.yml")
            self.git("-C shop commit -qm rename")
        self.git("-C shop checkout -q change")
        self.check_out()

    def test_both_branches_have_the_short_name(self):
        self.rename_configuration("main", "change")
        self.run_step("::error file=pod.yaml")
        self.assertIn("good.yaml", self.read("checkout/portcullis.yml"))

    def test_only_the_target_has_the_short_name(self):
        self.rename_configuration("main")
        self.run_step("::error file=pod.yaml")
        self.assertFalse((self.root / "checkout/portcullis.yml").exists())

    def test_configuration_above_the_working_directory(self):
        self.check_out()
        self.write("checkout/apps/portcullis.yml", {"resources": ["../good.yaml"]})
        self.run_step("::error file=pod.yaml", directory="checkout/apps")

    def test_working_directory_is_no_checkout(self):
        self.run_step("set the input working-directory", directory=".")

    def test_checkout_without_credentials(self):
        self.check_out()
        self.write(".gitconfig", "[credential]\nhelper = store\n")
        self.run_step("::error file=pod.yaml")
        self.assertNotIn(TOKEN, self.read("seen") + self.read("checkout/.git/config"))
        self.assertFalse((self.root / ".git-credentials").exists())

    def test_checkout_with_credentials(self):
        self.check_out()
        self.git(f"-C checkout config http.{self.url}/.extraheader 'Authorization: {LOGIN}'")
        self.run_step("::error file=pod.yaml", token="of-another-repository")

    def test_partial_clone(self):
        self.check_out("--depth=1 --filter=blob:none")
        self.run_step("::error file=pod.yaml")

    def test_token_goes_only_to_github(self):
        self.check_out()
        self.run_step("::error title=Portcullis::cannot fetch main", GITHUB_SERVER_URL="https://github.example")
        self.assertEqual(self.server.logins, [])


class Workflows(Scenario):
    def test_the_container_may_create_network_namespaces(self):
        options = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())["jobs"]["checks"]["container"][
            "options"
        ]
        self.assertIn("--cap-add SYS_ADMIN --cap-add NET_ADMIN", options)
