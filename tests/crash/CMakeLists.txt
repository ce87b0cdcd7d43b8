# It is optimised, linked and stripped as the executable is. tests/cli/crash_test.py runs it.
add_executable(crashing_program crashing_program.cc)
target_link_libraries(crashing_program PRIVATE pc_engine pc_json pc_warnings)
pc_link_as_executable(crashing_program)
if(TARGET static_libc)
  add_dependencies(crashing_program static_libc)
  target_link_options(crashing_program PRIVATE -L$<TARGET_PROPERTY:static_libc,PC_DIRECTORY>)
endif()
