pc_library(cli SUBDIRS args output commands diff declarations
           DEPS pc_mistakes pc_pipeline pc_project pc_editor pc_jmespath pc_webhooks pc_world pc_search pc_convert pc_report pc_autogen pc_testfile pc_gaps pc_server pc_migrate)
target_compile_definitions(pc_cli PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")

# The commit has a file of its own, so that a new commit compiles nothing else.
set(commit_file ${CMAKE_CURRENT_BINARY_DIR}/source_commit.cc)
add_custom_target(source_commit BYPRODUCTS ${commit_file} VERBATIM COMMENT "Reading the commit"
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DOUTPUT=${commit_file} -P ${PROJECT_SOURCE_DIR}/cmake/WriteCommit.cmake)
add_dependencies(pc_cli source_commit)
target_sources(pc_cli PRIVATE ${commit_file})
