"""The build backend of the packaged pre-commit hook. It gives pip the wheel for this machine from `wheels/`.

pre-commit installs a hook with `pip install .`. This backend needs nothing else, so pip contacts no package index.
"""

import pathlib
import platform
import shutil
import sys


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    wheels = sorted(pathlib.Path(__file__).parent.glob(f"wheels/*_{platform.machine()}.whl"))
    if sys.platform != "linux" or not wheels:
        sys.exit(f"This hook has no portcullis executable for {sys.platform} on {platform.machine()}.")
    shutil.copy(wheels[0], wheel_directory)
    return wheels[0].name
