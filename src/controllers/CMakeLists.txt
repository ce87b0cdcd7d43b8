pc_library(controllers SUBDIRS native registration status DEPS pc_analysis pc_kube pc_webhooks)
