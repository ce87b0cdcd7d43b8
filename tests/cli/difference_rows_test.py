"""A row of the table of differences is about its own difference, and excuses no other."""

import json

from policy_samples import deny, merging
from scenario import Scenario, classic, deployment, pod


class NarrowRows(Scenario):
    def judge(self, documents, direction, item, kyverno):
        line = {
            "documents": documents,
            "direction": direction,
            "request": {"operation": "CREATE", "object": item},
            "kyverno": kyverno,
            "ours": {"outcome": "admitted", "object": item},
        }
        answer = json.loads(self.cli("migrate check --mismatches -", None, stdin=json.dumps(line) + "\n"))
        return [row["id"] for row in answer["rows"]]

    def test_a_set_of_one_needs_a_text_like_a_number(self):
        denial = {"outcome": "denied", "message": "p: no"}
        for value, rows in (("5", ["sets-of-one"]), ("true", ["sets-of-one"]), (["5", "6"], []), ("red", [])):
            policy = classic(
                "p",
                context=[{"name": "allowed", "variable": {"value": value}}],
                validate=deny("5", "AnyNotIn", "{{ allowed }}"),
            )
            self.assertEqual(self.judge([policy], "admits-more", pod(), kyverno=denial), rows)
        policy = classic(
            "p",
            validate={
                "foreach": [{"list": "request.object.spec.containers"} | deny("5", "AnyIn", "{{ element.image }}")]
            },
        )
        for image in "5", "app":
            self.assertEqual(
                "sets-of-one" in self.judge([policy], "admits-more", deployment(image=image), kyverno=denial),
                image == "5",
            )

    def test_the_order_of_mutations_excuses_only_written_fields(self):
        documents = [merging(name, {"spec": {"hostname": name}}) for name in "ab"]
        for make in pod, lambda **spec: deployment(template={"spec": spec}):
            for stray, rows in ({}, ["mutation-writes-order"]), ({"hostPID": True}, []):
                theirs = {"outcome": "admitted", "object": make(hostname="a")}
                self.assertEqual(
                    self.judge(documents, "other-object", make(hostname="b", **stray), kyverno=theirs), rows
                )

    def names(self, row, **rule):
        self.write("p.yaml", classic("p", **rule))
        return row in self.cli("migrate check p.yaml -o json", None)

    def test_fields_that_only_one_engine_reads(self):
        keys = {"secret": {"name": "a", "namespace": "a"}}
        for outer, inner, differs in (
            ("sha512", "sha256", True),
            ("sha512", "sha512", False),
            ("sha256", "sha512", False),
        ):
            entry = {"keys": keys | {"signatureAlgorithm": inner}, "signatureAlgorithm": outer}
            check = {"imageReferences": ["*"], "attestors": [{"entries": [entry]}]}
            self.assertEqual(self.names("attestor-hash", verifyImages=[check]), differs)
        for fields, differs in (
            ({"dryRun": {"enable": True}}, True),
            ({"repository": "a"}, True),
            ({"dryRun": {"enable": False}}, False),
        ):
            manifests = {"attestors": [{"entries": [{"keys": keys}]}]} | fields
            self.assertEqual(self.names("manifest-options", validate={"manifests": manifests}), differs)

    def test_signers_that_only_kyverno_trusts(self):
        def verifying(*entries, count=None, **entry):
            attestors = [{"entries": list(entries)} | ({"count": count} if count else {})] * bool(entries)
            return {"imageReferences": ["*"], "attestors": attestors} | entry

        def scanning(*entries, count=None):
            return verifying(attestations=[{"type": "a", "attestors": verifying(*entries, count=count)["attestors"]}])

        def keyless(**identity):
            return {"keyless": {"rekor": {"url": "https://rekor.example.com"}} | identity}

        key = {"keys": {"secret": {"name": "a", "namespace": "a"}}}
        for row, entry, differs in (
            ("unnamed-signers", verifying(keyless()), True),
            ("unnamed-signers", scanning(keyless(subject="{{ request.namespace }}")), True),
            ("unnamed-signers", verifying(issuer="a"), True),
            ("unnamed-signers", verifying(keyless(subject="a"), keyless(subjectRegExp="a")), False),
            ("attestations-without-attestors", verifying(key, attestations=[{"type": "a"}]), True),
            ("attestations-without-attestors", scanning(key), False),
            ("outdated-scans", scanning(key, keyless(subject="a"), count=1), True),
            ("outdated-scans", scanning(key, keyless(subject="a")), False),
            ("outdated-scans", scanning(key, count=1), False),
            ("outdated-scans", verifying(key, keyless(subject="a"), count=1), False),
        ):
            self.assertEqual(self.names(row, verifyImages=[entry]), differs, (row, entry))
        for entry, differs in ((key, True), (keyless(subject="a"), False)):
            manifests = {"attestors": [{"entries": [entry]}]}
            self.assertEqual(self.names("wrong-manifest-signatures", validate={"manifests": manifests}), differs)
