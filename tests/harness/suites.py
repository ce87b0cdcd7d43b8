"""Runs the suites of tests/suites.yaml through their conformance runners."""

import json
import re

import yaml

import differences
from tally import CLOSING, CORPUS, ROOT, Result, run

SUITES = yaml.safe_load((ROOT / "tests/suites.yaml").read_text())
MOST_DIFFERENCES = 0.03  # of a suite's cases, unless it sets may_differ


def name_of(suite):
    return suite["data"] if "data" in suite else "public/" + suite["public"]


def known_failures(kind):
    path = ROOT / "tests/known_failures" / f"{kind}.txt"
    lines = path.read_text().splitlines() if path.exists() else []
    return {line.strip() for line in lines if line.strip() and not line.startswith("#")}


def run_suite(suite, binaries, executable, emulator):
    public = suite.get("public", suite.get("suites"))
    if public and not (CORPUS / public).exists():
        hint = "an unpublished recording" if suite.get("unpublished") else "see ./dev suites"
        return Result(skips=[f"no {public} in {CORPUS} ({hint})"])
    kind = suite["kind"]
    directory = ROOT / "tests/data" / suite["data"] if "data" in suite else CORPUS / public
    command = [
        *emulator,
        binaries / f"conformance_{kind.replace('-', '_')}",
        directory,
        "--binary",
        executable,
        "--differences",
    ]
    if "families" in suite:
        command += ["--families", ",".join(suite["families"])]
    if "suites" in suite:
        command += ["--suites", CORPUS / public]
    status, output = run(command)
    output = output.replace(f"{CORPUS}/", "").replace(f"{ROOT}/", "")
    lines = re.findall(r"^DIFFERENCE (.*)$", output, re.M)
    output = re.sub(r"(?m)^DIFFERENCE .*\n", "", output)
    closing = CLOSING.findall(output)
    failing = {line.split("  ")[0].strip() for line in re.findall(r"^FAIL (.*)$", output, re.M)}
    if not closing or status != int(bool(failing)):
        return Result(failed=1, output=f"{output}\nexit status {status}")

    found = [json.loads(line) for line in lines]
    passed, known = int(closing[-1][0]), known_failures(kind)
    wrong = [f"not expected to fail: {name}" for name in sorted(failing - known)]
    wrong += [f"listed as a known failure, but passes: {name}" for name in sorted(known - failing)]
    wrong += differences.problems(name_of(suite), found)
    used = {item["rule"] for item in found}
    wrong += [
        f"tests/differences.yaml: no case needs the rule {rule['id']}"
        for rule in differences.RULES
        if kind in rule["kind"] and rule["data"] == suite.get("data", public) and rule["id"] not in used
    ]
    differ = sum(
        map(int, re.findall(r"^(\d+) (?:by difference|whose recorded answer is not to be followed)", output, re.M))
    )
    most = suite.get("may_differ", int(MOST_DIFFERENCES * passed))
    if differ > most:
        wrong.append(f"{differ} cases pass by difference, at most {most} may")
    notes = [
        f", {count} {what}"
        for count, what in ((len(failing & known), "known failures"), (differ, "by difference"))
        if count
    ]
    return Result(passed, len(wrong), output=(output if failing else "") + "\n".join(wrong), note="".join(notes))
