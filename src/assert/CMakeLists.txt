pc_library(assert DEPS pc_cel pc_jmespath pc_json)
