"""tools/check_field_names fails for code that decodes a policy, or recognises a member access, in a second place."""

import shutil

import unit
from tally import ROOT


class FieldNames(unit.Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "src", self.directory / "src", ignore=shutil.ignore_patterns("*_test.cc", "*.yaml"))
        (self.directory / "tools").mkdir()
        shutil.copy(ROOT / "tools/check_field_names", self.directory / "tools")

    def test_each_second_reader_is_named_with_its_line(self):
        lines = [
            'Member(rule, "anyPattern");',
            'Items(spec, "matchConditions");',
            'MapAt(policy,\n {"spec", "evaluation"});',
            "Member(spec, model::field::kOrphan);",
            'key.ends_with("Expression");',
            'node.name == "_[?_]";',
        ]
        self.write("src/gaps/new.cc", "\n".join([*lines, '// Items(spec, "validations");', 'Add("evaluation");']))
        self.write("src/model/new.cc", "\n".join(lines[:-1]))
        places = [line.split(": ")[0] for line in self.call("tools/check_field_names", status=1).splitlines()]
        self.assertEqual(places, [f"src/gaps/new.cc:{number}" for number in (1, 2, 4, 5, 6, 7)])

    def test_a_writer_may_name_a_switch_but_not_give_it_a_default(self):
        self.write("src/autogen/native.cc", 'spec.Set("useServerSideApply", on);\nBoolAt(spec, "admission", true);\n')
        self.assertEqual(
            self.call("tools/check_field_names", status=1),
            "src/autogen/native.cc:2: take this switch and its default from src/model\n",
        )

    def test_an_exception_that_is_not_needed_fails(self):
        (self.directory / "src/autogen/native.cc").unlink()
        self.assertIn("src/autogen/native.cc no longer needs", self.call("tools/check_field_names", status=1))
