pc_library(project
  SUBDIRS system files git graph render discovery gitops coverage policies findings config
  DEPS pc_input pc_match pc_functions pc_yaml pc_json pc_doc pc_registry)
