"""Cloud logins against loopback mocks. Registries are reached through a loopback proxy, which answers for every host itself."""

import os
import urllib.parse
from unittest import mock

import pytest
from registries import PASSWORD, Front, Key, b64, classic_images, openssl, problem, reply, running_registry
from scenario import Scenario, pod

HOSTS = {
    "amazon": "000000000000.dkr.ecr.xx-test-1.amazonaws.com",
    "google": "test-docker.pkg.dev",
    "azure": "test.azurecr.io",
    "github": "ghcr.io",
}
REGIONAL = "docker.xx-test1.rep.pkg.dev"
USERS = {
    "amazon": "AWS",
    "google": "oauth2accesstoken",
    "azure": "00000000-0000-0000-0000-000000000000",
    "github": "unset",
}
IDENTITY = PASSWORD + "+identity"
KEYS = {"AccessKeyId": "id", "SecretAccessKey": "secret"}


def token_services(request):
    form, headers = dict(urllib.parse.parse_qsl(request.body.decode())), request.headers
    assumed = {"AssumeRoleWithWebIdentityResult": {"Credentials": KEYS | {"SessionToken": "session"}}}
    is_valid, answer = {
        "/sts/": (
            form.get("WebIdentityToken") == IDENTITY and headers["Accept"] == "application/json",
            {"AssumeRoleWithWebIdentityResponse": assumed},
        ),
        "/agent": (headers["Authorization"] == IDENTITY, KEYS | {"Token": "session"}),
        "/ecr/": (
            headers["X-Amz-Security-Token"] == "session"
            and headers.get_all("Content-Type") == ["application/x-amz-json-1.1"]
            and "/xx-test-1/ecr/aws4_request" in headers["Authorization"],
            {"authorizationData": [{"authorizationToken": b64("AWS:" + PASSWORD)}]},
        ),
        "/computeMetadata/v1/instance/service-accounts/default/token": (
            headers["Metadata-Flavor"] == "Google",
            {"access_token": PASSWORD, "expires_in": 600},
        ),
        "/tenant/oauth2/v2.0/token": (
            form.get("client_assertion") == IDENTITY,
            {"access_token": "entra", "expires_in": 600},
        ),
        "/oauth2/exchange": (
            form.get("access_token") == "entra" and form["service"] == HOSTS["azure"],
            {"refresh_token": PASSWORD},
        ),
    }[request.path]
    return reply(answer) if is_valid else reply({}, 400)


