pc_library(baseline DEPS pc_project pc_account pc_autogen pc_report)
