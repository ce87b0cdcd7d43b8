pc_library(guide DEPS pc_cel pc_jmespath pc_model)