class CloudLogins(Scenario):
    def setUp(self):
        super().setUp()
        self.front, self.cloud, proxy = (self.enterContext(Front(registry, *traits)) for traits in (["tls"], [], []))

        def tunnel(request):
            request.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            self.front.finish_request(request.connection, request.client_address)

        proxy.hook, self.cloud.hook = tunnel, token_services
        token, url = self.root / "token", self.cloud.url
        token.write_text(IDENTITY + "\n")
        kept = {
            name: value
            for name, value in os.environ.items()
            if name in ("PATH", "DOCKER_CONFIG") or name.endswith("SAN_OPTIONS")
        }
        self.enterContext(
            mock.patch.dict(
                os.environ,
                kept,
                clear=True,
                HTTPS_PROXY=proxy.url,
                SSL_CERT_FILE=str(registry.certificate),
                GITHUB_TOKEN=PASSWORD,
                AWS_ENDPOINT_URL_STS=url + "/sts",
                AWS_ENDPOINT_URL_ECR=url + "/ecr",
                AWS_ROLE_ARN="role",
                AWS_WEB_IDENTITY_TOKEN_FILE=str(token),
                AWS_CONTAINER_CREDENTIALS_FULL_URI=url + "/agent",
                AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=str(token),
                GCE_METADATA_HOST=self.cloud.address,
                AZURE_AUTHORITY_HOST=url,
                PORTCULLIS_ACR_ENDPOINT=url,
                AZURE_CLIENT_ID="client",
                AZURE_TENANT_ID="tenant",
                AZURE_FEDERATED_TOKEN_FILE=str(token),
            )
        )
        self.write("policy.yaml", classic_images(key.public, imageReferences=["*"]))
        self.apply("registry.test", "default", 0)  # proves that the proxy is used, before any other name is
        self.logins = set()
        self.front.hook = self.require_login

    def require_login(self, request):
        given = request.headers["Authorization"]
        self.logins.add(given)
        if any(
            request.headers["Host"] == host and given == "Basic " + b64(f"{USERS[name]}:{PASSWORD}")
            for name, host in HOSTS.items()
        ):
            return None
        return problem(401, "UNAUTHORIZED", WWW_Authenticate="Basic")

    def apply(self, host, providers, status, *texts):
        self.write("pod.yaml", pod(image=host + "/app:v1"))
        self.cli(
            f"apply policy.yaml -r pod.yaml --registry --registry-hosts {host} --registry-providers {providers}",
            status,
            *texts,
            absent=PASSWORD,
        )

    def test_each_provider_logs_in_once(self):
        for provider, host in HOSTS.items():
            self.apply(host, provider, 0)
        self.assertEqual(len(self.cloud.requests), 5, self.cloud.requests)

    def test_a_policy_can_name_the_provider(self):
        self.write(
            "policy.yaml",
            classic_images(key.public, imageReferences=["*"], imageRegistryCredentials={"providers": ["google"]}),
        )
        self.apply(HOSTS["google"], "default", 0)

    def test_eks_pod_identity(self):
        del os.environ["AWS_WEB_IDENTITY_TOKEN_FILE"]
        self.apply(HOSTS["amazon"], "amazon", 0)
        self.assertEqual(self.cloud.requests, ["/agent", "/ecr/"])

    def test_only_configured_providers_and_their_own_hosts(self):
        for provider, host in HOSTS.items():
            self.apply(host, "default", 1, "UNAUTHORIZED")
            self.apply("registry.test", provider, 1, "UNAUTHORIZED")
        self.assertEqual((self.cloud.requests, self.logins), ([], {None}))

    def ignore_outages(self):
        policy = classic_images(key.public, imageReferences=["*"])
        policy["spec"]["failurePolicy"] = "Ignore"
        self.write("policy.yaml", policy)

    def test_only_a_provider_that_is_down_is_an_outage(self):
        self.ignore_outages()
        for status, exit_status in ((503, 0), (403, 1)):
            self.cloud.hook = lambda _, status=status: reply({}, status, Retry_After="60")
            for provider in ("amazon", "google", "azure"):
                self.apply(HOSTS[provider], provider, exit_status, f"provider {provider}", f"status {status}")

    def test_a_throttled_call_is_repeated_and_then_an_outage(self):
        for path, error in (
            ("/sts/", {"Error": {"Code": "Throttling"}}),
            ("/ecr/", {"__type": "com.amazonaws.ecr#ThrottlingException"}),
        ):
            once = {path: reply(error, 400)}
            self.cloud.hook = lambda request, once=once: once.pop(request.path, None) or token_services(request)
            self.apply(HOSTS["amazon"], "amazon", 0)
            self.assertFalse(once)
        self.ignore_outages()
        for code, exit_status in ("ThrottlingException", 0), ("AccessDeniedException", 1):
            self.cloud.hook = lambda _, code=code: reply(
                {"__type": code, "message": "Throttling"}, 400, Retry_After="60"
            )
            self.apply(HOSTS["amazon"], "amazon", exit_status, code)

    def test_a_regional_endpoint_of_google_gets_its_login(self):
        with mock.patch.dict(HOSTS, google=REGIONAL):
            self.apply(REGIONAL, "google", 0)

    def test_a_provider_that_is_down_hides_no_answer(self):
        def ask_for_token(request):
            if request.path.startswith("/token"):
                return reply({"token": "public"})
            challenge = f'Bearer realm="https://{HOSTS["google"]}/token"'
            return (
                None
                if request.headers["Authorization"] == "Bearer public"
                else problem(401, "UNAUTHORIZED", WWW_Authenticate=challenge)
            )

        self.front.hook, self.cloud.hook = ask_for_token, lambda _: reply({}, 503, Retry_After="60")
        self.apply(HOSTS["google"], "google", 0)
        self.ignore_outages()
        for image in (
            f"unsigned@{registry.push('unsigned')}",
            "unsigned:v1",
            "missing:v1",
            "missing@sha256:" + "0" * 64,
        ):
            self.write("pod.yaml", pod(image=f"{HOSTS['google']}/{image}"))
            self.cli(
                f"apply policy.yaml -r pod.yaml --registry --registry-hosts {HOSTS['google']} --registry-providers google",
                1,
                "failed to verify image",
            )

    def test_failures_are_not_quoted_and_redirects_not_followed(self):
        self.cloud.hook = lambda _: reply({"error_description": IDENTITY}, 307, Location="/elsewhere")
        for provider in ("amazon", "google", "azure"):
            self.apply(HOSTS[provider], provider, 1, "status 307")
        self.assertNotIn("/elsewhere", self.cloud.requests)


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global key, registry
    with running_registry() as registry:
        names = ",".join("DNS:" + name for name in ["registry.test", REGIONAL, *HOSTS.values()])
        openssl(
            "req",
            "-x509",
            "-key",
            registry.directory / "tls.key",
            "-subj",
            "/CN=registry",
            "-addext",
            "subjectAltName=" + names,
            "-out",
            registry.certificate,
        )
        key = Key(registry.directory / "key")
        registry.sign("app", registry.push("app"), key)
        yield
