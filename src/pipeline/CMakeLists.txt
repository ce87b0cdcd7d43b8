pc_library(pipeline SUBDIRS inputs cluster session changes gate
           DEPS pc_baseline pc_project pc_world pc_report pc_testfile pc_server pc_migrate)
