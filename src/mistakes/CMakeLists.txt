pc_library(mistakes DEPS pc_world)
