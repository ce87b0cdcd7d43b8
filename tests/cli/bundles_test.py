"""Policy bundles in a real registry give the verdicts of their files, and a faulty bundle gives none."""

import gzip
import io
import json
import os
import tarfile

import pytest
from policy_samples import HOST_PID, cel_exception
from registries import MANIFEST, PASSWORD, USER, Front, b64, canonical, digest_of, running_registry
from scenario import PINNED, Scenario, dump, obj, pod, validating

CONFIG = "application/vnd.cncf.kyverno.bundle.config.v1+json"
CONTENT = "application/vnd.cncf.kyverno.bundle.content.v1.tar+gzip"
EXCUSE = cel_exception("object.metadata.name == 'agent'")
LENIENT = validating("p", "true")


def entry(path, text="", **fields):
    info = tarfile.TarInfo(path)
    info.size = len(data := text.encode())
    for name, value in fields.items():
        setattr(info, name, value)
    return info, data


def archive(entries):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        for info, data in entries:
            tar.addfile(info, io.BytesIO(data))
    return gzip.compress(buffer.getvalue(), 1)


def listed(path, document, position=0, text=None):
    return {
        "apiVersion": document["apiVersion"],
        "kind": document["kind"],
        "namespace": document["metadata"].get("namespace", ""),
        "name": document["metadata"]["name"],
        "path": path,
        "documentIndex": position,
        "digest": digest_of((text or dump(document)).encode()),
        "set": "all",
    }


def push_parts(entries, index, tag="v1", layer=None, config_type=CONFIG, **fields):
    """Returns the bundle's digest."""
    config = {"formatVersion": "1.0.0", "sets": [{"name": "all", "type": "policies"}], "resources": index} | fields
    manifest = {
        "schemaVersion": 2,
        "mediaType": MANIFEST,
        "config": registry.put_blob("bundle", canonical(config), config_type),
        "layers": [registry.put_blob("bundle", layer or archive(entries), CONTENT)],
    }
    return registry.put_manifest("bundle", tag, canonical(manifest))


def push(files, tag="v1", **options):
    """`files` has the documents of each path."""
    return push_parts(
        [entry(path, dump(*documents)) for path, documents in files.items()],
        [listed(path, one, i) for path, documents in files.items() for i, one in enumerate(documents)],
        tag,
        **options,
    )


def url(tag="v1", host=None):
    return f"oci://{(host or registry).address}/bundle:{tag}"


