"""An edit compiles only its own file, and the number of jobs fits the memory."""

import os
import re

import unit
from tally import ROOT

PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(a CXX)
set(PORTCULLIS_UNITY ON)
include("{ROOT}/cmake/PortcullisUnity.cmake")
file(GLOB sources CONFIGURE_DEPENDS src/*.cc)
add_library(all_files)
pc_join(all_files ${{sources}})
target_include_directories(all_files PRIVATE src)
"""


class Build(unit.Case):
    def compiled(self, *options):
        self.call(ROOT / "tools/note_edits", "build/edits")
        if not (self.directory / "build/build.ninja").exists():
            self.call("cmake", "-GNinja", "-Bbuild", f"-DPORTCULLIS_EDITS={self.directory}/build/edits", *options)
        return sorted(re.findall(r"Building CXX object \S*/(\w+)\.cc\.o", self.call("ninja", "-Cbuild")))

    def test_edited_files_stay_alone(self):
        self.write("CMakeLists.txt", PROJECT)
        self.write(".gitignore", "build\n")
        for name in "bcde":
            self.write(f"src/{name}.cc", f"int {name};\n")
        self.assertEqual(self.compiled(), ["all_files_joined"])
        self.call("git", "init", "-q")
        self.commit()
        self.write("src/b.cc", "int b = 1;\n")
        self.assertEqual(self.compiled(), ["all_files_joined", "b"])
        self.write("src/a.cc", "int a;\n")
        self.assertEqual(self.compiled(), ["a"])
        self.commit()
        self.assertEqual(self.compiled(), [])
        self.write("src/b.cc", "int b = 2;\n")
        self.assertEqual(self.compiled(), ["b"])

    def test_a_batch_limits_the_joined_files(self):
        self.write("CMakeLists.txt", PROJECT)
        for name in "abc":
            self.write(f"src/{name}.cc", f"int {name};\n")
        units = self.compiled("-DPORTCULLIS_UNITY_BATCH=2")
        texts = [(self.directory / f"build/{name}.cc").read_text() for name in units]
        self.assertEqual(texts, ['#include "a.cc"\n#include "b.cc"\n', '#include "c.cc"\n'])

    def test_the_key_of_a_precompiled_header_is_made_once_in_a_path_with_a_space(self):
        self.write(
            "my work/CMakeLists.txt",
            "cmake_minimum_required(VERSION 4.4)\nproject(a CXX)\nset(PORTCULLIS_PCH ON)\n"
            f'set(CMAKE_MODULE_PATH "{ROOT}/cmake")\ninclude(PortcullisTargets)\n',
        )
        self.call("cmake", "-GNinja", "-Smy work", "-Bmy work/build", "-DCMAKE_CXX_COMPILER=g++")
        command = "ninja", "-Cmy work/build", "CMakeFiles/pch_std.dir/cmake_pch.hxx.gch.sum"
        self.assertEqual(["Generating" in self.call(*command) for _ in range(2)], [True, False])

    def test_jobs(self):
        eight_cores = os.environ | {"OMP_NUM_THREADS": "8"}
        for gibibytes, container, jobs in ((64, "max", 8), (4, "max", 2), (64, 4 << 30, 2), (1, "max", 1)):
            self.write("proc/meminfo", f"MemTotal: {gibibytes << 20} kB\n")
            self.write("sys/fs/cgroup/memory.max", f"{container}\n")
            self.assertEqual(self.call(ROOT / "tools/count_jobs", ".", env=eight_cores), f"{jobs}\n")
