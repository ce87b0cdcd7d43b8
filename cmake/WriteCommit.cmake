# Writes the source file that tells `portcullis version` the commit: cmake -DSOURCE=DIR -DOUTPUT=FILE -P WriteCommit.cmake
# It runs in every build, and leaves the file alone unless the commit has changed.
cmake_minimum_required(VERSION 4.4)

# `git archive` puts the commit here (.gitattributes).
set(commit "$Format:%H$")
if(NOT commit MATCHES "^[0-9a-f]+$")
  set(commit "")
endif()

# A copy of the source inside another repository must not take that repository's commit.
if(EXISTS "${SOURCE}/.git")
  execute_process(COMMAND git -C "${SOURCE}" rev-parse --verify --quiet HEAD
                  OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND git -C "${SOURCE}" --no-optional-locks status --porcelain --untracked-files=no
                  OUTPUT_VARIABLE changes ERROR_QUIET)
  if(NOT commit STREQUAL "" AND NOT changes STREQUAL "")
    string(APPEND commit "-dirty")
  endif()
endif()

file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
#include "cli/source_commit.h"

const char* portcullis::cli::SourceCommit() { return "@commit@"; }
]])
