pc_library(convert SUBDIRS tree language rules repository DEPS pc_project pc_report pc_world pc_search pc_webhooks pc_differences pc_autogen pc_testfile pc_yaml)
