pc_library(json HOT DEPS pc_doc)

# simdjson is an oracle for the tests. Debian has no archive of it, and builds for other machines take nothing else.
if(TARGET pc_json_test AND NOT CMAKE_CROSSCOMPILING)
  find_package(simdjson REQUIRED)
  target_link_libraries(${library}_tests PUBLIC simdjson::simdjson)
  target_compile_definitions(${library}_tests PRIVATE PORTCULLIS_HAS_SIMDJSON)
endif()
