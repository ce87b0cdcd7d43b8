"""The steps of the release workflow push the image and the chart to a real registry on loopback, and sign both."""

import json
import os
import pathlib
import re
import tarfile

import unit
from registries import INDEX, Cosign, Front, running_registry
from scenario import BINARY, ROOT

import yaml

VERSION = yaml.safe_load((ROOT / "deploy/chart/Chart.yaml").read_text())["appVersion"]


class Publish(unit.Case):
    def make_image(self):
        """The second executable differs only in the number of its machine."""
        program = bytearray(pathlib.Path(BINARY).read_bytes())
        program[18] = 0xB7 if program[18] == 0x3E else 0x3E
        (self.directory / "other").write_bytes(program)
        self.call(ROOT / "package/make-image", BINARY, "other", f"portcullis-{VERSION}-linux.image.tar")

    def test_the_chart_installs_the_signed_image(self):
        self.make_image()
        with running_registry() as registry, Front(registry) as front:
            signer, stranger = Cosign(front, "signer"), Cosign(front, "stranger")
            environment = signer.environment | {"PLAIN_HTTP": "yes", "TMPDIR": os.environ.get("TMPDIR", "/tmp")}
            output = self.call(
                ROOT / "package/publish",
                ".",
                f"{registry.address}/Owner/portcullis",
                f"--key={signer.prefix}.key",
                "--use-signing-config=false",
                "--tlog-upload=false",
                env=environment,
            )
            image, chart = (line.split()[1] for line in output.splitlines()[-2:])
            _, headers, index = registry.call("GET", f"/v2/owner/portcullis/manifests/{VERSION}", Accept=INDEX)
            self.assertEqual(image, f"{registry.address}/owner/portcullis@{headers['Docker-Content-Digest']}")
            self.assertEqual(
                sorted(one["platform"]["architecture"] for one in json.loads(index)["manifests"]), ["amd64", "arm64"]
            )
            for signed in image, chart.removeprefix("oci://"):
                self.call(
                    "cosign", "verify", "--insecure-ignore-tlog", f"--key={signer.prefix}.pub", signed, env=environment
                )
            with self.assertRaises(AssertionError):
                stranger.run("verify", "--insecure-ignore-tlog", f"--key={stranger.prefix}.pub", image)

            def images(source, *options):
                text = self.call("helm", "template", "--plain-http", source, *options, env=environment)
                return {line.split('"')[1] for line in text.splitlines() if line.strip().startswith("image: ")}

            self.assertEqual(images(f"oci://{registry.address}/owner/portcullis/charts/portcullis:{VERSION}"), {image})
            archive = f"portcullis-{VERSION}.tgz"
            self.assertEqual(images(archive, "--set=image.tag=next"), {f"{registry.address}/owner/portcullis:next"})
            self.assertLessEqual(
                {"portcullis/LICENSE", "portcullis/NOTICE"}, set(self.call("tar", "-tf", archive).split())
            )
            self.assertEqual(images(archive, "--set=image=mirror.example.com/p"), {f"mirror.example.com/p:{VERSION}"})
        self.call("sha256sum", "--check", "SHA256SUMS")

    def test_two_builds_never_share_a_reference(self):
        (self.directory / "other").write_bytes(pathlib.Path(BINARY).read_bytes() + b"\0")
        with running_registry() as registry:
            repository = f"{registry.address}/portcullis"
            first, again, other = (
                self.call(
                    ROOT / "package/push-image", program, repository, env=os.environ | {"PLAIN_HTTP": "yes"}
                ).split()[-1]
                for program in (BINARY, BINARY, "other")
            )
            self.assertEqual(first, again)
            self.assertNotEqual(first, other)
            self.assertTrue(first.startswith(f"{repository}:{VERSION}-"), first)
            tags = json.loads(registry.call("GET", "/v2/portcullis/tags/list")[2])["tags"]
            self.assertEqual({f"{repository}:{tag}" for tag in tags}, {first, other})
            self.assertIn(
                f'image: "{other}"', self.call("helm", "template", ROOT / "deploy/chart", f"--set=image={other}")
            )
            self.assertIn("has a tag", self.call(ROOT / "package/push-image", BINARY, f"{repository}:latest", status=2))

    def test_the_image_has_a_temporary_directory_and_names_its_libraries(self):
        self.call(ROOT / "package/make-image", BINARY, "image.tar")
        with tarfile.open(self.directory / "image.tar") as image:
            (name,) = json.load(image.extractfile("manifest.json"))[0]["Layers"]
            with tarfile.open(fileobj=image.extractfile(name)) as layer:
                self.assertEqual(layer.getmember("tmp").mode, 0o1777)
                self.assertRegex(layer.extractfile("etc/debian_version").read().decode(), r"^\d+")
                self.assertRegex(
                    layer.extractfile("var/lib/dpkg/status").read().decode(),
                    r"Package: libssl-dev\n(.+\n)*Source: openssl \(3\.",
                )
                notices = layer.extractfile("usr/share/doc/portcullis/copyright").read().decode()
                listed = re.findall(r"^Package: (.*)", layer.extractfile("var/lib/dpkg/status").read().decode(), re.M)
        self.assertLess({"libc6-dev", "curl", "ca-certificates", "tzdata"}, set(listed))
        for name in listed:
            self.assertTrue(f"=\n{name}\n\n" in notices and f"\n  {name}, from " in notices, name)
        for text in (
            (ROOT / "NOTICE").read_text(),
            "GNU LESSER GENERAL PUBLIC LICENSE",
            "Mozilla Public License Version 2.0",
            "/package/glibc/2.",
        ):
            self.assertTrue(text in notices, text)

    def test_outdated_parts_get_a_warning(self):
        """The real apt reads a repository in the test's directory."""
        self.write("sources.list", f"deb [trusted=yes] file:{self.directory}/repository ./\n")
        self.write(
            "repository/Packages",
            "".join(
                f"Package: {name}\nVersion: {version}\nArchitecture: all\nFilename: a.deb\nSize: 1\n\n"
                for name, version in {
                    "libssl-dev": "9:1",
                    "libcurl4-openssl-dev": "9:1",
                    "ca-certificates": "9:1",
                    "libyaml-dev": "0.0.1",
                    "bash": "9:1",
                }.items()
            ),
        )
        self.write("apt.conf", f'Dir::Etc "{self.directory}"; Dir::Cache "{self.directory}";\n')
        (self.directory / "lists/partial").mkdir(parents=True)
        environment = os.environ | {
            "APT_CONFIG": f"{self.directory}/apt.conf",
            "PORTCULLIS_APT_LISTS": f"{self.directory}/lists",
        }
        (self.directory / "program").write_bytes(pathlib.Path(BINARY).read_bytes()[:4096])

        def build():
            return self.call(ROOT / "package/make-image", "program", "image.tar", env=environment)

        self.assertNotIn("warning:", build())
        self.call("apt-get", "update", "-o", f"Dir::State::lists={self.directory}/lists", env=environment)
        os.utime(self.directory / "program", (0, 0))
        output = build()
        self.assertIn("apt-get install --only-upgrade libssl-dev libcurl4-openssl-dev ca-certificates\n", output)
        self.assertIn("libyaml-dev was updated after program was built", output)

    def test_a_private_copy_keeps_its_name_out_of_the_public_log(self):
        steps = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())["jobs"]["release"]["steps"]
        (script,) = (step["run"] for step in steps if "IS_PRIVATE" in step.get("env", {}))
        self.write("dev", '#!/bin/sh\nshift 2\necho "unsigned=$UNSIGNED" "$@"\n')
        (self.directory / "dev").chmod(0o755)
        for is_private, key, expected in (
            ("false", "", "^unsigned=$"),
            ("true", "", "^unsigned=yes$"),
            ("true", "a", "^unsigned= --key=.*--tlog-upload=false"),
        ):
            self.call(
                "sh",
                "-ec",
                script,
                env=os.environ | {"RUNNER_TEMP": ".", "IS_PRIVATE": is_private, "COSIGN_PRIVATE_KEY": key},
            )
            self.assertRegex((self.directory / "notes").read_text(), expected)
