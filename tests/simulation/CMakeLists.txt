# The controllers on a simulated cluster; see README.md.

# The product's calls of these functions reach seeded_scheduler.cc instead.
set(simulated time uv_now uv_run uv_close uv_is_active uv_loop_init uv_loop_close uv_async_init uv_async_send
              uv_timer_init uv_timer_start uv_timer_stop uv_timer_get_due_in RAND_bytes)
list(TRANSFORM simulated PREPEND "LINKER:--wrap=")

add_library(simulation_judge STATIC)
pc_join(simulation_judge judge/contract.cc judge/judge.cc judge/losses.cc judge/namesakes.cc judge/origin.cc
        judge/requests.cc judge/rest.cc judge/rules.cc judge/sorts.cc judge/timeline.cc judge/timing.cc judge/writes.cc)
target_include_directories(simulation_judge PUBLIC .)
target_link_libraries(simulation_judge PRIVATE pc_background pc_warnings pc_test_warnings)

add_library(simulation STATIC)
pc_join(simulation api_server.cc cluster.cc controller_manager.cc managed_fields.cc seeded_scheduler.cc history.cc
        caller_history.cc change_history.cc member_history.cc namespace_history.cc operator_history.cc
        operator_policies.cc project_history.cc share_history.cc team_history.cc tenant_history.cc)
target_link_libraries(simulation PUBLIC simulation_judge pc_background PRIVATE pc_warnings pc_test_warnings)
target_link_options(simulation INTERFACE ${simulated})

add_executable(controller_simulator)
pc_join(controller_simulator main.cc play.cc)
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
add_test(NAME project_simulation COMMAND controller_simulator --projects $<IF:$<CONFIG:Release>,100,3>)
add_test(NAME operator_simulation COMMAND controller_simulator --operators $<IF:$<CONFIG:Release>,100,3>)
# A tool restores a binding over a new one, and the trigger stops wanting it before the takeover.
add_test(NAME restored_binding COMMAND controller_simulator --operators 1 7700139)
# A restored Namespace is handed over to a trigger that is deleted at once.
add_test(NAME unseen_hand_over COMMAND controller_simulator --operators 1 8600046)
add_test(NAME simulated_api_server COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/contract.py $<TARGET_FILE:controller_simulator>)

add_executable(promise_examples promise_examples.cc)
pc_join(promise_examples promise_cluster.cc promise_policy.cc busy_examples.cc change_examples.cc clock_examples.cc
        deletion_examples.cc edit_examples.cc event_examples.cc failure_examples.cc following_examples.cc hold_examples.cc
        journal_examples.cc large_request_examples.cc mutation_examples.cc operator_examples.cc order_examples.cc
        ownership_examples.cc recording_examples.cc requester_examples.cc return_examples.cc share_examples.cc value_examples.cc)
target_link_libraries(promise_examples PRIVATE simulation pc_warnings pc_test_warnings)
add_test(NAME promise_examples COMMAND promise_examples WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})

add_executable(race_examples race_examples.cc)
target_link_libraries(race_examples PRIVATE simulation pc_warnings pc_test_warnings)
add_test(NAME race_examples COMMAND race_examples)

pc_test_code(race_examples)
if(build_type STREQUAL "RELEASE")
  # Unlike other tests, the seeds and the examples take longer to run than to compile.
  foreach(target simulation simulation_judge controller_simulator promise_examples)
    target_compile_options(${target} PRIVATE -O1 ${PC_NO_EXCEPTIONS} $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
    pc_precompile(${target} O1)
  endforeach()
  pc_link_quickly(controller_simulator)
  pc_link_quickly(promise_examples)
else()
  pc_test_code(simulation simulation_judge controller_simulator promise_examples)
endif()
