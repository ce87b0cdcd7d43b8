pc_library(baseline SUBDIRS legacy DEPS pc_project pc_analysis pc_autogen pc_report)
