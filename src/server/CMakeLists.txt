pc_library(server DEPS pc_background pc_mistakes)
target_compile_definitions(pc_server PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
