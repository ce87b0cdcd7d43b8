# Target helpers. A folder under src/ is one static library pc_<name>; its tests stand beside the
# sources as *_test.cc and become one executable pc_<name>_test.

add_library(pc_warnings INTERFACE)
target_compile_options(pc_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wnon-virtual-dtor -Wold-style-cast
  -Woverloaded-virtual -Wimplicit-fallthrough)
if(PORTCULLIS_WERROR)
  target_compile_options(pc_warnings INTERFACE -Werror)
endif()
# Debian 12's Abseil includes <ciso646>, and that header has a #warning.
target_compile_options(pc_warnings INTERFACE -Wno-cpp)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # It reports any function that takes a temporary, such as a key, and returns a reference to something else.
  target_compile_options(pc_warnings INTERFACE -Wno-dangling-reference)
endif()

# A unity build sees a whole library as one text. Names that a function hides there are names of other
# files, and types of a source file look like those of a header.
if(PORTCULLIS_UNITY)
  target_compile_options(pc_warnings INTERFACE -Wno-shadow)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(pc_warnings INTERFACE -Wno-subobject-linkage)
  endif()
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Over a whole library it reports iterators of the standard library.
  target_compile_options(pc_warnings INTERFACE -Wnull-dereference)
endif()

# A test asserts that a look-up found something and then uses it. Named after pc_warnings, so that
# its option comes later.
add_library(pc_test_warnings INTERFACE)
target_compile_options(pc_test_warnings INTERFACE -Wno-null-dereference)

# Test code takes longer to optimise than to run. The libraries under test keep their flags.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
if(CMAKE_CXX_FLAGS_${build_type} MATCHES "-O[123]" AND NOT PORTCULLIS_FUZZ)
  set(PC_TEST_OPTIONS -O0 -U_FORTIFY_SOURCE)
endif()

# pc_precompile(target KIND): the target shares a precompiled header, whose flags it must have.
# The kinds std and gtest are for unoptimised code; PortcullisOptimization.cmake adds others.
function(pc_precompile target kind)
  if(NOT PORTCULLIS_PCH)
    return()
  endif()
  # The flags must match those of the header. Where they do not, g++ parses it again.
  target_compile_options(${target} PRIVATE -fPIC -pthread -Wno-error=invalid-pch $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
  target_precompile_headers(${target} REUSE_FROM pch_${kind})
endfunction()

# Defines a kind for pc_precompile. The other arguments are compiler options.
function(pc_precompiled_header kind)
  add_library(pch_${kind} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/pch.cc)
  set_target_properties(pch_${kind} PROPERTIES CXX_COMPILER_LAUNCHER "")
  target_link_libraries(pch_${kind} PRIVATE pc_warnings)  # -Wpedantic changes a predefined macro
  target_compile_options(pch_${kind} PRIVATE -pthread ${ARGN})
  target_precompile_headers(pch_${kind} PRIVATE ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/standard_headers.h)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ never writes the same precompiled header twice, so ccache identifies it by its preprocessed text.
    set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/pch_${kind}.dir/cmake_pch.hxx)
    set(includes $<TARGET_PROPERTY:pch_${kind},INCLUDE_DIRECTORIES>)
    add_custom_command(OUTPUT ${header}.gch.sum DEPFILE ${header}.sum.d COMMAND_EXPAND_LISTS VERBATIM
      COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -w -E -P -dD "$<$<BOOL:${includes}>:-I$<JOIN:${includes},;-I>>"
              -MD -MF ${header}.sum.d -MQ ${header}.gch.sum -o ${header}.gch.sum ${header})
    target_sources(pch_${kind} PRIVATE ${header}.gch.sum)
  endif()
endfunction()

if(PORTCULLIS_PCH)
  file(CONFIGURE OUTPUT pch.cc CONTENT "")
  pc_precompiled_header(std ${PC_TEST_OPTIONS})
  pc_precompiled_header(gtest ${PC_TEST_OPTIONS})
  if(PORTCULLIS_TESTS)
    target_link_libraries(pch_gtest PRIVATE GTest::gtest)
    target_precompile_headers(pch_gtest PRIVATE <gtest/gtest.h>)
  endif()
