pc_library(background SUBDIRS cluster reports triggers cleanup DEPS pc_controllers pc_lookup)
