"""./dev on machines that lack something: a package, sudo, apt, Linux or the source of curl.

A copy of ./dev runs with stubs for apt and sudo, so nothing is installed. The real CMake builds a project that compiles nothing.
"""

import json
import pathlib
import re
import shutil

import unit
from tally import ROOT

IS_DEBIAN = "ID=debian" in pathlib.Path("/etc/os-release").read_text().splitlines()
PROGRAMS = "bash cat chmod cmake cut dirname env flock git grep mkdir mktemp nice ninja rm sed setsid sha256sum sort tail tee touch ln"
PYTHON = "python" + (ROOT / ".python-version").read_text().strip()
COPIED = "dev CMakePresets.json .python-version .ci/run tests/harness/stages tests/requirements.txt tools/lint/requirements.txt"
STUBS = {
    "id": 'echo "${USER_ID:-1000}"',
    "uname": 'if [ "$1" = -m ]; then echo x86_64; else echo "${SYSTEM:-Linux}"; fi',
    "dpkg-query": 'case " $MISSING " in *" $3 "*) exit 1 ;; esac; echo install ok installed',
    "apt-get": 'echo "$DEBIAN_FRONTEND $*" >>"$HOME/apt"; exit "${APT_STATUS:-0}"',
    "apt-cache": "echo; echo Version: 1",
    "sudo": 'unset DEBIAN_FRONTEND; exec "$@"',  # as the real one does by default
    "docker-registry": "",
    PYTHON: 'mkdir -p "$3/bin" && echo "#!/bin/sh" >"$3/bin/pip" && chmod +x "$3/bin/pip"',  # python -m venv DIRECTORY
}
SCRIPTS = {
    "examples/demo": "echo demo ran",
    "package/curl-source": "echo no source package; exit 1",
    "package/make": "mkdir -p build/packages; echo packaged",
    "package/push-image": "echo pushed",
    "tests/run_all": 'case "$*" in *--targets*) echo portcullis ;; *--list*) echo "$SELECTED" ;; *) echo 1 passed, 0 failed ;; esac',
    "tools/count_jobs": "echo 1",
    "tools/note_edits": "",
}
# With `has-curl` it is as if libcurl had been built. Without it, the real module fails to get the source.
PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(a NONE)
option(PORTCULLIS_STATIC "" OFF)
option(PORTCULLIS_TESTS "" OFF)
if(PORTCULLIS_TESTS AND EXISTS ${{PROJECT_SOURCE_DIR}}/lacks-gtest)
  message(FATAL_ERROR "no gtest")
endif()
if(PORTCULLIS_STATIC AND NOT EXISTS ${{PROJECT_SOURCE_DIR}}/has-curl)
  include("{ROOT}/cmake/StaticCurl.cmake")
