pc_library(world DEPS pc_engine pc_account pc_jmespath pc_input pc_yaml)
