pc_library(editor DEPS pc_policy pc_project)

file(READ descriptions.txt descriptions)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS descriptions.txt)
configure_file(description_lines.cc.in description_lines.cc @ONLY)
target_sources(${library} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/description_lines.cc)
