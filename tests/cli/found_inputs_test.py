"""No manifest vanishes from a search, and its encoding never matters."""

import os
from unittest import mock

from scenario import Scenario, dump, pod

APPLY = "apply --pss baseline --strict -r"
BAD = pod("bad", hostPID=True)


class IgnoredByGit(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        self.write("good.yaml", pod())
        self.write("apps/good.yaml", pod("other"))
        self.write("apps/bad.yaml", BAD)

    def test_only_what_git_ignores_is_left_out(self):
        for rules, encoding, status in (
            ("bad.yaml\n", "utf-8", 0),
            ("bad.yaml\r\n", "utf-8-sig", 0),
            ("apps/\n", "utf-8", 0),
            ("bad.yaml\r\n", "utf-16", 1),
            ("apps//bad.yaml\n", "utf-8", 1),
            ("bad.yaml\n!apps/*.yaml\n", "utf-8", 1),
        ):
            (self.root / ".gitignore").write_bytes(rules.encode(encoding))
            self.cli(f"{APPLY} .", status)

    def test_a_tracked_file_is_read(self):
        self.write(".gitignore", "apps/\n")
        self.git("add -f apps/bad.yaml")
        self.cli(f"{APPLY} .", 1, "2 resources")

    def test_a_named_path_is_read(self):
        for rules in "apps/\n", "apps/*\n", "*\n":
            self.write(".gitignore", rules)
            for path in "apps", "apps/bad.yaml", "'apps/*.yaml'":
                self.cli(f"{APPLY} {path}", 1, "Pod/default/bad")

    def test_nothing_is_ignored_without_a_working_git(self):
        self.write(".gitignore", "bad.yaml\n")
        with mock.patch.dict(os.environ, PATH=""):
            self.cli(f"{APPLY} .", 1)
        self.write(".git/config", "[broken")
        self.cli(f"{APPLY} .", 1)


class Depth(Scenario):
    def test_a_directory_that_is_too_deep_is_an_error(self):
        self.write("apps/good.yaml", pod())
        self.write("apps" + "/d" * 256 + "/bad.yaml", BAD)
        self.cli(f"{APPLY} apps", 1)
        self.write("apps" + "/d" * 257 + "/bad.yaml", BAD)
        for path in "apps", "'apps/**/*.yaml'":
            self.cli(f"{APPLY} {path}", 2, "more than 256 levels deep")
        self.cli(f"{APPLY} apps --exclude d", 0)


class Encodings(Scenario):
    def test_each_reader_decodes_the_file(self):
        ignore = "# portcullis:ignore pss-host-namespaces because it profiles the node\n---\n"
        for encoding in "utf-8-sig", "utf-16":
            for name, text in ("pod.yaml", ignore + dump(BAD)), ("vars.yaml", "a: 2\n"), ("broken.yaml", "a: b: c\n"):
                (self.root / name).write_bytes(text.encode(encoding))
            self.cli(f"{APPLY} pod.yaml --allow-ignores", 0)
            self.assertEqual(self.cli("cel eval --vars vars.yaml a+1", 0), "3\n")
            self.cli(f"{APPLY} broken.yaml", 2, "| a: b: c")
