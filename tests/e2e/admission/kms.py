#!/usr/bin/env python3
"""Keys in Vault, in moto and in mocks of Google and Azure, in `apply` and in the webhook: kms [CLASS[.TEST]...]

It needs no API server, and runs in a network namespace without a route out. A sampled run has only the class Sample.
"""

import os
import pathlib
import shutil
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.whole_cluster.isolation import isolate

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from admission.key_services.real import install_moto, install_vault

TESTS = stage.ROOT / "tests/e2e/admission/key_services/kms_test.py"

if stage.SAMPLE > 1 and not sys.argv[1:]:
    sys.argv.append("Sample")
if not (shutil.which("cosign") and install_vault()):
    stage.leave_out("there is no cosign or Vault, and no micromamba to install them")
if sys.argv[1:] != ["Sample"]:
    install_moto()
isolate()
chosen = [f"{TESTS}::{name.replace('.', '::')}" for name in sys.argv[1:]]
os.execv(sys.executable, [sys.executable, "-B", "-m", "pytest", "-q", *(chosen or [TESTS])])
