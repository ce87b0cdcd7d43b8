pc_library(migrate DEPS pc_background)
