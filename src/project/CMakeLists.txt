pc_library(project SUBDIRS gitops DEPS pc_input pc_functions pc_yaml pc_json pc_doc)
