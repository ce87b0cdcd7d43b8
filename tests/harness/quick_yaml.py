"""Importing this makes `yaml.safe_load` and `yaml.safe_dump` use libyaml, which is several times as fast."""

import yaml

if yaml.__with_libyaml__:
    vars(yaml).update(SafeLoader=yaml.CSafeLoader, SafeDumper=yaml.CSafeDumper)
