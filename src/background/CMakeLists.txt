pc_library(background SUBDIRS cluster reports triggers/model triggers/journal triggers/run triggers/leader cleanup
           DEPS pc_controllers pc_lookup)
