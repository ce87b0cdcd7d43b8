pc_library(cloud DEPS pc_signature pc_functions)