endif()
add_custom_target(portcullis COMMAND ${{CMAKE_COMMAND}} -E echo "built with static ${{PORTCULLIS_STATIC}}.")
add_custom_target(manual DEPENDS portcullis)
"""
STATIC, DYNAMIC = "built with static ON.", "built with static OFF."
NO_CURL, NOTICE = "Cannot build the static libcurl", "needs the system's libraries"


class Machine(unit.Case):
    def setUp(self):
        super().setUp()
        for name, text in ({f"bin/{name}": text for name, text in STUBS.items()} | SCRIPTS).items():
            self.write_script(name, text)
        for name in PROGRAMS.split():
            (self.directory / "bin" / name).symlink_to(shutil.which(name))
        for name in COPIED.split():
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.directory / name)
        self.write("CMakeLists.txt", PROJECT)
        self.write("has-curl", "")
        self.write("apt", "")

    def write_script(self, name, text):
        self.write(name, f"#!/bin/sh\n{text}\n")
        (self.directory / name).chmod(0o755)

    def remove(self, *names):
        for name in names:
            (self.directory / name).unlink()

    def run_command(self, command, *texts, status=0, absent="\0", **variables):
        environment = {"PATH": str(self.directory / "bin"), "HOME": str(self.directory)} | variables
        output = self.call(*command.split(), status=status, env=environment)
        self.assertEqual([text for text in texts if text not in output], [], output)
        for text in absent, "not found":
            self.assertNotIn(text, output)
        return output

    def apt_calls(self):
        return (self.directory / "apt").read_text().splitlines()


class Packages(Machine):
    def test_it_needs_no_sudo_if_they_are_there(self):
        self.remove("bin/sudo")
        self.run_command("./dev demo", "demo ran", absent="install")
        self.assertEqual(self.apt_calls(), [])

    def test_only_the_missing_ones_are_installed_and_apt_asks_nothing(self):
        for user in "0", "1000":
            self.write("apt", "")
            self.run_command("./dev test", "1 passed", USER_ID=user, MISSING="tzdata fish")
            self.assertEqual(
                self.apt_calls(),
                ["noninteractive update -qq", "noninteractive install -y -qq --no-install-recommends tzdata fish"],
            )

    def test_those_that_cannot_be_installed_are_named_and_the_rest_runs(self):
        def check(**variables):
            self.run_command(
                "./dev test", "  apt-get install fish\n", "docs/install.md", "1 passed", MISSING="fish", **variables
            )
            self.run_command("./dev setup", "still missing: fish\n", status=1, MISSING="fish", **variables)

        check(APT_STATUS="100")
        self.write_script("bin/sudo", "echo not in the sudoers file; exit 1")
        check()
        self.remove("bin/sudo")
        check()

    def test_without_apt_they_are_listed(self):
        self.remove("bin/apt-get", "bin/dpkg-query", "bin/docker-registry")
        self.run_command("./dev test", "libre2-dev", "docker-registry", "docs/install.md", "1 passed")

    def test_a_missing_build_tool_is_named(self):
        for program in "flock", "ninja", "cmake":
            self.remove(f"bin/{program}")
            self.run_command("./dev build", f"needs {program}", "docs/install.md", status=1)

    def test_a_missing_python_is_named(self):
        self.remove(f"bin/{PYTHON}")
        self.run_command("./dev test", f"needs {PYTHON}", "docs/install.md", status=1)

    def test_an_interrupted_installation_of_python_packages_is_repeated(self):
        self.write_script(f"bin/{PYTHON}", STUBS[PYTHON].replace("#!/bin/sh", "#!/bin/false"))
        self.run_command("./dev test", status=1, absent="passed")
        self.write_script(f"bin/{PYTHON}", STUBS[PYTHON].replace("#!/bin/sh", "#!/bin/sh\necho pip ran"))
        self.run_command("./dev test", "pip ran", "1 passed")
        self.run_command("./dev test", "1 passed", absent="pip ran")

    def test_a_failed_configuration_points_to_the_manual_and_does_not_last(self):
        self.run_command("./dev build")
        self.write("lacks-gtest", "")
        self.run_command("./dev test", "no gtest", "docs/install.md", status=1, absent="libcurl")
        self.run_command("./dev demo", "demo ran")

    def test_another_system_is_told_where_to_look(self):
        self.remove("bin/flock", "bin/apt-get", "bin/dpkg-query", "tools/count_jobs")
        for command in "./dev", "./dev build", "./dev test":
            self.run_command(command, "only on Linux", "docs/install.md", status=1, SYSTEM="Darwin")

    def test_a_selected_test_gets_the_programs_that_it_needs(self):
        self.run_command("./dev test src/a", SELECTED="cli/a_test", absent="helm")
        self.run_command("./dev test src/a", "helm", SELECTED="extra/a_test", MISSING="chromium", absent="chromium")
        self.run_command("./dev test src/a", "with apt: chromium", SELECTED="extra/html_test", MISSING="chromium")


class StaticExecutable(Machine):
    def setUp(self):
        if not IS_DEBIAN:
            self.skipTest("the static executable is built only on Debian")
        super().setUp()

    def test_it_is_the_default(self):
        self.run_command("./dev demo", STATIC, absent=NOTICE)
        self.run_command("./dev image example", STATIC, "pushed")

    def test_demo_and_test_go_on_without_libcurl_and_say_so(self):
        self.remove("has-curl")
        for command, result in ("demo", "demo ran"), ("test", "1 passed"):
            shutil.rmtree(self.directory / "build", ignore_errors=True)
            self.run_command(f"./dev {command}", "no source package", DYNAMIC, NOTICE, result)
            self.run_command(f"./dev {command}", DYNAMIC, NOTICE, result, absent=NO_CURL)

    def test_so_does_a_build_that_was_static_until_cmake_ran_again(self):
        self.run_command("./dev demo", STATIC)
        self.remove("has-curl")
        self.write("CMakeLists.txt", PROJECT + "\n")
        self.run_command("./dev demo", NO_CURL, DYNAMIC, NOTICE, "demo ran")

    def test_what_is_released_never_does(self):
        self.remove("has-curl")
        self.call("git", "init", "-q")
        for command in "./dev package", "./dev image example", "./dev e2e node", ".ci/run test":
            self.run_command("./dev demo", DYNAMIC)
            for choice in "", "OFF":
                self.run_command(
                    command, NO_CURL, status=1, absent="built with", PORTCULLIS_STATIC=choice, PORTCULLIS_CORPUS="given"
                )

    def test_the_variable_decides(self):
        self.run_command("./dev build", DYNAMIC, absent=NOTICE, PORTCULLIS_STATIC="OFF")
        self.run_command("./dev build", STATIC, PORTCULLIS_STATIC="ON")
        self.run_command("./dev build", "must be ON or OFF", status=2, PORTCULLIS_STATIC="yes")

    def test_a_failed_compilation_is_no_reason_to_give_it_up(self):
        self.write("build/release/curl-failed", "")  # from an earlier run
        self.write("CMakeLists.txt", PROJECT.replace("-E echo", "-E cat"))
        self.run_command("./dev demo", status=1, absent="system's libraries")


class Container(Machine):
    def test_its_user_can_run_its_setup_command(self):
        settings = json.loads((ROOT / ".devcontainer/devcontainer.json").read_text())
        recipe = (ROOT / ".devcontainer" / settings["build"]["dockerfile"]).read_text()
        self.assertEqual(re.findall(r"^USER (.*)", recipe, re.M), [settings["remoteUser"]])
        (image,) = re.findall(r"^FROM (.*)", recipe, re.M)
        self.assertIn(f"container: {image}\n", (ROOT / ".github/workflows/release.yml").read_text())
        self.run_command(settings["postCreateCommand"], "with apt: mold shellcheck\n", MISSING="mold shellcheck")
