pc_library(analysis DEPS pc_policy pc_jmespath pc_yaml)
