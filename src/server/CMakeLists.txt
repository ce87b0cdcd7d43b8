pc_library(server DEPS pc_background)
target_compile_definitions(pc_server PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
