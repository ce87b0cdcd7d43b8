pc_library(gaps DEPS pc_world pc_testfile)
