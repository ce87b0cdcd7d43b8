# The controllers on a simulated cluster; see README.md.

# The product's calls of these functions reach seeded_scheduler.cc instead.
set(simulated time uv_now uv_run uv_close uv_is_active uv_loop_init uv_loop_close uv_async_init uv_async_send
              uv_timer_init uv_timer_start uv_timer_stop uv_timer_get_due_in RAND_bytes)
list(TRANSFORM simulated PREPEND "LINKER:--wrap=")

add_library(simulation STATIC)
pc_join(simulation api_server.cc causes.cc cluster.cc controller_manager.cc history.cc invariants.cc managed_fields.cc seeded_scheduler.cc
        shrink.cc change_history.cc change_invariants.cc team_history.cc team_invariants.cc
        tenant_history.cc tenant_invariants.cc caller_history.cc caller_invariants.cc member_history.cc
        member_invariants.cc namespace_history.cc namespace_invariants.cc share_history.cc share_invariants.cc verdict.cc)
target_link_libraries(simulation PUBLIC pc_background PRIVATE pc_warnings pc_test_warnings)
target_link_options(simulation INTERFACE ${simulated})

add_executable(controller_simulator main.cc)
target_link_libraries(controller_simulator PRIVATE simulation pc_warnings pc_test_warnings)
add_test(NAME controller_simulation COMMAND controller_simulator $<IF:$<CONFIG:Release>,200,10>)
add_test(NAME team_simulation COMMAND controller_simulator --teams $<IF:$<CONFIG:Release>,50,3>)
add_test(NAME change_simulation COMMAND controller_simulator --changes $<IF:$<CONFIG:Release>,30,2>)
add_test(NAME tenant_simulation COMMAND controller_simulator --tenants $<IF:$<CONFIG:Release>,40,2>)
add_test(NAME caller_simulation COMMAND controller_simulator --callers $<IF:$<CONFIG:Release>,40,2>)
# The stranger repeats the creation of a Namespace, and leaves out the field `namespace`.
add_test(NAME repeated_creation COMMAND controller_simulator --callers 1 1641)
add_test(NAME member_simulation COMMAND controller_simulator --members $<IF:$<CONFIG:Release>,30,2>)
add_test(NAME namespace_simulation COMMAND controller_simulator --namespaces $<IF:$<CONFIG:Release>,30,2>)
add_test(NAME share_simulation COMMAND controller_simulator --shares $<IF:$<CONFIG:Release>,100,3>)
# In these seeds, a shared object passes on during the wait for its deletion (71, 376 and 604), or its
# takeover waits for the journal (933) or for a hold (1457).
add_test(NAME share_22000071_simulation COMMAND controller_simulator --shares 1 22000071)
add_test(NAME share_22000376_simulation COMMAND controller_simulator --shares 1 22000376)
add_test(NAME share_22000604_simulation COMMAND controller_simulator --shares 1 22000604)
add_test(NAME share_22000933_simulation COMMAND controller_simulator --shares 1 22000933)
add_test(NAME share_22001457_simulation COMMAND controller_simulator --shares 1 22001457)
# A deleted workload's request takes the password from one that the late watch has not shown yet.
add_test(NAME share_45001659_simulation COMMAND controller_simulator --shares 1 45001659)
# A takeover needs a stored mark, and every other attempt fails.
add_test(NAME failing_takeover_simulation COMMAND controller_simulator --changes 1 115000047)
# A new trigger adopts the held password of a deleted one, which must not become its heir.
add_test(NAME dead_heir_simulation COMMAND controller_simulator 1 52000425)
add_test(NAME simulated_api_server COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/contract.py $<TARGET_FILE:controller_simulator>)

add_executable(promise_examples promise_examples.cc)
pc_join(promise_examples promise_cluster.cc promise_policy.cc change_examples.cc deletion_examples.cc event_examples.cc
        failure_examples.cc following_examples.cc hold_examples.cc journal_examples.cc large_request_examples.cc
        mutation_examples.cc order_examples.cc ownership_examples.cc recording_examples.cc requester_examples.cc
        share_examples.cc value_examples.cc)
target_link_libraries(promise_examples PRIVATE simulation pc_warnings pc_test_warnings)
add_test(NAME promise_examples COMMAND promise_examples WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

pc_test_code(promise_examples)
if(build_type STREQUAL "RELEASE")
  # Unlike other tests, the seeds take longer to run than to compile.
  foreach(target simulation controller_simulator)
    target_compile_options(${target} PRIVATE -O1 ${PC_NO_EXCEPTIONS} $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    pc_precompile(${target} O1)
  endforeach()
  pc_link_quickly(controller_simulator)
else()
  pc_test_code(simulation controller_simulator)
endif()
