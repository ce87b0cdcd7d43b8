pc_library(world DEPS pc_engine pc_analysis pc_jmespath pc_input pc_yaml)
