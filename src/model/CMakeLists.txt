pc_library(model DEPS pc_doc)
