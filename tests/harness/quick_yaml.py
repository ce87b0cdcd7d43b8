"""Importing this makes `yaml.safe_load` use libyaml, which is several times as fast.

The dumper stays, because that of libyaml drops the tag `!!int` from a number that it quotes.
"""

import yaml

if yaml.__with_libyaml__:
    vars(yaml).update(SafeLoader=yaml.CSafeLoader)
