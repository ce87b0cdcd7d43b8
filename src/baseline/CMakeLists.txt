pc_library(baseline DEPS pc_project pc_analysis pc_autogen pc_report)
