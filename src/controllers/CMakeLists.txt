pc_library(controllers SUBDIRS native registration status DEPS pc_account pc_kube pc_webhooks)
