"""The metadata of images that are built for several platforms, from a real registry on loopback."""

import json

import pytest
from registries import INDEX, MANIFEST, canonical, running_registry
from scenario import Scenario, classic, obj, pod, validating

METADATA = "image.GetMetadata(object.spec.containers[0].image)"
USERS = f"""cel.bind(m, {METADATA}, has(m.platforms)
  ? m.platforms.map(p, image.GetMetadata(p.reference).config.config.User) : [m.config.config.User])"""


def stored(document, **more):
    data = canonical({"schemaVersion": 2} | document)
    digest = registry.put_manifest("app", "latest", data)
    return {"mediaType": document["mediaType"], "digest": digest, "size": len(data)} | more


def built(platform, user):
    system, architecture = platform.split("/")
    described = {"os": system, "architecture": architecture}
    configuration = canonical(described | {"config": {"User": user}})
    blob = registry.put_blob("app", configuration, "application/vnd.oci.image.config.v1+json")
    return stored({"mediaType": MANIFEST, "config": blob, "layers": []}, platform=described)


def index(*entries):
    return stored({"mediaType": INDEX, "manifests": entries})


def name_of(descriptor):
    return f"{registry.address}/app@{descriptor['digest']}"


class Platforms(Scenario):
    def run_policy(self, policy, descriptor, status, *texts):
        self.write("policy.yaml", policy)
        self.write("pod.yaml", pod(image=name_of(descriptor)))
        self.cli("apply policy.yaml -r pod.yaml --registry", status, *texts)

    def holds(self, expression, descriptor):
        self.run_policy(validating("p", expression), descriptor, 0, "pass: 1")

    def test_every_platform_is_listed_in_order(self):
        arm, intel = built("linux/arm64", "root"), built("linux/amd64", "app")
        image = index(built("unknown/unknown", "attestation"), arm, intel)
        self.holds(f"{USERS} == ['root', 'app'] && {METADATA}.config.config.User == 'app'", image)
        self.holds(
            f"{METADATA}.platforms[0] == dyn(json.unmarshal('{json.dumps(arm | {'reference': name_of(arm)})}'))", image
        )

    def test_an_image_without_an_index_has_no_list(self):
        self.holds(f"!has({METADATA}.platforms) && {USERS} == ['app']", built("linux/arm64", "app"))

    def test_a_nested_index_hides_no_platform(self):
        inner = index(built("linux/amd64", "app"), built("linux/arm64", "root"))
        self.holds(f"{USERS} == ['first', 'app', 'root']", index(built("linux/s390x", "first"), index(inner)))
        self.run_policy(validating("p", f"size({USERS}) > 0"), index(*[inner] * 33), 1, "more than 32 nested indexes")

    def test_a_long_index_hides_no_platform(self):
        image = index(*[built("linux/amd64", "app")] * 200, built("linux/arm64", "root"))
        self.holds(f"{USERS}[200] == 'root' && !has({METADATA}.platformsOmitted)", image)

    def test_a_media_type_hides_no_platform(self):
        odd = built("linux/arm64", "root") | {"mediaType": "application/example"}
        other = built("linux/arm64", "other")
        del other["platform"]
        image = index(built("linux/amd64", "app"), odd, other | {"mediaType": "application/example"})
        self.holds(f"{USERS} == ['app', 'root']", image)

    def test_without_amd64_the_first_real_platform_counts(self):
        attestation = built("unknown/unknown", "attestation")
        image = index(attestation, built("windows/amd64", "first"), built("linux/arm64", "second"))
        self.holds(f"{METADATA}.config.config.User == 'first'", image)
        context = [{"name": "data", "imageRegistry": {"reference": "{{ request.object.spec.containers[0].image }}"}}]
        policy = classic(
            "c", context=context, validate={"message": "user {{ data.configData.config.User }}", "deny": {}}
        )
        self.run_policy(policy, image, 1, "user first")
        self.run_policy(validating("p", f"size({USERS}) > 0"), index(attestation), 1, "no image for any platform")

    def test_a_context_file_gives_platforms(self):
        platforms = [{"reference": "app@arm", "size": 1, "platform": {"os": "linux", "architecture": "arm64"}}]
        images = [
            {"image": "app:1", "platforms": platforms},
            {"image": "app@arm", "config": {"config": {"User": "root"}}},
            {"image": "large:1", "platformsOmitted": "too many"},
        ]
        self.write("context.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"images": images}))
        self.write(
            "policy.yaml",
            validating("p", f"{USERS} == ['root']", "image.GetMetadata('large:1').platformsOmitted != ''"),
        )
        self.write("pod.yaml", pod())
        self.cli("apply policy.yaml -r pod.yaml --context-file context.yaml", 0, "pass: 1")


@pytest.fixture(scope="module", autouse=True)
def shared_registry():
    global registry
    with running_registry() as registry:
        yield
