pc_library(background SUBDIRS cluster reports triggers/model triggers/journal triggers/run triggers/leader cleanup
           DEPS pc_controllers pc_lookup)
target_compile_definitions(pc_background PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