class Bundles(Scenario):
    def setUp(self):
        super().setUp()
        self.write("pods.yaml", pod("web"), pod("agent", hostPID=True), pod("bad", hostPID=True))
        self.files = {"pods/h\u00f4te.yaml": [HOST_PID, validating("q", "true")], "exceptions/e.yml": [EXCUSE]}
        self.digest = push(self.files)

    def is_refused(self, *texts):
        self.cli(f"apply {url()} -r pods.yaml", 2, f"cannot read {url()}", *texts)

    def test_a_tag_and_a_digest_give_the_verdicts_of_the_files(self):
        for path, documents in self.files.items():
            self.write(f"files/{path}", *documents)
        wanted = self.verdicts("apply files -r pods.yaml", 1)
        self.assertIn(("p", "agent", "skip"), wanted)
        self.assertEqual(self.verdicts(f"apply {url()} -r pods.yaml", 1), wanted)
        push({"p.yaml": [LENIENT]})
        self.assertEqual(self.verdicts(f"apply oci://{registry.address}/bundle@{self.digest} -r pods.yaml", 1), wanted)

    def test_the_other_commands_read_a_bundle(self):
        push({"p.yaml": [LENIENT]}, "v0")
        push({"e.yaml": [EXCUSE]}, "exceptions")
        self.write("p.yaml", HOST_PID)
        self.assertIn(("p", "agent", "skip"), self.verdicts(f"apply p.yaml -e {url('exceptions')} -r pods.yaml", 1))
        self.cli(f"check {url()}", 0)
        self.cli(f"diff {url('v0')} {url()} -r pods.yaml", 1, "bad", absent="agent")
        self.cli(f"explain {url()} -r pods.yaml", None, "hostPID")
        self.cli(f"autogen {url()}", 0, "CronJob")

    def test_a_message_names_the_file_in_the_bundle(self):
        push({"pods/p.yaml": [validating("p", "objct.spec")]})
        for command in f"check {url()}", f"check {url()} -o json", f"apply {url()} -r pods.yaml":
            self.cli(command, 2, f"{url()}//pods/p.yaml", absent="-bundle/")

    def test_a_file_names_a_bundle_only_with_the_flag(self):
        results = [{"policy": "p", "kind": "Pod", "resources": ["bad"], "result": "fail"}]
        with Front(registry) as front:
            test = {"policies": [url(host=front)], "resources": ["../pods.yaml"], "results": results}
            for name in "abcdef":
                self.write(f"{name}/kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", name, **test))
            self.cli("test .", 2, "a/kyverno-test.yaml:", "needs --registry")
            self.write("portcullis.yaml", {"policies": [url(host=front)], "resources": ["pods.yaml"]})
            for command in "apply", "check":
                self.cli(command, 2, "portcullis.yaml:", "policies:", "needs --registry")
            self.assertEqual(front.requests, [])
            self.cli("test . --registry", 0)
            self.assertEqual(front.requests.count("/v2/bundle/manifests/v1"), 1)
            self.cli("apply --registry", 1, "bad")
            self.cli("check --registry", 0)

    def test_diff_compares_the_bundles_of_two_revisions(self):
        push({"p.yaml": [LENIENT]}, "v0")
        self.write("portcullis.yaml", {"policies": [url("v0")], "resources": ["pods.yaml"]})
        for command in "init -q -b main", "add .", "commit -qm old":
            self.git(command)
        self.write("portcullis.yaml", {"policies": [url()], "resources": ["pods.yaml"]})
        self.cli("diff --since main --registry", 1, "bad", absent="agent")
        self.write("p.yaml", HOST_PID)
        self.write("portcullis.yaml", {"policies": ["p.yaml"], "resources": ["pods.yaml"]})
        self.cli("diff --since main", 2, "needs --registry")

    def test_the_login_and_the_allowed_hosts_are_those_of_images(self):
        with Front(registry, "tls", "bearer") as front:
            command = f"apply {url(host=front)} -r pods.yaml --registry-ca {registry.certificate}"
            self.cli(command, 2, "cannot read")
            login = {"auths": {front.address: {"auth": b64(f"{USER}:{PASSWORD}")}}}
            self.write("docker/config.json", json.dumps(login))
            with pytest.MonkeyPatch.context() as patch:
                patch.setenv("DOCKER_CONFIG", str(self.root / "docker"))
                self.cli(command, 1, "bad")
                self.cli(command + " --registry-hosts registry.test", 2, "--registry-hosts")

    def test_the_server_reads_no_bundle(self):
        with Front(registry) as front:
            self.cli(f"serve --policies {url(host=front)} --listen 127.0.0.1:0", 2, url(host=front))
            self.assertEqual(front.requests, [])

    def test_digests_are_those_of_the_documents_as_the_format_splits_them(self):
        first, second = dump(HOST_PID), dump(validating("q", "true"))
        text = f"# licence\n---\n{first}--- # next\n---\n{second.rstrip()}".replace("\n", "\r\n")
        index = [listed("p.yaml", HOST_PID), listed("p.yaml", validating("q"), 1, "---\n" + second)]
        push_parts([entry("./", type=tarfile.DIRTYPE), entry("./p.yaml", text)], index, formatVersion="1.3.0", new=1)
        self.assertIn(("p", "bad", "fail"), self.verdicts(f"apply {url()} -r pods.yaml", 1))

    def test_content_that_differs_from_its_digest_is_refused(self):
        other = archive([entry("p.yaml", dump(LENIENT))])
        for part in "/blobs/", "/manifests/":
            with Front(registry) as front:
                front.hook = lambda request, part=part: (200, {}, other) if part in request.path else None
                self.cli(f"apply oci://{front.address}/bundle@{self.digest} -r pods.yaml", 2, "has the digest")

    def test_an_index_that_differs_from_the_archive_is_refused(self):
        files, right = [entry("p.yaml", dump(HOST_PID))], listed("p.yaml", HOST_PID)
        for index, text in (
            ([], "is not in the index"),
            ([right, right], "in the index twice"),
            ([right, listed("q.yaml", EXCUSE)], "not in the archive"),
            ([listed("p.yaml", LENIENT)], "does not have the digest"),
            ([right | {"name": "q"}], "another name"),
            ([right | {"set": "other"}], "none of the bundle's sets"),
        ):
            push_parts(files, index)
            self.is_refused(text)

    def test_an_entry_outside_the_bundle_is_refused(self):
        outside = self.root / "outside.yaml"
        for extra, text in (
            (entry(f"{'../' * 9}{outside}", "a: b"), "leaves the bundle"),
            (entry(str(outside), "a: b"), "leaves the bundle"),
            (entry("link.yaml", type=tarfile.SYMTYPE, linkname=str(self.root / "pods.yaml")), "is a link"),
            (entry("up", type=tarfile.SYMTYPE, linkname=".."), "is a link"),
            (entry("link.yaml", type=tarfile.LNKTYPE, linkname="p.yaml"), "is a link"),
            (entry("pipe.yaml", type=tarfile.FIFOTYPE), "special file"),
            (entry(".hidden/q.yaml"), "is hidden"),
            (entry("q.json"), "not a .yaml"),
            (entry("./p.yaml"), "occurs twice"),
        ):
            push_parts([entry("p.yaml", dump(HOST_PID)), extra], [listed("p.yaml", HOST_PID)])
            self.is_refused(text)
            self.assertFalse(outside.exists())

    def test_limits(self):
        mebibyte = "#" * (1 << 20)
        for entries, text in (
            ([entry("big.yaml", mebibyte * 10 + "#")], '"big.yaml" is larger than the limit of 10 MiB'),
            ([entry(f"{i}.yaml", mebibyte) for i in range(101)], "limit of 100 MiB"),
            ([entry(f"{i}.yaml") for i in range(10_001)], '"10000.yaml" exceeds the limit of 10,000 entries'),
        ):
            push_parts(entries, [])
            self.is_refused(text)

    def test_other_artifacts_are_refused(self):
        for files, options, text in (
            (self.files, {"formatVersion": "2.0.0"}, 'format "2.0.0"'),
            (self.files, {"config_type": "application/vnd.cncf.kyverno.config.v1+json"}, "before 1.20"),
            (self.files, {"config_type": "application/vnd.oci.image.config.v1+json"}, "not a policy bundle"),
            (self.files, {"layer": b"text"}, "cannot unpack"),
            (self.files, {"layer": gzip.compress(b"text" * 999)}, "is damaged"),
            ({}, {}, "is empty"),
            ({"p.yaml": [PINNED]}, {}, "is not of policies.kyverno.io"),
            ({"p.yaml": [HOST_PID], "q.yaml": [LENIENT]}, {}, 'repeats "ValidatingPolicy//p"'),
        ):
            push(files, **options)
            self.is_refused(text)
        self.cli(f"apply {url('missing')} -r pods.yaml", 2, "cannot read")

    def test_nothing_stays_on_disk(self):
        (self.root / "temporary").mkdir()
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TMPDIR", str(self.root / "temporary"))
            self.cli(f"apply {url()} -r pods.yaml", 1)
        self.assertEqual(os.listdir(self.root / "temporary"), [])


@pytest.fixture(scope="module", autouse=True)
def real_registry():
    global registry
    with running_registry() as registry:
        yield
