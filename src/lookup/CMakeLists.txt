pc_library(lookup DEPS pc_kube pc_world pc_registry)
