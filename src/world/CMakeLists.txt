pc_library(world SUBDIRS hints DEPS pc_engine pc_analysis pc_jmespath pc_input pc_yaml)
