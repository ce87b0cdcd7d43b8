"""tools/check_layers fails for an include against the layers or the areas, and for a table or a page that is out of date."""

import shutil
import sys

import unit
from tally import ROOT

sys.path.append(str(ROOT / "tools"))
import layers


class Layers(unit.Case):
    def setUp(self):
        super().setUp()
        (self.directory / "tools").mkdir()
        for name in "check_layers", "layers.py":
            shutil.copy(ROOT / "tools" / name, self.directory / "tools")
        for name in layers.LAYERS:
            self.write(f"src/{name}/empty.h", "")
        self.call("tools/check_layers", "--write")

    def offences(self):
        return self.call("tools/check_layers", status=1)

    def test_includes_go_down_the_layers_and_the_areas(self):
        self.write("src/server/a.cc", '#include "doc/a.h"\n#include "kube/a.h"\n')
        self.call("tools/check_layers")
        self.write("src/doc/a.cc", '#include "json/a.h"\n')
        self.write("src/kube/a.cc", '\n#include "project/a.h"\n')  # a lower layer, but a higher area
        self.assertEqual(
            self.offences(),
            "src/doc/a.cc:1: doc may not include json\n"
            "src/kube/a.cc:2: kube may not include project, because Network may not use Command line\n",
        )

    def test_a_stale_page_fails_until_it_is_written(self):
        self.write(
            "tools/layers.py", (ROOT / "tools/layers.py").read_text().replace("Reads and writes JSON.", "Has JSON.")
        )
        self.assertIn("src/README.md is out of date", self.offences())
        self.call("tools/check_layers", "--write")
        self.assertIn("Has JSON.", (self.directory / "src/README.md").read_text())
        self.call("tools/check_layers")

    def test_the_table_has_exactly_the_directories(self):
        (self.directory / "src/json").rename(self.directory / "src/xml")
        self.assertIn("folder xml has no layer", self.offences())
        self.assertIn("src/json does not exist", self.offences())
