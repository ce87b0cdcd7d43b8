pc_library(controllers SUBDIRS native registration requirements status DEPS pc_analysis pc_kube pc_lookup pc_webhooks)
