pc_library(account DEPS pc_policy pc_jmespath pc_yaml)
