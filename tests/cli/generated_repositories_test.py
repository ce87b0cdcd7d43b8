"""In generated repositories no planted mistake passes, and neither spelling nor the environment matters. Needs helm and kubectl.

PORTCULLIS_ROUNDS sets the number of repositories. With more than the default, every site of each is planted.
"""

import json
import os
import shutil
import subprocess

from generated_repositories import URL, Repository
from scenario import BINARY, ROUNDS, SEED, Object, Scenario, obj

APPLY = ["apply", "--pss", "baseline", "--render", "--strict", "-o", "json"]
SAMPLE = 8


class Generated(Scenario):
    def setUp(self) -> None:
        super().setUp()
        for name, url in ("home", URL), ("elsewhere", "https://git.example/shop/elsewhere.git"):
            self.git(f"init -q -b main {name}")
            self.git(f"-C {name} remote add origin {url}")
        self.home = self.root / "home"

    def check(
        self, repository: Repository, *words: str, directory: str = "home", **variables: str
    ) -> tuple[int, Object]:
        for entry in self.home.iterdir():
            if entry.is_dir() and entry.name != ".git":
                shutil.rmtree(entry)
        repository.write(self.home)
        done = subprocess.run(
            [BINARY, *words],
            cwd=self.root / directory,
            env={**os.environ, **variables},
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        self.output = done.stderr[-1500:]
        return done.returncode, json.loads(done.stdout)

    def plant(self, has_baseline: bool) -> None:
        for number in range(ROUNDS):
            seed = f"{SEED} {has_baseline} {number}"
            words = [*APPLY, "--validate=strict", "--accept", "missing-schemas", "-r", "."]
            clean = Repository(seed, has_holes=has_baseline)
            if has_baseline:
                words += ["--baseline", f"../baseline{number}.yaml"]
                self.assertEqual(self.check(clean, *words, "--update-baseline")[0], 0, f"{seed}\n{self.output}")
            self.assertEqual(self.check(clean, *words)[0], 0, f"{seed}\n{self.output}")
            self.git("-C home add -A")
            self.git("-C home commit -qm clean")
            sites = range(len(clean.sites))
            # The last sites are the holes, one of which is in every sample.
            partly = [index for index in sites if clean.sites[index].kind.startswith(("partly", "indirectly"))][
                number::3
            ]
            for index in (
                sites if ROUNDS > 3 else [*self.random.sample(sites, SAMPLE - len(partly)), *partly, sites[-1 - number]]
            ):
                site = clean.sites[index]
                is_narrowed_too = ROUNDS > 3 or site.kind.startswith("indirectly") or self.random.random() < 0.25
                for flags in ([], ["--changed-since", "HEAD"]) if is_narrowed_too else ([],):
                    with self.subTest(seed=seed, site=site, flags=flags):
                        status, report = self.check(
                            Repository(seed, planted=frozenset({index}), has_holes=has_baseline), *words, *flags
                        )
                        self.assertEqual(status, site.status, self.output)
                        if site.file:
                            self.assertEqual(
                                {row["location"]["file"] for row in report["results"] if row["result"] == "fail"},
                                {site.file},
                            )

    def test_a_planted_mistake_never_passes(self) -> None:
        self.plant(has_baseline=False)

    def test_nor_does_it_after_a_baseline(self) -> None:
        self.plant(has_baseline=True)

    def test_a_report_replaces_no_file_of_the_repository(self) -> None:
        repository = Repository(str(SEED), str(SEED), has_holes=True)
        repository.put("other/operations.yaml", "- {op: remove, path: /a}\n")
        repository.write(self.home)
        reports = [f"-o=json={file}" for file in repository.files if not file.endswith((".sh", ".tpl"))]
        done = subprocess.run(
            [BINARY, *APPLY[:3], "-r", ".", *reports], cwd=self.home, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 2)
        self.assertEqual(
            [file for file, text in repository.files.items() if (self.home / file).read_text() != text], [], done.stderr
        )

    def outcome(self, repository: Repository, words: list[str], directory: str = "home", **variables: str) -> Object:
        status, report = self.check(
            repository, *words, os.path.relpath(self.home, self.root / directory), directory=directory, **variables
        )
        rows = sorted(
            (row["policy"], *row["resource"].values(), row["result"], row["message"], row["location"].get("path", ""))
            for row in report["results"]
        )
        return {"status": status, "rows": rows, "unchecked": report["summary"].get("unchecked")}

    def test_spelling_and_environment_change_nothing(self) -> None:
        self.write(
            "kubeconfig",
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "a",
                "contexts": [{"name": "a", "context": {"namespace": "from-kubeconfig"}}],
            },
        )
        self.write(
            "gitconfig", '[url "https://git.example/mirror/renamed"]\n\tinsteadOf = https://git.example/shop/home\n'
        )
        other = str(self.root / "elsewhere")
        environments = [
            {"KUBECONFIG": str(self.root / "kubeconfig"), "GIT_CONFIG_GLOBAL": str(self.root / "gitconfig")},
            {"HELM_NAMESPACE": "from-helm", "HELM_KUBECONTEXT": "a", "HELM_DEBUG": "true"},
            {"GIT_DIR": other + "/.git", "GIT_WORK_TREE": other, "GIT_INDEX_FILE": other + "/index"},
        ]
        invalid = obj(
            "batch/v1",
            "Job",
            "once",
            spec={"template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "a"}]}}},
        )
        for number in range(ROUNDS):
            seed = f"{SEED} {number}"
            planted = frozenset(index for index in range(len(Repository(seed).sites)) if self.random.random() < 0.2)
            plain, respelled = Repository(seed, planted=planted), Repository(seed, seed, planted)
            for repository in plain, respelled:
                repository.put("manual/" + repository.name("job"), invalid)
            for words in [*APPLY, "-r"], ["validate", "--render", "--strict", "-o", "json"]:
                with self.subTest(seed=seed, command=words[0]):
                    expected = self.outcome(plain, words)
                    self.assertTrue(expected["rows"])
                    self.assertEqual(self.outcome(respelled, words), expected, "respelled")
                    directory = self.random.choice([".", "elsewhere", "home/cluster"])
                    self.assertEqual(
                        self.outcome(plain, words, directory, **environments[number % 3]), expected, f"in {directory}"
                    )
