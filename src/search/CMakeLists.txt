pc_library(search DEPS pc_engine pc_jmespath pc_podsecurity pc_yaml)
