# Data-driven runners and end-to-end tests; unit tests stand beside their sources in src/.

cmake_language(DEFER CALL pc_test_directory)

add_library(library_test_main OBJECT harness/library_test_main.cc)
target_link_libraries(library_test_main PRIVATE pc_warnings GTest::gtest)

# What all runners share.
add_library(conformance_shared STATIC)
pc_join(conformance_shared conformance/reporter.cc conformance/differences.cc conformance/recorded.cc conformance/process.cc)
target_include_directories(conformance_shared PUBLIC conformance)
target_link_libraries(conformance_shared PUBLIC pc_yaml pc_json PRIVATE pc_warnings)

# conformance_<kind>: one executable per kind of data, from conformance/run_<kind>.cc and, for
# larger ones, conformance/<kind>_*.cc. `./dev conformance KIND DIR` picks it.
function(pc_conformance kind)
  if(NOT EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/conformance/run_${kind}.cc)
    return()
  endif()
  file(GLOB parts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/conformance/${kind}_part_*.cc)
  add_executable(conformance_${kind})
  pc_join(conformance_${kind} conformance/main.cc conformance/run_${kind}.cc ${parts})
  target_link_libraries(conformance_${kind} PRIVATE conformance_shared pc_warnings ${ARGN})
  string(REPLACE "_" "-" name ${kind})
  target_compile_definitions(conformance_${kind} PRIVATE PORTCULLIS_KIND="${name}")
endfunction()

pc_conformance(cel pc_cel pc_yaml)
pc_conformance(cel_typecheck pc_policy pc_json)
pc_conformance(jmespath pc_jmespath pc_json)
pc_conformance(defaulting pc_apiserver pc_json)
pc_conformance(apiserver pc_webhooks pc_world pc_json)
pc_conformance(cases pc_cli)
pc_conformance(autogen pc_autogen pc_json)
pc_conformance(pod_security pc_world pc_json)
pc_conformance(kyverno_admission pc_webhooks pc_world pc_json)
pc_conformance(chainsaw pc_cli pc_world pc_assert pc_json)
pc_conformance(kyverno_golden pc_json)
pc_conformance(conditions pc_policy pc_json)
pc_conformance(patterns pc_world pc_json)
pc_conformance(substitution pc_policy pc_json)
pc_conformance(sigstore pc_signature pc_functions)

add_executable(pc_recorded_test conformance/recorded_test.cc)
target_link_libraries(pc_recorded_test PRIVATE conformance_shared pc_warnings pc_test_warnings GTest::gtest_main)
add_test(NAME pc_recorded_test COMMAND pc_recorded_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

# The example program of the embedder's API runs as a test: its output is part of the contract.
add_executable(embed_example ${PROJECT_SOURCE_DIR}/examples/embed/main.cc)
target_link_libraries(embed_example PRIVATE pc_embed pc_warnings)
add_test(NAME embed_example COMMAND embed_example)
set_tests_properties(embed_example PROPERTIES PASS_REGULAR_EXPRESSION
  "hostNetwork false: allowed\nhostNetwork true: denied \\(no-host-network: hostNetwork is not allowed, at spec.hostNetwork\\)")

add_executable(pc_embed_api_test compatibility/embed_api_test.cc)
target_link_libraries(pc_embed_api_test PRIVATE pc_embed pc_warnings pc_test_warnings GTest::gtest_main)
add_test(NAME pc_embed_api_test COMMAND pc_embed_api_test)

add_executable(pc_journal_test compatibility/journal_test.cc)
target_link_libraries(pc_journal_test PRIVATE pc_background pc_warnings pc_test_warnings GTest::gtest_main)
add_test(NAME pc_journal_test COMMAND pc_journal_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

# From policies to webhooks and back; see chain/README.md.
add_executable(chain_simulator)
pc_join(chain_simulator chain/main.cc chain/housekeeping_check.cc chain/simulated_cluster.cc chain/tenants_check.cc)
target_link_libraries(chain_simulator PRIVATE pc_server pc_warnings pc_test_warnings)
add_test(NAME chain COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/chain/run $<TARGET_FILE:chain_simulator>)

# The worst cases of growth/meeting_lists.py, under a meter that refuses after a fixed count.
add_executable(metered_review growth/metered_review.cc)
target_link_libraries(metered_review PRIVATE pc_world pc_json pc_warnings)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  add_test(NAME metered COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/growth/metered.py $<TARGET_FILE:metered_review>)
endif()

# It needs a linker that can redirect symbols, and glibc's coroutines.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  add_subdirectory(simulation)
endif()

add_subdirectory(crash)

# The naive CEL walker as the oracle of the fast evaluator.
add_executable(pc_oracle_test oracle/oracle_test.cc oracle/naive_walker.cc)
target_include_directories(pc_oracle_test PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/oracle)
target_link_libraries(pc_oracle_test PRIVATE pc_cel pc_json pc_warnings pc_test_warnings GTest::gtest_main)
add_test(NAME pc_oracle_test COMMAND pc_oracle_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

# Every function of CEL and JMESPath with extreme values; see extremes/README.md.
file(GLOB sources CONFIGURE_DEPENDS extremes/*.cc)
add_executable(pc_extremes_test)
pc_join(pc_extremes_test ${sources})
target_link_libraries(pc_extremes_test PRIVATE pc_cel pc_jmespath pc_json pc_warnings pc_test_warnings GTest::gtest_main)
add_test(NAME pc_extremes_test COMMAND pc_extremes_test)
