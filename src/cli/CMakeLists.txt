pc_library(cli SUBDIRS args run scan commands declarations
           DEPS pc_project pc_editor pc_jmespath pc_webhooks pc_world pc_search pc_convert pc_report pc_autogen pc_testfile pc_server pc_migrate)
target_compile_definitions(pc_cli PRIVATE PORTCULLIS_VERSION="${PROJECT_VERSION}")
