pc_library(webhooks DEPS pc_engine pc_analysis pc_input pc_yaml)

file(READ housekeeping.yaml housekeeping)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS housekeeping.yaml)
configure_file(housekeeping_yaml.cc.in housekeeping_yaml.cc @ONLY)
target_sources(${library} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/housekeeping_yaml.cc)
