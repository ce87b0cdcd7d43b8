pc_library(search DEPS pc_world pc_jmespath pc_podsecurity pc_yaml)
