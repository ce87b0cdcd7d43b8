pc_library(validation SUBDIRS builtin crd custom DEPS pc_apiserver pc_cel pc_podsecurity)
