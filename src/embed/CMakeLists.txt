pc_library(embed DEPS pc_world pc_webhooks)
target_include_directories(pc_embed PUBLIC ${PROJECT_SOURCE_DIR}/include)
target_compile_definitions(pc_embed PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
# Consumers in other projects compile the header with their own default.
target_compile_features(pc_embed PUBLIC cxx_std_23)