endif()

include(PortcullisOptimization)
include(PortcullisUnity)

if(PORTCULLIS_TESTS AND NOT CMAKE_CROSSCOMPILING AND NOT APPLE)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold PC_HAS_MOLD)
endif()

function(pc_link_quickly target)
  if(PC_HAS_MOLD)
    target_link_options(${target} PRIVATE -fuse-ld=mold)
  endif()
endfunction()

# Makes the given test programs and their helper libraries quick to build.
function(pc_test_code)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE ${PC_TEST_OPTIONS})
    pc_link_quickly(${target})
    get_target_property(libraries ${target} LINK_LIBRARIES)
    if(libraries MATCHES "GTest::")
      pc_precompile(${target} gtest)
    else()
      pc_precompile(${target} std)
    endif()
  endforeach()
endfunction()

# The same for all targets of the current directory.
function(pc_test_directory)
  get_directory_property(targets BUILDSYSTEM_TARGETS)
  pc_test_code(${targets})
endfunction()

# The program pc_<name>_test. The tests of a group are compiled together, and each program runs those
# of its own folder.
function(pc_library_tests name library)
  if(NOT TARGET ${library}_tests)
    add_library(${library}_tests OBJECT)
    target_link_libraries(${library}_tests PUBLIC ${library} GTest::gtest PRIVATE pc_warnings pc_test_warnings)
    pc_test_code(${library}_tests)
  endif()
  pc_join(${library}_tests ${ARGN})
  file(CONFIGURE OUTPUT tested_folder.cc CONTENT "const char* TestedFolder() { return \"src/${name}/\"; }\n")
  add_executable(pc_${name}_test ${CMAKE_CURRENT_BINARY_DIR}/tested_folder.cc)
  target_link_libraries(pc_${name}_test PRIVATE ${library}_tests library_test_main)
  pc_link_quickly(pc_${name}_test)
  add_test(NAME pc_${name}_test COMMAND pc_${name}_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
endfunction()

# pc_library(name [HOT] [DEPS target...]): all .cc files of the current folder (and of the named
# SUBDIRS), tests excepted. HOT: see PortcullisOptimization.cmake. It sets `library` to the target
# that compiles them, which is not pc_<name> for the later members of a pc_group.
function(pc_library name)
  cmake_parse_arguments(ARG "HOT" "" "DEPS;SUBDIRS" ${ARGN})
  set(patterns ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  foreach(sub ${ARG_SUBDIRS})
    list(APPEND patterns ${CMAKE_CURRENT_SOURCE_DIR}/${sub}/*.cc)
  endforeach()
  file(GLOB sources CONFIGURE_DEPENDS ${patterns})
  set(tests ${sources})
  list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
  list(FILTER tests INCLUDE REGEX "_test\\.cc$")
  set(library pc_${name})
  pc_resolve_groups(library)
  pc_resolve_groups(ARG_DEPS)
  list(REMOVE_ITEM ARG_DEPS ${library})
  set(library ${library} PARENT_SCOPE)
  if(NOT sources)
    add_library(pc_${name} INTERFACE)
    target_include_directories(pc_${name} INTERFACE ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(pc_${name} INTERFACE ${ARG_DEPS})
    return()
  endif()
  if(TARGET ${library})
    add_library(pc_${name} ALIAS ${library})
  else()
    add_library(pc_${name} STATIC)
    target_include_directories(pc_${name} PUBLIC ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(pc_${name} PRIVATE pc_warnings)
    pc_optimize(${name} ${ARG_HOT})
    if(PORTCULLIS_HOT_OPTIONS AND (ARG_HOT OR name MATCHES "^(yaml|schema)$"))
      target_compile_options(pc_${name} PRIVATE ${PORTCULLIS_HOT_OPTIONS})
    elseif(NOT PC_TEST_OPTIONS)
      pc_precompile(pc_${name} std)
    endif()
  endif()
  pc_join(${library} ${sources})
  target_link_libraries(${library} PUBLIC ${ARG_DEPS})
  if(PORTCULLIS_TESTS AND tests)
    pc_library_tests(${name} ${library} ${tests})
  endif()
endfunction()
