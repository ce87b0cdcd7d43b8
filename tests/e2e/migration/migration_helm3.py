#!/usr/bin/env python3
"""Helm 3, and Helm 4 on a release of Helm 3, roll back although somebody else has changed a field of the chart."""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import thing
from framework.plans.kyverno import Kyverno, Site
from framework.plans.runner import Runner
from operators import find_helm_of_version
from stage import check

helms = {major: find_helm_of_version(major) or stage.leave_out(f"there is no Helm {major}") for major in (3, 4)}
with stage.api_server() as cluster:
    site, plan = Site(cluster), cluster.folder / "plan"
    site.install(Kyverno())
    site.put(thing("Namespace", "gate"))
    with Runner(site, helms[3], plan) as runner:
        site.migrate("plan", "-o", plan, "-n", "gate", "--chart", stage.ROOT / "deploy/chart", "--image", "portcullis")
        runner.succeeds("observe.sh", "observing", "kyverno")
        for major, helm in helms.items():
            runner.succeeds("cut-over.sh", "portcullis", "portcullis")
            runner.use_helm(helm)
            text = runner.rolls_back_another_owner()
            check(f"Helm {major} gets no flag that forces anything", "--force" not in text, text)
stage.finish()
