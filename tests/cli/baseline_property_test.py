"""If an edit breaks a requirement that the object met before, the run is red, however the rule is spelt.

Moving the file and editing what no failing rule reads stay green. Each topic of spellings.py gets PORTCULLIS_ROUNDS seeded objects.
"""

import json
import shutil

from scenario import ROUNDS, Scenario, pod
from spellings import PARAMS, TOPICS, workload

APPLY = "apply policies.yaml -r app --baseline known.yaml"


class Property(Scenario):
    def failing(self, command):
        results = json.loads(self.cli(command + " -o json", None))["results"]
        return {(row["policy"], row["resource"]["name"]) for row in results if row["result"] in ("fail", "error")}

    def test_there_are_200_spellings(self):
        self.assertGreaterEqual(sum(len(list(topic.spellings(name))) for name, topic in TOPICS.items()), 200)

    def test_every_spelling(self):
        for name, topic in TOPICS.items():
            (self.root / "known.yaml").unlink(missing_ok=True)
            documents = [one for spelling in topic.spellings(name) for one in spelling]
            self.write("policies.yaml", *documents, *[PARAMS] * bool(topic.with_params))
            self.check_topic(name, topic, {one["metadata"]["name"] for one in documents})

    def test_a_move_passes_only_if_no_namesake_can_have_made_it_whatever_the_paths_say(self):
        words = ["dev", "development", "prod", "node-agent", "pod"]
        paths = [f"app/{a}/{b}/{c}.yaml" for a in words for b in words for c in words]

        def check(files, status, flags=""):
            shutil.rmtree(self.root / "app", ignore_errors=True)
            for path, is_bad in files.items():
                self.write(path, pod(hostPID=is_bad))
            self.cli("apply --pss baseline -r app --strict --baseline known.yaml" + flags, status)

        for _ in range(ROUNDS):
            bad, good, new = self.random.sample(paths, 3)
            similar = bad.replace(".yaml", "-2.yaml")
            with self.subTest(bad=bad, good=good, new=new):
                check({bad: True, good: False}, 0, " --update-baseline")
                check({new: True, good: False}, 0)
                check({bad: True, new: False}, 0)
                for files in {good: True}, {new: True}, {similar: True}, {similar: True, new: False}:
                    check(files, 1)

    def check_topic(self, name, topic, policies):
        cases = {}
        for i in range(ROUNDS):
            added, *old = self.random.sample(
                topic.all_faults(), self.random.randint(2, min(4, len(topic.all_faults())))
            )
            # Every third edit also repairs something, so that no count gives it away.
            cases[f"w{i}"] = ("Deployment" if i % 2 else "Pod", set(old), {added, *old[i % 3 == 2 :]})
        # Native policies have no autogen.
        judged = {
            (policy, key)
            for policy in policies
            for key, (kind, _, _) in cases.items()
            if kind == "Pod" or "native" not in policy
        }
        with self.subTest(name, what="the spellings mean the requirement"):
            self.write(
                "app/all.yaml",
                workload("good", set()),
                *(workload(key, old, kind) for key, (kind, old, _) in cases.items()),
            )
            self.assertEqual(
                {one for one in self.failing("apply policies.yaml -r app") if name != "restricted" or one[1] != "good"},
                judged,
            )
        self.cli(APPLY + " --update-baseline", 0)
        with self.subTest(name, what="harmless edits"):
            (self.root / "app/all.yaml").unlink()
            harmless = [
                workload(key, old, kind, "ba", 1 if name == "images" else 2) for key, (kind, old, _) in cases.items()
            ]
            for one in harmless:
                one["spec"] |= {"replicas": 2} if one["kind"] == "Deployment" else {"hostname": "a"}
            self.write("app/moved.yaml", *harmless)
            self.assertEqual(sorted(one for one in self.failing(APPLY) if not self.reads_everything(name, one[0])), [])
        with self.subTest(name, what="a broken requirement"):
            (self.root / "app/moved.yaml").unlink()
            self.write("app/all.yaml", *(workload(key, new, kind) for key, (kind, _, new) in cases.items()))
            self.assertEqual([(policy, cases[key]) for policy, key in sorted(judged - self.failing(APPLY))], [])

    @staticmethod
    def reads_everything(topic, policy):
        """These spellings iterate over the keys of the Pod's spec."""
        return topic == "hosts" and policy.endswith("-4")
